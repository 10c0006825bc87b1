/**
 * Imports a CSV file into a dataset folder of the legacy format (version 1). A buyer's program uses this to check that a received file
 * matches the cells that the owner has proved. The file is copied, hashed and parsed in a single pass. The copy, the hash and the rows
 * therefore come from the same bytes, even if the file changes during the import.
 */

import { basename } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { formatDecimal } from '../../dataset/decimal.ts';
import { unreadable } from '../../dataset/import/refusals.ts';
import { KeyedFile, type KeyedPath } from '../../platform/system/keyed-file.ts';
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import { dataViewOf, storedBytes, writeStored } from './canonical-column.ts';
import { columnRange } from './cell.ts';
import { ROWS_MAX } from './constants.ts';
import { type CsvRecord, csvRecords, csvText } from './csv-records.ts';
import { type DatasetDocument, DatasetFolderWriter } from './dataset-folder.ts';
import { type FileReading, isPlainFileName } from './description.ts';
import { CATEGORIES_MAX, CATEGORY_CHARACTERS_MAX, RowEncoder, type RowRefusal } from './row-encoder.ts';
import { FILE_COLUMNS_MAX, parseSchema, type Schema } from './schema.ts';

const READ_CHUNK_BYTES = 256 * 1024;
const BATCH_ROWS = 8192;
const CELL_QUOTED_MAX = 40;

/** Reported periodically during an import. */
interface ImportProgress {
  readonly bytesRead: number;
  readonly bytesTotal: number;
}

export interface ImportOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: ImportProgress) => void) | undefined;
}

/**
 * Imports a file into a new dataset folder. A failed or cancelled import leaves nothing behind.
 * @param options `rowsMax` lowers the row limit
 * @returns the folder's `dataset.json`
 * @throws AppError `DATASET_SOURCE_UNREADABLE`, `DATASET_NOT_TEXT`, `DATASET_CSV_MALFORMED`, `DATASET_EMPTY`, `DATASET_TOO_LARGE`,
 * `DATASET_SCHEMA_INVALID`, `DATASET_CELL_REFUSED` with line and column, and the errors of `DatasetFolderWriter`
 */
export async function importCsv(
  source: string | KeyedPath,
  schema: Schema,
  reading: FileReading,
  folder: KeyedFolder,
  options: ImportOptions & { readonly rowsMax?: number } = {},
): Promise<DatasetDocument> {
  const encoder = new RowEncoder(parseSchema(schema), reading);
  const file = typeof source === 'string' ? { path: source, key: null } : source;
  const name = basename(file.path);
  if (!isPlainFileName(name)) throw unusableName(name);
  const writer = await DatasetFolderWriter.create(folder, encoder.columns.length);
  try {
    const copied = async function* (): AsyncGenerator<Uint8Array> {
      for await (const chunk of readSource(file, options)) {
        await writer.writeSource(chunk);
        yield chunk;
      }
    };
    const rows = await writeRows(
      writer,
      encoder,
      dataRecords(copied(), reading, (first) => requireColumns(schema, first), options.rowsMax),
    );
    return await writer.finish({
      schema,
      reading,
      rows,
      file: { name, ...(await writer.finishSource()) },
      statistics: encoder.statistics.map(({ missing, minimum, maximum }) => ({
        missing,
        minimum: minimum?.toString() ?? null,
        maximum: maximum?.toString() ?? null,
      })),
      rounding: roundingText(encoder),
      received: null,
    });
  } catch (error) {
    await writer.abandon();
    throw error;
  }
}

/** Encodes the records and writes them in batches. Returns the number of rows. */
async function writeRows(writer: DatasetFolderWriter, encoder: RowEncoder, records: AsyncIterable<CsvRecord>): Promise<number> {
  const batches = encoder.columns.map(({ width }) => ({ width, bytes: new Uint8Array(BATCH_ROWS * storedBytes(width)) }));
  let rows = 0;
  let batched = 0;
  const flush = async (): Promise<void> => {
    for (const [position, { width, bytes }] of batches.entries())
      await writer.writeColumn(position, bytes.subarray(0, batched * storedBytes(width)));
    batched = 0;
  };
  for await (const record of records) {
    const stored = encodeRecord(encoder, record);
    for (const [position, { width, bytes }] of batches.entries())
      writeStored(dataViewOf(bytes), width, batched, stored[position] as bigint);
    rows++;
    if (++batched === BATCH_ROWS) await flush();
  }
  await flush();
  return rows;
}

