/**
 * Refuses the import of a table that has too many columns.
 * These checks run before all rows are read, so that a very wide file fails quickly (docs/spec/import.md, "Limits").
 */

import { COLUMNS_MAX } from '../table/constants.ts';
import { sidesOf } from './layout/side-by-side.ts';
import type { ImportOptions } from './options.ts';
import type { RowSource } from './plan.ts';
import { tooManyColumns, tooManyKeys, tooWide } from './refusals.ts';
import { planOf } from './rows/rows.ts';

/** The maximum number of columns in a file. A dataset can hold at most `COLUMNS_MAX` of them. */
const FILE_COLUMNS_MAX = 100_000;
/**
 * Limits the cells that JSON records may omit. An omitted cell takes no space in the file, but costs as much time to import as any other.
 */
const ABSENT_CELLS_MAX = 200_000_000;
/**
 * The size of the top left corner of a table, on which a quick detection runs.
 * The corner is wide enough to exceed the column limit even if each value has a quality column beside it.
 */
const CORNER = { rows: 20, columns: 2.5 * COLUMNS_MAX };
/** These options may name a line or a column outside the corner. */
const layoutOptions = ['headerLine', 'unitsLine', 'dataLine', 'time', 'start', 'sensor', 'value', 'split', 'quality'] as const;

export function widthOf({ header, first }: RowSource): number {
  return first.reduce((most, { cells }) => Math.max(most, cells.length), header?.names.length ?? 0);
}

/** @throws AppError `DATASET_TOO_LARGE` */
export function requireReadable(columns: number): void {
  if (columns > FILE_COLUMNS_MAX) throw tooWide(FILE_COLUMNS_MAX);
}

/** Refuses JSON in which very many records have keys of their own. `cells` counts the given values. @throws AppError `DATASET_TOO_LARGE` */
export function requireFilled(rows: number, columns: number, cells: number): void {
  requireReadable(columns);
  if (columns > COLUMNS_MAX && rows * columns - cells > ABSENT_CELLS_MAX) throw tooManyKeys(columns);
}

/**
 * Refuses a table whose first rows show that one dataset cannot hold all its columns.
 * It counts only the columns that no later row can remove. `fillTable` has the exact number.
 * @throws AppError `DATASET_TOO_LARGE`
 */
export function requireRecordable(source: RowSource, importOptions: ImportOptions): void {
  const width = widthOf(source);
  if (width <= COLUMNS_MAX || importOptions.table !== undefined) return;
  const isDetected = layoutOptions.every((name) => importOptions[name] === undefined);
  const plan = isDetected ? planOf(cornerOf(source), {}) : planOf(source, importOptions);
  const { layout, time, series, labels, faint, qualities } = plan;
  if ((series !== null && series.values === undefined) || sidesOf(plan) !== null) return;
  // If the table is split by machine, the columns with machine names, the quality columns and the empty columns are dropped.
  const maySplit = series !== null || labels.length + faint.length > 0 || width > CORNER.columns;
  const dropped = new Set([...(time?.parts ?? []), ...(maySplit ? [...labels, ...qualities] : [])].map(({ column }) => column));
  const isKept = (name: string, column: number) =>
    !dropped.has(column) && (layout.sample.some((cells) => cells[column]) || (name !== '' && !maySplit));
  // One unnamed column may hold row numbers.
  const kept = layout.names.filter(isKept).length + Number(time !== null) - Number(layout.names.includes(''));
  if (kept > COLUMNS_MAX) throw tooManyColumns(width, COLUMNS_MAX);
}

/** Returns the top left of a table, with its titles. */
function cornerOf(source: RowSource): RowSource {
  const { header, first } = source;
  const top = first.findIndex(({ cells }) => cells.length > COLUMNS_MAX);
  return {
    ...source,
    ...(header && { header: { ...header, names: header.names.slice(0, CORNER.columns) } }),
    first: first.slice(0, top + CORNER.rows).map(({ cells, line }) => ({ cells: cells.slice(0, CORNER.columns), line })),
    last: [],
  };
}
