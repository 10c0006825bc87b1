/** The times of the rows of a table: the first, the last, their order, and how many stand there again. */
import type { Moment } from './times.ts';

export type TimeOrder = 'ascending' | 'descending' | 'unsorted';

export class TimeSummary {
  count = 0;
  earliest: Moment | null = null;
  latest: Moment | null = null;
  /** Times that the row before had, too: all duplicates once the rows are sorted. */
  repeated = 0;
  /** Decimals of a second that a time needs. */
  decimals = 0;
  /** Steps back, and those of an hour or less, as when a clock leaves summer time. */
  stepsBack = 0;
  hoursBack = 0;
  /** The longest gap between neighbours, in seconds. */
  gap = 0;
  /** Whether times never decrease, and rows without one come last. */
  isInOrder = true;
  #hasSkipped = false;
  #rises = false;
  #lastSeconds = 0;
  #lastNanos = 0;
  #lastSorted: Moment | null = null;

  /** Tells of a row without a time. */
  skip(): void {
    this.#hasSkipped = true;
  }

  add(seconds: number, nanos: number): void {
    if (this.#hasSkipped) this.isInOrder = false;
    while (nanos !== 0 && nanos % 10 ** (9 - this.decimals) !== 0) this.decimals++;
    if (this.count++ === 0) {
      this.earliest = { seconds, nanos };
      this.latest = this.earliest;
    } else {
      const step = seconds - this.#lastSeconds || nanos - this.#lastNanos;
      if (step === 0) this.repeated++;
      else if (step > 0) this.#rises = true;
      else {
        this.isInOrder = false;
        this.stepsBack++;
        if (this.#lastSeconds - seconds <= 3600) this.hoursBack++;
      }
      this.gap = Math.max(this.gap, Math.abs(seconds - this.#lastSeconds));
      if (step > 0 && isLater(seconds, nanos, this.latest as Moment)) this.latest = { seconds, nanos };
      else if (step < 0 && !isLater(seconds, nanos, this.earliest as Moment)) this.earliest = { seconds, nanos };
    }
    this.#lastSeconds = seconds;
    this.#lastNanos = nanos;
  }

  /** Takes all times a second time, in ascending order, to correct `repeated` and `gap`. */
  addSorted(time: Moment): void {
    const last = this.#lastSorted;
    this.#lastSorted = time;
    if (last === null) {
      this.repeated = 0;
      this.gap = 0;
    } else if (isLater(time.seconds, time.nanos, last)) this.gap = Math.max(this.gap, time.seconds - last.seconds);
    else this.repeated++;
  }

  get order(): TimeOrder {
    if (this.#rises && this.stepsBack > 0) return 'unsorted';
    return this.stepsBack > 0 ? 'descending' : 'ascending';
  }
}

function isLater(seconds: number, nanos: number, than: Moment): boolean {
  return seconds > than.seconds || (seconds === than.seconds && nanos > than.nanos);
}
