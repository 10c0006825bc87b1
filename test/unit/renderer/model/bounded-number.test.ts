/** Tests how a number field reads its text. */
import { expect, test } from 'vitest';
import { readBounded } from '../../../../renderer/model/bounded-number.ts';

const gigabytes = { min: 0.001, max: 1e6, decimals: 3 };

test.each([
  ['2,5', '.', 2.5],
  ['1.5', ',', 1.5],
  ['68,719', ',', 68.719],
  ['0.001', ',', 0.001],
  ['2,', '.', 2],
] as const)('reads %s with the separator %s as %d', (typed, mark, value) => {
  expect(readBounded(typed, mark, gigabytes)).toEqual({ ok: true, value });
});

test.each([
  ['1,500', '.', 'ambiguous'],
  ['1.500', ',', 'ambiguous'],
  ['-5', '.', 'range'],
  ['1000001', '.', 'range'],
  ['1.2345', '.', 'decimals'],
  ['2 TB', '.', 'invalid'],
  ['', '.', 'empty'],
] as const)('refuses "%s" with the separator %s as %s', (typed, mark, problem) => {
  expect(readBounded(typed, mark, gigabytes)).toMatchObject({ ok: false, problem });
});

test('refuses a fraction where things are counted', () => {
  expect(readBounded('2,5', '.', { min: 1, max: 365 })).toMatchObject({ ok: false, problem: 'decimals' });
});
