/** Detects the format of input files and inspects the table in them. */

import { isAppError } from '../../base/app-error.ts';
import { placeAnswers, type ReadingAnswers } from '../../dataset/import/answers.ts';
import { withNames } from '../../dataset/import/columns/renaming.ts';
import { inRange } from '../../dataset/import/layout/tables.ts';
import type { RowSource } from '../../dataset/import/plan.ts';
import { readFiles } from '../../dataset/import/read-files.ts';
import { readTable } from '../../dataset/import/reading.ts';
import type { Reading } from '../../dataset/import/recipe.ts';
import { notForFormat, unreadable } from '../../dataset/import/refusals.ts';
import type { NamedSource } from '../../dataset/import/rows/joined-rows.ts';
import { planOf } from '../../dataset/import/rows/rows.ts';
import type { TransferOptions } from '../../sharing/service-ports.ts';
import { KeyedFile, type KeyedPath } from '../system/keyed-file.ts';
import { type Inputs, inputFiles, type SourceFile } from './input-file.ts';
import { isJson, jsonRows } from './json-file.ts';
import { withScratchFile } from './scratch-file.ts';
import { delimitedRows, openTextFile } from './text-file.ts';

/**
 * Inspects the input files. If there are several files, their rows are treated as one table.
 * @throws AppError `DATASET_SOURCE_UNREADABLE`, `DATASET_EMPTY`, `DATASET_NOT_TEXT`, `DATASET_CSV_MALFORMED`
 */
export async function inspectTable(inputs: Inputs, options: TransferOptions = {}, answers: ReadingAnswers = {}): Promise<Reading> {
  const found = await withSources(inputs, options, answers, (files) =>
    readFiles(files, answers, (work) => withScratchFile(work, options.signal)),
  );
  const reading = withNames(found, answers);
  const isAsFound = reading.recipe.source.tables === undefined && [...placeAnswers, 'unitsLine'].every((name) => !(name in answers));
  return isAsFound ? reading : { ...reading, header: await readHeader(inputs, answers) };
}

/**
 * Reads a file's column names. The names are the key for looking up a preset (saved import settings).
 * That lookup must also work if the user has not chosen any settings yet. This function therefore tries the default settings first.
 * It applies the user's `answers` only if reading with the defaults fails. Throws the same errors as {@link inspectTable}.
 */
export async function readHeader(inputs: Inputs, answers?: ReadingAnswers): Promise<readonly string[]> {
  const read = (said: ReadingAnswers) => withSources(inputs, {}, said, async ([{ source }]) => planOf(source, said).layout.names);
  try {
    return await read({});
  } catch (error) {
    if (answers === undefined || !isAppError(error)) throw error;
    return read(answers);
  }
}

/** Returns the spellings of each column's or sensor's unit, by name. Reads only the first rows. Throws like {@link inspectTable}. */
export async function statedUnits(inputs: Inputs): Promise<ReadonlyMap<string, readonly string[]>> {
  const { recipe } = await withSources(inputs, {}, {}, ([{ source }]) => {
    const rows: RowSource['rows'] = async (sink) => {
      for (const { cells, line } of source.first) sink(cells, line);
    };
    return readTable({ ...source, last: [], rows });
  });
  const byName = Map.groupBy([...recipe.columns, ...recipe.series.values()], ({ name }) => name);
  // If two columns have one name, nobody can tell which of them was recorded.
  return new Map([...byName].map(([name, [first, ...others]]) => [name, others.length === 0 ? (first?.stated ?? []) : []]));
}

async function withSources<Result>(
  inputs: Inputs,
  { signal, onProgress }: TransferOptions,
  answers: ReadingAnswers,
  work: (files: readonly [NamedSource, ...NamedSource[]]) => Promise<Result>,
): Promise<Result> {
  let path = '';
  try {
    const sources: NamedSource[] = [];
    const files = await inputFiles(inputs);
    const shares = files.map(() => 0);
    for (const [index, file] of files.entries()) {
      path = file.path;
      const onRead = (done: number, total: number): void => {
        signal?.throwIfAborted();
        const share = total === 0 ? 1 : Math.min(1, done / total);
        // We read the files more than once. When a new pass begins, reset the progress of all files.
        if (share < (shares[index] as number)) shares.fill(0);
        shares[index] = share;
        onProgress?.(
          shares.reduce((sum, each) => sum + each, 0),
          shares.length,
        );
      };
      const source = await openRows({ ...file, onRead }, answers);
      requireFit(source, answers);
      sources.push({ name: file.name, source: await inRange(source, answers) });
    }
    return await work(sources as [NamedSource]);
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Refuses import settings that do not apply to the file's format, such as a sheet name for a CSV file. */
function requireFit({ header, sheets }: RowSource, { sheet, delimiter, range, headerLine, unitsLine }: ReadingAnswers): void {
  const unfit = [sheets === undefined ? sheet : delimiter, header && (range ?? headerLine ?? unitsLine)];
  if (unfit.some((answer) => answer !== undefined)) throw notForFormat();
}

async function openRows(file: SourceFile, answers: ReadingAnswers): Promise<RowSource> {
  const begin = Buffer.from(await firstBytes(file)).toString('latin1');
  // These two readers load only when needed, because their libraries would slow the start of every command.
  if (begin === 'PAR1' || begin === 'PARE') return (await import('./parquet-file.ts')).parquetRows(file, answers);
  if (begin === 'PK\x03\x04') return (await import('./workbook-file.ts')).workbookRows(file, answers);
  const text = await openTextFile(file, answers.encoding);
  const source = isJson(text.beginning) && answers.delimiter === undefined ? await jsonRows(text, answers) : delimitedRows(text, answers);
  return { ...source, questions: [...text.questions, ...(source.questions ?? [])] };
}

async function firstBytes(file: KeyedPath): Promise<Uint8Array> {
  for await (const piece of KeyedFile.pieces(file, 4)) return piece;
  return new Uint8Array();
}
