/**
 * Collects the data for a column's sparkline (a small chart).
 * The rows are divided into at most 64 parts, and each part keeps only its minimum and maximum.
 */

const PARTS = 64;

export class Sketch {
  #least: Float64Array | null = null;
  #greatest: Float64Array | null = null;
  /** A part has 2^shift rows. */
  #shift = 0;
  #parts = 0;

  /** Adds the value of a row. The caller must add rows in file order. */
  add(row: number, value: number): void {
    while (row >>> this.#shift >= PARTS) this.#joinParts();
    this.#least ??= new Float64Array(PARTS).fill(Number.NaN);
    this.#greatest ??= new Float64Array(PARTS).fill(Number.NaN);
    const part = row >>> this.#shift;
    // An empty part contains NaN, and `<=` and `>=` are always false for NaN. So the negated comparisons are true for an empty part.
    if (!((this.#least[part] as number) <= value)) this.#least[part] = value;
    if (!((this.#greatest[part] as number) >= value)) this.#greatest[part] = value;
    this.#parts = part + 1;
  }

  /** The minimum and maximum of each part, or null for a part without numbers. */
  get ranges(): readonly (readonly [least: number, greatest: number] | null)[] {
    return Array.from({ length: this.#parts }, (_, part) => {
      const least = this.#least?.[part] ?? Number.NaN;
      return Number.isNaN(least) ? null : [least, this.#greatest?.[part] ?? least];
    });
  }

  /** Makes room by merging neighbouring parts in pairs. */
  #joinParts(): void {
    this.#shift++;
    const { ranges } = this;
    this.#least?.fill(Number.NaN);
    this.#greatest?.fill(Number.NaN);
    this.#parts = Math.ceil(ranges.length / 2);
    for (const [part, range] of ranges.entries()) {
      if (range === null || this.#least === null || this.#greatest === null) continue;
      const joined = part >> 1;
      if (!((this.#least[joined] as number) <= range[0])) this.#least[joined] = range[0];
      if (!((this.#greatest[joined] as number) >= range[1])) this.#greatest[joined] = range[1];
    }
  }
}
