/**
 * Streams the records of a CSV file with their line numbers, in bounded memory. Invalid UTF-8, malformed rows and rows of the wrong
 * length are errors. Only empty lines are skipped, and nothing is repaired.
 */
import { isUtf8 } from 'node:buffer';
import { pipeline, Readable } from 'node:stream';
import { TextDecoder } from 'node:util';
import { CsvError, type Options, parse } from 'csv-parse';
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say, verbatim } from '../../base/sentence.ts';

/** One row of a file. */
export interface CsvRecord {
  /** The line that the row begins at, counted from 1. */
  readonly line: number;
  readonly cells: readonly string[];
}

const NEWLINE = 0x0a;
/** Maximum characters in one row. */
const RECORD_LENGTH_MAX = 1_000_000;

/**
 * Decodes a UTF-8 file. Removes the byte order mark and converts line endings to `\n`, so line numbers are the same on every system.
 * @throws AppError `DATASET_NOT_TEXT` for UTF-16, a binary file or malformed UTF-8
 */
export async function* csvText(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let line = 1;
  let start = true;
  let carriageReturn = '';
  for await (const chunk of chunks) {
    if (start) refuseUtf16(chunk);
    start = false;
    const zero = chunk.indexOf(0);
    if (zero >= 0) throw notText(line + newlines(chunk.subarray(0, zero)), say`it contains NUL bytes, so it is a binary file or UTF-16`);
    const text = carriageReturn + decode(decoder, line, chunk);
    // Hold back a trailing carriage return, because it may be the first half of a CRLF.
    carriageReturn = text.endsWith('\r') ? '\r' : '';
    const lines = text.slice(0, text.length - carriageReturn.length).replace(/\r\n?/g, '\n');
    for (let at = lines.indexOf('\n'); at >= 0; at = lines.indexOf('\n', at + 1)) line++;
    if (lines !== '') yield lines;
  }
  const rest = (carriageReturn + decode(decoder, line)).replace('\r', '\n');
  if (rest !== '') yield rest;
}

function decode(decoder: TextDecoder, line: number, chunk?: Uint8Array): string {
  try {
    return chunk === undefined ? decoder.decode() : decoder.decode(chunk, { stream: true });
  } catch (error) {
    throw notText(chunk === undefined ? line : line + malformedLine(chunk), say`it is not UTF-8`, error);
  }
}

/**
 * Returns the index of the first line in a chunk that contains invalid UTF-8.
 * Line 0 cannot be checked, because the chunk may begin in the middle of a multi-byte character.
 * If all other lines are valid, line 0 is assumed to be the invalid one.
 */
function malformedLine(chunk: Uint8Array): number {
  const first = chunk.indexOf(NEWLINE) + 1;
  let line = 1;
  for (let begin = first; begin > 0; line++) {
    const end = chunk.indexOf(NEWLINE, begin) + 1;
    if (!isUtf8(chunk.subarray(begin, end > 0 ? end : chunk.length))) return line;
    begin = end;
  }
  return 0;
}

function newlines(bytes: Uint8Array): number {
  let count = 0;
  for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, at + 1)) count++;
  return count;
}

function refuseUtf16(chunk: Uint8Array): void {
  const [first, second] = chunk;
  if ((first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff)) throw notText(1, say`it is UTF-16`);
}

function notText(line: number, reason: Sentence, cause?: unknown): AppError {
  return new AppError(
    'DATASET_NOT_TEXT',
    {
      what: say`The file cannot be read as text: ${reason}. The problem is near line ${line}.`,
      consequence: 'Nothing was imported.',
      remedy: 'Save the data as CSV in UTF-8 and import that file.',
    },
    { data: { line }, cause },
  );
}

/**
 * Yields the rows. Every row must have as many cells as the first row. Rethrows errors from `text`.
 * @throws AppError `DATASET_CSV_MALFORMED` with the line number
 */
export async function* csvRecords(text: AsyncIterable<string> | Iterable<string>, delimiter: string): AsyncGenerator<CsvRecord> {
  let lastLine = 0;
  let width = 0;
  const options: Options<CsvRecord, string[]> = {
    delimiter,
    record_delimiter: '\n',
    skip_empty_lines: true,
    max_record_size: RECORD_LENGTH_MAX,
    on_record(cells, { lines }) {
      lastLine = lines;
      width = cells.length;
      return { line: firstLine(cells, lines), cells };
    },
  };
  // The type declarations of csv-parse let `on_record` return a custom type only if the columns have names.
  // The library has no such limit at run time, so the cast is safe.
  const parser = parse(options as unknown as Options);
  const source = Readable.from(text);
  // The callback can ignore errors, because the parser throws them in the loop below.
  pipeline(source, parser, () => {});
  try {
    for await (const record of parser) yield record as CsvRecord;
  } catch (error) {
    throw error instanceof CsvError ? malformed(error, lastLine + 1, width) : error;
  }
}

/** Returns the number of the line on which a row begins. `last` is the line on which the row ends. Quoted cells can span several lines. */
function firstLine(cells: readonly string[], last: number): number {
  let line = last;
  for (const cell of cells) for (let at = cell.indexOf('\n'); at >= 0; at = cell.indexOf('\n', at + 1)) line--;
  return line;
}

function malformed(error: CsvError, nextLine: number, width: number): AppError {
  const [line, reason] = malformation(error, nextLine, width);
  return new AppError(
    'DATASET_CSV_MALFORMED',
    {
      what: say`Line ${line} of the file is malformed: ${reason}.`,
      consequence: 'Nothing was imported.',
      remedy: 'Correct the line, or choose the delimiter that the file uses.',
    },
    { data: { line }, cause: error },
  );
}

function malformation(error: CsvError, nextLine: number, width: number): [line: number, reason: Sentence] {
  const { lines, record, column } = error as CsvError & { lines: number; record?: readonly string[]; column: number };
  switch (error.code as string) {
    case 'CSV_RECORD_INCONSISTENT_FIELDS_LENGTH':
      return [firstLine(record ?? [], lines), say`it has ${record?.length ?? 0} cells where the rows before have ${width}`];
    case 'CSV_QUOTE_NOT_CLOSED':
      return [nextLine, say`a quote is opened in this row and never closed`];
    case 'CSV_MAX_RECORD_SIZE':
      return [nextLine, say`the row is longer than ${RECORD_LENGTH_MAX} characters; perhaps a quote is not closed`];
    case 'CSV_INVALID_CLOSING_QUOTE':
      return [lines, say`text follows the closing quote of cell ${column + 1}`];
    case 'INVALID_OPENING_QUOTE':
      return [lines, say`cell ${column + 1} contains a quote but does not begin with one`];
    default:
      return [lines, verbatim(error.message)];
  }
}
