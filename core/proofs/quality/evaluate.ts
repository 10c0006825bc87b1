/**
 * Evaluates a quality test on a number column. The owner, the buyer and the judge all use this function, so they reach the same verdict.
 * The circuit `quality` has a proof exactly if the test holds here.
 */
import type { Cells } from '../../dataset/table/cells.ts';
import { type EncodedTest, MILLION, VARIANCE_SCALE } from './encoding.ts';

/** Rows that count against a test, from 0 and including both ends. A flat stretch or a jump begins with the reading before its first step. */
export interface Stretch {
  readonly firstRow: number;
  readonly lastRow: number;
}

export interface TestResult {
  readonly holds: boolean;
  /** The number of readings, and how many of them lie in neither interval. */
  readonly readings: number;
  readonly bad: number;
  readonly longestBadRun: number;
  /** The population standard deviation of the stored integers. It is rounded, and serves only for display. */
  readonly deviation: number;
  /** The first stretches that count against the test. */
  readonly stretches: readonly Stretch[];
}

const STRETCHES_MAX = 100;
const FIRST_VALUE = 2;

export function evaluateTest(test: EncodedTest, { cells, least }: Pick<Cells, 'cells' | 'least'>): TestResult {
  const { bad, longestBadRun, stretches } = findBadReadings(test, cells, least);
  const { readings, sum, squares } = momentsOf(cells);
  const good = readings - BigInt(bad);
  // This is the variance times readings^2, which is an integer.
  const spread = readings * squares - sum * sum;
  const holds =
    longestBadRun < test.badRunLimit &&
    good * MILLION >= readings * test.goodPerMillion + test.goodOffset &&
    spread * VARIANCE_SCALE >= test.varianceMin * readings * readings &&
    spread * VARIANCE_SCALE <= test.varianceMax * readings * readings;
  const deviation = Math.sqrt(Number(spread)) / Number(readings);
  return { holds, readings: Number(readings), bad, longestBadRun, deviation, stretches };
}

function findBadReadings(test: EncodedTest, cells: Uint32Array, least: bigint): Pick<TestResult, 'bad' | 'longestBadRun' | 'stretches'> {
  // A cell holds (reading - least + 2). An end that loses precision as a number is far from every cell, so comparisons stay exact.
  const origin = test.ofDifferences ? 0n : least - BigInt(FIRST_VALUE);
  const [from1, to1, from2, to2] = test.intervals.flat().map((end) => Number(end - origin)) as [number, number, number, number];
  // If a test limits the run, only runs that reach the limit count against it.
  const reportedRun = test.goodPerMillion === 0n && test.goodOffset === 0n ? Number(test.badRunLimit) : 1;
  const stretches: { firstRow: number; lastRow: number }[] = [];
  let bad = 0;
  let run = 0;
  let longestBadRun = 0;
  let firstRow = 0;
  let previousRow = -1;
  for (let row = 0; row < cells.length; row++) {
    const cell = cells[row] as number;
    if (cell < FIRST_VALUE) continue;
    const rowBefore = previousRow;
    previousRow = row;
    if (test.ofDifferences && rowBefore < 0) continue;
    const tested = test.ofDifferences ? cell - (cells[rowBefore] as number) : cell;
    if ((tested >= from1 && tested <= to1) || (tested >= from2 && tested <= to2)) {
      run = 0;
      continue;
    }

    if (run === 0) firstRow = test.ofDifferences ? rowBefore : row;
    bad++;
    run++;
    longestBadRun = Math.max(longestBadRun, run);
    if (run === reportedRun && stretches.length < STRETCHES_MAX) stretches.push({ firstRow, lastRow: row });
    const last = stretches.at(-1);
    if (last?.firstRow === firstRow) last.lastRow = row;
  }
  return { bad, longestBadRun, stretches };
}

/** Sums of this many products of two 16-bit numbers stay below 2^53. */
const EXACT_CELLS = 1 << 20;

/** Returns the exact count, sum and sum of squares of the cells with a value. The variance does not depend on the cells' origin. */
function momentsOf(cells: Uint32Array): { readonly readings: bigint; readonly sum: bigint; readonly squares: bigint } {
  let readings = 0;
  let sum = 0n;
  let squares = 0n;
  for (let start = 0; start < cells.length; start += EXACT_CELLS) {
    let blockSum = 0;
    let highs = 0;
    let mixed = 0;
    let lows = 0;
    for (const cell of cells.subarray(start, start + EXACT_CELLS)) {
      if (cell < FIRST_VALUE) continue;
      const high = cell >>> 16;
      const low = cell & 0xffff;
      readings++;
      blockSum += cell;
      highs += high * high;
      mixed += high * low;
      lows += low * low;
    }
    sum += BigInt(blockSum);
    squares += (BigInt(highs) << 32n) + (BigInt(mixed) << 17n) + BigInt(lows);
  }
  return { readings: BigInt(readings), sum, squares };
}
