/**
 * Finds the *wild* readings, which lie more than a margin outside a range, and to which the signal has jumped by more than that margin.
 * A real event builds up over several readings, or begins at rest.
 */
import type { Block, Scanner } from './column-reader.ts';
import { Stretches } from './stretches.ts';

export class WildReadings implements Scanner {
  readonly all = new Stretches();
  /** The wild readings that come from within the margin, and jump back into it at once. */
  readonly single = new Stretches();
  readonly #from: number;
  readonly #to: number;
  readonly #margin: number;
  readonly #rest: number | undefined;
  #previous = Number.NaN;
  /** The first row of the latest wild readings, and their number. */
  #firstRow = 0;
  #length = 0;
  #wasInside = false;
  #cameFromInside = false;

  constructor(from: number, to: number, margin: number, rest?: number) {
    this.#from = from - margin;
    this.#to = to + margin;
    this.#margin = margin;
    this.#rest = rest;
  }

  add({ firstRow, values }: Block): void {
    for (let index = 0; index < values.length; index++) {
      const value = values[index] as number;
      if (!Number.isFinite(value)) continue;
      const isInside = value >= this.#from && value <= this.#to;
      const jumps = Math.abs(value - this.#previous) > this.#margin;
      if (isInside) {
        if (this.#length === 1 && this.#cameFromInside && jumps) this.single.add(this.#firstRow, this.#firstRow);
        this.#length = 0;
      } else if (this.#length > 0 || (jumps && this.#previous !== this.#rest)) {
        if (this.#length === 0) {
          this.#firstRow = firstRow + index;
          this.#cameFromInside = this.#wasInside;
        }
        this.#length++;
        this.all.add(this.#firstRow, firstRow + index);
      }
      this.#previous = value;
      this.#wasInside = isInside;
    }
  }
}
