/** Tests how the command line prints times. */
import { expect, test } from 'vitest';
import { formatSeconds } from '../../../../core/cli/output.ts';

test('if a time is too far in the future, formatSeconds prints the last day that a Date can represent', () => {
  expect(formatSeconds(1_800_000_000n)).toBe('2027-01-15 08:00 UTC');
  expect(formatSeconds(2n ** 64n - 1n)).toBe(formatSeconds(8_640_000_000_000n));
});
