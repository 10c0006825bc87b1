/**
 * Refuses the import of a table that has too many columns.
 * The check runs before all rows are read, so that a very wide file fails quickly.
 */

import { COLUMNS_MAX } from '../table/constants.ts';
import { sidesOf } from './layout/side-by-side.ts';
import type { ImportOptions } from './options.ts';
import type { RowSource } from './plan.ts';
import { tooManyColumns } from './refusals.ts';
import { planOf } from './rows/rows.ts';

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
