/**
 * Compares the quality tests with a plain second implementation, on seeded random tables.
 * The product gets blocks of a random size, so every fault meets their borders. It gets times in nanoseconds, which exceed 2^53.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { healthyParts, type QualityTest } from '../../core/proofs/quality/tests.ts';
import { plainHealthy } from '../kit/tables/plain-healthy.ts';
import { type PlainResult, type PlainTable, plainResult } from '../kit/tables/plain-quality.ts';
import { randomCases, secondEditionCases, testNames } from '../kit/tables/quality-cases.ts';
import { testIntegers } from '../kit/tables/tested-column.ts';

const RUNS = 400;
const nanoseconds = (seconds: number | null) => (seconds === null ? null : (1_800_000_000n + BigInt(seconds)) * 10n ** 9n + 1n);

/** Returns the verdicts and the failed parts that it has seen. */
async function compare<Test extends QualityTest>(
  cases: fc.Arbitrary<{ readonly test: Test; readonly table: PlainTable }>,
  plain: (test: Test, table: PlainTable) => PlainResult,
): Promise<Set<unknown>> {
  const seen = new Set<unknown>();
  const agrees = fc.property(cases, fc.integer({ min: 1, max: 50 }), fc.nat(9), async (drawn, blockRows, cut) => {
    const { cells, gate, times, unit = '' } = drawn.table;
    const rows = { firstRow: 0, lastRow: cells.length - 1 };
    if (cut > 5 && cells.length > 2 * cut) Object.assign(rows, { firstRow: cut, lastRow: cells.length - cut });
    const part = <Cell>(column: readonly Cell[]) => column.slice(rows.firstRow, rows.lastRow + 1);
    const expected = plain(drawn.test, { cells: part(cells), gate: part(gate), times: times && part(times), unit });

    const around = { asked: unit, gate, times: times?.map(nanoseconds), timeDecimals: 9, blockRows, rows };
    const result = await testIntegers(drawn.test, cells, around);
    const faults = result.stretches.map(({ firstRow, lastRow }) => [firstRow - rows.firstRow, lastRow - rows.firstRow]);
    expect({ ...result, faults }).toMatchObject(expected);
    for (const verdict of [result.holds, ...(result.failedParts ?? [])]) seen.add(verdict);
  });
  await fc.assert(agrees, { seed: 130, numRuns: RUNS });
  return seen;
}

it.each(testNames)('%s agrees with the plain implementation, on a table and on a part of it', async (name) => {
  const parts = name === 'healthy' ? healthyParts.filter((part) => part !== 'dropout') : [];
  expect(await compare(randomCases(name), plainResult)).toEqual(new Set([true, false, ...parts]));
});

it('the second edition of healthy agrees with the plain implementation, on a table and on a part of it', async () => {
  expect(await compare(secondEditionCases, plainHealthy)).toEqual(new Set([true, false, ...healthyParts]));
});
