/** Turns the columns or sensors of an inspected file into readings. */

import { ColumnCells } from '../../../dataset/import/columns/cells.ts';
import { isAmong } from '../../../dataset/import/columns/renaming.ts';
import { sensorFinder, sensorNames } from '../../../dataset/import/columns/series.ts';
import type { Preset } from '../../../dataset/import/preset.ts';
import type { ColumnRecipe, Recipe } from '../../../dataset/import/recipe.ts';
import { noColumn } from '../../../dataset/import/refusals.ts';
import { Gaps } from '../../../dataset/import/rows/gaps.ts';
import { eachFileRow } from '../../../dataset/import/rows/rows.ts';
import type { Moment } from '../../../dataset/import/time/times.ts';
import type { ReadingValue, SeriesKind, SeriesName } from '../../../dataset/readings/readings.ts';
import { EMPTY } from '../../../dataset/table/table.ts';
import { readUnit, sureSpelling } from '../../../dataset/units/spelling.ts';
import { withoutFraction } from '../../../dataset/units/titles.ts';
import type { SeriesRegister } from '../../journal/series-register.ts';

export interface Column {
  readonly series: SeriesName;
  readonly kind: SeriesKind;
  /** The sensor whose rows have this column's values. Null if all rows have them. */
  readonly sensor: string | null;
  readonly position: number;
  readonly isUnitInferred: boolean;
  /** The lines up to this one are in the journal. */
  readonly afterLine: number;
  readonly valueIn: (cells: readonly string[]) => ReadingValue | null;
}

/** The series have the names of an import. @throws AppError `DATASET_NO_COLUMN` */
export function columnsOf({ plan, series, columns }: Recipe, preset: Preset | undefined, register: SeriesRegister): Column[] {
  const isLong = series.size > 0 && plan.series !== null;
  const all: (readonly [string | null, ColumnRecipe])[] = isLong ? [...series] : columns.map((column) => [null, column]);
  // A sensor may have no row yet, but a missing column means that the file is of another kind.
  const missing = isLong ? undefined : preset?.columns?.find((name) => columns.every((column) => !isAmong([name], column)));
  if (missing !== undefined) throw noColumn(missing);
  return all
    .filter(([, { position }]) => isLong || !plan.time?.parts.some(({ column }) => column === position))
    .filter(([, column]) => preset?.columns == null || isAmong(preset.columns, column))
    .map(([sensor, recipe]) => {
      const cells = new ColumnCells(recipe, plan);
      const { title, decimals } = cells.describe();
      const name = (recipe.id === recipe.name ? title : `${title} (${recipe.id})`).replace(/\s+/g, ' ');
      // A feed may sell a workbook's durations as text, and numbers would be set aside there.
      const staysText = plan.isWorkbook && /^(s|min|h|d)$/i.test(recipe.unit ?? '') && register.get(name)?.kind === 'text';
      const isText = cells.kind === 'text' || staysText;
      // The column's own unit depends on the size of its values, which changes as the file grows.
      const code = !isText && recipe.unit ? readUnit(withoutFraction(recipe.unit).unit, recipe.name).recorded : '';
      const unit = code === '' ? null : sureSpelling(code, title);
      const { position, isUnitInferred = false } = recipe;
      const valueIn = (whole: readonly string[]) => {
        const row = plan.series?.values === undefined ? whole : ['', whole[position] ?? ''];
        return isText ? cells.text(row) || null : numberOf(cells.integer(row), decimals);
      };
      const kind = isText ? 'text' : 'number';
      return { sensor, position, kind, isUnitInferred, series: { name, unit, origin: '' }, afterLine: 0, valueIn };
    });
}

/** A series that was begun without a unit that its files only imply goes on without it. Its readings would otherwise be set aside. */
export function continuing(column: Column, register: SeriesRegister): Column {
  const isBare = column.isUnitInferred && register.get(register.targetOf(column.series.name))?.unit === null;
  return isBare ? { ...column, series: { ...column.series, unit: null } } : column;
}

/** A double holds every decimal of up to 15 digits. */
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

/** Visits the values that the journal lacks. */
export async function eachValue({ source, plan, series }: Recipe, columns: readonly Column[], visitor: Visitor): Promise<void> {
  const bySensor = Map.groupBy(columns, ({ sensor }) => sensor);
  const sensorsIn = plan.series === null || series.size === 0 ? () => [null] : sensorFinder(plan.series);
  const firstLine = Math.min(...columns.map(({ afterLine }) => afterLine));
  const lastLine = Math.max(...columns.map(({ afterLine }) => afterLine));
  const gaps = new Gaps(plan);
  await eachFileRow(source, { ...plan, qualities: [] }, (written, line, time) => {
    if (line <= firstLine) return;
    visitor.onLine?.(line);
    const cells = gaps.apply(written);
    for (const [place, sensor] of sensorsIn(cells).entries()) {
      // The importer lists no series for a machine's column that has only bad values.
      const position = plan.series?.values?.[place];
      if (position !== undefined && sensor !== null && cells[position] !== written[position] && line > lastLine && !series.has(sensor))
        visitor.onBad?.(sensorNames(plan, [sensor]).join());
      for (const column of bySensor.get(sensor) ?? []) {
        if (line <= column.afterLine) continue;
        const value = column.valueIn(cells);
        if (value !== null) visitor.onValue(column.series, time, value);
        else if (cells[column.position] !== written[column.position]) visitor.onBad?.(column.series.name);
      }
    }
  });
}
