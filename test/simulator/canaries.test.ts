/** Checks that the simulator catches each canary (a deliberately broken consensus variant) within that canary's limit of seeds. */
import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { makeBrokenCopy } from './broken-copy.ts';
import { canaries } from './canaries.ts';
import { quickSeedsMax, violationIn } from './canary-run.ts';

test('has at least twelve canaries with unique names', () => {
  expect(canaries.length).toBeGreaterThanOrEqual(12);
  expect(new Set(canaries.map(({ name }) => name)).size).toBe(canaries.length);
});

test("every canary's edits can be applied to the sources", () => {
  for (const { edits } of canaries) rmSync(makeBrokenCopy(edits), { recursive: true });
});

test.each(canaries.filter(({ seedsMax }) => seedsMax <= quickSeedsMax))('catches: $name', { timeout: 600_000 }, (canary) => {
  expect(violationIn(canary)).toMatch(canary.caughtAs);
});
