/** Builds the errors that can occur while a user imports a data file. Each error states the cause, the consequence and the next step. */

import { AppError, type ErrorData, isAppError } from '../../base/app-error.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import { type LocalizedText, type Sentence, say } from '../../base/sentence.ts';

const fewerFiles = say`Import fewer files at a time.`;
const divideFile = say`Divide the file, and import each part on its own.`;
const exportFewer = say`Export fewer columns, or export one row for each sensor and time.`;
const saveAsCsv = say`Save the table as CSV and import that file.`;
const saveAsLines = say`Save the data as CSV, or as JSON Lines with one row in each line.`;
const shortenText = say`Shorten or remove that text, and import the file again.`;
const chooseColumns = say`Choose which columns to record. On the command line, use --columns.`;
const chooseName = say`Choose another name.`;
const saveAgain = say`Check that the file is complete, or save the data again.`;
const sameColumns = say`Import files together only if they have the same columns.`;

function refusal(code: ErrorCode, what: LocalizedText, remedy: LocalizedText, details?: { data?: ErrorData; cause?: unknown }): AppError {
  return new AppError(code, { what, consequence: 'Nothing was imported.', remedy }, details);
}

const tooLarge = (what: Sentence, remedy: Sentence) => refusal('DATASET_TOO_LARGE', what, remedy);
const malformedLine = (line: number, what: Sentence, remedy: Sentence) =>
  refusal('DATASET_CSV_MALFORMED', what, remedy, { data: { line } });

// Files that cannot be read

/** Converts a file system error to AppError `DATASET_SOURCE_UNREADABLE`. Returns other errors unchanged. */
export function unreadable(file: string, error: unknown): unknown {
  if (isAppError(error) || !(error instanceof Error) || !('syscall' in error)) return error;
  const code = 'code' in error ? String(error.code) : 'unknown';
  const remedy = 'Check that the file exists and that you have permission to read it.';
  return refusal('DATASET_SOURCE_UNREADABLE', say`The file ${file} cannot be read (${code}).`, remedy, { data: { code }, cause: error });
}

export function damagedFile(format: Sentence, cause: unknown): AppError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const what = say`The ${format} file is damaged or uses a feature that is not supported: ${reason}.`;
  return refusal('DATASET_FILE_DAMAGED', what, 'Open the file with the program that wrote it and save it again.', { cause });
}

export function notATable(what: LocalizedText, remedy: LocalizedText): AppError {
  return refusal('DATASET_NOT_TEXT', what, remedy);
}

/** `limit` is given if the file goes on, but the row has reached that many characters. */
export function unclosedQuote(line: number, limit?: number): AppError {
  const remedy = say`Close the quote or remove it. Or choose to skip damaged lines.`;
  if (limit === undefined) return malformedLine(line, say`A quote is opened in line ${line} and never closed.`, remedy);
  return malformedLine(line, say`A quote is opened in line ${line} and not closed within ${limit} characters.`, remedy);
}

export const rowTooLong = (line: number, limit: number): AppError =>
  malformedLine(
    line,
    say`Line ${line} of the file is longer than ${limit} characters.`,
    say`Check that the file is a table. Perhaps a quote is not closed.`,
  );
export const otherWidth = (line: number, cells: number, width: number): AppError =>
  malformedLine(
    line,
    say`Line ${line} of the file has ${cells} cells, but the table has ${width} columns.`,
    say`Correct the line, and put quotes around cells that contain the delimiter. Or choose another delimiter or range, or skip damaged lines.`,
  );
export const nulBytes = (line: number): AppError =>
  notATable(say`Line ${line} is damaged: it contains NUL bytes.`, say`Remove that line, and import the file again.`);
export const secondTable = (line: number): AppError =>
  malformedLine(
    line,
    say`The file holds more than one table: line ${line} is the header of another table.`,
    say`Choose the range to read. On the command line, use --range.`,
  );
export const brokenJson = (line: number, cause?: unknown): AppError =>
  refusal('DATASET_JSON_MALFORMED', say`The record that ends near line ${line} of the file is not valid JSON.`, saveAgain, {
    data: { line },
    cause,
  });
export const noRecords = (): AppError =>
  refusal(
    'DATASET_JSON_MALFORMED',
    'The JSON file holds no list of rows.',
    'Save the data as a list of objects, one for each row, or as CSV.',
  );
export const noFile = (path: string): AppError =>
  refusal(
    'DATASET_SOURCE_UNREADABLE',
    say`${path} is a pipe or a device, not a file.`,
    'Choose a file, or several files with the same columns.',
  );
export const fileChanged = (): AppError =>
  refusal(
    'DATASET_FILE_CHANGED',
    'The file has changed since Vouchsafe inspected it, and now has fewer columns.',
    'Choose the file again, and look at its columns.',
  );
