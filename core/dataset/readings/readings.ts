/** The readings that a source brings into its journal, and the way to read them back (docs/spec/sources.md). */

import { compareDecimals, type Decimal, formatDecimal, parseDecimal } from '../decimal.ts';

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
  /** The value at `lastMs`, which may be a held one. A long text is cut. */
  readonly last: string;
}

/** A value that held from `fromNs` up to but without `toNs`, in nanoseconds since 1970. */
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
  /** Set if values held within the time that was read. The list is ascending and has no overlaps. */
  readonly held?: readonly Held[];
}

/** A position in a journal. Later arrivals have greater cursors, and 0 lies before everything. */
export type Cursor = number;

/** The readings that have arrived for one minute of reading time. */
export interface MinuteArrivals {
  /** The start of the minute. */
  readonly minuteMs: number;
  /** Held values do not count. */
  readonly count: number;
  readonly hasHeld?: boolean;
  /** A reading that repeats a recent time of its series does not count. Without any other, this is 0. */
  readonly lastArrivalMs: number;
  /** The journal holds all these readings as long as it keeps what lies at or after this position. */
  readonly firstCursor: Cursor;
}

export interface JournalReader {
  /** All series, sorted by name. */
  series(): Promise<readonly SeriesSummary[]>;
  /**
   * Tells what has arrived for these series since `sinceCursor`, in ascending minutes, and the cursor of the journal's end.
   * Readings before `fromMs` are left out, which saves reading most of a large journal.
   */
  arrivals(
    series: readonly string[],
    sinceCursor: Cursor,
    fromMs?: number,
  ): Promise<{ readonly cursor: Cursor; readonly minutes: readonly MinuteArrivals[] }>;
  /**
   * Returns one entry for each of `series`, in the same order, with the readings from `fromMs` up to but without `toMs`.
   * For a doubled time, the later value wins. With `untilCursor`, what arrived after that cursor is left out.
   * @throws AppError `JOURNAL_STRETCH_TOO_LARGE`, `JOURNAL_DAMAGED`
   */
  read(series: readonly string[], fromMs: number, toMs: number, untilCursor?: Cursor): Promise<readonly SeriesReadings[]>;
}

/** A series as its source names it. Two series with one name and different `origin` are never merged. */
export interface SeriesName {
  readonly name: string;
  readonly unit: string | null;
  readonly origin: string;
  /** The pick that brings this series, if that is not its name. */
  readonly pick?: string | undefined;
}

/** Why something that arrived is not in the journal, or is in doubt. */
export type SetAside =
  | 'unreadable'
  | 'wrong-token'
  | 'refused-write'
  | 'future'
  | 'no-time'
  | 'no-value'
  | 'long-text'
  | 'name'
  | 'other-kind'
  | 'other-series'
  | 'too-many'
  | 'late'
  | 'frozen-time'
  | 'time-ahead'
  | 'time-behind'
  | 'overflow'
  | 'other-variable'
  | 'new-unit'
  | 'early-text'
  | 'replaced'
  | 'bad-quality'
  | 'bad-message'
  | 'large-message'
  | 'unclear-time'
  | 'unclear-sensor'
  | 'interleaved'
  | 'unclear-quality'
  | 'unclear-number'
  | 'same-time'
  | 'same-stretch'
  | 'unclear-column'
  | 'stored-bad'
  | 'long-list'
  | 'no-rate'
  | 'no-birth';

export interface About {
  /** The topic or node, if no series is known. */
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
  /** A reading is stored, but the owner should check it. */
  doubt?(reason: SetAside, about: About): void;
  /** The cause of a problem has gone. */
  resolve?(reason: SetAside, series: string): void;
  known?(name: string): (Series & SeriesName) | undefined;
  /** Whether an earlier version began this series, and its owner has not split it. Its doubtful readings are stored, with a doubt. */
  keeps?(name: string): boolean;
  /** Whether the owner has answered that the series mixes several sensors. */
  isSplit?(name: string): boolean;
  /** The origin of a series that a feed sells. It outlasts the journal, which no backup holds. */
  soldOrigin?(name: string): string | undefined;
  /** Whether a feed sells a position of this list, or a source of an earlier version stores one. */
  positionsOf?(list: string): 'sold' | 'stored' | undefined;
}

/** Also takes the times for which values held. A journal's batch is one. */
export interface HoldSink extends ReadingSink {
  /** Returns false if the reading was set aside, or contradicts another. It must not hold then. */
  add(series: SeriesName, ms: number, ns: number, value: ReadingValue): boolean;
  /** Replaces what held in this time. With `isWithdrawn`, nothing held in it. */
  hold(series: SeriesName, held: Held, isWithdrawn: boolean): void;
}

export const NS_PER_MS = 1_000_000n;
/** One read of a journal holds at most this many readings in memory. */
export const READINGS_MAX = 10_000_000;

/** Returns the exact value of a number. */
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

/** Whether a file waits for the answer to this question. Its readings are not lost. */
export function holdsFileBack(code: string): boolean {
  return code === 'same-stretch' || code === 'unclear-column';
}
