/**
 * Handles an import of several files that cover the same time (docs/spec/import.md, "Several files"). The files may hold different
 * `sensors`, one may be a `correction` of another, or the user may want to `keep` all rows. We suggest one of these from the file names,
 * ask the user, and rearrange the rows accordingly. A file's *subject* is its name without extension and dates.
 */

import { firstWhere } from '../../../base/first-where.ts';
import { say } from '../../../base/sentence.ts';
import { isValueName, SERIES_MAX } from '../columns/series.ts';
import { isNamedAsRevision, subjectOf, withoutEnding } from '../formats/file-names.ts';
import { ownText } from '../formats/records.ts';
import { type ImportOptions, overlaps } from '../options.ts';
import { ask, assume, type Plan, type Question, type RowSource } from '../plan.ts';
import type { Recipe } from '../recipe.ts';
import { tooManyCorrections } from '../refusals.ts';
import { secondsOf } from '../time/times.ts';
import { labelOf } from './gaps.ts';
import type { JoinedFile, JoinedSource } from './joined-rows.ts';
import { reported, rowsOfAll } from './rewritten.ts';
import { eachFileRow, type RowVisitor } from './rows.ts';

const CORRECTED_ROWS_MAX = 2_000_000;

/** The seconds that a file covers for one machine or tag. */
interface Span {
  readonly file: JoinedFile;
  first: number;
  last: number;
}

interface Survey {
  readonly source: JoinedSource;
  readonly plan: Plan;
  /** For each machine or tag, its spans in the order of their starts. */
  readonly spans: ReadonlyMap<string, readonly Span[]>;
}

type Pair = readonly [Span, Span];

/** Returns the rows to read instead, or null if no two files cover the same time. @throws AppError `DATASET_TOO_LARGE` */
export async function withOverlaps(source: JoinedSource, recipe: Recipe, options: ImportOptions): Promise<RowSource | null> {
  const { plan, times, series } = recipe;
  if (times.stepsBack === 0 && (series.size > 0 || times.repeated === 0) && options.overlap === undefined) return null;
  const survey = { source, plan, spans: await spansOf(source, plan) };
  const qualities = new Set(plan.qualities.filter((each) => each.role === 'quality' && each.scheme !== 'data').map(({ column }) => column));
  const isMeasured = (column: number) => !qualities.has(column);
  // Generic columns such as `Value (bar)` and `Value (kW)` count as one quantity, because they do not name their sensors.
  const quantityOf = (column: number) => (isValueName(plan.layout.names[column] ?? '') ? 'value' : column);
  const values = new Map(source.files.map((file) => [file, new Set(valuesOf(plan, file).filter(isMeasured).map(quantityOf))]));
  const haveCommonQuantity = (left: JoinedFile, right: JoinedFile) =>
    [...(values.get(left) ?? [])].some((column) => values.get(right)?.has(column));
  const pair = overlapIn(survey.spans.values(), haveCommonQuantity);
  // If the options say that each file is one sensor, that also applies to files that happen not to overlap.
  const subjects = new Set(source.files.map(({ name }) => subjectOf(name)));
  const areSensors = options.isEachFileSensor || (options.overlap === 'sensors' && subjects.size > 1);
  if (areSensors) return asSensors(survey, haveCommonQuantity, []);
  if (pair === undefined) return overlapIn(survey.spans.values(), () => true) ? { ...source, isMerged: true, keys: [] } : null;
  const suggested = suggestionFor(survey, pair, haveCommonQuantity);
  const questions = options.overlap === undefined ? [questionOf(pair, suggested)] : [];
  const choice = options.overlap ?? suggested;
  if (choice === 'sensors') return asSensors(survey, haveCommonQuantity, questions);
  return choice === 'keep' ? { ...reported(source, [], questions), isMerged: true } : corrected(survey, questions);
}

/** Visits one file's rows with the plan of all files, because a single file may not show the order of day and month. */
function eachRowOf(source: RowSource, plan: Plan, { rows, sample }: JoinedFile, visit: RowVisitor) {
  // Use only this file's sample. Each pass scans its sample first, and the combined sample grows with the number of files.
  const own = { ...plan, layout: { ...plan.layout, sample }, qualities: [] };
  return eachFileRow({ delimiter: source.delimiter, decisions: [], first: [], last: [], rows }, own, visit);
}

