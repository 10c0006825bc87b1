/** Which columns hold the time of a row. */
import type { DecimalMark } from '../decimal.ts';
import type { ReadingAnswers } from './answers.ts';
import { isMissingMark, timeName } from './cell-class.ts';
import { columnNamed, type Layout, legendOf } from './layout.ts';
import { parseNumber } from './numbers.ts';
import { noTimes, nothingCounts } from './refusals.ts';
import { startOf } from './start-time.ts';
import { type DateOrder, daysSince1970, type Moment, offsetInText, TimeScanner } from './times.ts';
import { ucumOf } from './units.ts';

/** What a cell adds to the time of its row. */
export type TimePart =
  | 'date'
  | 'clock'
  | 'year'
  | 'month'
  | 'day'
  | 'day of the year'
  | 'hour'
  | 'minute'
  | 'second'
  | 'millisecond'
  | 'half of the day'
  | 'zone'
  | 'hour and minute'
  | 'hour, minute and second'
  | 'seconds since the start'
  | 'seconds since 1970'
  | 'days since 1900';

/** How the time of a row is read. */
export interface TimePlan {
  readonly parts: readonly { readonly column: number; readonly part: TimePart }[];
  readonly order: DateOrder;
  /** The order that is just as possible, if nothing settles it. */
  readonly otherOrder: DateOrder | null;
  /** A date that shows the order, or leaves it open. */
  readonly example: string;
  /** Minutes east of UTC, or null if neither names nor titles say it. */
  readonly offset: number | null;
  /** For seconds since 1970: 3 if they are written in milliseconds, 6 and 9 for finer ones. */
  readonly decimals: number;
  /** For seconds since a start. */
  readonly start: Moment;
  /** 60 if minutes are counted in place of seconds. */
  readonly step: number;
}

