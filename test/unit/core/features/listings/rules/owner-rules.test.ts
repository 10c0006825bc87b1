/** Tests the owner's rules, and the formats that they read. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { quantityName } from '../../../../../../core/dataset/units/quantity-names.ts';
import { columnsHash } from '../../../../../../core/features/listings/rules/delivery.ts';
import { linkOf, listingNameIn } from '../../../../../../core/features/listings/rules/link.ts';
import { type Listing, listingIn } from '../../../../../../core/features/listings/rules/listing.ts';
import { hasPaidFor, ORDER_SECONDS_MAX, orderIn, orderMac } from '../../../../../../core/features/listings/rules/order.ts';
import {
  answeredRequest,
  brokenRule,
  countedOffers,
  displacedOffers,
  firstAskedAt,
  type ListingRequest,
  ownerLimits,
  type Promised,
  promisedColumns,
  roomForOffers,
  roomForShare,
  type WaitingBuyer,
} from '../../../../../../core/features/listings/rules/owner-rules.ts';
import { roundRange } from '../../../../../../core/features/listings/rules/suggestion.ts';

const hex = (byte: string, length = 32): Hex => `0x${byte.repeat(length)}`;
const listing = hex('aa');
const secret = hex('bb');
const buyer = hex('cc', 20);
const order = { listing, version: 1, mac: orderMac(secret, listing, buyer) };
const subscribed = { order: { ...order, subscription: { id: listing, first: 1, last: 2 } } };
const terms = { price: 50n, everyReading: true, requirementHash: 7n };
const tested = { requirementHash: 9n, slots: ['listed'] };
const request: ListingRequest = {
  ...terms,
  requestId: hex('01'),
  buyer,
  order,
  testedSlots: null,
  atSeconds: 100,
  deadline: 200n,
  exclusiveUntil: 0n,
};
const promised: Promised = { ...terms, isFeed: false, secret, replacedAtSeconds: null, firstAskedAtSeconds: 10 };

test.each<[string | null, Partial<ListingRequest>, Partial<Promised>]>([
  [null, {}, {}],
  [null, { price: 10n }, { price: 0n }],
  ['O1', { price: 51n }, {}],
  ['O1', { exclusiveUntil: 300n }, {}],
  ['O2', { requirementHash: 8n }, {}],
  ['O2', { testedSlots: 'listed' }, {}],
  [null, {}, { tested }],
  [null, { testedSlots: 'listed', requirementHash: 9n }, { tested }],
  ['O2', { testedSlots: 'listed' }, { tested }],
  ['O2', { testedSlots: 'other', requirementHash: 9n }, { tested }],
  ['O2', { requirementHash: 9n }, { tested }],
  ['O2', { everyReading: false }, {}],
  ['O2', {}, { isFeed: true }],
  ['O3', { buyer: hex('dd', 20) }, {}],
  ['O3', { order: { listing, version: 1 } }, {}],
  ['O6', {}, { replacedAtSeconds: 99, firstAskedAtSeconds: 100 }],
  [null, subscribed, { isFeed: true, replacedAtSeconds: 99 }],
  ['O6', subscribed, { isFeed: true, replacedAtSeconds: 9 }],
  [null, { deadline: BigInt(100 + ORDER_SECONDS_MAX) }, {}],
  ['O7', { deadline: BigInt(101 + ORDER_SECONDS_MAX) }, {}],
])('reports the rule that a request breaks (rule %s, case %#)', (rule, asked, listed) => {
  expect(brokenRule({ ...request, ...asked }, { ...promised, ...listed })).toBe(rule);
});

test('answers no request after the newest was closed', () => {
  const older = { deadline: 200n };
  const closed = { deadline: 120n };
  expect(answeredRequest([older, closed], 150n, () => true)).toBeUndefined();
  expect(answeredRequest([older, closed], 150n, (one) => one === older)).toBe(older);
});

test("limits a buyer's open offers, and the number of offers that the buyer may leave unbought", () => {
  expect([roomForOffers(0, false), roomForOffers(1, false), roomForOffers(1, true), roomForOffers(30, true)]).toEqual([1, 0, 23, 0]);
  expect([9, 10].map((unsold) => roomForOffers(0, false, ownerLimits, unsold))).toEqual([1, 0]);
});

test('a paying buyer with a stalled subscription can still get one offer for each of its other feeds', () => {
  const room = (ofFeed: number, hasPaid: boolean) => roomForOffers(countedOffers(30, ofFeed), hasPaid);
  expect([room(0, true), room(1, true), room(0, false)]).toEqual([1, 0, 0]);
});

test('a share may have one open offer, and none after ten of its offers have ended unsold', () => {
  expect([roomForShare(0, 0), roomForShare(1, 0), roomForShare(0, 9), roomForShare(0, 10)]).toEqual([1, 0, 1, 0]);
});

const time = { kind: 'time', title: 'time', unit: 's' } as const;
const column = (title: string) => ({ kind: 'number', title, unit: '' }) as const;
const columns = [time, column('humidity'), column('heat [K]')];
const feed: Listing = {
  listingId: listing,
  version: 1,
  sinceSeconds: 0,
  ended: false,
  title: 'Oven',
  description: '',
  keywords: [],
  terms: null,
  columns,
  moreColumns: 0,
  rows: 9,
  period: null,
  datasetId: null,
  price: '50',
  admits: 'all',
  everyReading: true,
  preview: null,
  conditions: { version: 2, slots: [{ asks: 'heat', kind: 'number', unit: '', claims: [] }], keywords: [] },
  feed: { cadence: { periodSeconds: 3600, zone: null, every: null }, firstPeriod: 0, columns: columnsHash(columns) },
};

test('refuses a listing whose conditions have quality tests', () => {
  const slots = [{ ...feed.conditions.slots[0], tests: [{ test: 'flat', readings: 5 }] }];
  expect(listingIn(JSON.stringify({ ...feed, conditions: { ...feed.conditions, slots } }))).toBeNull();
});

test('refuses a feed listing whose columns do not match its column hash', () => {
  expect(listingIn(JSON.stringify(feed))).toEqual(feed);
  for (const shown of [
    [time, column('pressure')],
    [...columns, column('pressure')],
    [...columns, { ...time, title: 'pressure' }],
  ])
    expect(listingIn(JSON.stringify({ ...feed, columns: shown }))).toBeNull();
});

test('proves the conditions on the listed columns, and on none of a later version', () => {
  expect(promisedColumns(feed, [...columns, column('heat')])).toEqual([2]);
  const dataset = { ...feed, feed: null, columns: [time] };
  expect([promisedColumns(dataset, columns), promisedColumns(dataset, [time, column('humidity')])]).toEqual([[2], null]);
});

test('serves a replaced listing version only to a buyer who made a valid request while it was the newest (rule O6)', () => {
  const replaced = { ...promised, isFeed: true, replacedAtSeconds: 2000 };
  const at = (atSeconds: number, more: Partial<ListingRequest> = {}) => ({ ...request, ...subscribed, atSeconds, ...more });
  const verdict = (...earlier: ListingRequest[]) =>
    brokenRule(at(3000), { ...replaced, firstAskedAtSeconds: firstAskedAt([at(3000), ...earlier], replaced, 1000) });
  expect([verdict(at(1000)), verdict(at(940)), verdict(at(100), at(2000))]).toEqual([null, null, null]);
  expect([verdict(), verdict(at(939)), verdict(at(2001)), verdict(at(1500, { price: 10n }))]).toEqual(['O6', 'O6', 'O6', 'O6']);
});

test('treats a buyer as a paying buyer only for prices up to the highest that it has paid', () => {
  expect([undefined, 10n, 50n, 51n].map((highest) => hasPaidFor(50n, highest))).toEqual([false, false, true, true]);
});

test('takes back the oldest offers for a waiting buyer, only after an hour and if that frees enough deposit', () => {
  const now = 100_000;
  const open = [3601, 9000, 3600].map((age) => ({ age, atSeconds: now - age, deposit: 5n }));
  const ages = (lacking: bigint, more: Partial<WaitingBuyer> = {}) =>
    displacedOffers(open, lacking, { open: 0, hasPaid: false, lastUnsoldAtSeconds: null, ...more }, now).map(({ age }) => age);
  expect([ages(5n), ages(6n), ages(11n), ages(5n, { open: 1 })]).toEqual([[9000], [9000, 3601], [], []]);
  const after = (seconds: number, hasPaid: boolean) => ages(5n, { hasPaid, lastUnsoldAtSeconds: now - seconds }).length;
  expect([after(86_399, false), after(86_400, false), after(3599, true), after(3600, true)]).toEqual([0, 1, 0, 1]);
});

test('parses listing links and orders, and refuses malformed ones', () => {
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

test('returns the physical quantity that a unit measures', () => {
  expect(['Cel', 'bar', 'kW.h', 'L/min', '%', ''].map(quantityName)).toEqual(['temperature', 'pressure', 'energy', 'flow', '%', null]);
});
