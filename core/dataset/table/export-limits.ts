/** Finds the cells that an export format cannot hold in its usual way, and says so in words. */
import { type Sentence, say } from '../../base/sentence.ts';
import type { Zone } from '../import/time/zones.ts';
import { startsLikeFormula } from './csv.ts';
import { type ExportFormat, onClock, plainText, ZONE_SECONDS_MAX, zoneOf } from './exported.ts';
import { floorDivide, powerOfTen } from './integers.ts';
import { type Column, EMPTY, type Table } from './table.ts';

export interface ColumnLimits {
  /** Whether the column has more digits than the format's usual type holds. The writer must then choose another type. */
  readonly isLong: boolean;
  readonly notes: readonly Sentence[];
}

/** Excel and 64-bit floating-point numbers keep 15 significant digits. */
const DIGITS_END = powerOfTen(15);
/** Excel keeps times to the millisecond. */
const EXCEL_TIME_DECIMALS = 3;
/** Matches texts that lose leading zeros or last digits if they are read as numbers. */
const fragileDigits = /^[+-]?(?:0\d+|\d{16,})$/;
const none: ColumnLimits = { isLong: false, notes: [] };

/** Reads one column. `name` is the column's name in the exported file. */
export async function limitsOf(table: Table, position: number, name: string, format: ExportFormat): Promise<ColumnLimits> {
  const column = table.columns[position] as Column;
  if (column.kind === 'time') return timeLimits(table, position, name, format);
  if (column.kind === 'text') return format.startsWith('csv') ? { ...none, notes: await csvTextNotes(table.texts(position), name) } : none;
  if ((format === 'parquet' && column.decimals === 0) || (await count(table.integers(position), hasManyDigits)) === 0) return none;
  if (format === 'parquet') return { isLong: true, notes: [say`"${name}" has more than 15 digits, so it is saved with the type DECIMAL.`] };
  if (format === 'xlsx') return { isLong: true, notes: [say`"${name}" is saved as text, because Excel keeps only 15 digits of a number.`] };
  return { isLong: true, notes: [say`"${name}" has more than 15 digits. The file has them all, but spreadsheets keep only 15.`] };
}

function hasManyDigits(integer: bigint): boolean {
  if (integer === EMPTY) return false;
  let digits = integer < 0n ? -integer : integer;
  while (digits >= DIGITS_END && digits % 10n === 0n) digits /= 10n;
  return digits >= DIGITS_END;
}

async function timeLimits(table: Table, position: number, name: string, format: ExportFormat): Promise<ColumnLimits> {
  const { decimals } = table.columns[position] as Column;
  if (format === 'xlsx' && decimals > EXCEL_TIME_DECIMALS)
    return { isLong: true, notes: [say`"${name}" is saved as text, because Excel keeps times only to the millisecond.`] };
  const zone = zoneOf(table.columns);
  if (zone === null || zone.isFixed || format === 'csv' || format === 'parquet') return none;
  const repeated = await count(table.integers(position), (integer) => integer !== EMPTY && isRepeated(integer, decimals, zone));
  if (repeated === 0) return none;
  const note = say`"${name}" has local times in the hour that repeats when summer time ends (rows: ${repeated}). Only the order of the rows tells the two hours apart. Parquet and CSV with a decimal point keep the exact times.`;
  return { ...none, notes: [note] };
}

function isRepeated(integer: bigint, decimals: number, zone: Zone): boolean {
  const clock = Number(floorDivide(onClock(integer, decimals, zone).local, powerOfTen(decimals)));
  return Math.abs(clock) <= ZONE_SECONDS_MAX && zone.offsetsOf(clock).length > 1;
}

async function csvTextNotes(blocks: AsyncIterable<readonly string[]>, name: string): Promise<Sentence[]> {
  let [formulas, controls, digits] = [0, 0, 0];
  for await (const block of blocks) {
    for (const text of block) {
      if (startsLikeFormula(text)) formulas++;
      if (plainText(text) !== text) controls++;
      if (fragileDigits.test(text)) digits++;
    }
  }
  return [
    formulas > 0 && say`In "${name}", a space is put before each text that a spreadsheet would run as a formula (rows: ${formulas}).`,
    controls > 0 &&
      say`In "${name}", control characters are replaced with the character U+FFFD (rows: ${controls}). Excel and Parquet files keep them.`,
    digits > 0 && say`Read "${name}" as text. A program that reads it as numbers drops leading zeros and changes long identifiers.`,
  ].filter((note) => note !== false);
}

async function count(blocks: AsyncIterable<BigInt64Array>, counts: (integer: bigint) => boolean): Promise<number> {
  let found = 0;
  for await (const block of blocks) for (const integer of block) if (counts(integer)) found++;
  return found;
}
