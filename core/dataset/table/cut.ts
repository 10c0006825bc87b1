/**
 * Computes the cells of a *part*: a new dataset with chosen columns and a time range of an existing table. A part can also be rounded, or
 * *thinned* to one row per interval. The code follows a plan from cut-plan.ts, and works on one block of rows at a time. All arithmetic is
 * exact, and each value is rounded only once, half to even, as in an import.
 */
import { assert } from '../../base/assert.ts';
import { say } from '../../base/sentence.ts';
import { BLOCK_ROWS, SPREAD_MAX } from './constants.ts';
import { recordedUnit } from './conversion.ts';
import type { Take } from './cut-choice.ts';
import { type BlockTable, blankRowsIn, blocksWithin, type CutPlan, invalidPart, millisecondsOf } from './cut-plan.ts';
import { type Cells, zoneOf } from './exported.ts';
import { EMPTY_HIGH } from './frames.ts';
import { ceilDivide, powerOfTen, roundDivide } from './integers.ts';
import { intervalStart } from './intervals.ts';
import { type Column, EMPTY, INTEGER_END, type Table } from './table.ts';

/** The description of a finished part. */
export type CutTable = Pick<Table, 'columns' | 'rows'>;

/**
 * Yields the blocks of the part, each with the cells of all its columns, and then returns the part's description.
 * `onBlock` receives the number of rows read so far.
 * @throws AppError `PART_INVALID` if the part would break a limit of the format
 */
export async function* cutBlocks(
  table: BlockTable,
  plan: CutPlan,
  onBlock?: (done: number, total: number) => void,
): AsyncGenerator<Cells[], CutTable> {
  const { every, firstRow, endRow } = plan;
  const cutters = plan.columns.map(({ source, column }) => ({
    source,
    cutter: cutterOf(table.columns[source] as Column, column, every?.take),
  }));
  const intervalsIn = every && intervalFinder(table, plan.readings, every.ms);
  const outputs = cutters.map(({ cutter }) => cutter.output);
  assert(outputs.length > 0, 'a part must have a column');
  const finished = function* () {
    // Yield a block only when all columns have filled it. A column that is still computing its last cell finishes later than the others.
    while (outputs.every(({ full }) => full.length > 0)) yield outputs.map(({ full }) => full.shift() as Cells);
  };
  for (const { block, begin, end } of blocksWithin(plan)) {
    const intervals = intervalsIn && (await intervalsIn(block, begin, end));
    for (const { source, cutter } of cutters) {
      const isText = table.columns[source]?.kind === 'text';
      const cells = isText ? await table.textBlock(source, block) : await table.integerBlock(source, block);
      cutter.add(cells instanceof BigInt64Array ? cells.subarray(begin, end) : cells.slice(begin, end), intervals);
    }
    onBlock?.(block * BLOCK_ROWS + end - firstRow, endRow - firstRow);
    yield* finished();
  }
  const columns = cutters.map(({ cutter }) => cutter.finish());
  for (const output of outputs) output.flush();
  yield* finished();
  return { columns, rows: outputs[0]?.rows ?? 0 };
}

/** Passes all blocks of the part to `put`. Errors: see {@link cutBlocks}. */
export async function cutInto(blocks: ReturnType<typeof cutBlocks>, put: (block: Cells[]) => void): Promise<CutTable> {
  for (;;) {
    const next = await blocks.next();
    if (next.done) return next.value;
    put(next.value);
  }
}

/** Finds the number of rows and the final columns of a part. It reads only the columns that the cut changes. */
export async function describeCut(table: BlockTable, plan: CutPlan): Promise<CutTable> {
  const changed = plan.columns.filter(({ source, column }) => {
    if (column.kind === 'text') return false;
    const isThinned = plan.every !== null && (column.kind === 'time' || plan.every.take === 'mean');
    return isThinned || column.decimals !== table.columns[source]?.decimals;
  });
  const cut = changed.length === 0 ? null : await cutInto(cutBlocks(table, { ...plan, columns: changed }), () => undefined);
  return {
    columns: plan.columns.map((each) => cut?.columns[changed.indexOf(each)] ?? each.column),
    rows: cut?.rows ?? plan.endRow - plan.firstRow,
  };
}

/** Returns the cells of at least the first `rows` rows of a part, unless it has fewer. It reads only as far as they need. */
export async function firstCells(table: BlockTable, plan: CutPlan, rows: number): Promise<readonly Cells[]> {
  // If the part is thinned, the last row that we compute may cover only some of its interval. So compute one extra row.
  for (let read = rows + 1; ; read *= 16) {
    const endRow = Math.min(plan.endRow, plan.firstRow + read);
    for await (const block of cutBlocks(table, { ...plan, endRow }))
      if (endRow === plan.endRow || (block[0]?.length ?? 0) > rows) return block;
  }
}

