/** Divides a column's readings into *runs*. A run ends before the first reading that would widen it beyond a band. */
import { bucketOf } from '../../dataset/table/cells.ts';
import type { Block, Scanner } from './column-reader.ts';
import { rankOf } from './profile.ts';

export interface Run {
  firstRow: number;
  lastRow: number;
  /** The number of its readings, and the first of them. */
  length: number;
  value: number;
  /** The greater of the steps into the run and out of it. */
  border: number;
}

export class Runs implements Scanner {
  readonly #band: number;
  readonly #visit: (run: Readonly<Run>) => void;
  readonly #run: Run = { firstRow: 0, lastRow: 0, length: 0, value: 0, border: 0 };
  #least = 0;
  #greatest = 0;
  #previous = Number.NaN;

  /** `visit` gets the same object for every run. */
  constructor(band: number, visit: (run: Readonly<Run>) => void) {
    this.#band = band;
    this.#visit = visit;
  }

  add({ firstRow, values }: Block): void {
    const run = this.#run;
    for (let index = 0; index < values.length; index++) {
      const value = values[index] as number;
      if (!Number.isFinite(value)) continue;
      if (run.length === 0 || value - this.#least > this.#band || this.#greatest - value > this.#band) {
        const step = run.length === 0 ? 0 : Math.abs(value - this.#previous);
        this.end(step);
        run.firstRow = firstRow + index;
        run.value = value;
        run.border = step;
        this.#least = value;
        this.#greatest = value;
      }
      if (value < this.#least) this.#least = value;
      if (value > this.#greatest) this.#greatest = value;
      run.lastRow = firstRow + index;
      run.length++;
      this.#previous = value;
    }
  }

  end(step = 0): void {
    if (this.#run.length === 0) return;
    this.#run.border = Math.max(this.#run.border, step);
    this.#visit(this.#run);
    this.#run.length = 0;
  }
}

/** Counts the runs by their length. A column of n readings has fewer than sqrt(2n) different lengths. */
export class RunLengths extends Runs {
  /** A sparse array, which is faster than a map. Its indices are the lengths. */
  readonly #counts: number[];

  constructor(band: number, counts = (_run: Readonly<Run>) => true) {
    const byLength: number[] = [];
    super(band, (run) => {
      if (counts(run)) byLength[run.length] = (byLength[run.length] ?? 0) + 1;
    });
    this.#counts = byLength;
  }

  get runs(): number {
    return Object.values(this.#counts).reduce((sum, runs) => sum + runs, 0);
  }

  get readings(): number {
    return Object.entries(this.#counts).reduce((sum, [length, runs]) => sum + Number(length) * runs, 0);
  }

  /** Returns 0 if there is no run. */
  percentile(percent: number): number {
    const { index } = bucketOf(Uint32Array.from(Object.values(this.#counts)), rankOf(percent, this.runs));
    return Number(Object.keys(this.#counts)[index] ?? 0);
  }
}
