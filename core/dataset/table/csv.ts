/**
 * Exports a table as CSV. The default style has a decimal point, and ISO times with UTC offsets.
 * The other style suits spreadsheets that use a decimal comma.
 */

import { utf8 } from '../../base/bytes.ts';
import { isoOffset } from '../import/times.ts';
import type { Zone } from '../import/zones.ts';
import { blocksOf, type Cells, exportedNames, onClock, zoneOf } from './exported.ts';
import { decimalText } from './facts.ts';
import { type Column, EMPTY, type Table } from './table.ts';

export interface CsvStyle {
  /** Use a decimal comma, semicolons between cells, and a time format that spreadsheets recognise. */
  readonly decimalComma?: boolean;
}

const byteOrderMark = '\uFEFF';

/** Yields the bytes of the CSV file, one block of rows at a time. */
export async function* csvOf(table: Table, { decimalComma = false }: CsvStyle = {}): AsyncGenerator<Uint8Array> {
  const delimiter = decimalComma ? ';' : ',';
  const zone = zoneOf(table.columns);
  const names = exportedNames(table.columns, decimalComma).map(quoted);
  // Without the byte order mark, spreadsheet programs assume an older encoding instead of UTF-8.
  yield utf8(`${decimalComma ? byteOrderMark : ''}${names.join(delimiter)}\n`);
  for await (const block of blocksOf(table)) {
    const columns = block.map((cells, position) => textsOf(table.columns[position] as Column, cells, decimalComma, zone));
    const lines = Array.from({ length: block[0]?.length ?? 0 }, (_, row) => columns.map((cells) => cells[row]).join(delimiter));
    yield utf8(`${lines.join('\n')}\n`);
  }
}

function textsOf(column: Column, cells: Cells, decimalComma: boolean, zone: Zone | null): readonly string[] {
  if (!(cells instanceof BigInt64Array)) return cells.map(quoted);
  const texts = Array.from(cells, (integer) => {
    if (column.kind !== 'time' || integer === EMPTY) return cellText(column, integer);
    const { local, offset } = onClock(integer, column.decimals, zone);
    const text = cellText(column, local);
    return decimalComma ? text.replace('T', ' ').replace('Z', '') : text.replace('Z', isoOffset(offset));
  });
  return decimalComma ? texts.map((text) => text.replace('.', ',')) : texts;
}

/** Formats a number or time cell. An empty cell becomes an empty string. */
export function cellText({ kind, decimals }: Pick<Column, 'kind' | 'decimals'>, integer: bigint): string {
  if (integer === EMPTY) return '';
  return kind === 'time' ? isoText(integer, decimals) : decimalText(integer, decimals);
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

/** Quotes a text for CSV if needed. A text that looks like a formula gets a leading space, so that spreadsheets do not evaluate it. */
export function quoted(text: string): string {
  const safe = /^[=+\-@\t\r]/.test(text) ? ` ${text}` : text;
  return /[",;\n\r]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