/** Returns the part as a virtual table. Nothing is stored, so a column is computed again each time it is read. */
export async function cutView(table: BlockTable, plan: CutPlan): Promise<Table> {
  const column = async function* <Block extends Cells>(position: number): AsyncGenerator<Block> {
    for await (const [cells] of cutBlocks(table, { ...plan, columns: plan.columns.slice(position, position + 1) })) yield cells as Block;
  };
  return { ...(await describeCut(table, plan)), integers: column<BigInt64Array>, texts: column<readonly string[]> };
}

/** The intervals that begin among some rows: the first row of each, and its start in Unix milliseconds. */
interface Intervals {
  readonly rows: number[];
  readonly startsMs: number[];
}

function intervalFinder(
  table: BlockTable,
  readings: CutPlan['readings'],
  everyMs: number,
): (block: number, begin: number, end: number) => Promise<Intervals> {
  const position = table.columns.findIndex(({ kind }) => kind === 'time');
  const { decimals } = table.columns[position] as Column;
  const zone = zoneOf(table.columns);
  const scale = powerOfTen(decimals);
  let last: number | undefined;
  /** Stored times before this one are known to lie in the last interval. */
  let knownEnd = EMPTY;
  return async (block, begin, end) => {
    const times = await table.integerBlock(position, block);
    const blank = await blankRowsIn(table, readings, block);
    const found: Intervals = { rows: [], startsMs: [] };
    for (let row = begin; row < end; row++) {
      // Skip a row in which no chosen column has a value. It neither begins an interval nor adds to one.
      if (blank[row] === 1 || (times[row] as bigint) < knownEnd) continue;
      const start = intervalStart(millisecondsOf(times[row] as bigint, decimals), everyMs, zone);
      if (start === last) continue;
      last = start;
      // Midnight or a change of the clocks can end an interval early.
      if (intervalStart(start + everyMs - 1, everyMs, zone) === start) knownEnd = ceilDivide(BigInt(start + everyMs) * scale, 1000n);
      found.rows.push(row - begin);
      found.startsMs.push(start);
    }
    return found;
  };
}

/** Collects the cells of one column into blocks. */
class Output {
  readonly full: Cells[] = [];
  rows = 0;
  readonly #create: () => BigInt64Array | string[];
  #open: BigInt64Array | string[];

  constructor({ kind }: Column) {
    this.#create = () => (kind === 'text' ? new Array<string>(BLOCK_ROWS) : new BigInt64Array(BLOCK_ROWS));
    this.#open = this.#create();
  }

  push(cell: bigint | string): void {
    this.#open[this.rows++ % BLOCK_ROWS] = cell;
    this.#passIfFull();
  }

