/**
 * Encodes a number column or time column for the commitment, and checks the column's limits (docs/spec/proofs.md, "The commitment").
 * Each cell is encoded in 32 bits: an empty cell as 1, and any other cell as `distance + 2`.
 * For a number, the distance is (number - the column's minimum). For a time, the distance is (time - the previous time).
 */
import { SPREAD_MAX } from './constants.ts';
import { EMPTY, INTEGER_END, requireTable } from './table.ts';

/** A column's encoded cells, and the totals that go into the column's `Summary` (commitment.ts). */
export interface Cells {
  readonly cells: Uint32Array;
  /** The number of non-empty cells. */
  readonly values: number;
  /** The smallest number, or the earliest time. */
  readonly least: bigint;
  /** The largest distance in any cell. */
  readonly spread: number;
  /** The sum of all distances. */
  readonly sum: bigint;
}

const FIRST_VALUE = 2;
const EMPTY_CELL = 1;

/** Encodes each number as its distance from the minimum. @throws MalformedTable */
export async function numberCells(blocks: () => AsyncIterable<BigInt64Array>, rows: number): Promise<Cells> {
  let least = INTEGER_END;
  let greatest = -INTEGER_END;
  for await (const block of blocks()) {
    for (const value of block) {
      if (value === EMPTY) continue;
      if (value < least) least = value;
      if (value > greatest) greatest = value;
    }
  }
  requireTable(least <= greatest, 'a number column must have a value');
  requireTable(greatest - least <= SPREAD_MAX, 'the stored integers of a column must differ by at most 2^32 - 3');
  const collected = new Collector(rows);
  for await (const block of blocks()) for (const value of block) collected.add(value === EMPTY ? null : Number(value - least));
  return { ...collected.finish(), least };
}

/** Encodes the gaps between neighbouring times. The earliest time has no gap before it, so it gets no cell. @throws MalformedTable */
export async function timeCells(blocks: () => AsyncIterable<BigInt64Array>, rows: number): Promise<Cells> {
  const collected = new Collector(rows - 1);
  let earliest: bigint | null = null;
  let last = 0n;
  let ended = false;
  for await (const block of blocks()) {
    for (const value of block) {
      if (value === EMPTY) {
        requireTable(earliest !== null, 'a time column must have a value');
        ended = true;
        collected.add(null);
        continue;
      }
      requireTable(!ended, 'rows without a time must come last');
      if (earliest === null) earliest = value;
      else {
        const gap = value - last;
        requireTable(gap >= 0n, 'times must never decrease');
        requireTable(gap <= SPREAD_MAX, 'the stored integers of neighbouring times must differ by at most 2^32 - 3');
        collected.add(Number(gap));
      }
      last = value;
    }
  }
  requireTable(earliest !== null, 'a time column must have a value');
  return { ...collected.finish(), least: earliest };
}

/** Collects the encoded cells of a column and sums their distances. */
class Collector {
  readonly #cells: Uint32Array;
  #count = 0;
  #values = 0;
  #spread = 0;
  #sum = 0n;
  /**
   * The part of the sum that is not yet in `#sum`.
   * A JavaScript number is exact up to 2^53, which is enough for the sum of two million distances.
   */
  #part = 0;

  constructor(length: number) {
    this.#cells = new Uint32Array(length);
  }

  /** Appends a cell with this distance. Null appends an empty cell. */
  add(distance: number | null): void {
    requireTable(this.#count < this.#cells.length, 'a column must have a cell for each row');
    this.#cells[this.#count++] = distance === null ? EMPTY_CELL : FIRST_VALUE + distance;
    if (distance === null) return;
    this.#values++;
    if (distance > this.#spread) this.#spread = distance;
    this.#part += distance;
    if (this.#values % 2 ** 20 === 0) this.#carry();
  }

  finish(): Omit<Cells, 'least'> {
    requireTable(this.#count === this.#cells.length, 'a column must have a cell for each row');
    this.#carry();
    return { cells: this.#cells, values: this.#values, spread: this.#spread, sum: this.#sum };
  }

  #carry(): void {
    this.#sum += BigInt(this.#part);
    this.#part = 0;
  }
}

/**
 * Returns the distances that would be at the indexes `ranks` if all distances were sorted in ascending order.
 * Uses radix selection (two passes of 16 bits) instead of sorting.
 */
export function distancesAt(cells: Uint32Array, ranks: readonly number[]): number[] {
  const high = new Uint32Array(2 ** 16);
  for (const cell of cells) if (cell >= FIRST_VALUE) count(high, (cell - FIRST_VALUE) >>> 16);
  const found = ranks.map((rank) => bucketOf(high, rank));
  const low = new Map(found.map(({ index }) => [index, new Uint32Array(2 ** 16)]));
  for (const cell of cells) {
    if (cell < FIRST_VALUE) continue;
    const distance = cell - FIRST_VALUE;
    const counts = low.get(distance >>> 16);
    if (counts !== undefined) count(counts, distance & 0xffff);
  }
  return found.map(({ index, rest }) => index * 2 ** 16 + bucketOf(low.get(index) as Uint32Array, rest).index);
}

function count(counts: Uint32Array, index: number): void {
  counts[index] = (counts[index] as number) + 1;
}

/** `counts` has the number of values in each bucket. Returns the bucket of the value at `rank`, and that value's rank within the bucket. */
function bucketOf(counts: Uint32Array, rank: number): { readonly index: number; readonly rest: number } {
  let rest = rank;
  let index = 0;
  while (rest >= (counts[index] as number)) rest -= counts[index++] as number;
  return { index, rest };
}
