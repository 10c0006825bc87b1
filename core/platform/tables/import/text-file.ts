/** Detects the encoding of a text file and streams its text or rows. */

import { isAscii, isUtf8 } from 'node:buffer';
import { setImmediate } from 'node:timers/promises';
import { TextDecoder } from 'node:util';
import { type LocalizedText, type Sentence, say } from '../../../base/sentence.ts';
import { adapterRows, isAdapterLog } from '../../../dataset/import/formats/adapter-log.ts';
import { headerRepairOf } from '../../../dataset/import/formats/bracketed-names.ts';
import { intervalRows, isIntervalFile } from '../../../dataset/import/formats/interval-file.ts';
import { labviewDelimiter, labviewRows } from '../../../dataset/import/formats/labview-file.ts';
import { isLineProtocol, pointRows } from '../../../dataset/import/formats/line-protocol.ts';
import { ALIGNED, RecordSplitter, type RowSink } from '../../../dataset/import/formats/records.ts';
import { isSeabirdFile, seabirdRows } from '../../../dataset/import/formats/seabird-file.ts';
import { delimiterOf, rowsOf, SAMPLE_ROWS } from '../../../dataset/import/layout/layout.ts';
import { requireReadable } from '../../../dataset/import/limits.ts';
import { encodings, type ImportOptions } from '../../../dataset/import/options.ts';
import { assume, type Question, type RowSource } from '../../../dataset/import/plan.ts';
import { noRows, notATable, rowTooLong } from '../../../dataset/import/refusals.ts';
import { guessEncodings, nonAsciiCells, unicodeOf } from '../../system/encoding.ts';
import { KeyedFile } from '../../system/keyed-file.ts';
import { piecesOf } from './input-bytes.ts';
import type { SourceFile } from './input-file.ts';
import { SCANNED_LENGTH, scannedText } from './scanned-text.ts';

/** The number of bytes that we read from the start of the file as a sample. We detect the table's format from this sample. */
const BEGINNING_BYTES = 1024 * 1024;
const END_BYTES = 64 * 1024;
const CHUNK_BYTES = 32 * 1024;
const EXAMPLE_LENGTH = 120;
/** For a smaller file, starting a thread takes longer than it saves. */
const SCANNED_BYTES_MIN = 8 * 1024 * 1024;

/** This delimiter never occurs in text, so each line becomes one cell. */
const WHOLE_LINES = '\0';

/** NUL bytes after the last line only reserve space on a memory card, and do not match. */
const NUL_IN_TEXT = /[^\n\0]\0|\0\n?[^\n\0]/;

const OFFICE_DOCUMENT = '\xd0\xcf\x11\xe0';
/** The magic bytes of common binary formats. */
const signatures: readonly (readonly [string, Sentence])[] = [
  ['%PDF', say`a PDF document`],
  ['\x1f\x8b', say`compressed with gzip`],
  ['SQLite format 3', say`a SQLite database`],
  ['\x89PNG', say`a picture`],
  ['\xff\xd8\xff', say`a picture`],
];

type Encoding = NonNullable<ImportOptions['encoding']>;

export interface TextFile {
  readonly file: SourceFile;
  readonly encoding: Encoding;
  readonly questions: readonly Question[];
  readonly size: number;
  readonly beginning: string;
  /** Whether `beginning` holds the whole file. */
  readonly isWhole: boolean;
  /** The last lines of the file. Empty if it `isWhole`. */
  readonly end: string;
  readonly hasNuls: boolean;
  /** Whether some bytes are not characters of the encoding. */
  readonly hasInvalid: boolean;
}

