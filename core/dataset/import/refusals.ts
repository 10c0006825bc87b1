/** Builds the errors that can occur while a user imports a data file. Each error states the cause, the consequence and the next step. */
import { AppError, isAppError } from '../../base/app-error.ts';
import { type LocalizedText, type Sentence, say } from '../../base/sentence.ts';

const nothingImported = 'Nothing was imported.';
const fewerFiles = say`Import fewer files at a time.`;
const divideFile = say`Divide the file, and import each part on its own.`;
const exportFewer = say`Export fewer columns, or export one row for each sensor and time.`;
const saveAsCsv = say`Save the table as CSV and import that file.`;
const saveAsLines = say`Save the data as CSV, or as JSON Lines with one row in each line.`;
const shortenText = say`Shorten or remove that text, and import the file again.`;
const chooseColumns = say`Choose which columns to record. On the command line, use --columns.`;

function tooLarge(what: Sentence, remedy: Sentence): AppError {
  return new AppError('DATASET_TOO_LARGE', { what, consequence: nothingImported, remedy });
}

function malformedLine(line: number, what: Sentence, remedy: Sentence): AppError {
  return new AppError('DATASET_CSV_MALFORMED', { what, consequence: nothingImported, remedy }, { data: { line } });
}

/** Converts a file system error to AppError `DATASET_SOURCE_UNREADABLE`. Returns other errors unchanged. */
export function unreadable(file: string, error: unknown): unknown {
  if (isAppError(error) || !(error instanceof Error) || !('syscall' in error)) return error;
  const code = 'code' in error ? String(error.code) : 'unknown';
  return new AppError(
    'DATASET_SOURCE_UNREADABLE',
    {
      what: say`The file ${file} cannot be read (${code}).`,
      consequence: nothingImported,
      remedy: 'Check that the file exists and that you have permission to read it.',
    },
    { data: { code }, cause: error },
  );
}

export function rowTooLong(line: number, limit: number): AppError {
  return malformedLine(
    line,
    say`Line ${line} of the file is longer than ${limit} characters.`,
    say`Check that the file is a table. Perhaps a quote is not closed.`,
  );
}

/** `limit` is given if the file goes on, but the row has reached that many characters. */
export function unclosedQuote(line: number, limit?: number): AppError {
  return malformedLine(
    line,
    limit === undefined
      ? say`A quote is opened in line ${line} and never closed.`
      : say`A quote is opened in line ${line} and not closed within ${limit} characters.`,
    say`Close the quote or remove it. Or choose to skip damaged lines.`,
  );
}

export function otherWidth(line: number, cells: number, width: number): AppError {
  return malformedLine(
    line,
    say`Line ${line} of the file has ${cells} cells, but the table has ${width} columns.`,
    say`Correct the line, and put quotes around cells that contain the delimiter. Or choose another delimiter or range, or skip damaged lines.`,
  );
}

export function nulBytes(line: number): AppError {
  return notATable(say`Line ${line} is damaged: it contains NUL bytes.`, say`Remove that line, and import the file again.`);
}

export function secondTable(line: number): AppError {
  return malformedLine(
    line,
    say`The file holds more than one table: line ${line} is the header of another table.`,
    say`Choose the range to read. On the command line, use --range.`,
  );
}

export function brokenJson(line: number, cause?: unknown): AppError {
  return new AppError(
    'DATASET_JSON_MALFORMED',
    {
      what: say`The record that ends near line ${line} of the file is not valid JSON.`,
      consequence: nothingImported,
      remedy: 'Check that the file is complete, or save the data again.',
    },
    { data: { line }, cause },
  );
}

export function noRecords(): AppError {
  return new AppError('DATASET_JSON_MALFORMED', {
    what: 'The JSON file holds no list of rows.',
    consequence: nothingImported,
    remedy: 'Save the data as a list of objects, one for each row, or as CSV.',
  });
}