  pushAll(cells: Cells): void {
    for (let done = 0; done < cells.length;) {
      const offset = this.rows % BLOCK_ROWS;
      const count = Math.min(cells.length - done, BLOCK_ROWS - offset);
      if (cells instanceof BigInt64Array) (this.#open as BigInt64Array).set(cells.subarray(done, done + count), offset);
      else for (let row = 0; row < count; row++) this.#open[offset + row] = cells[done + row] as string;
      done += count;
      this.rows += count;
      this.#passIfFull();
    }
  }

  /** Passes on the last block, which may be shorter. */
  flush(): void {
    if (this.rows % BLOCK_ROWS > 0) this.full.push(this.#open.slice(0, this.rows % BLOCK_ROWS));
  }

  #passIfFull(): void {
    if (this.rows % BLOCK_ROWS > 0) return;
    this.full.push(this.#open);
    this.#open = this.#create();
  }
}

/** Turns the cells of one column into those of the part. `intervals` is null unless the part is thinned. */
interface Cutter {
  readonly output: Output;
  add(cells: Cells, intervals: Intervals | null): void;
  finish(): Column;
}

function cutterOf(original: Column, column: Column, take: Take | undefined): Cutter {
  const output = new Output(column);
  if (take === undefined && column.decimals === original.decimals)
    return { output, add: (cells) => output.pushAll(cells), finish: () => column };
  if (column.kind === 'time') return intervalCutter(column, output);
  return reducingCutter(column.kind === 'text' ? lastText(column) : new NumberReducer(original, column, take ?? 'last'), output);
}

function intervalCutter(column: Column, output: Output): Cutter {
  const stepMs = 10 ** (3 - column.decimals);
  let last: number | undefined;
  return {
    output,
    add: (_, intervals) => {
      for (const startMs of intervals?.startsMs ?? []) {
        if ((startMs - (last ?? startMs)) / stepMs > SPREAD_MAX)
          throw invalidPart(
            say`Two consecutive rows are so far apart in time that their times cannot be stored with the precision of the chosen interval.`,
            say`Choose an interval of whole seconds.`,
          );
        last = startMs;
        output.push(BigInt(startMs / stepMs));
      }
    },
    finish: () => column,
  };
}

/** Makes one cell out of the cells of an interval. */
interface Reducer {
  add(cells: Cells, begin: number, end: number): void;
  /** Returns the cell, and begins the next interval. */
  next(): bigint | string;
  describe(): Column;
}

function reducingCutter(reducer: Reducer, output: Output): Cutter {
  let isOpen = false;
  const close = () => {
    if (isOpen) output.push(reducer.next());
    isOpen = true;
  };
  return {
    output,
    add: (cells, intervals) => {
      let begin = 0;
      // Without intervals, each row is an interval of its own.
      for (const row of intervals?.rows ?? cells.keys()) {
        reducer.add(cells, begin, row);
        close();
        begin = row;
      }
      reducer.add(cells, begin, cells.length);
    },
    finish: () => {
      close();
      return reducer.describe();
    },
  };
}

/** Texts have neither a mean nor an order, so an interval keeps its last text. */
function lastText(column: Column): Reducer {
  let text = '';
  return {
    add: (cells, begin, end) => {
      for (let row = begin; row < end; row++) text = (cells[row] as string) || text;
    },
    next: () => {
      const kept = text;
      text = '';
      return kept;
    },
    describe: () => column,
  };
}

class NumberReducer implements Reducer {
  readonly #column: Column;
  readonly #take: Take;
  /**
   * Multiplying by `#factor` and dividing by `#divisor` converts a fixed-point integer from the original decimal places to those of the
   * part.
   */
  readonly #factor: bigint;
  readonly #divisor: bigint;
  /** The sum of the interval's values for a mean, and otherwise the value that is taken. */
  #held = 0n;
  #count = 0;
  #isRounded: boolean;
  #least: bigint | undefined;
  #greatest: bigint | undefined;

  constructor(original: Column, column: Column, take: Take) {
    this.#column = column;
    this.#take = take;
    this.#factor = powerOfTen(Math.max(0, column.decimals - original.decimals));
    this.#divisor = powerOfTen(Math.max(0, original.decimals - column.decimals));
    this.#isRounded = original.rounded;
  }

  add(cells: Cells, begin: number, end: number): void {
    const take = this.#take;
    if (take === 'mean') this.#sum(cells as BigInt64Array, begin, end);
    else
      for (let row = begin; row < end; row++) {
        const value = cells[row] as bigint;
        if (value === EMPTY) continue;
        if (this.#count++ === 0 || take === 'last' || (take === 'min' ? value < this.#held : value > this.#held)) this.#held = value;
      }
  }

  /** Sums the low and the high halves of the cells separately. Within one block, both sums are exact as JavaScript numbers. */
  #sum({ buffer, byteOffset }: BigInt64Array, begin: number, end: number): void {
    const halves = new Int32Array(buffer, byteOffset, 2 * end);
    const earlier = this.#count === 0 ? 0n : this.#held;
    let low = 0;
    let high = 0;
    for (let at = 2 * begin; at < halves.length; at += 2) {
      if (halves[at] === 0 && halves[at + 1] === EMPTY_HIGH) continue;
      this.#count++;
      low += (halves[at] as number) >>> 0;
      high += halves[at + 1] as number;
    }
    this.#held = earlier + (BigInt(high) << 32n) + BigInt(low);
  }

  next(): bigint {
    if (this.#count === 0) return EMPTY;
    const top = this.#held * this.#factor;
    const bottom = this.#take === 'mean' ? this.#divisor * BigInt(this.#count) : this.#divisor;
    const value = roundDivide(top, bottom);
    this.#count = 0;
    this.#isRounded ||= value * bottom !== top;
    if (this.#least === undefined || value < this.#least) this.#least = value;
    if (this.#greatest === undefined || value > this.#greatest) this.#greatest = value;
    return value;
  }

  describe(): Column {
    const column = this.#column;
    const least = this.#least ?? 0n;
    const greatest = this.#greatest ?? 0n;
    const fits = greatest - least <= SPREAD_MAX && least > -INTEGER_END && greatest < INTEGER_END;
    if (fits && recordedUnit(column, least, greatest) === column.unit) return { ...column, rounded: this.#isRounded };
    throw invalidPart(
      say`The values of "${column.title}" cannot be stored with ${column.decimals} decimal places.`,
      say`Choose a number of decimal places that is closer to that of the readings.`,
    );
  }
}
