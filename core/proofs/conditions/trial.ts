/**
 * Checks whether a dataset meets a requirement, without making a proof.
 * For each condition (called a claim), reports whether it is met and which value the dataset actually has.
 */
import type { ColumnCommitment } from '../../dataset/table/commitment.ts';
import { SI_DECIMALS } from '../../dataset/table/conversion.ts';
import { decimalText, FIRST_MEASURE } from '../../dataset/table/facts.ts';
import { floorDivide, powerOfTen } from '../../dataset/table/integers.ts';
import type { Column } from '../../dataset/table/table.ts';
import { unitInSi } from '../../dataset/table/units.ts';
import { encodeSlots, unitAsked } from './encoding.ts';
import type { Claim, Requirement, RequirementSlot } from './words.ts';

/** A claim about one column, and the column's actual value. */
export interface TriedClaim {
  readonly claim: Claim;
  readonly holds: boolean;
  /** The actual value, in the unit of the claim. Null if the value is a text, because only the hash of that text is known. */
  readonly found: string | null;
}

/** The result of checking a column against one slot. A slot has the conditions for one column that the buyer requests. */
export interface TriedSlot {
  readonly slot: RequirementSlot;
  /** The position of the column, or null if no column matches the slot. */
  readonly position: number | null;
  /** Whether the column has the requested kind (number, time or text) and measures the requested physical quantity, such as pressure. */
  readonly fits: boolean;
  readonly claims: readonly TriedClaim[];
}

/** Returns, for each slot, the position of the column with the requested title, or null if there is no such column. */
export function columnsAsked({ slots }: Requirement, columns: readonly Column[]): readonly (number | null)[] {
  const taken = new Set<number>();
  return slots.map(({ asks, kind }) => {
    const found = columns.findIndex((column, position) => column.kind === kind && !taken.has(position) && isSameTitle(column.title, asks));
    if (found === -1 && kind !== 'time') return null;
    // A table has at most one time column, so that column matches even if its title differs.
    const position = found === -1 ? columns.findIndex((column) => column.kind === 'time') : found;
    if (position === -1 || taken.has(position)) return null;
    taken.add(position);
    return position;
  });
}

function isSameTitle(title: string, asked: string): boolean {
  const plain = (text: string) => text.normalize('NFC').trim().toLowerCase();
  return plain(title) === plain(asked);
}

export type TriedColumn = Pick<ColumnCommitment, 'description' | 'facts'>;

export function tryRequirement(
  requirement: Requirement,
  dataset: { readonly columns: readonly TriedColumn[] },
  positions: readonly (number | null)[],
): readonly TriedSlot[] {
  const encoded = encodeSlots(requirement);
  return requirement.slots.map((slot, index): TriedSlot => {
    const position = positions[index] ?? null;
    const column = position === null ? undefined : dataset.columns[position];
    const asked = encoded[index];
    if (column === undefined || asked === undefined) return { slot, position: null, fits: false, claims: [] };
    const { kind, quantity, numerator, denominator, shift } = column.description;
    const fits = BigInt(asked.kind) === kind && asked.quantity === quantity;
    const claims = slot.claims.map((claim, claimIndex): TriedClaim => {
      const { fact, most, bound } = asked.claims[claimIndex] as (typeof asked.claims)[number];
      const held = column.facts[fact] as bigint;
      const scaled = fact < FIRST_MEASURE ? held * denominator : held * numerator + shift;
      const limit = bound * denominator;
      return {
        claim,
        holds: fits && (most ? scaled <= limit : scaled >= limit),
        found: foundText(slot, claim, fact, held, scaled, denominator),
      };
    });
    return { slot, position, fits, claims };
  });
}

/** Returns whether all claims hold. */
export function isMet(tried: readonly TriedSlot[]): boolean {
  return tried.every(({ fits, claims }) => fits && claims.every(({ holds }) => holds));
}

const SHOWN_DECIMALS = 6;

function foundText(
  slot: RequirementSlot,
  { fact: name }: Claim,
  fact: number,
  held: bigint,
  scaled: bigint,
  denominator: bigint,
): string | null {
  if (name === 'mostFrequent') return null;
  if (fact < FIRST_MEASURE) return String(held);
  if (name === 'earliest' || name === 'latest') {
    const time = new Date(Number(scaled / denominator / powerOfTen(SI_DECIMALS - 3)));
    return Number.isNaN(time.getTime()) ? String(held) : time.toISOString();
  }
  // `scaled / denominator` is in steps of 10^-18 SI units. The value in the slot's unit is (SI value - offset) / factor.
  const { factor, offset } = unitInSi(unitAsked(slot));
  const steps = powerOfTen(SI_DECIMALS);
  const numerator = (scaled * offset[1] - offset[0] * steps * denominator) * factor[1] * powerOfTen(SHOWN_DECIMALS);
  const value = floorDivide(numerator, denominator * offset[1] * factor[0] * steps);
  return decimalText(value, SHOWN_DECIMALS).replace(/\.?0+$/, '');
}