function valuesOf({ time, series }: Plan, { columns }: JoinedFile): readonly number[] {
  return columns.filter((column) => !series?.keys.includes(column) && !time?.parts.some((part) => part.column === column));
}

async function spansOf(source: JoinedSource, plan: Plan): Promise<Survey['spans']> {
  const spans = new Map<string, Span[]>();
  for (const file of source.files)
    await eachRowOf(source, plan, file, (cells, _line, time) => {
      const label = labelOf(plan, cells);
      if (!spans.has(label) && spans.size < SERIES_MAX) spans.set(ownText(label), []);
      const own = spans.get(label);
      if (time === null || own === undefined) return;
      const at = secondsOf(time);
      if (own.at(-1)?.file !== file) own.push({ file, first: at, last: at });
      const span = own.at(-1) as Span;
      span.first = Math.min(span.first, at);
      span.last = Math.max(span.last, at);
    });
  for (const own of spans.values()) own.sort((left, right) => left.first - right.first);
  return spans;
}

type FileTest = (left: JoinedFile, right: JoinedFile) => boolean;

/**
 * Finds two overlapping spans in one group whose files pass `isRelevant`. The overlap must exceed `minFraction` of the shorter span.
 * So two days that only share the row at midnight do not overlap.
 */
function overlapIn(groups: Iterable<readonly Span[]>, isRelevant: FileTest, minFraction = 0): Pair | undefined {
  for (const own of groups)
    for (const [index, left] of own.entries())
      for (let next = index + 1; next < own.length && (own[next] as Span).first <= left.last; next++) {
        const right = own[next] as Span;
        const common = Math.min(left.last, right.last) - right.first;
        const shorter = Math.min(left.last - left.first, right.last - right.first);
        if ((common > minFraction * shorter || shorter === 0) && isRelevant(left.file, right.file)) return [left, right];
      }
  return undefined;
}

/** Suggests how to treat the overlap. A correction discards values, so we suggest it only for a file with a name such as `corrected`. */
function suggestionFor(survey: Survey, pair: Pair, haveCommonQuantity: FileTest): (typeof overlaps)[number] {
  const subjects = new Map(survey.source.files.map((file) => [file, subjectOf(file.name)]));
  const differs: FileTest = (left, right) => subjects.get(left) !== subjects.get(right) && haveCommonQuantity(left, right);
  if (new Set(subjects.values()).size > 1 && overlapIn(survey.spans.values(), differs, 0.5)) return 'sensors';
  const revision = pair.find(({ file }) => isNamedAsRevision(file.name));
  if (revision === undefined) return 'keep';
  // A suffix such as `(1)` does not indicate a correction, because a browser adds it to any download with the same name.
  return /\(\d+\)/.test(revision.file.name) ? 'sensors' : 'correction';
}

function byPrecedence(left: JoinedFile, right: JoinedFile): number {
  return Number(isNamedAsRevision(left.name)) - Number(isNamedAsRevision(right.name)) || left.fileIndex - right.fileIndex;
}

function questionOf(pair: Pair, suggested: (typeof overlaps)[number]): Question {
  const [earlier, later] = pair.map(({ file }) => file).toSorted(byPrecedence) as [JoinedFile, JoinedFile];
  const choiceTexts = {
    sensors: say`other sensors, each with its own columns`,
    correction: say`a correction, in which ${later.name} replaces values of the same time`,
    keep: say`the same sensors, and all rows are kept`,
  };
  const about = say`${earlier.name} and ${later.name} cover the same time. Do such files hold other sensors, or a correction?`;
  const choices = overlaps.map((choice) => choiceTexts[choice]);
  const answers = overlaps.map((overlap) => ({ overlap }));
  // A correction discards values, and keeping all rows could mix two sensors unless the names differ only in their dates.
  const isSameSensor = earlier.name !== later.name && subjectOf(earlier.name) === subjectOf(later.name);
  const isSafe = suggested === 'sensors' || (suggested === 'keep' && isSameSensor);
  return (isSafe ? assume : ask)(['overlap', suggested], about, choices, answers, overlaps.indexOf(suggested));
}

