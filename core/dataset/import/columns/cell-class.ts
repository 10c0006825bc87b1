/**
 * Classifies one cell of an imported file as empty, a number, a time or text.
 * It does not know the cell's column, so it accepts either decimal mark and either order of day and month.
 */

import { TimeScanner } from '../time/times.ts';
import { parseNumber } from './numbers.ts';

export type CellClass = 'empty' | 'number' | 'time' | 'text';

const scanner = new TimeScanner();
export const timeName =
  /time|date|stamp|epoch|datum|zeit|fecha|hora|heure|uhr|tijd|czas|čas|дата|время|年月日|日[時付期时]|時刻|时间|^時間$|일시|날짜|^시간$|(^|_)(ts|at)$|^ts_|^(ts|t|dt|utc|unix)$|created|updated/i;

/** Texts that commonly stand for a missing value, in lower case. */
const marks = new Set(
  'nan null none nil n/a na #n/a #n/v #nv #wert! -nan 1.#qnan -1.#ind #na - -- --- . ? * nanstt nonemsg missing unknown unavailable undefined #div/0! #value! #ref! #num! #name? #null! \\n'.split(
    ' ',
  ),
);

export function isMissingMark(text: string): boolean {
  return marks.has(text.toLowerCase());
}

/** Returns whether a cell has the shape of a date, even if that date does not exist. */
export function looksLikeTime(cell: string): boolean {
  return /^\s*\d{1,4}([-./])\d\d?\1\d{1,4}(?:[ T][\d:.]+Z?)?\s*$/.test(cell);
}

export function classOf(cell: string): CellClass {
  if (cell === '' || isMissingMark(cell)) return 'empty';
  if (parseNumber(cell, '.') !== null || parseNumber(cell, ',') !== null) return 'number';
  const isTime = scanner.date(cell, 'day-first') || scanner.date(cell, 'month-first') || scanner.time(cell);
  return isTime ? 'time' : 'text';
}
