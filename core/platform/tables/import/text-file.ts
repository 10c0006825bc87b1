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
import type { ImportOptions } from '../../../dataset/import/options.ts';
import type { Question, RowSource } from '../../../dataset/import/plan.ts';
import { noRows, notATable, otherEncoding, rowTooLong } from '../../../dataset/import/refusals.ts';
import { KeyedFile } from '../../system/keyed-file.ts';
import { surveyBytes } from './byte-survey.ts';
import { codePageOf, type Encoding, encodingName } from './code-pages.ts';
import { piecesOf } from './input-bytes.ts';
import type { SourceFile } from './input-file.ts';
import { SCANNED_LENGTH, scannedText } from './scanned-text.ts';

/** The number of bytes that we read from the start of the file as a sample. We detect the table's format from this sample. */
const BEGINNING_BYTES = 1024 * 1024;
const END_BYTES = 64 * 1024;
const CHUNK_BYTES = 32 * 1024;
/** For a smaller file, starting a thread takes longer than it saves. */
const SCANNED_BYTES_MIN = 8 * 1024 * 1024;

/** This delimiter never occurs in text, so each line becomes one cell. */
const WHOLE_LINES = '\0';

const OFFICE_DOCUMENT = '\xd0\xcf\x11\xe0';
/** The magic bytes of common binary formats. */
const signatures: readonly (readonly [string, Sentence])[] = [
  ['%PDF', say`a PDF document`],
  ['\x1f\x8b', say`compressed with gzip`],
  ['SQLite format 3', say`a SQLite database`],
  ['\x89PNG', say`a picture`],
  ['\xff\xd8\xff', say`a picture`],
];

export interface TextFile {
  readonly file: SourceFile;
  readonly encoding: Encoding;
  /** Whether the encoding is a guess that fits the first part of the file. The rest of the file must then fit too. */
  readonly isGuessed: boolean;
  readonly questions: readonly Question[];
  readonly size: number;
  readonly beginning: string;
  /** Whether `beginning` holds the whole file. */
  readonly isWhole: boolean;
  /** The last lines of the file. Empty if it `isWhole`. */
  readonly end: string;
  readonly hasNuls: boolean;
  /** Whether reading fails at a NUL byte, because only the two ends are known to have none. */
  readonly refusesNuls: boolean;
  /** Whether some bytes are not characters of the encoding. */
  readonly hasInvalid: boolean;
}

/**
 * Opens a text. Unless `isThorough`, it usually looks only at the file's two ends, and reading fails with `DATASET_NOT_TEXT` at a byte
 * that they did not lead to expect. The caller then opens the file again, thoroughly.
 * @throws AppError `DATASET_EMPTY`, `DATASET_NOT_TEXT`, and file system errors
 */
export async function openTextFile(file: SourceFile, options: ImportOptions = {}, isThorough = false): Promise<TextFile> {
  const { encoding: chosen } = options;
  const { beginning, end, size } = await readEnds(file);
  if (size === 0) throw noRows();
  const isWhole = size <= beginning.length;
  // Use only whole lines to detect the encoding, because the samples may be cut in the middle of a character.
  const lines = isWhole
    ? [beginning]
    : [beginning.subarray(0, beginning.lastIndexOf(0x0a) + 1), end.subarray(end.indexOf(0x0a) + 1 || end.length)];
  const named = chosen ?? utf16Of(withoutPadding(beginning), end);
  const isUtf16 = named?.startsWith('utf-16') === true;
  // Most code pages accept any byte, so reading would not notice that a guess from the two ends is wrong.
  const isDoubtful = end.includes(0) || (named === null && !lines.every((bytes) => isUtf8(bytes)));
  const survey = !isWhole && !isUtf16 && (isThorough || isDoubtful) ? await surveyBytes(file, size) : null;
  if (survey !== null) lines.push(survey.lines);
  const known = named ?? (lines.every((bytes) => isUtf8(bytes)) ? 'utf-8' : null);
  const { encoding, questions } = known === null ? await codePageOf(Buffer.concat(lines)) : { encoding: known, questions: [] };
  const decoded = new TextDecoder(encoding).decode(beginning, { stream: !isWhole });
  const text = isWhole ? `${decoded}\n` : decoded;
  // The sample in `end` starts in the middle of a line, so drop that incomplete line.
  const last = isWhole ? '' : new TextDecoder(encoding).decode(end).replace(/^[^\n]*\n/, '');
  const hasLaterNuls = !isWhole && (survey?.hasNuls ?? isThorough);
  // NUL bytes after the last line are only padding.
  const hasNuls = hasLaterNuls || text.replace(/\n\0+\n?$/, '').includes('\0');
  return {
    file,
    encoding,
    isGuessed: chosen === undefined && !isUtf16 && (known === 'utf-8' || encoding !== 'utf-8'),
    questions,
    size,
    beginning: text,
    isWhole,
    end: last,
    hasNuls,
    refusesNuls: !(hasNuls || isWhole || survey !== null || last.includes('\0')),
    hasInvalid: (text + last + new TextDecoder(encoding).decode(survey?.lines)).includes('\ufffd'),
  };
}

