/**
 * Collects the data for a column's sparkline (a small chart).
 * The rows are divided into at most 64 parts, and each part keeps only its minimum and maximum.
 */

const PARTS = 64;

type Range = [least: number, greatest: number];

export class Sketch {
  #parts: (Range | undefined)[] = [];
  /** A part has 2^shift rows. */
  #shift = 0;

  /** Adds the value of a row. The caller must add rows in file order. */
  add(row: number, value: number): void {
    while (row >>> this.#shift >= PARTS) this.#joinParts();
    this.#widen(row >>> this.#shift, value);
  }

  /** The minimum and maximum of each part, or null for a part without numbers. */
  get ranges(): readonly (Readonly<Range> | null)[] {
    return Array.from(this.#parts, (range) => range ?? null);
  }

  #widen(part: number, value: number): void {
    const range = this.#parts[part];
    if (range === undefined) this.#parts[part] = [value, value];
    else if (value < range[0]) range[0] = value;
    else if (value > range[1]) range[1] = value;
  }

  /** Makes room by merging neighbouring parts in pairs. */
  #joinParts(): void {
    const { ranges } = this;
    this.#parts = [];
    this.#shift++;
    for (const [part, range] of ranges.entries()) for (const value of range ?? []) this.#widen(part >> 1, value);
  }
}
