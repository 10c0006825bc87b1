/**
 * An account statement lists a member's trades for bookkeeping, and can be saved as CSV or as a printable page (statement-page.ts).
 * This file defines the content that both formats use, and writes the CSV. The CSV escapes text that users have entered.
 */
import { z } from 'zod';
import { formatCoins, isFree } from '../../base/coins.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { quoted } from '../../dataset/table/csv.ts';
import { closingLengthMax, statementNumber } from '../../network/operations/statements.ts';
import { address, type Language, languageName, line, seconds } from '../../platform/operations/shapes.ts';
import { dayOf, sumOfMoney } from '../../platform/rules/accounting/rates.ts';

/** A cell of a table. `seconds` is shown as a local day, and `utcSeconds` as a day in UTC. A null `decimal` leaves the cell empty. */
const cell = z.union([
  line(1000),
  // The CSV has the exact amount. The page rounds it, or has `label` in its place.
  z.strictObject({ wei: z.string().regex(/^-?\d{1,78}$/), label: line(100).exactOptional() }),
  z.strictObject({
    decimal: z
      .string()
      .regex(/^-?\d{1,90}(?:\.\d{1,18})?$/)
      .nullable(),
  }),
  z.strictObject({ seconds }),
  z.strictObject({ utcSeconds: seconds }),
  // The CSV has the address, and the page has the name.
  z.strictObject({ address, name: line(1000) }),
  z.strictObject({ title: line(200), detail: line(200) }),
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

const field = z.strictObject({ label: line(100), text: line(2001) });
const letter = z.strictObject({
  number: statementNumber,
  issuer: field,
  recipient: field.nullable(),
  facts: z.array(field).max(10),
  sections: z.array(table.extend({ heading: line(200) })),
  /** The text about tax and payment. */
  closing: line(closingLengthMax),
  tradesHeading: line(100),
});
export type Letter = z.infer<typeof letter>;

/** An account statement, already translated into `language`. */
export const statementView = table.extend({
  language: languageName,
  /** The title is also the suggested file name. */
  title: line(200),
  /** Says that the statement may be incomplete. The CSV has it as the title of an empty last column. */
  warning: line(1000).exactOptional(),
  /** The small print of the page. */
  notes: z.array(line(1000)).max(20),
  /** A table of totals above the page's main table. The CSV omits it. */
  summary: table.exactOptional(),
  /** The invoice-like parts of the page, such as the issuer, the recipient and the statement's number. The CSV omits them. */
  letter: letter.exactOptional(),
});
export type StatementView = z.infer<typeof statementView>;
export type Sheet = Omit<StatementView, 'language'>;

export function cellText(value: Cell, language: Language): string {
  if (typeof value === 'string') return value;
  if ('address' in value) return value.address;
  if ('title' in value) return value.title;
  if ('utcSeconds' in value) return dayOf(value.utcSeconds);
  if ('seconds' in value) {
    const day = new Date(value.seconds * 1000);
    return [day.getFullYear(), day.getMonth() + 1, day.getDate()].map((part) => String(part).padStart(2, '0')).join('-');
  }
  const number = 'wei' in value ? formatCoins(BigInt(value.wei)) : (value.decimal ?? '');
  return language === 'de' ? number.replace('.', ',') : number;
}

/** Returns the statement as CSV. The German version uses semicolons and a decimal comma, because German spreadsheets expect them. */
export function statementCsv({ language, columns, rows, warning }: StatementView): string {
  const all = warning === undefined ? [columns, ...rows] : [[...columns, warning], ...rows.map((cells) => [...cells, ''])];
  const lines = all.map((cells) =>
    cells
      .map((value) =>
        typeof value === 'string' || 'title' in value ? quoted(visibleLine(cellText(value, language))) : cellText(value, language),
      )
      .join(language === 'de' ? ';' : ','),
  );
  return `\uFEFF${lines.join('\r\n')}\r\n`;
}

export function priceCell(wei: string, freeLabel: string): Cell {
  return isFree(wei) ? { wei, label: freeLabel } : { wei };
}

export function weiTotal(amounts: readonly string[]): Cell {
  return { wei: String(amounts.reduce((sum, wei) => sum + BigInt(wei), 0n)) };
}

export function moneyTotal(amounts: readonly (string | null)[]): Cell {
  return { decimal: amounts.length === 0 ? null : sumOfMoney(amounts, amounts[0]?.split('.')[1]?.length ?? 0) };
}
