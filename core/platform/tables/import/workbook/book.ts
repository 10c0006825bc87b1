/**
 * Reads what all sheets of an Excel workbook share: the list of sheets, the shared strings and the styles.
 * A workbook is a ZIP archive, and a "part" is one XML file in it.
 */

import { posix } from 'node:path';
import { say } from '../../../../base/sentence.ts';
import { requireCellLength, requireNameLength } from '../../../../dataset/import/limits.ts';
import { notATable } from '../../../../dataset/import/refusals.ts';
import { type Archive, damaged, requireFewEntries } from './archive.ts';
import { builtInFormat, type CellFormat, formatOf } from './number-formats.ts';

export interface Sheet {
  readonly name: string;
  readonly part: string;
  readonly isHidden: boolean;
}

export interface Workbook {
  readonly sheets: readonly Sheet[];
  readonly texts: readonly string[];
  readonly formatOf: (style: number) => CellFormat;
  /** Workbooks from old Macs count their dates from 1904. */
  readonly countsFrom1904: boolean;
  /** Whether the writer asks Excel to calculate all formulas when it opens the file. */
  readonly wantsCalculation: boolean;
}

/** @throws AppError `DATASET_FILE_DAMAGED`, `DATASET_NOT_TEXT` */
export async function readWorkbook(archive: Archive): Promise<Workbook> {
  const book = (await archive.relationshipsOf('')).find(({ type }) => type === 'officedocument')?.part ?? 'xl/workbook.xml';
  requireWorkbook(archive, book);
  const related = await archive.relationshipsOf(book);
  const partFor = (name: string) =>
    related.find(({ type }) => type === name.toLowerCase())?.part ?? posix.join(posix.dirname(book), `${name}.xml`);
  // Of several relationships with one id, the first counts.
  const parts = new Map(related.toReversed().map(({ id, part }) => [id, part]));
  const found = { sheets: [] as Sheet[], countsFrom1904: false, wantsCalculation: false };
  await archive.readWhole(book, {
    open(tag, { name = '', id, state = '', date1904, fullCalcOnLoad }, parents) {
      if (parents.length === 0 && tag !== 'workbook')
        throw notATable('The file is an Office document, but not a workbook.', 'Save the table as CSV and import that file.');
      if (tag === 'workbookPr') found.countsFrom1904 ||= isTrue(date1904);
      if (tag === 'calcPr') found.wantsCalculation = isTrue(fullCalcOnLoad);
      if (tag !== 'sheet') return;
      // A legacy macro sheet has no part, so it is skipped.
      const part = id === undefined ? undefined : parts.get(id);
      if (part !== undefined) found.sheets.push({ name: unescaped(name), part, isHidden: /hidden/i.test(state) });
      else if (id) damaged(`the sheet "${name}" has no part`);
      requireFewEntries(found.sheets.length);
    },
  });
  return { ...found, texts: await readTexts(archive, partFor('sharedStrings')), formatOf: await readFormats(archive, partFor('styles')) };
}

function requireWorkbook(archive: Archive, book: string): void {
  const remedy = say`Open it, and save it as an Excel workbook (.xlsx) or as CSV.`;
  if (/\.bin$/i.test(book)) throw notATable('The file is a binary Excel workbook (.xlsb), which Vouchsafe cannot read.', remedy);
  if (archive.has(book)) return;
  if (archive.has('META-INF/manifest.xml'))
    throw notATable('The file is an OpenDocument file, such as .ods, which Vouchsafe cannot read.', remedy);
  if (archive.has('Index/Document.iwa')) throw notATable('The file is from Apple Numbers, which Vouchsafe cannot read.', remedy);
  throw notATable('The file is a ZIP archive, but not an Excel workbook.', 'Unpack it and import the table in it.');
}

export function isTrue(attribute: string | undefined): boolean {
  return attribute === '1' || attribute === 'true';
}

/** Whether XML text belongs to a cell's text. `rPh` holds phonetic hints, which do not. */
export function isCellText(parents: readonly string[]): boolean {
  return parents.at(-1) === 't' && parents.at(-2) !== 'rPh';
}

/**
 * Decodes escapes such as `_x000D_`. Also turns each line end into `\n`, which the XML standard requires but our parser, sax, does not do.
 */
export function unescaped(text: string): string {
  if (!text.includes('_x') && !text.includes('\r')) return text;
  return text
    .replaceAll('\r\n', '\n')
    .replaceAll(/_x([\dA-Fa-f]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
}

async function readTexts(archive: Archive, part: string): Promise<readonly string[]> {
  const texts: string[] = [];
  let item = '';
  await archive.readWhole(part, {
    open(tag) {
      if (tag === 'si') item = '';
    },
    text(text, parents) {
      if (isCellText(parents)) item += text;
      requireCellLength(item.length);
    },
    close(tag) {
      if (tag === 'si') texts.push(unescaped(item));
    },
  });
  return texts;
}

async function readFormats(archive: Archive, part: string): Promise<Workbook['formatOf']> {
  const codes = new Map<number, string>();
  const ids: number[] = [];
  await archive.readWhole(part, {
    open(tag, { numFmtId = '0', formatCode = '' }, parents) {
      // A writer may give a style twice: in `Choice` for itself, and in `Fallback` for other programs.
      if (parents.includes('Choice')) return;
      if (tag === 'numFmt' && parents.includes('numFmts')) codes.set(Number(numFmtId), unescaped(formatCode));
      requireFewEntries(codes.size);
      if (tag === 'xf' && parents.includes('cellXfs')) ids.push(Number(numFmtId));
    },
  });
  // A format is parsed on its first use, because old workbooks collect thousands of unused styles.
  const formats = new Map<number, CellFormat>();
  const parse = (id: number): CellFormat => {
    const code = codes.get(id);
    requireNameLength(code?.length ?? 0);
    return code === undefined ? builtInFormat(id) : formatOf(code);
  };
  return (style) => formats.getOrInsertComputed(ids[style] ?? -1, parse);
}