/** @throws AppError `DATASET_EMPTY`, `DATASET_NOT_TEXT`, and file system errors */
export async function openTextFile(file: SourceFile, options: ImportOptions = {}): Promise<TextFile> {
  const beginning = await readBeginning(file);
  if (beginning.length === 0) throw noRows();
  const stated = options.encoding ?? unicodeOf(beginning);
  const mayBeOther = options.encoding === undefined && stated === 'utf-8';
  if (mayBeOther) await requireText(beginning, file);
  const isWhole = beginning.length < BEGINNING_BYTES;
  const { size, end, hasNuls, notUtf8 } = await readThrough(isWhole ? [beginning] : transientPieces(file), file, stated);
  const cells = mayBeOther && notUtf8 !== null ? nonAsciiCells(Buffer.concat([wholeCharacters(beginning), notUtf8])) : [];
  const guesses = cells.length > 0 ? guessEncodings(cells).flatMap((name) => encodings.filter((known) => known === name)) : [];
  const [guess = stated] = guesses;
  const decided = options.decided?.encoding;
  const encoding = guess === stated ? stated : (decided ?? guess);
  const text = new TextDecoder(encoding).decode(beginning, { stream: !isWhole });
  // The sample in `end` starts in the middle of a line, so drop that incomplete line.
  const last = isWhole ? '' : new TextDecoder(encoding).decode(end).replace(/^[^\n]*\n/, '');
  return {
    file,
    encoding,
    questions: guess === stated || decided !== undefined ? [] : [encodingNote(cells, guesses)],
    size,
    beginning: isWhole ? `${text}\n` : text,
    isWhole,
    end: last,
    hasNuls,
    hasInvalid: encoding === 'utf-8' ? notUtf8 !== null : (text + last).includes('\ufffd'),
  };
}

/** Names the guessed encoding, and shows the headings in it and in the others. A wrong guess garbles texts, but changes no number. */
function encodingNote(cells: readonly Buffer[], guesses: readonly Encoding[]): Question {
  const bytes = Buffer.concat(cells);
  const all = guesses.map((encoding) => ({
    encoding,
    name: encodingName(encoding),
    text: new TextDecoder(encoding).decode(bytes).trim().replaceAll('\n', ', ').slice(0, EXAMPLE_LENGTH).toWellFormed(),
  }));
  const examples = all.filter(({ text }, rank) => all.findIndex((other) => other.text === text) === rank);
  const { name = '', text = '' } = examples[0] ?? {};
  return assume(
    ['encoding'],
    say`The file does not name its encoding, and is read as ${name}. Choose another encoding if this text looks wrong: ${text}`,
    examples.map((example) => say`${example.text} (${example.name})`),
    examples.map(({ encoding }) => ({ encoding })),
  );
}

/** Returns `Windows-1252` for `windows-1252`, and `EUC-KR` for `euc-kr`. */
function encodingName(encoding: Encoding): string {
  if (/^(win|mac|big|shift)/.test(encoding)) return encoding.replace(/^./, (first) => first.toUpperCase()).replace('_jis', '-JIS');
  return encoding.toUpperCase().replace(/[LB]E$/, '');
}

export async function firstNulLine(text: TextFile): Promise<number> {
  let line = 1;
  for await (const piece of textOf(text)) {
    const [before = '', after] = piece.split('\0', 2);
    line += before.split('\n').length - 1;
    if (after !== undefined) break;
  }
  return line;
}

/** Yields the whole decoded text in chunks. A small file need not be opened again, because its sample is its text plus one line break. */
export async function* textOf(text: TextFile): AsyncGenerator<string> {
  if (!text.isWhole) return yield* streamedText(text);
  const length = text.beginning.length - 1;
  for (let at = 0; at < length; at += CHUNK_BYTES) {
    // Yield to the event loop, so a cancellation can arrive.
    await setImmediate();
    const end = Math.min(length, at + CHUNK_BYTES);
    text.file.onRead(end, length);
    yield text.beginning.slice(at, end);
  }
}

async function* streamedText({ file, size, encoding }: TextFile, chunkBytes = CHUNK_BYTES): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding);
  let done = 0;
  // Skip the decoder for an ASCII chunk that follows another one.
  // The decoder has then seen the start of the file, and holds no partial character.
  let wasAscii = false;
  const keepsAscii = /^(utf-8|windows-125\d|latin1)$/.test(encoding);
  for await (const piece of transientPieces(file))
    for (let at = 0; at < piece.length; at += chunkBytes) {
      const chunk = Buffer.from(piece.buffer, piece.byteOffset + at, Math.min(chunkBytes, piece.length - at));
      done += chunk.length;
      file.onRead(done, size);
      const isPlain = keepsAscii && isAscii(chunk);
      yield isPlain && wasAscii ? chunk.toString('latin1') : decoder.decode(chunk, { stream: true });
      wasAscii = isPlain;
    }
  yield decoder.decode();
}

