/**
 * Sorts rows by time in bounded memory, with an external merge sort.
 * Rows with equal times keep their order unless `reversesTies` is set, and rows without a time come last.
 */

import { utf8 } from '../../../base/bytes.ts';
import { firstWhere } from '../../../base/first-where.ts';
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

const lengthOf = (cells: readonly string[]) => cells.reduce((sum, cell) => sum + cell.length + CELL_LENGTH, CELL_LENGTH);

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

function byTime([left, leftNanos]: TimedRow, [right, rightNanos]: TimedRow): number {
  if (left === right) return leftNanos - rightNanos;
  if (left === null || right === null) return left === null ? 1 : -1;
  return left - right;
}

/** A sorted batch of rows, stored as consecutive pieces in the scratch storage. */
class Run {
  readonly #scratch: Scratch;
  readonly #pieces: [position: number, length: number][] = [];
  #rows: TimedRow[] = [];
  #length = 0;

  constructor(scratch: Scratch) {
    this.#scratch = scratch;
  }

  add(row: TimedRow): void {
    this.#rows.push(row);
    this.#length += lengthOf(row[2]);
    if (this.#length >= PIECE_LENGTH) this.flush();
  }

  flush(): void {
    if (this.#rows.length === 0) return;
    const bytes = utf8(JSON.stringify(this.#rows.reverse()));
    this.#pieces.push([this.#scratch.size, bytes.length]);
    this.#scratch.append(bytes);
    this.#rows = [];
    this.#length = 0;
  }

  /** Returns the rows of the next piece in reverse order, so `pop` gives the earliest row. Returns an empty list after the last piece. */
  async nextPiece(): Promise<TimedRow[]> {
    const piece = this.#pieces.shift();
    return piece === undefined ? [] : JSON.parse(new TextDecoder().decode(await this.#scratch.read(...piece)));
  }
}

async function merge(runs: readonly Run[], visit: (row: TimedRow) => void): Promise<void> {
  type Head = { readonly run: Run; readonly index: number; rows: TimedRow[] };
  const compare = (left: Head, right: Head) =>
    byTime(left.rows.at(-1) as TimedRow, right.rows.at(-1) as TimedRow) || left.index - right.index;
  // The runs that have rows left. The run with the earliest row comes last.
  const queue: Head[] = [];
  const enqueue = (head: Head) => {
    const isEarlier = (at: number) => compare(queue[at] as Head, head) < 0;
    if (head.rows.length > 0) queue.splice(firstWhere(0, queue.length, isEarlier), 0, head);
  };
  for (const [index, run] of runs.entries()) enqueue({ run, index, rows: await run.nextPiece() });
  for (let head = queue.pop(); head !== undefined; head = queue.pop()) {
    visit(head.rows.pop() as TimedRow);
    if (head.rows.length === 0) head.rows = await head.run.nextPiece();
    enqueue(head);
  }
}
