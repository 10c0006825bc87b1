/**
 * Recognises the *property rows* of an imported file, so that they are not read as data.
 * They lie between the header and the data, and describe the columns, such as `Gain,1,10`. Their first cell is a label.
 */
import { type CellClass, classOf } from '../columns/cell-class.ts';
import type { Row } from '../plan.ts';

export const unitsLabel = /^#?\s*(eng\w*\.? )?(units?|einheit(en)?|uom|unités?|unidad(es)?|単位|单位|單位|단위)\s*:?$/i;
export const namesLabel = /^#?\s*((channel|signal|tag|variable|column|kanal).?)?(names?|channels?|signals?|tags?|kanal)\s*:?$/i;
/** Words that say how a value was made, and do not name a sensor. */
export const qualifier = /^(raw|roh|clean(ed)?|filtered|measured|actual|ist|pv|mean|avg|average|median|sum|first|last|inst|smp)$/i;
/** A row with such a label does not hold the names of the columns. */
export const propertyLabel =
  /^(min|max|minimum|maximum|mean|average|id|port)\b|gain|offset|scal|factor|faktor|type|typ$|range|bereich|sampl|rate|descri|beschreib|comment|kommentar|add?ress|serial|index|symbol|size|limit|resolution|calib/i;

/**
 * Returns the index of the first row after the leading rows of properties. `start` is the first row that has enough numbers to be data.
 * A label where the table has times needs no check here, because a row with an invalid time is never the first row of data.
 */
export function afterProperties(rows: readonly Row[], start: number, classes: readonly CellClass[]): number {
  if (classes[0] !== 'number' && classes[0] !== 'empty') return start;
  const first = rows.slice(start).map(({ cells }) => cells[0] ?? '');
  const count = first.findIndex((cell) => classOf(cell) !== 'text');
  if (count <= 0) return start;
  const labels = first.slice(0, count);
  const below = first.slice(count);
  // Distinguish labels from words such as `ERR` that replace a reading.
  // Such words repeat, and do not occur in a column whose numbers only rise.
  if (new Set(labels).size < count || labels.some((label) => below.includes(label))) return start;
  const values = below.filter((cell) => classOf(cell) === 'number').map((cell) => Number(cell.replace(',', '.')));
  const isAxis = values.length > 2 && values.every((value, index) => index === 0 || value > (values[index - 1] as number));
  return isAxis || count > 2 || labels.some((label) => propertyLabel.test(label) || unitsLabel.test(label)) ? start + count : start;
}

/**
 * Returns the unit of a column that holds elapsed time below the labels, or null for any other column.
 * TwinCAT Scope names such a column only by the label `SampleTime[ms]`.
 */
export function timeUnitBelow(labels: readonly string[]): string | null {
  return labels.map((label) => /^sample.?time ?[[(](s|ms|us|µs)[\])]$/i.exec(label)?.[1]).find((unit) => unit !== undefined) ?? null;
}
