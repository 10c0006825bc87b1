/** Reads rows from an Excel workbook. We stream the sheets, and keep only the workbook's shared strings and styles in memory. */

import { Readable } from 'node:stream';
import { SAXParser } from 'sax';
import { type Entry, fromRandomAccessReaderPromise, RandomAccessReader, type ZipFile } from 'yauzl';
import { isAppError } from '../../base/app-error.ts';
import { fromHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { DecimalMark } from '../../dataset/decimal.ts';
import type { ReadingAnswers } from '../../dataset/import/answers.ts';
import { decimalMarkOf } from '../../dataset/import/decimal-marks.ts';
import { type Row, SAMPLE_ROWS } from '../../dataset/import/layout.ts';
import { columnOf } from '../../dataset/import/range.ts';
import type { RowSink } from '../../dataset/import/records.ts';
import { damagedFile, noRows, noSheet, notATable } from '../../dataset/import/refusals.ts';
import type { RowSource } from '../../dataset/import/rows.ts';
import { KeyedFile, type KeyedPath } from '../system/keyed-file.ts';
import type { SourceFile } from './input-file.ts';

/** A workbook is a ZIP archive of XML files. This size limit applies to each XML file that is kept in memory. */
const PART_BYTES_MAX = 200_000_000;
/** We refuse an XML file as a zip bomb if its compression ratio is above `RATIO_MAX` and it unpacks to more than `RATIO_FREE_BYTES`. */
const RATIO_MAX = 300;
const RATIO_FREE_BYTES = 20_000_000;
const COLUMNS_MAX = 16_384;
const DAY_MS = 86_400_000;
/**
 * The number of days from Excel's day 0 (1899-12-30) to the start of 1970, and to the start of 1904.
 * Workbooks from old Macs count their dates from 1904.
 */
const DAYS_TO_1970 = 25_569;
const DAYS_TO_1904 = 1462;
/** Excel's precision, in significant digits. */
const DIGITS = 15;

type TimeFormat = 'date' | 'clock';
/** Excel's built-in date and time formats, by format id. */
const builtIn = new Map<number, TimeFormat>([
  ...[14, 15, 16, 17, 22, 27, 28, 29, 30, 31, 36, 50, 51, 52, 53, 54, 55, 56, 57, 58].map((id) => [id, 'date'] as const),
  ...[18, 19, 20, 21, 32, 33, 34, 35].map((id) => [id, 'clock'] as const),
]);

interface Sheet {
  readonly name: string;
  readonly entry: Entry;
}

interface Workbook {
  readonly zip: ZipFile;
  readonly sheets: readonly Sheet[];
  readonly texts: readonly string[];
  /** The date or time format of each cell style, indexed by style number. The entry is null for any other format. */
  readonly formats: readonly (TimeFormat | null)[];
  readonly firstDay: number;
}

/** @throws AppError `DATASET_FILE_DAMAGED`, `DATASET_NOT_TEXT`, `DATASET_EMPTY`, and file system errors */
export function workbookRows(file: SourceFile, answers: ReadingAnswers): Promise<RowSource> {
  return withWorkbook(file, async (workbook) => {
    const sheet = sheetOf(workbook, answers.sheet);
    const sample = async (mark: DecimalMark | null) => {
      const rows: Row[] = [];
      await readSheet(workbook, sheet, mark, (cells, line) => rows.push({ cells: cells.map((cell) => cell.trim()), line }), SAMPLE_ROWS);
      return rows;
    };
    // We detect the decimal mark from the text cells only. We then convert the numeric cells to text with that same mark.
    const decimals = decimalMarkOf(
      (await sample(null)).map(({ cells }) => cells),
      ';',
    );
    const mark = answers.decimalMark ?? decimals.mark;
    const first = await sample(mark);
    if (first.length === 0) throw noRows();
    // Pad all rows to the same width, because Excel omits empty cells at the end of a row.
    const width = Math.max(...first.map(({ cells }) => cells.length));
    const padded = (cells: readonly string[]) =>
      cells.length < width ? [...cells, ...new Array<string>(width - cells.length).fill('')] : cells;
    const sheets = workbook.sheets.map(({ name }) => name);
    const { name } = sheet;
    const question = { about: say`Which sheet holds the data?`, choices: sheets, suggested: name, answers: [] };
    return {
      delimiter: ',',
      decimals,
      sheets,
      decisions: sheets.length > 1 ? [say`Only the sheet "${name}" is read. Number of other sheets: ${sheets.length - 1}.`] : [],
      questions: sheets.length > 1 && answers.sheet === undefined ? [question] : [],
      first: first.map(({ cells, line }) => ({ cells: padded(cells), line })),
      last: [],
      rows: (sink) =>
        withWorkbook(file, (again) =>
          readSheet(again, sheetOf(again, name), mark, (cells, line) => sink(padded(cells), line), Number.POSITIVE_INFINITY, file.onRead),
        ),
    };
  });
}

async function withWorkbook<Result>(file: SourceFile, work: (workbook: Workbook) => Promise<Result>): Promise<Result> {
  const zip = await openZip(file);
  try {
    return await work(await readWorkbook(zip));
  } finally {
    zip.close();
  }
}

/** Returns the sheet with the given name or number. The default is the largest sheet. */
function sheetOf({ sheets }: Workbook, chosen: string | undefined): Sheet {
  const [largest] = sheets.toSorted((left, right) => right.entry.uncompressedSize - left.entry.uncompressedSize);
  if (largest === undefined) throw noRows();
  if (chosen === undefined) return largest;
  const sheet = sheets.find(({ name }) => name === chosen) ?? sheets[Number(chosen) - 1];
  if (sheet === undefined)
    throw noSheet(
      chosen,
      sheets.map(({ name }) => name),
    );
  return sheet;
}

/** Gives yauzl random access to a file that may be encrypted. */
class ArchiveBytes extends RandomAccessReader {
  readonly #file: KeyedFile;

  constructor(file: KeyedFile) {
    super();
    this.#file = file;
  }

  override _readStreamForRange(begin: number, end: number): Readable {
    return Readable.from(this.#file.pieces(begin, end), { objectMode: false });
  }

  override close(done: (error: Error | null) => void): void {
    this.#file.close().then(() => done(null), done);
  }
}

async function openZip({ path, key }: KeyedPath): Promise<ZipFile> {
  const file = await KeyedFile.open(path, key && fromHex(key));
  return fromRandomAccessReaderPromise(new ArchiveBytes(file), file.size, { autoClose: false }).catch(async (error: unknown) => {
    await file.close();
    return damaged(error);
  });
}

function damaged(error: unknown): never {
  // Our own AppErrors, cancellations and disk errors do not mean that the file is damaged.
  if (isAppError(error) || (error instanceof Error && ('syscall' in error || error.name === 'AbortError'))) throw error;
  throw damagedFile(say`Excel`, error);
}

async function readWorkbook(zip: ZipFile): Promise<Workbook> {
  const entries = new Map<string, Entry>();
  try {
    for await (const entry of zip.eachEntry()) entries.set(entry.fileName, entry);
  } catch (error) {
    damaged(error);
  }
  const book = entries.get('xl/workbook.xml');
  if (book === undefined) throw notATable('The file is a ZIP archive, but not an Excel workbook.', 'Unpack it and import the table in it.');
  const targets = new Map<string, string>();
  await readPart(zip, entries.get('xl/_rels/workbook.xml.rels'), (tag, { Id = '', Target = '' }) => {
    if (tag === 'Relationship') targets.set(Id, Target.startsWith('/') ? Target.slice(1) : `xl/${Target}`);
  });
  const sheets: Sheet[] = [];
  let firstDay = DAYS_TO_1970;
  await readPart(zip, book, (tag, attributes) => {
    if (tag === 'workbookPr' && /^(1|true)$/.test(attributes.date1904 ?? '')) firstDay -= DAYS_TO_1904;
    const entry = tag === 'sheet' ? entries.get(targets.get(attributes.id ?? '') ?? '') : undefined;
    if (entry !== undefined && !attributes.state?.includes('idden')) sheets.push({ name: attributes.name ?? '', entry });
  });
  const texts: string[] = [];
  await readPart(
    zip,
    entries.get('xl/sharedStrings.xml'),
    (tag) => tag === 'si' && texts.push(''),
    // `rPh` holds phonetic hints, which are not part of the text.
    (text, parents) => parents.includes('t') && !parents.includes('rPh') && texts.push((texts.pop() ?? '') + text),
  );
  return { zip, sheets, texts, formats: await readFormats(zip, entries.get('xl/styles.xml')), firstDay };
}

async function readFormats(zip: ZipFile, styles: Entry | undefined): Promise<readonly (TimeFormat | null)[]> {
  const custom = new Map<string, TimeFormat | null>();
  const formats: (TimeFormat | null)[] = [];
  await readPart(zip, styles, (tag, { numFmtId = '0', formatCode = '' }, parents) => {
    if (tag === 'numFmt') custom.set(numFmtId, formatOf(formatCode));
    if (tag === 'xf' && parents.at(-1) === 'cellXfs') formats.push(custom.get(numFmtId) ?? builtIn.get(Number(numFmtId)) ?? null);
  });
  return formats;
}

/**
 * Classifies a number format, such as `dd/mm/yyyy hh:mm`, as a date or a time of day. Returns null if the format is neither.
 * A duration format such as `[h]:mm` gives null, so a duration is imported as a number of days.
 */
function formatOf(code: string): TimeFormat | null {
  const letters = code.replaceAll(/"[^"]*"|\\.|\[(?!h|m|s)[^\]]*\]/gi, '').toLowerCase();
  if (/[dy]/.test(letters)) return 'date';
  return /h|s/.test(letters) && !letters.includes('[') && !letters.replace(/s\.0+/, '').includes('0') ? 'clock' : null;
}

type Attributes = Readonly<Record<string, string | undefined>>;
type OnTag = (tag: string, attributes: Attributes, parents: readonly string[]) => unknown;
type OnText = (text: string, parents: readonly string[]) => unknown;

/** Parses one XML file of the workbook. The callbacks receive tag names without namespace prefixes. */
async function readPart(zip: ZipFile, entry: Entry | undefined, onTag: OnTag, onText?: OnText): Promise<void> {
  if (entry === undefined) return;
  if (entry.uncompressedSize > PART_BYTES_MAX) throw tooLarge(entry);
  await readXml(
    zip,
    entry,
    onTag,
    onText ?? (() => undefined),
    () => undefined,
    () => false,
  );
}

async function readXml(
  zip: ZipFile,
  entry: Entry,
  onTag: OnTag,
  onText: OnText,
  onEnd: (tag: string) => void,
  isDone: (bytesRead: number) => boolean,
): Promise<void> {
  if (entry.uncompressedSize > RATIO_FREE_BYTES && entry.uncompressedSize > RATIO_MAX * entry.compressedSize) throw tooLarge(entry);
  const parents: string[] = [];
  const parser = new SAXParser(true, { position: false, strictEntities: true });
  parser.onopentag = ({ name, attributes }) => {
    const local: Record<string, string> = {};
    for (const [attribute, value] of Object.entries(attributes)) local[withoutPrefix(attribute)] = String(value);
    onTag(withoutPrefix(name), local, parents);
    parents.push(withoutPrefix(name));
  };
  parser.onclosetag = (name) => {
    parents.pop();
    onEnd(withoutPrefix(String(name)));
  };
  parser.ontext = (text) => onText(text, parents);
  parser.oncdata = (text) => onText(text, parents);
  try {
    const decoder = new TextDecoder();
    let bytesRead = 0;
    for await (const chunk of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Uint8Array>) {
      parser.write(decoder.decode(chunk, { stream: true }));
      bytesRead += chunk.length;
      if (isDone(bytesRead)) return;
    }
    parser.close();
  } catch (error) {
    damaged(error);
  }
}

function withoutPrefix(name: string): string {
  return name.slice(name.indexOf(':') + 1);
}

function tooLarge({ fileName, uncompressedSize }: Entry): Error {
  return notATable(
    say`A part of the workbook unpacks to ${Math.round(uncompressedSize / 1e6)} MB (${fileName}). It is too large or too highly compressed to import.`,
    'Save the table as CSV and import that file.',
  );
}

/** Passes the sheet's rows to `sink`, and stops after `most` rows. If the decimal mark `mark` is null, numeric cells are left empty. */
async function readSheet(
  workbook: Workbook,
  { entry }: Sheet,
  mark: DecimalMark | null,
  sink: RowSink,
  most: number,
  onRead?: SourceFile['onRead'],
): Promise<void> {
  let rows = 0;
  let line = 0;
  let cells: string[] = [];
  let cell: Attributes = {};
  let value = '';
  const onTag: OnTag = (tag, attributes) => {
    if (tag === 'row') {
      line = Number(attributes.r ?? line + 1);
      cells = [];
    } else if (tag === 'c') {
      cell = attributes;
      value = '';
      const column = columnOf(attributes.r ?? '') ?? cells.length;
      while (cells.length < Math.min(column, COLUMNS_MAX)) cells.push('');
    }
  };
  const onText: OnText = (text, parents) => {
    const parent = parents.at(-1);
    if (parent === 'v' || (parent === 't' && !parents.includes('rPh'))) value += text;
  };
  const onEnd = (tag: string): void => {
    if (tag === 'c') cells.push(cellText(workbook, cell, value, mark));
    else if (tag === 'row' && rows < most) {
      rows++;
      sink(cells, line);
    }
  };
  await readXml(workbook.zip, entry, onTag, onText, onEnd, (bytesRead) => {
    onRead?.(bytesRead, entry.uncompressedSize);
    return rows >= most;
  });
}

function cellText(
  { texts, formats, firstDay }: Workbook,
  { t: type = 'n', s: style = '' }: Attributes,
  value: string,
  mark: DecimalMark | null,
): string {
  if (type === 's') return value === '' ? '' : (texts[Number(value)] ?? '');
  if (type === 'b') return value === '1' ? 'TRUE' : 'FALSE';
  if (type !== 'n' || value === '') return value;
  if (mark === null) return '';
  const number = Number(value);
  const format = formats[Number(style)] ?? null;
  if (format === null || !Number.isFinite(number))
    return (value.length > DIGITS ? String(Number(number.toPrecision(DIGITS))) : value).replace('.', mark);
  const time = new Date(Math.round((number - firstDay) * DAY_MS));
  if (Number.isNaN(time.getTime())) return value;
  const text = time.toISOString().replace('.000', '').replace('Z', '');
  if (format === 'clock' && number <= 1) return number === 1 ? '24:00:00' : text.slice(11);
  return Number.isInteger(number) ? text.slice(0, 10) : text.replace('T', ' ');
}
