/**
 * Finds the pattern of times that are written as 6 to 17 digits. `2602160600` may be 16 February 2026, 26 February 2016, or a Unix time.
 * Each pattern is tried on the sample. Those that give impossible dates or uneven steps drop out, and the owner chooses among the others.
 */
import { say } from '../../../base/sentence.ts';
import { classOf, timeName } from '../columns/cell-class.ts';
import { nameOf } from '../decisions.ts';
import { columnNamed } from '../layout/layout.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Layout } from '../plan.ts';
import { patternReader, UNIX_PATTERN } from './patterns.ts';
import { isoTime, TimeScanner } from './times.ts';
import { FUTURE, isCounter } from './unix-times.ts';

const EARLIEST = Date.UTC(1990, 0) / 1000;
const scanner = new TimeScanner();
const clocks = ['HH', 'HHmm', 'HHmmss', 'HHmmssSSS'];
/** The patterns, the most usual first. */
const patterns = ['YYYYMMDD', 'YYMMDD', 'DDMMYYYY', 'DDMMYY', 'MMDDYYYY', 'MMDDYY'].flatMap((date) =>
  ['', ...['', ' ', '_', '-', 'T'].flatMap((separator) => clocks.map((clock) => separator + clock))].map((clock) => date + clock),
);
const shapeOf = (text: string) => text.replaceAll(/[\dYMDHmsS]/g, '0');

const dayName = /dat[eu]|fecha|^(?:day|tag|jour)$/i;
const isCompact = (text: string) => /^\d{6}(?:[ _T-]?\d{4}(?:\d\d)?|\d\d|\d{8}|\d{11})?$/.test(text);

export const hasCompact = (cells: readonly string[]) => cells.some(isCompact);

/** Returns the different compact cells of a column. A date is joined with the next cell, if that is its time of day. */
function compactCells({ names, sample }: Layout, column: number): string[] {
  const textIn = (row: readonly string[]) => {
    const joined = row.slice(column, column + 2).join(' ');
    return timeName.test(names[column + 1] ?? '') && isCompact(joined) ? joined : (row[column] ?? '');
  };
  const all = [...new Set(sample.map(textIn))];
  const cells = all.filter(isCompact);
  if (cells.some(({ length }) => length > 8)) return cells.filter(({ length }) => length > 8);
  // Many numbers have 6 or 8 digits, so a date alone needs more signs. Eight digits under the name of a time need no pattern.
  const isNamed = [timeName, dayName].some((pattern) => pattern.test(names[column] ?? ''));
  const hasRival = names.some((name, other) => other !== column && timeName.test(name) && !/^\d\d?:\d\d/.test(sample[0]?.[other] ?? ''));
  const areMonths = cells.every((cell) => /^(?:19|20)\d\d(?:0\d|1[0-2])$/.test(cell));
  const dates = cells.filter((cell) => (isNamed ? cell.length === 6 : /^20\d{6}$/.test(cell)));
  return hasRival || areMonths || dates.length < Math.max(2, 0.9 * all.length) ? [] : dates;
}

/** Returns the columns and the suggested pattern with its question, or null if the column needs no pattern. */
export function compactTimesIn(layout: Layout, { time, decided }: ImportOptions) {
  const { names, sample } = layout;
  const chosen = time?.map((name) => columnNamed(layout, name));
  const isNamed = (name: string, column: number) =>
    (timeName.test(name) || dayName.test(name) || column === 0) && !isCounter(layout, column);
  const cellsIn = (column: number) => compactCells(layout, column);
  const column = names.findIndex((name, index) => (chosen?.includes(index) ?? isNamed(name, index)) && cellsIn(index).length > 0);
  if (column < 0 || /unix|epoch|posix/i.test(names[column] ?? '')) return null;
  const cells = cellsIn(column);
  const [example = ''] = cells;
  const isDay = example.length <= 8;
  const clock = sample[0]?.findIndex((cell) => /^\d\d?:\d\d/.test(cell)) ?? -1;
  if (sample[0]?.some((cell, other) => classOf(cell) === 'time' && !(isDay && other === clock))) return null;
  const columns = sample.some((row) => row[column] === example) ? [column, ...(isDay && clock >= 0 ? [clock] : [])] : [column, column + 1];
  // Ten digits that begin with a year, such as 2026, would be a Unix time in the future.
  const unix = /^(19|2\d)\d{8}$|\D/.test(example) ? [] : [UNIX_PATTERN];
  const tried = [...unix, ...patterns.filter((each) => shapeOf(each) === shapeOf(example))].map((pattern) => trial(pattern, cells));
  const possible = tried.filter(({ times, middle }) => times.length >= 0.9 * cells.length && middle >= EARLIEST && middle < FUTURE);
  // In the wrong order, the next day is a month or a year later. Read as Unix times, dates jump at each full hour.
  const near = possible.filter((own) => possible.every((other) => other.clock !== own.clock || own.moved <= 15 * other.moved));
  const steadiest = Math.max(...near.map(({ equalSteps }) => equalSteps));
  const steady = near.filter(({ equalSteps }) => equalSteps === steadiest || steadiest < 0.75 * (cells.length - 1));
  const open = steady.filter(({ times }, index) => steady.findIndex((other) => other.times.join() === times.join()) === index);
  const isUsual = ({ pattern }: Trial) => pattern === UNIX_PATTERN || /^YYYY.*[Hms]$/.test(pattern);
  if (open[0] === undefined || (isUsual(open[0]) && (open.length === 1 || decided?.time !== undefined))) return null;
  const name = nameOf(layout, column);
  const about = say`"${example}" in "${name}" seems to be a time. Which pattern does it have?`;
  const choices = open.map(({ pattern, times: [seconds = 0] }) => say`${pattern} (${isoTime({ seconds, nanos: 0 }, null)})`);
  const answers = open.map(({ pattern }) => ({
    timePattern: pattern,
    ...(column > 0 && { time: columns.map((each) => nameOf(layout, each)) }),
  }));
  const isTime = chosen !== undefined || (isDay ? dayName : timeName).test(name);
  const raise = open.length === 1 && isTime ? assume : ask;
  const [no, none] = isTime ? [[], []] : [[say`no, the rows have no time`], [{ time: [] }]];
  return { columns, pattern: open[0].pattern, question: raise(['compact-time', name], about, [...choices, ...no], [...answers, ...none]) };
}

type Trial = ReturnType<typeof trial>;

/** Reads the cells with a pattern, and measures the steps between their times. */
function trial(pattern: string, cells: readonly string[]) {
  const read = patternReader(pattern);
  const times = cells.flatMap((cell) => {
    if (pattern === UNIX_PATTERN) return Math.floor(Number(cell) / (cell.length === 10 ? 1 : 1000));
    return scanner.date(read(cell)?.join(' ') ?? '', 'year-first') ? scanner.days * 86_400 + scanner.clock : [];
  });
  const steps = times.slice(1).map((time, before) => Math.abs(time - (times[before] as number)));
  const equalSteps = Math.max(0, ...[...Map.groupBy(steps, Number).values()].map(({ length }) => length));
  const clock = pattern.replace(/^[YMD]+/, '');
  return { pattern, clock, times, middle: times[times.length >> 1] ?? 0, moved: steps.reduce((sum, step) => sum + step, 0), equalSteps };
}
