/**
 * Turns the readings that were collected from a machine into a table that can be sold (docs/spec/feeds.md). The table has a time column,
 * and one column for each *series*, which is one sensor's readings. It has a row for each timestamp, or for each fixed interval. All
 * arithmetic is exact. A value is rounded only if the table format cannot hold it, and its column is then marked as rounded.
 */
import { AppError, isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { type Decimal, decimalPlaces, toFixedPoint } from '../decimal.ts';
import { fittingDecimals } from '../import/columns/precision.ts';
import { BLOCK_ROWS, SPREAD_MAX } from '../table/constants.ts';
import { recordedUnit } from '../table/conversion.ts';
import { endsOf, type UnitChange } from '../table/converted.ts';
import type { Take } from '../table/cut-choice.ts';
import type { Cells } from '../table/exported.ts';
import { floorDivide, greater, lesser, powerOfTen, roundDivide } from '../table/integers.ts';
import { type Column, decimalsOf, EMPTY, type Table } from '../table/table.ts';
import { type Samples, samplesOf } from './held-values.ts';
import {
  decimalOfReading,
  NS_PER_MS,
  numberOfReading,
  type ReadingValue,
  type SeriesKind,
  type SeriesReadings,
  textOfReading,
} from './readings.ts';
import { conversionChanges, type SeriesConversion } from './series-conversion.ts';

export const TIME_TITLE = 'time';
/** The maximum size of a table, which is built entirely in memory. */
export const CELLS_MAX = 20_000_000;
/** A mean keeps at most this many more decimal places than its readings. */
const MEAN_PLACES = 3;
/** Decimal places beyond this number are dropped, because no column can store them. */
const PLACES_MAX = 40;
const NS_DECIMALS = 9;

/** The column that a series should become. */
export interface SeriesColumn {
  readonly title: string;
  readonly unit: string;
  readonly kind: SeriesKind;
  /** How to combine the readings of an interval: mean, minimum, maximum or last. The default is that of the {@link RowRule}. */
  readonly take?: Take | undefined;
  /** Set if the series has another unit than the column. */
  readonly converted?: SeriesConversion | undefined;
}

/** A table in memory, as plain data. `cells` has all cells of each column. */
export interface MadeTable extends Pick<Table, 'columns' | 'rows'> {
  readonly cells: readonly Cells[];
}

/**
 * How readings become rows. With `every`, there is one row for each interval of `every.ms`.
 * Without it, there is one row for each timestamp.
 */
export interface RowRule {
  /** The intervals of `every` count from this time. */
  readonly fromMs: number;
  readonly every: { readonly ms: number; readonly take: Take } | null;
  readonly zone: string | null;
  /** If true, a reading that does not fit its column counts as missing, and its row is kept. Otherwise such a reading causes an error. */
  readonly skipsUnfit?: boolean | undefined;
}

/** The readings of one series, in groups that each become one cell. `ends` has the index after each group's last reading. */
interface Grouped {
  readonly timesNs: BigInt64Array;
  readonly ends: readonly number[];
}

/**
 * Builds the table, or returns null if no series has a value. `readings` has one entry for each of `targetColumns`.
 * A series without readings becomes an empty text column. Units are not converted; call {@link convertedTable} for that.
 * @throws AppError `READINGS_TOO_MANY`, `READINGS_TOO_LARGE`, `READINGS_NOT_NUMBERS`
 */
export function tableOfReadings(
  targetColumns: readonly SeriesColumn[],
  readings: readonly SeriesReadings[],
  rule: RowRule,
): MadeTable | null {
  const samples = allSamples(readings, rule);
  const groups = samples.map(({ timesNs }) => grouped(timesNs, rule));
  const times = allTimes(groups);
  const rows = times.length;
  if (rows === 0) return null;
  checkCellLimit(rows, targetColumns.length);
  const series = targetColumns.map((column, position) => {
    const all = samples[position] as Samples;
    const kept = rule.skipsUnfit && column.kind === 'number' ? fittingSamples(column, all) : all;
    const { values, weights } = kept;
    const { timesNs, ends } = kept === all ? (groups[position] as Grouped) : grouped(kept.timesNs, rule);
    const rowOf = rowsOf(timesNs, times);
    if (column.kind === 'text' || values.length === 0) {
      const cells = new Array<string>(rows).fill('');
      for (const [group, end] of ends.entries()) cells[rowOf[group] as number] = textOfReading(values[end - 1] as ReadingValue);
      return { column: { kind: 'text', title: column.title, unit: '', decimals: 0, rounded: false } as const, cells };
    }
    if (values.some((value) => typeof value === 'string'))
      throw new AppError('READINGS_NOT_NUMBERS', {
        what: say`The series of "${column.title}" holds texts, and its column is one of numbers.`,
        consequence: 'No dataset was made. The source keeps the readings.',
        remedy: 'Check the sensor, or leave this series out.',
      });
    const take = rule.every === null ? 'last' : (column.take ?? rule.every.take);
    const unit = column.converted?.from ?? column.unit;
    const { integers, ...stored } = numbersOf({ ...column, unit }, values as readonly (number | Decimal)[], ends, take, weights);
    const cells = new BigInt64Array(rows).fill(EMPTY);
    for (const [group, integer] of integers.entries()) cells[rowOf[group] as number] = integer;
    return { column: { kind: 'number', title: column.title, unit, ...stored } as const, cells };
  });
  const all = [timeColumn(times, rule.zone), ...series];
  return { rows, columns: all.map(({ column }) => column), cells: all.map(({ cells }) => cells) };
}

/**
 * Converts each column of a table from {@link tableOfReadings} to the unit in `targetColumns`.
 * Values are rounded in the same way as when a buyer exports a table, and more coarsely if they would not fit otherwise.
 * @throws AppError `READINGS_TOO_LARGE`
 */
export function convertedTable(table: MadeTable, targetColumns: readonly SeriesColumn[]): MadeTable {
  const columns = [...table.columns];
  const cells = [...table.cells];
  for (const [position, own] of table.columns.entries()) {
    const column = targetColumns[position - 1];
    const ownCells = cells[position];
    if (column?.converted === undefined || !(ownCells instanceof BigInt64Array)) continue;
    const { all, preferred } = conversionChanges(column.converted, column.unit, own.decimals);
    const present = [...ownCells].filter((cell) => cell !== EMPTY);
    const at = (decimals: number): Stored => {
      const { convert, isExact } = all.find((change) => change.decimals === decimals) as UnitChange;
      return { integers: present.map(convert), decimals, rounded: own.rounded || !isExact };
    };

    const { integers, ...stored } = fitted(column, at(preferred[0]?.decimals ?? decimalsOf.number[1]), at);
    let next = 0;
    cells[position] = ownCells.map((cell) => (cell === EMPTY ? EMPTY : (integers[next++] as bigint)));
    columns[position] = { ...own, unit: column.unit, ...stored };
  }
  return { ...table, columns, cells };
}

export function* blocksOf({ rows, cells }: MadeTable): Generator<Cells[]> {
  for (let row = 0; row < rows; row += BLOCK_ROWS) yield cells.map((column) => column.slice(row, row + BLOCK_ROWS));
}

export function readableTable({ columns, rows, cells }: MadeTable): Table {
  const read = async function* <Block extends Cells>(position: number): AsyncGenerator<Block> {
    for (const [block] of blocksOf({ columns, rows, cells: cells.slice(position, position + 1) })) yield block as Block;
  };
  return { columns, rows, integers: read<BigInt64Array>, texts: read<readonly string[]> };
}

function checkCellLimit(rows: number, series: number): void {
  if (rows * (series + 1) <= CELLS_MAX) return;
  throw new AppError('READINGS_TOO_MANY', {
    what: say`The readings make ${rows} rows, and one table can have at most ${CELLS_MAX} cells.`,
    consequence: 'No dataset was made. The source keeps the readings.',
    remedy: 'Choose a shorter time, fewer series, or one row for each interval.',
  });
}

function allSamples(readings: readonly SeriesReadings[], { every, fromMs }: RowRule): Samples[] {
  if (every === null) return readings.map((series) => samplesOf(series, null));
  const originNs = BigInt(fromMs) * NS_PER_MS;
  const stepNs = BigInt(every.ms) * NS_PER_MS;
  // A held value, which is valid for a whole time range, can fill any number of rows. So check their number before creating them.
  for (const { held = [] } of readings)
    checkCellLimit(Number(held.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0n) / stepNs), readings.length);
  return readings.map((series) => samplesOf(series, { originNs, stepNs }));
}

