/**
 * A *feed* sells a machine's readings one period at a time, and a bought period is a *delivery*. The subscriber collects all deliveries in
 * one "growing table", and this module maps a delivery's columns to that table's columns. A column of the table never changes its position,
 * name or kind, and new columns are added at the end. A *fleet's* table combines the feeds of many machines, so it also has a column for
 * the machine, and its *template* defines the columns of each feed.
 */
import { z } from 'zod';
import { assert } from '../../../base/assert.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';
import { hasManyDigits } from '../../../dataset/table/export-limits.ts';
import { type BlockTable, blocksOf, emptyCells } from '../../../dataset/table/exported.ts';
import { decimalText } from '../../../dataset/table/facts.ts';
import { floorDivide, powerOfTen } from '../../../dataset/table/integers.ts';
import { type Column, EMPTY, type Table } from '../../../dataset/table/table.ts';
import { isColumnEmpty } from '../../listings/rules/delivery.ts';
import { tooManyColumns } from './refusals.ts';
import { type GrowingTarget, type ListedSeries, requiredColumns, type Series, seriesShape, type WrittenCheck } from './shapes.ts';

/**
 * A column of the growing table, other than the time.
 * `position` is its index in a delivery, or 0 for a label that the buyer's program adds, such as the machine.
 * A column with `exactOf` repeats the numbers of the column with that title as text.
 */
export const heldColumn = seriesShape.extend({ position: z.int().min(0), exactOf: z.string().optional() });
export type HeldColumn = z.infer<typeof heldColumn>;

export const TIME_NAME = 'time';
const MICROSECONDS = 6;
export const TIME_COLUMN: Column = { kind: 'time', title: TIME_NAME, unit: 's', decimals: MICROSECONDS, rounded: false };
export const MACHINE_COLUMN: HeldColumn = { title: 'machine', unit: '', kind: 'text', position: 0 };
const RESULT_COLUMN: HeldColumn = { ...MACHINE_COLUMN, title: 'template check' };
const REASON_COLUMN: HeldColumn = { ...MACHINE_COLUMN, title: 'template reason' };

/** The values that a fleet's table adds to every row of a delivery. */
export interface Labels {
  readonly machine?: string | undefined;
  readonly check?: WrittenCheck | undefined;
}

interface Listed {
  readonly columns: readonly ListedSeries[];
}

const keyOf = ({ position, title, unit, kind, exactOf }: HeldColumn) => JSON.stringify([position, title, unit, kind, exactOf]);
/** Returns the delivery's column from which a column takes its values. */
const sourceOf = (column: HeldColumn): HeldColumn =>
  column.exactOf === undefined ? column : { position: column.position, title: column.exactOf, unit: column.unit, kind: 'number' };
const withPositions = (series: readonly Series[]) =>
  series.filter(({ kind }) => kind !== 'time').map(({ title, unit, kind }, index) => ({ title, unit, kind, position: index + 1 }));

/**
 * Returns the table's `existing` columns, plus the columns that the feed advertises (`listed`), and any other columns in which the delivery
 * has values. Other columns that are empty are not added, because their kind and unit are unknown.
 */
export async function widenColumns(existing: readonly HeldColumn[], listed: readonly Series[], table: Table): Promise<HeldColumn[]> {
  const columns = new Map([...existing, ...withPositions(listed)].map((column) => [keyOf(column), column]));
  for (const column of withPositions(table.columns))
    if (!columns.has(keyOf(column)) && !(await isColumnEmpty(table, column.position))) columns.set(keyOf(column), column);
  if (columns.size >= COLUMNS_MAX) throw tooManyColumns();
  return [...columns.values()];
}

/** Returns the `existing` columns, plus a text column for each of them in which a double would round one of the delivery's numbers. */
export async function withExactColumns(existing: readonly HeldColumn[], table: Table): Promise<HeldColumn[]> {
  const columns = new Map(existing.map((column) => [keyOf(column), column]));
  for (const column of withPositions(table.columns)) {
    const exact: HeldColumn = { ...column, title: `${column.title.slice(0, 200)} exact`, kind: 'text', exactOf: column.title };
    if (column.kind !== 'number' || !columns.has(keyOf(column)) || columns.has(keyOf(exact))) continue;
    for await (const cells of table.integers(column.position))
      if (cells.some((cell) => isRoundedAsDouble(cell, table.columns[column.position]?.decimals ?? 0))) columns.set(keyOf(exact), exact);
  }
  if (columns.size > existing.length && columns.size >= COLUMNS_MAX) throw tooManyColumns();
  return [...columns.values()];
}