/** Calls `onFirst` with the column names, then yields the data records. */
async function* dataRecords(
  bytes: AsyncIterable<Uint8Array>,
  reading: FileReading,
  onFirst: (headers: readonly string[]) => void,
  rowsMax = ROWS_MAX,
): AsyncGenerator<CsvRecord> {
  let rows = 0;
  let first = true;
  for await (const record of csvRecords(csvText(bytes), reading.delimiter)) {
    if (first) {
      if (record.cells.length > FILE_COLUMNS_MAX) throw tooLarge(say`${record.cells.length} columns, more than ${FILE_COLUMNS_MAX}`);
      onFirst(record.cells.map((cell, source) => (reading.header && cell.trim()) || `column ${source + 1}`));
      first = false;
      if (reading.header) continue;
    }
    if (++rows > rowsMax) throw tooLarge(say`more than ${rowsMax} rows`);
    yield record;
  }
  if (rows === 0) throw empty();
}

async function* readSource(location: KeyedPath, options: ImportOptions): AsyncGenerator<Uint8Array> {
  let file: KeyedFile | undefined;
  try {
    file = await KeyedFile.open(location);
    let bytesRead = 0;
    for await (const chunk of file.pieces(0, file.size, READ_CHUNK_BYTES)) {
      options.signal?.throwIfAborted();
      bytesRead += chunk.length;
      yield chunk;
      options.onProgress?.({ bytesRead, bytesTotal: file.size });
    }
  } catch (error) {
    throw unreadable(location.path, error);
  } finally {
    await file?.close();
  }
}

function encodeRecord(encoder: RowEncoder, record: CsvRecord): bigint[] {
  const row = encoder.encode(record.cells);
  if (Array.isArray(row)) return row;
  throw cellRefused(record.line, row);
}

function roundingText(encoder: RowEncoder): { rounded: number; largestError: string }[] {
  return encoder.rounding.map(({ rounded, largestError }) => ({ rounded, largestError: formatDecimal(largestError) }));
}

function requireColumns(schema: Schema, headers: readonly string[]): void {
  const beyond = schema.columns.find((column) => column.source >= headers.length);
  if (beyond === undefined) return;
  throw new AppError('DATASET_SCHEMA_INVALID', {
    what: say`The column "${beyond.name}" is expected at position ${beyond.source + 1}, but the file ends with column ${headers.length}.`,
    consequence: 'Nothing was imported.',
    remedy: 'Inspect the file again and choose from its columns. It may use a different delimiter.',
  });
}

function cellRefused(line: number, { problem, column, text }: RowRefusal): AppError {
  const cell = text.length > CELL_QUOTED_MAX ? `${text.slice(0, CELL_QUOTED_MAX)}...` : text;
  const { low, high } = columnRange(column);
  const [what, remedy] = {
    'not-a-number': [
      say`"${cell}" is not a number`,
      say`Correct the cell or leave it empty, choose another decimal mark, or import the column as a category or as text. Thousands separators are not accepted.`,
    ],
    'not-a-timestamp': [
      say`"${cell}" is not a time of the chosen format`,
      say`Write times as 2026-01-31 12:00:00 or as seconds or milliseconds since 1970, or import the column as text.`,
    ],
    'missing-time': [say`the time is missing`, say`Fill in the time or remove the row.`],
    'out-of-range': [
      say`${cell} is outside ${low} to ${high}, the range of ${column.width} bits with ${column.scale} decimal places`,
      say`Choose a larger width (more bits for each value) or fewer decimal places for this column.`,
    ],
    'reserved-category': [say`"${cell}" cannot be used as a category`, say`Spell the value in another way.`],
    'time-not-increasing': [
      say`the time ${cell} is not later than the time in the previous row`,
      say`Sort the rows by time and remove rows with duplicate times, or import the column as text.`,
    ],
    'time-gap': [
      say`the time ${cell} is about 35 years or more after the time in the previous row`,
      say`Correct the time, or split the file.`,
    ],
    'too-many-categories': [
      say`there are more than ${CATEGORIES_MAX} different values, or they have more than ${CATEGORY_CHARACTERS_MAX} characters together`,
      say`Import the column as text.`,
    ],
    'category-collision': [
      say`"${cell}" cannot be distinguished from another value of the column`,
      say`Spell one of the two values in another way.`,
    ],
  }[problem] as [Sentence, Sentence];
  return new AppError(
    'DATASET_CELL_REFUSED',
    { what: say`Line ${line}, column "${column.name}": ${what}.`, consequence: 'Nothing was imported.', remedy },
    { data: { line, column: column.name, source: column.source, problem, low, high } },
  );
}

function unusableName(name: string): AppError {
  return new AppError('DATASET_FILE_NAME_REFUSED', {
    what: say`The file name "${name}" is not valid on every system.`,
    consequence: 'Nothing was imported.',
    remedy: 'Rename the file.',
  });
}

function tooLarge(what: Sentence): AppError {
  return new AppError('DATASET_TOO_LARGE', {
    what: say`The file has ${what}.`,
    consequence: 'Nothing was imported.',
    remedy: 'Split the file into several datasets.',
  });
}

function empty(): AppError {
  return new AppError('DATASET_EMPTY', {
    what: 'The file holds no rows of data.',
    consequence: 'Nothing was imported.',
    remedy: 'Choose a file with at least one row besides the names of the columns.',
  });
}
