/**
 * Writes cells for the clipboard. A spreadsheet guesses the type of plain text, so `007` would become 7, and `1-2` a date.
 * The HTML form therefore states each cell's type: in `x:str`, `x:num` and `mso-` styles for Excel, and in `sdnum` and `sdval` for
 * LibreOffice. For other programs, both forms put a space before a text that looks like a formula, as an exported CSV file does.
 */
import { DAY_MS } from '../../core/base/durations.ts';
import { startsLikeFormula } from '../../core/dataset/table/csv.ts';
import { hasManyDigits } from '../../core/dataset/table/export-limits.ts';

export interface TypedCell {
  readonly kind: 'text' | 'number' | 'time';
  /** A number has a decimal point, and a time is in ISO 8601. */
  readonly text: string;
}

/** A spreadsheet's times count the days since this moment. Excel's are correct only from 1 March 1900, which is day 61. */
const dayZeroMs = Date.UTC(1899, 11, 30);
const firstDay = 61;

/** `decimalMark` is that of the system, because the spreadsheet reads numbers with it whatever the app's language is. */
export function clipboardFormats(rows: readonly (readonly TypedCell[])[], decimalMark: string) {
  const written = rows.map((row) => row.map((cell) => writeCell(cell, decimalMark)));
  const body = written.map((row) => `<tr>${row.map(({ html }) => html).join('')}</tr>`).join('');
  return {
    'text/plain': written.map((row) => row.map(({ plain }) => plain).join('\t')).join('\n'),
    'text/html': `<meta charset="utf-8"><table xmlns:x="urn:schemas-microsoft-com:office:excel">${body}</table>`,
  };
}

function writeCell({ kind, text }: TypedCell, decimalMark: string) {
  if (text === '') return { plain: '', html: '<td></td>' };
  if (kind === 'text') return writeText(text);
  // As in an exported workbook, a value that the spreadsheet would round arrives as text.
  return (kind === 'number' ? writeNumber(text, decimalMark) : writeTime(text, decimalMark)) ?? writeText(text);
}

function writeNumber(text: string, decimalMark: string) {
  const [, whole, fraction = ''] = /^-?(\d+)(?:\.(\d+))?(?:e[+-]?\d+)?$/i.exec(text) ?? [];
  if (whole === undefined || hasManyDigits(BigInt(whole + fraction))) return null;
  const plain = text.replace('.', decimalMark);
  return { plain, html: `<td x:num="${text}" sdval="${text}" sdnum="1033;">${plain}</td>` };
}

/** A spreadsheet knows no time zones, so it gets the clock time that the table shows. Every locale reads this form of a date. */
function writeTime(text: string, decimalMark: string) {
  const [, day, clock, fraction = ''] = /^(\d{4}-\d\d-\d\d)T([\d:]{8})(?:(\.\d{1,3})0*)?(?:Z|[+-][\d:]+)$/.exec(text) ?? [];
  const days = (Date.parse(`${day}T${clock}${fraction}Z`) - dayZeroMs) / DAY_MS;
  if (Number.isNaN(days) || days < firstDay) return null;
  const shownFraction = Number(fraction) === 0 ? '' : fraction;
  const plain = `${day} ${clock}${shownFraction.replace('.', decimalMark)}`;
  return { plain, html: `<td sdval="${days}" sdnum="1033;1033;YYYY-MM-DD HH:MM:SS${shownFraction && '.000'}">${plain}</td>` };
}

function writeText(text: string) {
  const safe = startsLikeFormula(text) ? ` ${text}` : text;
  // As references, line breaks and repeated spaces stay in their cell. At a `<br>`, LibreOffice would begin a new row.
  const escaped = text.replaceAll(/[&<>"\t\n\r]|(?<= ) /g, (character) => `&#${character.charCodeAt(0)};`);
  // Excel takes the exact text from `x:str`, where it drops a leading apostrophe.
  const exact = escaped.replace(/^'/, "''");
  // Other spreadsheets, such as Google Sheets, read the cell's content. They may drop ordinary spaces before a formula.
  const guard = startsLikeFormula(text.trimStart()) ? '&#160;' : '';
  return {
    plain: /["\t\n\r]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe,
    html: `<td x:str="${exact}" sdnum="1033;0;@" style="mso-number-format:'\\@';white-space:pre-wrap">${guard}${escaped}</td>`,
  };
}
