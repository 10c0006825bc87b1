/** Evaluates the quality tests of a request on the columns of a table. The owner, the buyer and the judge share this code. */
import { type Cells, numberCells } from '../../dataset/table/cells.ts';
import type { Column, Table } from '../../dataset/table/table.ts';
import { unitInSi } from '../../dataset/table/units.ts';
import { type Requirement, testsAsked } from '../conditions/requirement.ts';
import { encodeTest } from './encoding.ts';
import { evaluateTest, type TestResult } from './evaluate.ts';

/**
 * Returns one result for each entry of `testsAsked`. `positions` has the table's column for each slot.
 * A result is null if its slot has no column, or if that column does not measure the requested quantity.
 * A table that was opened with a signal stops between two of its blocks.
 */
export async function evaluateTests(
  table: Table,
  requirement: Pick<Requirement, 'slots'>,
  positions: readonly (number | null)[],
): Promise<(TestResult | null)[]> {
  const results: (TestResult | null)[] = [];
  let read: { readonly position: number; readonly cells: Cells } | undefined;
  for (const { slot, unit, test } of testsAsked(requirement)) {
    const position = positions[slot] ?? -1;
    const column = table.columns[position];
    if (column === undefined || !measures(column, unit)) {
      results.push(null);
      continue;
    }
    if (read?.position !== position) read = { position, cells: await numberCells(() => table.integers(position), table.rows) };
    results.push(evaluateTest(encodeTest(test, unit, column), read.cells));
  }
  return results;
}

function measures(column: Column, unit: string): boolean {
  return column.kind === 'number' && unitInSi(column.unit).si === unitInSi(unit).si;
}

/** Returns the index of the first test that does not hold, or null if all hold. */
export function firstFailed(results: readonly (TestResult | null)[]): number | null {
  const index = results.findIndex((result) => result?.holds !== true);
  return index < 0 ? null : index;
}
