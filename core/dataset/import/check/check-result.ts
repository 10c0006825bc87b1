/**
 * The one check after all guesses: compares what the import has made of a file with the file itself (docs/spec/import.md, "The check").
 * It only asks or notes. The assumed answer is always the result as it is, so the check changes no value, name, unit or time.
 * It uses the sample and the statistics of the last pass, and never reads the file again.
 */

import { type LocalizedText, say } from '../../../base/sentence.ts';
import { classOf } from '../columns/cell-class.ts';
import { markIn } from '../columns/quality.ts';
import { BOOKKEEPING } from '../columns/roles.ts';
import { countDistinct, labelIn } from '../columns/series.ts';
import { nameOf, optionName } from '../decisions.ts';
import { unusedHeaderQuestions } from '../layout/header-checks.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Plan, type Question, timeColumnsOf } from '../plan.ts';
import type { Pass, Recipe } from '../recipe.ts';
import { backwardStepQuestions } from '../time/backward-steps.ts';
import { missedTimeQuestions } from '../time/missed-times.ts';
import { missedUnitQuestions } from './missed-units.ts';

const REPEATS_MIN = 3;
const PAIRED_MAX = 6;

export function checkResult(recipe: Recipe, pass: Pass, options: ImportOptions, decisions: LocalizedText[]): Question[] {
  const { source, plan } = recipe;
  const missedTimes = missedTimeQuestions(recipe, options, decisions);
  return [
    ...(plan.layout.questions ?? []).filter(({ topic }) => topic[1] !== 'wider' || !addsOnlyTexts(pass, Number(topic[3]))),
    ...pass.notes.questions,
    ...(plan.layout.hasNames || options.headerLine !== undefined || source.header ? [] : unusedHeaderQuestions(plan.layout)),
    ...unusedColumnQuestions(recipe, options),
    ...skippedRowQuestions(plan, options),
    ...missedTimes,
    ...untimedRowQuestions(plan, pass, options),
    // Times repeat anyway while their time of day is missing.
    ...(missedTimes.length === 0 ? repeatedTimeQuestions(recipe, pass, options) : []),
    ...backwardStepQuestions(source, plan, pass, options),
    ...missedUnitQuestions(recipe, pass, options),
  ];
}

/** Whether rows beyond the sample fill the columns from `first` on, and only with texts such as remarks. */
function addsOnlyTexts({ notes, rows, columns }: Pass, first: number): boolean {
  return notes.shortRows < rows && columns.slice(first).every(({ numbers }) => numbers.count === 0);
}

/** A table with one row for each sensor and time imports only one column of values. Asks if another column seems to hold readings. */
function unusedColumnQuestions({ plan, columns }: Recipe, options: ImportOptions): Question[] {
  const { series, layout, qualities } = plan;
  if (series === null || series.values !== undefined || (options.sensor ?? options.value) !== undefined) return [];
  const used = [series.value, ...series.keys, ...qualities.map(({ column }) => column)];
  const names = columns
    .filter(({ position, name }) => !used.includes(position) && !BOOKKEEPING.test(name) && markIn(name) === null)
    .filter(({ kind, numbers, stated }) => kind === 'number' && !numbers.isConstant && (numbers.decimals > 0 || stated.length > 0))
    .map(({ name }) => name);
  if (names.length === 0) return [];
  const about = say`These columns seem to hold readings too: ${names.join(', ')}. Which columns should each sensor get?`;
  const all = { sensor: [], split: series.keys.map((column) => optionName(layout, column)) };
  const choices = [say`only "${nameOf(layout, series.value)}"`, say`all columns`];
  return [ask(['unused-columns', ...names], about, choices, [{ value: optionName(layout, series.value) }, all])];
}

/** Asks if the lines that were skipped as titles hold readings, as happens when a later header moves the time column. */
function skippedRowQuestions({ layout }: Plan, { headerLine, dataLine }: ImportOptions): Question[] {
  const isReading = (classes: string[]) => classes[0] !== 'text' && classes.includes('time') && classes.includes('number');
  const rows = layout.titles.filter(({ cells }) => isReading(cells.map(classOf)));
  if (rows.length < 2 || (headerLine ?? dataLine) !== undefined) return [];
  const about = say`Lines ${rows[0]?.line ?? 0} to ${rows.at(-1)?.line ?? 0} seem to hold readings, but stand above the table. How should they be read?`;
  const choices = [say`skip these lines`, say`all tables, joined by their times`];
  return [ask(['skipped-rows'], about, choices, [{ dataLine: layout.dataLine }, { table: 'all' }])];
}

