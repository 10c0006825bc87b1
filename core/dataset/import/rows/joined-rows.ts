/**
 * Joins the files of one import, such as a logger's daily files, into one source of rows. The files are ordered by time, and their columns
 * are matched by name. A file gets empty cells for the columns that it lacks, and its decimal mark and times are rewritten if necessary.
 * Files that do not fit together are refused.
 */

import { type AppError, isAppError } from '../../../base/app-error.ts';
import { english, type Sentence, say } from '../../../base/sentence.ts';
import type { DecimalMark } from '../../decimal.ts';
import { titleList } from '../../table/cut-plan.ts';
import { unitInLegend } from '../../units/titles.ts';
import { columnsNamed } from '../columns/header-index.ts';
import { parseNumber } from '../columns/numbers.ts';
import { isValueName } from '../columns/series.ts';
import { layoutDecisions, layoutQuestions, nameOf, rowDecisions } from '../decisions.ts';
import { legendOf } from '../layout/layout.ts';
import { zoneInTitles } from '../layout/titles.ts';
import { asWritten, type ImportOptions } from '../options.ts';
import type { NamedSource, Plan, RowNotes, RowSource, TimePlan } from '../plan.ts';
import { inFile, otherColumn, otherUnit, otherZone, tooManyGaps } from '../refusals.ts';
import { isElapsed } from '../time/columns.ts';
import { isTimeColumn, TimeReader, timeNamesOf } from '../time/reader.ts';
import { isoTime } from '../time/times.ts';
import { rowsOfAll } from './rewritten.ts';
import { eachRow, planOf } from './rows.ts';

/** One of the files, with its cells rearranged into the columns of the joined table. */
export interface JoinedFile extends Pick<RowSource, 'rows'> {
  readonly name: string;
  /** The file's index in the order in which the files were given. */
  readonly fileIndex: number;
  /** The columns of the joined table that this file has. */
  readonly columns: readonly number[];
  readonly sample: readonly (readonly string[])[];
}

export interface JoinedSource extends RowSource {
  readonly header: NonNullable<RowSource['header']>;
  readonly files: readonly JoinedFile[];
  /**
   * Set if a file has other units, or has only its time column in common with the others.
   * The caller throws this error, unless the files cover the same time.
   */
  readonly mismatch: AppError | null;
  /** Whether the files name their time columns differently, and these have been merged into one column. */
  readonly sharesTime: boolean;
}

/**
 * The limit for missing columns, summed over all files.
 * Each row gets a cell for every column that its file lacks, so the cost grows with files times columns.
 */
const LACKING_MAX = 5_000_000;
const SAMPLE_ROWS_MIN = 100;
const SAMPLE_ROWS_MAX = 50_000;

type Arranger = (cells: readonly string[]) => readonly string[];

interface Part extends NamedSource {
  readonly plan: Plan;
  readonly units: readonly (string | null)[];
  /** For each column of all files, the index of the same column in this file, or -1. */
  readonly places: readonly number[];
}

/**
 * Concatenates the files in time order. If reading a file fails, the error message starts with the name of that file.
 * @throws AppError `DATASET_COLUMNS_DIFFER`
 */