/** Returns the number of the first line with a NUL byte. */
export async function firstNulLine(text: TextFile): Promise<number> {
  let line = 1;
  for await (const piece of textOf(text)) {
    const [before = '', after] = piece.split('\0', 2);
    line += before.split('\n').length - 1;
    if (after !== undefined) break;
  }
  return line;
}

/** Yields the whole decoded text in chunks. */
export function textOf(text: TextFile): AsyncGenerator<string> {
  // Read the file again if the sample has an invalid character, because only the strict decoder reports that as an error.
  return text.isWhole && !text.beginning.includes('\ufffd') ? textFromSample(text) : streamedText(text);
}

/** Yields a small file's text from its sample, so the file need not be opened again. The sample is the whole text plus one line break. */
async function* textFromSample({ file, beginning }: TextFile): AsyncGenerator<string> {
  const length = beginning.length - 1;
  for (let at = 0; at < length; at += CHUNK_BYTES) {
    // Yield to the event loop, so a cancellation can arrive.
    await setImmediate();
    const end = Math.min(length, at + CHUNK_BYTES);
    file.onRead(end, length);
    yield beginning.slice(at, end);
  }
}

async function* streamedText({ file, size, encoding, isGuessed, refusesNuls }: TextFile, chunkBytes = CHUNK_BYTES): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding, { fatal: isGuessed });
  const decode = (chunk?: Uint8Array): string => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch (error) {
      throw otherEncoding(encodingName(encoding), error);
    }
  };
  let done = 0;
  // Skip the decoder for an ASCII chunk that follows another one.
  // The decoder has then seen the start of the file, and holds no partial character.
  let wasAscii = false;
  const keepsAscii = /^(utf-8|windows-125\d|latin1)$/.test(encoding);
  for await (const piece of file.unpack?.() ?? KeyedFile.transientPieces(file))
    for (let at = 0; at < piece.length; at += chunkBytes) {
      const chunk = Buffer.from(piece.buffer, piece.byteOffset + at, Math.min(chunkBytes, piece.length - at));
      done += chunk.length;
      file.onRead(done, size);
      const isPlain = keepsAscii && isAscii(chunk);
      const text = isPlain && wasAscii ? chunk.toString('latin1') : decode(chunk);
      if (refusesNuls && text.includes('\0')) throw binaryFile();
      yield text;
      wasAscii = isPlain;
    }
  yield decode();
}

