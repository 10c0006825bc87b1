/** Checks the virtual clock of `npm run bench -- consensus-simulated` against cases that can be calculated by hand. */
import { expect, test } from 'vitest';
import { type Setting, simulateCluster } from '../../bench/simulated-cluster.ts';

const pbft = [1, 1, 1, 1];
const free = { signature: 0, verification: 0, envelope: 0, kilobyte: 0 };
const ownCore = (validator: number) => validator;

test('PBFT needs three delays for a block if work is free', () => {
  const { blocksPerSecond, finalMs } = simulateCluster(pbft, { costs: free, coreOf: ownCore, delayMs: () => 10 }, 3);
  expect(finalMs).toBe(30);
  expect(blocksPerSecond).toBeCloseTo(1_000 / 30);
});

test('validators sign in parallel on their own cores, and in turn on a shared one', () => {
  const blockMs = (coreOf: Setting['coreOf']) =>
    1_000 / simulateCluster(pbft, { costs: { ...free, signature: 1 }, coreOf, delayMs: () => 0 }, 3).blocksPerSecond;
  // In sequence: the proposal, the primary's PREPARE, another PREPARE, and a COMMIT.
  expect(blockMs(ownCore)).toBeCloseTo(4);
  // The proposal, and two votes of each validator.
  expect(blockMs(() => 0)).toBeCloseTo(9);
});
