/** Collects the rows that count against a quality test. */
import type { HealthyPart } from './tests.ts';

/** Rows from 0, including both ends. A flat stretch or a jump begins with the reading before its first step. */
export interface Stretch {
  readonly firstRow: number;
  readonly lastRow: number;
  /** The part of `healthy` that these rows fail. */
  readonly part?: HealthyPart;
}

export const STRETCHES_MAX = 2000;

/** Joins stretches that share a row, counts them all, and keeps the first `STRETCHES_MAX`. They must be added in row order. */
export class Stretches {
  readonly kept: Stretch[] = [];
  count = 0;
  /** The most faulty readings in one stretch. */
  longest = 0;
  #readings = 0;
  #readingsOfLast = 0;
  #last = { firstRow: -1, lastRow: -1 };

  /** `readings` is the number of faulty readings that the call adds. */
  add(firstRow: number, lastRow: number, readings = 1): void {
    this.#readings += readings;
    this.#readingsOfLast = readings + (firstRow <= this.#last.lastRow ? this.#readingsOfLast : 0);
    this.longest = Math.max(this.longest, this.#readingsOfLast);
    if (firstRow <= this.#last.lastRow) {
      this.#last.lastRow = lastRow;
      return;
    }
    this.#last = { firstRow, lastRow };
    this.count++;
    if (this.count <= STRETCHES_MAX) this.kept.push(this.#last);
  }

  /** Returns the stretches if they have more than two readings, and more than one in `oneIn` of `total`. Otherwise it returns none. */
  ifAbove(total: number, oneIn: number): Stretch[] {
    return this.#readings > 2 && oneIn * this.#readings > total ? this.kept : [];
  }
}

export function byFirstRow(one: Stretch, other: Stretch): number {
  return one.firstRow - other.firstRow;
}