/** Removes the samples that a number column cannot hold. Returns the same object if all samples fit. */
function fittingSamples(column: SeriesColumn, samples: Samples): Samples {
  const { timesNs, values, weights } = samples;
  const sizes = Float64Array.from(values, (value) => (typeof value === 'string' ? Infinity : Math.abs(numberOfReading(value))));
  const distinct = Float64Array.from(new Set(sizes)).sort();
  const sizeMax = distinct.findLast((size) => size < Infinity && fitsInColumn(column, size)) ?? -1;
  if (sizeMax === distinct.at(-1)) return samples;
  const isKept = (_: unknown, index: number) => (sizes[index] as number) <= sizeMax;
  return { timesNs: timesNs.filter(isKept), values: values.filter(isKept), ...(weights && { weights: weights.filter(isKept) }) };
}

/** Whether a table can hold this number. It cannot hold a fault code such as 3.4e38. */
export function fitsInColumn(column: SeriesColumn, value: number): boolean {
  const readings = { name: column.title, timesNs: BigInt64Array.of(0n), values: [value] };
  try {
    convertedTable(tableOfReadings([column], [readings], { fromMs: 0, every: null, zone: null }) as MadeTable, [column]);
    return true;
  } catch (error) {
    if (isAppError(error, 'READINGS_TOO_LARGE')) return false;
    throw error;
  }
}

