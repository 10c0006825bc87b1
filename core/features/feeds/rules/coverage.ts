/**
 * A feed delivers a machine's readings as one table for each period, such as an hour.
 * This file measures how complete such a table is: the percentage of expected values that each column has (its coverage), and its gaps.
 * It also reports which of these figures the feed's listing promises. Both owner and buyer use it (docs/spec/feeds.md).
 */
import { GAP_INTERVALS, steadyInterval } from '../../../dataset/readings/steady-interval.ts';
import { powerOfTen } from '../../../dataset/table/integers.ts';
import { EMPTY, type Table } from '../../../dataset/table/table.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { boundOf, type RequirementSlot } from '../../../proofs/conditions/requirement.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { type Cadence, periodRange, rowInterval } from '../../periods/rules/periods.ts';

/** What one version of a feed's listing says about each period. */
export type PeriodPromise = Pick<Listing, 'columns' | 'conditions' | 'everyReading' | 'sampling' | 'absent' | 'moreSlots' | 'tests'> & {
  readonly cadence: Cadence;
};

/** A promised bound is proved before the payment, or checked on delivery. `none` means that no bound is promised. */
type ProofState = 'proved' | 'on-delivery' | 'none';

export interface ColumnCoverage {
  readonly title: string;
  readonly values: number;
  /** The number of values in a complete period. Null if the sensor has no steady sampling rate, and `gaps` is then null too. */
  readonly expected: number | null;
  /** In percent, rounded down to one decimal place. */
  readonly coverage: number | null;
  readonly gaps: number | null;
  /** The times before the first and after the last value count too. */
  readonly longestGapMs: number;
  readonly longestGapFromMs: number;
  readonly coverageProof: ProofState;
  readonly gapProof: ProofState;
}

export function expectedValues(lengthMs: number, intervalMs: number): number {
  return Math.max(1, Math.floor(lengthMs / intervalMs));
}

/**
 * Returns how many values a period needs to reach `coverage` percent.
 * It computes with integers, so that a rounding error cannot demand one value too many.
 */
export function neededValues(coverage: number, lengthMs: number, intervalMs: number): number {
  return Math.ceil((Math.round(1e4 * coverage) * expectedValues(lengthMs, intervalMs)) / 1e6);
}

/**
 * Measures each column of a period's table. The first entry is for the time column, and so describes the rows as a whole.
 * The table must have the period and the columns that its offer claims.
 */
export async function coverageOfPeriod(table: Table, promised: PeriodPromise, period: number): Promise<ColumnCoverage[]> {
  const { cadence, conditions, sampling, everyReading } = promised;
  const { fromMs, toMs } = periodRange(cadence, period);
  const positions = columnsAsked(conditions, promised.columns);
  const describe = (position: number, times: Float64Array, intervalMs: number | null): ColumnCoverage => {
    const slot = conditions.slots[positions.indexOf(position)];
    const proof = everyReading && slot?.kind !== 'text' ? 'proved' : 'on-delivery';
    const { count, longestMs, startMs } = gapsOf(times, toMs - fromMs, GAP_INTERVALS * (intervalMs ?? Infinity));
    const expected = intervalMs === null ? null : expectedValues(toMs - fromMs, intervalMs);
    const percent = expected === null ? null : Math.min(100, Math.floor((1000 * times.length) / expected) / 10);
    // Every table has a row, so "at least one row" does not count as a promise.
    const isCountPromised = Number(boundIn(slot, 'values', 'atLeast') ?? 0) > (position === 0 ? 1 : 0);
    return {
      title: table.columns[position]?.title ?? '',
      values: times.length,
      expected,
      coverage: times.length === 0 ? 0 : percent,
      gaps: intervalMs === null ? null : count,
      longestGapMs: Math.round(longestMs),
      longestGapFromMs: fromMs + Math.floor(startMs),
      coverageProof: isCountPromised ? proof : 'none',
      gapProof: boundIn(slot, 'longestGap', 'atMost') === undefined ? 'none' : proof,
    };
  };
  const rows = await rowTimes(table, fromMs);
  const series: ColumnCoverage[] = [];
  const intervals: (number | null)[] = [];
  for (let position = 1; position < table.columns.length; position++) {
    const times = await valueTimes(table, position, rows);
    // The listing marks a column without a sensor as absent.
    // A later version of the listing can give it a sensor, so we skip the column only if it is really empty.
    if (times.length === 0 && promised.absent?.includes(table.columns[position]?.title ?? '')) {
      series.push({ ...describe(position, times, null), coverage: null });
      continue;
    }
    const intervalMs = sampling?.intervalsMs[position - 1] ?? steadyInterval(times) ?? cadence.every?.ms ?? null;
    intervals.push(intervalMs);
    series.push(describe(position, times, intervalMs));
  }
  return [describe(0, rows, rowInterval(intervals)), ...series];
}

