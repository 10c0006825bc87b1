/** Runs the consensus simulator with 200 seeds. Before a release, run `npm run simulate -- --seeds 2000`. */
import { expect, test } from 'vitest';
import { regroupingOf } from './regrouping.ts';
import { runSeed } from './run.ts';
import { violationsOf } from './seed-range.ts';

/** The seeds are divided into parts. Each part is a separate test, so the name of a failing test shows the range of seeds. */
const parts = 4;
const seedsPerPart = 50;

test.each(Array.from({ length: parts }, (_, part) => 1 + part * seedsPerPart))(
  `keeps all invariants for ${seedsPerPart} seeds, starting at seed %i`,
  (from) => {
    const seeds = Array.from({ length: seedsPerPart }, (_, index) => from + index);
    expect(violationsOf(seeds, () => undefined)).toEqual([]);
  },
);

test('keeps all invariants for 200 seeds in which the groups change', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const changes = regroupingOf(seed);
    const outcome = runSeed(seed, undefined, changes);
    expect(outcome, `--seed ${seed} --regroup`).toMatchObject({ violation: null, coverage: { epochs: changes.orders?.length } });
  }
});
