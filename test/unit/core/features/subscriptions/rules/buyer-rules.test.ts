/** Tests when a subscription publishes and ends, its encrypted budget, and the rule of an order. The simulator plays the other rules. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { english } from '../../../../../../core/base/sentence.ts';
import {
  canReusePaidOrder,
  isPreviewAsListed,
  type Promised,
  refusalOfOrdered,
} from '../../../../../../core/features/listings/rules/as-listed.ts';
import { claimedColumns, deliveryOf } from '../../../../../../core/features/listings/rules/delivery.ts';
import type { Listing } from '../../../../../../core/features/listings/rules/listing.ts';
import {
  isOver,
  limitsOf,
  nextDeadline,
  paymentsCovered,
  periodsLeft,
  refusalOf,
  refusalOfPaid,
  requestStep,
  type SubscriptionSnapshot,
} from '../../../../../../core/features/subscriptions/rules/buyer-rules.ts';
import { FeedBooks, type FeedOffer, type FeedRequest } from '../../../../../../core/features/subscriptions/rules/feed-books.ts';
import { BUDGET_MAX, limitsField, limitsIn } from '../../../../../../core/features/subscriptions/rules/limits.ts';
import { isActiveSubscription, stateOf, warningsOf } from '../../../../../../core/features/subscriptions/rules/snapshot.ts';
import { isSuccessor } from '../../../../../../core/features/subscriptions/versions.ts';
import { seededRandom } from '../../../../../kit/runner/seeded-random.ts';

const DAY = 86_400;
const id = (byte: string): Hex => `0x${byte.repeat(32)}`;
/** The periods are days, and the subscription ends with day 99. */
const limits = { revision: 1, last: 99, budget: 1000n };
const promised: Promised = {
  conditions: { version: 2, slots: [{ asks: 'heat', kind: 'number', unit: 'K', claims: [] }], keywords: [] },
  columns: [
    { kind: 'time', title: 'time', unit: '' },
    { kind: 'number', title: 'heat', unit: 'K' },
  ],
  moreColumns: 0,
  admits: 'all',
};
const subscribed = {
  subscriptionId: id('01'),
  listingId: id('02'),
  owner: id('03'),
  columns: id('04'),
  terms: null,
  promised,
  cadence: { periodSeconds: DAY, zone: null, every: null },
  price: 10n,
  isFree: false,
  version: 1,
  first: 0,
  limits,
  isStopped: false,
};

function on(day: number, ...requests: [from: number, to: number, more?: Partial<FeedRequest>][]): SubscriptionSnapshot {
  const books = new FeedBooks();
  for (const [from, to, more] of requests) {
    const times = { publishedAt: from * DAY, deadline: to * DAY };
    books.noteRequest({
      requestId: `0x${from}`,
      subscriptionId: id('01'),
      market: id('05'),
      version: 1,
      price: 10n,
      ...times,
      isClosed: false,
      limits,
      ...more,
    });
  }
  return { subscribed, books, cleared: new Set(), market: id('05'), blockSeconds: day * DAY, nowSeconds: day * DAY };
}
const stopped = (standing: SubscriptionSnapshot) => ({ ...standing, subscribed: { ...subscribed, isStopped: true } });
const publish = { kind: 'publish' };

test('publishes the next request three days early, on a new market, and after an absence', () => {
  expect(requestStep(on(0))).toEqual(publish);
  expect(requestStep(on(25, [0, 28]))).toBeNull();
  expect(requestStep(on(26, [0, 28]))).toEqual(publish);
  expect(requestStep(on(1, [0, 28, { market: id('06') }]))).toEqual(publish);
  expect(requestStep(on(88, [0, 28]))).toEqual(publish);
  expect([nextDeadline(on(26)), nextDeadline(on(88))]).toEqual([54 * DAY, 107 * DAY]);
});

test("publishes one more request after the subscription's end if the last period is missing", () => {
  expect(requestStep(on(106, [88, 107]))).toBeNull();
  expect([requestStep(on(160, [88, 107])), nextDeadline(on(160))]).toEqual([publish, 167 * DAY]);
  expect([requestStep(on(168, [88, 107], [160, 167])), isOver(on(168, [88, 107], [160, 167]))]).toEqual([null, true]);
});

test('replaces a request whose deadline is too far ahead only after the clock is corrected', () => {
  expect(requestStep(on(10, [0, 38]))).toBeNull();
  expect(requestStep(on(0, [0, 38]))).toEqual(publish);
});

