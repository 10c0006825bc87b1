/**
 * Finds the time range that a buyer's conditions (the *requirement*) allow, so that the owner can offer only the rows within it.
 * A *slot* holds the conditions for one column, and a *claim* is one bound on a statistic, such as the earliest time.
 */
import type { CutChoice } from '../../dataset/table/cut-choice.ts';
import { millisecondsOf } from '../../dataset/table/cut-plan.ts';
import { indexOfFact } from '../../dataset/table/facts.ts';
import { timeOfBound } from './encoding.ts';
import type { Requirement } from './requirement.ts';
import type { KnownColumn } from './trial.ts';

export type AskedPeriod = Pick<CutChoice, 'fromMs' | 'latestMs'>;

/**
 * Returns the time range in which all offered rows must lie. Only a lower bound on `earliest` and an upper bound on `latest` exclude rows.
 * The opposite bounds ask for more rows, so they are ignored.
 */
export function askedPeriod({ slots }: Requirement): AskedPeriod {
  const claims = slots.flatMap((slot) => (slot.kind === 'time' ? slot.claims : []));
  const starts = claims.flatMap((claim) => (claim.fact === 'earliest' && 'atLeast' in claim ? timeOfBound(claim.atLeast) : []));
  const ends = claims.flatMap((claim) => (claim.fact === 'latest' && 'atMost' in claim ? timeOfBound(claim.atMost) : []));
  return { ...(starts.length > 0 && { fromMs: Math.max(...starts) }), ...(ends.length > 0 && { latestMs: Math.min(...ends) }) };
}

/** Whether a condition names a point in time. Times of an unknown zone can neither meet nor fail it. */
export function boundsTimes({ slots }: Requirement): boolean {
  return slots.some((slot) => slot.kind === 'time' && slot.claims.some(({ fact }) => fact === 'earliest' || fact === 'latest'));
}

/** Returns whether a table may have rows both within the period and outside it. */
export function crossesPeriod(columns: readonly KnownColumn[], { fromMs = -Infinity, latestMs = Infinity }: AskedPeriod): boolean {
  const time = columns.find(({ kind }) => kind === 'time');
  if (time === undefined || (fromMs === -Infinity && latestMs === Infinity)) return false;
  const fact = (name: string) => time.facts[indexOfFact('time', name) as number] as bigint;
  const firstMs = millisecondsOf(fact('earliest'), time.decimals);
  const lastMs = millisecondsOf(fact('latest'), time.decimals);
  return firstMs <= latestMs && lastMs >= fromMs && (firstMs < fromMs || lastMs >= latestMs || fact('empty') > 0n);
}
