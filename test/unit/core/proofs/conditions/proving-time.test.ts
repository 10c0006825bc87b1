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
  expect(provingAsked({ slots })).toEqual({ rows: 200_000, seconds: provingSeconds(200_000, 2) });
  expect(provingAsked({ slots: slots.slice(2) })).toEqual({ rows: 1, seconds: provingSeconds(1, 1) });
});
