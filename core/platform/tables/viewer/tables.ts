/**
 * Lets the data viewer show stored tables. The viewer reads data in sections called *chunks* (subject.ts). In a dataset, each block of rows
 * is one chunk. A feed, which is a machine's continuing stream of readings, has a separate table for each period, such as an hour. Each of
 * those tables is one chunk.
 */
import { distancesFrom } from '../../../dataset/table/cells.ts';
import { BLOCK_ROWS } from '../../../dataset/table/constants.ts';
import { cellText } from '../../../dataset/table/csv.ts';
import { type Cells, emptyCells } from '../../../dataset/table/exported.ts';
import { floorDivide, powerOfTen } from '../../../dataset/table/integers.ts';
import { blockCount, blockRows } from '../../../dataset/table/payload.ts';
import { type Column, EMPTY } from '../../../dataset/table/table.ts';
import { secondsMax } from '../../operations/shapes.ts';
import { unlessMissing } from '../../system/atomic-file.ts';
import { damaged } from '../../system/keyed-file.ts';
import type { Piece } from '../export/pieces.ts';
import type { KeyedFolder } from '../keyed-folder.ts';
import type { TableBlocks } from '../table-file.ts';
import { openCells, readTableDocument } from '../table-folder.ts';
import { type Block, type Chunk, type Range, readingsOf, type Series, type Subject } from './subject.ts';
import { Summaries, summariesIn } from './summaries.ts';

type ReadableTable = Omit<TableBlocks, 'close'>;

/** Describes a dataset's table for the viewer. The table must stay open while the result is used. */
export async function tableSubject(table: ReadableTable, folder: KeyedFolder): Promise<Subject> {
  const timeColumn = table.columns.findIndex(({ kind }) => kind === 'time');
  const ranges = timeColumn < 0 ? null : await cachedTimeRanges(table, timeColumn, folder);
  const time = ranges === null ? null : timeColumn;
  const counters = await findRowCounters(table);
  const series = table.columns.flatMap(({ kind, title, unit }, position): Series[] => {
    const shown = kind === 'number' ? { kind, unit } : ({ kind: 'text', unit: '' } as const);
    return position === time
      ? []
      : [{ id: String(position), title, ...shown, promised: null, ...(counters.has(position) && { countsRows: true }) }];
  });
  const chunkOf = (number: number): Chunk => ({
    number,
    stamp: '',
    ...(ranges?.[number] ?? { from: number * BLOCK_ROWS + 1, to: number * BLOCK_ROWS + 1 + blockRows(table.rows, number) }),
    async *blocks(chosen) {
      yield tableBlock(table, number, time, chosen, ({ id }) => Number(id));
    },
  });
  return {
    axis: time === null ? 'row' : 'time',
    zone: table.columns[timeColumn]?.zone ?? null,
    series,
    chunks: Array.from({ length: blockCount(table.rows) }, (_, number) => chunkOf(number)),
    summaries: summariesIn(folder),
    isUniform: true,
  };
}

/** Returns the time range of each block, or null if the times cannot be the axis. A cache spares later views the reading of all times. */
async function cachedTimeRanges(table: ReadableTable, time: number, folder: KeyedFolder) {
  const cache = new Summaries(summariesIn(folder), false);
  const node = { number: 0, endNumber: blockCount(table.rows), from: 0, to: 0, stamp: '', children: [] };
  const cached = cache.get(node, 'times');
  const ranges = cached ?? Float64Array.from(await timeRanges(table, time));
  if (cached === undefined) await cache.set(node, 'times', ranges, table.rows > BLOCK_ROWS);
  if (ranges.length === 0) return null;
  return Array.from({ length: blockCount(table.rows) }, (_, block) => {
    const [from = 0, to = 0, untimed] = ranges.subarray(3 * block);
    return { from, to, hasUntimedRows: untimed === 1 };
  });
}

/**
 * Returns three numbers for each block: the start and the end of its time range, and 1 if it has rows without a time.
 * Returns none if the times cannot serve as the chart's axis, because they are unsorted or too large for a date.
 * Both can happen: version 1 of the table format does not sort its rows, and a table can store times beyond the calendar.
 */
async function timeRanges(table: ReadableTable, time: number): Promise<number[]> {
  const ranges: number[] = [];
  let previous = -Infinity;
  let last = Infinity;
  for (let block = 0; block < blockCount(table.rows); block++) {
    const times = timesOf(table.columns[time] as Column, await table.block(time, block));
    for (const at of times) {
      if (at < previous) return [];
      previous = at;
    }
    last = times.findLast(Number.isFinite) ?? last;
    const from = Math.min(times[0] as number, last);
    if (Math.max(-from, last + 1) > 1000 * secondsMax) return [];
    ranges.push(from, Math.floor(last) + 1, Number(previous === Infinity));
  }
  return ranges;
}

/** Yields the blocks of one period's table that overlap `range`. */
export async function* periodBlocks(folder: KeyedFolder, series: readonly Series[], range: Range): AsyncGenerator<Block> {
  await using table = await openCells(folder, await readTableDocument(folder)).catch(unlessMissing);
  if (table === undefined) throw damaged(folder.path);
  const positionOf = (one: Series) => (holdsSeries(table.columns[Number(one.id)], one) ? Number(one.id) : null);
  for (let number = 0; number < blockCount(table.rows); number++) {
    const block = await tableBlock(table, number, 0, series, positionOf);
    if ((block.times()[0] as number) >= range.to) return;
    if ((block.times().at(-1) as number) >= range.from) yield block;
  }
}

