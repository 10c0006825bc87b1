/**
 * Detects which columns of an imported file hold the time of each row, using the column names and a sample of the rows.
 * The time may be a date, several columns such as year, month and day, an epoch number, or the time elapsed since a start.
 * The result is a `TimePlan`, which lists the time columns and says how to parse them.
 */

import type { DecimalMark } from '../../decimal.ts';
import { timeName } from '../columns/cell-class.ts';
import { isDurationName } from '../columns/durations.ts';
import { parseNumber } from '../columns/numbers.ts';
import { columnNamed, filledIn, legendOf } from '../layout/layout.ts';
import { likelyStartOf, startOf, zoneName } from '../layout/titles.ts';
import type { ImportOptions } from '../options.ts';
import type { Layout, TimePart, TimePlan } from '../plan.ts';
import { noElapsedTimeColumn, noTimes } from '../refusals.ts';
import { likeliestTime, timeNamePenalty } from './candidates.ts';
import { orderOf } from './date-order.ts';
import { isFractionOf } from './fractions.ts';
import { offsetInLegend, offsetInText } from './offsets.ts';
import { elapsedUnitOf, isTimeColumn, secondsIn } from './reader.ts';
import { halfOfDay, tightSpan } from './spellings.ts';
import { daysSince1970, type Moment, TimeScanner } from './times.ts';
import { findUnixColumn, plainDays } from './unix-times.ts';
import type { Zone } from './zones.ts';

const scanner = new TimeScanner();
const noStart: Moment = { seconds: 0, nanos: 0 };
const partNames: readonly (readonly [TimePart, RegExp, number, number])[] = [
  ['year', /^(yy|yyyy|yr|year|jahr|jaar|année|annee|año|anno|rok|год|年|년|연도)$/i, 1900, 2200],
  ['month', /^(mm|mo|mon|month|monat|maand|mois|mes|mese|месяц|月|월)$/i, 1, 12],
  ['day', /^(dd|dy|day|tag|dag|jour|día|dia|giorno|день|日|일)$/i, 1, 31],
  ['hour', /^(hh|hr|hour|hours|(hour|hr).?(end|ending|beginning)|stunde|uur|heure|hora|ora|час|時|时|小时|시)$/i, 0, 24],
  ['minute', /^(mm|mn|mi|min|minute|minutes|分|분)$/i, 0, 59],
  ['second', /^(ss|sc|sec|second|seconds|sekunde|秒|초)$/i, 0, 60],
];
const dayOfYearName = /^(doy|jday|jd|julian.*|yday|yearday|day.?of.?(the.?)?year|day)$/i;
const hourMinuteName = /^(hhmm|time|hour.?minute|hrmn|zeit|[a-z]+_time|[ecmp]st|utc)$/i;
const durationName = /(?<![a-z])(run|up|operating).?time|elapsed|(lauf|betriebs)zeit/i;
/**
 * The start year and the resolution (decimal places of a second) of each epoch format.
 * The formats are .NET ticks, Windows file times, LabVIEW, and Unix time in s, ms, us and ns.
 */
