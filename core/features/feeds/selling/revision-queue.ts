/**
 * Decides when the closed periods of a feed are built again, because readings have arrived late or the owner has corrected the machine
 * (docs/spec/fleets.md). The queue lives in memory. After a start, it finds its work again in the periods' documents.
 */
import type { Sentence } from '../../../base/sentence.ts';
import type { ClosedPeriods } from './closed-periods.ts';
import { latestCorrection, needsCorrection } from './corrected-columns.ts';
import type { ClosedPeriod, StoredFeed } from './records.ts';
import { type RevisingContext, type RevisionOutcome, revisePeriod, uncorrectedTexts } from './revise-period.ts';

const FIRST_PAUSE_MS = 5 * 60_000;

/** Returns the earliest time for the next revision with late readings. The pause doubles, so a trickle of readings makes few revisions. */
export function pauseEndMs({ revision = 0, correction = 0, replacedAtMs = 0 }: ClosedPeriod, nowMs: number): number {
  // The clock may have been set back.
  return revision === correction ? 0 : Math.min(replacedAtMs, nowMs) + FIRST_PAUSE_MS * 2 ** (revision - correction - 1);
}

export class RevisionQueue {
  readonly #closed: ClosedPeriods;
  readonly #isSkipped: (period: number) => boolean;
  /** The periods that the next update must look at. */
  readonly #unchecked = new Set<number>();
  /** The periods with late readings, and when each one is due. */
  readonly #late = new Map<number, number>();
  readonly #uncorrected = new Map<number, 'due' | Exclude<RevisionOutcome, 'done'>>();
  #settings = '';
  #sendsLate = false;

  constructor(closed: ClosedPeriods, isSkipped: (period: number) => boolean) {
    this.#closed = closed;
    this.#isSkipped = isSkipped;
  }

  noteLate(period: number): void {
    this.#unchecked.add(period);
  }

  /** Whether the period's late readings are about to be sent. */
  hasLate(period: number): boolean {
    return this.#late.has(period) || (this.#sendsLate && this.#unchecked.has(period));
  }

  /** Whether the period is about to be corrected. Its present table must not be sent meanwhile. */
  isCorrecting(period: number): boolean {
    return this.#uncorrected.get(period) === 'due';
  }

  /** Queues the periods that have got late readings. If a setting has changed, it looks at all periods. */
  async update(feed: StoredFeed, isTaken: boolean, nowMs: number): Promise<void> {
    const sendsLate = isTaken && feed.revises === true;
    this.#sendsLate = sendsLate;
    const settings = [isTaken, sendsLate, latestCorrection(feed)].join();
    if (settings !== this.#settings) {
      this.#settings = settings;
      this.#late.clear();
      if (sendsLate || feed.corrections) for (const period of this.#closed.numbers) this.#unchecked.add(period);
    }

    for (const period of this.#unchecked) {
      const closed = this.#isSkipped(period) ? undefined : await this.#closed.get(period);
      this.#unchecked.delete(period);
      this.#uncorrected.delete(period);
      if (closed === undefined) continue;
      if (needsCorrection(feed, closed)) this.#uncorrected.set(period, 'due');
      else if (sendsLate && closed.tableCursor !== undefined && !this.#late.has(period))
        this.#late.set(period, Math.max(nowMs + feed.graceMs, pauseEndMs(closed, nowMs)));
    }
  }

  /** Returns the period that is due first. Corrections are due at once, oldest first, because those readings expire first. */
  next(): { readonly period: number; readonly atMs: number } | undefined {
    for (const [period, state] of this.#uncorrected) if (state === 'due') return { period, atMs: 0 };
    let next: { period: number; atMs: number } | undefined;
    for (const [period, atMs] of this.#late) if (next === undefined || atMs < next.atMs) next = { period, atMs };
    return next;
  }

  /** Builds a period again. After an error, the period stays in the queue. */
  async revise(context: RevisingContext, period: number): Promise<void> {
    const closed = this.#isSkipped(period) ? undefined : await this.#closed.get(period);
    const outcome = closed === undefined ? 'done' : await revisePeriod(context, closed);
    this.#late.delete(period);
    if (outcome === 'done') this.#uncorrected.delete(period);
    else if (this.#uncorrected.has(period)) this.#uncorrected.set(period, outcome);
  }

  /** Says how many periods still have the values from before a correction, and why. */
  describe(): Sentence[] {
    const states = [...this.#uncorrected].flatMap(([period, state]) => (this.#closed.has(period) ? state : []));
    return [...Map.groupBy(states, (state) => state)].map(([state, { length }]) => uncorrectedTexts[state](length));
  }
}
