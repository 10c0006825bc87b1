/**
 * Some loggers write the time in whole seconds, and put the fraction of a second in the next column.
 * This file recognizes such a column during an import, so that it becomes part of the time and is not read as a sensor.
 */
import { TimeScanner } from './times.ts';

const scanner = new TimeScanner();
const fractionName = /^(s|sec|secs|sek|seconds?)\.?$|frac|sub.?sec/i;
const ROWS_MIN = 4;

/**
 * Returns whether `cells` hold the fractions of a second for `times`. Sensor readings can look like fractions too, so the cells must space
 * the rows of each second evenly. If the column has a name such as `sec`, it is enough that its cells put the rows in order, or never
 * change. @param perSecond 1 for cells such as `0.500`, and 1000 for milliseconds
 */
export function isFractionOf(times: readonly string[], cells: readonly string[], name: string, perSecond: 1 | 1000): boolean {
  const shape = perSecond === 1 ? /^(0|0?[.,]\d+)$/ : /^\d{1,3}$/;
  if (cells.length !== times.length || !cells.every((cell) => shape.test(cell))) return false;
  const hasClock = (text: string) => scanner.time(text) || scanner.date(text, 'day-first') || scanner.date(text, 'month-first');
  const clocks = times.map((text) => (/:\d\d:\d\d/.test(text) && hasClock(text) && scanner.nanos === 0 ? scanner.clock : Number.NaN));
  if (clocks.some(Number.isNaN)) return false;
  const exact = clocks.map((clock, row) => clock + Number(cells[row]?.replace(',', '.')) / perSecond);
  const steps = exact.slice(1).map((time, before) => time - (exact[before] as number));
  const within = steps.filter((_, before) => times[before] === times[before + 1]);
  if (perSecond === 1 && fractionName.test(name))
    return new Set(cells).size === 1 || (within.some((step) => step > 0) && within.every((step) => step >= 0));
  const [usual = 0] = within;
  const even = steps.filter((step) => Math.abs(step - usual) <= usual / 10).length;
  const across = steps.length - within.length;
  // The steps from one second to the next must be even too.
  return usual > 0 && cells.length >= ROWS_MIN && across > 0 && steps.length - even <= across / 10;
}
