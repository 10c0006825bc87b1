/** Reads rows from a Parquet file, one row group at a time. */
import { stat } from 'node:fs/promises';
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from 'node:zlib';
import {
  type AsyncBuffer,
  type Compressors,
  type DecodedArray,
  type FileMetaData,
  parquetMetadataAsync,
  parquetRead,
  type SchemaElement,
} from 'hyparquet';
import { fromHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { Row } from '../../dataset/import/layout.ts';
import { damagedFile, noRows, notATable } from '../../dataset/import/refusals.ts';
import type { RowSource } from '../../dataset/import/rows.ts';
import { isoTime, readOffset } from '../../dataset/import/times.ts';
import { KeyedFile } from '../system/keyed-file.ts';
import type { SourceFile } from './input-file.ts';

const SAMPLE_ROWS = 1000;
/** The size limit of one row group. It is high because pyarrow writes groups of a million rows. */
const GROUP_BYTES_MAX = 1_000_000_000n;
const BILLION = 1_000_000_000n;

const compressors: Compressors = {
  GZIP: (input) => gunzipSync(input),
  BROTLI: (input) => brotliDecompressSync(input),
  ZSTD: (input) => zstdDecompressSync(input),
};
/** These parsers convert timestamps to nanoseconds since 1970, so that no precision is lost. */
const parsers = {
  timestampFromMilliseconds: (time: bigint) => time * 1_000_000n,
  timestampFromMicroseconds: (time: bigint) => time * 1000n,
  timestampFromNanoseconds: (time: bigint) => time,
  dateFromDays: (days: number) => new Date(days * 86_400_000).toISOString().slice(0, 10),
};

/** @throws AppError `DATASET_FILE_DAMAGED`, `DATASET_NOT_TEXT`, `DATASET_EMPTY`, and file system errors */
export async function parquetRows({ path, key, onRead }: SourceFile): Promise<RowSource> {
  const { size: byteLength } = await stat(path);
  const file: AsyncBuffer = {
    byteLength,
    async slice(begin, end = byteLength) {
      const opened = await KeyedFile.open(path, key && fromHex(key));
      try {
        return new Uint8Array(await opened.read(begin, end - begin)).buffer;
      } finally {
        await opened.close();
      }
    },
  };
  const metadata = await parquetMetadataAsync(file).catch((error: unknown) => {
    throw damagedFile(say`Parquet`, error);
  });
  if (metadata.row_groups.some((group) => group.total_byte_size > GROUP_BYTES_MAX))
    throw notATable('A row group of the Parquet file takes more than 1 GB.', 'Write the file again with smaller row groups.');
  const columns = columnsOf(metadata);
  const zones = zonesOf(metadata);
  const toText = columns.map((column) => textOfValue(column, zones.get(column.name) ?? 0));
  const first: Row[] = [];
  const [group] = metadata.row_groups;
  if (group === undefined || metadata.num_rows === 0n) throw noRows();
  await readGroup(file, metadata, columns, 0, Math.min(SAMPLE_ROWS, Number(group.num_rows)), toText, (cells, row) =>
    first.push({ cells, line: row }),
  );
  return {
    delimiter: ',',
    decisions: [],
    header: { names: columns.map(({ name }) => name), units: columns.map(() => null) },
    first,
    last: [],
    rows: async (sink) => {
      let start = 0;
      for (const { num_rows } of metadata.row_groups) {
        const end = start + Number(num_rows);
        onRead(start, Number(metadata.num_rows));
        await readGroup(file, metadata, columns, start, end, toText, sink);
        start = end;
      }
    },
  };
}

/** Returns the top-level columns. A column with nested fields counts as one column, and its values are imported as JSON text. */
function columnsOf({ schema }: FileMetaData): readonly SchemaElement[] {
  const columns: SchemaElement[] = [];
  for (let index = 1; index < schema.length; ) {
    columns.push(schema[index] as SchemaElement);
    index = afterElement(schema, index);
  }
  return columns;
}

function afterElement(schema: readonly SchemaElement[], index: number): number {
  let next = index + 1;
  for (let child = 0; child < (schema[index]?.num_children ?? 0); child++) next = afterElement(schema, next);
  return next;
}

/**
 * Returns each column's UTC offset from the pandas metadata, in minutes east of UTC.
 * The result omits a column with a named time zone, such as Europe/Berlin. We format the times of such a column in UTC.
 */
function zonesOf({ key_value_metadata }: FileMetaData): ReadonlyMap<string, number> {
  const text = key_value_metadata?.find(({ key }) => key === 'pandas')?.value ?? '{}';
  const zones = new Map<string, number>();
  try {
    const { columns = [] } = JSON.parse(text) as { columns?: { name?: string; metadata?: { timezone?: string } | null }[] };
    for (const { name, metadata } of columns) {
      const offset = readOffset(metadata?.timezone ?? '');
      if (name && offset !== null) zones.set(name, offset);
    }
  } catch {
    // The metadata is optional and may be malformed. The times are correct without it.
  }
  return zones;
}

type ToText = (value: unknown) => string;

function textOfValue({ type, converted_type, logical_type, scale }: SchemaElement, offset: number): ToText {
  const isTime = logical_type?.type === 'TIMESTAMP' || converted_type?.startsWith('TIMESTAMP') || type === 'INT96';
  const isLocal = (logical_type?.type === 'TIMESTAMP' && !logical_type.isAdjustedToUTC) || type === 'INT96';
  return (value) => {
    if (value === null || value === undefined) return '';
    if (typeof value === 'bigint' && isTime) {
      const nanos = ((value % BILLION) + BILLION) % BILLION;
      return isoTime({ seconds: Number((value - nanos) / BILLION), nanos: Number(nanos) }, isLocal ? null : offset);
    }
    if (logical_type?.type === 'TIME') {
      const nanos = Number(value) * { MILLIS: 1e6, MICROS: 1000, NANOS: 1 }[logical_type.unit];
      return nanos >= 0 && nanos < 86_400e9
        ? isoTime({ seconds: Math.floor(nanos / 1e9), nanos: nanos % 1e9 }, null).slice(11)
        : String(value);
    }
    // hyparquet computes a DECIMAL's value in floating point, so only 15 digits are exact. Rounding to 15 digits removes the error.
    if (typeof value === 'number' && scale) return String(Number(value.toPrecision(15)));
    if (typeof value === 'number') return type === 'FLOAT' ? shortest(value) : String(value);
    if (typeof value === 'object') return JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
    return String(value);
  };
}

/** Returns the shortest decimal text that gives `value` when it is parsed as a 32-bit float. */
function shortest(value: number): string {
  for (let digits = 6; digits < 9; digits++) {
    const text = Number(value.toPrecision(digits));
    if (Math.fround(text) === value) return String(text);
  }
  return String(Number(value.toPrecision(9)));
}

async function readGroup(
  file: AsyncBuffer,
  metadata: FileMetaData,
  columns: readonly SchemaElement[],
  start: number,
  end: number,
  toText: readonly ToText[],
  sink: (cells: readonly string[], row: number) => void,
): Promise<void> {
  const parts = new Map<string, { readonly rowStart: number; readonly columnData: DecodedArray }[]>();
  for (const { name } of columns) parts.set(name, []);
  try {
    const onChunk = (part: { columnName: string; columnData: DecodedArray; rowStart: number }) => parts.get(part.columnName)?.push(part);
    await parquetRead({ file, metadata, rowStart: start, rowEnd: end, compressors, parsers, onChunk });
  } catch (error) {
    throw damagedFile(say`Parquet`, error);
  }
  const readers = columns.map(({ name }, column) => cellReader(parts.get(name) ?? [], toText[column] as ToText));
  for (let row = start; row < end; row++)
    sink(
      readers.map((read) => read(row)),
      row + 1,
    );
}

/** Returns a function that reads one column's cells. `parts` must be sorted by `rowStart`, and rows must be read in ascending order. */
function cellReader(
  parts: readonly { readonly rowStart: number; readonly columnData: DecodedArray }[],
  toText: ToText,
): (row: number) => string {
  let index = 0;
  return (row) => {
    let part = parts[index];
    while (part !== undefined && row >= part.rowStart + part.columnData.length) part = parts[++index];
    return toText(part?.columnData[row - part.rowStart]);
  };
}