/** Tells the user which encoding was used to read the file, unless it is UTF-8 or a question names it, and whether characters were lost. */
export function encodingDecisions({ encoding, hasInvalid, questions }: TextFile): readonly LocalizedText[] {
  const name = encodingName(encoding);
  if (hasInvalid) return [say`The text is read as ${name}. Some characters are invalid and appear as "�".`];
  return encoding === 'utf-8' || questions.length > 0 ? [] : [say`The text is read as ${name}.`];
}

/**
 * Matches a cell whose value is wrapped in quotes, such as `'on'` or `="007"`.
 * Programs write the second form so that spreadsheets treat the value as text.
 */
const wrapped = /^\s*(="|')(.*)["']\s*$/s;

/** Reads the rows of delimited text, such as CSV. @throws AppError `DATASET_CSV_MALFORMED` */
export function delimitedRows(file: TextFile, options: ImportOptions): RowSource {
  const { delimiter: chosen, range, headerLine, unitsLine, skipDamaged } = options;
  const labview = labviewDelimiter(file.beginning);
  const isInfluxLineProtocol = chosen === undefined && isLineProtocol(file.beginning);
  // If the user specifies a cell range or line numbers, we skip the special readers for Sea-Bird, MTConnect, LabVIEW and interval files.
  const hasChosenLines = (range ?? headerLine ?? unitsLine) !== undefined;
  const isSeabird = chosen === undefined && !hasChosenLines && isSeabirdFile(file.beginning);
  const isMtconnect = chosen === undefined && !hasChosenLines && isAdapterLog(file.beginning);
  const delimiter = isInfluxLineProtocol || isMtconnect || isSeabird ? WHOLE_LINES : (chosen ?? labview ?? delimiterOf(file.beginning));
  const written = rowsOf(file.beginning, delimiter);
  const repair = headerRepairOf(written, delimiter);
  const first = repair === null ? written : rowsOf(file.beginning, delimiter, SAMPLE_ROWS, repair);
  if (!file.isWhole && first.length < 2) throw rowTooLong(first.length + 1, file.beginning.length);
  const isWrapped = first.some(({ cells }) => cells.some((cell) => wrapped.test(cell)));
  const unwrapCells = (cells: readonly string[]) => (isWrapped ? cells.map((cell) => wrapped.exec(cell)?.[2] ?? cell) : cells);
  const mayHaveBlocks = file.size >= SCANNED_BYTES_MIN && !isWrapped && repair === null;
  const source: RowSource = {
    delimiter,
    ...(delimiter === ALIGNED ? { alignedLines: file.beginning.split(/\r\n?|\n/, SAMPLE_ROWS) } : {}),
    decisions: encodingDecisions(file),
    first: first.map(({ cells, line }) => ({ cells: unwrapCells(cells), line })),
    last: rowsOf(file.end, delimiter).map(({ cells, line }) => ({ cells: unwrapCells(cells), line })),
    rows: async (sink, blocks) => {
      const addRow: RowSink = (cells, line) => {
        requireReadable(cells.length);
        sink(unwrapCells(repair?.(cells) ?? cells), line);
      };
      const splitter = new RecordSplitter(delimiter, addRow, skipDamaged ? 'line-bound' : 'strict');
      if (blocks !== undefined && mayHaveBlocks)
        for await (const piece of scannedText(streamedText(file, SCANNED_LENGTH), blocks.format)) {
          if (typeof piece === 'string') splitter.push(piece);
          else splitter.pushBlock(piece, blocks.take);
        }
      else for await (const piece of textOf(file)) splitter.push(piece);
      splitter.end();
    },
  };
  if (isInfluxLineProtocol) return pointRows(source);
  if (isMtconnect) return adapterRows(source);
  if (isSeabird) return seabirdRows(source);
  if (hasChosenLines) return source;
  if (labview !== undefined) return labviewRows(source);
  return isIntervalFile(source.first) ? intervalRows(source) : source;
}

/** A piece may overwrite the one before. */
function transientPieces(file: SourceFile): AsyncIterable<Uint8Array> {
  return file.unpack?.() ?? KeyedFile.transientPieces(file);
}

async function readBeginning(file: SourceFile): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  let size = 0;
  for await (const piece of piecesOf(file)) {
    pieces.push(piece);
    size += piece.length;
    if (size >= BEGINNING_BYTES) break;
  }
  return Buffer.concat(pieces).subarray(0, BEGINNING_BYTES);
}

