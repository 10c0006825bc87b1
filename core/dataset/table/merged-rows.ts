/** Merges the rows of a stored table and an added one by time, block by block. It reads only the times. merge.ts fills in the cells. */
import { BLOCK_ROWS } from './constants.ts';
import type { BlockTable } from './cut-plan.ts';
import { greater, powerOfTen, roundDivide } from './integers.ts';
import { EMPTY } from './table.ts';

/** Stands for a row that has no source in one of the tables. */
export const NO_ROW = -1;
/** Like {@link NO_ROW}, for a stored row whose time the added table has too, but in fewer rows. */
const SURPLUS = -2;
/** This is later than any time in nanoseconds. */
const NO_TIME = 1n << 100n;

/** For each row of one merged block, its row in the stored table and in the added one. */
export interface MergedRows {
  readonly stored: readonly number[];
  readonly added: readonly number[];
  /** The longest step between two times so far. */
  readonly gap: bigint;
}

export interface RowRules {
  /** Times are compared with this many decimal places. */
  readonly decimals: number;
  /** Whether rows with equal times become one row, in their order. Otherwise the stored rows come first. */
  readonly pairsRows: boolean;
  /** Whether a stored row is left out if the added table has its time, but no row to pair with it. */
  readonly dropsSurplus: boolean;
}

/** Rows without a time come last, and are never paired. So a table without times is appended. */
export async function* mergeRows(storedTable: BlockTable, addedTable: BlockTable, rules: RowRules): AsyncGenerator<MergedRows> {
  const stored = new Times(storedTable, rules.decimals);
  const added = new Times(addedTable, rules.decimals);
  let block = { stored: [] as number[], added: [] as number[] };
  let gap = 0n;
  let lastTime: bigint | undefined;
  let pairedTime: bigint | undefined;
  while (stored.row < storedTable.rows || added.row < addedTable.rows) {
    if (stored.needsBlock) await stored.readBlock();
    if (added.needsBlock) await added.readBlock();
    const [storedTime, addedTime] = [stored.current(), added.current()];
    const isStored = storedTime <= addedTime;
    const time = isStored ? storedTime : addedTime;
    const isPaired = rules.pairsRows && storedTime === addedTime && time < NO_TIME;
    if (isPaired) pairedTime = time;
    if (time < NO_TIME) gap = greater(gap, time - (lastTime ?? time));
    lastTime = time;

    const storedRow = isStored ? stored.row++ : NO_ROW;
    const addedRow = isPaired || !isStored ? added.row++ : time === pairedTime ? SURPLUS : NO_ROW;
    if (addedRow === SURPLUS && rules.dropsSurplus) continue;
    block.stored.push(storedRow);
    block.added.push(addedRow);
    if (block.stored.length < BLOCK_ROWS) continue;
    yield { ...block, gap };
    block = { stored: [], added: [] };
  }
  if (block.stored.length > 0) yield { ...block, gap };
}

/** Reads a table's times row by row. It waits only between two blocks, because waiting for each row would be many times slower. */
class Times {
  row = 0;
  readonly #table: BlockTable;
  readonly #position: number;
  readonly #decimals: number;
  #cells: BigInt64Array = new BigInt64Array();
  #rowsRead = 0;

  constructor(table: BlockTable, decimals: number) {
    this.#table = table;
    this.#position = table.columns.findIndex(({ kind }) => kind === 'time');
    this.#decimals = decimals;
  }

  get needsBlock(): boolean {
    return this.#position >= 0 && this.row === this.#rowsRead && this.row < this.#table.rows;
  }

  async readBlock(): Promise<void> {
    this.#cells = await this.#table.integerBlock(this.#position, this.row / BLOCK_ROWS);
    this.#rowsRead += BLOCK_ROWS;
  }

  /** The end of the table is later than a row without a time. */
  current(): bigint {
    if (this.row === this.#table.rows) return NO_TIME + 1n;
    const cell = this.#cells[this.row % BLOCK_ROWS] ?? EMPTY;
    return cell === EMPTY ? NO_TIME : rescale(cell, this.#decimals - (this.#table.columns[this.#position]?.decimals ?? 0));
  }
}

/** Gives a fixed-point integer more decimal places. If `places` is negative, it is rounded, and a half goes to the even step. */
export function rescale(integer: bigint, places: number): bigint {
  if (places === 0) return integer;
  return places > 0 ? integer * powerOfTen(places) : roundDivide(integer, powerOfTen(-places));
}
