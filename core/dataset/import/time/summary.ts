/**
 * Collects statistics about the times in a table while the importer reads its rows: their range, order, duplicates, precision and longest
 * gap.
 */
import { POWERS } from '../columns/numbers.ts';
import type { Moment } from './times.ts';

export type TimeOrder = 'ascending' | 'descending' | 'unsorted';

/** The times of two consecutive rows, in seconds. */
export interface TimeStep {
  readonly from: number;
  readonly to: number;
}

const STEPS_KEPT = 12;

export class TimeSummary {
  count = 0;
  earliest: Moment | null = null;
  latest: Moment | null = null;
  /** The number of rows that have the same time as the previous row. If the rows are sorted, this is the total number of duplicates. */
  repeated = 0;
  /** The largest number of decimal places in the seconds of any timestamp. */
  decimals = 0;
  /**
   * `stepsBack` is the number of rows that have an earlier time than the previous row.
   * `hoursBack` is the number of those rows that go back by at most an hour, as happens when summer time ends.
   */
  stepsBack = 0;
  hoursBack = 0;
  /** The longest gap between consecutive rows, in seconds. */
  gap = 0;
  /** The last time before the longest gap, and the number of times up to there. */
  beforeGap = { seconds: 0, count: 0 };
  /** An example of a time with the finest precision that occurs in the table. */
  finest: Moment | null = null;
  /** True if the times never decrease and all rows without a time come last. */
  isInOrder = true;
  #hasSkipped = false;
  #rises = 0;
  readonly #firstRises: TimeStep[] = [];
  readonly #firstStepsBack: TimeStep[] = [];
  #lastSeconds = 0;
  #lastNanos = 0;
  #lastSorted: Moment | null = null;
  #sorted = 0;

  /** Records a row without a time. */
  skip(): void {
    this.#hasSkipped = true;
  }

  add(seconds: number, nanos: number): void {
    if (this.#hasSkipped) this.isInOrder = false;
    while (nanos !== 0 && nanos % (POWERS[9 - this.decimals] as number) !== 0) {
      this.decimals++;
      this.finest = { seconds, nanos };
    }
    if (this.finest === null || (this.decimals === 0 && this.finest.seconds % 10 === 0 && seconds % 10 !== 0))
      this.finest = { seconds, nanos };
    if (this.count++ === 0) {
      this.earliest = { seconds, nanos };
      this.latest = this.earliest;
    } else {
      const step = seconds - this.#lastSeconds || nanos - this.#lastNanos;
      if (step === 0) this.repeated++;
      else if (step > 0) {
        if (this.#rises++ < STEPS_KEPT) this.#firstRises.push({ from: this.#lastSeconds, to: seconds });
      } else {
        this.isInOrder = false;
        if (this.stepsBack++ < STEPS_KEPT) this.#firstStepsBack.push({ from: this.#lastSeconds, to: seconds });
        if (this.#lastSeconds - seconds <= 3600) this.hoursBack++;
      }
      if (this.stepsBack > 0 && this.#rises === 0) this.beforeGap.count++;
      if (Math.abs(seconds - this.#lastSeconds) > this.gap) {
        this.gap = Math.abs(seconds - this.#lastSeconds);
        this.beforeGap = step > 0 ? { seconds: this.#lastSeconds, count: this.count - 1 } : { seconds, count: 1 };
      }
      if (step > 0 && isLater(seconds, nanos, this.latest as Moment)) this.latest = { seconds, nanos };
      else if (step < 0 && !isLater(seconds, nanos, this.earliest as Moment)) this.earliest = { seconds, nanos };
    }
    this.#lastSeconds = seconds;
    this.#lastNanos = nanos;
  }

  /**
   * Corrects `repeated` and `gap` for an unsorted table. After the last `add`, call this method with every timestamp in ascending order.
   */
  addSorted(time: Moment): void {
    const last = this.#lastSorted;
    this.#lastSorted = time;
    if (last === null) {
      this.repeated = 0;
      this.gap = 0;
    } else if (!isLater(time.seconds, time.nanos, last)) this.repeated++;
    else if (time.seconds - last.seconds > this.gap) {
      this.gap = time.seconds - last.seconds;
      this.beforeGap = { seconds: last.seconds, count: this.#sorted };
    }
    this.#sorted++;
  }

  /** The steps against the direction of most rows: their number, and the first few. */
  get reversals(): { readonly count: number; readonly first: readonly TimeStep[] } {
    if (this.stepsBack > this.#rises) return { count: this.#rises, first: this.#firstRises };
    return { count: this.stepsBack, first: this.#firstStepsBack };
  }

  get order(): TimeOrder {
    if (this.#rises > 0 && this.stepsBack > 0) return 'unsorted';
    return this.stepsBack > 0 ? 'descending' : 'ascending';
  }
}

function isLater(seconds: number, nanos: number, than: Moment): boolean {
  return seconds > than.seconds || (seconds === than.seconds && nanos > than.nanos);
}
