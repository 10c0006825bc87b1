/**
 * Converts between a CSV cell's text and its *stored value*, the unsigned integer that a legacy (version 1) dataset holds for it
 * (docs/spec/version-1.md). A number or a time is first converted to an integer. The stored value is then (integer + 2^(B-1)), where B is
 * the column's width in bits. A category (a text label) is stored as a truncated hash.
 * Invariant: a stored value lies in [1, 2^B), and is 1 only for an empty cell.
 */

import { fromBigEndian } from '../../base/bytes.ts';
import { Encoder } from '../../base/codec.ts';
import {
  DECIMAL_ZERO,
  type Decimal,
  type DecimalMark,
  type FixedPoint,
  formatDecimal,
  parseDecimal,
  toFixedPoint,
} from '../../dataset/decimal.ts';
import { taggedDigest } from '../../dataset/field.ts';
import { parseTimestamp, type TimeReading } from '../../dataset/timestamp.ts';
import { STORED_MIN, STORED_MISSING } from './constants.ts';
import { normalizeLabel } from './labels.ts';
import type { ColumnWidth, CommittedColumn } from './schema.ts';
import { storedEnd, storedInteger, storedOffset } from './stored-integer.ts';

/** The number and time formats of a file. */
export interface CellReading {
  readonly decimalMark: DecimalMark;
  readonly time: TimeReading;
}

/** Why a cell cannot be stored. */
export type CellProblem = 'not-a-number' | 'not-a-timestamp' | 'missing-time' | 'out-of-range' | 'reserved-category';

/** A cell's stored value and rounding error, or the reason why the cell cannot be stored. */
export type CellVerdict =
  { readonly ok: true; readonly stored: bigint; readonly error: Decimal } | { readonly ok: false; readonly problem: CellProblem };

/** Converts a cell's text to its stored value. Ignores surrounding white space. */
export function encodeCell(column: CommittedColumn, cell: string, reading: CellReading): CellVerdict {
  const text = cell.trim();
  if (text === '') return column.type === 'time' ? refused('missing-time') : { ok: true, stored: STORED_MISSING, error: DECIMAL_ZERO };
  if (column.type === 'category') return encodeCategory(text);
  if (column.type === 'time') {
    const time = parseTimestamp(text, reading.time, reading.decimalMark);
    return time === null ? refused('not-a-timestamp') : offsetInteger(column.width, time);
  }
  const value = parseDecimal(text, reading.decimalMark);
  return value === null ? refused('not-a-number') : offsetInteger(column.width, toFixedPoint(value, column.scale));
}

/** Returns the stored value of a category. Cells and requirements use the same stored value for the same category. */
export function categoryStored(value: string): bigint {
  return fromBigEndian(taggedDigest('vouchsafe:category:1', new Encoder().text(normalizeLabel(value)).finish()).subarray(0, 8));
}

/**
 * Formats a stored value as a decimal number, as an ISO 8601 time in UTC, or as a category's hash. A missing value gives an empty string.
 */
export function formatStored(column: Pick<CommittedColumn, 'type' | 'scale' | 'width'>, stored: bigint): string {
  if (stored < STORED_MIN) return '';
  if (column.type === 'category') return `0x${stored.toString(16).padStart(16, '0')}`;
  const integer = stored - storedOffset(column.width);
  if (column.type === 'number') return formatDecimal({ digits: integer, exponent: -column.scale });
  const date = new Date(Number(integer));
  return Number.isNaN(date.getTime()) ? `${integer} ms` : date.toISOString();
}

/** Returns the smallest and the largest value that a column of numbers or times can hold. */
export function columnRange(column: CommittedColumn): { readonly low: string; readonly high: string } {
  return { low: formatStored(column, STORED_MIN), high: formatStored(column, storedEnd(column.width) - 1n) };
}

function encodeCategory(text: string): CellVerdict {
  const stored = categoryStored(text);
  return stored < STORED_MIN ? refused('reserved-category') : { ok: true, stored, error: DECIMAL_ZERO };
}

function offsetInteger(width: ColumnWidth, value: FixedPoint | null): CellVerdict {
  const stored = value && storedInteger(width, value.integer);
  return value === null || stored === null ? refused('out-of-range') : { ok: true, stored, error: value.error };
}

function refused(problem: CellProblem): CellVerdict {
  return { ok: false, problem };
}
