/**
 * Plans a *part*: a new dataset with chosen columns and a time range of an existing table. A part can also be *thinned* to one row per
 * interval. This module validates the owner's choice, and finds the rows and columns to use while reading only a few blocks of rows. cut.ts
 * then computes the cells.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import { firstWhere } from '../../base/first-where.ts';
import { type LocalizedText, say } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { BLOCK_ROWS } from './constants.ts';
import { timeWithOffset } from './csv.ts';
import type { CutChoice } from './cut-choice.ts';
import { zoneOf } from './exported.ts';
import { floorDivide, powerOfTen } from './integers.ts';
import { blockCount, blockRows } from './payload.ts';
import { type Column, checkColumns, EMPTY, MalformedTable, type Table } from './table.ts';

/** A table whose blocks can be read in any order. */
export interface BlockTable extends Pick<Table, 'columns' | 'rows'> {
  integerBlock(position: number, block: number): Promise<BigInt64Array>;
  textBlock(position: number, block: number): Promise<readonly string[]>;
}

/** The first and the last of some times, in Unix milliseconds. */
export interface Period {
  readonly firstMs: number;
  readonly lastMs: number;
}

/**
 * The rows and columns that go into a part. `every` is the interval for thinning, or null.
 * Two choices give the same part exactly if their plans have the same `columns`, rows and `every`.
 */
export interface CutPlan {
  /**
   * The columns of the part, in their original order. `source` is a column's position in the original table.
   * Computing the cells may still set a column's `rounded` flag.
   */
  readonly columns: readonly { readonly source: number; readonly column: Column }[];
  /** The positions of these columns, except for the time. A row is *blank* if none of them has a value. */
  readonly readings: readonly number[];
  /** The rows of the table from `firstRow` to before `endRow` go into the part. */
  readonly firstRow: number;
  readonly endRow: number;
  readonly every: NonNullable<CutChoice['every']> | null;
  /** The times of these rows. Null if the table has no times. */
  readonly period: Period | null;
  /** Messages about data that is left out although the owner did not exclude it. */
  readonly losses: readonly LocalizedText[];
}

/** @throws AppError `PART_INVALID`, `PART_EMPTY` */
export async function planCut(table: BlockTable, choice: CutChoice): Promise<CutPlan> {
  const described = describedColumns(table.columns, choice);
  const { losses, ...rows } = await rowsOf(table, choice);
  const columns: CutPlan['columns'][number][] = [];
  const empty: string[] = [];
  for (const each of described) {
    if (each.column.kind !== 'number' || (await hasValue(table, each.source, rows))) columns.push(each);
    else empty.push(table.columns[each.source]?.title ?? '');
  }
  if (empty.length > 0 && (choice.columns !== undefined || columns.every(({ column }) => column.kind === 'time')))
    throw emptyPart(
      say`These columns have no value in the time range: ${titleList(empty)}.`,
      say`Choose another time range, or other columns.`,
    );
  if (empty.length > 0) losses.push(say`These columns have no value in the time range and are left out: ${titleList(empty)}.`);
  const readings = columns.flatMap(({ source, column }) => (column.kind === 'time' ? [] : source));
  const every = choice.every ?? null;
  return { columns, readings, ...(every === null ? rows : await withoutBlankEnds(table, readings, rows)), every, losses };
}

/** Returns an array with 1 for each blank row of a block. It usually needs to read only the first column to see that there are none. */
export async function blankRowsIn(table: BlockTable, readings: CutPlan['readings'], block: number): Promise<Uint8Array> {
  const blank = new Uint8Array(blockRows(table.rows, block)).fill(readings.length === 0 ? 0 : 1);
  for (const position of readings) {
    const isText = table.columns[position]?.kind === 'text';
    const [cells, empty] = isText ? [await table.textBlock(position, block), ''] : [await table.integerBlock(position, block), EMPTY];
    for (let row = 0; row < blank.length; row++) if (cells[row] !== empty) blank[row] = 0;
    if (!blank.includes(1)) break;
  }
  return blank;
}

/** Counts a part's blank rows. Their times may reveal to a buyer when an excluded column had a value. */
export async function countBlankRows(table: BlockTable, plan: CutPlan): Promise<number> {
  if (plan.every !== null || plan.period === null || plan.columns.length === table.columns.length) return 0;
  let count = 0;
  for (const { block, begin, end } of blocksWithin(plan))
    count += (await blankRowsIn(table, plan.readings, block)).subarray(begin, end).reduce((sum, mark) => sum + mark, 0);
  return count;
}