export function joinedRows(files: readonly NamedSource[], options: ImportOptions, known?: readonly Plan[]): JoinedSource {
  const plans = known ?? files.map((file) => ownPlan(file, options));
  const timeName = sharedTimeName(plans, options);
  const sharesTime = timeName !== null;
  const { parts, names, units, unitError } = partsOf(files, plans, timeName);
  const [firstFile] = parts as [Part, ...Part[]];
  const { layout } = firstFile.plan;
  for (const part of parts) {
    requireColumnsOf(firstFile, part, sharesTime);
    requireColumnsOf(part, firstFile, sharesTime);
  }
  const zoneOf = ({ plan }: Part) => zoneInTitles(plan.layout)?.name ?? plan.zoneHint?.text;
  const zoned = parts.filter((part) => zoneOf(part) !== undefined);
  const fileInOtherZone = zoned.find((part) => zoneOf(part) !== zoneOf(zoned[0] as Part));
  if (fileInOtherZone !== undefined && options.zone === undefined) throw otherZone(fileInOtherZone.name, (zoned[0] as Part).name);
  const mark = parts.map(sureMarkOf).find((each) => each !== null) ?? '.';
  const ordered = parts.map((part, fileIndex) => ({ part, fileIndex, begin: earliestTime(part) }));
  ordered.sort((left, right) => left.begin - right.begin);
  const decisions = [
    ...(files.length > 1 ? [say`The ${files.length} files are combined in the order of their times.`] : []),
    ...(sharesTime ? [say`The time columns of the files have different names. They are joined as "${timeName}".`] : []),
    ...lackingDecisions(parts, names),
    // Files without a header need no report here. Later, `readTable` reports the missing header once for all files.
    ...(layout.hasNames ? layoutDecisions(layout) : []),
  ];
  // The notes on each file's rows. A file's entry is added after the file has been read.
  const notes = new Map<Part, RowNotes>();
  const joined = ordered.map(({ part, fileIndex }, index): JoinedFile => {
    const { name, source, plan, places } = part;
    const arrange = withMark(part, mark, arrangerOf(part, sharesTime));
    const rows: RowSource['rows'] = async (sink) => {
      notes.set(part, await withFileNameInErrors(name, () => eachRow(source, plan, (cells, line) => sink(arrange(cells), line))));
    };
    const columns = [...places.keys()].filter((column) => places[column] !== -1);
    // The later samples are shortened, because the full samples of a year of daily files would make each detection slow.
    const sample = plan.layout.sample.slice(0, index === 0 ? undefined : Math.max(SAMPLE_ROWS_MIN, SAMPLE_ROWS_MAX / files.length));
    return { name, fileIndex, columns, sample: sample.map(arrange), rows };
  });
  return {
    ...firstFile.source,
    get questions() {
      const own = parts.flatMap(({ source, plan: { layout } }) => [
        source.questions ?? [],
        layout.questions ?? [],
        layoutQuestions(layout),
      ]);
      const aboutRows = [...notes].map(([{ name }, { questions }]) =>
        questions.map((each) => ({ ...each, about: say`${name}: ${each.about}` })),
      );
      const all = [...own, ...aboutRows].flat().toReversed();
      return [...new Map(all.map((question) => [question.topic.join(), question])).values()];
    },
    get decisions() {
      const own = new Map(parts.flatMap(({ source }) => source.decisions).map((decision) => [english(decision), decision]));
      const skipped = (each: RowNotes) => rowDecisions({ ...each, shortRows: 0, firstMisdated: null, hasSpans: false });
      const leftOut = [...notes].flatMap(([{ name }, each]) => skipped(each).map((decision) => say`${name}: ${decision}`));
      return [...decisions, ...own.values(), ...leftOut];
    },
    header: { names, units, titles: (zoned[0] ?? firstFile).plan.layout.titles, unusedRows: firstFile.plan.layout.unusedRows },
    first: joined.flatMap(({ sample }) => sample.map((cells, row) => ({ line: row + 1, cells }))),
    last: [],
    rows: rowsOfAll(joined),
    files: joined,
    mismatch: unitError ?? mismatchOf(parts, names),
    sharesTime,
  };
}

export async function withFileNameInErrors<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw isAppError(error) && error.code.startsWith('DATASET_') && error.data?.file === undefined ? inFile(name, error) : error;
  }
}

/**
 * Plans how to read one file, without detecting sensors or quality columns.
 * Those are detected in the joined rows, because a single file may lack their columns.
 */
export function ownPlan({ name, source }: NamedSource, { kinds: _, ...options }: ImportOptions): Plan {
  try {
    return { ...planOf(source, { ...options, ...asWritten }), zone: null };
  } catch (error) {
    throw isAppError(error) ? inFile(name, error) : error;
  }
}

/** Returns the names of the first header, followed by those that the others add. */
export function joinedNames([first = [], ...others]: readonly (readonly string[])[]): readonly string[] {
  const known = new Set(first);
  return [...first, ...new Set(others.flat().filter((name) => !known.has(name)))];
}

/**
 * Matches the files' columns by name.
 * Columns with one name must have one unit, except for a generic name such as `Value`, which gives one column per unit.
 */
