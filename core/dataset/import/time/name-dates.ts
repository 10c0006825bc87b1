/**
 * Some loggers write one file per day, with the date in the file name and only the time of day in the rows.
 * During an import, this module adds the date from the name to each row, so that later steps see complete timestamps.
 */

import { DAY_MS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import { classOf, timeName } from '../columns/cell-class.ts';
import { isDurationName } from '../columns/durations.ts';
import { labelsOf } from '../columns/labels.ts';
import { labelIn, SERIES_MAX } from '../columns/series.ts';
import { orderQuestion } from '../decisions.ts';
import { columnNamed } from '../layout/layout.ts';
import { asWritten, dateOrders, type ImportOptions } from '../options.ts';
import type { Layout, NamedSource, Row, RowSource } from '../plan.ts';
import { inFile, noDateInName } from '../refusals.ts';
import { reported, rewritten } from '../rows/rewritten.ts';
import { planOf } from '../rows/rows.ts';
import { type DateOrder, TimeScanner } from './times.ts';

const scanner = new TimeScanner();
const SAMPLED_ROWS = 150;
const HALF_DAY = 43_200;
/**
 * The date formats to search for in a file name, in order.
 * The six-digit format comes last, because six digits beside a date are a time of day.
 */
const notations = [
  /(?<!\d)((?:19|20)\d\d)[-_./ ](\d\d?)[-_./ ](\d\d?)(?!\d)/g,
  /(?<!\d)((?:19|20)\d\d)([01]\d)([0-3]\d)(?:\d{4}|\d{6})?(?!\d)/g,
  /(?<!\d)(\d\d?)[-_. ](\d\d?|\p{L}{3})[-_. ]((?:19|20)\d\d)(?!\d)/gu,
  /(?<!\d)(\d\d)(\d\d|\p{L}{3})(20\d\d)(?!\d)/gu,
  /(?<!\d)(\d\d)[-_.]?(\d\d)[-_.]?(\d\d)(?!\d)/g,
];

/** Returns the date in a file name, or an empty string unless the name has exactly one date. */
function dateIn(name: string): string {
  for (const notation of notations) {
    const dates = new Set([...name.matchAll(notation)].map((found) => found.slice(1).join('-')));
    const valid = [...dates].filter((date) => dateOrders.some((order) => scanner.date(date, order)));
    if (valid.length > 0) return valid.length === 1 ? (valid[0] as string) : '';
  }
  return '';
}

function dayOf(date: string, order: DateOrder): number | null {
  return scanner.date(date, order) ? scanner.days : null;
}

function isClock(cell = ''): boolean {
  return /^(?:\s*|\s*\p{L}\D{0,11})\d\d?(?::\d\d|[時时点시])/u.test(cell) && scanner.time(cell.trim());
}

/**
 * Wraps each file so that its times of day are prefixed with the date from the file's name.
 * @throws AppError `DATASET_COLUMNS_DIFFER` if only some of the names have a date
 */
export function withNameDates(files: readonly NamedSource[], options: ImportOptions): readonly NamedSource[] {
  const dates = files.map(({ name }) => dateIn(name)).filter((date) => date !== '');
  if (dates.length === 0 || options.start !== undefined || (options.time?.length ?? 1) !== 1) return files;
  const { dateOrder } = options;
  // For a date such as `24-01-30`, try the year first, because loggers use that order to keep their files sorted.
  const likeliest = /^\d\d-\d\d-\d\d$/.test(dates[0] ?? '') ? (['year-first', ...dateOrders] as const) : dateOrders;
  const possible = (dateOrder ? [dateOrder] : likeliest).filter((each) => dates.every((date) => dayOf(date, each) !== null));
  const [order = dateOrder ?? 'day-first'] = possible;
  const other = possible.find((each) => dates.some((date) => dayOf(date, each) !== dayOf(date, order)));
  const questions = other === undefined ? [] : [orderQuestion(dates[0] as string, order, other)];
  return files.map(({ name, source }) => {
    const clock = findClockColumn(source, options);
    if (clock === null) return { name, source };
    const day = dayOf(dateIn(name), order);
    if (day === null) throw inFile(name, noDateInName());
    const note = say`The rows have only a time of day. Their date comes from the name of the file.`;
    const dated = rewritten(source, clock.layout.dataLine, [note], () => createDateAdder(clock.layout, clock.column, day));
    return { name, source: reported(dated, [], questions) };
  });
}

/** Finds the column with the time of day, in a table that has no dates. */
function findClockColumn(source: RowSource, options: ImportOptions): { layout: Layout; column: number } | null {
  const first = source.first.findIndex(({ cells }) => cells.some(isClock));
  if (first < 0) return null;
  const { time: [chosen] = [], sensor: _, value: __, ...others } = options;
  const { layout, time } = planOf({ ...source, first: source.first.slice(0, first + SAMPLED_ROWS), last: [] }, { ...others, ...asWritten });
  // Skip a file that has one table per day, with the date in each table's title. title-dates.ts handles such files.
  const isTitle = ({ line, cells }: Row) => line > layout.dataLine && !cells.some(isClock) && classOf(cells[0] ?? '') !== 'number';
  if (time !== null || source.first.some((row) => isTitle(row) && dateIn(row.cells.join(' ')) !== '')) return null;
  const isNamed = (name: string, column: number) => (timeName.test(name) || column === 0) && !isDurationName(name, layout.names);
  const hasClocks = (column: number) => layout.sample.filter((cells) => isClock(cells[column])).length >= 0.9 * layout.sample.length;
  const mayBeTime = (name: string, column: number) =>
    chosen === undefined ? isNamed(name, column) : column === columnNamed(layout, chosen);
  const column = layout.names.findIndex((name, index) => mayBeTime(name, index) && hasClocks(index));
  return column < 0 ? null : { layout, column };
}

/**
 * Returns a function that adds the date to each row. The date advances when the time of day passes midnight, as in a night shift.
 * The time is tracked for each machine separately, because the file may list one machine after another.
 */
function createDateAdder(layout: Layout, column: number, firstDay: number): (cells: readonly string[]) => readonly string[] {
  const labels = labelsOf(layout, [...layout.names.keys()]);
  const keys = labels.flatMap(({ column, strength, isText }) => (strength === 'sure' || (strength === 'possible' && isText) ? column : []));
  const clocks = new Map<string, { day: number; date: string; clock: number }>();
  const dayAt = (day: number) => ({ day, date: new Date(day * DAY_MS).toISOString().slice(0, 10), clock: 0 });
  let before = dayAt(firstDay);
  return (cells) => {
    if (!isClock(cells[column])) return cells;
    const { clock } = scanner;
    const label = labelIn(cells, { keys });
    // A machine or sensor that first appears after midnight takes its date from the row above.
    let state = clocks.get(label) ?? dayAt(clock >= before.clock && clock - before.clock < 3600 ? before.day : firstDay);
    if (state.clock - clock > HALF_DAY) state = dayAt(state.day + 1);
    state.clock = clock;
    if (clocks.size < SERIES_MAX || clocks.has(label)) clocks.set(label, state);
    before = state;
    return cells.with(column, `${state.date} ${cells[column]?.trim()}`);
  };
}
