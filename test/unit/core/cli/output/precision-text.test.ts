/** Tests how commands describe a column's precision. */
import { expect, test } from 'vitest';
import { describePrecision } from '../../../../../core/cli/output/precision-text.ts';

test.each([
  ['0.0000001', false, 'with 7 decimal places'],
  ['0.1', true, 'ROUNDED to 1 decimal place'],
  ['1', false, 'in whole numbers'],
  ['100', true, 'ROUNDED to multiples of 100'],
])('describes a step of %s', (step, isRounded, words) => {
  expect(describePrecision(step, isRounded)).toBe(words);
});
