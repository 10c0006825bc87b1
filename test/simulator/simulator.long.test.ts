/** Further seeds of the simulator, after the sample in simulator.test.ts. */
import { expect, test } from 'vitest';
import { violationsOf } from './seed-range.ts';

/** Split into parts, so a failure names its range of seeds. */
const parts = 8;
const seedsPerPart = 250;

test.each(Array.from({ length: parts }, (_, part) => 1 + part * seedsPerPart))(
  `keeps all invariants in ${seedsPerPart} seeds from %i`,
  (from) => {
    const seeds = Array.from({ length: seedsPerPart }, (_, index) => from + index);
    expect(violationsOf(seeds, () => undefined)).toEqual([]);
  },
);
