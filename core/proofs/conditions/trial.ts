/**
 * A dry run that checks whether a dataset meets a buyer's conditions (the *requirement*), without making a proof.
 * For each condition (called a *claim*), reports whether it is met and which value the dataset actually has.
 */
import type { Sentence } from '../../base/sentence.ts';
import { KINDS } from '../../dataset/table/constants.ts';
import { conversionOf } from '../../dataset/table/conversion.ts';
import { FIRST_MEASURE, indexOfFact } from '../../dataset/table/facts.ts';
import { powerOfTen } from '../../dataset/table/integers.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { Fraction } from '../../dataset/table/units.ts';
import type { TriedTest } from '../quality/findings.ts';
import { misreadUnit } from './asked-unit.ts';
import { type EncodedClaim, type EncodedSlot, encodeSlots } from './encoding.ts';
import { boundInUnit, exactDecimal, formatRounded, inUnit, type Precision } from './in-unit.ts';
import { boundOf, type Claim, type Requirement, type RequirementSlot, unitAsked } from './requirement.ts';
import { unitDoubt } from './unit-doubt.ts';

export type KnownColumn = Column & { readonly facts: readonly bigint[] };

/** A claim about one column, and the column's actual value. */
export interface TriedClaim {
  readonly claim: Claim;
  readonly holds: boolean;
  /** The actual value, in the unit of the claim. Null if the column does not fit, and for a text, of which only the hash is known. */
  readonly found: string | null;
  /** The bound and the actual value in the column's own unit. Null if they are the same numbers in both units. */
  readonly own: { readonly bound: string; readonly found: string } | null;
}

/** The result of checking a column against one slot. A slot has the conditions for one column that the buyer requests. */
export interface TriedSlot {
  readonly slot: RequirementSlot;
  /** The position of the column, or null if no column matches the slot. */
  readonly position: number | null;
  readonly unit: string;
  /** Whether the column has the requested kind (number, time or text) and measures the requested physical quantity, such as pressure. */
  readonly fits: boolean;
  /**
   * A warning about units. If the column fits, it explains why a proof may not mean what the buyer asked for.
   * Otherwise it is set only if the request's unit was published wrongly.
   */
  readonly doubt: Sentence | null;
  readonly claims: readonly TriedClaim[];
  /** The results of the slot's quality tests. Empty if the column does not fit. */
  readonly tests: readonly TriedTest[];
}

/**
 * Checks a requirement as a proof does, using the column at `positions[i]` for slot i.
 * Quality tests need the cells, so the caller passes their results for each slot (quality/trial.ts).
 */
export function tryColumns(
  requirement: Requirement,
  columns: readonly KnownColumn[],
  positions: readonly (number | null)[],
  tests: readonly (readonly TriedTest[])[] = [],
): readonly TriedSlot[] {
  const encoded = encodeSlots(requirement);
  return requirement.slots.map((slot, index): TriedSlot => {
    const position = positions[index] ?? null;
    // An offer must have a different column for each slot.
    const isTaken = positions.indexOf(position) < index;
    const column = position === null || isTaken ? undefined : columns[position];
    if (column === undefined) return { slot, position: null, unit: '', fits: false, doubt: misreadUnit(slot), claims: [], tests: [] };
    const encodedSlot = encoded[index] as EncodedSlot;
    const meets = claimTest(encodedSlot, column);
    const fits = meets !== null;
    const claims = slot.claims.map((claim, claimIndex): TriedClaim => {
      if (meets === null) return { claim, holds: false, found: null, own: null };
      const encodedClaim = encodedSlot.claims[claimIndex] as EncodedClaim;
      return { claim, holds: meets(encodedClaim, column.facts), ...formatActualValues(slot, claim, column, encodedClaim.fact) };
    });
    return {
      slot,
      position,
      unit: column.unit,
      fits,
      doubt: fits ? unitDoubt(slot, column, greatestOf(column)) : misreadUnit(slot),
      claims,
      tests: fits ? (tests[index] ?? []) : [],
    };
  });
}

/** Returns a function that tests a claim against the facts of a column. Returns null if the column has another kind or quantity. */
export function claimTest(encodedSlot: EncodedSlot, column: Column): ((claim: EncodedClaim, facts: readonly bigint[]) => boolean) | null {
  const { quantity, numerator, denominator, shift } = conversionOf(column);
  if (encodedSlot.kind !== KINDS.indexOf(column.kind) + 1 || encodedSlot.quantity !== quantity) return null;
  return ({ fact, most, bound }, facts) => {
    const actual = facts[fact] as bigint;
    const scaled = fact < FIRST_MEASURE ? actual * denominator : actual * numerator + shift;
    return most ? scaled <= bound * denominator : scaled >= bound * denominator;
  };
}

/** Returns whether all claims and tests hold. A column with a doubtful unit counts only if the owner has accepted the conversion. */
export function isMet(tried: readonly TriedSlot[], unitsAccepted = false): boolean {
  return tried.every(
    ({ fits, doubt, claims, tests }) => fits && (doubt === null || unitsAccepted) && [...claims, ...tests].every(({ holds }) => holds),
  );
}

/** Returns the maximum of a number column, in the column's own unit. */
export function greatestOf({ facts, decimals }: KnownColumn): number {
  return Number(facts[indexOfFact('number', 'greatest') as number]) / 10 ** decimals;
}

const foundPrecision: Precision = { decimals: 6, digits: 6 };

/** Formats the column's actual value for a claim, in the buyer's unit (`found`) and in the column's unit (`own`). */
function formatActualValues(slot: RequirementSlot, claim: Claim, column: KnownColumn, fact: number): Pick<TriedClaim, 'found' | 'own'> {
  const { unit, decimals } = column;
  const actual = column.facts[fact] as bigint;
  if (fact < FIRST_MEASURE) return { found: claim.fact === 'mostFrequent' ? null : String(actual), own: null };
  const value: Fraction = decimals < 0 ? [actual * powerOfTen(-decimals), 1n] : [actual, powerOfTen(decimals)];
  if (claim.fact === 'earliest' || claim.fact === 'latest') {
    const time = new Date(Number((value[0] * 1000n) / value[1]));
    return { found: Number.isNaN(time.getTime()) ? String(actual) : time.toISOString(), own: null };
  }
  const bound = boundInUnit(slot, claim, unit, value);
  return {
    found: formatRounded(inUnit(value, unit, unitAsked(slot)), foundPrecision, exactDecimal(boundOf(claim))),
    own: bound === null ? null : { bound, found: formatRounded(value, { decimals: Math.max(decimals, 0), digits: 1 }) },
  };
}
