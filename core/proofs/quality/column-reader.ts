/**
 * Reads a number column block by block for the quality tests, together with the times and the column that `while` names.
 * Nothing is kept for each row, so the memory does not grow with the table.
 */
import { distancesFrom } from '../../dataset/table/cells.ts';
import { BLOCK_ROWS, SPREAD_MAX } from '../../dataset/table/constants.ts';
import { EMPTY, requireTable, type Table } from '../../dataset/table/table.ts';
import type { Interval } from './encoding.ts';
import type { Stretch } from './stretches.ts';

/** The value of a row that a test does not read. An empty cell is NaN, so a value is a reading exactly if it is finite. */
export const OFF = Number.POSITIVE_INFINITY;

export interface Block {
  readonly firstRow: number;
  /** Each reading as (stored integer - the reader's origin). */
  readonly values: Float64Array;
  /** The stored times, which can exceed 2^53. They are 0 if the reader has no time column. */
  readonly times: BigInt64Array;
}

/** Gets the blocks of one pass, in row order. */
export interface Scanner {
  add(block: Block): void;
  /** Follows the last block. */
  end?(): void;
}

export interface ColumnChoice {
  readonly position: number;
  readonly withTimes?: boolean;
  /** A row is off unless the latest reading of this column lies in the interval. */
  readonly gate?: { readonly position: number; readonly interval: Interval } | undefined;
  /** The reader sees only these rows, as if the others had been cut off. */
  readonly rows?: Stretch | undefined;
}

export class ColumnReader {
  /** The column's first reading. Distances from it are exact as numbers, which are much faster than bigints. */
  readonly origin: bigint;
  readonly rows: number;
  /** What the latest pass has counted. */
  totals = { onRows: 0, readings: 0, rowsWithTime: 0 };
  readonly #table: Table;
  readonly #choice: ColumnChoice;
  readonly #gateOrigin: bigint;

  private constructor(table: Table, choice: ColumnChoice, origin: bigint, gateOrigin: bigint) {
    this.origin = origin;
    this.rows = choice.rows === undefined ? table.rows : choice.rows.lastRow - choice.rows.firstRow + 1;
    this.#table = table;
    this.#choice = choice;
    this.#gateOrigin = gateOrigin;
  }

  static async open(table: Table, choice: ColumnChoice): Promise<ColumnReader> {
    const gateOrigin = choice.gate === undefined ? 0n : await firstReading(table, choice.gate.position);
    return new ColumnReader(table, choice, await firstReading(table, choice.position), gateOrigin);
  }

  /** Returns a reader of the same cells that also reads the table's times, which takes longer. */
  withTimes(): ColumnReader {
    return new ColumnReader(this.#table, { ...this.#choice, withTimes: true }, this.origin, this.#gateOrigin);
  }

  /** Makes one pass over the column. @throws MalformedTable */
  async scan(...scanners: readonly Scanner[]): Promise<void> {
    const { position, withTimes, gate } = this.#choice;
    const timePosition = this.#table.columns.findIndex(({ kind }) => kind === 'time');
    const timeBlocks = withTimes && timePosition >= 0 ? this.#blocks(timePosition) : undefined;
    const gateBlocks = gate && this.#blocks(gate.position);
    const switchOff = gate && gateFor(relativeTo(this.#gateOrigin, gate.interval));
    this.totals = { onRows: 0, readings: 0, rowsWithTime: 0 };
    let firstRow = this.#choice.rows?.firstRow ?? 0;
    try {
      for await (const integers of this.#blocks(position)) {
        const values = distancesFrom(this.origin, integers);
        if (gateBlocks) switchOff?.(values, distancesFrom(this.#gateOrigin, await nextBlock(gateBlocks, values.length)));
        const times = timeBlocks ? await nextBlock(timeBlocks, values.length) : noTimes;
        this.#count(values, times);
        for (const scanner of scanners) scanner.add({ firstRow, values, times });
        firstRow += values.length;
      }
      for (const scanner of scanners) scanner.end?.();
    } finally {
      await timeBlocks?.return();
      await gateBlocks?.return();
    }
  }

  async *#blocks(position: number): AsyncGenerator<BigInt64Array, void, void> {
    const { firstRow, lastRow } = this.#choice.rows ?? { firstRow: 0, lastRow: this.#table.rows - 1 };
    let start = 0;
    for await (const block of this.#table.integers(position)) {
      if (start + block.length > firstRow) yield block.subarray(Math.max(0, firstRow - start), lastRow + 1 - start);
      start += block.length;
      if (start > lastRow) return;
    }
  }

  #count(values: Float64Array, times: BigInt64Array): void {
    let offRows = 0;
    let readings = 0;
    for (let index = 0; index < values.length; index++) {
      const value = values[index] as number;
      if (value === OFF) offRows++;
      else if (Math.abs(value) <= SPREAD_MAX) readings++;
      else requireTable(Number.isNaN(value), 'the stored integers of a column must differ by at most 2^32 - 3');
    }
    this.totals.onRows += values.length - offRows;
    this.totals.readings += readings;
    // Rows without a time come last.
    if (times !== noTimes) this.totals.rowsWithTime += times.findLastIndex((time) => time !== EMPTY) + 1;
  }
}

const noTimes = new BigInt64Array(BLOCK_ROWS);

/** Converts an interval to distances from `origin`. An end that loses precision is far from every reading, so comparisons stay exact. */
export function relativeTo(origin: bigint, [from, to]: Interval): readonly [from: number, to: number] {
  return [Number(from - origin), Number(to - origin)];
}

/** Returns a function that marks the off rows of each block. Rows before the gate's first reading are off. */
function gateFor([from, to]: readonly [number, number]): (values: Float64Array, states: Float64Array) => void {
  let isOn = false;
  return (values, states) => {
    for (let index = 0; index < values.length; index++) {
      const state = states[index] as number;
      if (!Number.isNaN(state)) isOn = state >= from && state <= to;
      if (!isOn) values[index] = OFF;
    }
  };
}

async function firstReading(table: Table, position: number): Promise<bigint> {
  for await (const block of table.integers(position)) {
    const first = block.find((value) => value !== EMPTY);
    if (first !== undefined) return first;
  }
  return 0n;
}

async function nextBlock(blocks: AsyncIterator<BigInt64Array, void>, rows: number): Promise<BigInt64Array> {
  const next = await blocks.next();
  requireTable(!next.done && next.value.length === rows, 'a column must have a cell for each row');
  return next.value;
}
