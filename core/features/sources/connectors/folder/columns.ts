/**
 * Extracts the readings from a data file in a watched folder. The importer has already inspected the file, and its `Recipe` says how to
 * parse it. Each `Column` here supplies one series: it is a whole column of the file, or one sensor's rows of it. The readings go into the
 * journal, the source's store of readings.
 */

import { ColumnCells } from '../../../../dataset/import/columns/cells.ts';
import { isAmong } from '../../../../dataset/import/columns/renaming.ts';
import { sensorFinder, sensorNames } from '../../../../dataset/import/columns/series.ts';
import type { Preset } from '../../../../dataset/import/preset.ts';
import type { ColumnRecipe, Recipe } from '../../../../dataset/import/recipe.ts';
import { noColumn } from '../../../../dataset/import/refusals.ts';
import { Gaps } from '../../../../dataset/import/rows/gaps.ts';
import { eachFileRow } from '../../../../dataset/import/rows/rows.ts';
import type { Moment } from '../../../../dataset/import/time/times.ts';
import type { ReadingValue, SeriesKind, SeriesName } from '../../../../dataset/readings/readings.ts';
import { EMPTY } from '../../../../dataset/table/table.ts';
import { readUnit, unambiguousSpelling } from '../../../../dataset/units/spelling.ts';
import { withoutFraction } from '../../../../dataset/units/titles.ts';
import type { SeriesRegister } from '../../journal/series-register.ts';

export interface Column {
  readonly series: SeriesName;
  readonly kind: SeriesKind;
  /** The sensor whose rows have this column's values. Null if all rows have them. */
  readonly sensor: string | null;
  readonly position: number;
  /** Whether the unit is only implied, as in `Ecell/V`. */
  readonly isUnitInferred: boolean;
  /** The lines up to this one are in the journal. */
  readonly afterLine: number;
  readonly valueIn: (cells: readonly string[]) => ReadingValue | null;
}

/**
 * Lists the file's series, under the names that a manual import would give them.
 * `preset` holds saved import settings, and may select columns.
 * @throws AppError `DATASET_NO_COLUMN`
 */
export function columnsOf({ plan, series, columns }: Recipe, preset: Preset | undefined): Column[] {
  const hasSensorPerRow = series.size > 0 && plan.series !== null;
  const all: (readonly [string | null, ColumnRecipe])[] = hasSensorPerRow ? [...series] : columns.map((column) => [null, column]);
  // A sensor may have no row yet, but a missing column means that the file is of another kind.
  const missing = hasSensorPerRow ? undefined : preset?.columns?.find((name) => columns.every((column) => !isAmong([name], column)));
  if (missing !== undefined) throw noColumn(missing);
  return all
    .filter(([, { position }]) => hasSensorPerRow || !plan.time?.parts.some(({ column }) => column === position))
    .filter(([, column]) => preset?.columns == null || isAmong(preset.columns, column))
    .map(([sensor, recipe]) => {
      const cells = new ColumnCells(recipe, plan);
      const { title, decimals } = cells.describe();
      const name = (recipe.id === recipe.name ? title : `${title} (${recipe.id})`).replace(/\s+/g, ' ');
      const isText = cells.kind === 'text';
      // Use the unit as the file records it.
      // The unit that the importer chooses depends on the size of the values, so it can change as the file grows.
      const code = !isText && recipe.unit ? readUnit(withoutFraction(recipe.unit).unit, recipe.name).recorded : '';
      const unit = code === '' ? null : unambiguousSpelling(code, title);
      const { position, isUnitInferred = false } = recipe;
      const valueIn = (whole: readonly string[]) => {
        const row = plan.series?.values === undefined ? whole : ['', whole[position] ?? ''];
        return isText ? cells.text(row) || null : numberOf(cells.integer(row), decimals);
      };
      const kind = isText ? 'text' : 'number';
      return { sensor, position, kind, isUnitInferred, series: { name, unit, origin: '' }, afterLine: 0, valueIn };
    });
}

/** Leaves out a unit that is only implied if the series has none. Otherwise the journal would reject the readings. */
export function matchStoredUnit(column: Column, register: SeriesRegister): Column {
  const hasNoUnit = register.unitOf(register.targetOf(column.series.name)) === null;
  return hasNoUnit && column.isUnitInferred ? { ...column, series: { ...column.series, unit: null } } : column;
}

/** Converts a scaled integer to a reading's value. Up to 15 digits fit into a double, and longer numbers keep their digits as a bigint. */
function numberOf(integer: number | bigint, decimals: number): ReadingValue | null {
  if (integer === EMPTY) return null;
  return integer < 1e15 && integer > -1e15 ? Number(`${integer}e${-decimals}`) : { digits: BigInt(integer), exponent: -decimals };
}

export const msOf = ({ seconds, nanos }: Moment) => seconds * 1000 + Math.floor(nanos / 1e6);

interface Visitor {
  /** Called before the values of each row. */
  onLine?(line: number): void;
  onValue(series: SeriesName, time: Moment | null, value: ReadingValue): void;
  onBad?(series: string): void;
}

/** Calls the visitor for each value that is not in the journal yet. Values that the file marks as bad measurements go to `onBad`. */
export async function eachValue({ source, plan, series }: Recipe, columns: readonly Column[], visitor: Visitor): Promise<void> {
  const bySensor = Map.groupBy(columns, ({ sensor }) => sensor);
  const sensorsIn = plan.series === null || series.size === 0 ? () => [null] : sensorFinder(plan.series);
  const firstLine = Math.min(...columns.map(({ afterLine }) => afterLine));
  const lastLine = Math.max(...columns.map(({ afterLine }) => afterLine));
  const gaps = new Gaps(plan);
  await eachFileRow(source, { ...plan, qualities: [] }, (rawCells, line, time) => {
    if (line <= firstLine) return;
    visitor.onLine?.(line);
    const cells = gaps.apply(rawCells);
    for (const [index, sensor] of sensorsIn(cells).entries()) {
      // The importer lists no series for a machine's column that has only bad values, so the loop below would miss them.
      // We report them here.
      const position = plan.series?.values?.[index];
      if (position !== undefined && sensor !== null && cells[position] !== rawCells[position] && line > lastLine && !series.has(sensor))
        visitor.onBad?.(sensorNames(plan, [sensor]).join());
      for (const column of bySensor.get(sensor) ?? []) {
        if (line <= column.afterLine) continue;
        const value = column.valueIn(cells);
        if (value !== null) visitor.onValue(column.series, time, value);
        else if (cells[column.position] !== rawCells[column.position]) visitor.onBad?.(column.series.name);
      }
    }
  });
}
