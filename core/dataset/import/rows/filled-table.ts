/**
 * Converts the rows of an inspected file into the cells of a stored table, sorted by time. The `Recipe` from the inspection says how to
 * read each column. The table is written in blocks of rows, and a block is in memory only while it is being filled.
 */

import { BLOCK_ROWS, COLUMNS_MAX, ROWS_MAX } from '../../table/constants.ts';
import { type Cells, UNKNOWN_ZONE } from '../../table/exported.ts';
import type { ColumnOutliers } from '../../table/outliers.ts';
import { type Column, EMPTY, type Table } from '../../table/table.ts';
import { ColumnCells, TimeCells } from '../columns/cells.ts';
import { sensorOf } from '../columns/series.ts';
import { nameOf } from '../decisions.ts';
import { NOT_PLAIN } from '../formats/clean-block.ts';
import type { Reading, Recipe } from '../recipe.ts';
import { tooManyColumns, tooManyRows } from '../refusals.ts';
import { isTimeColumn } from '../time/reader.ts';
import type { Moment } from '../time/times.ts';
import { RowSorter } from './row-sorter.ts';
import { type BlockVisitor, eachRow, type RowVisitor } from './rows.ts';
import { memoryScratch, type Scratch, type WithScratch } from './scratch.ts';

/** The indexes of the columns to include, by default all. If the file has one row per sensor and time, these are indexes of sensors. */
type TableChoices = { readonly columns?: ReadonlySet<number> };

type Placed = { readonly column: ColumnCells; readonly index: number };

export interface TableDestination {
  /** Receives the next block of rows, one array per column. The caller reuses the arrays afterwards, so `put` must copy what it keeps. */
  put(block: readonly Cells[]): void;
  readonly scratch: Scratch;
}

export interface TableFacts {
  readonly columns: readonly Column[];
  readonly rows: number;
}

type FilledTable = TableFacts & { readonly outliers: ColumnOutliers[] };

/**
 * Converts the rows and passes them to `destination` in time order.
 * @throws AppError `DATASET_TOO_LARGE`, or any error from reading the file
 */
export async function fillTable({ recipe, rows }: Reading, choices: TableChoices, destination: TableDestination): Promise<FilledTable> {
  const { plan } = recipe;
  if (rows > ROWS_MAX) throw tooManyRows(rows, ROWS_MAX);
  const isLongFormat = recipe.series.size > 0 && plan.series !== null;
  const time = timeOf(recipe);
  const chosen = (isLongFormat ? [...recipe.series.values()] : recipe.columns).filter((_, index) => choices.columns?.has(index) ?? true);
  const recipes = isLongFormat ? chosen : chosen.filter(({ position }) => !isTimeColumn(plan.time, position));
  const columnCount = recipes.length + (time === null ? 0 : 1);
  if (columnCount > COLUMNS_MAX) throw tooManyColumns(columnCount, COLUMNS_MAX);
  const columns = recipes.map((column) => new ColumnCells(column, plan));
  const timeIndex = isLongFormat ? 0 : recipes.filter(({ position }) => position < (plan.time?.parts[0]?.column ?? 0)).length;
  const all = time === null ? columns : [...columns.slice(0, timeIndex), time, ...columns.slice(timeIndex)];
  const kinds = all.map(({ kind }) => kind);
  const blocks = new OpenBlocks(kinds, destination.put);
  const placed = columns.map((column, index) => ({ column, index: time !== null && index >= timeIndex ? index + 1 : index }));
  const outliers = new Map<number, ColumnOutliers>();
  const addOutlier = (position: number, row: number, isExact: boolean): void => {
    const { cells = 0, firstRow = row } = outliers.get(position) ?? {};
    outliers.set(position, { position, cells: cells + 1, isExact, firstRow, lastRow: row });
  };
  /** `digits` and `decimals` replace the cell if it has been parsed already. */
  const write = ({ column, index }: Placed, cells: readonly string[], row: number, digits = 0, decimals: number = NOT_PLAIN) => {
    const before = column.outliers;
    if (column.kind === 'text') blocks.setText(index, column.text(cells));
    else blocks.setInteger(index, decimals === NOT_PLAIN ? column.integer(cells) : column.plain(digits, decimals));
    if (column.outliers > before) addOutlier(index, row, true);
  };
  const sensors = new Map([...recipe.series].map(([sensor, column]) => [column, sensor]));
  const bySensor = new Map(placed.map((each) => [sensors.get(each.column.recipe), [each]]));
  const shared = new SharedRows();
  const writeRow: RowSorter['add'] = (cells, moment) => {
    const sensor = plan.series !== null ? sensorOf(cells, plan.series) : '';
    const row = isLongFormat ? shared.rowFor(moment, sensor, blocks.rows) : blocks.rows;
    blocks.reach(row, isLongFormat ? shared.first : row);
    if (time?.kind === 'number' && moment !== null) blocks.setInteger(timeIndex, time.integer(moment));
    // Count the times that were dropped as outliers. The row may also have had no time in the file, so the count is an upper bound.
    if (moment === null && plan.realTimes !== undefined) addOutlier(timeIndex, row, false);
    for (const each of isLongFormat ? (bySensor.get(sensor) ?? []) : placed) write(each, cells, row);
  };
  const writeBlock: BlockVisitor = (block, _line, timeOf) => {
    const { digits, decimals } = block.memory;
    const cells = new Array<string>(block.width).fill('');
    const copy = ({ column, index }: Placed, from: number) => column.copyPlain(block, from, blocks.halvesAhead(index, block.rows - from));
    let remaining = placed;
    for (let blockRow = 0; blockRow < block.rows; blockRow++) {
      const row = blocks.rows;
      blocks.reach(row, row);
      // Columns of plain numbers are copied ahead, until the clean block or the table's block ends.
      if (blockRow === 0 || row % BLOCK_ROWS === 0) remaining = placed.filter((each) => !copy(each, blockRow));
      const moment = timeOf(blockRow);
      if (time?.kind === 'number') blocks.setInteger(timeIndex, time.integer(moment));
      for (const each of remaining) {
        const { position } = each.column.recipe;
        const at = blockRow * block.width + position;
        if (each.column.kind === 'text' || decimals[at] === NOT_PLAIN) cells[position] = block.cell(blockRow, position);
        write(each, cells, row, digits[at], decimals[at]);
      }
    }
  };
  await eachRowInOrder(recipe, destination.scratch, writeRow, writeBlock);
  blocks.end();
  return { columns: all.map((column) => column.describe()), rows: blocks.rows, outliers: [...outliers.values()] };
}