const scanner = new TimeScanner();
const noStart: Moment = { seconds: 0, nanos: 0 };
const partNames: readonly (readonly [TimePart, RegExp, number, number])[] = [
  ['year', /^(yy|yyyy|yr|year|jahr|jaar|année|annee|año|anno)$/i, 1900, 2200],
  ['month', /^(mm|mo|mon|month|monat|maand|mois|mes|mese)$/i, 1, 12],
  ['day', /^(dd|dy|day|tag|dag|jour|día|dia|giorno)$/i, 1, 31],
  ['hour', /^(hh|hr|hour|hours|stunde|uur|heure|hora|ora)$/i, 0, 24],
  ['minute', /^(mm|mn|mi|min|minute|minutes)$/i, 0, 59],
  ['second', /^(ss|sc|sec|second|seconds|sekunde)$/i, 0, 60],
];
const dayOfYearName = /^(doy|jday|jd|julian.*|yday|yearday|day.?of.?(the.?)?year|day)$/i;
const hourMinuteName = /^(hhmm|time|hour.?minute|hrmn|zeit|[a-z]+_time|[ecmp]st|utc)$/i;
const elapsedName = /^(elapsed|rel(ative)?\b|(run.?)?time|zeit|t ?[[(]|sec(ond)?s\b|x_value)/i;
/** By the unit of a column that counts from a start. */
const counts = new Map([
  ['s', {}],
  ['ms', { decimals: 3 }],
  ['us', { decimals: 6 }],
  ['min', { step: 60 }],
  ['h', { step: 3600 }],
  ['d', { step: 86_400 }],
]);
/** What columns may be if somebody says that they make the time. */
const usualNames = [
  'time',
  'date time',
  'date hour minute second',
  'year month day hour minute second',
  'day month year hour minute second',
  'year doy hhmm',
  'year doy hour',
];

function filledCells({ sample, width }: Layout): readonly (readonly string[])[] {
  return Array.from({ length: width }, (_, column) =>
    sample.map((row) => row[column] ?? '').filter((cell) => cell !== '' && !isMissingMark(cell)),
  );
}

/** Other columns of dates, such as the time at which a row was written. */
export function datesBeside(layout: Layout, main: TimePlan | null, mark: DecimalMark, delimiter: string): readonly TimePlan[] {
  const cells = filledCells(layout);
  return cells.flatMap((column, position) => {
    if (main?.parts.some((part) => part.column === position) || !isDates(column, layout.names[position] ?? '')) return [];
    const plan = planOf([[position, 'date']]);
    return [
      { ...orderOf(plan.parts, cells, mark === ',' || delimiter === ';'), ...plan, offset: offsetInText(layout.names[position] ?? '') },
    ];
  });
}

/** Finds the time of the rows, or null if the table has none. Errors: AppError `DATASET_NO_COLUMN`, `DATASET_ANSWER_UNFIT`. */
export function timePlanOf(layout: Layout, mark: DecimalMark, delimiter: string, answers: ReadingAnswers): TimePlan | null {
  if (answers.time?.length === 0) return null;
  const cells = filledCells(layout);
  const start = startOf(layout, answers, mark === ',' || delimiter === ';');
  const find: Finder = (named, columns) => {
    const own = answers.start === undefined ? (dated(named, columns) ?? inParts(named, columns) ?? counted(named, columns, mark)) : null;
    return own ?? (start && sinceStart(named, columns, mark, start, answers.start !== undefined || answers.time !== undefined));
  };
  const plan = answers.time === undefined ? find(layout, cells) : toldPlan(layout, cells, answers.time, find);
  if (plan === null && answers.start !== undefined) throw nothingCounts();
  if (plan === null) return null;
  const offset = plan.parts
    .map(({ column }) => offsetInText(layout.names[column] ?? '') ?? offsetInText(legendOf(layout, column) ?? ''))
    .find((found) => found !== null);
  return {
    ...orderOf(plan.parts, cells, mark === ',' || delimiter === ';'),
    ...plan,
    offset: offset ?? (plan.start === start ? start.offset : null),
  };
}

type PartialPlan = Pick<TimePlan, 'parts' | 'decimals' | 'start' | 'step'>;
type Columns = readonly (readonly string[])[];
type Parts = readonly (readonly [number, TimePart])[];
type Finder = (layout: Layout, cells: Columns) => PartialPlan | null;

/** Tries the columns with their own names, and then with usual ones. */
function toldPlan(layout: Layout, cells: Columns, told: readonly string[], find: Finder): PartialPlan {
  const chosen = told.map((name) => columnNamed(layout, name));
  const only = cells.map((column, position) => (chosen.includes(position) ? column : []));
  const renamed = usualNames.map((usual) => layout.names.map((_, position) => usual.split(' ')[chosen.indexOf(position)] ?? ''));
  for (const names of [layout.names, ...renamed]) {
    const plan = find({ ...layout, names, hasNames: true }, only);
    if (plan?.parts.length === chosen.length) return plan;
  }
  throw noTimes(chosen.map((column) => layout.names[column] || String(column + 1)));
}

function planOf(parts: Parts, more: Partial<PartialPlan> = {}): PartialPlan {
  return { decimals: 0, start: noStart, step: 1, ...more, parts: parts.map(([column, part]) => ({ column, part })) };
}

/** A column of dates, with its times of day or with another column that has them. */
function dated(layout: Layout, cells: Columns): PartialPlan | null {
  const dates = cells.flatMap((column, position) => (isDates(column, layout.names[position] ?? '') ? [position] : []));
  // A period that all rows share, such as `_start`, is not their time.
  const candidates = [...dates.filter((position) => new Set(cells[position]).size > 1), ...dates];
  const [first] = candidates;
  if (first === undefined) return null;
  const clocks = cells.flatMap((column, position) => (isClock(column, layout.names[position] ?? '') ? [position] : []));
  const date =
    candidates.find((position) => hasClock(cells[position] ?? []) || clocks.some((clock) => Math.abs(position - clock) === 1)) ?? first;
  const parts: Parts = [[date, 'date'], ...(hasClock(cells[date] ?? []) ? [] : clockParts(layout, cells, date))];
  return planOf([...parts, ...additions(layout, cells, parts.at(-1)?.[0] ?? date)]);
}

/** `12.30` is a time of day only below a name that says so. A sunrise or a duration is not the time of its row. */
function isClock(cells: readonly string[], name: string): boolean {
  if (/sun|sonnen|duration|dauer|(?<![a-z])(max|min|peak)/i.test(name)) return false;
  const isNamed = /^(time|zeit|uhrzeit|tijd|ora|hora|heure|klo)$/i.test(name);
  return mostly(cells, (cell) => scanner.time(cell) && (isNamed || !/^-?\d+\.\d+$/.test(cell)));
}

/** The columns with the time of day, for a date that ends in the column `date`. */
function clockParts({ names, hasNames }: Layout, cells: Columns, date: number): Parts {
  const find = (test: (column: readonly string[], name: string) => boolean, among = [date + 1, ...cells.keys()]) =>
    among.find((position) => test(cells[position] ?? [], names[position] ?? ''));
  const clock = find(isClock);
  if (clock !== undefined) return [[clock, 'clock']];
  const hour = find((column, name) => isPart(column, name, 'hour'));
  if (hour !== undefined) return following({ names, hasNames }, cells, hour, ['hour', 'minute', 'second']);
  const long = find(
    (column, name) => /^(time|hhmmss|zeit)$/i.test(name) && mostly(column, (cell) => /^[0-2]?\d[0-5]\d[0-5]\d$/.test(cell)),
  );
  if (long !== undefined) return [[long, 'hour, minute and second']];
  const packed = find(
    (column, name) => isHourMinute(column) && (hasNames ? hourMinuteName.test(name) : column.every(({ length }) => length === 4)),
    [date + 1, date - 1],
  );
  return packed === undefined ? [] : [[packed, 'hour and minute']];
}

/** As many of these parts as stand side by side from a column on. */
function following(
  { names, hasNames }: Pick<Layout, 'names' | 'hasNames'>,
  cells: Columns,
  first: number,
  parts: readonly TimePart[],
): Parts {
  const end = parts.findIndex((part, step) => !isPart(cells[first + step] ?? [], names[first + step] ?? '', part, hasNames));
  return parts.slice(0, end < 0 ? parts.length : end).map((part, step) => [first + step, part]);
}

/** What the column behind a time adds to it. */
function additions({ names }: Layout, cells: Columns, last: number): Parts {
  const [column = [], name = ''] = [cells[last + 1], names[last + 1]];
  if (column.length < (cells[last]?.length ?? 0)) return [];
  if (mostly(column, (cell) => /^[ap]m$/i.test(cell))) return [[last + 1, 'half of the day']];
  const isMillisecond = /^(ms|msec|millitm|milli(second)?s?)$/i.test(name) && mostly(column, (cell) => /^\d{1,3}$/.test(cell));
  if (isMillisecond && mostly(cells[last] ?? [], (cell) => scanner.time(cell))) return [[last + 1, 'millisecond']];
  const isZone = /^(tz|tz_cd)$/i.test(name) && mostly(column, (cell) => scanner.time(`0:00 ${cell}`) && scanner.offset !== null);
  return isZone ? [[last + 1, 'zone']] : [];
}

/** Spreadsheets write midnight behind a date that has no time of day. */
function hasClock(cells: readonly string[]): boolean {
  return cells.some((cell) => (scanner.date(cell, 'day-first') || scanner.date(cell, 'month-first')) && scanner.clock + scanner.nanos > 0);
}

/** Whether nearly all cells are dates. Numbers of eight digits are no dates below a name that says something else. */
function isDates(cells: readonly string[], name: string): boolean {
  if (cells.every((cell) => /^\d+$/.test(cell)) && !/^$|date|day|ymd|yyyy|datum|time|stamp|zeit|fecha|aaaa/i.test(name)) return false;
  return (['day-first', 'month-first', 'year-first'] as const).some((order) => mostly(cells, (cell) => scanner.date(cell, order)));
}

function mostly(cells: readonly string[], test: (cell: string) => boolean): boolean {
  return cells.length > 0 && cells.filter(test).length >= 0.9 * cells.length;
}

function isPart(cells: readonly string[], name: string, part: TimePart, isNamed = true): boolean {
  const [, pattern, least, greatest] = partNames.find(([candidate]) => candidate === part) as (typeof partNames)[number];
  return (
    (!isNamed || pattern.test(name)) && mostly(cells, (cell) => /^\d{1,4}$/.test(cell) && Number(cell) >= least && Number(cell) <= greatest)
  );
}

function isHourMinute(cells: readonly string[]): boolean {
  return (
    mostly(cells, (cell) => /^\d{1,4}$/.test(cell) && Number(cell) <= 2400 && Number(cell) % 100 < 60) &&
    cells.some((cell) => Number(cell) > 59)
  );
}

/** Year, month, day and so on in neighbouring columns, or year, day of the year, and hour and minute. */
function inParts(layout: Layout, cells: Columns): PartialPlan | null {
  const isNamed = layout.hasNames;
  const year = cells.findIndex((column, position) => isPart(column, layout.names[position] ?? '', 'year', isNamed));
  if (year < 0) return null;
  const at = (step: number) => [cells[year + step] ?? [], layout.names[year + step] ?? ''] as const;
  const [next, nextName] = at(1);
  const isDayOfYear = mostly(next, (cell) => /^\d{1,3}$/.test(cell) && Number(cell) >= 1 && Number(cell) <= 366);
  if (isDayOfYear && !isNamed && next.some((cell) => Number(cell) > 12) && isHourMinute(at(2)[0]))
    return planOf([
      [year, 'year'],
      [year + 1, 'day of the year'],
      [year + 2, 'hour and minute'],
    ]);
  if (!isNamed) return unnamedParts(layout, cells, year);
  const [month = -1, day = -1] = (['month', 'day'] as const).map((part) =>
    cells.findIndex((column, position) => Math.abs(position - year) <= 3 && isPart(column, layout.names[position] ?? '', part)),
  );
  if (month >= 0 && day >= 0)
    return planOf([[year, 'year'], [month, 'month'], [day, 'day'], ...clockParts(layout, cells, Math.max(year, month, day))]);
  if (isDayOfYear && dayOfYearName.test(nextName))
    return planOf([[year, 'year'], [year + 1, 'day of the year'], ...clockParts(layout, cells, year + 1)]);
  return month === year + 1
    ? planOf([
        [year, 'year'],
        [month, 'month'],
      ])
    : null;
}

/** Without names only the order tells the parts. The day of the year may stand before the month. */
function unnamedParts(layout: Layout, cells: Columns, year: number): PartialPlan | null {
  const hasDayOfYear = layout.sample.every((row) => {
    const [full = 0, ofYear = 0, month = 0, day = 0] = row.slice(year).map(Number);
    return daysSince1970(full, month, day) === daysSince1970(full, 1, ofYear);
  });
  const parts = following(layout, cells, year + (hasDayOfYear ? 2 : 1), ['month', 'day', 'hour', 'minute', 'second']);
  // Once the rows have different times, a column that varies is a reading.
  const different = (some: Parts) => new Set(layout.sample.map((row) => some.map(([column]) => row[column]).join())).size;
  const end = parts.findIndex(
    (part, place) => place > 1 && different([[year, 'year'], ...parts.slice(0, place)]) === layout.sample.length && different([part]) > 1,
  );
  return parts.length < 2 ? null : planOf([[year, 'year'], ...(end < 0 ? parts : parts.slice(0, end))]);
}

/** Seconds since 1970, or the days of a spreadsheet, below a name that speaks of time. */
function counted(layout: Layout, cells: Columns, mark: DecimalMark): PartialPlan | null {
  for (const [position, column] of cells.entries()) {
    const name = layout.names[position] ?? '';
    if (!timeName.test(name) && !(!layout.hasNames && position === 0)) continue;
    const numbers = column.map((cell) => Number(mark === ',' ? cell.replace(',', '.') : cell));
    const within = (least: number, greatest: number) => numbers.length > 0 && numbers.every((value) => value >= least && value < greatest);
    for (const decimals of [0, 3, 6, 9]) {
      // 1990 to 2100
      if (within(631_152_000 * 10 ** decimals, 4_102_444_800 * 10 ** decimals))
        return planOf([[position, 'seconds since 1970']], { decimals });
    }
    if (layout.hasNames && within(25_569, 73_051)) return planOf([[position, 'days since 1900']]);
  }
  return null;
}

/** A column that counts from a start. One without a unit counts seconds only if somebody says so. */
function sinceStart({ names, units }: Layout, cells: Columns, mark: DecimalMark, start: Moment, isTold: boolean): PartialPlan | null {
  for (const [position, name] of names.entries()) {
    if (!elapsedName.test(name) || (position > 1 && !isTold)) continue;
    const unit = units[position] ?? /[(_/ ](s|sec|ms|us|min|h)\)?$/.exec(name)?.[1] ?? (isTold || /^(x_value|sec)/i.test(name) ? 's' : '');
    const count = counts.get(ucumOf(unit) ?? '');
    if (count !== undefined && mostly(cells[position] ?? [], (cell) => parseNumber(cell, mark) !== null))
      return planOf([[position, 'seconds since the start']], { start, ...count });
  }
  return null;
}

/** Settles the order of day and month by all dates of the sample. */
function orderOf(parts: PartialPlan['parts'], cells: Columns, isEuropean: boolean): Pick<TimePlan, 'order' | 'otherOrder' | 'example'> {
  const dates = cells[parts.find(({ part }) => part === 'date')?.column ?? -1] ?? [];
  const orders = (['day-first', 'month-first', 'year-first'] as const).map((order) => {
    let read = 0;
    let moved = 0;
    let last: number | null = null;
    let isOrdered = false;
    let settling = '';
    for (const date of dates) {
      if (!scanner.date(date, order)) continue;
      read++;
      isOrdered ||= scanner.isOrdered;
      if (last !== null) moved += Math.abs(scanner.days - last);
      last = scanner.days;
      if (settling === '' && !scanner.date(date, order === 'day-first' ? 'month-first' : 'day-first')) settling = date;
    }
    return { order, read, moved, isOrdered, settling };
  });
  const most = Math.max(...orders.map(({ read }) => read));
  const open = orders.filter(({ read }) => read === most).toSorted((left, right) => left.moved - right.moved);
  const [best, second] = open as [(typeof orders)[number], ...typeof orders];
  if (second === undefined || !best.isOrdered) return { order: best.order, otherOrder: null, example: best.settling };
  const example = dates[0] as string;
  // Dates with points are written day first, and rows a few steps apart do not jump by months.
  if (example.includes('.') && open.some(({ order }) => order === 'day-first')) return { order: 'day-first', otherOrder: null, example };
  // The first days of the months look like the first days of January.
  const monthly = open.find(({ order }) =>
    dates.every((date) => scanner.date(date, order) && scanner.clock === 0 && new Date(scanner.days * 86_400_000).getUTCDate() === 1),
  );
  if (monthly !== undefined && best.moved > 0) {
    const { order } = new Set(dates).size >= 12 ? monthly : best;
    return { order, otherOrder: order === best.order ? second.order : best.order, example };
  }
  if (best.moved > 0 && second.moved > 15 * best.moved) return { order: best.order, otherOrder: null, example };
  const likely = isEuropean ? 'day-first' : 'month-first';
  const order = open.some((candidate) => candidate.order === likely) ? likely : best.order;
  return { order, otherOrder: open.find((candidate) => candidate.order !== order)?.order ?? null, example };
}
