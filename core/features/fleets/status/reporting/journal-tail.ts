/**
 * Reads the last minutes of a source's journal again and again at little cost.
 * A plain read decrypts a whole segment of up to 16 MB.
 * This class remembers where the recent readings begin, and reads them once for all machines.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cursor, JournalReader, MinuteArrivals, SeriesReadings } from '../../../../dataset/readings/readings.ts';
import type { PeriodRange } from '../../../periods/rules/periods.ts';

const MINUTE_MS = 60_000;

const firstCursorOf = (minutes: readonly MinuteArrivals[], end: Cursor) =>
  minutes.reduce((least, { firstCursor }) => Math.min(least, firstCursor), end);

export class JournalTail {
  /** No reading of `series` from `fromMs` on lies before `cursor`. */
  #start: { readonly series: readonly string[]; readonly fromMs: number; readonly cursor: Cursor } | undefined;
  /** No recent arrival lies before this cursor. */
  #arrivals: Cursor = 0;

  /** Returns a reader for one check of the machines. It knows only `series`, and only the time from `startMs` on. */
  open(journal: JournalReader, series: readonly string[], startMs: number): Pick<JournalReader, 'read'> {
    const ranges = new Map<string, readonly SeriesReadings[]>();
    let since: Cursor | undefined;
    return {
      read: async (wanted, fromMs, toMs) => {
        since ??= await this.#advance(journal, series, startMs - (startMs % MINUTE_MS));
        const range = `${fromMs}-${toMs}`;
        const all = ranges.get(range) ?? (await journal.read(series, fromMs, toMs, undefined, since));
        ranges.set(range, all);
        return wanted.map((name) => all[series.indexOf(name)] as SeriesReadings);
      },
    };
  }

  /**
   * Finds the readings that have arrived since `sinceMs`, but are dated in the older `range`.
   * Returns a function that finds the oldest minute of those readings for some of the series.
   */
  async findLate(journal: JournalReader, series: readonly string[], range: PeriodRange, sinceMs: number) {
    const since = this.#arrivals;
    const isRecent = ({ lastArrivalMs }: MinuteArrivals) => lastArrivalMs >= sinceMs;
    const isLate = (minute: MinuteArrivals) => isRecent(minute) && minute.minuteMs + MINUTE_MS <= range.toMs;
    const { minutes, cursor: end } = await journal.arrivals(series, since, range.fromMs);
    this.#arrivals = end < since ? 0 : firstCursorOf(minutes.filter(isRecent), end);
    const lateCursor = firstCursorOf(minutes.filter(isLate), Infinity);
    return async (own: readonly string[], fromMs: number): Promise<number | undefined> =>
      lateCursor === Infinity ? undefined : (await journal.arrivals(own, lateCursor, fromMs)).minutes.find(isLate)?.minuteMs;
  }

  async #advance(journal: JournalReader, series: readonly string[], fromMs: number): Promise<Cursor> {
    const known = this.#start;
    const since = known !== undefined && known.fromMs <= fromMs && isDeepStrictEqual(known.series, series) ? known.cursor : 0;
    const { minutes, cursor: end } = await journal.arrivals(series, since, fromMs);
    const cursor = end < since ? 0 : firstCursorOf(minutes, end);
    this.#start = { series, fromMs, cursor };
    return cursor;
  }
}
