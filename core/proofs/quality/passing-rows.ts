/** Searches a table that fails quality tests for the longest run of rows that passes them, so the owner can offer that part instead. */
import type { Cells } from '../../dataset/table/cells.ts';
import type { EncodedTest } from './encoding.ts';
import { evaluateTest, type Stretch } from './evaluate.ts';

export interface FailedTest {
  readonly test: EncodedTest;
  readonly column: Pick<Cells, 'cells' | 'least'>;
}

/** These limits bound the time of a search in very noisy data. */
const PASSES_MAX = 20;
const CLEAN_RUNS_MAX = 20;

const lengthOf = ({ firstRow, lastRow }: Stretch) => lastRow - firstRow + 1;

/**
 * Returns the longest rows that pass the failed tests, or null if it finds none. They begin and end between two faults, so a flat stretch
 * is left out as a whole. They may include as many faults as a test allows, such as three jumps.
 */
export function longestPassingRows(failed: readonly FailedTest[], rows: number): Stretch | null {
  const runs = cleanRuns(failed.flatMap(faultsOf), rows);
  const passes = ({ firstRow, lastRow }: Stretch) =>
    failed.every(({ test, column }) => {
      const result = evaluateTest(test, { least: column.least, cells: column.cells.subarray(firstRow, lastRow + 1) });
      return result.holds && result.readings > 0;
    });

  // For each start, add runs until the rows fail. Rows that are not longer than the best need no evaluation.
  let best: Stretch | null = null;
  for (const [index, { firstRow }] of runs.entries())
    for (const { lastRow } of runs.slice(index)) {
      const candidate = { firstRow, lastRow };
      if (best !== null && lengthOf(candidate) <= lengthOf(best)) continue;
      if (!passes(candidate)) break;
      best = candidate;
    }
  return best;
}

/** `evaluateTest` reports only the first faults, so each pass continues after the last one. */
function faultsOf({ test, column: { cells, least } }: FailedTest): Stretch[] {
  const faults: Stretch[] = [];
  for (let pass = 0; pass < PASSES_MAX; pass++) {
    const start = (faults.at(-1)?.lastRow ?? -1) + 1;
    const { stretches } = evaluateTest(test, { least, cells: cells.subarray(start) });
    if (stretches.length === 0) break;
    for (const { firstRow, lastRow } of stretches) faults.push({ firstRow: start + firstRow, lastRow: start + lastRow });
  }
  return faults;
}

/** Returns the longest runs of rows without a fault, in row order. */
function cleanRuns(faults: readonly Stretch[], rows: number): Stretch[] {
  const byStart = (one: Stretch, other: Stretch) => one.firstRow - other.firstRow;
  const runs: Stretch[] = [];
  let firstRow = 0;
  for (const fault of [...faults.toSorted(byStart), { firstRow: rows, lastRow: rows }]) {
    if (fault.firstRow > firstRow) runs.push({ firstRow, lastRow: fault.firstRow - 1 });
    firstRow = Math.max(firstRow, fault.lastRow + 1);
  }
  const longest = runs.sort((one, other) => lengthOf(other) - lengthOf(one)).slice(0, CLEAN_RUNS_MAX);
  return longest.sort(byStart);
}
