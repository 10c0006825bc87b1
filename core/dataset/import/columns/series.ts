/**
 * Detects imported tables in long format, such as `time, sensor, value`, which have one row per sensor and time.
 * The columns that identify the sensor are called *keys*. Each sensor becomes a column of the dataset, and this file also chooses its name.
 */

import { keyOf } from '../../fields/keys.ts';
import { titleWithoutUnit } from '../../units/titles.ts';
import { columnId, nameOf } from '../decisions.ts';
import { ownText } from '../formats/records.ts';
import { columnNamed } from '../layout/layout.ts';
import type { ImportOptions } from '../options.ts';
import { type Layout, type Plan, type SeriesColumns, type TimePlan, timeColumnsOf } from '../plan.ts';
import { notLongFormat } from '../refusals.ts';
import { classOf } from './cell-class.ts';
import { columnsNamed } from './header-index.ts';

export const SERIES_MAX = 10_000;
const WIDTH_MAX = 12;
export const KEY_SEPARATOR = '\x1f';
const sensorName =
  /^(entity.?id|channel|var.?name|tag|tag.?(id|name|path)|sensor|sensor.?(id|name)|variable|metric|parameter|signal|point|series|_measurement|_field|device|device.?id|kanal|messstelle)$/i;
/**
 * These column names may or may not mean a sensor.
 * Such a column identifies the sensor only if rows with the same time have different values in the column.
 */
const vagueName =
  /^(name|id|key|type|item|topic|tags(\..+)?|register|measurement|field|(station|site|location|node|meter)(.?(id|name))?)$/i;
const valueName = /^(state|var_?value|value|_value|reading|wert|messwert|val|valor|valeur|waarde)$/i;
export const unitName = /^(units?|(attributes\.)?unit.of.measure(ment)?|einheit|uom|unité|unidad|eenheid)$/i;
/** The standard columns of an InfluxDB export. All other columns are treated as tags, which help to identify the sensor. */
const influxName = /^(|result|table|_start|_stop|_time|_value)$/;

/** Whether a column has a generic name such as `Value`, which does not say what is measured. */
export function isValueName(name: string): boolean {
  const { word, isValue } = keyOf(titleWithoutUnit(name));
  // A name such as `Object Value` is generic too, because `Object Name` then says what is measured.
  if (word.endsWith('value') && keyOf(word.slice(0, -'value'.length)).label === 'quantity') return true;
  return (isValue && word !== 'v') || (valueName.test(word) && word !== 'state') || /^((real|iptrend)value|(ist|prozess)wert)$/.test(word);
}

/**
 * Finds the sensor, value and unit columns. Returns null if the table is not in long format.
 * @throws AppError `DATASET_NO_COLUMN`, `DATASET_ANSWER_UNFIT`
 */
export function seriesOf(layout: Layout, time: TimePlan | null, { sensor, value: chosenValue }: ImportOptions): SeriesColumns | null {
  if (sensor?.length === 0) return null;
  const { names, sample } = layout;
  const keys = sensor?.map((name) => columnNamed(layout, name)) ?? keysOf(layout, time);
  const free = [...names.keys()].filter((column) => !keys.includes(column) && !time?.parts.some((part) => part.column === column));
  const hasNumbers = (column: number) => sample.some((cells) => classOf(cells[column] ?? '') === 'number');
  const named = free.filter((column) => valueName.test(names[column] ?? ''));
  // A table such as `time, sensor, temperature` has exactly one column besides its time, sensor and unit columns.
  // That one column is taken as the value column, regardless of its name.
  const others = free.filter((column) => !unitName.test(names[column] ?? ''));
  const isLong =
    sensor !== undefined || (others.length === 1 && keys.some((key) => sample.some((cells) => cells[key] !== sample[0]?.[key])));
  const value =
    chosenValue === undefined
      ? (named.find(hasNumbers) ?? named[0] ?? (isLong ? free.findLast(hasNumbers) : undefined))
      : columnNamed(layout, chosenValue);
  if (time !== null && keys.length > 0 && value !== undefined && free.includes(value))
    return { keys, value, unit: names.findIndex((name) => unitName.test(name)) };
  if (sensor !== undefined || chosenValue !== undefined) throw notLongFormat();
  return null;
}

/**
 * Returns the columns of a table that `unfoldedRows` has converted to long format. Sensor, value and unit are three adjacent columns.
 * Only the extra key columns in `fileKeys` come after them.
 */
export function unfoldedSeries(layout: Layout, fileKeys: readonly number[] = []): SeriesColumns {
  const width = layout.width - fileKeys.length;
  return { keys: [...fileKeys, width - 3], value: width - 2, unit: width - 1, isUnfolded: true };
}

function keysOf({ names, width, sample }: Layout, time: TimePlan | null): readonly number[] {
  const free = [...names.keys()].filter((column) => !timeColumnsOf(time).includes(column));
  const columnsWithName = (test: (name: string) => boolean) => free.filter((column) => test(names[column]?.trim() ?? ''));
  if (names.includes('_field')) return [names.indexOf('_field'), ...columnsWithName((name) => name !== '_field' && !influxName.test(name))];
  if (time === null || width > WIDTH_MAX) return [];
  const distinct = (...columns: number[]) => countDistinct(sample, columns);
  const keys = columnsWithName((name) => sensorName.test(name))
    .filter((column) => sample.some((cells) => /[^\d.,-]/.test(cells[column] ?? '')))
    .toSorted((left, right) => distinct(right) - distinct(left));
  for (const column of columnsWithName((name) => sensorName.test(name) || vagueName.test(name))) {
    const known = [...timeColumnsOf(time), ...keys];
    if (distinct(column) * 2 <= sample.length && distinct(...known, column) >= 1.5 * distinct(...known)) keys.push(column);
  }
  return keys;
}