/** Adds a column that names the sensor of each file. */
function asSensors(survey: Survey, haveCommonQuantity: FileTest, questions: readonly Question[]): RowSource {
  const { files, header } = survey.source;
  const namings: readonly ((file: JoinedFile) => string)[] = [({ name }) => subjectOf(name), ({ name }) => withoutEnding(name)];
  const spansWithSameName = (name: (file: JoinedFile) => string) =>
    [...survey.spans.values()].flatMap((own) => [...Map.groupBy(own, ({ file }) => name(file)).values()]);
  const nameOf =
    namings.find((name) => files.every(name) && !overlapIn(spansWithSameName(name), haveCommonQuantity, 0.5)) ??
    (({ name, fileIndex }: JoinedFile) => `${withoutEnding(name)} (${fileIndex + 1})`);
  const extended = files.map((file) => {
    const name = nameOf(file);
    const extend = (cells: readonly string[]) => [...header.names.map((_, column) => cells[column] ?? ''), name];
    const rows: RowSource['rows'] = (sink) => file.rows((cells, line) => sink(extend(cells), line));
    return { rows, first: file.sample.map((cells, row) => ({ cells: extend(cells), line: row + 1 })) };
  });
  return {
    ...reported(survey.source, [say`The files hold different sensors, which get their names from the files.`], questions),
    isMerged: true,
    keys: [header.names.length],
    header: { ...header, names: [...header.names, 'file'], units: [...header.units, null] },
    first: extended.flatMap(({ first }) => first),
    rows: rowsOfAll(extended),
  };
}

function sharedTimeTest(spans: readonly Span[]): (at: number) => boolean {
  const shared: { readonly first: number; last: number }[] = [];
  let reached = Number.NEGATIVE_INFINITY;
  for (const { first, last } of spans) {
    const before = shared.at(-1);
    if (before !== undefined && first <= before.last) before.last = Math.max(before.last, Math.min(last, reached));
    else if (first <= reached) shared.push({ first, last: Math.min(last, reached) });
    reached = Math.max(reached, last);
  }
  return (at) => {
    const next = firstWhere(0, shared.length, (index) => (shared[index]?.last as number) >= at);
    return at >= (shared[next]?.first ?? Number.POSITIVE_INFINITY);
  };
}

/**
 * Returns the rows with the corrections applied.
 * Where several files have a row for one time, each column keeps the cell of the last file that has this column.
 */
function corrected({ source, plan, spans }: Survey, questions: readonly Question[]): RowSource {
  let replaced = 0;
  const isShared = new Map([...spans].map(([label, own]) => [label, sharedTimeTest(own)]));
  const columnsOf = new Map(source.files.map((file) => [file, new Set(file.columns)]));
  const rows: RowSource['rows'] = async (sink) => {
    // For each row that another file may have too, the files that have given it a value so far.
    const filesByRow = new Map<string, readonly JoinedFile[]>();
    replaced = 0;
    for (const file of source.files.toSorted(byPrecedence).toReversed()) {
      const values = valuesOf(plan, file);
      const alone = [file];
      await eachRowOf(source, plan, file, (cells, line, time) => {
        const label = labelOf(plan, cells);
        const at = time === null ? Number.NaN : secondsOf(time);
        if (!isShared.get(label)?.(at)) return sink(cells, line);
        const key = ownText(`${time?.seconds} ${time?.nanos} ${label}`);
        const later = filesByRow.get(key)?.filter((other) => other !== file) ?? [];
        const lost = new Set(values.filter((column) => later.some((other) => columnsOf.get(other)?.has(column))));
        if (later.length === 0) filesByRow.set(key, alone);
        else if (lost.size < values.length) filesByRow.set(key, [...later, file]);
        if (filesByRow.size > CORRECTED_ROWS_MAX) throw tooManyCorrections(CORRECTED_ROWS_MAX);
        if (lost.size > 0) replaced++;
        const isGone = plan.series !== null && plan.series.values === undefined ? lost.has(plan.series.value) : lost.size === values.length;
        const kept = cells.map((cell, column) => (lost.has(column) ? '' : cell));
        if (!isGone) sink(kept, line);
      });
    }
  };
  const isPartial = source.files.some(({ columns }) => columns.length < plan.layout.width);
  return {
    ...reported(source, [], questions),
    ...(isPartial && { keys: [] }),
    isMerged: true,
    rows,
    get decisions() {
      return [...source.decisions, say`Number of rows that a later file corrects: ${replaced}.`];
    },
  };
}
