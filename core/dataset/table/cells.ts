/**
 * Encodes a number column or time column for the table's *commitment*, the hash to which all proofs about the table refer, and checks the
 * column's limits (docs/spec/proofs.md, "The commitment"). Each cell is encoded in 32 bits: an empty cell as 1, and any other cell as
 * `distance + 2`. For a number, the distance is (number - the column's minimum). For a time, the distance is (time - the previous time).
 */
import { SPREAD_MAX } from './constants.ts';
import { EMPTY_HIGH, HALF } from './frames.ts';
import { type Interruptible, slicesOf } from './interruptible.ts';
import { EMPTY, requireTable } from './table.ts';

/** A column's encoded cells, and the totals that go into the column's `Summary` (commitment.ts). */
export interface Cells {
  readonly cells: Uint32Array;
  /** The number of non-empty cells. */
  readonly values: number;
  /** The smallest number, or the earliest time. */
  readonly least: bigint;
  /** The largest distance in any cell. */
  readonly spread: number;
  readonly sum: bigint;
}

const FIRST_VALUE = 2;
const EMPTY_CELL = 1;

/** Encodes each number as its distance from the minimum. @throws MalformedTable */
export async function numberCells(blocks: () => AsyncIterable<BigInt64Array>, rows: number): Promise<Cells> {
  let first: bigint | undefined;
  let below = 0;
  let above = 0;
  for await (const block of blocks()) {
    first ??= block.find((value) => value !== EMPTY);
    if (first === undefined) continue;
    const distances = distancesFrom(first, block);
    for (let row = 0; row < distances.length; row++) {
      const distance = distances[row] as number;
      if (distance < below) below = distance;
      if (distance > above) above = distance;
    }
  }
  requireTable(first !== undefined, 'a number column must have a value');
  requireTable(above - below <= SPREAD_MAX, 'the stored integers of a column must differ by at most 2^32 - 3');
  const least = first + BigInt(below);
  const collected = new Collector(rows);
  for await (const block of blocks()) collected.add(distancesFrom(least, block));
  return { ...collected.finish(), least };
}

/** Encodes the gaps between neighbouring times. The earliest time has no gap before it, so it gets no cell. @throws MalformedTable */
export async function timeCells(blocks: () => AsyncIterable<BigInt64Array>, rows: number): Promise<Cells> {
  const collected = new Collector(rows - 1);
  let earliest: bigint | undefined;
  let last = 0n;
  let ended = false;
  for await (const block of blocks()) {
    const times = earliest === undefined ? block.subarray(1) : block;
    if (earliest === undefined) earliest = last = block[0] ?? EMPTY;
    requireTable(earliest !== EMPTY, 'a time column must have a value');
    const gaps = distancesFrom(last, times);
    for (let row = 0, before = 0; row < gaps.length; row++) {
      const distance = gaps[row] as number;
      if (Number.isNaN(distance)) {
        ended = true;
        continue;
      }
      requireTable(!ended, 'rows without a time must come last');
      requireTable(distance >= before, 'times must never decrease');
      requireTable(distance - before <= SPREAD_MAX, 'the stored integers of neighbouring times must differ by at most 2^32 - 3');
      gaps[row] = distance - before;
      before = distance;
    }
    collected.add(gaps);
    last = times.at(-1) ?? last;
  }
  requireTable(earliest !== undefined, 'a time column must have a value');
  return { ...collected.finish(), least: earliest };
}

/** Returns (value - origin) for each cell, and NaN for an empty cell. A result is exact below 2^53, far beyond the limits of a column. */
export function distancesFrom(origin: bigint, block: BigInt64Array): Float64Array {
  const originHigh = Number(origin >> 32n);
  const originLow = Number(BigInt.asUintN(32, origin));
  const view = new DataView(block.buffer, block.byteOffset, block.byteLength);
  const distances = new Float64Array(block.length);
  for (let row = 0; row < distances.length; row++) {
    const high = view.getInt32(8 * row + 4, true);
    const low = view.getUint32(8 * row, true);
    distances[row] = high === EMPTY_HIGH && low === 0 ? Number.NaN : (high - originHigh) * HALF + (low - originLow);
  }
  return distances;
}

/** Collects the encoded cells of a column and sums their distances. */
class Collector {
  readonly #cells: Uint32Array;
  #count = 0;
  #values = 0;
  #spread = 0;
  #sum = 0n;

  constructor(length: number) {
    this.#cells = new Uint32Array(length);
  }

  /** Appends the cells of one block. NaN appends an empty cell. */
  add(distances: Float64Array): void {
    requireTable(this.#count + distances.length <= this.#cells.length, 'a column must have a cell for each row');
    const cells = this.#cells.subarray(this.#count);
    // A JavaScript number is exact up to 2^53, which is enough for the sum of two million distances.
    let values = 0;
    let spread = this.#spread;
    let sum = 0;
    for (let row = 0; row < distances.length; row++) {
      const distance = distances[row] as number;
      cells[row] = Number.isNaN(distance) ? EMPTY_CELL : FIRST_VALUE + distance;
      if (Number.isNaN(distance)) continue;
      values++;
      sum += distance;
      if (distance > spread) spread = distance;
    }
    this.#count += distances.length;
    this.#values += values;
    this.#spread = spread;
    this.#sum += BigInt(sum);
  }

  finish(): Omit<Cells, 'least'> {
    requireTable(this.#count === this.#cells.length, 'a column must have a cell for each row');
    return { cells: this.#cells, values: this.#values, spread: this.#spread, sum: this.#sum };
  }
}

/**
 * Returns the distances that would be at the indexes `ranks` if all distances were sorted in ascending order.
 * Uses radix selection (two passes of 16 bits) instead of sorting.
 */
export async function distancesAt(cells: Uint32Array, ranks: readonly number[], watch: Interruptible): Promise<number[]> {
  const high = new Uint32Array(2 ** 16);
  for await (const slice of slicesOf(cells, watch)) countHigh(slice, high);
  const found = ranks.map((rank) => bucketOf(high, rank));
  const low = new Map(found.map(({ index }) => [index, new Uint32Array(2 ** 16)]));
  for await (const slice of slicesOf(cells, watch)) countLow(slice, low);
  return found.map(({ index, rest }) => index * 2 ** 16 + bucketOf(low.get(index) as Uint32Array, rest).index);
}

function countHigh(cells: Uint32Array, high: Uint32Array): void {
  for (let row = 0; row < cells.length; row++) {
    const distance = (cells[row] as number) - FIRST_VALUE;
    if (distance >= 0) count(high, distance >>> 16);
  }
}

function countLow(cells: Uint32Array, low: ReadonlyMap<number, Uint32Array>): void {
  for (let row = 0; row < cells.length; row++) {
    const distance = (cells[row] as number) - FIRST_VALUE;
    if (distance < 0) continue;
    const counts = low.get(distance >>> 16);
    if (counts !== undefined) count(counts, distance & 0xffff);
  }
}

function count(counts: Uint32Array, index: number): void {
  counts[index] = (counts[index] as number) + 1;
}

/** `counts` has the number of values in each bucket. Returns the bucket of the value at `rank`, and that value's rank within the bucket. */
export function bucketOf(counts: Uint32Array, rank: number): { readonly index: number; readonly rest: number } {
  let rest = rank;
  let index = 0;
  while (rest >= (counts[index] as number)) rest -= counts[index++] as number;
  return { index, rest };
}
