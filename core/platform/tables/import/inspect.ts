/**
 * The first step of an import: detects the format of the input files (CSV, JSON, Excel or Parquet, possibly in archives), and inspects the
 * table in them. The result, a `Reading`, has a `recipe` for importing the columns, `decisions` that explain to the user what was assumed,
 * and open questions.
 */

import { isAppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { classOf } from '../../../dataset/import/columns/cell-class.ts';
import { withNames } from '../../../dataset/import/columns/renaming.ts';
import { comtradeRefusal, formatRefusal } from '../../../dataset/import/formats/unread-formats.ts';
import { layoutOf } from '../../../dataset/import/layout/layout.ts';
import { inRange } from '../../../dataset/import/layout/tables.ts';
import { FILES_MAX, requireReadable } from '../../../dataset/import/limits.ts';
import { type ImportOptions, tableLocationOptions } from '../../../dataset/import/options.ts';
import type { NamedSource, RowSource } from '../../../dataset/import/plan.ts';
import { readFitting } from '../../../dataset/import/preset-fit.ts';
import { headerOf, readFiles, withoutIdle } from '../../../dataset/import/read-files.ts';
import type { Reading } from '../../../dataset/import/recipe.ts';
import { inFile, noRows, notForFormat, nulBytes, tooManyFiles, unreadable } from '../../../dataset/import/refusals.ts';
import { withFileNameInErrors } from '../../../dataset/import/rows/joined-rows.ts';
import type { DatedOptions } from '../../../dataset/import/time/clock-resets.ts';
import { checkOptionsUsed } from '../../../dataset/import/unused-options.ts';
import { requireRecordable, widthOf } from '../../../dataset/import/width.ts';
import { titleList } from '../../../dataset/table/cut-plan.ts';
import type { TransferOptions } from '../../rules/messages/service-ports.ts';
import { headOf } from './input-bytes.ts';
import { headOfSettings, type InputFile, type Inputs, type Listing, loadInputs, type SourceFile } from './input-file.ts';
import { isJson, jsonRows } from './json-file.ts';
import { withoutPaddedCells } from './padded-cells.ts';
import { withScratchFile } from './scratch-file.ts';
import { delimitedRows, firstNulLine, openTextFile } from './text-file.ts';

const LINES_SHOWN = 50;

interface InspectOptions extends TransferOptions {
  /** Set if all columns are to be imported. A header that exceeds a dataset's limits is then refused before the rows are read. */
  readonly recordsAll?: boolean;
  /** The result of `loadInputs` for the inputs, if the caller has it already. */
  readonly listed?: Listing;
  /** Wraps the rows of each file, for example to apply a lower limit. */
  readonly wrap?: (source: RowSource) => RowSource;
}

/**
 * Inspects the input files. If there are several files, their rows are treated as one table.
 * @throws AppError `DATASET_SOURCE_UNREADABLE`, `DATASET_EMPTY`, `DATASET_NOT_TEXT`, `DATASET_CSV_MALFORMED`
 */
export async function inspectTable(inputs: Inputs, options: InspectOptions = {}, importOptions: ImportOptions = {}): Promise<Reading> {
  const reading = await readFitting(importOptions, (given) =>
    withSources(inputs, options, given, async (files, notes, packedBeside) => {
      if (options.recordsAll) requireRecordable(files[0].source, given);
      const dated: DatedOptions = { ...given, nowSeconds: Date.now() / 1000 };
      const read = await readFiles(files, dated, (work) => withScratchFile(work, options.signal));
      const unused = checkOptionsUsed(files, read, given);
      return withNames({ ...read, packedBeside, decisions: [...notes, ...read.decisions, ...unused] }, given);
    }),
  );
  const usesDetectedLayout =
    reading.recipe.source.tables === undefined &&
    [...tableLocationOptions, 'unitsLine', 'interval', 'timePattern'].every((name) => !(name in importOptions));
  return usesDetectedLayout ? reading : { ...reading, header: await readHeader(inputs, importOptions) };
}

/**
 * Reads a file's column names. The names are the key for looking up a preset (saved import settings).
 * That lookup must also work if the user has not chosen any settings yet. This function therefore tries the default settings first.
 * It applies the user's `importOptions` only if reading with the defaults fails. Throws the same errors as {@link inspectTable}.
 */
export async function readHeader(inputs: Inputs, importOptions?: ImportOptions, signal?: AbortSignal): Promise<readonly string[]> {
  const read = (given: ImportOptions) => withSources(inputs, signal ? { signal } : {}, given, async (files) => headerOf(files, given));
  try {
    return await read({});
  } catch (error) {
    if (importOptions === undefined || !isAppError(error)) throw error;
    return read(importOptions);
  }
}

/** Returns the first lines of a text as they are written, or the first rows of a workbook. Throws like {@link inspectTable}. */
export function firstLines(inputs: Inputs, importOptions: ImportOptions): Promise<{ line: number; text: string }[]> {
  return withSources(inputs, {}, importOptions, async ([{ source }]) => {
    const lines = source.beginning?.split(/\r\n?|\n/, LINES_SHOWN).map((text, index) => ({ line: index + 1, text }));
    return lines ?? source.first.slice(0, LINES_SHOWN).map(({ line, cells }) => ({ line, text: cells.join(' | ') }));
  });
}

type Sources = readonly [NamedSource, ...NamedSource[]];

/** Opens the files for `work`. */
async function withSources<Result>(
  inputs: Inputs,
  { signal, onProgress, listed, wrap }: InspectOptions,
  importOptions: ImportOptions,
  work: (files: Sources, notes: readonly Sentence[], packedBeside: readonly string[]) => Promise<Result>,
): Promise<Result> {
  const { files, skipped, packedBeside } = await filesOf(listed ?? (await loadInputs(inputs, signal)));
  // Errors name the file in which they occur, unless the user has passed exactly this one file.
  const isAlone = files.length === 1 && isGiven(files[0] as InputFile, inputs);
  const withErrorContext: typeof withFileNameInErrors = isAlone ? (_, run) => run() : withFileNameInErrors;
  const sources: NamedSource[] = [];
  const report = filesProgress(files.length, onProgress);
  let path = '';
  try {
    for (const [index, file] of files.entries()) {
      path = file.path;
      signal?.throwIfAborted();
      const onRead = (done: number, total: number): void => {
        signal?.throwIfAborted();
        report(index, done, total);
      };
      const source = await withErrorContext(file.name, () => sourceOf({ ...file, onRead }, importOptions, files.length === 1));
      if (source !== null) sources.push({ name: file.name, source: wrap?.(source) ?? source });
    }
    const sourcesWithRows = withoutIdle(withoutHeaderOnly(sources, importOptions));
    const names = new Set(sourcesWithRows.map(({ name }) => name));
    const emptyFileNames = files.map(({ name }) => name).filter((name) => !names.has(name));
    const [first, ...others] = sourcesWithRows;
    if (first === undefined) throw inFile(titleList(emptyFileNames), noRows());
    const notes = [
      ...(emptyFileNames.length > 0 ? [say`These files hold no rows and are left out: ${titleList(emptyFileNames)}.`] : []),
      ...(skipped.length > 0 ? [say`These files are not named like tables and are left out: ${titleList(skipped)}.`] : []),
    ];
    const run = () => work([first, ...others], notes, packedBeside);
    return await (others.length === 0 ? withErrorContext(first.name, run) : run());
  } catch (error) {
    throw unreadable(path, error);
  }
}

function isGiven({ path, unpack }: InputFile, inputs: Inputs): boolean {
  return [inputs].flat().some((input) => (typeof input === 'string' ? input === path && !unpack : input.unpack === unpack));
}

/** Replaces archives with the files in them. `packedBeside` names the files in those archives that are not data. */
async function filesOf(listed: Listing): Promise<Listing & { readonly packedBeside: readonly string[] }> {
  const files: InputFile[] = [];
  let packedBeside: readonly string[] = [];
  for (const file of listed.files) {
    const listing = withFileNameInErrors(file.name, () => membersOf(file));
    const inner = await listing.catch((error: unknown) => Promise.reject(unreadable(file.path, error)));
    if (files.length + inner.files.length > FILES_MAX) throw tooManyFiles(FILES_MAX);
    // With several archives, prefix each file with its archive's name, which may be the only hint of the day or the machine.
    const prefix = listed.files.length > 1 ? `${file.name.replace(/\.zip$/i, '')}/` : '';
    files.push(...inner.files.map((member) => (member.name === file.name ? member : { ...member, name: prefix + member.name })));
    packedBeside = packedBeside.concat(inner.skipped);
  }
  return { files, skipped: [...listed.skipped, ...packedBeside], packedBeside };
}

async function membersOf(file: InputFile): Promise<Listing> {
  const head = file.unpack === undefined ? await headOf(file) : '';
  const isPacked = head.startsWith('PK') || head.startsWith('\x1f\x8b');
  return isPacked ? (await import('./archives.ts')).unpacked(file, FILES_MAX) : { files: [file], skipped: [] };
}

/** Opens a file's rows. An empty file returns null, but is an error if it is the only file (`isAlone`). */
async function sourceOf(file: SourceFile & InputFile, importOptions: ImportOptions, isAlone: boolean): Promise<RowSource | null> {
  try {
    const whole = await openRows(file, importOptions);
    requireOptionsFitFormat(whole, importOptions);
    const source = await inRange(whole, importOptions);
    requireReadable(widthOf(source));
    return source;
  } catch (error) {
    if (!isAlone && isAppError(error, 'DATASET_EMPTY')) return null;
    throw error;
  }
}

/** Refuses import settings that do not apply to the file's format, such as a sheet name for a CSV file. */
function requireOptionsFitFormat({ header, sheets, otherSheets }: RowSource, options: ImportOptions): void {
  const { sheet, delimiter, range, headerLine, unitsLine } = options;
  const unfit = [otherSheets === undefined ? sheet : undefined, sheets && delimiter, header && (range ?? headerLine ?? unitsLine)];
  if (unfit.some((option) => option !== undefined)) throw notForFormat();
}

async function openRows(file: SourceFile & InputFile, importOptions: ImportOptions): Promise<RowSource> {
  const head = await headOf(file);
  const refusal = comtradeRefusal(await headOfSettings(file)) ?? formatRefusal(file.name, head);
  if (refusal !== null) throw refusal;
  const begin = head.slice(0, 4);
  // These two readers load only when needed, because their libraries would slow the start of every command.
  if (begin === 'PAR1' || begin === 'PARE') return (await import('./parquet-file.ts')).parquetRows(file, importOptions);
  if (begin === 'PK\x03\x04') return (await import('./workbook-file.ts')).workbookRows(file, importOptions);
  const text = await openTextFile(file, importOptions);
  const isDelimited = !isJson(text.beginning) || importOptions.delimiter !== undefined;
  const source = isDelimited ? delimitedRows(text, importOptions) : await jsonRows(text, importOptions);
  if (isDelimited && text.isWhole && importOptions.headerLine !== 0 && isLoneHeader(source, text.beginning)) throw noRows();
  if (text.hasNuls && source.header !== undefined) throw nulBytes(await firstNulLine(text));
  return {
    ...(text.hasNuls ? await withoutPaddedCells(source) : source),
    isText: true,
    ...(!text.encoding.startsWith('utf-') && { encoding: text.encoding }),
    beginning: text.beginning,
    hasNuls: text.hasNuls,
    questions: [...text.questions, ...(source.questions ?? [])],
  };
}

/** Each file's progress is counted in this many steps. Whole numbers keep the running sum exact. */
const STEPS = 1000;

/**
 * Adds up the progress of reading several files.
 * Returns a function that records one file's progress. An import reads the files in several passes, so a file that starts again resets it.
 */
function filesProgress(files: number, onProgress: ((done: number, total: number) => void) | undefined) {
  const stepsByFile = new Map<number, number>();
  let sum = 0;
  return (file: number, done: number, total: number): void => {
    const steps = done >= total ? STEPS : Math.floor((STEPS * done) / total);
    const before = stepsByFile.get(file) ?? 0;
    const isRestart = steps < before || before === STEPS;
    if (isRestart) stepsByFile.clear();
    sum = isRestart ? steps : sum + steps - before;
    stepsByFile.set(file, steps);
    onProgress?.(sum, files * STEPS);
  };
}

const HEADER_LENGTH_MAX = 100_000;

/**
 * Recognizes a text with only a header, as a logger writes it on an idle day.
 * Such a text has no rows that show its delimiter, so a name such as `Probe 1` could otherwise count as a text and a number.
 * Whether the text is one line without any number or time between the usual delimiters.
 */
function isLoneHeader({ header }: RowSource, text: string): boolean {
  const line = text.trim();
  if (header !== undefined || /[\r\n]|\d{4}|\d:\d/.test(line)) return false;
  return line.split(/[,;\t|]/).every((cell) => classOf(cell.replaceAll('"', '').trim()) !== 'number');
}

/** Drops the texts whose last line stands above the data in the longest file. */
function withoutHeaderOnly(files: readonly NamedSource[], options: ImportOptions): readonly NamedSource[] {
  const [longest] = files.toSorted((left, right) => right.source.first.length - left.source.first.length);
  if (longest === undefined || longest.source.header !== undefined) return files;
  const lines = linesOf(longest.source);
  return files.filter(({ source }) => {
    const own = linesOf(source);
    if (own.length >= lines.length || !own.at(-1) || own.at(-1) !== lines[own.length - 1]?.trimEnd()) return true;
    return own.length >= layoutOf(longest.source, options).dataLine;
  });
}

function linesOf({ beginning = '' }: RowSource): readonly string[] {
  return beginning
    .slice(0, HEADER_LENGTH_MAX)
    .trimEnd()
    .split(/\r\n?|\n/);
}