function grouped(timesNs: BigInt64Array, { every, fromMs }: RowRule): Grouped {
  if (every === null) return { timesNs, ends: Array.from(timesNs, (_, index) => index + 1) };
  const origin = BigInt(fromMs) * NS_PER_MS;
  const step = BigInt(every.ms) * NS_PER_MS;
  const starts: bigint[] = [];
  const ends: number[] = [];
  for (const [index, time] of timesNs.entries()) {
    const start = origin + floorDivide(time - origin, step) * step;
    if (start !== starts.at(-1)) starts.push(start);
    ends[starts.length - 1] = index + 1;
  }
  return { timesNs: BigInt64Array.from(starts), ends };
}

/** Returns each time once, in ascending order. */
export function allTimes(groups: readonly Pick<Grouped, 'timesNs'>[]): BigInt64Array {
  const all = new BigInt64Array(groups.reduce((sum, { timesNs }) => sum + timesNs.length, 0));
  let filled = 0;
  for (const { timesNs } of groups) {
    all.set(timesNs, filled);
    filled += timesNs.length;
  }
  return all.sort().filter((time, index) => time !== all[index - 1]);
}

function rowsOf(timesNs: BigInt64Array, all: BigInt64Array): number[] {
  let row = 0;
  return Array.from(timesNs, (time) => {
    while (all[row] !== time) row++;
    return row;
  });
}

/**
 * Builds the time column. If the longest gap does not fit the format at full precision, the times are rounded.
 * They are rounded down, so that none moves past the end of the table's period.
 */
function timeColumn(timesNs: BigInt64Array, zone: string | null): { column: Column; cells: BigInt64Array } {
  const gap = timesNs.reduce((most, time, row) => greater(most, time - (timesNs[row - 1] ?? time)), 0n);
  let decimals = 0;
  let step = powerOfTen(NS_DECIMALS);
  const isRounded = () => timesNs.some((time) => time % step !== 0n);
  while (isRounded() && gap / (step / 10n) < SPREAD_MAX) {
    decimals = decimals + 1;
    step = step / 10n;
  }
  return {
    column: { kind: 'time', title: TIME_TITLE, unit: 's', decimals, rounded: isRounded(), ...(zone !== null && { zone }) },
    cells: timesNs.map((time) => floorDivide(time, step)),
  };
}

