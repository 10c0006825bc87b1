/**
 * The limits of the files that an import reads. docs/manual/limits.md states the main ones, and table/constants.ts has those of a dataset.
 * Each limit is checked before the work that it bounds, so a refusal needs little time and memory.
 * The functions here throw the AppError `DATASET_TOO_LARGE`.
 */

import { COLUMNS_MAX } from '../table/constants.ts';
import { cellTooLong, mostlyEmpty, nameTooLong, nestedTooDeeply, tooManyValues, tooWide } from './refusals.ts';

/** The data files of one import. */
export const FILES_MAX = 10_000;
/** All files in a folder, an archive or a workbook, whether they hold data or not. Also a workbook's sheets and number formats. */
export const ENTRIES_MAX = 100_000;
export const UNPACKED_BYTES_MAX = 16 * 2 ** 30;
/** Data that unpacks to more than `RATIO_FREE_BYTES` may be at most this many times as large as its packed form. */
export const RATIO_MAX = 300;
export const RATIO_FREE_BYTES = 20_000_000;
/** Workbooks and Parquet files cannot be read as a stream, so one in an archive is unpacked into memory. */
export const IN_MEMORY_BYTES_MAX = 100_000_000;

/** The columns of a file. A dataset can hold at most `COLUMNS_MAX` of them. */
const FILE_COLUMNS_MAX = 100_000;
/** The cells that the rows of a wide file may omit. An omitted cell takes no space in the file, but as much time as any other. */
const ABSENT_CELLS_MAX = 200_000_000;
/** The characters of a row in a text file, which is enough for 20,000 columns, and of a cell in any other format. */
export const TEXT_LENGTH_MAX = 4_000_000;
/** The characters of a JSON key, together with the keys around it, and of a workbook's number format. */
const NAME_LENGTH_MAX = 1000;
/** The levels of lists and objects in JSON, of tags in a workbook, and of fields in a Parquet file. */
const NESTING_MAX = 100;
/** The cells of a buyer's sample file, which is held in memory. */
export const SAMPLE_FILE_CELLS_MAX = 5_000_000;

/** The characters and the values of JSON that is parsed at once: one record, or a whole file that has no list of records. */
export const JSON_LENGTH_MAX = 64_000_000;
const JSON_VALUES_MAX = 30_000_000;

/** Each part of a workbook that is kept in memory, such as its shared strings. */
export const WORKBOOK_PART_BYTES_MAX = 200_000_000;
export const MERGED_RANGES_MAX = 1_000_000;

export const PARQUET_FOOTER_BYTES_MAX = 32_000_000;
/** One unpacked row group. The limit is high because pyarrow writes groups of a million rows. */
export const PARQUET_GROUP_BYTES_MAX = 1_000_000_000;

export function requireReadable(columns: number): void {
  if (columns > FILE_COLUMNS_MAX) throw tooWide(FILE_COLUMNS_MAX);
}

/** Refuses a wide table whose rows omit most cells. */
export function requireFilled(columns: number, absentCells: number): void {
  requireReadable(columns);
  if (columns > COLUMNS_MAX && absentCells > ABSENT_CELLS_MAX) throw mostlyEmpty(columns);
}

export function requireJsonValues(values: number): void {
  if (values > JSON_VALUES_MAX) throw tooManyValues(JSON_VALUES_MAX);
}

export function requireCellLength(length: number): void {
  if (length > TEXT_LENGTH_MAX) throw cellTooLong(TEXT_LENGTH_MAX);
}

export function requireNameLength(length: number): void {
  if (length > NAME_LENGTH_MAX) throw nameTooLong(NAME_LENGTH_MAX);
}

export function requireDepth(levels: number): void {
  if (levels > NESTING_MAX) throw nestedTooDeeply(NESTING_MAX);
}
