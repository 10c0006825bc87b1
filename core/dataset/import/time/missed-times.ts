/**
 * The importer detects time columns from a sample of rows, and so it can miss them, for example if a logger's clock was set late.
 * This file handles imports in which no time, or no time of day, was detected.
 * It searches the rest of the file for times, and asks the owner about columns that look like times but were not used.
 */

import { isAppError } from '../../../base/app-error.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { classOf, timeName } from '../columns/cell-class.ts';
import { isDurationName } from '../columns/durations.ts';
import { nameOf, optionName } from '../decisions.ts';
import { ownText } from '../formats/records.ts';
import { SAMPLE_ROWS } from '../layout/layout.ts';
import { asWritten, type ImportOptions } from '../options.ts';
import { ask, assume, type Layout, type Plan, type Question, type Row, type RowSource, type TimePlan } from '../plan.ts';
import type { Recipe } from '../recipe.ts';
import { planOf } from '../rows/rows.ts';
import { timeNamePenalty } from './candidates.ts';
import { isElapsed, mayBeTime, timePlanOf } from './columns.ts';
import { isTimeColumn, TimeReader } from './reader.ts';
import { isoTime } from './times.ts';
import { isCounter, isPlausibleTime, orderedNumbers, plainDays } from './unix-times.ts';

/** The maximum number of candidate columns to examine. Each candidate costs a detection over all columns, or a test in every row. */
const SUSPECTS_MAX = 5;
/** A time of day, or three numbers of which the first or the last is a year. */
const timeShape =
  /(?<![\d:])[0-2]?\d:[0-5]\d(?![\da-f]|(?::\w\w){4})|^(?:19|20|00)\d\d\D{1,3}\d\d?\D{1,3}\d\d?(?!\d)|^\d\d?\D{1,3}(?:\d\d?|\p{L}{3,9})\D{1,3}(?:19|20)\d\d(?!\d)/u;
const clockName = /^(time|zeit|uhrzeit|tijd|ora|hora|heure|time.?of.?day)$/i;

/**
 * Detects how to read a file, like `planOf`.
 * If the sample shows no time, or no time of day, later rows that have a time are added to the sample first.
 * @throws AppError of `planOf`
 */
export async function planWithLaterTimes(source: RowSource, options: ImportOptions): Promise<Plan> {
  const { time: chosen, sensor: _, value: __, ...others } = options;
  if (chosen?.length === 0 || source.isUnfolded || options.start !== undefined) return planOf(source, options);
  const needsTime = chosen !== undefined || options.sensor?.length || options.value !== undefined || options.split?.length;
  const found = planOf(source, needsTime ? { ...others, ...asWritten } : options);
  const later = await laterRows(source, found);
  return later.length > 0 || needsTime ? planOf({ ...source, last: [...source.last, ...later] }, options) : found;
}

/** Scans the whole file for rows that have a time in a column where the sample has none. */
async function laterRows(source: RowSource, plan: Plan): Promise<readonly Row[]> {
  const { layout, time } = plan;
  if (time !== null && !lacksClock(plan, time)) return [];
  const isCandidate = (column: number) => {
    const cells = cellsOf(layout, column);
    const isPlaced = time === null || time.parts.some((part) => Math.abs(part.column - column) === 1);
    if (!isNamed(layout, column) && !(isPlaced && (cells.length === 0 || column === 0))) return false;
    // Allow one constant number, because a logger writes a placeholder until its clock is set.
    return !cells.some(mayBeTime) && new Set(cells.filter((cell) => classOf(cell) === 'number')).size < 2;
  };
  const columns = likeliestColumns(plan, isCandidate);
  const rows: Row[] = [];
  if (columns.length === 0) return rows;
  let all = 0;
  let timed = 0;
  await source.rows((cells, line) => {
    if (line < layout.dataLine) return;
    all++;
    if (columns.some((column) => mayBeTime(cells[column]?.trim() ?? '')) && timed++ < SAMPLE_ROWS)
      rows.push({ line, cells: cells.map((cell) => ownText(cell.trim())) });
  });
  // If only a few rows have times, they are taken as times of events and ignored, unless the column is named like a time column.
  const isExpected = columns.some((column) => (time === null ? timeName : clockName).test(layout.names[column] ?? ''));
  return isExpected || timed * (time === null ? 10 : 2) >= all ? rows : [];
}

