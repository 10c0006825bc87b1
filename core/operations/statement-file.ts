/** Formats an account statement as CSV or as a printable HTML page. Both formats escape text that users have entered. */
import { z } from 'zod';
import { formatCoins } from '../base/coins.ts';
import { visibleLine } from '../base/visible-text.ts';
import { quoted } from '../dataset/table/csv.ts';
import { dayOf } from '../sharing/rates.ts';
import { type Language, languageName, line, seconds } from './shapes.ts';

/** `seconds` is shown as a local day, and `utcSeconds` as a day in UTC. An unknown `decimal` (null) leaves the cell empty. */
const cell = z.union([
  line(1000),
  z.strictObject({ wei: z.string().regex(/^-?\d{1,78}$/) }),
  z.strictObject({
    decimal: z
      .string()
      .regex(/^-?\d{1,90}(?:\.\d{1,18})?$/)
      .nullable(),
  }),
  z.strictObject({ seconds }),
  z.strictObject({ utcSeconds: seconds }),
]);
export type Cell = z.infer<typeof cell>;
const row = z.array(cell).max(20);
const table = z.strictObject({
  columns: z.array(line(100)).max(20),
  rows: z.array(row),
  /**
   * The last row of the printed page, with the totals. The CSV omits this row.
   * Otherwise a spreadsheet that sums a column would add the total to the sum.
   */
  total: row.nullable(),
});
export type Table = z.infer<typeof table>;

/** An account statement, already translated into `language`. */
export const statementView = table.extend({
  language: languageName,
  /** The title is also the suggested file name. */
  title: line(200),
  /** Lines under the title of the page. */
  notes: z.array(line(1000)).max(20),
  /** A table of totals above the page's main table. The CSV omits it. */
  summary: table.exactOptional(),
});
export type StatementView = z.infer<typeof statementView>;
export type Sheet = Omit<StatementView, 'language'>;

function cellText(value: Cell, language: Language): string {
  if (typeof value === 'string') return value;
  if ('utcSeconds' in value) return dayOf(value.utcSeconds);
  if ('seconds' in value) {
    const day = new Date(value.seconds * 1000);
    return [day.getFullYear(), day.getMonth() + 1, day.getDate()].map((part) => String(part).padStart(2, '0')).join('-');
  }
  const number = 'wei' in value ? formatCoins(BigInt(value.wei)) : (value.decimal ?? '');
  return language === 'de' ? number.replace('.', ',') : number;
}

/** Returns the statement as CSV. The German version uses semicolons and a decimal comma, because German spreadsheets expect them. */
export function statementCsv({ language, columns, rows }: StatementView): string {
  const lines = [columns, ...rows].map((cells) =>
    cells
      .map((value) => (typeof value === 'string' ? quoted(visibleLine(value)) : cellText(value, language)))
      .join(language === 'de' ? ';' : ','),
  );
  return `\uFEFF${lines.join('\r\n')}\r\n`;
}

const pageStyle = `body { font: 10pt/1.5 system-ui, sans-serif; max-width: 60em; margin: 2em auto; padding: 0 1em }
p { margin: 0.2em 0 } table { width: 100%; margin-top: 2em; border-collapse: collapse } tr { break-inside: avoid }
th, td { padding: 0.4em 0.6em; border-bottom: thin solid silver; text-align: left; vertical-align: top }
.long { overflow-wrap: anywhere } .day, .amount { white-space: nowrap } .amount { text-align: right } .total { font-weight: bold }
th.amount { white-space: normal } .narrow { width: auto }`;
const wideStyle = ' @page { size: landscape } body { max-width: 110em; font-size: 9pt }';

const escaped = (text: string) => visibleLine(text).replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

function kindOf(value: Cell = ''): string {
  if (typeof value === 'string') return 'text';
  return 'wei' in value || 'decimal' in value ? 'amount' : 'day';
}

/** Only such a cell may break inside a word. Otherwise a narrow column would also break short words and offer ids. */
const hasLongWord = (value: Cell) => typeof value === 'string' && /\S{21}/.test(value);

/** Returns a self-contained HTML page without scripts. */
export function statementPage({ language, title, notes, summary, ...main }: StatementView): string {
  const isWide = main.columns.length > 6;
  return [
    `<!doctype html><html lang="${language}"><meta charset="utf-8">`,
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${escaped(title)}</title><style>${pageStyle}${isWide ? wideStyle : ''}</style><h1>${escaped(title)}</h1>`,
    ...notes.map((note) => `<p>${escaped(note)}</p>`),
    ...(summary === undefined ? [] : [tableHtml(summary, language)]),
    tableHtml(main, language),
    '</html>\n',
  ].join('\n');
}

function tableHtml({ columns, rows, total }: Table, language: Language): string {
  const cells = (values: readonly Cell[]) =>
    values.map((value) => `<td class="${hasLongWord(value) ? 'long' : kindOf(value)}">${escaped(cellText(value, language))}</td>`).join('');
  const head = columns.map((name, place) => `<th class="${kindOf(rows[0]?.[place])}">${escaped(name)}</th>`).join('');
  return [
    `<table${columns.length <= 3 ? ' class="narrow"' : ''}><thead><tr>${head}</tr></thead><tbody>`,
    ...rows.map((values) => `<tr>${cells(values)}</tr>`),
    ...(total === null ? [] : [`<tr class="total">${cells(total)}</tr>`]),
    '</tbody></table>',
  ].join('\n');
}
