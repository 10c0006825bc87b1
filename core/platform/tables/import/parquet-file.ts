/**
 * Reads the rows of a Parquet file that a user imports, one row group at a time.
 * The result is a `RowSource` as for CSV, whose numbers are written with the import's decimal mark.
 */

import { type FileMetaData, parquetMetadataAsync } from 'hyparquet';
import { say } from '../../../base/sentence.ts';
import { sampleRows } from '../../../dataset/import/layout/layout.ts';
import { PARQUET_FOOTER_BYTES_MAX, PARQUET_GROUP_BYTES_MAX } from '../../../dataset/import/limits.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import type { RowSource } from '../../../dataset/import/plan.ts';
import { footerTooLarge, groupTooLarge, noRows, tooManyRows } from '../../../dataset/import/refusals.ts';
import { ROWS_MAX } from '../../../dataset/table/constants.ts';
import { decodingFailure, unsupported } from './format-refusals.ts';
import { openBytes } from './input-bytes.ts';
import type { SourceFile } from './input-file.ts';
import { cellReaders } from './parquet/cells.ts';
import { columnsOf, type ParquetColumns } from './parquet/columns.ts';
import type { Cell } from './parquet/values.ts';
import { type NumberMark, type TypedRow, typedRows, withMark } from './typed-numbers.ts';

/** @throws AppError `DATASET_FILE_DAMAGED`, `DATASET_TOO_LARGE`, `DATASET_NOT_TEXT`, `DATASET_EMPTY`, and file system errors */
export async function parquetRows(source: SourceFile, importOptions: ImportOptions): Promise<RowSource> {
  const { groups, columns, causes, decisions } = await readFooter(source);
  const total = groups.reduce((sum, { num_rows }) => sum + Number(num_rows), 0);
  if (total > ROWS_MAX) throw tooManyRows(total, ROWS_MAX);
  if (groups.some((group) => group.total_byte_size > PARQUET_GROUP_BYTES_MAX)) throw groupTooLarge(PARQUET_GROUP_BYTES_MAX);
  if (columns.length === 0 && causes[0] !== undefined) throw unsupported(say`${causes[0]} The file has no other column that can be read.`);
  if (groups.length === 0 || columns.length === 0) throw noRows();
  const isNumber = columns.map(({ isNested, leaves }) => !isNested && /number|duration/.test(leaves[0]?.type.kind ?? ''));
  const textOf = (cell: Cell, mark: NumberMark, column: number) => (isNumber[column] ? withMark(String(cell), mark) : String(cell));
  const readRows = async (sink: (cells: readonly Cell[], line: number) => void, rowsMax: number, onRead?: SourceFile['onRead']) => {
    await using file = await openBytes(source);
    let row = 0;
    for (const group of groups) {
      if (row === rowsMax) return;
      onRead?.(row, rowsMax);
      const readers = await cellReaders(file, group, columns).catch(throwDecodingFailure);
      for (const end = Math.min(rowsMax, row + Number(group.num_rows)); row < end;) sink(nextRow(readers), ++row);
    }
  };
  const first: TypedRow<Cell>[] = [];
  await readRows((values, line) => first.push({ values, line }), sampleRows(columns.length));
  const header = { names: columns.map(({ name }) => name), units: columns.map(({ unit }) => unit) };
  return { ...typedRows({ first, each: (sink) => readRows(sink, total, source.onRead), textOf }, importOptions), decisions, header };
}

/** Returns the readable columns, and the row groups that have rows. `causes` explains why other columns cannot be read. */
async function readFooter(source: SourceFile): Promise<ParquetColumns & { readonly groups: FileMetaData['row_groups'] }> {
  await using file = await openBytes(source);
  if (Buffer.from(await file.read(0, 4)).toString() === 'PARE') throw unsupported(say`The Parquet file is encrypted.`);
  const slice = async (begin: number, end = file.size) => new Uint8Array(await file.read(begin, end - begin)).buffer;
  try {
    const end = Buffer.from(await slice(file.size - 8));
    if (end.includes('PAR1', 4) && end.readUInt32LE() > PARQUET_FOOTER_BYTES_MAX) throw footerTooLarge(PARQUET_FOOTER_BYTES_MAX);
    const metadata = await parquetMetadataAsync({ byteLength: file.size, slice });
    return { ...columnsOf(metadata), groups: metadata.row_groups.filter(({ num_rows }) => num_rows > 0n) };
  } catch (error) {
    return throwDecodingFailure(error);
  }
}

function nextRow(readers: readonly (() => Cell)[]): readonly Cell[] {
  try {
    return readers.map((next) => next());
  } catch (error) {
    return throwDecodingFailure(error);
  }
}

function throwDecodingFailure(error: unknown): never {
  throw decodingFailure(say`Parquet`, error);
}
