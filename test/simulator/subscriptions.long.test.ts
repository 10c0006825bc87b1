/** Plays more games than subscriptions.test.ts. */
import { expect, test } from 'vitest';
import { play } from './subscriptions/game.ts';

test('no invariant breaks in 10,000 subscriptions', { timeout: 1_800_000 }, () => {
  const seeds = Array.from({ length: 10_000 }, (_, index) => index + 1);
  expect(seeds.map((seed) => ({ seed, ...play(seed) })).filter(({ broken }) => broken.length > 0)).toEqual([]);
});
