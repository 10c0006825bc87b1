/**
 * When an owner sells a dataset, the listing can promise bounds for each column: a least value, a greatest value, and a minimum number of
 * values. This module converts between those form fields and the listing's conditions.
 * In the conditions, a slot is one column, and a claim is one bound on that column.
 */
import type { DecimalMark } from '../../../core/dataset/decimal.ts';
import { readCount, readNumber } from '../../../core/dataset/typed/numbers.ts';
import { boundOf, type Claim, type RequirementSlot } from '../../../core/proofs/conditions/requirement.ts';

/** Each bound has the name of the statistic (a claim's `fact`) that it limits. Only `greatest` is an upper bound. */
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

/**
 * Applies the typed bounds to a column's claims. An empty field removes its claim, and all other claims stay unchanged.
 * Returns null if a typed bound is invalid.
 */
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
