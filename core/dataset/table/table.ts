/**
 * The table of a dataset (docs/data-and-proofs.md, "The table"). Importers only fill it, and every reader checks its limits. Columns
 * are read in blocks to bound memory use.
 */
import { utf8 } from '../../base/bytes.ts';
import type { KINDS } from './constants.ts';

/** Only the main time column has the kind `time`. */
export type ColumnKind = (typeof KINDS)[number];

/** A column's metadata. */
export interface Column {
  readonly kind: ColumnKind;
  readonly title: string;
  /** A UCUM code, or any other text. Empty: no unit. */
  readonly unit: string;
  /** A number or time is stored as the integer value * 10^decimals. */
  readonly decimals: number;
  /** Whether a cell of the imported file had more decimals. */
  readonly rounded: boolean;
  /** The zone in which a time column is exported. Cells are in UTC, and no proof depends on the zone. */
  readonly zone?: string;
}

/** The integer reserved for empty cells. */
export const EMPTY = -(1n << 63n);
/** The magnitude of every stored value is below this limit. */
export const INTEGER_END = 1n << 63n;

/** A table whose cells can be read more than once. Rows come in blocks of BLOCK_ROWS; the last one may be shorter. */
export interface Table {
  readonly columns: readonly Column[];
  readonly rows: number;
  /** The integers of a number or time column; {@link EMPTY} for an empty cell. */
  integers(position: number): AsyncIterable<BigInt64Array>;
  /** The texts of a text column; the empty text for an empty cell. */
  texts(position: number): AsyncIterable<readonly string[]>;
}

/** A table breaks a rule of the format. The owner who recorded it is at fault. */
export class MalformedTable extends Error {
  override name = 'MalformedTable';
}

/** @throws MalformedTable */
export function requireTable(condition: boolean, rule: string): asserts condition {
  if (!condition) throw new MalformedTable(rule);
}

const TITLE_BYTES_MAX = 300;
const UNIT_BYTES_MAX = 100;
/** Least and greatest `decimals` by kind. */
export const decimalsOf = { number: [-11, 27], time: [0, 9], text: [0, 0] } as const;

/** Checks the columns' metadata. @throws MalformedTable */
export function checkColumns(columns: readonly Column[]): void {
  requireTable(columns.filter(({ kind }) => kind === 'time').length <= 1, 'there is one time column at most');
  for (const { kind, title, unit, decimals } of columns) {
    const [least, greatest] = decimalsOf[kind];
    requireTable(
      Number.isInteger(decimals) && decimals >= least && decimals <= greatest,
      `a ${kind} column has ${least} to ${greatest} decimals`,
    );
    requireTable(title.isWellFormed() && unit.isWellFormed(), 'titles and units are Unicode');
    requireTable(jsonBytes(title) <= TITLE_BYTES_MAX, `a title takes ${TITLE_BYTES_MAX} bytes of JSON at most`);
    requireTable(jsonBytes(unit) <= UNIT_BYTES_MAX, `a unit takes ${UNIT_BYTES_MAX} bytes of JSON at most`);
    requireTable(kind === 'number' || unit === (kind === 'time' ? 's' : ''), `the unit of a ${kind} column is fixed`);
  }
}

function jsonBytes(text: string): number {
  return utf8(JSON.stringify(text)).length;
}