export function noFile(path: string): AppError {
  return new AppError('DATASET_SOURCE_UNREADABLE', {
    what: say`${path} is a pipe or a device, not a file.`,
    consequence: nothingImported,
    remedy: 'Choose a file, or several files with the same columns.',
  });
}

/** Returns the error for a file that changed between the inspection and the import. */
export function fileChanged(): AppError {
  return new AppError('DATASET_FILE_CHANGED', {
    what: 'The file has changed since Vouchsafe inspected it, and now has fewer columns.',
    consequence: 'Nothing was imported.',
    remedy: 'Choose the file again, and look at its columns.',
  });
}

/** Adds the file name to an error. */
export function inFile(name: string, { code, sentences, data, cause }: AppError): AppError {
  return new AppError(code, { ...sentences, what: say`${name}: ${sentences.what}` }, { data: { ...data, file: name }, cause });
}

function columnsDiffer(file: string, column: string, what: Sentence): AppError {
  const remedy = say`Import files together only if they have the same columns.`;
  return new AppError('DATASET_COLUMNS_DIFFER', { what, consequence: nothingImported, remedy }, { data: { file, column } });
}

export function otherColumn(file: string, column: string, referenceFile: string): AppError {
  return columnsDiffer(file, column, say`${file} has no column "${column}", but ${referenceFile} has one.`);
}

interface GivenUnit {
  readonly name: string;
  readonly unit: string | null | undefined;
}

export function otherUnit(column: string, file: GivenUnit, referenceFile: GivenUnit): AppError {
  const what = say`The column "${column}" has the unit "${file.unit ?? ''}" in ${file.name}, but "${referenceFile.unit ?? ''}" in ${referenceFile.name}.`;
  return columnsDiffer(file.name, column, what);
}

export function noNumberColumn(name: string): AppError {
  return new AppError('ARGUMENT_INVALID', {
    what: say`The file has no number column "${name}".`,
    consequence: 'Nothing was imported.',
    remedy: 'See its columns with `vouchsafe dataset inspect`.',
  });
}

export function noColumn(name: string): AppError {
  return new AppError(
    'DATASET_NO_COLUMN',
    {
      what: say`The file has no column "${name}".`,
      consequence: nothingImported,
      remedy: 'Inspect the file, and use the column names shown there.',
    },
    { data: { name } },
  );
}

export function badName(column: string): AppError {
  const what = say`The new name of the column "${column}" is empty, too long, or has invisible characters.`;
  return new AppError('ARGUMENT_INVALID', { what, consequence: nothingImported, remedy: 'Choose another name.' });
}

export function takenName(name: string): AppError {
  const what = say`Two columns would have the name "${name}".`;
  return new AppError('ARGUMENT_INVALID', { what, consequence: nothingImported, remedy: 'Choose another name.' });
}

export function sharedName(name: string, first: number, second: number): AppError {
  const what = say`The columns ${first} and ${second} both have the name "${name}".`;
  return new AppError('ARGUMENT_INVALID', {
    what,
    consequence: nothingImported,
    remedy: 'Give the number of the column instead of its name.',
  });
}

export function cancelled(): AppError {
  return new AppError('FILE_CANCELLED', {
    what: 'The work on the file was cancelled.',
    consequence: nothingImported,
    remedy: 'Start it again whenever you like.',
  });
}

export function noRows(): AppError {
  return new AppError('DATASET_EMPTY', {
    what: 'The file holds no rows of data.',
    consequence: nothingImported,
    remedy: 'Choose a file with at least one row besides the names of the columns.',
  });
}

export function noTableAtTop(lines: number): AppError {
  return tooLarge(
    say`The first ${lines} lines of the file are empty or comments.`,
    say`Remove these lines, or choose the range to read. On the command line, use --range.`,
  );
}

export function nestedTooDeeply(limit: number): AppError {
  return tooLarge(say`The content of the file is nested more than ${limit} levels deep.`, saveAsCsv);
}