/**
 * Returns a question for the owner if a column looks like times but is not used as the rows' time.
 * The default answer keeps the column as data. If only a typed start or pattern can give times, this adds to `notes` instead.
 */
export function missedTimeQuestions({ plan, source }: Recipe, options: ImportOptions, notes: LocalizedText[]): Question[] {
  const { layout, time, mark } = plan;
  const isChosen = options.time !== undefined && options.time !== options.decided?.time;
  if (isChosen || (time !== null && !lacksClock(plan, time))) return [];
  const optionFor = (columns: readonly number[]) => ({ time: columns.map((column) => optionName(layout, column)) });
  const own = time?.parts.map(({ column }) => column) ?? [];
  const planWith = (...columns: number[]): TimePlan | null => {
    try {
      return timePlanOf(layout, { mark, delimiter: source.delimiter }, { ...options, ...optionFor([...own, ...columns]) });
    } catch (error) {
      if (isAppError(error, 'DATASET_ANSWER_UNFIT')) return null;
      throw error;
    }
  };
  const choices = [time === null ? say`no, the rows have no time` : say`no, use only the date`, say`yes`];
  const candidates = likeliestColumns(plan, (column) => looksLikeTimes(plan, column));
  for (const column of candidates) {
    if (planWith(column) === null) continue;
    const name = nameOf(layout, column);
    const about = say`Only some cells of "${name}" are times. Does this column give the time of a row? Rows without a valid time are kept.`;
    // A date may have its time of day beside it.
    const hasClock = time === null && candidates.includes(column + 1) && cellsOf(layout, column + 1).some((cell) => /^\d\d?:/.test(cell));
    return [ask(['no-time', name], about, choices, [optionFor(own), optionFor(hasClock ? [column, column + 1] : [...own, column])])];
  }
  const counted = time === null ? likeliestColumns(plan, (column) => mayCountTime(layout, column)) : [];
  for (const column of counted) {
    // A number of days may have its time of day beside it.
    const found = (candidates.includes(column + 1) ? planWith(column, column + 1) : null) ?? planWith(column);
    const reader = found && new TimeReader(found, mark);
    if (!reader || !layout.sample.some((cells) => reader.read(cells) === 'time')) continue;
    if (isElapsed(found) ? column > 1 || !isNamed(layout, column) : !isPlausibleTime(reader.seconds)) continue;
    const name = nameOf(layout, column);
    const about = isElapsed(found)
      ? say`The lines above the table name the time ${isoTime(found.start, null)}. Does "${name}" hold the time that has passed since then?`
      : say`The numbers in "${name}" look like times, beginning at ${isoTime(reader, reader.offset)}. Do they give the time of a row?`;
    // An assumed "no" sets no option, because a preset would keep it, and later files would not get their times.
    return [assume(['no-time', name, 'timeless'], about, choices, [{}, optionFor(found.parts.map((part) => part.column))])];
  }
  const unread = candidates[0] ?? counted.find((column) => isLikelyTime(layout, column) && orderedNumbers(layout, column).length > 0);
  const name = unread === undefined ? '' : nameOf(layout, unread);
  const start = layout.titles.map(({ cells }) => cells.join(' ').trim()).find((text) => /(start|begin).*\d:\d\d/i.test(text));
  const example = unread === undefined ? start : (cellsOf(layout, unread).find((cell) => /\d/.test(cell)) ?? '');
  if (example === undefined || (unread === undefined && (time !== null || layout.names.some((each) => timeName.test(each))))) return [];
  if (time === null) {
    const lacksDate = unread === undefined || /^\d\d?(:\d\d){1,2}$/.test(example);
    const aboutDate = say`The file has the time "${example}", but the rows have no date. To get times, enter the start time and the sampling interval.`;
    const about =
      candidates[0] === unread
        ? say`"${example}" in the column "${name}" cannot be read as a date and time. To get times, enter their pattern, such as YYYY-MM-DD HH:mm:ss.`
        : say`"${name}" seems to count time from an unknown start. To get times, enter the start time.`;
    notes.push(lacksDate ? aboutDate : about);
    return [];
  }
  const about = say`"${example}" in the column "${name}" cannot be read as a time of day. To get it, enter the pattern of the times, such as HH:mm:ss. How should the file be read?`;
  const fallbacks = [say`put every row at midnight`, say`import the rows without times`];
  return [ask(['no-time', name], about, fallbacks, [optionFor(own), { time: [] }])];
}

