/** Tests that no reading is shown as a different number. */
import { expect, test } from 'vitest';
import { momentLabel } from '../../../renderer/ui/chart-times.ts';
import { formatComputed, formatNumber } from '../../../renderer/ui/format.ts';

test.each([
  [42_400_123, '42,400,123', '42.400.123'],
  [-1_000_000.125, '−1,000,000.125', '−1.000.000,125'],
  [7.8e-8, '0.000000078', '0,000000078'],
  [0.1 + 0.2, '0.3', '0,3'],
  [-0, '0', '0'],
  [1_700_000_000_000_001, '1,700,000,000,000,001', '1.700.000.000.000.001'],
])('the reading %d keeps its digits', (value, english, german) => {
  expect([formatNumber(value, 'en'), formatNumber(value, 'de')]).toEqual([english, german]);
});

test.each([
  [1_000_000.5, 0, '1,000,000.5'],
  [(100 - 32) / 1.8, 0, '≈ 37.778'],
  [42_400_123 + 1 / 3, 0, '≈ 42,400,123'],
  [1_000_000 + 1 / 3, 0.5, '≈ 1,000,000.333'],
  [42_400_000_123, 400, '42,400,000,123'],
  [1e-8 / 3, 0, '≈ 0.0000000033333'],
  [0, 1, '0'],
  [0.1 + 0.2 - 0.3, 1, '0'],
])('the computed value %d in a range of %d is marked if it is rounded', (value, spread, shown) => {
  expect(formatComputed(value, 'en', spread).replace('\u00a0', ' ')).toBe(shown);
});

test('readings within one second have different times', () => {
  expect(momentLabel(1_767_225_600.1, 'de-DE')).toMatch(/:00,100$/);
  expect(momentLabel(1_767_225_600, 'de-DE')).toMatch(/:00$/);
});
