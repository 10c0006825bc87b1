/** Consecutive periods with the same value. */
import { firstWhere } from '../../../base/first-where.ts';
export interface ValueRun<Value> {
  readonly first: number;
  readonly count: number;
  readonly value: Value;
}

/**
 * Maps period numbers to flat objects, such as the revision that a buyer holds of each hour.
 * Neighbours with equal values share one run, so an unbroken year takes as little memory as one period.
 */
export class PeriodMap<Value extends object> {
  /** Sorted in ascending order, without overlaps. */
  readonly #runs: ValueRun<Value>[] = [];

  /** Where `runs` overlap, the later one counts. */
  constructor(runs: Iterable<ValueRun<Value>> = []) {
    for (const run of runs) this.#replace(run.first, endOf(run), [run]);
  }

  get runs(): readonly ValueRun<Value>[] {
    return this.#runs;
  }

  /** The highest period, or -1. */
  get last(): number {
    const run = this.#runs.at(-1);
    return run === undefined ? -1 : endOf(run) - 1;
  }

  get(period: number): Value | undefined {
    const run = this.#runs[this.#countBefore(period)];
    return run !== undefined && run.first <= period ? run.value : undefined;
  }

  /** Returns the runs from the period `from` to just before `end`. */
  within(from: number, end: number): ValueRun<Value>[] {
    return this.#runs.slice(this.#countBefore(from), this.#countBefore(end) + 1).flatMap((run) => partOf(run, from, end));
  }

  set(run: ValueRun<Value>): void {
    this.#replace(run.first, endOf(run), [run]);
  }

  delete(first: number, count = 1): void {
    this.#replace(first, first + count, []);
  }

  #replace(first: number, end: number, added: readonly ValueRun<Value>[]): void {
    const start = this.#countBefore(first - 1);
    const near = this.#runs.slice(start, this.#countBefore(end) + 1);
    const before = near.flatMap((run) => partOf(run, 0, first));
    const after = near.flatMap((run) => partOf(run, end, Infinity));
    this.#runs.splice(start, near.length, ...joinRuns([...before, ...added, ...after]));
  }

  #countBefore(period: number): number {
    return firstWhere(0, this.#runs.length, (index) => endOf(this.#runs[index] as ValueRun<Value>) > period);
  }
}

const endOf = ({ first, count }: ValueRun<unknown>) => first + count;

/** Returns the part of a run from the period `from` to just before `end`, if there is one. */
export function partOf<Value>(run: ValueRun<Value>, from: number, end: number): ValueRun<Value>[] {
  const first = Math.max(run.first, from);
  const count = Math.min(endOf(run), end) - first;
  return count > 0 ? [{ first, count, value: run.value }] : [];
}

function joinRuns<Value extends object>(runs: readonly ValueRun<Value>[]): ValueRun<Value>[] {
  const joined: ValueRun<Value>[] = [];
  for (const run of runs) {
    const last = joined.at(-1);
    const fields = Object.keys(run.value) as (keyof Value)[];
    const continues = last !== undefined && endOf(last) === run.first && fields.every((field) => last.value[field] === run.value[field]);
    if (continues) joined[joined.length - 1] = { ...last, count: last.count + run.count };
    else joined.push(run);
  }
  return joined;
}
