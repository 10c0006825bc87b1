/** Numbers and times as stored values: u = integer + 2^(B-1) in B bits (docs/version-1.md, "Data and commitment"). */
import { STORED_MIN } from './constants.ts';
import type { ColumnWidth } from './schema.ts';

/** The exclusive upper bound of stored values. */
export function storedEnd(width: ColumnWidth): bigint {
  return 1n << BigInt(width);
}

/** The offset that is added to an integer to get its stored value. */
export function storedOffset(width: ColumnWidth): bigint {
  return 1n << BigInt(width - 1);
}

/** The stored value of an integer, or null where the width does not hold it. */
export function storedInteger(width: ColumnWidth, integer: bigint): bigint | null {
  const stored = integer + storedOffset(width);
  return stored < STORED_MIN || stored >= storedEnd(width) ? null : stored;
}
