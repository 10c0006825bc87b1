/**
 * Exports a table as CSV. The default style has a decimal point, and ISO times with UTC offsets.
 * The other style suits spreadsheets that use a decimal comma.
 */

import { utf8 } from '../../base/bytes.ts';
import { isoClock, isoOffset } from '../import/time/times.ts';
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
import { rowWriter } from './row-bytes.ts';
import { type Column, EMPTY, type Table } from './table.ts';

export interface CsvStyle {
  /** Use a decimal comma, semicolons between cells, and a time format that spreadsheets recognise. */
  readonly decimalComma?: boolean;
  /** The first row. By default, it has each title with the code of its unit. */
  readonly names?: readonly string[];
}

const byteOrderMark = '\uFEFF';
const DATE_SECONDS_MAX = 8.64e12;

/** Yields the bytes of the CSV file, one block of rows at a time. */
export async function* csvOf(table: Table | BlockTable, { decimalComma = false, names }: CsvStyle = {}): AsyncGenerator<Uint8Array> {
  const delimiter = decimalComma ? ';' : ',';
  const zone = zoneOf(table.columns);
  const titles = (names ?? uniqueNames(exportedNames(table.columns, decimalComma), ' ')).map(quoted);
  // Without the byte order mark, spreadsheet programs assume an older encoding instead of UTF-8.
  yield utf8(`${decimalComma ? byteOrderMark : ''}${titles.join(delimiter)}\n`);
  // Readers skip empty lines, so the empty cell of a table with one column needs quotes.
  const empty = table.columns.length === 1 ? '""' : '';
  const write = rowWriter(table.columns, { start: '', delimiter, end: '\n', before: '', after: '', mark: decimalComma ? ',' : '.', empty });
  function prepared(cells: Cells, position: number): Cells {
    const column = table.columns[position] as Column;
    if (!(cells instanceof BigInt64Array)) return cells.map((text) => quoted(text) || empty);
    if (column.kind === 'number') return cells;
    const shown = decimalComma ? { ...column, zone: UNKNOWN_ZONE } : column;
    const texts = Array.from(cells, (integer) => (integer === EMPTY ? empty : timeWithOffset(shown, integer, zone)));
    return decimalComma ? texts.map((text) => text.replace('T', ' ').replace('.', ',')) : texts;
  }
  for await (const block of shortBlocks('blocks' in table ? table.blocks() : blocksOf(table))) yield write(block.map(prepared));
}

/** Formats a time in ISO 8601, as the zone's local time with its UTC offset. A time too large for a date becomes a number. */
export function timeWithOffset(column: Pick<Column, 'decimals' | 'zone'>, integer: bigint, zone: Zone | null): string {
  const { seconds, fraction, offset } = toLocalTime(integer, column.decimals, zone);
  if (Math.abs(seconds) > DATE_SECONDS_MAX) return decimalText(integer, column.decimals);
  const digits = column.decimals > 0 ? `.${String(fraction).padStart(column.decimals, '0')}` : '';
  const suffix = column.zone === UNKNOWN_ZONE ? '' : isoOffset(offset);
  return `${isoClock(seconds)}${digits}${suffix}`;
}

/** Formats a number or time cell. An empty cell becomes an empty string, and a time of an unknown zone has no `Z`. */
export function cellText(column: Pick<Column, 'kind' | 'decimals' | 'zone'>, integer: bigint): string {
  if (integer === EMPTY) return '';
  return column.kind === 'time' ? timeWithOffset(column, integer, null) : decimalText(integer, column.decimals);
}

export function startsLikeFormula(text: string): boolean {
  return /^[=+\-@\t\r]/.test(text);
}

/** Quotes plain text for CSV if needed. A text that looks like a formula gets a leading space, so that spreadsheets do not evaluate it. */
export function quoted(text: string): string {
  const safe = plainText(startsLikeFormula(text) ? ` ${text}` : text);
  return /[",;\n\r]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