export function cellTooLong(limit: number): AppError {
  return tooLarge(say`A cell or another text in the file is longer than ${limit} characters.`, shortenText);
}

export function nameTooLong(limit: number): AppError {
  return tooLarge(say`A field name or a number format in the file is longer than ${limit} characters.`, shortenText);
}

export function jsonTooLong(line: number, limit: number): AppError {
  return tooLarge(say`The JSON list or object that begins in line ${line} is longer than ${limit} characters.`, saveAsLines);
}

export function tooManyValues(limit: number): AppError {
  return tooLarge(say`A JSON list or object gives more than ${limit} values, which are too many to read at once.`, saveAsLines);
}

export function workbookTooComplex(limit: number): AppError {
  return tooLarge(say`The workbook has more than ${limit} sheets, links or number formats.`, saveAsCsv);
}

export function tooManyMerges(limit: number): AppError {
  return tooLarge(say`The sheet has more than ${limit} ranges of merged cells.`, saveAsCsv);
}

export function footerTooLarge(limit: number): AppError {
  return tooLarge(
    say`The footer of the Parquet file, which lists its columns and row groups, takes more than ${limit / 1e6} MB.`,
    say`Write the file again with fewer columns or larger row groups.`,
  );
}

export function groupTooLarge(limit: number): AppError {
  return notATable(
    say`A row group of the Parquet file takes more than ${limit / 1e9} GB.`,
    'Write the file again with smaller row groups.',
  );
}

export function tooManyColumns(columns: number, limit: number): AppError {
  return tooLarge(say`The file has ${columns} columns, more than ${limit}.`, chooseColumns);
}

export function tooWide(limit: number): AppError {
  return tooLarge(say`The table has more than ${limit} columns.`, exportFewer);
}

export function mostlyEmpty(columns: number): AppError {
  return tooLarge(
    say`The rows of the file have at least ${columns} different columns or keys (field names), but each row has only a few of them. The table would be too large and mostly empty.`,
    exportFewer,
  );
}

export function tooManyRows(rows: number, limit: number): AppError {
  return tooLarge(say`The file has ${rows} rows, more than ${limit}.`, divideFile);
}

export function tooManyTables(limit: number): AppError {
  return tooLarge(say`The file holds more than ${limit} tables.`, divideFile);
}

export function textsTooLong(): AppError {
  return tooLarge(say`A column has too much text for a dataset. Many of its rows have 4,000 characters or more.`, chooseColumns);
}

export function damagedFile(format: Sentence, cause: unknown): AppError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  return new AppError(
    'DATASET_FILE_DAMAGED',
    {
      what: say`The ${format} file is damaged or uses a feature that is not supported: ${reason}.`,
      consequence: nothingImported,
      remedy: 'Open the file with the program that wrote it and save it again.',
    },
    { cause },
  );
}

export function notATable(what: LocalizedText, remedy: LocalizedText): AppError {
  return new AppError('DATASET_NOT_TEXT', { what, consequence: nothingImported, remedy });
}

export function noPoint(line: number): AppError {
  return new AppError('DATASET_CSV_MALFORMED', {
    what: say`Line ${line} of the file is not a valid InfluxDB data line with values and a time.`,
    consequence: nothingImported,
    remedy: 'Check that the file is complete, or save the data again.',
  });
}

/** Returns the error for a user's option that cannot be applied to the file, such as an unknown sheet name. */
export function optionNotApplicable(what: LocalizedText, remedy: LocalizedText = say`Change this choice, or leave it out.`): AppError {
  return new AppError('DATASET_ANSWER_UNFIT', { what, consequence: nothingImported, remedy });
}

export function noSheet(name: string, sheets: readonly string[]): AppError {
  return optionNotApplicable(say`The workbook has no sheet "${name}". Its sheets are: ${sheets.slice(0, 50).join(', ')}.`);
}