/**
 * Combines each group of values into one stored integer.
 * If a group has values that stayed valid over a time range, `weights` has their durations, and the mean is weighted by them.
 */
function numbersOf(
  column: SeriesColumn,
  values: readonly (number | Decimal)[],
  ends: readonly number[],
  take: Take,
  weights: readonly bigint[] = [],
) {
  const exact = values.map(decimalOfReading);
  const needed = exact.reduce((most, value) => Math.max(most, decimalPlaces(value)), 0);
  const places = Math.min(needed, PLACES_MAX);
  const scaled = exact.map((value) => toFixedPoint(value, places)?.integer ?? tooLarge(column));
  // Each cell is the fraction top / bottom, in steps of 10^-places.
  const cells = ends.map((end, group) => {
    const taken = scaled.slice(take === 'last' ? end - 1 : (ends[group - 1] ?? 0), end);
    const heldNs = take === 'mean' ? weights.slice(end - taken.length, end) : [];
    const bottom = heldNs.reduce((sum, weight) => sum + weight, 0n);
    if (bottom > 0n) return { top: taken.reduce((sum, value, index) => sum + value * (heldNs[index] as bigint), 0n), bottom };
    if (take === 'mean') return { top: taken.reduce((sum, value) => sum + value), bottom: BigInt(taken.length) };
    return { top: taken.reduce((kept, value) => (take === 'min' ? lesser : greater)(kept, value)), bottom: 1n };
  });
  const at = (decimals: number) => {
    const factor = powerOfTen(Math.max(0, decimals - places));
    const divisor = powerOfTen(Math.max(0, places - decimals));
    const integers = cells.map(({ top, bottom }) => roundDivide(top * factor, bottom * divisor));
    const rounded = needed > places || cells.some(({ top, bottom }) => (top * factor) % (bottom * divisor) !== 0n);
    return { integers, decimals, rounded };
  };
  let stored = at(places);
  while (take === 'mean' && stored.rounded && stored.decimals < places + MEAN_PLACES) stored = at(stored.decimals + 1);
  return fitted(column, stored, at);
}

/** The filled cells of a number column. */
interface Stored extends Pick<Column, 'decimals' | 'rounded'> {
  readonly integers: readonly bigint[];
}

/** Drops decimal places until the format can hold the values. `at` gives them with another number of places. */
function fitted(column: SeriesColumn, finest: Stored, at: (decimals: number) => Stored): Stored {
  for (let stored = finest; ;) {
    const { integers, decimals } = stored;
    const least = integers.reduce((a, b) => lesser(a, b));
    const greatest = integers.reduce((a, b) => greater(a, b));
    const fitting = fittingDecimals({ digits: least, exponent: -decimals }, { digits: greatest, exponent: -decimals }, decimals);
    // The values must fit in the unit that was promised to the buyer.
    // `recordedUnit` returns that unit unchanged only if proofs can convert these values to SI units, so we use it as the test.
    if (fitting === decimals && recordedUnit({ unit: column.unit, decimals }, least, greatest) === column.unit) return stored;
    if (fitting === null || decimals === decimalsOf.number[0]) return tooLarge(column);
    stored = at(Math.min(fitting, decimals - 1));
  }
}

/** Whether the format has forced a rounding. Means and converted values are nearly always rounded, but only in digits that nobody measured. */
export async function isRoundedToFit(table: Table): Promise<boolean> {
  for (const [position, { kind, decimals, rounded }] of table.columns.entries()) {
    if (!rounded) continue;
    if (kind === 'time') return true;
    const [least, greatest] = (await endsOf(table.integers(position))).map((digits) => ({ digits, exponent: -decimals }));
    if (least && greatest && fittingDecimals(least, greatest, decimals + 1) !== decimals + 1) return true;
  }
  return false;
}

function tooLarge({ title }: SeriesColumn): never {
  throw new AppError('READINGS_TOO_LARGE', {
    what: say`A reading of "${title}" is too large for a table.`,
    consequence: 'No dataset was made. The source keeps the readings.',
    remedy: 'Check the sensor, or leave this series out.',
  });
}