/**
 * Returns the number of rows that {@link fillTable} will write. It differs from the rows of the file if readings with the same time share
 * a row, and the file is then read once more. Passes on any error from reading the file.
 */
export async function countTableRows({ recipe, rows }: Reading, withScratch: WithScratch): Promise<number> {
  const { plan, series, hasSides } = recipe;
  if (plan.series === null && hasSides === undefined) return rows;
  const sensors = series.size > 0 ? plan.series : null;
  const shared = new SharedRows();
  let count = 0;
  const countRow: RowSorter['add'] = (cells, moment) => {
    count = Math.max(count, 1 + (sensors === null ? count : shared.rowFor(moment, sensorOf(cells, sensors), count)));
  };
  await withScratch((scratch) => eachRowInOrder(recipe, scratch, countRow));
  return count;
}

async function eachRowInOrder(recipe: Recipe, scratch: Scratch, visit: RowSorter['add'], visitBlock?: BlockVisitor): Promise<void> {
  const sorter = recipe.times.isInOrder ? null : new RowSorter(scratch);
  // Without a zone, only the order of the rows tells the repeated hour apart. A file with the newest row first has summer time last.
  if (sorter !== null) sorter.reversesTies = recipe.zone === UNKNOWN_ZONE && recipe.times.stepsBack > recipe.times.reversals.count;
  const visitRow: RowVisitor = (cells, _line, time) => (sorter === null ? visit(cells, time) : sorter.add(cells, time));
  await eachRow(recipe.source, recipe.plan, visitRow, sorter === null ? visitBlock : undefined);
  await sorter?.drain(visit);
}

function timeOf({ plan, columns, times, zone }: Recipe): TimeCells | null {
  if (plan.time === null) return null;
  const titleOf = (column: number) => columns.find(({ position }) => position === column)?.title ?? nameOf(plan.layout, column);
  const title = plan.time.parts.map(({ column }) => titleOf(column)).join(' ');
  return new TimeCells(title, times, zone);
}

/**
 * Assigns output rows when the file has one row per sensor and time.
 * If readings from different sensors have the same time, they go into the same output row.
 */
class SharedRows {
  /** The index of the first output row for the time that is being processed. */
  first = 0;
  #last: Moment | null | undefined;
  /** The number of readings seen so far for each sensor, at the time that is being processed. */
  readonly #seen = new Map<string, number>();

