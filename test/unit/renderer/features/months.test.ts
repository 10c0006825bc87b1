/** The months of the chart on Home and Earnings. */
import { expect, test } from 'vitest';
import { monthsShown } from '../../../../renderer/features/earnings/months.ts';

const sums = [
  { period: '2026-02', wei: '5' },
  { period: '2025-12', wei: '20' },
  { period: '2025-01', wei: '80' },
  { period: '2025', wei: '100' },
];

test('shows the last twelve months, with months without trades and without the sums of years', () => {
  const months = monthsShown(sums, '2026-02');
  expect([months.length, months[0]?.month]).toEqual([12, '2025-03']);
  expect(months.slice(-3)).toEqual([
    { month: '2025-12', wei: 20n, share: 1 },
    { month: '2026-01', wei: 0n, share: 0 },
    { month: '2026-02', wei: 5n, share: 0.25 },
  ]);
});

test.each([
  ['2025-03', '2026-02'],
  ['2026', '2026-02'],
  ['2025-01', '2025-12'],
  ['2025', '2025-12'],
])('for %s, the chart ends with %s', (period, last) => {
  expect(monthsShown(sums, '2026-02', period).at(-1)?.month).toBe(last);
});
