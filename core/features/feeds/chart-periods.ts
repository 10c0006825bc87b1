/**
 * Helpers for showing a feed in a chart, used for both the owner's feed and the buyer's subscription.
 * They turn the listing's columns into chart series, and its periods into time ranges.
 * A period is a numbered time span in which the feed is sold, and the feed's *cadence* gives its length and time zone.
 */

import type { Range, Series } from '../../platform/tables/viewer/subject.ts';
import type { PeriodRun } from '../listings/operations/listings.ts';
import { type Cadence, periodAt, periodRange } from '../periods/rules/periods.ts';
import { type FeedPromise, type PeriodPromise, promiseOf } from './rules/coverage.ts';

/** A chart cannot show more single periods than this. */
const SINGLE_MAX = 400;
/** The most periods that are listed at once. This is five years of the shortest periods. */
const PERIODS_MAX = 175_000;

export function listedSeries(promise: PeriodPromise): Series[] {
  const { columns, sampling, cadence } = promise;
  const { between } = promiseOf(promise);
  const values = columns.flatMap(({ kind, title, unit }) => (kind === 'time' ? [] : { kind, title, unit }));
  return values.map((column, index) => ({
    ...column,
    id: String(index + 1),
    promised: promisedRange(between, column.title),
    promisedInterval: sampling?.intervalsMs[index],
    rowInterval: cadence.every?.ms,
  }));
}

export function promisedRange(between: FeedPromise['between'], title: string): Series['promised'] {
  const range = between.find((each) => each.title === title);
  const low = Number(range?.low);
  const high = Number(range?.high);
  return Number.isFinite(low) && Number.isFinite(high) ? { low, high } : null;
}

export function timeOfPeriod(cadence: Cadence, period: number): Range {
  const { fromMs, toMs } = periodRange(cadence, period);
  return { from: fromMs, to: toMs };
}

export function periodsWithin(cadence: Cadence, first: number, last: number, { from, to }: Range): number[] {
  const newest = Math.min(last, periodAt(cadence, Math.ceil(to) - 1));
  const oldest = Math.max(first, periodAt(cadence, from), newest - PERIODS_MAX);
  return Array.from({ length: from < to ? newest - oldest + 1 : 0 }, (_, index) => oldest + index);
}

/** If there are too many periods to show singly, joins neighbours with the same state. `periods` must be ascending. */
export function joinPeriods<State extends string>(
  cadence: Cadence,
  periods: readonly { period: number; state: State }[],
): PeriodRun<State>[] {
  const runs: PeriodRun<State>[] = [];
  for (const { period, state } of periods) {
    const { fromMs: startMs, toMs: endMs } = periodRange(cadence, period);
    const run = runs.at(-1);
    if (periods.length > SINGLE_MAX && run?.state === state && run.endMs === startMs) {
      run.endMs = endMs;
      run.count++;
    } else runs.push({ startMs, endMs, state, count: 1 });
  }
  return runs;
}
