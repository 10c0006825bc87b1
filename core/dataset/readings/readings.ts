/**
 * The types and interfaces for storing a machine's readings and reading them back (docs/spec/sources.md). A *source* is a connection to a
 * machine or folder. It writes through a `ReadingSink` into its *journal*, a local log with one *series* for each sensor. If a machine
 * reports only changes, the journal also has *held* values, which are valid for a range of time.
 */

import { compareDecimals, type Decimal, formatDecimal, parseDecimal } from '../decimal.ts';
import type { SetAside } from './set-aside.ts';

/**
 * A `number` is finite, and means the shortest decimal that gives this double. A {@link Decimal} is a number that no double holds,
 * such as a whole number beyond 2^53. Booleans arrive as the numbers 1 and 0.
 */
export type ReadingValue = number | Decimal | string;

export type SeriesKind = 'number' | 'text';

export interface Series {
  readonly name: string;
  readonly kind: SeriesKind;
  readonly unit: string | null;
}

export interface SeriesSummary extends Series {
  /** A reading that arrived twice counts twice. */
  readonly readings: number;
  readonly firstMs: number;
  readonly lastMs: number;
  /** The value at `lastMs`, which may be a held value. A long text is shortened. */
  readonly last: string;
}

/** A value that was valid from `fromNs` (inclusive) to `toNs` (exclusive), in nanoseconds since 1970. */
export interface Held {
  readonly fromNs: bigint;
  readonly toNs: bigint;
  readonly value: ReadingValue;
}

export interface SeriesReadings {
  readonly name: string;
  /** Nanoseconds since 1970, strictly ascending. */
  readonly timesNs: BigInt64Array;
  readonly values: readonly ReadingValue[];
  /** The held values within the time range that was read, if there are any. The list is ascending and has no overlaps. */
  readonly held?: readonly Held[];
  /** The number of readings that were left out because they may be wrong, if there are any. */
  readonly leftOut?: number;
}

/** A position in a journal. Later arrivals have greater cursors, and 0 lies before everything. */
export type Cursor = number;

/** The readings that have arrived for one minute of reading time. */
export interface MinuteArrivals {
  /** The start of the minute. */
  readonly minuteMs: number;
  /** The number of readings, without held values. */
  readonly count: number;
  readonly hasHeld?: boolean;
  /**
   * When the latest reading arrived. Readings that repeat a recent timestamp of their series are ignored.
   * If there are no others, this is 0.
   */
  readonly lastArrivalMs: number;
  /** All these readings lie at or after this position in the journal. */
  readonly firstCursor: Cursor;
}

export interface JournalReader {
  /**
   * All series, sorted by name. With `recentMs`, returns only the series that got readings within that time before the last arrival,
   * and `firstMs` is the first of those readings.
   */
  series(recentMs?: number): Promise<readonly SeriesSummary[]>;
  /**
   * Returns what has arrived for these series since `sinceCursor`, minute by minute in ascending order, and the cursor of the journal's
   * end. Readings before `fromMs` are left out, which saves reading most of a large journal.
   */
  arrivals(
    series: readonly string[],
    sinceCursor: Cursor,
    fromMs?: number,
  ): Promise<{ readonly cursor: Cursor; readonly minutes: readonly MinuteArrivals[] }>;
  /**
   * Returns one entry for each of `series`, in the same order, with the readings from `fromMs` up to but without `toMs`.
   * For a doubled time, the later value wins. What arrived after `untilCursor`, or before `sinceCursor`, is left out.
   * @throws AppError `JOURNAL_STRETCH_TOO_LARGE`, `JOURNAL_DAMAGED`
   */
  read(
    series: readonly string[],
    fromMs: number,
    toMs: number,
    untilCursor?: Cursor,
    sinceCursor?: Cursor,
  ): Promise<readonly SeriesReadings[]>;
}

/**
 * Identifies a series. `name` is what users see, and `origin` is the exact place in the source from which the values come.
 * Two series with one name and different origins are never merged.
 */