export const cancelled = (): AppError =>
  refusal('FILE_CANCELLED', 'The work on the file was cancelled.', 'Start it again whenever you like.');
export const noRows = (): AppError =>
  refusal('DATASET_EMPTY', 'The file holds no rows of data.', 'Choose a file with at least one row besides the names of the columns.');
export const groupTooLarge = (limit: number): AppError =>
  notATable(say`A row group of the Parquet file takes more than ${limit / 1e9} GB.`, 'Write the file again with smaller row groups.');
export const noPoint = (line: number): AppError =>
  refusal('DATASET_CSV_MALFORMED', say`Line ${line} of the file is not a valid InfluxDB data line with values and a time.`, saveAgain);
export const intervalInvalid = (line: number): AppError =>
  refusal(
    'DATASET_FILE_DAMAGED',
    say`Line ${line} of the NEM12 file has an invalid interval length.`,
    'Correct the line. The usual lengths are 5, 15 and 30 minutes.',
  );
export const noDataFiles = (container: string): AppError =>
  refusal(
    'DATASET_SOURCE_UNREADABLE',
    say`${container} holds no file with a known extension for tables, such as .csv or .xlsx.`,
    'Choose the data files directly. If they are in an archive, unpack it first.',
  );

// Files that do not fit together

export function otherColumn(file: string, column: string, referenceFile: string): AppError {
  const what = say`${file} has no column "${column}", but ${referenceFile} has one.`;
  return refusal('DATASET_COLUMNS_DIFFER', what, sameColumns, { data: { file, column } });
}

type GivenUnit = { readonly name: string; readonly unit: string | null | undefined };

export function otherUnit(column: string, file: GivenUnit, referenceFile: GivenUnit): AppError {
  const what = say`The column "${column}" has the unit "${file.unit ?? ''}" in ${file.name}, but "${referenceFile.unit ?? ''}" in ${referenceFile.name}.`;
  return refusal('DATASET_COLUMNS_DIFFER', what, sameColumns, { data: { file: file.name, column } });
}

export const inFile = (name: string, { code, sentences, data, cause }: AppError): AppError =>
  new AppError(code, { ...sentences, what: say`${name}: ${sentences.what}` }, { data: { ...data, file: name }, cause });
export const otherZone = (file: string, referenceFile: string): AppError =>
  refusal(
    'DATASET_COLUMNS_DIFFER',
    say`${file} names another time zone than ${referenceFile}.`,
    'Import the files one by one, or choose one time zone for all of them.',
  );
export const noDateInName = (): AppError =>
  refusal(
    'DATASET_COLUMNS_DIFFER',
    'The rows have only a time of day, and the name of the file has no valid date.',
    'Put a date such as 2026-03-16 into the name, or leave the file out.',
  );

// Limits

export const noTableAtTop = (lines: number): AppError =>
  tooLarge(
    say`The first ${lines} lines of the file are empty or comments.`,
    say`Remove these lines, or choose the range to read. On the command line, use --range.`,
  );
export const nestedTooDeeply = (limit: number): AppError =>
  tooLarge(say`The content of the file is nested more than ${limit} levels deep.`, saveAsCsv);
export const cellTooLong = (limit: number): AppError =>
  tooLarge(say`A cell or another text in the file is longer than ${limit} characters.`, shortenText);
export const nameTooLong = (limit: number): AppError =>
  tooLarge(say`A field name or a number format in the file is longer than ${limit} characters.`, shortenText);
export const jsonTooLong = (line: number, limit: number): AppError =>
  tooLarge(say`The JSON list or object that begins in line ${line} is longer than ${limit} characters.`, saveAsLines);
export const tooManyValues = (limit: number): AppError =>
  tooLarge(say`A JSON list or object gives more than ${limit} values, which are too many to read at once.`, saveAsLines);
export const workbookTooComplex = (limit: number): AppError =>
  tooLarge(say`The workbook has more than ${limit} sheets, links or number formats.`, saveAsCsv);
export const tooManyMerges = (limit: number): AppError =>
  tooLarge(say`The sheet has more than ${limit} ranges of merged cells.`, saveAsCsv);
export const footerTooLarge = (limit: number): AppError =>
  tooLarge(
    say`The footer of the Parquet file, which lists its columns and row groups, takes more than ${limit / 1e6} MB.`,
    say`Write the file again with fewer columns or larger row groups.`,
  );
export const tooManyColumns = (columns: number, limit: number): AppError =>
  tooLarge(say`The file has ${columns} columns, more than ${limit}.`, chooseColumns);
export const tooWide = (limit: number): AppError => tooLarge(say`The table has more than ${limit} columns.`, exportFewer);
export const mostlyEmpty = (columns: number): AppError =>
  tooLarge(
    say`The rows of the file have at least ${columns} different columns or keys (field names), but each row has only a few of them. The table would be too large and mostly empty.`,
    exportFewer,
  );
