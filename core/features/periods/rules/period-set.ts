import { z } from 'zod';
import { firstWhere } from '../../../base/first-where.ts';

/** A run of consecutive periods: the first period, and their number. */
export const runShape = z.tuple([z.int(), z.int().min(1).max(1_000_000)]);
export type PeriodRun = [first: number, count: number];

/**
 * A set of period numbers, such as the hours of a feed that a buyer has paid for.
 * It stores runs of consecutive numbers, so an unbroken year takes as little memory as one period.
 */
export class PeriodSet {
  /** The runs are sorted in ascending order, and never touch or overlap. */
  readonly #runs: PeriodRun[];

  /** `runs` is not validated, so it must come from the getter {@link runs} of another set. */
  constructor(runs: readonly Readonly<PeriodRun>[] = []) {
    this.#runs = runs.map(([first, count]) => [first, count]);
  }

  static of(periods: Iterable<number>): PeriodSet {
    const set = new PeriodSet();
    for (const period of periods) set.add(period);
    return set;
  }

  /** Returns all periods before `first` and after `last`. */
  static outside(first: number, last: number): PeriodSet {
    if (last < first) return new PeriodSet([[0, Infinity]]);
    const before: PeriodRun[] = first > 0 ? [[0, first]] : [];
    return new PeriodSet(last === Infinity ? before : [...before, [last + 1, Infinity]]);
  }

  get runs(): PeriodRun[] {
    return this.#runs.map(([first, count]) => [first, count]);
  }

  get size(): number {
    return this.#runs.reduce((sum, [, count]) => sum + count, 0);
  }

  /** The highest period, or -1. */
  get last(): number {
    return endOf(this.#runs.at(-1) ?? [0, 0]) - 1;
  }

  has(period: number): boolean {
    return this.#nextAbsent(period) > period;
  }

  add(period: number): void {
    const index = this.#placeOf(period);
    const before = index < 0 ? undefined : this.#runs[index];
    if (before !== undefined && period < endOf(before)) return;
    const after = this.#runs[index + 1];
    const following = after?.[0] === period + 1 ? after[1] : 0;
    if (following > 0) this.#runs.splice(index + 1, 1);
    if (before !== undefined && period === endOf(before)) before[1] += 1 + following;
    else this.#runs.splice(index + 1, 0, [period, 1 + following]);
  }

  delete(period: number): void {
    const index = this.#placeOf(period);
    const run = this.#runs[index];
    if (run === undefined || period >= endOf(run)) return;
    const before: PeriodRun = [run[0], period - run[0]];
    const after: PeriodRun = [period + 1, endOf(run) - period - 1];
    this.#runs.splice(index, 1, ...[before, after].filter(([, count]) => count > 0));
  }

  /** Lists the periods from `first` to `last` in ascending order. It skips each run of `except` in one step. */
  list([first, last]: readonly [number, number] = [0, Infinity], except = new PeriodSet()): number[] {
    const periods: number[] = [];
    for (const run of this.#runs) {
      const end = Math.min(endOf(run), last + 1);
      for (let period = except.#nextAbsent(Math.max(run[0], first)); period < end; period = except.#nextAbsent(period + 1))
        periods.push(period);
    }
    return periods;
  }

  absentRuns(run: PeriodRun): PeriodRun[] {
    const absent: PeriodRun[] = [];
    for (let first = this.#nextAbsent(run[0]); first < endOf(run);) {
      const end = Math.min(endOf(run), this.#runs[this.#placeOf(first) + 1]?.[0] ?? Infinity);
      absent.push([first, end - first]);
      first = this.#nextAbsent(end);
    }
    return absent;
  }

  /** Returns the first period from this one on that the set lacks. */
  #nextAbsent(period: number): number {
    const index = this.#placeOf(period);
    return index < 0 ? period : Math.max(period, endOf(this.#runs[index] as PeriodRun));
  }

  /** Returns the index of the last run that begins at or before the period, or -1. */
  #placeOf(period: number): number {
    return firstWhere(0, this.#runs.length, (index) => (this.#runs[index] as PeriodRun)[0] > period) - 1;
  }
}

const endOf = (run: PeriodRun): number => run[0] + run[1];
