/**
 * Sorts rows by time in bounded memory, with an external merge sort.
 * Rows with equal times keep their order unless `reversesTies` is set, and rows without a time come last.
 */
import { utf8 } from '../../../base/bytes.ts';
import type { Moment } from '../time/times.ts';
import type { Scratch } from './scratch.ts';

/** A row with its time. `seconds` is null for a row without a time. */
type TimedRow = readonly [seconds: number | null, nanos: number, cells: readonly string[]];

/** The sorter estimates its memory use in characters. It adds this overhead for each cell and for each row's timestamp. */
const CELL_LENGTH = 32;
const RUN_LENGTH = 2_000_000;
/**
 * A run is a sorted batch of rows. The sorter stores a run in pieces, and this is the size of a piece in characters.
 * During a merge, only one piece of each run is in memory.
 */
const PIECE_LENGTH = 24_000;
const MERGED_RUNS_MAX = 256;

export class RowSorter {
  readonly #scratch: Scratch;
  readonly #runLength: number;
  readonly #runs: Run[] = [];
  #rows: TimedRow[] = [];
  #length = 0;
  /** Set it before the first `add`. */
  reversesTies = false;

  constructor(scratch: Scratch, runLength = RUN_LENGTH) {
    this.#scratch = scratch;
    this.#runLength = runLength;
  }

  add(cells: readonly string[], time: Moment | null): void {
    this.#rows.push([time?.seconds ?? null, time?.nanos ?? 0, cells]);
    this.#length += lengthOf(cells);
    if (this.#length >= this.#runLength) this.#storeRun();
  }

  /** Visits all rows in order. Call it once, after the last `add`. */
  async drain(visit: (cells: readonly string[], time: Moment | null) => void): Promise<void> {
    this.#storeRun();
    const runs = this.#runs;
    // Only neighbouring runs are merged, which keeps the sort stable.
    for (let first = 0; runs.length > MERGED_RUNS_MAX; first = (first + 1) % runs.length) {
      const merged = new Run(this.#scratch);
      await merge(runs.splice(first, Math.min(MERGED_RUNS_MAX, runs.length - MERGED_RUNS_MAX + 1), merged), (row) => merged.add(row));
      merged.flush();
    }
    await merge(runs, ([seconds, nanos, cells]) => visit(cells, seconds === null ? null : { seconds, nanos }));
  }

  #storeRun(): void {
    const run = new Run(this.#scratch);
    if (this.reversesTies) this.#rows.reverse();
    for (const row of this.#rows.sort(byTime)) run.add(row);
    run.flush();
    this.#runs.splice(this.reversesTies ? 0 : this.#runs.length, 0, run);
    this.#rows = [];
    this.#length = 0;
  }
}

function lengthOf(cells: readonly string[]): number {
  let length = CELL_LENGTH * (cells.length + 1);
  for (const cell of cells) length += cell.length;
  return length;
}

function byTime([left, leftNanos]: TimedRow, [right, rightNanos]: TimedRow): number {
  if (left === right) return leftNanos - rightNanos;
  if (left === null || right === null) return left === null ? 1 : -1;
  return left - right;
}

/** A sorted batch of rows, stored as consecutive pieces in the scratch storage. Only one run may be written at a time. */
class Run {
  readonly #scratch: Scratch;
  readonly #sizes: number[] = [];
  #position: number;
  #rows: TimedRow[] = [];
  #length = 0;

  constructor(scratch: Scratch) {
    this.#scratch = scratch;
    this.#position = scratch.size;
  }

  add(row: TimedRow): void {
    this.#rows.push(row);
    this.#length += lengthOf(row[2]);
    if (this.#length >= PIECE_LENGTH) this.flush();
  }

  flush(): void {
    if (this.#rows.length === 0) return;
    const bytes = utf8(JSON.stringify(this.#rows.reverse()));
    this.#scratch.append(bytes);
    this.#sizes.push(bytes.length);
    this.#rows = [];
    this.#length = 0;
  }

  /** Returns the rows of the next piece in reverse order, so `pop` gives the earliest row. Returns an empty list after the last piece. */
  async nextPiece(): Promise<TimedRow[]> {
    const size = this.#sizes.shift();
    if (size === undefined) return [];
    const bytes = await this.#scratch.read(this.#position, size);
    this.#position += size;
    return JSON.parse(new TextDecoder().decode(bytes)) as TimedRow[];
  }
}

/** The next row of a run, and the remaining rows of the run's current piece. */
interface Head {
  row: TimedRow;
  rest: TimedRow[];
  readonly run: Run;
  readonly index: number;
}

async function merge(runs: readonly Run[], visit: (row: TimedRow) => void): Promise<void> {
  const heads: Head[] = [];
  for (const [index, run] of runs.entries()) {
    const rest = await run.nextPiece();
    const row = rest.pop();
    if (row !== undefined) heads.push({ row, rest, run, index });
  }
  // `heads` is a binary min-heap. Sorting initializes it, because a sorted array is a valid heap.
  heads.sort(byHead);
  for (let top = heads[0]; top !== undefined; top = heads[0]) {
    visit(top.row);
    if (top.rest.length === 0) top.rest = await top.run.nextPiece();
    const row = top.rest.pop();
    if (row !== undefined) top.row = row;
    else {
      const last = heads.pop() as Head;
      if (heads.length > 0) heads[0] = last;
    }
    siftDown(heads);
  }
}

function byHead(left: Head, right: Head): number {
  return byTime(left.row, right.row) || left.index - right.index;
}

function siftDown(heads: Head[]): void {
  for (let index = 0; ;) {
    let child = 2 * index + 1;
    const left = heads[child];
    const right = heads[child + 1];
    if (left === undefined) return;
    if (right !== undefined && byHead(right, left) < 0) child++;
    const upper = heads[index] as Head;
    const lower = heads[child] as Head;
    if (byHead(upper, lower) <= 0) return;
    heads[index] = lower;
    heads[child] = upper;
    index = child;
  }
}