function partsOf(files: readonly NamedSource[], plans: readonly Plan[], timeName: string | null) {
  const partIn = ({ time }: Plan, column: number) =>
    timeName === null ? -1 : (time?.parts.findIndex((part) => part.column === column) ?? -1);
  const unitsOf = (plan: Plan) =>
    plan.layout.units.map((unit, column) =>
      partIn(plan, column) >= 0 ? null : (unit ?? unitInLegend(legendOf(plan.layout, column) ?? '')),
    );
  const described = plans.map((plan, fileIndex) => ({ ...(files[fileIndex] as NamedSource), plan, units: unitsOf(plan) }));
  const columns = described.flatMap(({ name, plan: { layout }, units }) =>
    layout.names.map((title, column) => {
      const id = columnsNamed(layout.names, title)[0] === column ? title : column;
      return { name, title, id, unit: units[column], isMatched: (layout.writtenNames?.[column] ?? title) !== title };
    }),
  );
  const errors = new Map<string, AppError>();
  for (const alike of Map.groupBy(columns, ({ id }) => id).values()) {
    // A renamed heading may have gained or lost its unit.
    const [first, ...others] = alike.some(({ isMatched }) => isMatched) ? alike.filter(({ unit }) => unit) : alike;
    const other = others.find(({ unit }) => unit !== first?.unit);
    if (first === undefined || other === undefined) continue;
    const error = otherUnit(first.title, other, first);
    if (!isValueName(first.title) || first.id !== first.title) throw error;
    errors.set(first.title, error);
  }
  const headers = described.map(({ plan, units }) =>
    plan.layout.names.map((title, column) => {
      if (partIn(plan, column) >= 0) return partIn(plan, column) === 0 ? timeName : null;
      return errors.has(title) && units[column] ? `${title} (${units[column]})` : title;
    }),
  );
  const names = joinedNames(headers.map((header) => header.filter((title) => title !== null)));
  if (headers.reduce((sum, { length }) => sum + names.length - length, 0) > LACKING_MAX) throw tooManyGaps(files.length, names.length);
  const parts = described.map((part, fileIndex): Part => {
    const header = headers[fileIndex] ?? [];
    return { ...part, places: names.map((title, column) => (header[column] === title ? column : (columnsNamed(header, title)[0] ?? -1))) };
  });
  const units = names.map((_, column) => parts.map((part) => part.units[part.places[column] as number]).find(Boolean) ?? null);
  return { parts, names, units, unitError: errors.values().next().value };
}

/**
 * Throws if `other` lacks a column of `one` that joining needs. Files may differ only in time columns that are being merged, and in other
 * columns with unique names. Files without times must have the same columns.
 */
function requireColumnsOf(one: Part, other: Part, sharesTime: boolean): void {
  const { layout, time } = one.plan;
  if (layout.names.join('\n') === other.plan.layout.names.join('\n')) return;
  const lacking = layout.names.findIndex((name, column) => {
    if (sharesTime && isTimeColumn(time, column)) return false;
    if (name === '' || columnsNamed(layout.names, name)[0] !== column) return layout.sample.some((cells) => cells[column]);
    return (time === null || isTimeColumn(time, column)) && columnsNamed(other.plan.layout.names, name).length === 0;
  });
  if (lacking >= 0) throw otherColumn(other.name, nameOf(layout, lacking), one.name);
}

/** Returns an error if a file shares no value column with the files before it, and null otherwise. */
function mismatchOf(parts: readonly Part[], names: readonly string[]): AppError | null {
  const [firstFile] = parts as [Part];
  const values = [...names.keys()].filter((column) => !firstFile.plan.time?.parts.some((part) => part.column === firstFile.places[column]));
  const seen = new Set<number>();
  for (const { name, places } of parts) {
    const own = values.filter((column) => places[column] !== -1);
    if (seen.size > 0 && !own.some((column) => seen.has(column))) return otherColumn(name, names[values[0] ?? 0] ?? '', firstFile.name);
    for (const column of own) seen.add(column);
  }
  return null;
}

function lackingDecisions(parts: readonly Part[], names: readonly string[]): Sentence[] {
  const lacking = (column: number) => titleList(parts.filter(({ places }) => places[column] === -1).map(({ name }) => name));
  return [...Map.groupBy(names, (_, column) => lacking(column))]
    .filter(([files]) => files !== '')
    .map(([files, columns]) => say`The columns ${titleList(columns)} are missing in these files: ${files}.`);
}

/** Returns a file's decimal mark, or null if its sample does not show the mark. */
function sureMarkOf({ source, plan: { mark, openNumber, layout } }: Part): DecimalMark | null {
  const shows = (cell: string) => cell.includes(mark) && parseNumber(cell, mark) !== null;
  return openNumber === null && (source.decimals !== undefined || layout.sample.some((cells) => cells.some(shows))) ? mark : null;
}

