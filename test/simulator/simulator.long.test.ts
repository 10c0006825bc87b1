/** Runs the consensus simulator while groups join and leave. simulator.test.ts runs the same seeds with fixed groups. */
import { expect, test } from 'vitest';
import { regroupingOf } from './regrouping.ts';
import { runSeed } from './run.ts';

test('keeps all invariants for 200 seeds in which the groups change', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const changes = regroupingOf(seed);
    const outcome = runSeed(seed, undefined, changes);
    expect(outcome, `--seed ${seed} --regroup`).toMatchObject({ violation: null, coverage: { epochs: changes.orders?.length } });
  }
});
