/** Builds the import preview. It shows the first rows and the rows that have a problem, with the kind of each cell. */

import { isMissingText } from './columns/cells.ts';
import { markOf } from './columns/decimal-marks.ts';
import { parserOf } from './columns/durations.ts';
import { plainDecimal, toNumber } from './columns/numbers.ts';
import { roundedIn } from './columns/precision.ts';
import { sensorFinder } from './columns/series.ts';
import type { Plan, Row } from './plan.ts';
import type { ColumnRecipe, Reading, Recipe } from './recipe.ts';
import { Gaps } from './rows/gaps.ts';
import { TimeReader } from './time/reader.ts';

/** `odd` means an invalid time, or a text in a mostly numeric column. */
type CellKind = 'time' | 'number' | 'text' | 'missing' | 'odd';

export interface PreviewRow {
  readonly line: number;
  readonly cells: readonly { readonly text: string; readonly kind: CellKind }[];
}

const FIRST_ROWS = 12;
const COLUMNS_SHOWN = 30;

/** Builds the preview. If a row with a problem is not among the sampled first rows, reads the file again to find that row. */
export async function previewOf({ recipe, troubles }: Reading) {
  const { source, plan } = recipe;
  const data = source.first.filter(({ line, cells }) => line >= plan.layout.dataLine && cells.some((cell) => cell !== ''));
  const columns = recipe.columns.filter(({ odd }, index) => index < COLUMNS_SHOWN || odd.length > 0).slice(0, 2 * COLUMNS_SHOWN);
  const time = plan.time === null ? null : new TimeReader(plan.time, plan.mark);
  const gaps = new Gaps(plan);
  const shown = ({ line, cells }: Row): PreviewRow => {
    const hasTime = time?.read(cells) !== 'other';
    const kept = gaps.apply(cells);
    const cellOf = (column: ColumnRecipe) => {
      const text = (cells[column.position] ?? '').trim();
      const kind = kept[column.position] === '' ? 'missing' : kindOf(text, column, plan, hasTime);
      return { text: kind === 'number' ? storedText(text, storedColumn(recipe, column, cells), plan) : text, kind };
    };
    return { line, cells: columns.map(cellOf) };
  };
  const found = new Map<number, PreviewRow>();
  const inspect = (cells: readonly string[], line: number): void => {
    if (!troubles.includes(line) || found.has(line)) return;
    const row = shown({ cells, line });
    // If several files are joined, the same line number occurs in each of them. So check that this row really has the problem.
    if (row.cells.some(({ text, kind }, index) => kind === 'odd' || columns[index]?.odd.some((word) => word.text === text)))
      found.set(line, row);
  };
  for (const { cells, line } of data) inspect(cells, line);
  if (found.size < troubles.length) await source.rows(inspect);
  const hidden = recipe.columns.length - columns.length;
  return { columns, hidden, first: data.slice(0, FIRST_ROWS).map(shown), troubles: [...found.values()] };
}

/** Returns the column of the table that gets a cell. If the rows belong to sensors or machines, each has its own column. */
function storedColumn({ plan, series }: Recipe, column: ColumnRecipe, cells: readonly string[]): ColumnRecipe {
  const sensors = plan.series === null ? [] : sensorFinder(plan.series)(cells);
  return sensors.map((key) => series.get(key)).find((sensor) => sensor?.position === column.position) ?? column;
}

/** Returns a number as the file has it, or as the table will hold it if it gets rounded. */
function storedText(text: string, column: ColumnRecipe, plan: Plan): string {
  const mark = markOf(plan, column.position);
  const number = parserOf(plan, column.position)(text, mark);
  const stored = number && roundedIn(column, number.value);
  return number === null || stored === null ? text : `${plainDecimal(stored).replace('.', mark)} ${number.unit}`.trim();
}

function kindOf(text: string, column: ColumnRecipe, plan: Plan, hasTime: boolean): CellKind {
  const { kind, sentinels, summary, odd, position } = column;
  if (isMissingText(text, column)) return 'missing';
  if (kind === 'time') return hasTime ? 'time' : 'odd';
  if (odd.some((word) => word.text === text)) return 'odd';
  if (kind !== 'number') return 'text';
  const number = parserOf(plan, position)(text, markOf(plan, position));
  const value = number && toNumber(number.value);
  return value === null || sentinels.has(value) || summary.isOutlier?.(value) ? 'missing' : 'number';
}
