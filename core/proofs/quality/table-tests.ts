/** Evaluates the quality tests of a request on the columns of a table. The owner, the buyer and the judge share this code. */
import type { Column, Table } from '../../dataset/table/table.ts';
import { unitInSi } from '../../dataset/table/units.ts';
import { type Requirement, testsAsked } from '../conditions/requirement.ts';
import { type ColumnTest, type TestedColumn, type TestResult, testColumn } from './evaluate.ts';
import { HEALTHY_PASSES } from './healthy.ts';
import { needsTimes, type QualityTest } from './tests.ts';

/**
 * Returns one result for each entry of `testsAsked`. `positions` has the table's column for each slot.
 * A result is null if its slot or that of its `while` has no column, or if that column does not measure the requested quantity.
 * A table that was opened with a signal stops between two of its blocks.
 */
export async function evaluateTests(
  table: Table,
  requirement: Pick<Requirement, 'slots'>,
  positions: readonly (number | null)[],
): Promise<(TestResult | null)[]> {
  return Array.fromAsync(columnTests(table, requirement, positions), async (asked) => asked && testColumn(table, asked));
}

/** Finds the table's columns for each entry of `testsAsked`. */
export function columnTests(
  table: Table,
  requirement: Pick<Requirement, 'slots'>,
  positions: readonly (number | null)[],
): (ColumnTest | null)[] {
  const columnFor = (index: number): TestedColumn | null => {
    const slot = requirement.slots[index];
    const position = positions[index] ?? -1;
    const column = table.columns[position];
    return slot?.kind === 'number' && column !== undefined && measures(column, slot.unit) ? { position, unit: slot.unit } : null;
  };
  return testsAsked(requirement).map(({ slot, test }) => {
    const tested = columnFor(slot);
    if (tested === null || test.while === undefined) return tested && { ...tested, test };
    const gate = columnFor(test.while.slot);
    return gate && { ...tested, test, gate };
  });
}

/** Returns how many cells the evaluation of a test reads, in a table with this many rows. */
export function cellsRead(test: QualityTest, rows: number): number {
  const columns = 1 + Number(needsTimes(test)) + Number(test.while !== undefined);
  return rows * columns * (test.test === 'healthy' ? HEALTHY_PASSES : 1);
}

function measures(column: Column, unit: string): boolean {
  return column.kind === 'number' && unitInSi(column.unit).si === unitInSi(unit).si;
}

/** Returns the index of the first test that does not hold, or null if all hold. */
export function firstFailed(results: readonly (TestResult | null)[]): number | null {
  const index = results.findIndex((result) => result?.holds !== true);
  return index < 0 ? null : index;
}