/** Asks about rows without a time that are too short, such as remarks, or whose time is written in an unknown way. */
function untimedRowQuestions({ time, layout }: Plan, { rows, times, notes }: Pass, options: ImportOptions): Question[] {
  const count = Math.min(rows - times.count, notes.misdated - notes.redated + notes.shortRows);
  if (time === null || count < REPEATS_MIN || options.skipDamaged || options.time !== options.decided?.time) return [];
  const about = say`Number of rows without a valid time: ${count}. If their times are only written differently, enter the pattern, such as YYYY-MM-DD HH:mm:ss:SSS. How should these rows be read?`;
  const answers = [{ time: time.parts.map(({ column }) => optionName(layout, column)) }, { skipDamaged: true }];
  const areRemarks = notes.misdated - notes.redated <= notes.shortRows && !/\d\D\d/.test(notes.firstMisdated?.text ?? '');
  return [(areRemarks ? assume : ask)(['invalid-times'], about, [say`keep them without a time`, say`skip these lines`], answers)];
}

/** Asks if a series has the same time again and again, and a column tells those rows apart. Without such a column, a note is enough. */
function repeatedTimeQuestions({ source, plan, series, columns }: Recipe, pass: Pass, options: ImportOptions): Question[] {
  const isChosen = options.overlap === 'keep' || options.table === 'none' || options.clock === 'as-written';
  if (isChosen || source.questions?.some(({ topic }) => topic[0] === 'overlap') || (options.split ?? options.sensor)?.length === 0)
    return [];
  const timelines = (series.size > 0 ? [...series] : columns.map((column) => ['', column] as const)).map(([key, { name, numbers }]) => {
    const { count, repeated, stepsBack, hoursBack, reversals } = pass.series.get(key)?.times ?? pass.times;
    // Rows of one time may fill different columns. So count only the values that exceed the number of different times.
    const repeats = Math.min(repeated, numbers.count - (count - repeated));
    // Clocks go back at night when summer time ends.
    const isClockChange =
      stepsBack === 1 && hoursBack === 1 && ((reversals.first[0]?.to ?? 0) + (pass.offset ?? 0) * 60) % 86_400 < 4 * 3600;
    return { name, repeats: isClockChange ? 0 : repeats };
  });
  const example = timelines.find(({ repeats }) => repeats >= REPEATS_MIN);
  const splits = example === undefined ? [] : separatingColumns(plan);
  if (example === undefined || splits.length === 0) return [];
  const keys = plan.series?.keys.filter((column) => !source.keys?.includes(column)) ?? [];
  const about = say`"${example.name}" has the same time again and again (rows that repeat a time: ${example.repeats}). The rows may belong to several sensors, or their times may be too coarse. How should they be read?`;
  const choices = splits.map((more) => say`split them by "${more.map((column) => nameOf(plan.layout, column)).join(', ')}"`);
  const answers = splits.map((more) => ({ split: [...more, ...keys].map((column) => optionName(plan.layout, column)) }));
  // A table with one row for each sensor and time imports no other columns, so nothing would tell the mixed sensors apart.
  const isLost = plan.series !== null && plan.series.values === undefined;
  const kept: ImportOptions = plan.series === null ? { split: [] } : { overlap: 'keep' };
  return [(isLost ? ask : assume)(['repeated-times'], about, [say`keep all values in one series`, ...choices], [kept, ...answers])];
}

/** Returns the columns, or else the pairs of columns, that tell most rows of the sample with the same sensor and time apart. */
function separatingColumns({ layout: { sample, units }, time, series, labels, faint }: Plan): number[][] {
  const known = [...timeColumnsOf(time), ...(series?.keys ?? [])];
  const rows = [...new Map(sample.map((cells) => [cells.join('\n'), cells])).values()];
  const repeatsWith = (more: number[]) => rows.length - countDistinct(rows, [...known, ...more]);
  const before = repeatsWith([]);
  const sharing = [...Map.groupBy(rows, (cells) => labelIn(cells, { keys: known })).values()].filter(({ length }) => length > 1).flat();
  // The name of a sensor comes back at other times, but the number of a row or of a step does not.
  const recurs = (keys: number[]) => countDistinct(sharing, keys) * 2 <= sharing.length;
  const holdsReadings = (column: number) => !known.includes(column) && rows.some((cells) => classOf(cells[column] ?? '') === 'number');
  const leavesReadings = (more: number[]) => units.some((_, column) => !more.includes(column) && holdsReadings(column));
  const separates = (more: number[]) => repeatsWith(more) * 10 < before && recurs(more) && leavesReadings(more);
  const columns = [...labels.map(({ column }) => column), ...faint].filter((column) => !known.includes(column) && !units[column]);
  const singles = columns.map((column) => [column]).filter(separates);
  const pairs = columns.slice(0, PAIRED_MAX).flatMap((first, index, all) => all.slice(index + 1).map((second) => [first, second]));
  return singles.length > 0 ? singles : pairs.filter(separates);
}
