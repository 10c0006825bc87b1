/**
 * Plays subscriptions at random against the real rules of buyers and owners. Without any one rule, an invariant must break.
 * The games have cheats, frozen sensors, new versions, crashes, backups and two computers. They only model B9, and never leave out B12, B14 or O10.
 */
import { expect, test } from 'vitest';
import { requestRules } from '../../core/features/listings/rules/owner-rules.ts';
import { purchaseRules } from '../../core/features/subscriptions/rules/buyer-rules.ts';
import { play } from './subscriptions/game.ts';
import { type Invariant, invariants } from './subscriptions/scene.ts';

const seeds = (count: number) => Array.from({ length: count }, (_, index) => index + 1);

/** B9, B10, O4, O5, O9, O11 and the last three are no entries of a table of rules. The players leave them out themselves. */
const needed: readonly [rule: string, invariant: Invariant][] = [
  ['B1', 'outside'],
  ['B2', 'outside'],
  ['B3', 'twice'],
  ['B4', 'outside'],
  ['B5', 'outside'],
  ['B6', 'budget'],
  ['B7', 'locked'],
  ['B8', 'outside'],
  ['B9', 'twice'],
  ['B9', 'budget'],
  ['B10', 'twice'],
  ['B11', 'outside'],
  ['B13', 'stopped'],
  ['B15', 'version'],
  ['B16', 'late'],
  ['O1', 'deposits'],
  ['O2', 'leak'],
  ['O3', 'leak'],
  ['O4', 'deposits'],
  ['O5', 'stuck'],
  ['O6', 'leak'],
  ['O7', 'pinned'],
  ['O9', 'unprovable'],
  ['O11', 'stuck'],
  ['B11', 'frozen'],
  ["the subscriber's tests", 'frozen'],
  ["the judges' tests", 'frozen'],
  ['withholding', 'faulty'],
];

test('no invariant breaks with all rules', { timeout: 120_000 }, () => {
  const games = seeds(200).map((seed) => ({ seed, ...play(seed) }));
  expect(games.filter(({ broken }) => broken.length > 0)).toEqual([]);
  expect(games.reduce((sum, { paid }) => sum + paid, 0)).toBeGreaterThan(500);
});

test.for(needed.map(([rule, invariant]) => [rule, invariants[invariant], invariant] as const))(
  'without %s, %s',
  { timeout: 120_000 },
  ([rule, , invariant]) => {
    expect(seeds(3000).some((seed) => play(seed, rule).broken.includes(invariant))).toBe(true);
  },
);

test('each rule in a table is left out once', () => {
  expect(needed.map(([rule]) => rule)).toEqual(expect.arrayContaining(Object.keys({ ...purchaseRules, ...requestRules })));
});
