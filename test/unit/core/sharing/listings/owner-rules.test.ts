/** Tests the owner's rules, and the formats that they read. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { linkOf, listingNameIn } from '../../../../../core/sharing/listings/link.ts';
import { ORDER_SECONDS_MAX, orderIn, orderMac } from '../../../../../core/sharing/listings/order.ts';
import {
  type Asking,
  answeredRequest,
  brokenRule,
  ownerLimits,
  type Promised,
  roomForOffers,
} from '../../../../../core/sharing/listings/owner-rules.ts';
import { quantityName } from '../../../../../core/sharing/listings/quantities.ts';
import { roundRange } from '../../../../../core/sharing/listings/suggestion.ts';

const hex = (byte: string, length = 32): Hex => `0x${byte.repeat(length)}`;
const [listing, secret, buyer] = [hex('aa'), hex('bb'), hex('cc', 20)];
const order = { listing, version: 1, mac: orderMac(secret, listing, buyer) };
const subscribed = { order: { ...order, subscription: { id: listing, first: 1, last: 2 } } };
const terms = { price: 50n, everyReading: true, requirementHash: 7n };
const request: Asking = { ...terms, requestId: hex('01'), buyer, order, atSeconds: 100, deadline: 200n, exclusiveUntil: 0n };
const promised: Promised = { ...terms, isFeed: false, secret, replacedAtSeconds: null, firstAskedAtSeconds: 10 };

test.each<[string | null, Partial<Asking>, Partial<Promised>]>([
  [null, {}, {}],
  [null, { price: 10n }, { price: 0n }],
  ['O1', { price: 51n }, {}],
  ['O1', { exclusiveUntil: 300n }, {}],
  ['O2', { requirementHash: 8n }, {}],
  ['O2', { everyReading: false }, {}],
  ['O2', {}, { isFeed: true }],
  ['O3', { buyer: hex('dd', 20) }, {}],
  ['O3', { order: { listing, version: 1 } }, {}],
  ['O6', {}, { replacedAtSeconds: 99 }],
  [null, subscribed, { isFeed: true, replacedAtSeconds: 99 }],
  ['O6', subscribed, { isFeed: true, replacedAtSeconds: 9 }],
  [null, { deadline: BigInt(100 + ORDER_SECONDS_MAX) }, {}],
  ['O7', { deadline: BigInt(101 + ORDER_SECONDS_MAX) }, {}],
])('finds the broken rule %s in case %#', (rule, asked, listed) => {
  expect(brokenRule({ ...request, ...asked }, { ...promised, ...listed })).toBe(rule);
});

test('answers no request after the newest was closed', () => {
  const [older, closed] = [{ deadline: 200n }, { deadline: 120n }];
  expect(answeredRequest([older, closed], 150n, () => true)).toBeUndefined();
  expect(answeredRequest([older, closed], 150n, (one) => one === older)).toBe(older);
});

test('limits the open offers of a buyer, and those that it leaves unsold', () => {
  expect([roomForOffers(0, false), roomForOffers(1, false), roomForOffers(1, true), roomForOffers(30, true)]).toEqual([1, 0, 23, 0]);
  expect([9, 10].map((unsold) => roomForOffers(0, false, ownerLimits, unsold))).toEqual([1, 0]);
});

test('reads links and orders, and nothing that only looks like one', () => {
  for (const name of [
    { listingId: listing, secret },
    { listingId: listing, secret: null },
  ])
    expect(listingNameIn(linkOf(name))).toEqual(name);
  expect(listingNameIn(linkOf({ listingId: listing, secret }).slice(0, -1))).toBeNull();
  expect(orderIn(JSON.stringify({ for: order }))).toEqual(order);
  for (const words of ['{}', '"for"', '{"for"', '{"for":{"listing":1}}']) expect(orderIn(words)).toBeNull();
});

test.each([
  ['18.3', '24.9', '18', '25'],
  ['183', '412', '100', '500'],
  ['-0.27', '0.031', '-0.3', '0.1'],
  ['21.37', '21.37', '20', '30'],
  ['0', '0', '0', '0'],
])('widens %s to %s into round numbers', (least, greatest, low, high) => {
  expect(roundRange(least, greatest)).toEqual({ low, high });
});

test('names the quantity of a unit', () => {
  expect(['Cel', 'bar', 'kW.h', 'L/min', '%', ''].map(quantityName)).toEqual(['temperature', 'pressure', 'energy', 'flow', '%', null]);
});
