/**
 * Reads the rows of a Parquet file that a user imports, one row group at a time.
 * The result is a `RowSource` as for CSV, so all cells become text, and numbers are written with the import's decimal mark.
 */
import { type FileMetaData, parquetMetadataAsync, type RowGroup } from 'hyparquet';
import { say } from '../../../base/sentence.ts';
import type { RowSink } from '../../../dataset/import/formats/records.ts';
import { SAMPLE_ROWS } from '../../../dataset/import/layout/layout.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import type { Row, RowSource } from '../../../dataset/import/plan.ts';
import { noRows, notATable } from '../../../dataset/import/refusals.ts';
import { decodingFailure, unsupported } from './format-refusals.ts';
import { type InputBytes, openBytes } from './input-bytes.ts';
import type { SourceFile } from './input-file.ts';
import { cellsOf } from './parquet/cells.ts';
import { columnsOf, type ParquetColumn, type ParquetColumns } from './parquet/columns.ts';
import { type NumberMark, programDecimals, withMark } from './typed-numbers.ts';

/** The size limit of one row group. It is high because pyarrow writes groups of a million rows. */
const GROUP_BYTES_MAX = 1_000_000_000n;

/** @throws AppError `DATASET_FILE_DAMAGED`, `DATASET_NOT_TEXT`, `DATASET_EMPTY`, and file system errors */
export async function parquetRows(source: SourceFile, importOptions: ImportOptions): Promise<RowSource> {
  const { groups, columns, causes, decisions } = await withFile(source, readFooter);
  if (groups.some((group) => group.total_byte_size > GROUP_BYTES_MAX))
    throw notATable('A row group of the Parquet file takes more than 1 GB.', 'Write the file again with smaller row groups.');
  if (columns.length === 0 && causes[0] !== undefined) throw unsupported(say`${causes[0]} The file has no other column that can be read.`);
  if (groups.length === 0 || columns.length === 0) throw noRows();
  const isNumber = columns.map(({ isNested, leaves }) => !isNested && /number|duration/.test(leaves[0]?.type.kind ?? ''));
  const withDecimalMark = (cells: readonly string[], mark: NumberMark) =>
    mark === '.' ? cells : cells.map((cell, column) => (isNumber[column] ? withMark(cell, mark) : cell));
  const first: Row[] = [];
  await withFile(source, (file) => readRows(file, groups, columns, (cells, line) => first.push({ cells, line }), SAMPLE_ROWS));
  const decimals = programDecimals(
    first.map(({ cells }) => withDecimalMark(cells, null)),
    importOptions,
  );
  const total = groups.reduce((sum, { num_rows }) => sum + Number(num_rows), 0);
  return {
    delimiter: ',',
    decimals,
    decisions,
    header: { names: columns.map(({ name }) => name), units: columns.map(({ unit }) => unit) },
    first: first.map(({ cells, line }) => ({ cells: withDecimalMark(cells, decimals.mark), line })),
    last: [],
    rows: (sink) =>
      withFile(source, (file) =>
        readRows(file, groups, columns, (cells, line) => sink(withDecimalMark(cells, decimals.mark), line), total, source.onRead),
      ),
  };
}

async function withFile<Result>(source: SourceFile, work: (file: InputBytes) => Promise<Result>): Promise<Result> {
  const file = await openBytes(source);
  try {
    return await work(file);
  } finally {
    await file.close();
  }
}

/** Returns the readable columns, and the row groups that have rows. `causes` explains why other columns cannot be read. */
async function readFooter(file: InputBytes): Promise<ParquetColumns & { readonly groups: FileMetaData['row_groups'] }> {
  if (Buffer.from(await file.read(0, 4)).toString() === 'PARE') throw unsupported(say`The Parquet file is encrypted.`);
  const slice = async (begin: number, end = file.size) => new Uint8Array(await file.read(begin, end - begin)).buffer;
  try {
    const metadata = await parquetMetadataAsync({ byteLength: file.size, slice });
    return { ...columnsOf(metadata), groups: metadata.row_groups.filter(({ num_rows }) => num_rows > 0n) };
  } catch (error) {
    return throwDecodingFailure(error);
  }
}

/** Passes the first `rowsMax` rows to `sink`. */
async function readRows(
  file: InputBytes,
  groups: readonly RowGroup[],
  columns: readonly ParquetColumn[],
  sink: RowSink,
  rowsMax: number,
  onRead?: SourceFile['onRead'],
): Promise<void> {
  let row = 0;
  for (const group of groups) {
    if (row === rowsMax) return;
    onRead?.(row, rowsMax);
    const readers: (() => string)[] = [];
    for (const column of columns) readers.push(await cellsOf(file, group, column).catch(throwDecodingFailure));
    for (const end = Math.min(rowsMax, row + Number(group.num_rows)); row < end;) sink(nextRow(readers), ++row);
  }
}

function nextRow(readers: readonly (() => string)[]): readonly string[] {
  try {
    return readers.map((next) => next());
  } catch (error) {
    return throwDecodingFailure(error);
  }
}

function throwDecodingFailure(error: unknown): never {
  throw decodingFailure(say`Parquet`, error);
}
