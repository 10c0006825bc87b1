/**
 * Many machines send their readings as 32-bit floats.
 * When such a value is converted to a JavaScript number, it shows digits that were never measured. This module removes those digits.
 */

/** Nine digits tell any two 32-bit floats apart. */
const DIGITS_MAX = 9;

/**
 * Returns the shortest decimal that gives the same 32-bit float, so 21.299999237060547 gives 21.3. Whole numbers up to 2^24 are unchanged.
 */
export function shortestFloat32(value: number): number {
  const float = Math.fround(value);
  if (!Number.isFinite(float)) return float;
  for (let digits = 1; digits < DIGITS_MAX; digits++) {
    const short = Number(float.toPrecision(digits));
    if (Math.fround(short) === float) return short;
  }
  return Number(float.toPrecision(DIGITS_MAX));
}
