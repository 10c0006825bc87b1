/**
 * The table that a dataset is (docs/data-and-proofs.md, "The table"). Everybody who reads one checks its limits; importers only fill it.
 * A column is read in blocks, so that memory does not grow with the number of columns.
 */
import { utf8 } from '../../base/bytes.ts';
import type { KINDS } from './constants.ts';

/** What a column holds. `time` is the main time column only. */
export type ColumnKind = (typeof KINDS)[number];

/** What is said of a column besides its cells. */
export interface Column {
  readonly kind: ColumnKind;
  readonly title: string;
  /** A UCUM code, or any other text. Empty: no unit. */
  readonly unit: string;
  /** A number or time is stored as the integer value * 10^decimals. */
  readonly decimals: number;
  /** Whether a cell of the imported file had more decimals. */
  readonly rounded: boolean;
  /** Of a time column: the zone in which exports write it. Cells are in UTC, and no proof depends on it. */
  readonly zone?: string;
}

/** The stored integer of an empty cell: no value has it. */
export const EMPTY = -(1n << 63n);
/** Every stored integer is below this in size. */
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

/** Which rule a table breaks. Whoever recorded it is at fault. */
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

/** Checks what can be checked without the cells. Errors: {@link MalformedTable}. */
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
