/**
 * Applies the options with which an owner corrects how a file is read: a pattern for the time, the skipping of damaged lines, and a
 * sampling interval. Each rewrites the file's rows, so the later steps of the import need not know about it.
 */

import { say } from '../../base/sentence.ts';
import { classOf } from './columns/cell-class.ts';
import { columnId, layoutDecisions, layoutQuestions, nameOf } from './decisions.ts';
import { withFactors } from './layout/factors.ts';
import { columnNamed, isTotal, layoutOf } from './layout/layout.ts';
import { chosenTables, tablesIn } from './layout/tables.ts';
import { likelyStartOf, startOf } from './layout/titles.ts';
import type { ImportOptions } from './options.ts';
import type { RowSource } from './plan.ts';
import { optionNotApplicable } from './refusals.ts';
import { type RowFunction, reported, rewritten, withHeader } from './rows/rewritten.ts';
import { isHeader } from './rows/rows.ts';
import { ShortRows } from './rows/short-rows.ts';
import { compactTimesIn, hasCompact } from './time/compact-times.ts';
import { intervalOf, patternReader, UNIX_PATTERN } from './time/patterns.ts';

const LINES_NAMED = 10;

/** @throws AppError `DATASET_ANSWER_UNFIT` if a correction does not fit the file */
export async function corrected(source: RowSource, options: ImportOptions): Promise<RowSource> {
  const whole = await withoutDamagedLines(withTimePattern(withCompactTimes(source, options), options), options);
  if (options.interval === undefined) return withFactors(whole, options);
  const untimed = { ...options, time: [] };
  const scaled = withFactors(whole, untimed);
  return withSampleTimes(await chosenTables(scaled, untimed), options);
}

/** Applies the suggested pattern to times such as `2602160600`, unless the owner has said how to get the times. */
function withCompactTimes(source: RowSource, options: ImportOptions): RowSource {
  const isChosen = (options.timePattern ?? options.start ?? options.interval) !== undefined;
  if (isChosen || !source.first.some(({ cells }) => hasCompact(cells))) return source;
  const found = compactTimesIn(layoutOf(source, options), options);
  if (found === null) return source;
  return withTimePattern(reported(source, [], [found.question]), {
    ...options,
    timePattern: found.pattern,
    time: found.columns.map(columnId),
  });
}

/** The pattern applies to the column, or the pair of a date and a time of day, that it fits most often. */
function withTimePattern(source: RowSource, options: ImportOptions): RowSource {
  const { timePattern } = options;
  if (timePattern === undefined || timePattern === UNIX_PATTERN) return source;
  const layout = layoutOf(source, options);
  const read = patternReader(timePattern);
  const readIn = (cells: readonly string[], columns: readonly number[]) => read(columns.map((column) => cells[column]?.trim()).join(' '));
  const chosen = options.time?.map((name) => columnNamed(layout, name)) ?? [...layout.names.keys()];
  const candidates = chosen.flatMap((column, index) => [[column], chosen.slice(index, index + 2)]);
  const fits = candidates.map((each) => layout.sample.filter((cells) => (readIn(cells, each)?.length ?? 0) >= each.length).length);
  const columns = candidates[fits.indexOf(Math.max(1, ...fits))];
  if (columns === undefined) throw optionNotApplicable(say`No column has times in the pattern ${timePattern}.`);
  const names = columns.map((column) => nameOf(layout, column)).join(', ');
  return rewritten(source, layout.dataLine, [say`The times in "${names}" are read with the pattern ${timePattern}.`], () => (cells) => {
    const parts = readIn(cells, columns);
    return cells.map((cell, column) => {
      if (!columns.includes(column)) return cell;
      // The question mark makes a time of another form invalid. Otherwise it would be read by a guess, against the owner's pattern.
      if (parts === null) return classOf(cell.trim()) === 'time' ? `${cell} (?)` : cell;
      return columns.length === 1 ? parts.join(' ') : (parts[columns.indexOf(column)] as string);
    });
  });
}

const hasNul = (cells: readonly string[]) => cells.some((cell) => cell.includes('\0'));
const isRemark = (cells: readonly string[]) => isTotal(cells) || cells[0]?.startsWith('#');