/** Trims the blank rows at both ends of the range. A thinned part skips blank rows, so its period must begin and end with a reading. */
async function withoutBlankEnds(table: BlockTable, readings: CutPlan['readings'], rows: Rows): Promise<Rows> {
  const find = async (blocks: ReturnType<typeof blocksWithin>, search: 'indexOf' | 'lastIndexOf') => {
    for (const { block, begin, end } of blocks) {
      const offset = (await blankRowsIn(table, readings, block)).subarray(begin, end)[search](0);
      if (offset >= 0) return block * BLOCK_ROWS + begin + offset;
    }
    throw emptyPart(say`The dataset has no row in this time range.`, say`Choose another time range, or other columns.`);
  };
  const first = await find(blocksWithin(rows), 'indexOf');
  const last = await find(blocksWithin(rows).toReversed(), 'lastIndexOf');
  return { firstRow: first, endRow: last + 1, period: { firstMs: await timeOfRow(table, first), lastMs: await timeOfRow(table, last) } };
}

async function timeOfRow(table: BlockTable, row: number): Promise<number> {
  const position = table.columns.findIndex(({ kind }) => kind === 'time');
  const times = await table.integerBlock(position, Math.floor(row / BLOCK_ROWS));
  return millisecondsOf(times[row % BLOCK_ROWS] as bigint, (table.columns[position] as Column).decimals);
}

export function isNoPart(error: unknown): boolean {
  return isAppError(error, 'PART_EMPTY') || isAppError(error, 'PART_INVALID');
}

/** Returns whether the part would equal the table. */
export function keepsAll({ columns, firstRow, endRow, every }: CutPlan, table: Pick<Table, 'columns' | 'rows'>): boolean {
  const isKept = ({ title, decimals }: Column, at: number) =>
    columns[at]?.column.title === title && columns[at].column.decimals === decimals;
  return every === null && endRow - firstRow === table.rows && table.columns.every(isKept);
}

const TITLES_LISTED = 10;

/** Quotes the first titles for a sentence. */
export function titleList(titles: readonly string[]): string {
  const quoted = titles.slice(0, TITLES_LISTED).map((title) => `"${title}"`);
  return [...quoted, ...(titles.length > TITLES_LISTED ? [`… (+${titles.length - TITLES_LISTED})`] : [])].join(', ');
}

/** Converts a stored time to Unix milliseconds, rounded down. */
export function millisecondsOf(time: bigint, decimals: number): number {
  return decimals <= 3 ? Number(time) * 10 ** (3 - decimals) : Number(floorDivide(time, powerOfTen(decimals - 3)));
}

/** Formats a time for a message. It uses the table's time zone, because the owner also enters time ranges in that zone. */
function timeText(ms: number, columns: readonly Column[]): string {
  const column = { ...(columns.find(({ kind }) => kind === 'time') as Column), decimals: 3 };
  return timeWithOffset(column, BigInt(ms), zoneOf(columns)).replace('.000', '');
}

export function invalidPart(what: LocalizedText, remedy: LocalizedText): AppError {
  return new AppError('PART_INVALID', { what, consequence: say`No part was made.`, remedy });
}

function emptyPart(what: LocalizedText, remedy: LocalizedText): AppError {
  return new AppError('PART_EMPTY', { what, consequence: say`No part was made.`, remedy });
}

function describedColumns(all: readonly Column[], choice: CutChoice): CutPlan['columns'] {
  const { columns: chosen, every, round = [], rename = [] } = choice;
  const changed = [...round, ...rename].map(({ column }) => column);
  const unknown = [...(chosen ?? []), ...changed].find((position) => all[position] === undefined);
  if (unknown !== undefined)
    throw invalidPart(say`The dataset has no column ${unknown + 1}.`, say`Choose among the columns of the dataset.`);
  const isKept = (position: number) => all[position]?.kind === 'time' || chosen?.includes(position) !== false;
  const absent = all.find((_, position) => changed.includes(position) && !isKept(position));
  if (absent !== undefined)
    throw invalidPart(
      say`You chose to round or rename the column "${absent.title}", but that column is not in the part that you are making.`,
      say`Add the column to the part, or remove the setting that rounds or renames it.`,
    );
  const columns = all.flatMap((before, source) => {
    if (!isKept(source)) return [];
    const title = rename.findLast(({ column }) => column === source)?.title;
    const places = round.findLast(({ column }) => column === source)?.places;
    const column = { ...before, ...precisionOf(before, places, every) };
    return { source, column: title === undefined ? column : renamed(column, title) };
  });
  if (columns.length === 0) throw emptyPart(say`No column is chosen.`, say`Choose at least one column.`);
  for (const { source, column } of columns)
    if (column.title !== all[source]?.title && columns.some((other) => other.source !== source && other.column.title === column.title))
      throw invalidPart(say`Two columns would have the name "${column.title}".`, say`Choose another name.`);
  return columns;
}

