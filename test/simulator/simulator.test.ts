/** Runs the simulator with a sample of seeds. All invariants must hold, every kind of event must occur, and runs must be repeatable. */
import { describe, expect, test } from 'vitest';
import { addCoverage, coverageNames, noCoverage } from './coverage.ts';
import { ed25519Keys, quickKeys } from './keys.ts';
import { runSeed } from './run.ts';
import { violationsOf } from './seed-range.ts';
import { World } from './world.ts';

describe('seeds', () => {
  const seeds = Array.from({ length: 200 }, (_, index) => 1 + index);

  test('keep all invariants and cover every fault and protocol step', { timeout: 600_000 }, () => {
    const total = noCoverage();
    expect(violationsOf(seeds, (coverage) => addCoverage(total, coverage))).toEqual([]);
    // Few seeds leave a transaction out of many blocks, so the next test does that.
    expect(coverageNames.filter((name) => total[name] === 0 && name !== 'leftOut')).toEqual([]);
  });
});

test('a transaction becomes final although the primary makes block after block without it', () => {
  const nobody = { byzantine: [], twins: [], idleLeaders: [], selfishLeaders: [] };
  const world = new World({ seed: 1, groups: 4, members: 3, ...nobody, spares: 0, keys: quickKeys });
  for (const node of world.nodes.slice(0, 3)) node.censors = (transaction) => 'account' in transaction && transaction.account === 0;
  world.submit(0);
  while (world.now < 600) {
    if (world.now % 5 === 0) world.submit(1);
    world.turn();
  }
  expect(world.coverage.leftOut).toBeGreaterThan(0);
  expect(world.nodes.every(({ ledger }) => ledger.isSettled({ account: 0, nonce: 0 }))).toBe(true);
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
