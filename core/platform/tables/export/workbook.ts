/** Streams a table into an Excel workbook (ECMA-376) with one sheet. */

import { Readable } from 'node:stream';
import { ZipFile } from 'yazl';
import { DAY_SECONDS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import type { Zone } from '../../../dataset/import/time/zones.ts';
import { cellText, timeWithOffset } from '../../../dataset/table/csv.ts';
import { type Cells, type ExportedTable, shortBlocks, toLocalTime, zoneOf } from '../../../dataset/table/exported.ts';
import { rowWriter } from '../../../dataset/table/row-bytes.ts';
import { type Column, EMPTY } from '../../../dataset/table/table.ts';
import { notPossible } from './refusals.ts';

/** Limits of Excel. */
const ROWS_MAX = 1_048_575;
const TEXT_LENGTH_MAX = 32_767;
/** The number of days from Excel's day 0 to 1 January 1970. */
const DAYS_TO_1970 = 25_569;
/** Excel's day number for 1 March 1900. Excel wrongly treats 1900 as a leap year, so its dates are correct only from that day on. */
const FIRST_DAY = 61;
/** Excel's day number for 1 January 10000, which Excel cannot show. */
const END_DAY = 2_958_466;

const header = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>';
const main = 'http://schemas.openxmlformats.org/spreadsheetml/2006/main';
const relations = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
const packaged = 'http://schemas.openxmlformats.org/package/2006';
const spreadsheet = 'application/vnd.openxmlformats-officedocument.spreadsheetml';
const rowSyntax = { start: '<row>', delimiter: '', end: '</row>', before: '<c><v>', after: '</v></c>', mark: '.', empty: '<c/>' };
/**
 * The files that are the same in every workbook.
 * Cell style 1 is for column titles, style 2 is for times, and style 3 is for times with fractional seconds.
 */
const fixedFiles = {
  '[Content_Types].xml': `<Types xmlns="${packaged}/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Default Extension="xml" ContentType="application/xml"/><Override PartName="/xl/workbook.xml" ContentType="${spreadsheet}.sheet.main+xml"/><Override PartName="/xl/worksheets/sheet1.xml" ContentType="${spreadsheet}.worksheet+xml"/><Override PartName="/xl/styles.xml" ContentType="${spreadsheet}.styles+xml"/></Types>`,
  '_rels/.rels': `<Relationships xmlns="${packaged}/relationships"><Relationship Id="rId1" Type="${relations}/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
  'xl/workbook.xml': `<workbook xmlns="${main}" xmlns:r="${relations}"><sheets><sheet name="Data" sheetId="1" r:id="rId1"/></sheets></workbook>`,
  'xl/_rels/workbook.xml.rels': `<Relationships xmlns="${packaged}/relationships"><Relationship Id="rId1" Type="${relations}/worksheet" Target="worksheets/sheet1.xml"/><Relationship Id="rId2" Type="${relations}/styles" Target="styles.xml"/></Relationships>`,
  'xl/styles.xml': `<styleSheet xmlns="${main}"><numFmts count="2"><numFmt numFmtId="164" formatCode="yyyy\\-mm\\-dd\\ hh:mm:ss"/><numFmt numFmtId="165" formatCode="yyyy\\-mm\\-dd\\ hh:mm:ss.000"/></numFmts><fonts count="2"><font><sz val="11"/><name val="Calibri"/></font><font><b/><sz val="11"/><name val="Calibri"/></font></fonts><fills count="2"><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills><borders count="1"><border/></borders><cellStyleXfs count="1"><xf/></cellStyleXfs><cellXfs count="4"><xf/><xf fontId="1" applyFont="1"/><xf numFmtId="164" applyNumberFormat="1"/><xf numFmtId="165" applyNumberFormat="1"/></cellXfs><cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>`,
};

/** @throws AppError `EXPORT_NOT_POSSIBLE` if a sheet cannot hold so many rows */
export function requireSheetRows(rows: number): void {
  if (rows > ROWS_MAX) throw notPossible(say`The table has ${rows} rows, but Excel allows at most ${ROWS_MAX}.`);
}

/** Yields the bytes of the .xlsx file. Call {@link requireSheetRows} first. @throws AppError `EXPORT_NOT_POSSIBLE` */
export function workbookOf(table: ExportedTable): AsyncIterable<Uint8Array> {
  const zip = new ZipFile();
  const output = zip.outputStream as Readable;
  const sheet = Readable.from(sheetOf(table));
  const fail = (error: Error) => output.destroy(error);
  zip.on('error', fail);
  sheet.on('error', fail);
  // If the export is cancelled, the table must stop reading and close its files.
  output.on('close', () => sheet.destroy());
  for (const [name, text] of Object.entries(fixedFiles)) zip.addBuffer(Buffer.from(`${header}\n${text}`), name);
  zip.addReadStream(sheet, 'xl/worksheets/sheet1.xml');
  zip.end();
  return output;
}

async function* sheetOf(table: ExportedTable): AsyncGenerator<Uint8Array> {
  const { columns } = table;
  const zone = zoneOf(columns);
  const widths = columns.map(
    ({ kind }, position) => `<col min="${position + 1}" max="${position + 1}" width="${kind === 'time' ? 21 : 14}" customWidth="1"/>`,
  );
  const titles = table.names.map((name) => textCell(name, 1));
  yield Buffer.from(
    `${header}\n<worksheet xmlns="${main}"><sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>${widths.join('')}</cols><sheetData><row>${titles.join('')}</row>`,
  );
  function prepared(cells: Cells, position: number): Cells {
    const column = columns[position] as Column;
    if (!(cells instanceof BigInt64Array)) return cells.map((text) => textCell(text));
    if (column.kind === 'number' && !table.long[position]) return cells;
    return Array.from(cells, (integer) => (table.long[position] ? longCell : timeCell)(column, integer, zone));
  }
  const write = rowWriter(columns, rowSyntax);
  for await (const block of shortBlocks(table.blocks())) yield write(block.map(prepared));
  yield Buffer.from('</sheetData></worksheet>');
}

function timeCell(column: Column, integer: bigint, zone: Zone | null): string {
  if (integer === EMPTY) return '<c/>';
  const { seconds, fraction } = toLocalTime(integer, column.decimals, zone);
  const days = (1000 * seconds + (1000 * fraction) / 10 ** column.decimals) / 1000 / DAY_SECONDS + DAYS_TO_1970;
  if (days < FIRST_DAY || days >= END_DAY) return textCell(cellText(column, integer));
  return `<c s="${fraction === 0 ? 2 : 3}"><v>${days}</v></c>`;
}

/** Writes a number or a time as text, which keeps all its digits. */
function longCell(column: Column, integer: bigint, zone: Zone | null): string {
  return textCell(column.kind === 'time' && integer !== EMPTY ? timeWithOffset(column, integer, zone) : cellText(column, integer));
}

function textCell(text: string, style = 0): string {
  if (text === '') return '<c/>';
  if (text.length > TEXT_LENGTH_MAX)
    throw notPossible(say`A text in the table has ${text.length} characters, but Excel allows at most ${TEXT_LENGTH_MAX} in a cell.`);
  return `<c t="inlineStr"${style === 0 ? '' : ` s="${style}"`}><is><t xml:space="preserve">${escaped(text)}</t></is></c>`;
}

/**
 * XML forbids control characters, so workbooks write them as escape sequences such as `_x0007_`.
 * If the text already contains something that looks like such a sequence, we write its first underscore as `_x005F_`.
 */
function escaped(text: string): string {
  return text
    .replaceAll(/_(?=x[0-9a-f]{4}_)/gi, '_x005F_')
    .replaceAll(
      /(?![\t\n])[\p{Cc}\ufffe\uffff]/gu,
      (character) => `_x${character.charCodeAt(0).toString(16).padStart(4, '0').toUpperCase()}_`,
    )
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
}
