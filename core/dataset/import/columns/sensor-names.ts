/** Names numbered sensors after a column beside their number, as in `Time, Point, Name, Value`. */
import type { ImportOptions } from '../options.ts';
import type { Layout, SeriesColumns } from '../plan.ts';
import { classOf } from './cell-class.ts';

/** The titles of columns that say what a numbered sensor is, the best first. */
const titles = [
  /name|\b(?:nom|nombre|nome|naam|namn|navn|nazwa|název)\b|имя|название|名|이름/i,
  /label|alias|title|caption|desc|d[ée]signation|libell|bezeichnung|beschreibung|omschrijving|text$|location|standort|messort/i,
  /^(?:equipment|asset|mas?chine|meter|room|zone|place|site|object|quantity|anlage|gerät|zähler|raum|ort|messpunkt|messgröße)$/i,
];

/** Makes the column of names the first key, if each number has one name. The number remains a key, because names may repeat. */
export function withSensorNames({ names, sample }: Layout, series: SeriesColumns | null, options: ImportOptions): SeriesColumns | null {
  if (series === null || series.values !== undefined || options.sensor !== undefined) return series;
  const { keys } = series;
  const numbered = keys.filter((key) => sample.every((cells) => /^[\d.]+$/.test(cells[key]?.trim() ?? '')));
  if (numbered.length === 0) return series;
  const countDistinct = (columns: readonly number[]) =>
    new Set(sample.map((cells) => columns.map((column) => cells[column]?.trim()).join('\n'))).size;
  const namesSensors = (column: number) => {
    const others = keys.filter((key) => key !== column);
    const worded = others.filter((key) => !numbered.includes(key));
    return (
      ![series.value, series.unit].includes(column) &&
      (options.split === undefined || keys.includes(column)) &&
      sample.every((cells) => classOf(cells[column]?.trim() ?? '') === 'text') &&
      countDistinct([...others, column]) === countDistinct(others) &&
      countDistinct([...worded, column]) > countDistinct(worded)
    );
  };
  const namedBy = titles.flatMap((title) => [...names.keys()].filter((column) => title.test(names[column] ?? ''))).find(namesSensors);
  return namedBy === undefined ? series : { ...series, namedBy, keys: [...new Set([namedBy, ...keys])] };
}