/** Lines with NUL bytes other than padding are always skipped. A skipped line becomes one empty cell, which still counts as a sample. */
async function withoutDamagedLines(source: RowSource, options: ImportOptions): Promise<RowSource> {
  if (!source.hasNuls && !options.skipDamaged) return source;
  const isDamaged = options.skipDamaged ? await damageTest(source, options) : hasNul;
  const lines: number[] = [];
  let count = 0;
  await source.rows((cells, line) => {
    if (isDamaged(cells, line) && count++ < LINES_NAMED) lines.push(line);
  });
  const note = say`Number of damaged lines that are skipped: ${count}. Line numbers: ${lines.join(', ') + (count > LINES_NAMED ? ', …' : '')}.`;
  return count === 0 ? source : rewritten(source, 0, [note], () => (cells, line) => (isDamaged(cells, line) ? [''] : cells));
}

/** A row is damaged if it has too few or too many cells, or an invalid time. Headers, remarks and totals are not damaged. */
async function damageTest(source: RowSource, options: ImportOptions): Promise<RowFunction<boolean>> {
  const { dataLine, sample, width, names } = layoutOf(source, options);
  const usual = sample.toSorted((left, right) => left.length - right.length)[sample.length >> 1] ?? [];
  const time = usual.findIndex((cell) => classOf(cell) === 'time');
  const found = await tablesIn(source, options);
  const tables =
    found.length < 2
      ? [{ top: 0, dataLine, least: usual.length, most: width, time }]
      : found.map(({ top, dataLine, firstRow: { length } }) => ({ top, dataLine, least: length, most: length, time: -1 }));
  return (cells, line) => {
    if (hasNul(cells)) return true;
    const table = tables.findLast(({ top }) => top <= line);
    const filled = cells.findLastIndex((cell) => cell.trim() !== '') + 1;
    if (table === undefined || line < table.dataLine || filled === 0) return false;
    const isWhole = cells.length >= table.least && filled <= table.most && /time|empty/.test(classOf(cells[table.time]?.trim() ?? ''));
    return !isWhole && !isRemark(cells) && cells[0]?.trim() !== names[0];
  };
}

/** Adds a last column with the time that has elapsed since the start. */
function withSampleTimes(source: RowSource, options: ImportOptions): RowSource {
  const step = intervalOf(options.interval ?? '');
  if (step === null) return source;
  if (options.time?.length) throw optionNotApplicable(say`Both a time column and a sampling interval are chosen.`);
  const layout = layoutOf(source, options);
  const { width, names, units, titles, dataLine } = layout;
  if ((startOf(layout, options, false) ?? likelyStartOf(layout, options, false)) === null)
    throw optionNotApplicable(say`A sampling interval is set, but no start time.`, say`Enter the start time of the first row.`);
  const decisions = [...layoutDecisions(layout), say`The rows are taken to be ${options.interval ?? ''} apart, without gaps.`];
  const usual = layout.sample[0]?.length ?? width;
  const shortRowsOf = () => new ShortRows(source, { layout, mark: '.', time: null, rivals: [], shortRows: options.shortRows });
  let shortRows = shortRowsOf();
  const timed = rewritten({ ...source, last: [] }, dataLine, decisions, () => {
    let samples = 0n;
    shortRows = shortRowsOf();
    return (cells, line) => {
      // A row such as `OVER,OVER` is a sample, but a repeated header or a shorter line of text is not.
      const isText = classOf(cells[0]?.trim() ?? '') === 'text' && (cells.length < usual || isHeader(cells, layout));
      if (cells.length === 0 || isText || isRemark(cells)) return cells;
      const nanos = (samples++ * step.nanos) / step.divisor;
      const elapsed = nanos % 1000n === 0n ? String(nanos / 1000n) : `${nanos}e-3`;
      const arranged = shortRows.arrange(cells, line) ?? [];
      return [...Array.from({ length: width }, (_, column) => arranged[column] ?? ''), elapsed, ...cells.slice(width)];
    };
  });
  const title = names.includes('Time') ? 'Time of the sample' : 'Time';
  const header = { names: [...names, title], units: [...units, 'us'], titles, unusedRows: layout.unusedRows };
  const first = timed.first.filter(({ cells }) => cells.length > width);
  return {
    ...withHeader({ ...timed, first }, header, (cells, line) => line >= dataLine && cells.length > 0),
    get decisions() {
      return [...timed.decisions, ...shortRows.decisions];
    },
    get questions() {
      return [...(source.questions ?? []), ...layoutQuestions(layout), ...(layout.questions ?? []), ...shortRows.questions];
    },
  };
}