export function noTable(number: number, tables: number): AppError {
  return optionNotApplicable(say`The file has no table ${number}. Number of tables in the file: ${tables}.`);
}

export function notJoinable(): AppError {
  return optionNotApplicable(
    say`The tables cannot be joined. Joining works only if every table has a time column, and no table has a column that names the sensor of each row.`,
  );
}

export function otherZone(file: string, referenceFile: string): AppError {
  return new AppError('DATASET_COLUMNS_DIFFER', {
    what: say`${file} names another time zone than ${referenceFile}.`,
    consequence: nothingImported,
    remedy: 'Import the files one by one, or choose one time zone for all of them.',
  });
}

export function noFactors(): AppError {
  return optionNotApplicable(say`The file has no row with a factor for each column.`, say`Import it without applying factors.`);
}

export function noLine(line: number): AppError {
  return optionNotApplicable(
    say`Line ${line} is empty, or is not among the first 1,000 lines that are read.`,
    say`Choose another line, or a range that begins at this line.`,
  );
}

export function noTimes(columns: readonly string[]): AppError {
  return optionNotApplicable(
    say`These columns do not form a time: ${columns.join(', ')}.`,
    say`Choose columns with a date. If the column holds elapsed seconds, enter the start time.`,
  );
}

export function noElapsedTimeColumn(): AppError {
  return optionNotApplicable(
    say`A start time is set, but no column holds elapsed time.`,
    say`Choose the column with the elapsed seconds as the time, or remove the start time.`,
  );
}

export function notLongFormat(): AppError {
  return optionNotApplicable(say`A table with a row for each sensor needs three different columns: time, sensor and value.`);
}

export function notForFormat(): AppError {
  return optionNotApplicable(
    say`One of the import options that you chose does not apply to the format of this file. Only workbooks have sheets, and only text files have a delimiter. Ranges and line numbers work in workbooks and text files.`,
  );
}

export function intervalInvalid(line: number): AppError {
  return new AppError('DATASET_FILE_DAMAGED', {
    what: say`Line ${line} of the NEM12 file has an invalid interval length.`,
    consequence: nothingImported,
    remedy: 'Correct the line. The usual lengths are 5, 15 and 30 minutes.',
  });
}

export function noDataFiles(container: string): AppError {
  return new AppError('DATASET_SOURCE_UNREADABLE', {
    what: say`${container} holds no file with a known extension for tables, such as .csv or .xlsx.`,
    consequence: nothingImported,
    remedy: 'Choose the data files directly. If they are in an archive, unpack it first.',
  });
}

export function tooManyFiles(limit: number): AppError {
  return tooLarge(say`There are more than ${limit} files.`, fewerFiles);
}

export function tooManyEntries(limit: number): AppError {
  return tooLarge(
    say`The archive or workbook holds more than ${limit} files.`,
    say`If the file is an archive, unpack it and import fewer files at a time. If it is a workbook, save it as CSV.`,
  );
}

export function tooManyGaps(files: number, columns: number): AppError {
  return tooLarge(say`The ${files} files have ${columns} different columns. That is too many for one table.`, fewerFiles);
}

export function tooManyCorrections(limit: number): AppError {
  return tooLarge(say`The time ranges of the files overlap too much. More than ${limit} rows lie in the overlap.`, fewerFiles);
}

export function tooMuchPacked(): AppError {
  return tooLarge(say`The content of the archive is too large or too highly compressed.`, say`Unpack it and import the table in it.`);
}

export function noDateInName(): AppError {
  return new AppError('DATASET_COLUMNS_DIFFER', {
    what: 'The rows have only a time of day, and the name of the file has no valid date.',
    consequence: nothingImported,
    remedy: 'Put a date such as 2026-03-16 into the name, or leave the file out.',
  });
}

export function noBurst(number: number, bursts: number): AppError {
  return optionNotApplicable(
    say`The file has no burst (run of fast samples) with the number ${number}. Number of bursts that you can import separately: ${bursts}.`,
  );
}
