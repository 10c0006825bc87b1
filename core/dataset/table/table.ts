/**
 * Defines the table that holds a dataset's readings, and checks its column metadata (docs/spec/proofs.md, "The table").
 * Numbers and times are stored as fixed-point integers. Columns are read in blocks of rows, which limits memory use.
 * Code that reads a table must check the format's limits.
 */
import { utf8 } from '../../base/bytes.ts';
import type { KINDS } from './constants.ts';

/** Only the main time column has the kind `time`. Other columns of dates are stored as numbers. */
export type ColumnKind = (typeof KINDS)[number];

export interface Column {
  readonly kind: ColumnKind;
  readonly title: string;
  /** A UCUM code, or any other text. Empty if the column has no unit. */
  readonly unit: string;
  /** A number or time is multiplied by 10^decimals and stored as an integer. */
  readonly decimals: number;
  /** Whether the import rounded any cell because the cell had more decimal places than `decimals`. */
  readonly rounded: boolean;
  /**
   * The time zone to use when a time column is exported. The stored times are in UTC, and no proof depends on the zone.
   * With `UNKNOWN_ZONE`, they are stored as written. A number column of dates can have that mark too.
   */
  readonly zone?: string;
}

/** The integer reserved for empty cells. */
export const EMPTY = -(1n << 63n);
/** The magnitude of every stored value is below this limit. */
export const INTEGER_END = 1n << 63n;

/** A table whose cells can be read more than once. Rows come in blocks of BLOCK_ROWS. The last block may be shorter. */
export interface Table {
  readonly columns: readonly Column[];
  readonly rows: number;
  /** Yields the integers of a number or time column. An empty cell is {@link EMPTY}. */
  integers(position: number): AsyncIterable<BigInt64Array>;
  /** Yields the texts of a text column. An empty cell is an empty string. */
  texts(position: number): AsyncIterable<readonly string[]>;
}

/** Thrown if a table breaks a rule of the format. The owner who recorded the table is at fault. */
export class MalformedTable extends Error {
  override name = 'MalformedTable';
}

/** @throws MalformedTable */
export function requireTable(condition: boolean, rule: string): asserts condition {
  if (!condition) throw new MalformedTable(rule);
}

const TITLE_BYTES_MAX = 300;
const UNIT_BYTES_MAX = 100;
/** The minimum and maximum of `decimals` for each column kind. */
export const decimalsOf = { number: [-11, 27], time: [0, 9], text: [0, 0] } as const;

/** Checks the columns' metadata. @throws MalformedTable */
export function checkColumns(columns: readonly Column[]): void {
  requireTable(columns.filter(({ kind }) => kind === 'time').length <= 1, 'a table must have at most one time column');
  for (const { kind, title, unit, decimals } of columns) {
    const [least, greatest] = decimalsOf[kind];
    requireTable(
      Number.isInteger(decimals) && decimals >= least && decimals <= greatest,
      `a ${kind} column must have ${least} to ${greatest} decimals`,
    );
    requireTable(title.isWellFormed() && unit.isWellFormed(), 'titles and units must be valid Unicode');
    requireTable(jsonBytes(title) <= TITLE_BYTES_MAX, `a title must not exceed ${TITLE_BYTES_MAX} bytes of JSON`);
    requireTable(jsonBytes(unit) <= UNIT_BYTES_MAX, `a unit must not exceed ${UNIT_BYTES_MAX} bytes of JSON`);
    requireTable(kind === 'number' || unit === (kind === 'time' ? 's' : ''), `a ${kind} column has the wrong unit`);
  }
}

function jsonBytes(text: string): number {
  return utf8(JSON.stringify(text)).length;
}
