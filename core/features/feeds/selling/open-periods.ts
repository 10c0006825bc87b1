/**
 * Tracks the open periods of a feed, which sells a machine's readings in time slices, and decides when each one closes.
 * A period, such as an hour, is open while it collects readings from the journal, the local log of the machine's incoming readings.
 * It can close once it has ended and nothing has arrived for a short time, the grace.
 * Readings for a closed period are counted as late, and reopen it if it has not been sent yet.
 */

import type { Cursor, JournalReader, MinuteArrivals } from '../../../dataset/readings/readings.ts';
import { HEARTBEAT_GAP_MS_MAX } from '../../../dataset/readings/value-holder.ts';
import { closingTime, periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { ClosedPeriods } from './closed-periods.ts';
import { feedArrivals } from './corrected-columns.ts';
import { gapWaitEndMs, type StoredFeed } from './records.ts';

/**
 * Some sources report only changes, so a value "holds" until the next change.
 * This long after a period's end, such a source has either confirmed its held values or lost them.
 */
const CONFIRMED_MS = HEARTBEAT_GAP_MS_MAX + 30_000;

interface OpenPeriod {
  quietSinceMs: number;
  readonly firstCursor: Cursor;
  readonly hasHeld: boolean;
  /** The period was due, but lacks readings, and nothing new has arrived since. */
  isIncomplete: boolean;
}

export class OpenPeriods {
  readonly #closed: ClosedPeriods;
  readonly #isSkipped: (period: number) => boolean;
  readonly #onLate: (period: number) => void;
  readonly #open = new Map<number, OpenPeriod>();
  /** The open periods that have closed before, and now take late readings. */
  readonly #reopened = new Set<number>();
  /**
   * The periods that were reopened by readings with already known timestamps.
   * That happens only once per period, because a stuck sensor would otherwise keep the period off sale.
   */
  readonly #corrected = new Set<number>();
  #newest = -1;
  #seen: Cursor | undefined;

  constructor(closed: ClosedPeriods, isSkipped = (_period: number) => false, onLate = (_period: number) => {}) {
    this.#closed = closed;
    this.#isSkipped = isSkipped;
    this.#onLate = onLate;
  }

  /** The position in the journal up to which all arrivals have been processed. */
  get seen(): Cursor {
    return this.#seen ?? 0;
  }

  /** The earliest position in the journal that an open period still needs. It is undefined before the first poll. */
  get needed(): Cursor | undefined {
    if (this.#seen === undefined) return undefined;
    return [...this.#open.values()].reduce((least, { firstCursor }) => Math.min(least, firstCursor), this.seen);
  }

  numbers(): Iterable<number> {
    return this.#open.keys();
  }

  has(period: number): boolean {
    return this.#open.has(period);
  }

  delete(period: number): void {
    this.#open.delete(period);
    this.#reopened.delete(period);
  }

  /** Keeps a period open until new readings arrive for it, or until its wait for them ends. */
  awaitReadings(period: number): void {
    const open = this.#open.get(period);
    if (open !== undefined) open.isIncomplete = true;
  }

  isAwaiting(period: number): boolean {
    return this.#open.get(period)?.isIncomplete === true;
  }

  /** Makes the next poll start at the feed's stored position, as after a start of the program, and judge waiting periods again. */
  rewind(): void {
    this.#seen = undefined;
    for (const open of this.#open.values()) open.isIncomplete = false;
  }

  /** Forgets the periods that the owner has skipped since they opened. */
  dropSkipped(): void {
    for (const period of this.#open.keys()) if (this.#isSkipped(period)) this.delete(period);
  }

  /** Reads what has arrived since the last call, and stores the counts of late readings. Returns whether a view has changed. */
  async poll(journal: JournalReader, feed: StoredFeed, nowMs: number): Promise<boolean> {
    const arrivals = (since: Cursor) => feedArrivals(journal, feed, since);
    const size = this.#open.size;
    let since = this.#seen;
    if (since === undefined) {
      since = Math.max(this.#closed.cursor, feed.cursor);
      if (feed.cursor < since) await this.#resume(feed, (await arrivals(feed.cursor)).minutes, nowMs);
    }
    let found = await arrivals(since);
    // Start from the beginning if the journal is shorter than our position.
    // The journal starts empty after the restore of a backup without readings.
    if (found.cursor < since) found = await arrivals(0);

    const late = this.#sortArrivals(feed, found.minutes, nowMs);
    for (const [period, minutes] of late) {
      const closed = await this.#closed.get(period);
      if (closed === undefined || closed.cursor >= found.cursor) continue;
      await this.#reopen(feed, period, minutes, nowMs);
      const count = minutes.reduce((sum, minute) => sum + minute.count, 0);
      const tableCursor = closed.tableCursor ?? closed.cursor;
      // This comes first, so the health never takes the readings for lost while they wait for a revision.
      this.#onLate(period);
      // Held values do not count as readings, but they can make a revision.
      if (count > 0 || feed.revises) await this.#closed.save({ ...closed, late: closed.late + count, cursor: found.cursor, tableCursor });
    }
    this.#seen = found.cursor;
    return late.size > 0 || this.#open.size !== size;
  }

  /** Returns the oldest period that is due. If none is, returns the one that closes next. */
  next(feed: StoredFeed, nowMs: number): { readonly period: number; readonly atMs: number } | undefined {
    const newest = [...this.#open.keys()].reduce((most, period) => Math.max(most, period), this.#closed.numbers.at(-1) ?? -1);
    let next: { period: number; atMs: number } | undefined;
    for (const [period, open] of this.#open) {
      if (period < feed.goneBefore || (this.#closed.has(period) && !this.#reopened.has(period))) {
        this.delete(period);
        continue;
      }

      // After an outage, the source fills the gap from the machine's history.
      // To allow time for that, the grace restarts when the first reading of a later period arrives.
      if (open.hasHeld && period >= this.#newest && period < newest) open.quietSinceMs = nowMs;
      // The clock may have been set back.
      open.quietSinceMs = Math.min(open.quietSinceMs, nowMs);
      const { toMs } = periodRange(feed.cadence, period);
      const earliestMs = open.hasHeld ? Math.max(nowMs, toMs + CONFIRMED_MS) : nowMs;
      const hasLater = period < newest || this.#reopened.has(period);
      const awaitedMs = open.isIncomplete ? gapWaitEndMs(feed, period) : 0;
      const atMs = Math.max(earliestMs, awaitedMs, closingTime({ toMs, quietSinceMs: open.quietSinceMs, hasLater }, feed));
      if (next === undefined || atMs < next.atMs || (atMs === next.atMs && period < next.period)) next = { period, atMs };
    }
    this.#newest = newest;
    return next;
  }

  /** Restarts the grace of all open periods at `ms`, the time of the program's start, because machines then send their backlog. */
  listenFrom(ms: number): void {
    for (const open of this.#open.values()) open.quietSinceMs = Math.max(open.quietSinceMs, ms);
  }

  /** Finds the periods that were open when the program stopped. The late readings among these arrivals are counted already. */
  async #resume(feed: StoredFeed, arrivals: readonly MinuteArrivals[], nowMs: number): Promise<void> {
    for (const [period, minutes] of this.#sortArrivals(feed, arrivals, nowMs)) {
      const { late = 0, closedAtMs = Infinity, replacedAtMs = closedAtMs } = (await this.#closed.get(period)) ?? {};
      if (late > 0 || minutes.some(({ lastArrivalMs }) => lastArrivalMs > replacedAtMs)) await this.#reopen(feed, period, minutes, nowMs);
    }
  }

  async #reopen(feed: StoredFeed, period: number, minutes: readonly MinuteArrivals[], nowMs: number): Promise<void> {
    const isRepeated = minutes.every(({ lastArrivalMs }) => lastArrivalMs === 0);
    if (period < feed.goneBefore || (isRepeated && this.#corrected.has(period))) return;
    if (!(await this.#closed.takesLateReadings(feed, period))) return;
    if (isRepeated) this.#corrected.add(period);
    this.#reopened.add(period);
    for (const minute of minutes) this.#add(period, minute, nowMs);
  }

  /** Adds the arrivals to their open periods. Returns those that belong to closed periods. */
  #sortArrivals({ cadence, goneBefore }: StoredFeed, arrivals: readonly MinuteArrivals[], nowMs: number): Map<number, MinuteArrivals[]> {
    const late = new Map<number, MinuteArrivals[]>();
    for (const [period, minutes] of Map.groupBy(arrivals, ({ minuteMs }) => periodAt(cadence, minuteMs)))
      if (this.#closed.has(period)) late.set(period, minutes);
      else if (period >= goneBefore) for (const minute of minutes) this.#add(period, minute, nowMs);
    return late;
  }

  #add(period: number, { hasHeld = false, lastArrivalMs, firstCursor }: MinuteArrivals, nowMs: number): void {
    if (this.#isSkipped(period)) return;
    const known = this.#open.get(period);
    this.#open.set(period, {
      // Readings with already known timestamps can start the grace, but never extend it.
      // Otherwise one stuck sensor would keep its period open.
      quietSinceMs: Math.max(known?.quietSinceMs ?? 0, Math.min(lastArrivalMs, nowMs)) || nowMs,
      firstCursor: Math.min(known?.firstCursor ?? firstCursor, firstCursor),
      hasHeld: hasHeld || (known?.hasHeld ?? false),
      isIncomplete: known?.isIncomplete === true && lastArrivalMs === 0 && !hasHeld,
    });
  }
}