interface WholeFile extends Pick<TextFile, 'size' | 'hasNuls'> {
  readonly end: Uint8Array;
  /** The first part that is not UTF-8. */
  readonly notUtf8: Uint8Array | null;
}

/** Reads a file to its end, because a power cut or the only umlaut may lie anywhere. */
async function readThrough(pieces: AsyncIterable<Uint8Array> | Uint8Array[], file: SourceFile, encoding: Encoding): Promise<WholeFile> {
  let size = 0;
  let end = Buffer.alloc(0);
  let hasNuls = false;
  let notUtf8: Uint8Array | null = null;
  for await (const piece of pieces) {
    file.onRead(0, 1);
    // The parts overlap, so each character is whole in one of them.
    const bytes = Buffer.concat([end, piece]);
    const whole = wholeCharacters(bytes.subarray(end.length < size ? bytes.findIndex(isSeparate) : 0));
    if (notUtf8 === null && !isUtf8(whole)) notUtf8 = whole;
    hasNuls ||= bytes.includes(0) && NUL_IN_TEXT.test(new TextDecoder(encoding).decode(bytes));
    size += piece.length;
    // The end begins at an even offset, to keep the two bytes of each UTF-16 character together.
    end = bytes.subarray(-END_BYTES - (size % 2));
  }
  const last = end.subarray(end.findLastIndex(isSeparate) + 1);
  return { size, end, hasNuls, notUtf8: notUtf8 ?? (isUtf8(last) ? null : last) };
}

/** Whether a byte is a character of its own in UTF-8 and in the East Asian encodings. */
function isSeparate(byte: number): boolean {
  return byte < 0x30;
}

/** Cuts off the end of a sample, which may lie in the middle of a character. */
function wholeCharacters(bytes: Buffer): Buffer {
  return bytes.subarray(0, bytes.findLastIndex(isSeparate) + 1);
}

/** @throws AppError `DATASET_NOT_TEXT` if the file is binary, HTML or XML */
async function requireText(beginning: Buffer, file: SourceFile): Promise<void> {
  const head = beginning.toString('latin1', 0, 16);
  if (head.startsWith(OFFICE_DOCUMENT)) {
    const { end } = await readThrough(transientPieces(file), file, 'utf-8');
    // An encrypted workbook begins with the same magic bytes as an old `.xls` file.
    const unprotect = say`Open it in Excel, remove the password under "Protect Workbook", and save it again.`;
    if (Buffer.concat([beginning, end]).includes('EncryptedPackage', 0, 'utf16le'))
      throw notATable('The workbook is encrypted with a password.', unprotect);
    const saveAgain = say`Open it in Excel, and save it as an Excel workbook (.xlsx) or as CSV.`;
    throw notATable('The file is an Office document of the old format.', saveAgain);
  }
  const saveAsCsv = say`Save the data as CSV and import that file.`;
  const exportAsCsv = say`Export the data as CSV with the program that wrote the file.`;
  const signature = signatures.find(([begin]) => head.startsWith(begin));
  if (signature !== undefined) throw notATable(say`The file is ${signature[1]}, not a table in text form.`, saveAsCsv);
  if (/^\s*<(?:\?xml|!doctype|html)/i.test(head))
    throw notATable('The file is a web page or another XML document, not a table in text form.', saveAsCsv);
  const text = beginning.includes(0) ? beginning.toString('latin1') : '';
  if (NUL_IN_TEXT.test(text) || text.startsWith('\0')) {
    // A power cut leaves a few runs of NUL bytes among many lines. Any number of runs may fill up cells.
    const runs = text.match(/\0+.?/gs)?.filter((run) => !/[,;|"\t\r\n ]$/.test(run)).length ?? 0;
    if (runs + 1 > text.split(/[\r\n]+/).length / 2 || hasManyControls(beginning))
      throw notATable('The file is binary: it contains NUL bytes, which do not occur in text.', exportAsCsv);
  }
  if (!isUtf8(beginning) && hasManyControls(beginning))
    throw notATable('The file is binary: many of its bytes are not characters.', exportAsCsv);
}

function hasManyControls(bytes: Uint8Array): boolean {
  const controls = bytes.reduce((count, byte) => count + (byte > 0 && byte < 0x20 && (byte < 0x07 || byte > 0x0d) ? 1 : 0), 0);
  return controls * 100 > bytes.length;
}