/** Returns the lowest coverage of a column, and the longest gap of the rows. */
export function summaryOf(columns: readonly ColumnCoverage[]): { coverage: number | null; longestGapMs: number | null } {
  const known = columns.flatMap(({ coverage }) => coverage ?? []);
  return { coverage: known.length === 0 ? null : Math.min(...known), longestGapMs: columns[0]?.longestGapMs ?? null };
}

export interface FeedPromise {
  readonly between: { title: string; low: string; high: string }[];
  readonly minRows: number;
  /** In percent. For a buyer this figure is only informative, because only the counts in the conditions are enforced. */
  readonly coverage: number | null;
  readonly maxGapSeconds: number | null;
}

export function promiseOf({ conditions: { slots }, sampling }: Pick<PeriodPromise, 'conditions' | 'sampling'>): FeedPromise {
  const time = slots.find(({ kind }) => kind === 'time');
  const between = slots.flatMap((slot) => {
    const low = boundIn(slot, 'least', 'atLeast');
    const high = boundIn(slot, 'greatest', 'atMost');
    return low === undefined || high === undefined ? [] : { title: slot.asks, low, high };
  });
  return {
    between,
    minRows: sampling?.minRows ?? (Number(boundIn(time, 'values', 'atLeast')) || 1),
    coverage: sampling?.coverage ?? null,
    maxGapSeconds: Number(boundIn(time, 'longestGap', 'atMost')) || null,
  };
}

export function boundIn(slot: RequirementSlot | undefined, fact: string, side: 'atLeast' | 'atMost'): string | undefined {
  const claim = slot?.claims.find((each) => each.fact === fact && side in each);
  return claim && boundOf(claim);
}

/**
 * Returns the time of each row in milliseconds since `fromMs`. Relative times are small enough for a double to keep nanosecond precision.
 */
export async function rowTimes(table: Table, fromMs: number): Promise<Float64Array> {
  const second = powerOfTen(table.columns[0]?.decimals ?? 0);
  const origin = BigInt(fromMs) * second;
  const times = new Float64Array(table.rows);
  let row = 0;
  for await (const block of table.integers(0)) for (const cell of block) times[row++] = Number(1000n * cell - origin) / Number(second);
  return times;
}

async function valueTimes(table: Table, position: number, rows: Float64Array): Promise<Float64Array> {
  const times = new Float64Array(rows.length);
  let row = 0;
  let count = 0;
  for await (const block of table.columns[position]?.kind === 'text' ? table.texts(position) : table.integers(position))
    for (const cell of block) {
      if (cell !== EMPTY && cell !== '') times[count++] = rows[row] as number;
      row++;
    }
  return times.subarray(0, count);
}

function gapsOf(times: Float64Array, lengthMs: number, allowedMs: number) {
  const gaps = { count: 0, longestMs: 0, startMs: 0 };
  for (let index = 0; index <= times.length; index++) {
    const startMs = times[index - 1] ?? 0;
    const gapMs = (times[index] ?? lengthMs) - startMs;
    if (gapMs > allowedMs) gaps.count++;
    if (gapMs <= gaps.longestMs) continue;
    gaps.longestMs = gapMs;
    gaps.startMs = startMs;
  }
  return gaps;
}
