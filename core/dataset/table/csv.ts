/**
 * Exports a table as CSV. The default style has a decimal point, and ISO times with UTC offsets.
 * The other style suits spreadsheets that use a decimal comma.
 */

import { utf8 } from '../../base/bytes.ts';
import { isoOffset } from '../import/time/times.ts';
import type { Zone } from '../import/time/zones.ts';
import {
  type BlockTable,
  blocksOf,
  type Cells,
  exportedNames,
  plainText,
  shortBlocks,
  toLocalTime,
  UNKNOWN_ZONE,
  uniqueNames,
  zoneOf,
} from './exported.ts';
import { decimalText } from './facts.ts';
import { type Column, EMPTY, type Table } from './table.ts';

export interface CsvStyle {
  /** Use a decimal comma, semicolons between cells, and a time format that spreadsheets recognise. */
  readonly decimalComma?: boolean;
  /** The first row. By default, it has each title with the code of its unit. */
  readonly names?: readonly string[];
}

const byteOrderMark = '\uFEFF';

/** Yields the bytes of the CSV file, one block of rows at a time. */
export async function* csvOf(table: Table | BlockTable, { decimalComma = false, names }: CsvStyle = {}): AsyncGenerator<Uint8Array> {
  const delimiter = decimalComma ? ';' : ',';
  const zone = zoneOf(table.columns);
  const titles = (names ?? uniqueNames(exportedNames(table.columns, decimalComma), ' ')).map(quoted);
  // Without the byte order mark, spreadsheet programs assume an older encoding instead of UTF-8.
  yield utf8(`${decimalComma ? byteOrderMark : ''}${titles.join(delimiter)}\n`);
  for await (const block of shortBlocks('blocks' in table ? table.blocks() : blocksOf(table))) {
    const columns = block.map((cells, position) => textsOf(table.columns[position] as Column, cells, decimalComma, zone));
    // Readers skip empty lines, so the empty cell of a table with one column needs quotes.
    const lines = Array.from({ length: block[0]?.length ?? 0 }, (_, row) => columns.map((cells) => cells[row]).join(delimiter) || '""');
    yield utf8(`${lines.join('\n')}\n`);
  }
}

function textsOf(column: Column, cells: Cells, decimalComma: boolean, zone: Zone | null): readonly string[] {
  if (!(cells instanceof BigInt64Array)) return cells.map(quoted);
  const texts = Array.from(cells, (integer) => {
    if (column.kind !== 'time' || integer === EMPTY) return cellText(column, integer);
    if (!decimalComma) return timeWithOffset(column, integer, zone);
    return cellText(column, toLocalTime(integer, column.decimals, zone).local)
      .replace('T', ' ')
      .replace('Z', '');
  });
  return decimalComma ? texts.map((text) => text.replace('.', ',')) : texts;
}

/** Formats a time in ISO 8601, as the zone's local time with its UTC offset. */
export function timeWithOffset(column: Column, integer: bigint, zone: Zone | null): string {
  const { local, offset } = toLocalTime(integer, column.decimals, zone);
  return cellText(column, local).replace('Z', isoOffset(offset));
}

/** Formats a number or time cell. An empty cell becomes an empty string, and a time of an unknown zone has no `Z`. */
export function cellText({ kind, decimals, zone }: Pick<Column, 'kind' | 'decimals' | 'zone'>, integer: bigint): string {
  if (integer === EMPTY) return '';
  if (kind !== 'time') return decimalText(integer, decimals);
  return zone === UNKNOWN_ZONE ? isoText(integer, decimals).replace('Z', '') : isoText(integer, decimals);
}

/** Formats fixed-point seconds since 1970 as an ISO 8601 time in UTC. */
function isoText(integer: bigint, decimals: number): string {
  const [seconds = '0', fraction] = decimalText(integer, decimals).split('.');
  const whole = BigInt(seconds) - (integer < 0n && fraction !== undefined && /[1-9]/.test(fraction) ? 1n : 0n);
  const rest = integer - whole * 10n ** BigInt(decimals);
  const time = new Date(Number(whole) * 1000);
  if (Number.isNaN(time.getTime())) return decimalText(integer, decimals);
  return time.toISOString().replace('.000Z', `${decimals > 0 ? `.${String(rest).padStart(decimals, '0')}` : ''}Z`);
}

export function startsLikeFormula(text: string): boolean {
  return /^[=+\-@\t\r]/.test(text);
}

/** Quotes plain text for CSV if needed. A text that looks like a formula gets a leading space, so that spreadsheets do not evaluate it. */
export function quoted(text: string): string {
  const safe = plainText(startsLikeFormula(text) ? ` ${text}` : text);
  return /[",;\n\r]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