/** Tells the user which encoding was used to read the file, unless it is UTF-8, and whether characters were lost. */
export function encodingDecisions({ encoding, hasInvalid }: TextFile): readonly LocalizedText[] {
  const name = encodingName(encoding);
  if (hasInvalid) return [say`The text is read as ${name}. Some characters are invalid and appear as "�".`];
  return encoding === 'utf-8' ? [] : [say`The text is read as ${name}.`];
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
  const isCut = file.size > BEGINNING_BYTES;
  if (isCut && first.length < 2) throw rowTooLong(first.length + 1, file.beginning.length);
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

/** Removes the zero bytes after the last line. Data loggers leave such bytes when they reserve space on a memory card. */
function withoutPadding(bytes: Uint8Array): Uint8Array {
  const last = bytes.findLastIndex((byte) => byte !== 0);
  return bytes[last] === 0x0a ? bytes.subarray(0, last + 1) : bytes;
}

interface Ends {
  readonly beginning: Uint8Array;
  readonly end: Uint8Array;
  readonly size: number;
}

/** Reads a whole stream to get its beginning, end and size. A compressed file offers no other way to find its end. */
async function streamEnds(pieces: AsyncIterable<Uint8Array>, { onRead }: SourceFile): Promise<Ends> {
  const first: Uint8Array[] = [];
  const last: Uint8Array[] = [];
  let size = 0;
  let kept = 0;
  for await (const piece of pieces) {
    onRead(0, 1);
    if (size < BEGINNING_BYTES) first.push(piece);
    last.push(piece);
    size += piece.length;
    kept += piece.length;
    while (kept - (last[0] as Uint8Array).length > END_BYTES) kept -= (last.shift() as Uint8Array).length;
  }
  return { size, beginning: Buffer.concat(first).subarray(0, BEGINNING_BYTES), end: Buffer.concat(last).subarray(-END_BYTES - (size % 2)) };
}

async function readEnds(source: SourceFile): Promise<Ends> {
  if ((source.unpack ?? source.content) !== undefined) return streamEnds(piecesOf(source), source);
  await using file = await KeyedFile.open(source);
  const { size } = file;
  // Read the end of the file from an even offset, to keep the two bytes of each UTF-16 character together.
  const last = Math.max(0, size - END_BYTES);
  return { size, beginning: await file.read(0, BEGINNING_BYTES), end: await file.read(last - (last % 2), END_BYTES + 1) };
}

/**
 * Returns the byte order of a text in UTF-16, or null for any other text.
 * @throws AppError `DATASET_NOT_TEXT` if the file is binary, HTML or XML
 */
function utf16Of(bytes: Uint8Array, end: Uint8Array): Encoding | null {
  const head = String.fromCharCode(...bytes.subarray(0, 16));
  if (head.startsWith(OFFICE_DOCUMENT)) throw officeDocumentError(Buffer.concat([bytes, end]));
  const signature = signatures.find(([begin]) => head.startsWith(begin));
  if (signature !== undefined)
    throw notATable(say`The file is ${signature[1]}, not a table in text form.`, 'Save the data as CSV and import that file.');
  if (head.startsWith('\xff\xfe')) return 'utf-16le';
  if (head.startsWith('\xfe\xff')) return 'utf-16be';
  const zeros = [0, 0];
  for (let at = bytes.indexOf(0); at >= 0; at = bytes.indexOf(0, at + 1)) zeros[at % 2] = (zeros[at % 2] as number) + 1;
  const [even = 0, odd = 0] = zeros;
  if (even + odd > 0) {
    // In UTF-16, every second byte of ASCII text is zero.
    if (odd > bytes.length / 4 && even * 50 < odd) return 'utf-16le';
    if (even > bytes.length / 4 && odd * 50 < even) return 'utf-16be';
    // A power cut leaves a few runs of NUL bytes among many lines. Any number of runs may fill up cells.
    const text = Buffer.from(bytes).toString('latin1');
    const runs = text.match(/\0+.?/gs)?.filter((run) => !/[,;|"\t\r\n ]$/.test(run)).length ?? 0;
    if (runs + 1 > text.split(/[\r\n]+/).length / 2 || hasManyControls(bytes)) throw binaryFile();
  }
  if (/^\s*<(?:\?xml|!doctype|html)/i.test(head))
    throw notATable(
      'The file is a web page or another XML document, not a table in text form.',
      'Save the data as CSV and import that file.',
    );
  if (isUtf8(bytes)) return null;
  if (hasManyControls(bytes))
    throw notATable(
      'The file is binary: many of its bytes are not characters.',
      'Export the data as CSV with the program that wrote the file.',
    );
  return null;
}

function binaryFile(): Error {
  return notATable(
    'The file is binary: it contains NUL bytes, which do not occur in text.',
    'Export the data as CSV with the program that wrote the file.',
  );
}

function hasManyControls(bytes: Uint8Array): boolean {
  const controls = bytes.reduce((count, byte) => count + (byte > 0 && byte < 0x20 && (byte < 0x07 || byte > 0x0d) ? 1 : 0), 0);
  return controls * 100 > bytes.length;
}

/** Returns the error for an old `.xls` file or for an encrypted workbook. Both kinds of file begin with the same magic bytes. */
function officeDocumentError(parts: Buffer): Error {
  const isEncrypted = parts.includes('EncryptedPackage', 0, 'utf16le');
  return isEncrypted
    ? notATable(
        'The workbook is encrypted with a password.',
        'Open it in Excel, remove the password under "Protect Workbook", and save it again.',
      )
    : notATable(
        'The file is an Office document of the old format.',
        'Open it in Excel, and save it as an Excel workbook (.xlsx) or as CSV.',
      );
}
