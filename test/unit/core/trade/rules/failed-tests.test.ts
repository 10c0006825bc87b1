import { expect, test } from 'vitest';
import type { Requirement } from '../../../../../core/proofs/conditions/requirement.ts';
import { failedTestReason, isFailedTest } from '../../../../../core/trade/rules/failed-tests.ts';

const slot = { kind: 'number' as const, unit: '', claims: [], tests: [{ test: 'flat', readings: 5 } as const] };
const requirement: Requirement = { version: 2, slots: ['heat', ''].map((asks) => ({ ...slot, asks })), keywords: [] };

test('names the column of a failed test, or gives its number if it has no name', () => {
  const reasons = [0, 1].map((index) => failedTestReason(requirement, index));
  expect(reasons).toEqual([expect.stringMatching(/ for column heat$/), expect.stringMatching(/ for column 2$/)]);
  expect(reasons.every(isFailedTest)).toBe(true);
});
