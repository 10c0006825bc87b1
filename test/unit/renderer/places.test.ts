/** Tests the route to the screen of each dataset, request and offer. */
import { expect, test } from 'vitest';
import { routeOf } from '../../../renderer/app/item-routes.ts';

test.each([
  ['dataset', 'owner', '/datasets/7'],
  ['requirement', 'owner', '/open-requirements/7'],
  ['requirement', 'consumer', '/requirements/7'],
  ['offer', 'owner', '/grants/7'],
  // Only purchased data appears under /received. A buyer therefore finds incoming offers under /requirements.
  ['offer', 'consumer', '/requirements/offers/7'],
  ['received', 'consumer', '/received/7'],
  ['listing', 'consumer', '/catalogue/7'],
  ['listing', 'owner', '/feeds/listing/7'],
  ['source', 'owner', '/feeds/sources/7'],
  ['feed', 'owner', '/feeds/feed/7'],
  ['subscription', 'consumer', '/subscriptions/7'],
] as const)('the %s screen for the %s is at %s', (kind, side, route) => {
  expect(routeOf({ kind, id: '7', side })).toBe(route);
});
