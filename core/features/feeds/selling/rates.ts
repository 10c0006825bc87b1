/**
 * Measures the sampling rate of each series (one sensor's readings) in a feed, from the newest readings in the source's journal.
 * The feed needs these rates to promise buyers how complete its data is.
 */

import { fallBackTo } from '../../../base/app-error.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { type JournalReader, NS_PER_MS, type SeriesSummary } from '../../../dataset/readings/readings.ts';
import { steadyInterval } from '../../../dataset/readings/steady-interval.ts';
import type { Cadence } from '../../periods/rules/periods.ts';
import { isUnreadable } from './period-table.ts';
import { type FeedColumn, seriesOf } from './records.ts';

export interface Rate {
  /** The times of the newest readings, in milliseconds since a midnight UTC that all series share. */
  readonly timesMs: Float64Array;
  /** The time between two readings, or null if the readings are too few or irregular. */
  readonly intervalMs: number | null;
  readonly reportsChanges: boolean;
}

/** A series is read further back until it has this many readings, so a fast one costs as little as a slow one. */
const READINGS_WANTED = 200;
const WINDOW_MINUTES = [1, 10, 100, 1000, 10_000];
const unknown: Rate = { timesMs: new Float64Array(), intervalMs: null, reportsChanges: false };

export async function measureRates(
  journal: JournalReader,
  columns: readonly FeedColumn[],
  known: readonly SeriesSummary[],
): Promise<Rate[]> {
  const rates = new Map(seriesOf(columns).map((series) => [series, unknown]));
  let wanted = known.filter(({ name }) => rates.has(name));
  const toMs = 1 + Math.max(0, ...wanted.map(({ lastMs }) => lastMs));
  const originNs = BigInt(toMs - (toMs % DAY_MS)) * NS_PER_MS;

  for (const minutes of WINDOW_MINUTES) {
    if (wanted.length === 0) break;
    const fromMs = toMs - 60_000 * minutes;
    const names = wanted.map(({ name }) => name);
    const read = await readIfPossible(journal, names, fromMs, toMs);
    if (read === null) break;
    for (const { name, timesNs, held } of read) {
      const timesMs = Float64Array.from(timesNs, (time) => Number(time - originNs) / 1e6);
      rates.set(name, { timesMs, intervalMs: steadyInterval(timesMs), reportsChanges: held !== undefined });
    }
    wanted = wanted.filter(({ name, firstMs }) => {
      const { timesMs, reportsChanges } = rates.get(name) as Rate;
      return firstMs < fromMs && !reportsChanges && timesMs.length < READINGS_WANTED;
    });
  }
  return columns.map(({ series }) => (series === null ? unknown : (rates.get(series) as Rate)));
}

/**
 * Reads a time range from the journal, or returns null if it is unreadable.
 * The feed's preview reports that error separately, with the affected periods.
 */
export function readIfPossible(journal: JournalReader, names: readonly string[], fromMs: number, toMs: number) {
  return journal.read(names, fromMs, toMs).catch(fallBackTo(null, isUnreadable));
}

/** Returns the expected time between two values in a series' column, or null if the series has no steady rate. */
export function cellInterval({ intervalMs, reportsChanges }: Rate, { every }: Cadence): number | null {
  const steadyMs = reportsChanges ? null : intervalMs;
  return every === null ? steadyMs : Math.max(every.ms, steadyMs ?? 0);
}