/** Counting digits is not enough, because a sensor's own double, such as 21.299999237060547, has 17 digits and loses none. */
function isRoundedAsDouble(cell: bigint, decimals: number): boolean {
  if (cell === EMPTY || !hasManyDigits(cell)) return false;
  const digits = String(cell).replaceAll(/^-|0+$/g, '');
  const double = Math.abs(Number(decimalText(cell, decimals)));
  return !double
    .toExponential(digits.length - 1)
    .replace('.', '')
    .startsWith(digits);
}

/**
 * Returns the title of the first listed column that the delivery does not match, so its values would be lost. Returns null if all match.
 * This is needed because the usual check of a delivery does not compare the columns' kinds.
 */
export async function misfitColumn(listed: readonly ListedSeries[], table: Table): Promise<string | null> {
  const required = withPositions(requiredColumns(listed)).length;
  for (const column of withPositions(listed)) {
    const { position, title } = column;
    const found = table.columns[position];
    if (found === undefined && position > required) break;
    if (found?.title !== title || (keyOf({ ...found, position }) !== keyOf(column) && !(await isColumnEmpty(table, position))))
      return title;
  }
  return null;
}

/**
 * Returns the `existing` columns, plus the fleet's columns that are missing from them.
 * A delivery adds no column to a fleet's table, except through {@link withExactColumns}.
 */
export function fleetColumns(existing: readonly HeldColumn[], fleet: Pick<GrowingTarget, 'checkColumns'> & Listed): HeldColumn[] {
  const neededColumns = [MACHINE_COLUMN, ...withPositions(fleet.columns), ...(fleet.checkColumns ? [RESULT_COLUMN, REASON_COLUMN] : [])];
  return [...new Map([...existing, ...neededColumns].map((column) => [keyOf(column), column])).values()];
}

/**
 * Asserts that a delivery has a fleet's required columns. The caller must already have rejected any other delivery.
 * Optional columns are not checked, because a feed can have a column of its own at their position.
 */
export async function assertFits({ columns }: Listed, machine: string | undefined, table: Table): Promise<void> {
  const misfit = await misfitColumn(requiredColumns(columns), table);
  assert(machine !== undefined && misfit === null, 'a delivery must have a machine, and fit its template');
}

/** Returns a delivery with its time in microseconds of UTC, followed by `columns`. A column that the delivery lacks is empty. */
export function fitToColumns(table: Table, columns: readonly HeldColumn[], { machine, check }: Labels = {}): BlockTable {
  const labels = { [MACHINE_COLUMN.title]: machine, [RESULT_COLUMN.title]: check?.result, [REASON_COLUMN.title]: check?.reason };
  const delivered = new Set(withPositions(table.columns).map(keyOf));
  const sources = columns.map((column) => (delivered.has(keyOf(sourceOf(column))) ? column.position : -1));
  const second = powerOfTen(table.columns[0]?.decimals ?? 0);
  const micros = powerOfTen(MICROSECONDS);
  return {
    rows: table.rows,
    columns: [
      TIME_COLUMN,
      ...columns.map((column, index) => {
        const source = column.exactOf === undefined ? table.columns[sources[index] ?? -1] : undefined;
        return source ?? { ...column, decimals: 0, rounded: false };
      }),
    ],
    async *blocks() {
      for await (const block of blocksOf(table)) {
        const times = (block[0] as BigInt64Array).map((cell) => floorDivide(cell * micros, second));
        const filler = ({ kind, position, title }: HeldColumn) =>
          position === MACHINE_COLUMN.position ? new Array<string>(times.length).fill(labels[title] ?? '') : emptyCells(kind, times.length);
        const cellsOf = (column: HeldColumn, index: number) => {
          const cells = block[sources[index] ?? -1];
          if (cells === undefined || column.exactOf === undefined) return cells ?? filler(column);
          const { decimals } = table.columns[column.position] as Column;
          return Array.from(cells as BigInt64Array, (cell) => (cell === EMPTY ? '' : decimalText(cell, decimals)));
        };
        yield [times, ...columns.map(cellsOf)];
      }
    },
  };
}
