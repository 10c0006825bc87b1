/** Fixes the verdicts of the quality tests on both sides of each limit. Refunds depend on them, so never change a vector. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { TestResult } from '../../core/proofs/quality/evaluate.ts';
import type { QualityTest } from '../../core/proofs/quality/tests.ts';
import { cellsOf, type Piece } from '../kit/tables/quality-cases.ts';
import { type Integers, testIntegers } from '../kit/tables/tested-column.ts';

interface Vectors {
  readonly tests: { test: QualityTest; cells: Integers; times?: Integers; gate?: Integers; holds: boolean; faults: number[][] }[];
  readonly healthy: { name: string; test: QualityTest; pieces: Piece[]; failedParts: string[]; faults: number[][] }[];
  readonly healthy2: { name: string; unit: string; pieces: Piece[]; times?: Piece[]; failedParts: string[] }[];
}

const vectors = JSON.parse(readFileSync(new URL('quality-verdicts.json', import.meta.url), 'utf8')) as Vectors;
const faultsOf = ({ stretches }: TestResult) => stretches.map(({ firstRow, lastRow }) => [firstRow, lastRow]);

it.each(vectors.tests)('$test is $holds for $cells', async ({ test, cells, times, gate, holds, faults }) => {
  const result = await testIntegers(test, cells, { times, gate });
  expect([result.holds, faultsOf(result)]).toEqual([holds, faults]);
});

it.each(vectors.healthy)('healthy finds $failedParts in $name', async ({ test, pieces, failedParts, faults }) => {
  const result = await testIntegers(test, cellsOf(pieces));
  expect([result.holds, result.failedParts, faultsOf(result)]).toEqual([failedParts.length === 0, failedParts, faults]);
});

it.each(vectors.healthy2)('the second edition finds $failedParts in $name', async ({ unit, pieces, times, failedParts }) => {
  const result = await testIntegers({ test: 'healthy', edition: 2 }, cellsOf(pieces), { asked: unit, times: times && cellsOf(times) });
  expect([result.holds, result.failedParts]).toEqual([failedParts.length === 0, failedParts]);
});

it.each([1, 7, 1000])('the second edition notices one nanosecond in 1,000 days, in blocks of %i rows', async (blockRows) => {
  const day = 86_400n * 10n ** 9n;
  const cells = cellsOf([{ rows: 902, from: 5000, cycle: [0, 1, 500, 1000, 300] }]);
  const failedParts = async (extra: bigint) => {
    const times = cells.map((_, row) => BigInt(row) * day + (row > 450 ? 99n * day + extra : 0n));
    return (await testIntegers({ test: 'healthy', edition: 2 }, cells, { times, timeDecimals: 9, blockRows })).failedParts;
  };
  expect([await failedParts(0n), await failedParts(1n)]).toEqual([[], ['gone']]);
});

it.each([
  [1_000_000, true],
  [1_000_001, false],
])('a stuck test without an effective limit, on %i equal readings, is %s', async (rows, holds) => {
  expect((await testIntegers({ test: 'stuck', readings: 2_000_000 }, new Array(rows).fill(7), { gate: [] })).holds).toBe(holds);
});