/** Returns a string that uniquely identifies the sensor of a row from `eachRow`. */
export function sensorOf(cells: readonly string[], series: SeriesColumns): string {
  return series.values === undefined ? labelIn(cells, series) : (cells[0] as string);
}

/** Returns the index of a column's cell in a row from `eachRow`, which passes a row with several values as pairs [sensor, cell]. */
export function cellIndexOf({ series }: Plan, position: number): number {
  return series?.values === undefined ? position : 1;
}

/** Returns a function that gives the sensor of each value in a row of the file. */
export function sensorFinder(series: SeriesColumns): (cells: readonly string[]) => readonly string[] {
  const { values } = series;
  if (values === undefined) return (cells) => [labelIn(cells, series)];
  const known = new Map<string, readonly string[]>();
  return (cells) => {
    const label = labelIn(cells, series);
    const cached = known.get(label);
    const sensors = cached ?? values.map((column) => ownText(`${column}${KEY_SEPARATOR}${label}`));
    if (cached === undefined && known.size * values.length < SERIES_MAX) known.set(ownText(label), sensors);
    return sensors;
  };
}

/** Returns what the key columns say in a row of the file. */
export function labelIn(cells: readonly string[], { keys }: Pick<SeriesColumns, 'keys'>): string {
  if (keys.length === 1) return (cells[keys[0] as number] ?? '').trim();
  return keys.map((column) => (cells[column] ?? '').trim()).join(KEY_SEPARATOR);
}

/**
 * Returns a name for each sensor. If several columns identify a sensor, the name starts with the value in the first such column.
 * Several sensors may then share a name. The value in a further column is appended only if it tells some of them apart.
 */
export function sensorNames({ series, layout }: Plan, sensors: readonly string[]): readonly string[] {
  const keys = sensors.map((sensor) => sensor.split(KEY_SEPARATOR));
  if (series?.values !== undefined) return keys.map(([column, ...labels]) => splitName(layout, series, Number(column), labels));
  let names = keys.map(([first = '']) => first);
  for (let index = 1; index < (keys[0]?.length ?? 0); index++) {
    const longer = names.map((name, sensor) => `${name} ${keys[sensor]?.[index]}`.trim());
    if (new Set(longer).size > new Set(names).size) names = longer;
  }
  return names;
}

/** Returns a name such as `press1 power` or `line 2 power`. It does not depend on the other machines in the file. */
function splitName(layout: Layout, { keys }: SeriesColumns, column: number, labels: readonly string[]): string {
  const parts = labels.map((label, index) => (/^\d+$/.test(label) ? `${nameOf(layout, keys[index] as number)} ${label}` : label));
  const isRepeated = layout.names[column] !== '' && columnsNamed(layout.names, layout.names[column] ?? '')[0] !== column;
  return [...parts, nameOf(layout, column), isRepeated ? columnId(column) : ''].filter((part) => part !== '').join(' ');
}

/** Counts the different combinations of cells that the rows have in these columns. */
export function countDistinct(rows: readonly (readonly string[])[], keys: readonly number[]): number {
  return new Set(rows.map((cells) => labelIn(cells, { keys }))).size;
}

/** The titles of columns that say what a numbered sensor is, the best first. */
const namingTitles = [
  /name|\b(?:nom|nombre|nome|naam|namn|navn|nazwa|název)\b|имя|название|名|이름/i,
  /label|alias|title|caption|desc|d[ée]signation|libell|bezeichnung|beschreibung|omschrijving|text$|location|standort|messort/i,
  /^(?:equipment|asset|mas?chine|meter|room|zone|place|site|object|quantity|anlage|gerät|zähler|raum|ort|messpunkt|messgröße)$/i,
];

/** In `Time, Point, Name, Value`, makes `Name` the first key if each number has one name. The number stays a key, as names may repeat. */
export function withSensorNames({ names, sample }: Layout, series: SeriesColumns | null, options: ImportOptions): SeriesColumns | null {
  if (series === null || series.values !== undefined || options.sensor !== undefined) return series;
  const { keys } = series;
  const numbered = keys.filter((key) => sample.every((cells) => /^[\d.]+$/.test(cells[key]?.trim() ?? '')));
  if (numbered.length === 0) return series;
  const namesSensors = (column: number) => {
    const others = keys.filter((key) => key !== column);
    const worded = others.filter((key) => !numbered.includes(key));
    return (
      ![series.value, series.unit].includes(column) &&
      (options.split === undefined || keys.includes(column)) &&
      sample.every((cells) => classOf(cells[column]?.trim() ?? '') === 'text') &&
      countDistinct(sample, [...others, column]) === countDistinct(sample, others) &&
      countDistinct(sample, [...worded, column]) > countDistinct(sample, worded)
    );
  };
  const namedBy = namingTitles.flatMap((title) => [...names.keys()].filter((column) => title.test(names[column] ?? ''))).find(namesSensors);
  return namedBy === undefined ? series : { ...series, namedBy, keys: [...new Set([namedBy, ...keys])] };
}
