/**
 * When a table is exported to CSV, Excel or Parquet, this module finds the cells that the format cannot store in its usual way, such as
 * numbers with more than 15 digits. It returns notes for the user, and tells the writer which columns need a different type.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import type { Zone } from '../import/time/zones.ts';
import { extendEnds } from './converted.ts';
import { startsLikeFormula } from './csv.ts';
import { type Cells, type ExportFormat, plainText, toLocalTime, ZONE_SECONDS_MAX, zoneOf } from './exported.ts';
import { powerOfTen } from './integers.ts';
import { type Column, EMPTY } from './table.ts';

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

/** A kind of cell that needs a note. */
interface Limit {
  readonly finds: (cell: bigint | string) => boolean;
  /** No cell of a smaller magnitude meets the limit. */
  readonly magnitudeMin?: bigint;
  readonly isLong?: true;
  /** The limit does not apply to a column that is saved with another type. */
  readonly isUnlessLong?: true;
  note(rows: number): Sentence;
}

/** Counts the cells that meet a limit, block by block. */
export class LimitCounter {
  readonly #tallies: readonly (Limit & { rows: number })[][];

  /** `names` are the columns' names in the exported file. */
  constructor(columns: readonly Column[], names: readonly string[], format: ExportFormat) {
    const zone = zoneOf(columns);
    this.#tallies = columns.map((column, position) =>
      columnLimits(column, names[position] as string, format, zone).map((limit) => ({ ...limit, rows: 0 })),
    );
  }

  /** Counts a block. Returns whether a column is long, in this block or an earlier one. */
  add(block: readonly Cells[]): boolean {
    for (const [position, cells] of block.entries()) for (const tally of this.#tallies[position] ?? []) tally.rows += count(cells, tally);
    return this.#tallies.flat().some(({ isLong, rows }) => isLong && rows > 0);
  }

  /** Returns the limits of each column, for the blocks so far. */
  limits(): ColumnLimits[] {
    return this.#tallies
      .map((all) => all.filter(({ rows }) => rows > 0))
      .map((met) => met.filter(({ isUnlessLong }) => !isUnlessLong || !met.some(({ isLong }) => isLong)))
      .map((met) => ({ isLong: met.some(({ isLong }) => isLong), notes: met.map(({ note, rows }) => note(rows)) }));
  }
}

function columnLimits({ kind, decimals }: Column, name: string, format: ExportFormat, zone: Zone | null): Limit[] {
  if (kind === 'time') return [...fineTimeLimits(decimals, name, format), ...localTimeLimits(decimals, name, format, zone)];
  if (kind === 'text') return format.startsWith('csv') ? csvTextLimits(name) : [];
  if (format === 'parquet' && decimals === 0) return [];
  const note = () => {
    if (format === 'parquet') return say`"${name}" has more than 15 digits, so it is saved with the type DECIMAL.`;
    if (format === 'xlsx') return say`"${name}" is saved as text, because Excel keeps only 15 digits of a number.`;
    return say`"${name}" has more than 15 digits. The file has them all, but spreadsheets keep only 15.`;
  };
  return [{ finds: (cell) => hasManyDigits(cell as bigint), magnitudeMin: DIGITS_END, isLong: true, note }];
}

/** Whether a spreadsheet would round a number with these digits. */
export function hasManyDigits(integer: bigint): boolean {
  let digits = integer < 0n ? -integer : integer;
  while (digits >= DIGITS_END && digits % 10n === 0n) digits /= 10n;
  return digits >= DIGITS_END;
}

/**
 * Finds times that are too precise for Excel.
 * It checks the values themselves, because a column may be stored in microseconds although all its times are whole minutes.
 */
function fineTimeLimits(decimals: number, name: string, format: ExportFormat): Limit[] {
  if (format !== 'xlsx' || decimals <= EXCEL_TIME_DECIMALS) return [];
  const millisecond = powerOfTen(decimals - EXCEL_TIME_DECIMALS);
  const note = () => say`"${name}" is saved as text, because Excel keeps times only to the millisecond.`;
  return [{ finds: (cell) => (cell as bigint) % millisecond !== 0n, isLong: true, note }];
}

function localTimeLimits(decimals: number, name: string, format: ExportFormat, zone: Zone | null): Limit[] {
  if (zone === null || zone.isFixed || format === 'csv' || format === 'parquet') return [];
  const note = (rows: number) =>
    say`"${name}" has local times in the hour that repeats when summer time ends (rows: ${rows}). Only the order of the rows tells the two hours apart. Parquet and CSV with a decimal point keep the exact times.`;
  return [{ finds: (cell) => isRepeated(cell as bigint, decimals, zone), isUnlessLong: true, note }];
}

function isRepeated(integer: bigint, decimals: number, zone: Zone): boolean {
  const clock = toLocalTime(integer, decimals, zone).seconds;
  return Math.abs(clock) <= ZONE_SECONDS_MAX && zone.offsetsOf(clock).length > 1;
}

function csvTextLimits(name: string): Limit[] {
  return [
    {
      finds: (cell) => startsLikeFormula(cell as string),
      note: (rows) => say`In "${name}", a space is put before each text that a spreadsheet would run as a formula (rows: ${rows}).`,
    },
    {
      finds: (cell) => plainText(cell as string) !== cell,
      note: (rows) =>
        say`In "${name}", control characters are replaced with the character U+FFFD (rows: ${rows}). Excel and Parquet files keep them.`,
    },
    {
      finds: (cell) => fragileDigits.test(cell as string),
      note: () => say`Read "${name}" as text. A program that reads it as numbers drops leading zeros and changes long identifiers.`,
    },
  ];
}

function count(cells: Cells, { finds, magnitudeMin }: Limit): number {
  if (magnitudeMin && extendEnds([], cells as BigInt64Array).every((end) => end < magnitudeMin && -end < magnitudeMin)) return 0;
  let found = 0;
  for (const cell of cells) if (cell !== EMPTY && finds(cell)) found++;
  return found;
}