export const tooManyRows = (rows: number, limit: number): AppError =>
  tooLarge(say`The file has ${rows} rows, more than ${limit}.`, divideFile);
export const tooManyTables = (limit: number): AppError => tooLarge(say`The file holds more than ${limit} tables.`, divideFile);
export const textsTooLong = (): AppError =>
  tooLarge(say`A column has too much text for a dataset. Many of its rows have 4,000 characters or more.`, chooseColumns);
export const tooManyFiles = (limit: number): AppError => tooLarge(say`There are more than ${limit} files.`, fewerFiles);
export const tooManyEntries = (limit: number): AppError =>
  tooLarge(
    say`The archive or workbook holds more than ${limit} files.`,
    say`If the file is an archive, unpack it and import fewer files at a time. If it is a workbook, save it as CSV.`,
  );
export const tooManyGaps = (files: number, columns: number): AppError =>
  tooLarge(say`The ${files} files have ${columns} different columns. That is too many for one table.`, fewerFiles);
export const tooManyCorrections = (limit: number): AppError =>
  tooLarge(say`The time ranges of the files overlap too much. More than ${limit} rows lie in the overlap.`, fewerFiles);
export const tooMuchPacked = (): AppError =>
  tooLarge(say`The content of the archive is too large or too highly compressed.`, say`Unpack it and import the table in it.`);

// Options that do not fit the file

export const noNumberColumn = (name: string): AppError =>
  refusal('ARGUMENT_INVALID', say`The file has no number column "${name}".`, 'See its columns with `vouchsafe dataset inspect`.');
export const noColumn = (name: string): AppError =>
  refusal('DATASET_NO_COLUMN', say`The file has no column "${name}".`, 'Inspect the file, and use the column names shown there.', {
    data: { name },
  });
export const badName = (column: string): AppError =>
  refusal('ARGUMENT_INVALID', say`The new name of the column "${column}" is empty, too long, or has invisible characters.`, chooseName);
export const takenName = (name: string): AppError =>
  refusal('ARGUMENT_INVALID', say`Two columns would have the name "${name}".`, chooseName);
export const sharedName = (name: string, first: number, second: number): AppError =>
  refusal(
    'ARGUMENT_INVALID',
    say`The columns ${first} and ${second} both have the name "${name}".`,
    'Give the number of the column instead of its name.',
  );
/** Returns the error for a user's option that cannot be applied to the file, such as an unknown sheet name. */
export const optionNotApplicable = (what: LocalizedText, remedy: LocalizedText = say`Change this choice, or leave it out.`): AppError =>
  refusal('DATASET_ANSWER_UNFIT', what, remedy);
export const noSheet = (name: string, sheets: readonly string[]): AppError =>
  optionNotApplicable(say`The workbook has no sheet "${name}". Its sheets are: ${sheets.slice(0, 50).join(', ')}.`);
export const noTable = (number: number, tables: number): AppError =>
  optionNotApplicable(say`The file has no table ${number}. Number of tables in the file: ${tables}.`);
export const notJoinable = (): AppError =>
  optionNotApplicable(
    say`The tables cannot be joined. Joining works only if every table has a time column, and no table has a column that names the sensor of each row.`,
  );
export const noFactors = (): AppError =>
  optionNotApplicable(say`The file has no row with a factor for each column.`, say`Import it without applying factors.`);
export const noLine = (line: number): AppError =>
  optionNotApplicable(
    say`Line ${line} is empty, or is not among the first 1,000 lines that are read.`,
    say`Choose another line, or a range that begins at this line.`,
  );
export const noTimes = (columns: readonly string[]): AppError =>
  optionNotApplicable(
    say`These columns do not form a time: ${columns.join(', ')}.`,
    say`Choose columns with a date. If the column holds elapsed seconds, enter the start time.`,
  );
export const noElapsedTimeColumn = (): AppError =>
  optionNotApplicable(
    say`A start time is set, but no column holds elapsed time.`,
    say`Choose the column with the elapsed seconds as the time, or remove the start time.`,
  );
export const notLongFormat = (): AppError =>
  optionNotApplicable(say`A table with a row for each sensor needs three different columns: time, sensor and value.`);
export const notForFormat = (): AppError =>
  optionNotApplicable(
    say`One of the import options that you chose does not apply to the format of this file. Only workbooks have sheets, and only text files have a delimiter. Ranges and line numbers work in workbooks and text files.`,
  );
export const noBurst = (number: number, bursts: number): AppError =>
  optionNotApplicable(
    say`The file has no burst (run of fast samples) with the number ${number}. Number of bursts that you can import separately: ${bursts}.`,
  );
