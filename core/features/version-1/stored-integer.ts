/**
 * Converts numbers and times to *stored values*, the unsigned integers that a legacy (version 1) dataset holds (docs/spec/version-1.md,
 * "Data and commitment"). The stored value is (integer + 2^(B-1)), where B is the column's width in bits.
 */
import { STORED_MIN } from './constants.ts';
import type { ColumnWidth } from './schema.ts';

/** Returns the exclusive upper bound of stored values. */
export function storedEnd(width: ColumnWidth): bigint {
  return 1n << BigInt(width);
}

/** Returns the offset that is added to an integer to get its stored value. */
export function storedOffset(width: ColumnWidth): bigint {
  return 1n << BigInt(width - 1);
}

/** Returns the stored value of an integer, or null if it does not fit in `width` bits. */
export function storedInteger(width: ColumnWidth, integer: bigint): bigint | null {
  const stored = integer + storedOffset(width);
  return stored < STORED_MIN || stored >= storedEnd(width) ? null : stored;
}
