/** Formats an account statement as CSV or as a printable HTML page. Both formats escape text that users have entered. */
import { formatCoins } from '../../core/base/coins.ts';
import { visibleLine } from '../../core/base/visible-text.ts';
import { quoted } from '../../core/dataset/table/csv.ts';
import type { StatementView } from '../views.ts';

type Cell = StatementView['rows'][number][number];

function cellText(value: Cell, language: StatementView['language']): string {
  if (typeof value === 'string') return value;
  if ('seconds' in value) {
    const day = new Date(value.seconds * 1000);
    return [day.getFullYear(), day.getMonth() + 1, day.getDate()].map((part) => String(part).padStart(2, '0')).join('-');
  }
  const coins = value.wei.replace(/\d+/, (digits) => formatCoins(BigInt(digits)));
  return language === 'de' ? coins.replace('.', ',') : coins;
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
.text { overflow-wrap: anywhere } .day, .amount { white-space: nowrap } .amount { text-align: right } .total { font-weight: bold }`;

const escaped = (text: string) => visibleLine(text).replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
const kindOf = (value: Cell = '') => (typeof value === 'string' ? 'text' : 'wei' in value ? 'amount' : 'day');

/** Returns a self-contained HTML page without scripts. */
export function statementPage({ language, title, notes, columns, rows, total }: StatementView): string {
  const cells = (values: readonly Cell[]) =>
    values.map((value) => `<td class="${kindOf(value)}">${escaped(cellText(value, language))}</td>`).join('');
  const head = columns.map((name, place) => `<th class="${kindOf(rows[0]?.[place])}">${escaped(name)}</th>`).join('');
  return [
    `<!doctype html><html lang="${language}"><meta charset="utf-8">`,
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${escaped(title)}</title><style>${pageStyle}</style><h1>${escaped(title)}</h1>`,
    ...notes.map((note) => `<p>${escaped(note)}</p>`),
    `<table><thead><tr>${head}</tr></thead><tbody>`,
    ...rows.map((values) => `<tr>${cells(values)}</tr>`),
    ...(total === null ? [] : [`<tr class="total">${cells(total)}</tr>`]),
    '</tbody></table></html>\n',
  ].join('\n');
}
