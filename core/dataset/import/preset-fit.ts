/**
 * Reads a file by the decisions of an earlier import (the option `decided`), and checks that the file still fits them.
 * Invariant: a decision is never forced on a file that contradicts it. Such a file is read as it is written, and each difference that
 * changes a name, a unit, a number or a time becomes a question with the topic `misfit`.
 */

import { isAppError } from '../../base/app-error.ts';
import { type LocalizedText, type Sentence, say, verbatim } from '../../base/sentence.ts';
import { titleList } from '../table/cut-plan.ts';
import { unitForPeople } from '../units/for-people.ts';
import { isSameUnit, unambiguousSpelling } from '../units/spelling.ts';
import { otherThan } from './columns/decimal-marks.ts';
import { markIn } from './columns/quality.ts';
import { choosableOf, isAmong } from './columns/renaming.ts';
import { fileUnitOf } from './columns/units.ts';
import { type Decided, type ImportOptions, withOptions } from './options.ts';
import { ask, type Question } from './plan.ts';
import { type DecidedColumn, describeColumns, isNearReadings, numberColumnsOf, orderedDate, overruledZoneOf } from './preset-options.ts';
import type { ColumnRecipe, Reading } from './recipe.ts';
import { optionNotApplicable } from './refusals.ts';
import { orderOf } from './time/date-order.ts';

type Name = keyof Decided;
type FoundColumn = ReturnType<typeof describeColumns>[number];

const seriesNames = ['sensor', 'value', 'split'] as const;
const tableNames = ['delimiter', 'sheet', 'table', 'sideBySide', 'shiftNames'] as const;
const layoutNames: readonly Name[] = [...tableNames, 'time', 'timePattern', 'offsetColumn', 'quality', ...seriesNames];

/** Calls `read` once, or up to three times for a file that does not fit. Passes on the errors of a reading without the decisions. */
export async function readFitting(options: ImportOptions, read: (options: ImportOptions) => Promise<Reading>): Promise<Reading> {
  const { decided: stored } = options;
  if (stored === undefined) return read(options);
  const expected = without(stored, overriddenBy(options));
  let decided = expected;
  let reading = await read(withDecisions(options, decided)).catch((error: unknown) => {
    if (!isAppError(error) || !layoutNames.some((name) => name in decided)) throw error;
  });
  if (reading === undefined || (decided.delimiter !== undefined && hasOtherLayout(reading, decided))) {
    decided = without(decided, layoutNames);
    reading = await read(withDecisions(options, decided));
  }
  if (options.needsStart && reading.time === null && options.time?.length !== 0)
    throw optionNotApplicable(say`Like the earlier file, this file needs a start time.`, say`Enter the start time of the first row.`);
  const contradicted = contradictedIn(reading, decided);
  const texts = textsWithNumbers(reading, decided);
  const stated = overruledZoneOf(reading.recipe);
  const zone = stated === stored.overruledZone || options.explicit?.includes('zone') ? undefined : stated;
  if (contradicted.length > 0 || texts.length > 0 || zone !== undefined) {
    decided = without(decided, contradicted);
    const kinds = Object.fromEntries(texts.map((id) => [id, 'text' as const]));
    reading = await read(withDecisions(withOptions({ kinds }, { ...options, ...(zone && { zone }) }), decided));
  }
  reading = { ...reading, decided };
  const misfits = [
    ...(zone ? [misfit(['zone', zone], say`The file gives the time zone ${zone}, but the earlier files had another one.`, { zone })] : []),
    ...notationMisfits(reading, expected),
    ...markMisfits(reading, expected, options),
    ...columnMisfits(reading, expected, options),
  ];
  return { ...reading, questions: [...misfits, ...reading.questions] };
}

function without(decided: Decided, names: readonly string[]): Decided {
  return Object.fromEntries(Object.entries(decided).filter(([name]) => !names.includes(name)));
}

/** Lists the decisions that the owner's options replace. Those about single codes and marks are merged instead. */
function overriddenBy({ codes: _codes, missing: _missing, ...options }: ImportOptions): string[] {
  return [
    ...Object.keys(options),
    ...(seriesNames.some((name) => name in options) ? seriesNames : []),
    ...(options.interval || options.timePattern ? ['time', 'dateOrder'] : []),
    ...(options.time ? ['timePattern'] : []),
  ];
}