/** Extends `arrange` to write the numbers with `mark`, if the file has the other decimal mark. */
function withMark(part: Part, mark: DecimalMark, arrange: Arranger): Arranger {
  const own = sureMarkOf(part) ?? mark;
  if (own === mark) return arrange;
  const isTime = part.places.map((ownColumn) => isTimeColumn(part.plan.time, ownColumn));
  const swapped = (cell: string) => cell.replaceAll(/[.,]/g, (sign) => (sign === '.' ? ',' : '.'));
  return (cells) => arrange(cells).map((cell, column) => (isTime[column] || parseNumber(cell.trim(), own) === null ? cell : swapped(cell)));
}

function earliestTime({ plan: { time, mark, layout } }: Part): number {
  if (time === null) return 0;
  const reader = new TimeReader(time, mark);
  return Math.min(...layout.sample.map((cells) => (reader.read(cells) === 'time' ? reader.seconds : Number.POSITIVE_INFINITY)));
}

/**
 * Returns a function that puts a row's cells into the column order of all files.
 * The returned function also converts elapsed times to absolute times, because each file has its own start time.
 */
function arrangerOf({ places, plan: { time, mark } }: Part, sharesTime: boolean): Arranger {
  const isOrdered = places.every((ownColumn, column) => ownColumn === column);
  if (time === null || !(sharesTime || isElapsed(time)))
    return isOrdered ? (cells) => cells : (cells) => places.map((ownColumn) => cellAt(cells, ownColumn));
  const timeOf = timeWriterOf(time, mark);
  return (cells) => places.map((ownColumn) => (ownColumn === time.parts[0]?.column ? timeOf(cells) : cellAt(cells, ownColumn)));
}

/** Returns a cell, or an empty string for the index -1. Reading an array at -1 is many times slower than this test. */
function cellAt(cells: readonly string[], index: number): string {
  return index < 0 ? '' : (cells[index] ?? '');
}

/**
 * Returns the name under which the time columns are merged, for example if one file has `Date` and `Time` where another has `Timestamp`.
 * Returns null if the files need none, or if merging could mix up unrelated columns.
 */
function sharedTimeName(plans: readonly Plan[], { time: chosen }: ImportOptions): string | null {
  const [model] = plans as [Plan];
  const namesOf = ({ layout, time }: Plan) => timeNamesOf(layout, time);
  if ((chosen?.length ?? 1) > 1 || plans.some(({ time, layout }) => time === null || !layout.hasNames)) return null;
  const hasTimeOf = (plan: Plan, other: Plan) => namesOf(other).every((name) => plan.layout.names.includes(name));
  if (plans.every((plan) => hasTimeOf(plan, model) && hasTimeOf(model, plan))) return null;
  // Prefer the name from a file with a hint about its time zone, because the name may state that zone.
  const zoned = plans.filter(({ zoneHint }) => zoneHint !== null);
  const name = [...zoned, ...plans].map((plan) => namesOf(plan).join(' ').trim()).find((each) => each !== '') ?? '';
  const isTaken = plans.some((plan) => plan.layout.names.includes(name) && !namesOf(plan).includes(name));
  return isTaken ? null : name;
}

/**
 * Returns a function that writes a row's time in ISO 8601, because each file has its own notation or start.
 * A time that is invalid or ambiguous stays as it is, so the joined table reports it or asks about it.
 */
function timeWriterOf(time: TimePlan, mark: DecimalMark): (cells: readonly string[]) => string {
  const reader = new TimeReader(time, mark);
  const isDated = time.parts[0]?.part === 'date';
  return (cells) => {
    const found = reader.read(cells);
    const isOpen = isDated && (time.otherOrder !== null || reader.ambiguousZones.size > 0 || found === 'other');
    if (!isOpen) return found === 'time' ? isoTime(reader, reader.offset) : '';
    const [date = '', ...others] = time.parts.map(({ column }) => cells[column]?.trim() ?? '');
    if (found !== 'time' || others.length === 0 || reader.ambiguousZones.size > 0) return [date, ...others].join(' ').trim();
    return `${date.replace(/[ T]0?0:00(:00)?$/, '')} ${isoTime(reader, reader.offset).slice(11)}`;
  };
}
