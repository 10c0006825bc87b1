/** Walks through two tables in the order of their times, block by block. Joining them (merge.ts) and comparing them (changes.ts) build on it. */
import { BLOCK_ROWS } from './constants.ts';
import type { BlockTable } from './cut-plan.ts';
import { emptyCells } from './exported.ts';
import { powerOfTen, roundDivide } from './integers.ts';
import { type Column, EMPTY } from './table.ts';

/** Stands for a row that has no source in one of the tables. */
export const NO_ROW = -1;
/** Like {@link NO_ROW}, for a stored row whose time the added table has too, but in fewer rows. */
const SURPLUS = -2;
/** These stand for a row without a time, and for the end of a table. Both are later than any time in nanoseconds. */
export const NO_TIME = 1n << 100n;
const END = NO_TIME + 1n;

export type Cell = bigint | string;

/** For each row of one merged block, its row in the stored table and in the added one, and its time. */
export interface MergedRows {
  readonly stored: number[];
  readonly added: number[];
  readonly times: bigint[];
}

interface RowRules {
  /** Times are compared with this many decimal places. */
  readonly decimals: number;
  /** Which rows with equal times become one row, in their order. `all` includes rows without a time. Otherwise stored rows come first. */
  readonly pairs: 'none' | 'timed' | 'all';
  /** Whether a stored row is left out if the added table has its time, but no row to pair with it. */
  readonly dropsSurplus?: boolean;
  /** The rows at which the walk begins in both tables. Each is the first of a block. */
  readonly firstRows?: readonly [stored: number, added: number];
}

export const isTime = ({ kind }: Column) => kind === 'time';
export const isValue = (cell: Cell | undefined): cell is Cell => cell !== undefined && cell !== EMPTY && cell !== '';

/** Rows without a time come last. If one of the tables has no times, no row counts as having one. */
export async function* mergeRows(stored: BlockTable, added: BlockTable, rules: RowRules): AsyncGenerator<MergedRows> {
  const byTime = stored.columns.some(isTime) && added.columns.some(isTime);
  const readTimes = async (table: BlockTable, row: number): Promise<bigint[]> => {
    if (row === table.rows || !byTime) return new Array(Math.min(BLOCK_ROWS, table.rows - row)).fill(NO_TIME);
    const position = table.columns.findIndex(isTime);
    const places = rules.decimals - (table.columns[position] as Column).decimals;
    return Array.from(await table.integerBlock(position, row / BLOCK_ROWS), (cell) => (cell === EMPTY ? NO_TIME : rescale(cell, places)));
  };
  let [storedRow, addedRow] = rules.firstRows ?? [0, 0];
  let [storedTimes, addedTimes] = [await readTimes(stored, storedRow), await readTimes(added, addedRow)];
  let block: MergedRows = { stored: [], added: [], times: [] };
  let pairedTime: bigint | undefined;
  while (storedRow < stored.rows || addedRow < added.rows) {
    const storedTime = storedTimes[storedRow % BLOCK_ROWS] ?? END;
    const addedTime = addedTimes[addedRow % BLOCK_ROWS] ?? END;
    const isStored = storedTime <= addedTime;
    const time = isStored ? storedTime : addedTime;
    const isPaired = storedTime === addedTime && (rules.pairs === 'all' || (rules.pairs === 'timed' && time < NO_TIME));
    const isAdded = isPaired || !isStored;
    if (isPaired) pairedTime = time;
    if (isAdded || time !== pairedTime || !rules.dropsSurplus) {
      block.stored.push(isStored ? storedRow : NO_ROW);
      block.added.push(isAdded ? addedRow : time === pairedTime ? SURPLUS : NO_ROW);
      block.times.push(time);
    }
    // The loop waits only between two blocks, because waiting for each row would be many times slower.
    if (isStored && ++storedRow % BLOCK_ROWS === 0) storedTimes = await readTimes(stored, storedRow);
    if (isAdded && ++addedRow % BLOCK_ROWS === 0) addedTimes = await readTimes(added, addedRow);
    if (block.times.length < BLOCK_ROWS) continue;
    yield block;
    block = { stored: [], added: [], times: [] };
  }
  if (block.times.length > 0) yield block;
}

/** Returns a copy of the cells in at most a block's number of rows. A negative row has an empty cell, and an unknown column has no cells. */
export async function cellsAt(table: BlockTable, position: number, rows: readonly number[]): Promise<BigInt64Array | string[]> {
  const column = table.columns[position];
  if (column === undefined) return [];
  const read = (block: number) => (column.kind === 'text' ? table.textBlock(position, block) : table.integerBlock(position, block));
  const [first = NO_ROW] = rows;
  if (first % BLOCK_ROWS === 0 && rows.every((row, at) => row === first + at))
    return (await read(first / BLOCK_ROWS)).slice(0, rows.length);
  const cells = emptyCells(column.kind, rows.length);
  const blocks: ArrayLike<Cell>[] = [];
  for (let at = 0; at < rows.length; at++) {
    const row = rows[at] as number;
    if (row < 0) continue;
    const block = Math.floor(row / BLOCK_ROWS);
    blocks[block] ??= await read(block);
    cells[at] = blocks[block][row % BLOCK_ROWS] as Cell;
  }
  return cells;
}

/** Gives a fixed-point integer more decimal places. If `places` is negative, it is rounded, and a half goes to the even step. */
export function rescale(integer: bigint, places: number): bigint {
  if (places === 0) return integer;
  return places > 0 ? integer * powerOfTen(places) : roundDivide(integer, powerOfTen(-places));
}
