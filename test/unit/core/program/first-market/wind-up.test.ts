/** Tests the choices that test/integration/released/upgrade.test.ts cannot reach with the trades in its archive. */
import { expect, test } from 'vitest';
import { endingOf } from '../../../../../core/program/first-market/wind-up.ts';

test.each([
  ['open', 'buyer', undefined],
  ['accepted', 'buyer-with-data', { method: 'refund', after: 9n }],
  ['delivered', 'buyer-with-data', { method: 'confirm', after: null }],
  ['delivered', 'buyer', undefined],
  ['delivered', 'owner', { method: 'claim', after: 9n }],
  ['ended', 'buyer-with-data', undefined],
] as const)('an offer that is %s ends for the %s with %o', (state, party, ending) => {
  expect(endingOf({ state, dueAt: 9n, wasReportedMissing: false }, party)).toEqual(ending);
});

test('a buyer without the data confirms a delivered offer only to get its own deposit back', () => {
  expect(endingOf({ state: 'delivered', dueAt: 9n, wasReportedMissing: true }, 'buyer')).toEqual({ method: 'confirm', after: null });
});