  /** Returns the output row for a reading. `next` is the first unused row. */
  rowFor(time: Moment | null, sensor: string, next: number): number {
    if (this.#last === undefined || time?.seconds !== this.#last?.seconds || time?.nanos !== this.#last?.nanos) {
      this.#last = time && { seconds: time.seconds, nanos: time.nanos };
      this.first = next;
      this.#seen.clear();
    }
    const earlierReadings = this.#seen.get(sensor) ?? 0;
    this.#seen.set(sensor, earlierReadings + 1);
    return this.first + earlierReadings;
  }
}

interface Block {
  readonly cells: readonly (BigInt64Array | string[])[];
  /** The memory of each number column, as 32-bit halves with the lower half first. It is empty for a text column. */
  readonly halves: readonly Int32Array[];
}

/** The blocks of rows that are being filled. A block's memory is reused after the block has been written. */
class OpenBlocks {
  rows = 0;
  readonly #kinds: readonly ('number' | 'text')[];
  readonly #put: TableDestination['put'];
  readonly #open: Block[] = [];
  #spare: Block | undefined;
  #rowsWritten = 0;
  /** The block that contains the current row, and that row's index in it. */
  #block: Block = { cells: [], halves: [] };
  #at = 0;

  constructor(kinds: readonly ('number' | 'text')[], put: TableDestination['put']) {
    this.#kinds = kinds;
    this.#put = put;
  }

  /**
   * Allocates blocks up to row `row`, and writes out the blocks that end before row `first`.
   * After this call, the `set` methods write to `row`, and rows before `first` must not change.
   */
  reach(row: number, first: number): void {
    if (row >= this.rows) this.rows = row + 1;
    while (this.#rowsWritten + BLOCK_ROWS <= first && this.#open.length > 0) this.#pass(BLOCK_ROWS);
    while (this.#rowsWritten + this.#open.length * BLOCK_ROWS <= row) this.#open.push(this.#emptyBlock());
    this.#block = this.#open[Math.floor((row - this.#rowsWritten) / BLOCK_ROWS)] as Block;
    this.#at = row % BLOCK_ROWS;
  }

  setInteger(column: number, value: number | bigint): void {
    if (typeof value === 'bigint') (this.#block.cells[column] as BigInt64Array)[this.#at] = value;
    else {
      const halves = this.#block.halves[column] as Int32Array;
      halves[2 * this.#at] = value;
      halves[2 * this.#at + 1] = Math.floor(value / 2 ** 32);
    }
  }

  /** Returns a column's memory for `rows` rows from the current one, or for fewer if the block ends first. */
  halvesAhead(column: number, rows: number): Int32Array {
    return (this.#block.halves[column] as Int32Array).subarray(2 * this.#at, 2 * (this.#at + rows));
  }

  setText(column: number, text: string): void {
    (this.#block.cells[column] as string[])[this.#at] = text;
  }

  end(): void {
    while (this.#open.length > 0) this.#pass(Math.min(BLOCK_ROWS, this.rows - this.#rowsWritten));
  }

  #pass(rows: number): void {
    this.#spare = this.#open.shift() as Block;
    const { cells } = this.#spare;
    this.#put(rows === BLOCK_ROWS ? cells : cells.map((column) => column.slice(0, rows)));
    this.#rowsWritten += BLOCK_ROWS;
  }

  #emptyBlock(): Block {
    const allocate = (kind: string) => (kind === 'number' ? new BigInt64Array(BLOCK_ROWS) : new Array<string>(BLOCK_ROWS));
    const columns = this.#spare?.cells ?? this.#kinds.map(allocate);
    this.#spare = undefined;
    const cells = columns.map((column) => (column instanceof BigInt64Array ? column.fill(EMPTY) : column.fill('')));
    return { cells, halves: cells.map((column) => (column instanceof BigInt64Array ? new Int32Array(column.buffer) : new Int32Array())) };
  }
}

/** Loads the whole table into memory, at 8 bytes per number. Errors: see {@link fillTable}. */
export async function tableOf(reading: Reading, choices: TableChoices = {}): Promise<Table> {
  const blocks: (readonly Cells[])[] = [];
  const put = (block: readonly Cells[]) => blocks.push(block.map((cells) => cells.slice()));
  const { columns, rows } = await fillTable(reading, choices, { put, scratch: memoryScratch() });
  const column = async function* <Block extends Cells>(position: number): AsyncGenerator<Block> {
    for (const block of blocks) yield block[position] as Block;
  };
  return { columns, rows, integers: column<BigInt64Array>, texts: column<readonly string[]> };
}