function withDecisions(options: ImportOptions, decided: Decided): ImportOptions {
  // The encoding holds only for a file that is not Unicode, so the reader of texts takes it from `decided`.
  const {
    encoding: _encoding,
    otherMarkIn: _other,
    thousandsIn: _thousands,
    columns: _columns,
    overruledZone: _zone,
    ...settings
  } = decided;
  return withOptions(settings, { ...options, decided });
}

/** A wrong delimiter raises no error unless an option names a column. It then gives none of the expected columns. */
function hasOtherLayout(reading: Reading, { time, columns = [] }: Decided): boolean {
  const found = describeColumns(reading);
  return time === undefined && !columns.some((column) => found.some((other) => hasTitleOf(other, column)));
}

/** Returns the ids of the columns of texts that hold only numbers in this file, such as lot numbers. They stay texts. */
function textsWithNumbers(reading: Reading, { columns = [] }: Decided): string[] {
  const wasText = (found: FoundColumn) => {
    const same = columns.filter((column) => hasTitleOf(found, column));
    return same.length > 0 && same.every(({ kind }) => kind === 'text');
  };
  return describeColumns(reading).flatMap((found) => (found.kind === 'number' && wasText(found) ? found.recipe.id : []));
}

function contradictedIn(reading: Reading, decided: Decided): Name[] {
  const { recipe, questions } = reading;
  const { dateOrder, decimalMark, thousandsIn = [], missing = [], quality } = decided;
  const { layout, time } = recipe.plan;
  const names: Name[] = [];
  if (dateOrder !== undefined && time !== null) {
    const cells = layout.names.map((_, column) => layout.sample.map((row) => row[column]?.trim() ?? '').filter(Boolean));
    const shown = orderOf(time.parts, cells, dateOrder === 'day-first');
    const showsOther = shown.otherOrder === null && shown.example !== '' && shown.order !== dateOrder;
    if (showsOther || questions.some(({ topic }) => topic[0] === 'date-order')) names.push('dateOrder');
  }
  const hasOtherNumbers = numberColumnsOf(recipe).some(
    ({ name, mark, notation }) =>
      notation.clear[otherThan(mark)] > 0 ||
      (mark !== expectedMark(decided, name) && notation.opens + notation.clear[mark] > 0) ||
      (notation.open[otherThan(mark)] !== undefined && !thousandsIn.includes(name)),
  );
  if (decimalMark !== undefined && hasOtherNumbers) names.push('decimalMark');
  const mayBeReading = (value: number) =>
    choosableOf(recipe).some((column) => column.sentinels.has(value) && isNearReadings(value, column));
  if (missing.map(Number).some(mayBeReading)) names.push('missing');
  if (quality !== undefined && layout.names.some((name) => markIn(name) !== null && !quality.includes(name))) names.push('quality');
  return names;
}

function expectedMark({ decimalMark, otherMarkIn = [] }: Decided, column: string) {
  if (decimalMark === undefined || decimalMark === 'both') return undefined;
  return otherMarkIn.includes(column) ? otherThan(decimalMark) : decimalMark;
}

function misfit(subjects: readonly string[], about: Sentence, answer: ImportOptions = {}): Question {
  return ask(['misfit', ...subjects], about, [say`read the file as it is written`], [answer]);
}

/** A number such as `3,5` can be read in only one way, so another decimal mark matters only beside a number such as `3,125`. */
function notationMisfits({ recipe, questions }: Reading, decided: Decided): Question[] {
  const { plan } = recipe;
  const isAsked = (kind: string) => questions.some(({ topic }) => topic[0] === kind);
  const found: Question[] = [];
  const date = orderedDate(plan);
  const dateOrder = plan.time?.order;
  if (date && dateOrder && dateOrder !== (decided.dateOrder ?? dateOrder) && !isAsked('date-order')) {
    const about = say`In the date "${date}", day and month seem to be in a different order than in the earlier dates.`;
    found.push(misfit(['dates', dateOrder], about, { dateOrder }));
  }
  const column = numberColumnsOf(recipe).find(
    ({ name, mark, notation }) => notation.opens > 0 && mark !== (expectedMark(decided, name) ?? mark),
  );
  if (column !== undefined && !isAsked('decimal-mark')) {
    const { mark, notation } = column;
    const about = say`The number "${notation.open[mark] ?? notation.open[otherThan(mark)] ?? ''}" would be read with another decimal mark than the earlier numbers.`;
    found.push(misfit(['numbers', mark], about, { decimalMark: plan.mark }));
  }
  return found;
}

