/** Tests the estimate of the time for proving every reading. */
import { expect, test } from 'vitest';
import { provingAsked, provingSeconds } from '../../../../../core/proofs/conditions/proving-time.ts';

test('counts the number and time columns of a request, with the most rows that a column needs', () => {
  const values = (atLeast: string) => [{ fact: 'values', atLeast }];
  const slots = [
    { asks: 'level', kind: 'number' as const, unit: '', claims: values('200000') },
    { asks: 'state', kind: 'text' as const, claims: values('10') },
    { asks: 'time', kind: 'time' as const, claims: [] },
  ];
  expect(provingAsked({ slots })).toEqual({ rows: 200_000, seconds: provingSeconds(200_000, { columns: 2, tests: 0 }) });
  expect(provingAsked({ slots: slots.slice(2) })).toEqual({ rows: 1, seconds: provingSeconds(1, { columns: 1, tests: 0 }) });
});

test('adds a proof for each quality test and each 1,008 rows', () => {
  const tests = [{ test: 'flat', readings: 60 } as const, { test: 'deviation', atLeast: '2' } as const];
  const slot = { asks: 'level', kind: 'number' as const, unit: '', claims: [{ fact: 'values', atLeast: '2017' }], tests };
  expect(provingAsked({ slots: [slot] }).seconds).toBe((3 + 2 * 3 * 2.5) / 2);
});