const epochs = [[1, 7], [1601, 7], [1904, 0], ...[0, 3, 6, 9].map((decimals) => [1970, decimals] as const)] as const;
/** Matches the name of a column of elapsed time. The name may begin with a comment character, as in `~Time[s]`. */
const elapsedName = /^[^\p{L}\d]{0,3}(elapsed|rel(ative)?\b|(run.?)?time|zeit|t ?[[(/]|sec(ond)?s\b|x_value)/iu;
/**
 * Lists of standard names for time columns. The user may choose time columns that have unusual names.
 * `chosenPlan` then retries the detection once for each list, as if the chosen columns had the names in the list.
 */
const standardNames = [
  'time',
  'date time',
  'date hour minute second',
  'year month day hour minute second',
  'day month year hour minute second',
  'year doy hhmm',
  'year doy hour',
];

export function isElapsed({ parts }: TimePlan): boolean {
  return parts[0]?.part === 'seconds since the start';
}

/**
 * Gives a plan for elapsed time the UTC offset that `zone` has at the start.
 * This offset applies to all rows, because elapsed time does not jump when summer time begins or ends. Other plans are returned unchanged.
 */
export function inZone(time: TimePlan, zone: Zone | null): TimePlan {
  if (!isElapsed(time) || time.offset !== null || zone === null || zone.isFixed) return time;
  return { ...time, offset: zone.offsetOf(time.start.seconds) / 60, isFromZone: true };
}

const isEuropean = ({ mark, delimiter }: Style) => mark === ',' || delimiter === ';';
const filledCells = (layout: Layout): Columns => Array.from({ length: layout.width }, (_, column) => filledIn(layout, column));

/** Finds date columns other than the main time column, such as a column that says when each row was written. */
export function datesBeside(layout: Layout, main: TimePlan | null, style: Style): readonly TimePlan[] {
  const cells = filledCells(layout);
  return cells.flatMap((column, position) => {
    const name = layout.names[position] ?? '';
    if (isTimeColumn(main, position) || !isDates(column, name)) return [];
    const plan = planOf({ date: position }, { offset: offsetInText(name) });
    return { ...plan, ...orderOf(plan.parts, cells, isEuropean(style)) };
  });
}

/** Finds the other columns that could give the time of a row. `known` has the main time, followed by the other date columns. */
export function findOtherTimeColumns(layout: Layout, known: readonly TimePlan[], style: Style, options: ImportOptions): TimePlan[] {
  const { time: _, ...others } = options;
  const [main] = known as [TimePlan];
  const taken = new Set(main.parts.map(({ column }) => column));
  return layout.names.flatMap((name, left) => {
    const isNamed = timeName.test(name) || (isElapsed(main) && elapsedName.test(name));
    if (taken.has(left) || !(isNamed || known.some(({ parts }) => parts[0]?.column === left))) return [];
    const [date, clock] = main.parts;
    // Several columns with the time of day may share one date.
    const filled = layout.sample.flatMap((cells) => cells[left] || []);
    if (date !== undefined && clock?.part === 'clock' && isClock(filled, name))
      return { ...main, parts: [date, { ...clock, column: left }] };
    // Run the detection on this column together with the next, which may hold the time of day.
    // The next column is left out if it is a date column itself.
    const width = !taken.has(left + 1) && known.every(({ parts }) => parts[0]?.column !== left + 1) ? 2 : 1;
    const some = <Item>(items: readonly Item[]) => items.slice(left, left + width);
    const part = { ...layout, width, names: some(layout.names), units: some(layout.units), sample: layout.sample.map(some) };
    const found = detectPlan(part, style, others);
    if (found === null || found.parts[0]?.column !== 0 || isElapsed(found) !== isElapsed(main)) return [];
    const parts = found.parts.map((each) => ({ ...each, column: each.column + left }));
    for (const { column } of parts) taken.add(column);
    return [{ ...found, parts }];
  });
}

/**
 * Detects how to read the time of each row. Returns null if the table has no times.
 * @throws AppError `DATASET_NO_COLUMN`, `DATASET_ANSWER_UNFIT`
 */
export function timePlanOf(layout: Layout, style: Style, options: ImportOptions): TimePlan | null {
  if (options.time?.length === 0) return null;
  const plan = detectPlan(layout, style, options);
  if (plan === null && options.start !== undefined) throw noElapsedTimeColumn();
  const unix = plan === null ? findUnixColumn(layout) : undefined;
  return unix === undefined ? plan : planOf({ epoch: unix.column }, { decimals: unix.decimals, order: 'year-first', isGuessed: true });
}

/** Returns whether a cell is a date, a time of day, or a number as large as a Unix time. */
export function mayBeTime(cell: string): boolean {
  if (scanner.date(cell, 'day-first') || scanner.date(cell, 'month-first')) return true;
  return Number(cell) >= 6e8 || (!/^\d+\.\d+$/.test(cell) && scanner.time(cell));
}

function detectPlan(layout: Layout, style: Style, options: ImportOptions): TimePlan | null {
  const cells = filledCells(layout);
  const start =
    startOf(layout, options, isEuropean(style)) ?? (options.time === undefined ? null : likelyStartOf(layout, options, isEuropean(style)));
  const find: Finder = (named, columns) => {
    const isChosen = options.start !== undefined || options.time !== undefined;
    let fallback: TimePlan | null = null;
    for (const finder of options.start === undefined ? [findDateColumn, findSplitTime, findSrmlTime, findEpochTime] : []) {
      const found = finder(named, columns);
      // A time that never changes, or a column such as `Exported at`, is used only if nothing better is found.
      if (found === null) continue;
      const varies = found.parts.some(({ column }) => new Set(columns[column]).size > 1);
      if (varies && timeNamePenalty(named.names[found.parts[0]?.column ?? 0] ?? '') < 2) return found;
      fallback ??= found;
    }
    return (start && findElapsedTime(named, columns, style.mark, start, isChosen)) ?? fallback;
  };
  const plan = options.time === undefined ? find(layout, cells) : chosenPlan(layout, cells, options.time, find);
  if (plan === null) return null;
  const offsetOf = (column: number) =>
    offsetInText(`${layout.names[column]} ${layout.units[column] ?? ''}`) ?? offsetInLegend(legendOf(layout, column) ?? '');
  const ownStart = plan.start === start ? start : null;
  const offset = plan.parts.flatMap(({ column }) => offsetOf(column) ?? [])[0] ?? ownStart?.offset ?? null;
  const { order, otherOrder, unlikelyOrder = null, example } = orderOf(plan.parts, cells, isEuropean(style));
  const ordering = ownStart?.ambiguity ?? { order, otherOrder: otherOrder ?? unlikelyOrder, example };
  return { ...plan, ...ordering, offset, hasTightSpans: hasTightSpans(cells[plan.parts[0]?.column ?? 0] ?? []) };
}

/**
 * Returns whether cells such as `2024-01-30 08:00-09:00` are time spans, rather than times with a UTC offset.
 * An offset stays the same from row to row, while the end of a span changes with its start.
 */
function hasTightSpans(dates: readonly string[]): boolean {
  const spans = dates.map((cell) => tightSpan.exec(cell)).filter((span) => span !== null);
  const [starts = 0, ends = 0] = [1, 2].map((end) => new Set(spans.map((span) => span[end])).size);
  return ends > 2 || (ends === starts && (ends > 1 || spans.some(([, , end = '']) => !/^(0\d|1[01]):00$/.test(end))));
}

type Style = { readonly mark: DecimalMark; readonly delimiter: string };
type Columns = readonly (readonly string[])[];
/** The column of each part of a time, in the order in which the parts are read. */
type Parts = { readonly [Part in TimePart]?: number };
type Finder = (layout: Layout, cells: Columns) => TimePlan | null;

/**
 * Builds the plan for the time columns that the user chose. Tries the column names in the file first, then {@link standardNames}.
 * A chosen column is accepted even if many of its cells are not times.
 */
function chosenPlan(layout: Layout, cells: Columns, chosenNames: readonly string[], find: Finder): TimePlan {
  const chosen = chosenNames.map((name) => columnNamed(layout, name));
  const only = cells.map((column, position) => (chosen.includes(position) ? column : []));
  const renamed = standardNames.map((nameList) => layout.names.map((_, position) => nameList.split(' ')[chosen.indexOf(position)] ?? ''));
  for (const columns of [only, only.map((column) => column.filter(mayBeTime)), only.map((column) => column.map(plainDays))])
    for (const names of [layout.names, ...renamed]) {
      const plan = find({ ...layout, names, hasNames: true }, columns);
      if (plan?.parts.length === chosen.length) return plan;
    }
  throw noTimes(chosen.map((column) => layout.names[column] || String(column + 1)));
}

function planOf(columns: Parts, more: Partial<TimePlan> = {}): TimePlan {
  const parts = Object.entries(columns).map(([part, column]) => ({ column, part: part as TimePart }));
  return { parts, order: 'day-first', otherOrder: null, example: '', offset: null, decimals: 0, start: noStart, step: 1, ...more };
}

/** Finds a date column. The time of day may be in the same column or in others. */
function findDateColumn(layout: Layout, cells: Columns): TimePlan | null {
  const clocks = cells.flatMap((column, position) => (isClock(column, layout.names[position] ?? '') ? [position] : []));
  const candidates = cells.flatMap((dates, column) => {
    const name = layout.names[column] ?? '';
    if (!isDates(dates, name) && !changesOrder(dates)) return [];
    const clock = clocks.find((position) => Math.abs(position - column) === 1);
    const isTimed = hasClock(dates);
    const times = layout.sample.filter((row) => row[column]).map((row) => `${row[column]} ${isTimed ? '' : row[clock ?? -1]}`);
    return { column, name, isTimed: isTimed || clock !== undefined, rows: dates.length, distinct: new Set(times).size };
  });
  const date = likeliestTime(candidates);
  if (date === undefined) return null;
  const parts = { date, ...(hasClock(cells[date] ?? []) ? {} : clockParts(layout, cells, date)) };
  return planOf({ ...parts, ...trailingTimeParts(layout, cells, Object.values(parts).at(-1) ?? date) });
}

/**
 * Returns whether a column holds the rows' time of day. A value such as `12.30` is accepted only if the column has a name like "Time".
 * Columns of sunrise times or durations are never accepted.
 */
function isClock(cells: readonly string[], name: string): boolean {
  if (/sun|sonnen|duration|dauer|(?<![a-z])(max|min|peak)/i.test(name) || timeNamePenalty(name) > 2) return false;
  const isNamed = /^(time|zeit|uhrzeit|tijd|ora|hora|heure|klo)$/i.test(name);
  return mostly(cells, (cell) => scanner.time(cell) && (isNamed || !/^-?\d+\.\d+$/.test(cell)));
}

/** Finds the columns with the time of day. `date` is the index of the last column that holds a part of the date. */
function clockParts(layout: Layout, cells: Columns, date: number): Parts {
  const { names, hasNames } = layout;
  const find = (test: (column: readonly string[], name: string) => boolean, among = [date + 1, ...cells.keys()]) =>
    // Skip the date column, because a date such as `04.08.21` also looks like a time of day.
    among.find((position) => position !== date && test(cells[position] ?? [], names[position] ?? ''));
  const clock = find((column, name) => isClock(column, name) && (!isDurationName(name, names) || ordersRows(column, cells[date] ?? [])));
  if (clock !== undefined) return { clock };
  const hour = find((column, name) => isPart(column, name, 'hour'));
  if (hour !== undefined) return Object.fromEntries(consecutiveParts(layout, cells, hour, ['hour', 'minute', 'second']));
  const isLong = (cell: string) => /^[0-2]?\d([-_ ]?)[0-5]\d\1[0-5]\d$/.test(cell);
  const long = find((column, name) => /^(time|hhmmss|zeit)$/i.test(name) && mostly(column, isLong));
  if (long !== undefined) return { 'hour, minute and second': long };
  const fits = (column: readonly string[], name: string) =>
    hasNames ? hourMinuteName.test(name) : column.every(({ length }) => length === 4);
  const packed = find((column, name) => isHourMinute(column) && fits(column, name), [date + 1, date - 1]);
  return packed === undefined ? {} : { 'hour and minute': packed };
}

/** Whether the times rise within each date. If they do, the column serves as the time of day, even if it has a name such as `Elapsed`. */
function ordersRows(times: readonly string[], dates: readonly string[]): boolean {
  const clocks = times.map((cell) => (scanner.time(cell) ? scanner.clock + scanner.nanos / 1e9 : Number.NaN));
  const sameDay = [...dates.keys()].filter((row) => dates[row] === dates[row - 1]);
  return sameDay.length > 0 && sameDay.every((row) => (clocks[row] ?? 0) > (clocks[row - 1] ?? 0));
}

/** Checks whether the columns, starting at index `first`, contain `parts` in order. Returns the parts before the first mismatch. */
function consecutiveParts({ names, hasNames }: Layout, cells: Columns, first: number, parts: readonly TimePart[]): [TimePart, number][] {
  const end = parts.findIndex((part, step) => !isPart(cells[first + step] ?? [], names[first + step] ?? '', part, hasNames));
  return parts.slice(0, end < 0 ? parts.length : end).map((part, step) => [part, first + step]);
}

/** Whether a column holds a.m. and p.m. for the `times` beside it. Beside a 24-hour clock, such words name a shift. */
function isHalfOfDay(words: readonly string[], times: readonly string[], follows: boolean): boolean {
  if (words.length < times.length) return false;
  if (follows && mostly(words, (cell) => /^[ap]m$/i.test(cell))) return true;
  // Other short Latin words, such as `CH`, are more likely codes.
  const isWord = (cell: string) => halfOfDay(cell) !== null && !/^(?![ap]m)[a-z]{2,3}$/i.test(cell);
  return mostly(words, isWord) && times.every((cell) => /(?:^| )(?:0?\d|1[0-2]):[\d:.,]+$/.test(cell));
}

/** Looks for AM/PM beside the last time column, and for parts of a second or a zone in the column that follows it. */
function trailingTimeParts({ names }: Layout, cells: Columns, last: number): Parts {
  const column = cells[last + 1] ?? [];
  const name = names[last + 1] ?? '';
  const half = [last + 1, last - 1].find((beside) => isHalfOfDay(cells[beside] ?? [], cells[last] ?? [], beside > last));
  if (half !== undefined) return { 'half of the day': half };
  if (column.length < (cells[last]?.length ?? 0)) return {};
  const isMillisecond = /^(ms|msec|millitm|milli(second)?s?)$/i.test(name) && mostly(column, (cell) => /^\d{1,3}$/.test(cell));
  // A column called `ms` after a full timestamp may contain readings.
  // So treat the column as the timestamp's milliseconds only if several rows have the same timestamp.
  const times = cells[last] ?? [];
  if (isMillisecond && (mostly(times, (cell) => scanner.time(cell)) || new Set(times).size * 2 <= times.length))
    return { millisecond: last + 1 };
  if (isFractionOf(times, column, name, 1)) return { second: last + 1 };
  if (isFractionOf(times, column, name, 1000)) return { millisecond: last + 1 };
  const isZone = zoneName.test(name) && mostly(column, (cell) => scanner.time(`0:00:00 ${cell}`) && scanner.offset !== null);
  return isZone ? { zone: last + 1 } : {};
}

/** Returns whether any date includes a time of day. A time of 00:00 is ignored, because spreadsheets append it to plain dates. */
function hasClock(cells: readonly string[]): boolean {
  return cells.some((cell) => (scanner.date(cell, 'day-first') || scanner.date(cell, 'month-first')) && scanner.clock + scanner.nanos > 0);
}

/**
 * Returns whether nearly all cells are dates.
 * If the cells contain only digits, the column must also have no name, or a name that suggests a date.
 */
function isDates(cells: readonly string[], name: string): boolean {
  const isNamed = /^$|date|day|ymd|yyyy|datum|time|stamp|zeit|fecha|aaaa|дата|日|時|时|일|날짜/i.test(name);
  if (!isNamed && cells.every((cell) => /^\d+$/.test(cell))) return false;
  return (['day-first', 'month-first', 'year-first'] as const).some((order) => mostly(cells, (cell) => scanner.date(cell, order)));
}

/** Whether the cells are dates, some with the day first and some with the month first (changing-order.ts). */
function changesOrder(cells: readonly string[]): boolean {
  return mostly(cells, (cell) => (scanner.date(cell, 'day-first') || scanner.date(cell, 'month-first')) && scanner.isOrdered);
}

function mostly(cells: readonly string[], test: (cell: string) => boolean): boolean {
  return cells.length > 0 && cells.filter(test).length >= 0.9 * cells.length;
}

function isPart(cells: readonly string[], name: string, part: TimePart, isNamed = true): boolean {
  const [, pattern, least, greatest] = partNames.find(([candidate]) => candidate === part) as (typeof partNames)[number];
  const shape = part === 'second' && isNamed ? /^\d\d?([.,]\d+)?$/ : /^\d{1,4}$/;
  const fits = (value: number) => value >= least && value <= greatest;
  return (!isNamed || pattern.test(name)) && mostly(cells, (cell) => shape.test(cell) && fits(Number.parseInt(cell, 10)));
}

function isHourMinute(cells: readonly string[]): boolean {
  const isValid = (cell: string) => /^\d{1,4}$/.test(cell) && Number(cell) <= 2400 && Number(cell) % 100 < 60;
  return mostly(cells, isValid) && cells.some((cell) => Number(cell) > 59);
}

/** Finds a time that is split over neighbouring columns, such as year, month and day. */
function findSplitTime(layout: Layout, cells: Columns): TimePlan | null {
  const isNamed = layout.hasNames;
  const year = cells.findIndex((column, position) => isPart(column, layout.names[position] ?? '', 'year', isNamed));
  if (year < 0) return null;
  const next = cells[year + 1] ?? [];
  const isDayOfYear = mostly(next, (cell) => /^\d{1,3}$/.test(cell) && Number(cell) >= 1 && Number(cell) <= 366);
  if (isDayOfYear && !isNamed && next.some((cell) => Number(cell) > 12) && isHourMinute(cells[year + 2] ?? []))
    return planOf({ year, 'day of the year': year + 1, 'hour and minute': year + 2 });
  if (!isNamed) return unnamedParts(layout, cells, year);
  const [month = -1, day = -1] = (['month', 'day'] as const).map((part) =>
    cells.findIndex((column, position) => Math.abs(position - year) <= 3 && isPart(column, layout.names[position] ?? '', part)),
  );
  if (month >= 0 && day >= 0) return planOf({ year, month, day, ...clockParts(layout, cells, Math.max(year, month, day)) });
  if (isDayOfYear && dayOfYearName.test(layout.names[year + 1] ?? ''))
    return planOf({ year, 'day of the year': year + 1, ...clockParts(layout, cells, year + 1) });
  return month === year + 1 ? planOf({ year, month }) : null;
}

/**
 * For a file without a header, identifies the parts of a time by the order of their columns.
 * An extra column with the day of the year may stand between the year and the month. That column is skipped.
 */
function unnamedParts(layout: Layout, cells: Columns, year: number): TimePlan | null {
  const hasDayOfYear = layout.sample.every((row) => {
    const [full = 0, ofYear = 0, month = 0, day = 0] = row.slice(year).map(Number);
    return daysSince1970(full, month, day) === daysSince1970(full, 1, ofYear);
  });
  const parts = consecutiveParts(layout, cells, year + (hasDayOfYear ? 2 : 1), ['month', 'day', 'hour', 'minute', 'second']);
  // Later columns may be readings that only look like hours, minutes or seconds.
  // So once the earlier columns give every row a unique time, treat the next column with varying values as a reading.
  const countDistinct = (columns: number[]) => new Set(layout.sample.map((row) => columns.map((column) => row[column]).join())).size;
  const isUnique = (count: number) => countDistinct([year, ...parts.slice(0, count).map(([, column]) => column)]) === layout.sample.length;
  const end = parts.findIndex(([, column], index) => index > 1 && isUnique(index) && countDistinct([column]) > 1);
  return parts.length < 2 ? null : planOf({ year, ...Object.fromEntries(end < 0 ? parts : parts.slice(0, end)) });
}

/**
 * Detects the time in files of the University of Oregon's Solar Radiation Monitoring Laboratory (SRML).
 * In these files, the first column has the day of the year, and its header cell is the station number.
 * The second column has the time of day, and its header cell is the year.
 */
function findSrmlTime({ names: [station, year] }: Layout, [days = [], clocks = []]: Columns): TimePlan | null {
  const isSrml = /^\d{5} (19|20)\d\d$/.test(`${station} ${year}`) && isHourMinute(clocks) && mostly(days, (cell) => /^\d{1,3}$/.test(cell));
  return isSrml ? planOf({ 'day of the year': 0, 'hour and minute': 1 }, { start: newYear(Number(year)) }) : null;
}

function newYear(year: number): Moment {
  return { seconds: daysSince1970(year, 1, 1) * 86_400, nanos: 0 };
}

/** Finds epoch times or Excel dates in a column whose name suggests a time. */
function findEpochTime(layout: Layout, cells: Columns): TimePlan | null {
  const within = (position: number, least: number, end: number) =>
    mostly(cells[position] ?? [], (cell) => Number(cell.replace(',', '.')) >= least && Number(cell.replace(',', '.')) < end);
  const columns = [...layout.names.entries()].toSorted(([, left], [, right]) => timeNamePenalty(left) - timeNamePenalty(right));
  for (const [position, name] of columns) {
    const isUnnamedFirst = (name === '' && position === 0) || name === '(column 1)';
    if ((!timeName.test(name) && !isUnnamedFirst) || durationName.test(name)) continue;
    for (const [year, decimals] of epochs) {
      const start = newYear(year);
      const countAt = (later: number) => (newYear(later).seconds - start.seconds) * 10 ** decimals;
      if (within(position, countAt(year === 1970 ? 1990 : 2000), countAt(2060))) return planOf({ epoch: position }, { decimals, start });
    }
    if (isUnnamedFirst || /[[(_/ ](s|sec|ms|us|min|h)\b/.test(`${name} ${layout.units[position]}`) || !within(position, 25_569, 73_051))
      continue;
    const date = { 'days since 1900': position };
    if (!cells[position]?.every((cell) => /^\d+$/.test(cell))) return planOf(date);
    const hasFraction = /^(time|zeit|uhrzeit)$/i.test(layout.names[position + 1] ?? '') && within(position + 1, 0, 1);
    return planOf({ ...date, ...(hasFraction ? { 'fraction of the day': position + 1 } : clockParts(layout, cells, position)) });
  }
  return null;
}

/** Whether numbers begin near zero and rise, as those of `Test time (s)` do. Those of `Cycle time (s)` do not. */
function countsUp(cells: readonly string[], mark: DecimalMark): boolean {
  const values = cells.map((cell) => Number(cell.replace(mark, '.')));
  const [first = 0, second = 0] = values;
  const rises = values.every((value, row) => row === 0 || value >= (values[row - 1] as number));
  return values.length > 2 && first * 2 <= second && rises && new Set(values).size * 2 > values.length;
}

/**
 * Finds a column of elapsed time. If the column has no unit, it is read as seconds in two cases:
 * - The column's name implies seconds.
 * - The user chose the time column or entered a start time.
 */
function findElapsedTime({ names, units }: Layout, cells: Columns, mark: DecimalMark, start: Moment, isChosen: boolean): TimePlan | null {
  const isFirst = (position: number) => Number(position <= 1 && elapsedName.test(names[position] ?? ''));
  for (const [position, name] of [...names.entries()].toSorted(([left], [right]) => isFirst(right) - isFirst(left))) {
    const hasElapsedName = elapsedName.test(name) && (position <= 1 || isChosen);
    if (!hasElapsedName && !(timeName.test(name) && elapsedUnitOf(units[position] ?? '') && countsUp(cells[position] ?? [], mark)))
      continue;
    if (/^\W*(elapsed|rel|run)/i.test(name) && mostly(cells[position] ?? [], (cell) => secondsIn(cell, mark) !== ''))
      return planOf({ 'seconds since the start': position }, { start });
    const unit =
      units[position] ?? /[(_/ ](s|sec|ms|us|min|h)\)?$/.exec(name)?.[1] ?? (isChosen || /^(x_value|sec)/i.test(name) ? 's' : '');
    const count = elapsedUnitOf(unit);
    if (count !== undefined && mostly(cells[position] ?? [], (cell) => parseNumber(cell, mark) !== null))
      return planOf({ 'seconds since the start': position }, { start, ...count });
  }
  return null;
}