/** Asks about a mark for missing values that lies just beside the readings. Among the readings, it is a reading. */
function markMisfits({ recipe, decided }: Reading, { missing = [] }: Decided, options: ImportOptions): Question[] {
  const answered = [...(options.missing ?? []), ...(options.readings ?? []), ...(decided?.missing ?? [])];
  return missing.flatMap((mark) => {
    const isExtreme = ({ numbers: { level } }: ColumnRecipe) => [level?.least, level?.greatest].includes(Number(mark));
    const column = answered.includes(mark) ? undefined : choosableOf(recipe).find(isExtreme);
    if (column === undefined) return [];
    const about = say`In the earlier files, ${mark} stood for a missing value. In "${column.name}", it is near the readings. Is it a reading?`;
    return ask(['misfit', 'missing', mark], about, [say`a reading`, say`missing`], [{ readings: [mark] }, { missing: [mark] }]);
  });
}

function hasTitleOf(found: FoundColumn, { title }: DecidedColumn): boolean {
  return found.title === title || found.recipe.title === title;
}

/** Further columns fit, and so do sensors that come and go. */
function columnMisfits(reading: Reading, decided: Decided, options: ImportOptions): Question[] {
  const { columns, time } = decided;
  if (columns === undefined) return [];
  const found = describeColumns(reading);
  const pairs = columns.map((column) => ({ column, same: found.filter((other) => hasTitleOf(other, column)) }));
  const isTime = (title: string) => reading.columns.some(({ name, kind }) => name === title && kind === 'time');
  const absent = pairs.filter(({ column, same }) => same.length === 0 && !isTime(column.title)).map(({ column }) => column.title);
  const hasSameSensors = reading.series.length > 0 && (absent.length < columns.length || seriesNames.some((name) => name in decided));
  const lacking = [
    ...(time ?? []).filter((name) => !reading.time?.columns.includes(name) && !name.startsWith('(column ')),
    ...(hasSameSensors ? [] : absent),
  ];
  const names = titleList([...(reading.time?.columns ?? []), ...found.map(({ title }) => title)]);
  const about = lacking.every((name) => time?.includes(name) && reading.header.includes(name))
    ? say`The times in ${titleList(lacking)} are not written as in the earlier files. Check the order of day and month.`
    : say`The earlier files had ${titleList(lacking)}, but this file has the columns ${names}.`;
  const isChosen = (chosen: object = {}, { recipe }: FoundColumn) =>
    isAmong(Object.keys(chosen), recipe) || String(recipe.position + 1) in chosen;
  const changes = pairs.flatMap(({ column, same }) => {
    const [first] = same;
    if (first === undefined || column.kind === undefined || same.some((other) => isAlike(other, column))) return [];
    if (first.kind !== column.kind) return first.kind === 'text' && !isChosen(options.kinds, first) ? kindMisfit(first) : [];
    return isChosen(options.units, first) ? [] : unitMisfit(first, column.unit);
  });
  return lacking.length > 0 ? [misfit(['header', ...lacking], about), ...changes] : changes;
}

function isAlike(found: FoundColumn, { kind, unit }: DecidedColumn): boolean {
  const hasUnit = isSameUnit(found.unit, unit) || unitForPeople(found.unit) === unitForPeople(unit);
  return found.kind === undefined || (found.kind === kind && hasUnit);
}

function kindMisfit({ title, recipe }: FoundColumn): Question {
  const about = say`The column "${title}" holds texts, but it held numbers in the earlier files. How should it be read?`;
  const answers = (['text', 'number'] as const).map((kind) => ({ kinds: { [recipe.id]: kind } }));
  return ask(['misfit', 'kind', title], about, [say`as text`, say`as numbers, with gaps for the texts`], answers);
}

function unitMisfit({ title, unit, recipe }: FoundColumn, earlier: string): Question {
  const units = [recipe.unit ?? '', earlier && unambiguousSpelling(earlier, title)];
  const choices: LocalizedText[] = units.map((each) => (each === '' ? say`no unit` : verbatim(each)));
  const [now = '', before = ''] = choices;
  const about = say`The column "${title}" has ${now}, but it had ${before} in the earlier files. In which unit are the numbers?`;
  const answers = units.map((each) => ({ units: { [recipe.id]: { unit: each, insteadOf: fileUnitOf(recipe) } } }));
  return ask(['misfit', 'unit', title, unit], about, choices, answers);
}
