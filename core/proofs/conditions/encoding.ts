/**
 * Encodes a buyer's conditions (the *requirement*) as integers for contracts and zero-knowledge circuits, and computes their hash
 * (docs/spec/proofs.md, "The requirement"). A *slot* holds the conditions for one column.
 * A *fact* is a statistic of a column, such as the mean. A *claim* is a lower or upper bound on one fact.
 * Facts are numbered, and those from `FIRST_MEASURE` on are measurements with a unit.
 */
import { type FieldHash, toField } from '../../dataset/field.ts';
import { KINDS, TAG_REQUIREMENT } from '../../dataset/table/constants.ts';
import { quantityOf, SI_DECIMALS } from '../../dataset/table/conversion.ts';
import { FIRST_MEASURE, indexOfFact, textNumber } from '../../dataset/table/facts.ts';
import { ceilDivide, floorDivide, powerOfTen } from '../../dataset/table/integers.ts';
import { unitInSi } from '../../dataset/table/units.ts';
import { CLAIMS_MAX, type Claim, parsePublished, type Requirement, type RequirementSlot, SLOTS_MAX, unitAsked } from './requirement.ts';

/** One claim. `most` is true for an upper bound. All fields of an unused claim are zero. */
export interface EncodedClaim {
  readonly fact: number;
  readonly most: boolean;
  /** Depending on the fact, the bound is a count, the hash of a text, or a measurement. A measurement is the SI value times 10^18. */
  readonly bound: bigint;
}

/**
 * The conditions for one column. `kind` stands for number, time or text, and is 0 in an unused slot.
 * `quantity` identifies what is measured, such as pressure.
 */
export interface EncodedSlot {
  readonly kind: number;
  readonly quantity: bigint;
  readonly claims: readonly EncodedClaim[];
}

const BOUND_END = 1n << 127n;
/** Rounding may change a bound by at most one part in `PARTS`, which is 0.1%. */
const PARTS = 1000n;
const unusedClaim: EncodedClaim = { fact: 0, most: false, bound: 0n };
const decimalPattern = /^(-?)(\d+)(?:\.(\d+))?$/;
/** A time without a zone is read as UTC, so every machine computes the same bound. */
const timePattern = /^(\d{4}-\d\d-\d\d)(?:T(\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?)(Z|[+-]\d\d:\d\d)?)?$/;

/** Thrown if the bound of a claim cannot be encoded. */
export class UnusableClaim extends Error {
  override name = 'UnusableClaim';
  readonly claim: Claim;

  constructor(claim: Claim) {
    super(`the bound of ${claim.fact} cannot be used`);
    this.claim = claim;
  }
}

/** Encodes all slots of a requirement, and pads them to at least SLOTS_MAX. @throws UnusableClaim */
export function encodeSlots({ slots }: Requirement): readonly EncodedSlot[] {
  return Array.from({ length: Math.max(slots.length, SLOTS_MAX) }, (_, index) => {
    const slot = slots[index];
    if (slot === undefined) return { kind: 0, quantity: 0n, claims: padClaims([]) };
    const quantity = slot.kind === 'text' ? 0n : quantityOf(unitInSi(unitAsked(slot)));
    return { kind: KINDS.indexOf(slot.kind) + 1, quantity, claims: padClaims(slot.claims.map((claim) => encodeClaim(slot, claim))) };
  });
}

function padClaims(claims: readonly EncodedClaim[]): readonly EncodedClaim[] {
  return Array.from({ length: CLAIMS_MAX }, (_, index) => claims[index] ?? unusedClaim);
}

function encodeClaim(slot: RequirementSlot, claim: Claim): EncodedClaim {
  const fact = indexOfFact(slot.kind, claim.fact) as number;
  const most = 'atMost' in claim;
  const bound = boundOf(slot, claim, fact, most ? claim.atMost : claim.atLeast, most);
  if (bound === null || bound >= BOUND_END || bound <= -BOUND_END) throw new UnusableClaim(claim);
  return { fact, most, bound };
}

/**
 * Converts a bound from text to an integer.
 * A measurement is rounded to 18 decimal places in SI units. Returns null if this rounding changes the bound by more than 0.1%.
 * Also returns null if the text is invalid.
 */
function boundOf(slot: RequirementSlot, { fact: name }: Claim, fact: number, text: string, most: boolean): bigint | null {
  if (name === 'mostFrequent') return textNumber(text.normalize('NFC').trim());
  if (name === 'earliest' || name === 'latest') {
    const time = timeOfBound(text);
    return Number.isNaN(time) ? null : BigInt(time) * powerOfTen(SI_DECIMALS - 3);
  }
  const [, sign = '', whole, decimals = ''] = decimalPattern.exec(text) ?? [];
  if (whole === undefined) return null;
  const value = BigInt(`${sign}${whole}${decimals}`);
  const scale = powerOfTen(decimals.length);
  // A count is an integer: "at least 2.5" means 3.
  if (fact < FIRST_MEASURE) return (most ? floorDivide : ceilDivide)(value, scale);
  const { factor, offset } = unitInSi(unitAsked(slot));
  const numerator = (value * factor[0] * offset[1] + offset[0] * scale * factor[1]) * powerOfTen(SI_DECIMALS);
  const denominator = scale * factor[1] * offset[1];
  // Round upper bounds up and lower bounds down, so a reading that equals the bound still meets it.
  const bound = (most ? ceilDivide : floorDivide)(numerator, denominator);
  const scaledRoundingError = (bound * denominator - numerator) * PARTS;
  return scaledRoundingError * scaledRoundingError > numerator * numerator ? null : bound;
}

/** Returns the time that a proof uses for a bound, in Unix milliseconds, or NaN. A date alone means the start of that day. */
export function timeOfBound(text: string): number {
  const [, day, clock = '00:00', zone = 'Z'] = timePattern.exec(text) ?? [];
  return day === undefined ? Number.NaN : Date.parse(`${day}T${clock}${zone}`);
}

/** Computes the hash `h`, which identifies a requirement in contracts and proofs. It covers only the first SLOTS_MAX slots. */
export function requirementHash(slots: readonly EncodedSlot[], hash: FieldHash): bigint {
  return hash.hash([TAG_REQUIREMENT, ...slots.slice(0, SLOTS_MAX).map((slot) => slotHash(slot, hash))]);
}

function slotHash({ kind, quantity, claims }: EncodedSlot, hash: FieldHash): bigint {
  const codes = claims.reduceRight((sum, { fact, most }) => sum * 32n + BigInt(2 * fact + (most ? 1 : 0)), 0n);
  return hash.hash([BigInt(kind), quantity, codes, ...claims.map(({ bound }) => toField(bound))]);
}

/** Parses a published requirement. Returns null if it is malformed or does not match the hash stored in the market contract. */
export function readPublishedRequirement(json: string, stored: bigint, hash: FieldHash): Requirement | null {
  try {
    const requirement = parsePublished(json);
    return requirement !== null && requirementHash(encodeSlots(requirement), hash) === stored ? requirement : null;
  } catch (error) {
    if (error instanceof UnusableClaim) return null;
    throw error;
  }
}