export interface SeriesName {
  readonly name: string;
  readonly unit: string | null;
  readonly origin: string;
  /** The name under which the owner selects this series for recording, if that differs from `name`. */
  readonly pick?: string | undefined;
}

export type { SetAside };

/** Says which series a reported problem concerns, with an example of the data. */
export interface About {
  /** The series' name. If no series is known, this is the MQTT topic or the node from which the data came. */
  readonly series: string;
  readonly example?: string | undefined;
}

/** A time in which readings may have been lost on their way to the source. */
export interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
  readonly reason: 'offline' | 'lost-session' | 'overflow';
  readonly series?: string | undefined;
}

/** Takes the readings of a source. Only a sink that leads to a journal needs the optional methods. */
export interface ReadingSink {
  /** The time is `ms` whole milliseconds since 1970, and `ns` further nanoseconds. */
  add(series: SeriesName, ms: number, ns: number, value: ReadingValue): void;
  setAside(reason: SetAside, about?: About): void;
  /** Reports a reading that is stored, but that the owner should check. */
  doubt?(reason: SetAside, about: About): void;
  /** Reports that the cause of an earlier problem has gone. */
  resolve?(reason: SetAside, series: string): void;
  known?(name: string): (Series & SeriesName) | undefined;
  /** Whether the series was stored without a record of its sensor. */
  isUnclaimed?(name: string): boolean;
  /** Whether the owner has answered that the series mixes several sensors. */
  isSplit?(name: string): boolean;
  /**
   * Returns the origin of a series that the owner is selling.
   * The settings of the sale remember the origin even if the journal, which is not backed up, is lost.
   */
  soldOrigin?(name: string): string | undefined;
  /** Whether the owner sells an element of this JSON array as a series of its own. */
  hasSoldPosition?(list: string): boolean;
}

/** A sink that also accepts held values. A batch of journal writes implements it. */
export interface HoldSink extends ReadingSink {
  /** Returns false if the reading was set aside, or contradicts another. Such a reading must not become a held value. */
  add(series: SeriesName, ms: number, ns: number, value: ReadingValue): boolean;
  /** Replaces the held value for this time range. With `isWithdrawn`, the range gets no held value. */
  hold(series: SeriesName, held: Held, isWithdrawn: boolean): void;
}

export const NS_PER_MS = 1_000_000n;
/** One read of a journal holds at most this many readings in memory. */
export const READINGS_MAX = 10_000_000;

export function decimalOfReading(value: number | Decimal): Decimal {
  return typeof value === 'number' ? (parseDecimal(String(value), '.') as Decimal) : value;
}

export function isSameValue(left: ReadingValue, right: ReadingValue): boolean {
  if (typeof left === 'string' || typeof right === 'string' || (typeof left === 'number' && typeof right === 'number'))
    return left === right;
  return compareDecimals(decimalOfReading(left), decimalOfReading(right)) === 0;
}

export function numberOfReading(value: ReadingValue): number {
  return typeof value === 'number' ? value : Number(textOfReading(value));
}

export function textOfReading(value: ReadingValue): string {
  return typeof value === 'string' ? value : formatDecimal(decimalOfReading(value));
}

/** Returns whether a problem with this code delays a file's import until the owner answers. The file's readings are not lost. */
export function holdsFileBack(code: string): boolean {
  return ['same-stretch', 'other-name', 'unclear-column', 'changed-file'].includes(code);
}

/** Returns whether a reading that is stored with this problem may be wrong, so feeds and imports wait for the owner's answer. */
export function mayBeWrong(code: string): boolean {
  return ['interleaved', 'unclear-sensor', 'unclear-quality', 'new-unit', 'other-variable', 'stored-bad', 'stored-dates'].includes(code);
}

/** Returns whether an MQTT source keeps a message with this problem, and reads it again once its sensor is clear. */
export function keepsMessage(code: string): boolean {
  return code === 'unclear-sensor' || code === 'unclear-id';
}
