/** Which earlier offers of a dataset block a new one. */
import { expect, test } from 'vitest';
import { exclusiveConflict } from '../../../../../core/sharing/trade/exclusivity.ts';

test.each([
  ['was never offered', {}, null, null],
  ['has an open offer', { running: 1 }, null, 'offered'],
  ['is in the last second of an exclusive sale', { sold: true, exclusiveUntil: 100n }, 'reserved', 'reserved'],
  ['is past an exclusive sale', { sold: true, exclusiveUntil: 99n }, null, 'sold'],
])('judges a dataset that %s', (_, change, ordinary, exclusive) => {
  const use = { running: 0, sold: false, exclusiveUntil: 0n, ...change };
  expect([0n, 500n].map((exclusiveUntil) => exclusiveConflict(use, { exclusiveUntil }, 100n))).toEqual([ordinary, exclusive]);
});