/** Whether the numbers of a column may count days or seconds. A name such as `DayNumber` rules that out only for whole numbers. */
function mayCountTime(layout: Layout, column: number): boolean {
  const isLarge = layout.sample.slice(0, 3).some((cells) => Number.parseFloat(plainDays(cells[column] ?? '')) > 30_000);
  const mayCount = isNamed(layout, column) || (isLarge && (hasLongFraction(layout, column) || !isCounter(layout, column)));
  return mayCount && (isLikelyTime(layout, column) || orderedNumbers(layout, column).length > 0);
}

function isLikelyTime(layout: Layout, column: number): boolean {
  return column <= 1 && (isNamed(layout, column) || hasLongFraction(layout, column));
}

function hasLongFraction(layout: Layout, column: number): boolean {
  return !layout.units[column] && cellsOf(layout, column).some((cell) => /[.,]\d{4}/.test(cell));
}

/** Whether every row of the sample is at midnight, and no column was read as its time of day. */
function lacksClock({ layout, mark }: Plan, time: TimePlan): boolean {
  if (!time.parts.every(({ part }) => ['date', 'year', 'month', 'day', 'day of the year', 'days since 1900'].includes(part))) return false;
  const reader = new TimeReader(time, mark);
  return layout.sample.every((cells) => reader.read(cells) !== 'time' || (reader.seconds + (reader.offset ?? 0) * 60) % 86_400 === 0);
}

function looksLikeTimes({ layout, time, dates, durations }: Plan, column: number): boolean {
  const name = layout.names[column] ?? '';
  const cells = cellsOf(layout, column);
  const named = isNamed(layout, column);
  const shaped = cells.filter((cell) => (cell.length < 50 && timeShape.test(cell)) || (named && mayBeTime(cell))).length;
  if ((shaped === 0 && !clockName.test(name)) || timeNamePenalty(name) > 2) return false;
  if (durations.get(column)?.isInSeconds || isDurationName(name, layout.names)) return false;
  if (time === null) return named ? shaped > 0 : shaped * 2 > cells.length || (column === 0 && shaped > 2);
  if (dates.some(({ parts }) => parts[0]?.column === column)) return false;
  // Check whether dates repeat.
  // If each day has only one row, a further column of times probably records events, and is not the row's time of day.
  const days = new Set(layout.sample.map((row) => time.parts.map((part) => row[part.column]).join())).size;
  const repeats = days < layout.sample.length;
  const isBeside = time.parts.some((part) => Math.abs(part.column - column) === 1);
  if (clockName.test(name)) return shaped > 0 || (repeats && new Set(cells).size > 1 && cells.some((cell) => /\d/.test(cell)));
  return (isBeside || (named && repeats)) && shaped * 2 > cells.length && !/sun|sonnen/i.test(name);
}

function isNamed({ names }: Layout, column: number): boolean {
  return timeName.test(names[column] ?? '') || /^\W*t ?[[(/]/i.test(names[column] ?? '');
}

/** Returns the columns that pass the test and are not part of the time, those named like times first. */
function likeliestColumns({ layout, time }: Plan, test: (column: number) => boolean): number[] {
  const columns = [...layout.names.keys()].filter((column) => !isTimeColumn(time, column) && test(column));
  return columns.toSorted((left, right) => Number(isNamed(layout, right)) - Number(isNamed(layout, left))).slice(0, SUSPECTS_MAX);
}

function cellsOf({ sample }: Layout, column: number): string[] {
  return sample.map((cells) => cells[column] ?? '').filter((cell) => cell !== '');
}
