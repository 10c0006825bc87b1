/**
 * Finds Unix times in a column whose name does not suggest a time. A meter reading or a serial number can be just as large, so the owner is
 * always asked. The column must advance at a usual logging interval. missed-times.ts asks about the others.
 */

import { say } from '../../../base/sentence.ts';
import { classOf } from '../columns/cell-class.ts';
import { nameOf, optionName } from '../decisions.ts';
import { filledIn } from '../layout/layout.ts';
import type { ImportOptions } from '../options.ts';
import { ask, type Layout, type Plan, type Question, type TimePlan } from '../plan.ts';
import { isoTime } from './times.ts';

const EARLIEST = Date.UTC(2005, 0) / 1000;
/** No times from here on are guessed. The limit is fixed, so that a file's columns are found in the same way on every day. */
export const FUTURE = Date.UTC(2036, 0) / 1000;
const counterName =
  /seri[ae]|count|total|meter|energ|z(?:ä|ae)hler|compteur|contador|number|nummer|order|auftrag|batch|code|byte|octet|puls|cycle|freq|volum|(?:run|up|operating).?time|elapsed|(?:lauf|betriebs)zeit|(?<![a-z])(?:id|no|nr|s\/?n|seq|lot|part|[km]?wh|hz)(?![a-z])/i;
const timeUnit = /^(?:[mnuµ]?s(?:ec(?:ond)?s?)?|d|days?|utc|unix.*|posix)?$/i;
/** Usual logging intervals, in seconds. */
const intervals = [0.01, 0.02, 0.05, 0.1, 0.2, 0.25, 0.5, 1, 2, 5, 10, 15, 20, 30, 60, 120, 180, 300, 600, 900, 1200, 1800, 3600];

/** Returns the column of Unix times, in a table without dates or times of day. `decimals` is 0 for seconds, 3 for milliseconds, and so on. */
export function findUnixColumn(layout: Layout) {
  const [found] = layout.names.flatMap((_, column) => examineColumn(layout, column) ?? []);
  return found === undefined || layout.sample[0]?.some((cell) => classOf(cell) === 'time') ? undefined : found;
}

/** Whether the name or the unit of a column says that its numbers are no times. */
export function isCounter({ names, units }: Layout, column: number): boolean {
  return counterName.test((names[column] ?? '').replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')) || !timeUnit.test(units[column] ?? '');
}

/** Gives a number a decimal point, and removes the thousands separator from a count of days such as `46.126,25`. */
export function plainDays(cell: string): string {
  return cell.replace(/^(\d\d)[.,'\s](?=\d{3}[.,]\d+$)/, '$1').replace(',', '.');
}

/** Returns the different numbers of a column, or none unless they rise or fall as times do. */
export function orderedNumbers(layout: Layout, column: number): number[] {
  const numbers = [...new Set(filledIn(layout, column))].map((cell) => Number(plainDays(cell)));
  const steps = numbers.length - 1;
  const rising = numbers.filter((number, index) => number > (numbers[index - 1] ?? number)).length;
  return steps < 2 || numbers.some(Number.isNaN) || Math.max(rising, steps - rising) < 0.9 * steps ? [] : numbers;
}

export function isPlausibleTime(seconds: number): boolean {
  return seconds >= EARLIEST && seconds < FUTURE;
}

function examineColumn(layout: Layout, column: number) {
  const numbers = isCounter(layout, column) ? [] : orderedNumbers(layout, column);
  const decimals = [0, 3, 6, 9].find((places) => numbers.every((number) => isPlausibleTime(number / 10 ** places)));
  if (numbers.length === 0 || decimals === undefined) return null;
  const times = numbers.map((number) => number / 10 ** decimals);
  const sizes = times.slice(1).map((time, before) => Math.abs(time - (times[before] as number)));
  const median = sizes.sort((left, right) => left - right)[sizes.length >> 1] as number;
  const isNear = (size: number) => Math.abs(size - median) <= median / 20;
  // Serial numbers also rise by one, so that step counts only in the first column.
  const isUsual = (intervals.some(isNear) || median % 3600 === 0) && (median !== 1 || decimals > 0 || column === 0);
  return isUsual && sizes.filter(isNear).length >= 0.75 * sizes.length ? { column, decimals, firstSeconds: times[0] as number } : null;
}

/** Returns a column that is read as Excel dates, although it may count seconds, such as 28800 for 08:00 under the name `Time`. */
function doubtfulDays(layout: Layout, { parts: [first, second] }: TimePlan) {
  if (first?.part !== 'days since 1900' || second !== undefined) return undefined;
  const { column } = first;
  const days = layout.sample.map((cells) => Number(plainDays(cells[column] ?? ''))).filter(Boolean);
  const firstSeconds = Math.round(((days[0] ?? 0) - 25_569) * 86_400);
  const isDate = /dat[eu]|day|fecha|дата|日/i.test(layout.names[column] ?? '');
  return isDate || (isPlausibleTime(firstSeconds) && !days.every(Number.isInteger)) ? undefined : { column, firstSeconds };
}

export function unixTimeQuestions({ layout, time }: Plan, options: ImportOptions): Question[] {
  if (time === null || options.time !== undefined) return [];
  const found = time.isGuessed ? findUnixColumn(layout) : doubtfulDays(layout, time);
  if (found === undefined) return [];
  const name = nameOf(layout, found.column);
  const first = isoTime({ seconds: Math.floor(found.firstSeconds), nanos: 0 }, time.isGuessed ? 0 : null);
  const about = say`The numbers in "${name}" look like times, beginning at ${first}. Do they give the time of a row?`;
  const answers = [{ time: [optionName(layout, found.column)] }, { time: [] }];
  return [ask(['unix-time', name], about, [say`yes`, say`no, the rows have no time`], answers)];
}
