/**
 * Finds the pattern of times that are written as 10 to 14 digits. `2602160600` may be 16 February 2026, 26 February 2016, or a Unix time.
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
/** The patterns, the most usual first. */
const patterns = ['YYYYMMDD', 'YYMMDD', 'DDMMYYYY', 'DDMMYY', 'MMDDYYYY', 'MMDDYY'].flatMap((date) =>
  ['', ' ', '_', '-', 'T'].flatMap((separator) => ['HH', 'HHmm', 'HHmmss'].map((clock) => date + separator + clock)),
);
const shapeOf = (text: string) => text.replaceAll(/[\dYMDHms]/g, '0');

const isCompact = (text: string) => /^\d{6}(?:[ _T-]?\d{4}(?:\d\d)?|\d{8})$/.test(text);

/** Returns the cell of a column, together with the next one if it may be a date before its time of day. */
const textIn = (cells: readonly string[], column: number) => cells.slice(column, column + (cells[column]?.length === 6 ? 2 : 1)).join(' ');

export const hasCompact = (cells: readonly string[]) => cells.some((_, column) => isCompact(textIn(cells, column)));

/** Returns the columns and the suggested pattern with its question, or null if the column needs no pattern. */
export function compactTimesIn(layout: Layout, { time, decided }: ImportOptions) {
  const { names, sample } = layout;
  const chosen = time?.map((name) => columnNamed(layout, name));
  const isNamed = (name: string, column: number) => (timeName.test(name) || column === 0) && !isCounter(layout, column);
  const cellsIn = (column: number) => [...new Set(sample.map((row) => textIn(row, column)).filter(isCompact))];
  const column = names.findIndex((name, index) => (chosen?.includes(index) ?? isNamed(name, index)) && cellsIn(index).length > 0);
  if (column < 0 || /unix|epoch|posix/i.test(names[column] ?? '') || sample[0]?.some((cell) => classOf(cell) === 'time')) return null;
  const columns = sample.some((row) => isCompact(row[column] ?? '')) ? [column] : [column, column + 1];
  if (columns.length > 1 && !timeName.test(names[column + 1] ?? '')) return null;
  const cells = cellsIn(column);
  const [example = ''] = cells;
  // Ten digits that begin with a year, such as 2026, would be a Unix time in the future.
  const unix = /^(19|2\d)\d{8}$|\D/.test(example) ? [] : [UNIX_PATTERN];
  const tried = [...unix, ...patterns.filter((each) => shapeOf(each) === shapeOf(example))].map((pattern) => trial(pattern, cells));
  const possible = tried.filter(({ times, middle }) => times.length >= 0.9 * cells.length && middle >= EARLIEST && middle < FUTURE);
  // In the wrong order, the next day is a month or a year later. Read as Unix times, dates jump at each full hour.
  const near = possible.filter((own) => possible.every((other) => other.clock !== own.clock || own.moved <= 15 * other.moved));
  const steadiest = Math.max(...near.map(({ equalSteps }) => equalSteps));
  const steady = near.filter(({ equalSteps }) => equalSteps === steadiest || steadiest < 0.75 * (cells.length - 1));
  const open = steady.filter(({ times }, index) => steady.findIndex((other) => other.times.join() === times.join()) === index);
  const isUsual = ({ pattern }: Trial) => pattern === UNIX_PATTERN || pattern.startsWith('YYYY');
  if (open[0] === undefined || (isUsual(open[0]) && (open.length === 1 || decided?.time !== undefined))) return null;
  const name = nameOf(layout, column);
  const about = say`"${example}" in "${name}" seems to be a time. Which pattern does it have?`;
  const choices = open.map(({ pattern, times: [seconds = 0] }) => say`${pattern} (${isoTime({ seconds, nanos: 0 }, null)})`);
  const answers = open.map(({ pattern }) => ({
    timePattern: pattern,
    ...(column > 0 && { time: columns.map((each) => nameOf(layout, each)) }),
  }));
  const isSure = open.length === 1 && (chosen !== undefined || timeName.test(name));
  return { columns, pattern: open[0].pattern, question: (isSure ? assume : ask)(['compact-time', name], about, choices, answers) };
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