test('stopping a subscription closes its open requests, and first publishes a request if none is open', () => {
  expect(requestStep(stopped(on(27, [0, 28], [26, 54])))).toMatchObject({ kind: 'close', request: { requestId: '0x26' } });
  expect(requestStep(on(27, [0, 28], [26, 27, { isClosed: true }]))).toMatchObject({ kind: 'close', request: { requestId: '0x0' } });
  expect(requestStep(stopped(on(40, [0, 28])))).toEqual(publish);
  expect(requestStep(on(50, [0, 28], [40, 40, { isClosed: true }]))).toBeNull();
  expect(requestStep(stopped(on(0)))).toBeNull();
});

test('a later subscription of the feed stops the earlier one', () => {
  expect(requestStep(on(40, [0, 28], [30, 58, { subscriptionId: id('07') }]))).toBeNull();
});

test('limits that were changed on the chain also apply to a home that has not stored them', () => {
  const changed = { revision: 2, last: 50, budget: 20n };
  const standing = on(2, [0, 28], [1, 29, { limits: changed }]);
  expect([limitsOf(standing), requestStep(standing)]).toEqual([changed, null]);
});

test.for([null, 10n, BUDGET_MAX])('only the buyer can read the budget %s in a request', (budget) => {
  const random = seededRandom('limits');
  const key = random.bytes(32);
  const [first, second] = [1, 2].map(() => JSON.stringify({ limits: limitsField(random, key, { ...limits, budget }) })) as [string, string];
  expect([limitsIn(first, key, 99), limitsIn('{}', key, 99)]).toEqual([{ ...limits, budget }, null]);
  expect(limitsIn(first, random.bytes(32), 99)?.budget === budget).toBe(budget === null);
  expect(JSON.parse(first).limits.budget === JSON.parse(second).limits.budget).toBe(budget === null);
});

const listing = {
  ...promised,
  datasetId: id('08'),
  terms: id('09'),
  rows: 40,
  period: ['1970-01-01', '1970-01-02'] as [string, string],
  preview: { version: 1, level: 'chart', hash: id('0a') } as const,
};
const heat = { position: 1, title: 'heat', unit: 'K' };
const decoys = [[], [{ ...heat, position: 2 }], [{ ...heat, title: 'decoy' }], [{ ...heat, unit: 'Cel' }]];

function objects(offer: object, words: object = {}, listed: object = {}): boolean {
  const { terms, preview, rows, period } = listing;
  const described = JSON.stringify({ terms, preview, extent: { rows, period }, columns: [heat], ...words });
  const ordered = { owner: id('03'), listing: { ...listing, ...listed } };
  return refusalOfOrdered({ owner: id('03'), datasetId: id('08'), words: described, ...offer }, ordered) !== null;
}

test('an order refuses an offer whose owner, dataset, terms or preview differ from the listing', () => {
  expect(objects({})).toBe(false);
  expect([objects({ owner: id('ff') }), objects({ datasetId: id('ff') })]).toEqual([true, true]);
  const previews = [null, { ...listing.preview, hash: id('ff') }, { ...listing.preview, version: 2 }].map((preview) => ({ preview }));
  expect([{ terms: null }, { terms: id('ff') }, ...previews].filter((words) => !objects({}, words))).toEqual([]);
});

test('an order refuses an offer whose row count or period differs from the listing', () => {
  const extents = [null, { rows: 39, period: listing.period }, { rows: 40, period: null }];
  expect(extents.filter((extent) => !objects({}, { extent }))).toEqual([]);
});

const open: FeedOffer = {
  offerId: '1',
  requestId: '0x0',
  subscriptionId: id('01'),
  market: id('05'),
  state: 'open',
  owner: id('03'),
  price: 10n,
  dueAt: DAY,
  described: id('0b'),
  terms: null,
  proved: [heat],
  recordedSeconds: DAY,
  delivery: { version: 1, listing: id('02'), period: 0, from: 0, to: 1000 * DAY, columns: id('04'), units: [] },
};

test('orders and subscriptions refuse an offer whose proof is about the wrong column', () => {
  expect(refusalOf(open, on(1, [0, 28]))).toBeNull();
  expect(decoys.filter((proved) => refusalOf({ ...open, proved }, on(1, [0, 28])) === null)).toEqual([]);
  expect([...decoys, 'none'].filter((columns) => !objects({}, { columns }))).toEqual([]);
});

