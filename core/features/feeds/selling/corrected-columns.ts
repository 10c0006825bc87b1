/**
 * An owner can correct which series (one sensor's readings) fills a column of a feed, or that series' unit, from a chosen period on.
 * This file finds the columns that apply to each period, so a series is never sent for a time for which the owner has not chosen it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cursor, JournalReader, MinuteArrivals } from '../../../dataset/readings/readings.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import { type ClosedPeriod, type FeedColumn, type StoredFeed, seriesOf } from './records.ts';

type Corrected = Pick<StoredFeed, 'columns' | 'corrections'>;

export const latestCorrection = ({ corrections }: Corrected): number => corrections?.at(-1)?.number ?? 0;

/** Whether the listing counts a correction that the feed lacks, as after a restored backup. */
export const hasLostCorrection = (feed: Corrected, { corrections = 0 }: Listing): boolean => corrections > latestCorrection(feed);

/** Returns the columns of a period. With `upTo`, corrections with a higher number are ignored. */
export function columnsAt({ columns, corrections = [] }: Corrected, period: number, upTo = Infinity): FeedColumn[] {
  return columns.map((present, position) => {
    const own = corrections.filter((correction) => correction.position === position);
    const applied = own.findLastIndex(({ number, fromPeriod }) => number <= upTo && fromPeriod <= period);
    // The result of a correction is the column that the next correction has found.
    return own[applied + 1]?.before ?? present;
  });
}

/** Returns the feed with each of `changed` in place of the column that has its title. */
export function withCorrection<Feed extends Corrected>(
  feed: Feed,
  changed: readonly FeedColumn[],
  fromPeriod: number,
  number: number,
): Feed {
  const columns = feed.columns.map((column) => changed.find(({ title }) => title === column.title) ?? column);
  const added = feed.columns.flatMap((before, position) =>
    changed.some(({ title }) => title === before.title) ? { number, fromPeriod, position, before } : [],
  );
  return { ...feed, columns, corrections: [...(feed.corrections ?? []), ...added] };
}

/** Whether a closed period's table has a series or unit that was corrected later. */
export function needsCorrection(feed: Corrected, { period, series, builtAfter = 0 }: ClosedPeriod): boolean {
  return !isDeepStrictEqual(columnsAt(feed, period, builtAfter).slice(0, series), columnsAt(feed, period).slice(0, series));
}

/** Returns the series that the feed has had before its corrections, and does not have now. */
export function formerSeries({ columns, corrections = [] }: Corrected): string[] {
  const present = seriesOf(columns);
  return [...new Set(seriesOf(corrections.map(({ before }) => before)))].filter((series) => !present.includes(series));
}

/** Splits a feed's time into stretches that have the same series, oldest first. */
export function seriesStretches(feed: Corrected & Pick<StoredFeed, 'cadence' | 'firstPeriod'>): { fromMs: number; series: string[] }[] {
  const starts = [feed.firstPeriod, ...(feed.corrections ?? []).map(({ fromPeriod }) => fromPeriod)].sort((left, right) => left - right);
  return starts
    .map((period) => ({ fromMs: periodRange(feed.cadence, period).fromMs, series: seriesOf(columnsAt(feed, period)) }))
    .filter(({ series }, index, all) => !isDeepStrictEqual(series, all[index - 1]?.series));
}

/** Returns what has arrived in the journal since `since`. A series counts only in the periods in which it fills a column. */
export async function feedArrivals(journal: JournalReader, feed: StoredFeed, since: Cursor): ReturnType<JournalReader['arrivals']> {
  const stretches = seriesStretches(feed);
  let minutes: MinuteArrivals[] = [];
  let cursor = Infinity;
  for (const [index, { fromMs, series }] of stretches.entries()) {
    const toMs = stretches[index + 1]?.fromMs ?? Infinity;
    const found = await journal.arrivals(series, since, fromMs);
    minutes = minutes.concat(found.minutes.filter(({ minuteMs }) => minuteMs < toMs));
    // The journal can grow between two calls, and only the lowest cursor misses no arrival.
    cursor = Math.min(cursor, found.cursor);
  }
  return { cursor, minutes };
}
