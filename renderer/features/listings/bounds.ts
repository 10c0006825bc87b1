/** The bounds that an owner can type for a column of a listing's conditions, and how they become claims. */
import type { DecimalMark } from '../../../core/dataset/decimal.ts';
import { readCount, readNumber } from '../../../core/dataset/typed/numbers.ts';
import { boundOf, type Claim, type RequirementSlot } from '../../../core/proofs/conditions/words.ts';

/** Each is named after its fact. Only `greatest` is an upper bound. */
export type Bound = 'least' | 'greatest' | 'values';
/** Has only the bounds that the owner has changed. */
export type TypedBounds = Readonly<Partial<Record<Bound, string>>>;

export const boundsOf = ({ kind }: RequirementSlot): Bound[] => (kind === 'number' ? ['least', 'greatest', 'values'] : ['values']);

const isClaimOf = (bound: Bound, claim: Claim) => claim.fact === bound && 'atMost' in claim === (bound === 'greatest');

/** Returns a bound of `slot` as the owner would type it. */
export function typedBound(slot: RequirementSlot, bound: Bound, mark: DecimalMark): string {
  const claim = slot.claims.find((each) => isClaimOf(bound, each));
  return claim === undefined ? '' : boundOf(claim).replace('.', mark);
}

export const readBound = (bound: Bound, typed: string, mark: DecimalMark) =>
  bound === 'values' ? readCount(typed, mark) : readNumber(typed, mark);

/** An empty bound promises nothing, and all other claims stay as they are. Returns null if a bound is unclear. */
export function withBounds(slot: RequirementSlot, typed: TypedBounds, mark: DecimalMark): RequirementSlot | null {
  let { claims } = slot;
  for (const fact of boundsOf(slot)) {
    if (typed[fact] === undefined) continue;
    const read = readBound(fact, typed[fact], mark);
    if (!read.ok && read.problem !== 'empty') return null;
    claims = claims.filter((claim) => !isClaimOf(fact, claim));
    if (read.ok) claims.push(fact === 'greatest' ? { fact, atMost: String(read.value) } : { fact, atLeast: String(read.value) });
  }
  return { ...slot, claims };
}
