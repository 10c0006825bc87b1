/**
 * Compares the quality tests with Sandia's Pecos, on seeded random columns and on the real sample.
 * Pecos gets decimal numbers, and reports the readings that fail. It has no test of the deviation, so pandas computes that.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { QualityTest } from '../../core/proofs/quality/tests.ts';
import { pythonWith } from '../kit/runner/python.ts';
import { testIntegers } from '../kit/tables/tested-column.ts';
import { projectRoot } from '../tidy/project.ts';

interface Case {
  /** Decimal numbers. Null stands for an empty cell. */
  readonly cells: readonly (string | null)[];
  readonly decimals: number;
  readonly tests: readonly QualityTest[];
}

const script = `
import json, math, sys
from fractions import Fraction
import pandas as pd
import pecos

def check(frame, method, bound, **options):
    monitor = pecos.monitoring.PerformanceMonitoring()
    monitor.add_dataframe(frame)
    getattr(monitor, method)(bound, **options)
    return int(monitor.test_results["Timesteps"].sum())

def verdict(frame, test):
    if test["test"] == "flat":
        # Pecos fails a step below its bound, and we fail a step that equals the tolerance too.
        bound = math.nextafter(float(test.get("tolerance", 0)), math.inf)
        return check(frame, "check_increment", [bound, None], min_failures=test["readings"]) == 0
    if test["test"] == "jumps":
        return check(frame, "check_increment", [None, float(test["above"])]) <= test["atMost"]
    if test["test"] == "deviation":
        return bool(float(test.get("atLeast", 0)) <= frame["x"].std(ddof=0) <= float(test.get("atMost", "inf")))
    lower = math.nextafter(float(test["above"]), math.inf) if "above" in test else float(test.get("from", "-inf"))
    upper = math.nextafter(float(test["below"]), -math.inf) if "below" in test else float(test.get("to", "inf"))
    inside = len(frame) - check(frame, "check_range", [lower, upper])
    amount = lambda text: Fraction(text[:-1]) * len(frame) / 100 if text.endswith("%") else int(text)
    if "atLeast" in test:
        return inside >= amount(test["atLeast"])
    return inside > amount(test["moreThan"]) if "moreThan" in test else inside <= amount(test["atMost"])

def verdicts(case):
    values = [float(cell) for cell in case["cells"] if cell is not None]
    frame = pd.DataFrame({"x": values}, index=pd.date_range("2026-01-01", periods=len(values), freq="min"))
    return [verdict(frame, test) for test in case["tests"]]

json.dump([verdicts(case) for case in json.load(sys.stdin)], sys.stdout)
`;

/** Returns our verdicts, after checking that Pecos gives the same. */
async function agreedVerdicts(cases: readonly Case[]): Promise<boolean[][]> {
  const output = execFileSync(await pythonWith('pecos'), ['-c', script], { input: JSON.stringify(cases), encoding: 'utf8' });
  const theirs = JSON.parse(output) as boolean[][];
  const ours: boolean[][] = [];
  for (const [index, { cells, decimals, tests }] of cases.entries()) {
    const integers = cells.map((cell) => (cell === null ? null : Math.round(Number(cell) * 10 ** decimals)));
    const results = await Promise.all(tests.map((test) => testIntegers(test, integers, { decimals })));
    ours.push(results.map(({ holds }) => holds));
    expect(ours[index], JSON.stringify({ tests, cells: cells.slice(0, 200) })).toEqual(theirs[index]);
  }
  return ours;
}

/** Quarters are exact as floating-point numbers, so a reading that equals a bound does so in Pecos too. */
const quarters = (min: number, max: number) => fc.integer({ min, max }).map((count) => (count / 4).toFixed(2));
const amount = fc.oneof(
  fc.integer({ min: 0, max: 40 }).map(String),
  fc.integer({ min: 0, max: 20 }).map((twentieths) => `${5 * twentieths}%`),
);
const oneOf = (names: readonly string[], value: fc.Arbitrary<string>) =>
  fc.tuple(fc.constantFrom(...names), value).map(([name, text]) => ({ [name]: text }));

const randomCase: fc.Arbitrary<Case> = fc
  .record({
    runs: fc.array(fc.tuple(fc.option(quarters(-20, 20)), fc.integer({ min: 1, max: 6 })), { minLength: 3, maxLength: 30 }),
    flat: fc.record({ test: fc.constant('flat' as const), readings: fc.integer({ min: 1, max: 12 }), tolerance: quarters(0, 4) }),
    jumps: fc.record({ test: fc.constant('jumps' as const), atMost: fc.integer({ min: 0, max: 5 }), above: quarters(0, 30) }),
    range: fc.tuple(
      oneOf(['from', 'above'], quarters(-20, 0)),
      oneOf(['to', 'below'], quarters(1, 20)),
      oneOf(['atLeast', 'moreThan', 'atMost'], amount),
    ),
    // A floating-point deviation cannot decide a tie, so these bounds have digits that make one unlikely.
    deviation: oneOf(
      ['atLeast', 'atMost'],
      quarters(4, 20).map((text) => `${text}037`),
    ),
  })
  .map(({ runs, flat, jumps, range, deviation }) => ({
    cells: ['0.00', ...runs.flatMap(([cell, length]) => Array.from({ length }, () => cell))],
    decimals: 2,
    tests: [flat, jumps, Object.assign({ test: 'range' as const }, ...range), { test: 'deviation', ...deviation }],
  }));

it('agrees with Pecos on 500 random columns, each with all four tests', async () => {
  const verdicts = await agreedVerdicts(await fc.sample(randomCase, { seed: 1, numRuns: 500 }));
  for (const test of [0, 1, 2, 3]) {
    const passed = verdicts.filter((row) => row[test]).length;
    expect(passed).toBeGreaterThan(100);
    expect(passed).toBeLessThan(400);
  }
});

it('agrees with Pecos on the real sample, on both sides of each limit', async () => {
  const lines = readFileSync(join(projectRoot, 'resources/sample/machine-temperature.csv'), 'utf8').trim().split('\n');
  const cells = lines.slice(1).map((line) => line.trim().split(',')[1] as string);
  const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
  const families: QualityTest[][] = [
    upTo(30).map((readings) => ({ test: 'flat', readings, tolerance: '0.5' })),
    upTo(30).map((atMost) => ({ test: 'jumps', atMost, above: '10' })),
    upTo(30).map((step) => ({ test: 'range', from: '40', to: '105', atLeast: `${(97 + step / 10).toFixed(1)}%` })),
    upTo(30).map((step) => ({ test: 'range', above: '107', atLeast: String(step) })),
    upTo(30).map((step) => ({ test: 'deviation', atLeast: (12 + step / 10).toFixed(1) })),
  ];
  for (const family of await agreedVerdicts(families.map((tests) => ({ cells, decimals: 7, tests }))))
    expect(new Set(family)).toEqual(new Set([true, false]));
});
