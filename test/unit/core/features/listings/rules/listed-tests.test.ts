/** Tests how a listing carries quality tests, and which orders have exactly those tests. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { isProvedAsListed } from '../../../../../../core/features/listings/rules/as-listed.ts';
import {
  countAliveColumns,
  exceedsProvingBudget,
  orderedConditions,
  splitTests,
  testedConditions,
  withColumnTests,
} from '../../../../../../core/features/listings/rules/listed-tests.ts';
import { type Listing, listingIn, withPublishedTests } from '../../../../../../core/features/listings/rules/listing.ts';
import { buildOrderRequirement, fitsInOrders, testedSlotsIn, testedSlotsOf } from '../../../../../../core/features/listings/rules/order.ts';
import { promisedColumns } from '../../../../../../core/features/listings/rules/owner-rules.ts';
import {
  inLowestVersion,
  type Requirement,
  type RequirementSlot,
  serializeRequest,
  testsAsked,
  withProofMarks,
} from '../../../../../../core/proofs/conditions/requirement.ts';
import type { QualityTest } from '../../../../../../core/proofs/quality/tests.ts';

const id: Hex = `0x${'aa'.repeat(32)}`;
const testRecords: Hex = `0x${'bb'.repeat(20)}`;
const healthy: QualityTest = { test: 'healthy' };
const flat: QualityTest = { test: 'flat', readings: 30 };
const columns = Array.from({ length: 32 }, (_, index) => ({ title: `sensor ${index}`, kind: 'number' as const, unit: 'Cel' }));
const first: RequirementSlot = { asks: 'sensor 0', kind: 'number', unit: 'Cel', claims: [{ fact: 'values', atLeast: '31' }] };
const conditions: Requirement = { version: 2, slots: [first], keywords: [] };
const plain = {
  ...{ listingId: id, version: 1, sinceSeconds: 0, ended: false, title: 'Plant', description: '', keywords: [], terms: null },
  ...{ columns, moreColumns: 0, rows: 400, period: null, datasetId: id, feed: null, preview: null },
  ...{ price: '50', admits: 'all', everyReading: true, conditions },
};

const read = (fields: object) => listingIn(JSON.stringify({ ...plain, ...fields })) as Listing;
const withTests = (...tests: QualityTest[][]) => withColumnTests(conditions, columns, (column) => tests[column] ?? []);
const listed = (...tests: QualityTest[][]) => read({ ...splitTests(withTests(...tests)) });
const orderOf = (listing: Listing) => buildOrderRequirement({ listing, secret: null }, testRecords);
const admits = (listing: Listing, order: Requirement) =>
  testedSlotsOf(listing).includes(testedSlotsIn(serializeRequest(order) ?? '') ?? 'plain');

test('keeps the tests beside the conditions, and gives further slots to the columns that only tests name', () => {
  const listing = listed([{ ...flat, while: { slot: 5, above: '0' } }], [], [healthy]);
  expect(listing.conditions).toEqual(conditions);
  expect(listing.moreSlots?.map(({ asks }) => asks)).toEqual(['sensor 5', 'sensor 2']);
  expect(listing.tests).toEqual([
    { slot: 0, test: { ...flat, while: { slot: 1, above: '0' } } },
    { slot: 2, test: healthy },
  ]);
  expect(splitTests(testedConditions(listing))).toEqual({ conditions, moreSlots: listing.moreSlots, tests: listing.tests });
  expect(splitTests({ version: 3, slots: new Array(9).fill(first), keywords: [] })).toBeNull();
});

test.each([
  ['an unknown test', { tests: [{ slot: 0, test: { test: 'climate' } }] }],
  ['a test without a slot', { tests: [{ slot: 1, test: flat }] }],
  ['a "while" without a slot', { tests: [{ slot: 0, test: { ...flat, while: { slot: 1, above: '0' } } }] }],
  ['a weakened healthy sensor', { tests: [{ slot: 0, test: { ...healthy, without: ['frozen'] } }] }],
  ['a test of a share', { tests: [{ slot: 0, test: flat }], partnersOnly: true }],
])('reads a listing with %s, and marks it as needing an update', (_, fields) => {
  expect(read(fields)).toMatchObject({ title: 'Plant', hasUnknownTests: true });
  expect(read(fields).tests).toBeUndefined();
});

test('an order proves the first 16 provable tests of the first eight slots, and only with every reading', () => {
  const three = [healthy, flat, { ...flat, readings: 31 }, { ...flat, readings: 32 }];
  const provedSlots = (listing: Listing) => testsAsked(orderedConditions(listing)).flatMap(({ slot, test }) => (test.proved ? slot : []));
  expect(provedSlots(listed(...new Array(7).fill(three)))).toHaveLength(16);
  expect(provedSlots(listed(...new Array(9).fill([flat])))).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  expect(provedSlots({ ...listed([flat]), everyReading: false })).toEqual([]);
});

test('admits the listed tests in either version, with all their proofs or none (rule O2)', () => {
  const listing = listed([flat], [flat]);
  const proved = { ...orderOf(listing), testRecords };
  const unproved = withProofMarks(orderOf(listing), () => false);
  for (const order of [proved, unproved, inLowestVersion(proved), inLowestVersion(unproved)]) expect(admits(listing, order)).toBe(true);
  const halfProved = withProofMarks(proved, (_, slot) => slot === 0);
  expect(admits(listing, halfProved)).toBe(false);
  expect(admits({ ...listing, everyReading: false }, proved)).toBe(false);
});

test('admits no order that changes a test or a ninth slot, or that cannot be read (rule O2)', () => {
  const listing = { ...listed(...new Array(9).fill([healthy])), everyReading: false };
  const order = orderOf(listing);
  const ninth = order.slots[8] as RequirementSlot & { kind: 'number' };
  const changed = [
    { ...ninth, claims: [{ fact: 'meanUp', atMost: '23' }] },
    { ...ninth, tests: [flat] },
    { ...ninth, tests: [] },
  ];
  expect(admits(listing, order)).toBe(true);
  for (const slot of changed) expect(admits(listing, { ...order, slots: order.slots.with(8, slot) })).toBe(false);

  expect(testedSlotsIn(JSON.stringify(conditions))).toBeNull();
  for (const unplain of [{ version: 3 }, { version: 4 }, { slots: [{ ...first, tests: [{ test: 'climate' }] }] }])
    expect(testedSlotsIn(JSON.stringify({ ...conditions, ...unplain }))).not.toBeNull();
});

test('counts tests and further slots towards the size of an order', () => {
  expect(fitsInOrders(listed(...new Array(27).fill([healthy])))).toBe(true);
  expect(fitsInOrders(listed(...new Array(32).fill([healthy, { test: 'hole', seconds: 600 }])))).toBe(false);
});

test('an offer for an order with tests must have the listed further columns', () => {
  const listing = listed([], [], [healthy]);
  const offered = (...positions: number[]) => positions.map((position) => ({ position, title: `sensor ${position}`, unit: 'Cel' }));
  expect([promisedColumns(listing, columns), promisedColumns(listing, columns, true)]).toEqual([[0], [0, 2]]);
  expect([offered(0), offered(0, 2), offered(0, 3)].map((proved) => isProvedAsListed(proved, listing))).toEqual([true, true, false]);
});

test('completes a version that was stored without its tests, and keeps its other fields', () => {
  const published = listed([flat], [healthy]);
  expect(JSON.stringify(withPublishedTests(read({}), { ...published, price: '99' }))).toBe(JSON.stringify(published));
});

test.each<[string, QualityTest[][], number]>([
  ['healthy', [[healthy], [healthy]], 2],
  ['flat with more promised values', [[flat]], 1],
  ['flat with too few promised values', [[{ ...flat, readings: 31 }], [flat]], 0],
  ['stuck for half the table', [[{ test: 'stuck', readings: 30, seconds: 1800 }]], 1],
  ['stuck for longer', [[{ test: 'stuck', readings: 30, seconds: 1801 }]], 0],
  ['flat only while the machine runs', [[{ ...flat, while: { slot: 1, above: '0' } }]], 0],
  ['another test', [[{ test: 'hole', seconds: 60 }]], 0],
])('counts the columns that are tested for stuck sensors: %s', (_, tests, count) => {
  expect(countAliveColumns(withTests(...tests), 3600)).toBe(count);
});

test('the proofs of a day of minutes fit the budget, and those of a year of seconds do not', () => {
  const conditions: Requirement = { version: 2, slots: [{ asks: 'heat', kind: 'number', unit: '', claims: [] }], keywords: [] };
  expect([1440, 365 * 86_400].map((rows) => exceedsProvingBudget({ conditions }, rows))).toEqual([false, true]);
});
