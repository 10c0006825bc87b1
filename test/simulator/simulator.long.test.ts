/** Runs 2,000 seeds of the consensus simulator. simulator.test.ts runs a smaller sample. */
import { expect, test } from 'vitest';
import { violationsOf } from './seed-range.ts';

/** The seeds are split into parts, so a failing test shows the range of seeds. */
const parts = 8;
const seedsPerPart = 250;

test.each(Array.from({ length: parts }, (_, part) => 1 + part * seedsPerPart))(
  `keeps all invariants in ${seedsPerPart} seeds from %i`,
  (from) => {
    const seeds = Array.from({ length: seedsPerPart }, (_, index) => from + index);
    expect(violationsOf(seeds, () => undefined)).toEqual([]);
  },
);