test("an unlisted feed's offer claims no columns, and its subscriber also takes an offer that claims the listed ones", () => {
  const unlisted = { ...promised, admits: 'link' } as const;
  const isTaken = (listing: Promised, claimed: Parameters<typeof deliveryOf>[3]) => {
    const delivery = deliveryOf(id('02'), 0, { fromMs: 0, toMs: 1000 * DAY }, claimed);
    return refusalOfPaid({ ...open, delivery }, on(1, [0, 28]), listing) === null;
  };
  expect(claimedColumns(unlisted)).toEqual([]);
  expect([[], promised.columns, [{ title: 'other', unit: 'K' }]].map((claimed) => isTaken(unlisted, claimed))).toEqual([true, true, false]);
  expect(isTaken(promised, [])).toBe(false);
});

test('buys a period that was recorded at its deadline, but not one second later', () => {
  const isBought = (recordWithinSeconds: number | undefined, recordedSeconds: number | null) =>
    refusalOf({ ...open, recordedSeconds }, { ...on(2, [0, 28]), subscribed: { ...subscribed, recordWithinSeconds } }) === null;
  expect([DAY + 7200, DAY + 7201, null].map((seconds) => isBought(7200, seconds))).toEqual([true, false, false]);
  expect(isBought(undefined, 2 * DAY)).toBe(true);
});

test.for([
  [7200, 7200, true],
  [7200, 7201, false],
  [7200, undefined, false],
  [undefined, 7200, true],
] as const)('after a deadline of %s seconds, a version with %s can be accepted: %s', ([current, next, isAccepted]) => {
  const versionOf = (version: number, recordWithinSeconds: number | undefined) =>
    ({ ...promised, version, feed: { cadence: subscribed.cadence, recordWithinSeconds } }) as Listing;
  expect(isSuccessor(versionOf(1, current), versionOf(2, next))).toBe(isAccepted);
});

test('a proved column that the listing does not show must have the title given in its condition', () => {
  const listed = { columns: promised.columns.slice(0, 1), moreColumns: 1 };
  const offered = [heat, { ...heat, title: 'decoy' }, { ...heat, position: 0 }, { ...heat, position: 2 }];
  expect(offered.map((column) => objects({}, { columns: [column] }, listed))).toEqual([false, true, true, true]);
});

test("a preview must have the listing's rows, period and columns", () => {
  const time = { decimals: 3, first: '0', last: String(1000 * DAY), starts: [] };
  const columns = promised.columns.map((column) => ({ ...column, unit: column.unit || 's', decimals: 0 }));
  const preview = { rows: 40, width: 2, time, columns };
  const changed = (change: object) => ({ columns: columns.map((column, position) => (position ? { ...column, ...change } : column)) });
  const others = [
    ...[{ rows: 41 }, { width: 3 }, { time: null }, { time: { ...time, last: '1' } }, { columns: columns.slice(0, 1) }],
    ...[{ title: 'decoy' }, { unit: 'Cel' }, { kind: 'text' }].map(changed),
  ];
  expect(isPreviewAsListed(preview, listing)).toBe(true);
  expect(others.filter((other) => isPreviewAsListed({ ...preview, ...other }, listing))).toEqual([]);
  const long = { ...listing, ...changed({ title: 'ä'.repeat(60) }) };
  expect(isPreviewAsListed({ ...preview, ...changed({ title: 'ä'.repeat(50) }) }, long)).toBe(true);
});

test.for([
  ['is in the home', { hasData: true, wasReceived: true, isServed: false }, true],
  ['was never fetched', { hasData: false, wasReceived: false, isServed: true }, true],
  ['was deleted', { hasData: false, wasReceived: true, isServed: true }, false],
  ['is gone at the nodes', { hasData: false, wasReceived: false, isServed: false }, false],
] as const)('decides whether a repeated order gets a new offer when the paid data %s', ([, paid, isAnswered]) => {
  expect(canReusePaidOrder(paid)).toBe(isAnswered);
});

test('a subscription with a used-up budget still counts as subscribed to its feed, but a stopped one does not', () => {
  const standing = on(1, [0, 28]);
  standing.books.noteOffer({ ...open, state: 'paid', price: limits.budget });
  const snapshot = { ...standing, refused: new Set<string>(), isOwnerRevoked: false, isFeedEnded: false, gaps: new Map() };
  expect([stateOf(snapshot), isActiveSubscription(snapshot)]).toEqual(['used-up', true]);
  expect(isActiveSubscription({ ...snapshot, ...stopped(standing) })).toBe(false);
});

