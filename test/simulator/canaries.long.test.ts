/** Runs the canaries (deliberately broken consensus variants) that need many seeds. canaries.test.ts runs the others. */
import { expect, test } from 'vitest';
import { canaries } from './canaries.ts';
import { quickSeedsMax, violationIn } from './canary-run.ts';

test.each(canaries.filter(({ seedsMax }) => seedsMax > quickSeedsMax))('catches: $name', (canary) => {
  expect(violationIn(canary)).toMatch(canary.caughtAs);
});