function precisionOf({ kind, title, decimals }: Column, places: number | undefined, every: CutChoice['every']): Partial<Column> {
  if (places !== undefined && kind !== 'number')
    throw invalidPart(say`The column "${title}" does not hold numbers.`, say`Round only columns of numbers.`);
  if (kind === 'time' && every !== undefined)
    return { decimals: firstWhere(0, 3, (needed) => every.ms % 10 ** (3 - needed) === 0), rounded: false };
  // Only a mean can have more decimal places than its readings.
  return places === undefined || (places > decimals && every?.take !== 'mean') ? {} : { decimals: places };
}

function renamed(before: Column, typed: string): Column {
  const column = { ...before, title: typed.normalize('NFC').trim() };
  const refusal = () =>
    invalidPart(
      say`The new name of the column "${before.title}" is empty, too long, or has invisible characters.`,
      say`Choose another name.`,
    );
  if (column.title === '' || visibleLine(column.title) !== column.title) throw refusal();
  try {
    checkColumns([column]);
  } catch (error) {
    throw error instanceof MalformedTable ? refusal() : error;
  }
  return column;
}

type Rows = Pick<CutPlan, 'firstRow' | 'endRow' | 'period'>;

async function rowsOf(
  table: BlockTable,
  { fromMs, toMs, latestMs, every }: CutChoice,
): Promise<Rows & { readonly losses: LocalizedText[] }> {
  const needsTimes = (fromMs ?? toMs ?? latestMs ?? every) !== undefined;
  const position = table.columns.findIndex(({ kind }) => kind === 'time');
  const decimals = table.columns[position]?.decimals;
  if (decimals === undefined) {
    if (!needsTimes) return { firstRow: 0, endRow: table.rows, period: null, losses: [] };
    throw invalidPart(
      say`The dataset has no time column, so you cannot choose a time range or an interval.`,
      say`Choose only columns, or import the file again with its time column.`,
    );
  }
  const written = (ms: number) => timeText(ms, table.columns);
  if (fromMs !== undefined && toMs !== undefined && toMs <= fromMs)
    throw invalidPart(
      say`The time range begins at ${written(fromMs)}, but ends at ${written(toMs)}.`,
      say`Choose an end after the start. The end itself is not included.`,
    );
  const scale = powerOfTen(decimals);
  const since = (ms: number) => firstRowWhere(table, position, (time) => 1000n * time >= BigInt(ms) * scale);
  const after = (ms: number) => firstRowWhere(table, position, (time) => 1000n * time > BigInt(ms) * scale);
  const timeOf = (row: number) => timeOfRow(table, row);
  const timed = await firstRowWhere(table, position, () => false);
  const firstRow = fromMs === undefined ? 0 : await since(fromMs);
  const end = Math.min(toMs === undefined ? timed : await since(toMs), latestMs === undefined ? timed : await after(latestMs));
  if (end <= firstRow)
    throw emptyPart(
      say`The dataset has no row in this time range.`,
      say`Its rows reach from ${written(await timeOf(0))} to ${written(await timeOf(timed - 1))}. Choose a time range with rows.`,
    );
  return {
    firstRow,
    endRow: needsTimes ? end : table.rows,
    period: { firstMs: await timeOf(firstRow), lastMs: await timeOf(end - 1) },
    losses: needsTimes && timed < table.rows ? [say`Number of rows without a time that are left out: ${table.rows - timed}.`] : [],
  };
}

/** Finds the first row that has no time, or whose time passes the test. Rows are sorted by time, and rows without a time come last. */
async function firstRowWhere(table: BlockTable, position: number, test: (time: bigint) => boolean): Promise<number> {
  const passes = (time: bigint | undefined) => time === EMPTY || test(time as bigint);
  let low = 0;
  let high = blockCount(table.rows) - 1;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (passes((await table.integerBlock(position, middle)).at(-1))) high = middle;
    else low = middle + 1;
  }
  const times = await table.integerBlock(position, low);
  return low * BLOCK_ROWS + firstWhere(0, times.length, (row) => passes(times[row]));
}

/** Lists the blocks that hold the planned rows, each with the range of these rows in the block. */
export function blocksWithin({ firstRow, endRow }: Omit<Rows, 'period'>): { block: number; begin: number; end: number }[] {
  const first = Math.floor(firstRow / BLOCK_ROWS);
  return Array.from({ length: blockCount(endRow) - first }, (_, offset) => {
    const block = first + offset;
    return { block, begin: Math.max(0, firstRow - block * BLOCK_ROWS), end: Math.min(BLOCK_ROWS, endRow - block * BLOCK_ROWS) };
  });
}

async function hasValue(table: BlockTable, position: number, rows: Rows): Promise<boolean> {
  for (const { block, begin, end } of blocksWithin(rows))
    if ((await table.integerBlock(position, block)).subarray(begin, end).some((value) => value !== EMPTY)) return true;
  return false;
}
