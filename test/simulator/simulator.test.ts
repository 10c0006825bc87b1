/** Runs the simulator with a sample of seeds. All invariants must hold, every kind of event must occur, and runs must be repeatable. */
import { describe, expect, test } from 'vitest';
import { addCoverage, coverageNames, noCoverage } from './coverage.ts';
import { ed25519Keys } from './keys.ts';
import { runSeed } from './run.ts';
import { violationsOf } from './seed-range.ts';

describe('seeds', () => {
  // Seed 251 is added because it produces a rare case: primaries leave a transaction out of many blocks.
  const seeds = [...Array.from({ length: 200 }, (_, index) => 1 + index), 251];

  test('keep all invariants and cover every fault and protocol step', { timeout: 600_000 }, () => {
    const total = noCoverage();
    expect(violationsOf(seeds, (coverage) => addCoverage(total, coverage))).toEqual([]);
    expect(coverageNames.filter((name) => total[name] === 0)).toEqual([]);
  });
});

describe('replay', () => {
  test('the same seed gives the same run, with or without tracing', () => {
    const lines: string[] = [];
    const first = runSeed(11, (line) => lines.push(line));
    const second = runSeed(11);
    expect(lines.length).toBeGreaterThan(50);
    expect(second).toEqual(first);
    expect(runSeed(12).traceHash).not.toBe(first.traceHash);
  });

  test.each([3, 7])('seed %i has the same trace with real and simulated signatures', (seed) => {
    const real = runSeed(seed, undefined, { keys: ed25519Keys });
    expect(real.violation).toBeNull();
    expect(real.coverage.ed25519Seeds).toBe(1);
    expect(real.traceHash).toBe(runSeed(seed).traceHash);
  });
});