test('a table gets the periods that its subscription paid for, and those in its range that earlier ones paid for', () => {
  const standing = on(3, [0, 28, { subscriptionId: id('0a') }], [1, 29], [2, 30, { subscriptionId: id('0b') }]);
  const payers = { 1: id('0a'), 2: id('01'), 3: id('0b'), 100: id('0a'), 101: id('01') };
  for (const [period, subscriptionId] of Object.entries(payers)) {
    const delivery = deliveryOf(id('02'), Number(period), { fromMs: 0, toMs: 1 }, []);
    standing.books.noteOffer({ ...open, offerId: period, state: 'paid', subscriptionId, delivery });
  }
  expect(paymentsCovered(stopped(standing)).map(({ period }) => period)).toEqual([1, 2, 101]);
});

test('a kept period reaches a table once, can be bought again, and counts as paid only if it was free', () => {
  const standing = on(5, [0, 28], [4, 30, { subscriptionId: id('0b') }]);
  const { books } = standing;
  const { subscriptionId, owner, listingId } = subscribed;
  for (const period of [1, 2, 3, 4])
    books.noteKept({ offerId: `kept ${period}`, subscriptionId, owner, listingId, period, version: 1, isFree: period !== 3 });
  const offersFor = (own: Hex) =>
    paymentsCovered({ ...standing, subscribed: { ...subscribed, subscriptionId: own } }).map(({ offerId }) => offerId);
  expect([books.isCharged(1), books.paidWei(subscriptionId), books.lastDelivered]).toEqual([false, 0n, 4]);
  expect([books.paidCount(subscriptionId), books.deliveredCount(subscriptionId)]).toEqual([3, 4]);
  expect([books.settledFor(2)?.offerId, books.settledFor(3), books.deliveryFor(3)?.offerId]).toEqual(['kept 2', undefined, 'kept 3']);

  for (const [period, payer] of [subscriptionId, id('0b')].entries()) {
    const delivery = deliveryOf(listingId, period + 1, { fromMs: 0, toMs: 1 }, []);
    books.noteOffer({ ...open, offerId: `paid ${period + 1}`, state: 'paid', subscriptionId: payer, delivery });
  }
  expect(offersFor(subscriptionId)).toEqual(['paid 1', 'kept 2', 'kept 3', 'kept 4']);
  expect(offersFor(id('0b'))).toEqual(['paid 1', 'paid 2', 'kept 3', 'kept 4']);
  expect([books.paidCount(), books.deliveredCount(subscriptionId), books.deliveredCount(id('0b'))]).toEqual([3, 4, 1]);
});

test('even a stopped subscription warns once for each reason that keeps periods out of its table', () => {
  const gaps = new Map(['Deleted.', null, 'Expired.', 'Deleted.'].entries());
  const snapshot = { ...stopped(on(1, [0, 28])), refused: new Set<string>(), isOwnerRevoked: false, isFeedEnded: false, gaps };
  expect([...warningsOf(snapshot).values()].map(english)).toEqual([
    'Your table lacks 2 of the delivered periods. Deleted.',
    'Your table lacks 1 of the delivered periods. Expired.',
  ]);
});

test('publishes a request for an accepted version at once, but waits if another computer has accepted a newer one', () => {
  expect(requestStep({ ...on(1, [0, 28]), subscribed: { ...subscribed, version: 2 } })).toEqual(publish);
  expect(requestStep(on(40, [0, 28], [1, 29, { version: 2 }]))).toBeNull();
  expect(requestStep(stopped(on(2, [0, 28], [1, 29, { version: 2 }])))).toMatchObject({ kind: 'close' });
});

test('replaces a request that lacks the tests of its version, and buys none of its offers (rule B15)', () => {
  const tests = [{ slot: 0, test: { test: 'flat', readings: 30 } as const }];
  const tested = (standing: SubscriptionSnapshot) => ({ ...standing, subscribed: { ...subscribed, promised: { ...promised, tests } } });
  const replaced = tested(on(2, [0, 28], [1, 29, { hasTests: true }]));
  expect([requestStep(tested(on(2, [0, 28]))), requestStep(replaced)]).toEqual([publish, null]);
  const refuses = (requestId: Hex) => refusalOf({ ...open, requestId }, replaced) !== null;
  expect([refuses('0x0'), refuses('0x1')]).toEqual([true, false]);
});

test('a free feed that gets a price needs a budget, and the earlier free periods do not count against it', () => {
  const standing = on(1, [0, 28]);
  standing.books.noteOffer({ ...open, state: 'paid' });
  const priced = { ...subscribed, price: 500n };
  expect(periodsLeft({ ...standing, subscribed: priced })).toBe(2);
  expect(periodsLeft({ ...standing, subscribed: { ...priced, limits: { ...limits, revision: 2, budget: null } } })).toBe(0);
});