/**
 * Whether a column of a period's table holds this series. There are two reasons why it may not. The feed may have gained the column after
 * this period was stored. Or the column had no readings in this period, and so has neither the series' kind nor its unit.
 */
export function holdsSeries(column: Column | undefined, { kind, title, unit }: Series): boolean {
  return column?.kind === kind && column.title === title && (kind === 'text' || column.unit === unit);
}

/**
 * Wraps one block of a table for the viewer. `time` is the index of the time column, or null to use row numbers.
 * A series for which `positionOf` returns null has empty cells.
 */
export async function tableBlock(
  table: ReadableTable,
  number: number,
  time: number | null,
  series: readonly Series[],
  positionOf: (series: Series) => number | null,
): Promise<Block> {
  const readColumn = async (position: number) => ({
    column: table.columns[position] as Column,
    cells: await table.block(position, number),
  });
  const axis = time === null ? null : await readColumn(time);
  const times =
    axis === null
      ? Float64Array.from({ length: blockRows(table.rows, number) }, (_, row) => number * BLOCK_ROWS + row + 1)
      : timesOf(axis.column, axis.cells);
  const read = async (one: Series): ReturnType<typeof readColumn> => {
    const { kind, title, unit } = one;
    const position = positionOf(one);
    if (position !== null) return readColumn(position);
    return { column: { kind, title, unit, decimals: 0, rounded: false }, cells: emptyCells(kind, times.length) };
  };
  /**
   * Returns the rows from `firstRow` up to `endRow`.
   * Each column is sliced as soon as it is read, because a whole block of a wide table takes much memory.
   */
  const piece = async (firstRow: number, endRow: number): Promise<Piece> => {
    const columns = axis === null ? [] : [axis.column];
    const block: Cells[] = axis === null ? [] : [axis.cells.slice(firstRow, endRow)];
    for (const one of series) {
      const { column, cells } = await read(one);
      columns.push(column);
      block.push(endRow - firstRow === cells.length ? cells : cells.slice(firstRow, endRow));
    }
    return { columns, block };
  };
  return {
    times: () => times,
    readings: async () =>
      (await Promise.all(series.map(read))).map(({ column, cells }) => readingsOf(times, numbersOf(cells, column.decimals))),
    piece,
    async numbers(index) {
      const { column, cells } = await read(series[index] as Series);
      return numbersOf(cells, column.decimals);
    },
    async texts(rows) {
      const first = rows[0] ?? 0;
      const { columns, block } = await piece(first, (rows.at(-1) ?? 0) + 1);
      const textOf = (column: Column, cell: bigint | string = '') => (typeof cell === 'string' ? cell : cellText(column, cell));
      return rows.map((row) => columns.map((column, index) => textOf(column, block[index]?.[row - first])));
    },
  };
}

function timesOf({ decimals }: Column, cells: Cells): Float64Array {
  return decimals > 6 ? millisecondsOf(cells as BigInt64Array, decimals) : numbersOf(cells, decimals - 3);
}

/**
 * Converts fixed-point times to milliseconds. A double cannot hold nanoseconds since 1970, so we truncate to microseconds first.
 * Rounding could move a reading into the next period.
 */
export function millisecondsOf(times: BigInt64Array, decimals: number): Float64Array {
  const microsecond = powerOfTen(decimals - 6);
  const microseconds = times.map((time) => (time === EMPTY ? time : floorDivide(time, microsecond)));
  return numbersOf(microseconds, 3);
}

/** Converts fixed-point cells to doubles. An empty cell becomes Infinity. */
function numbersOf(cells: Cells, decimals: number): Float64Array {
  const power = Number(`1e${Math.abs(decimals)}`);
  const numbers = distancesFrom(0n, cells as BigInt64Array);
  for (let row = 0; row < numbers.length; row++) {
    const integer = Number.isNaN(numbers[row]) ? Infinity : (numbers[row] as number);
    numbers[row] = decimals > 0 ? integer / power : integer * power;
  }
  return numbers;
}

/** A viewer opens with a table's first columns, so the others need no check. */
const COLUMNS_CHECKED = 16;
const ROWS_CHECKED = 200;
/** A counter can restart or skip a record, so only this share of its steps must be one. */
const SHARE_MIN = 0.9;

/**
 * Recognises the columns that only number a table's rows, such as a logger's record number. Their chart says nothing.
 * Returns their positions. A counter falls if its file began with the newest row.
 */
async function findRowCounters(table: Omit<TableBlocks, 'close'>): Promise<Set<number>> {
  const counters = new Set<number>();
  for (const [position, { kind, unit, decimals }] of table.columns.slice(0, COLUMNS_CHECKED).entries()) {
    if (kind !== 'number' || unit !== '' || decimals !== 0) continue;
    const cells = (await table.block(position, 0)) as BigInt64Array;
    const values = cells.subarray(0, ROWS_CHECKED).filter((cell) => cell !== EMPTY);
    const steps = values.subarray(1).map((value, row) => value - (values[row] as bigint));
    const mostlySteps = (by: bigint) => steps.filter((step) => step === by).length > SHARE_MIN * steps.length;
    if (mostlySteps(1n) || mostlySteps(-1n)) counters.add(position);
  }
  return counters;
}
