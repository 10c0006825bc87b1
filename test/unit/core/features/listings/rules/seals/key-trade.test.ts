/** Tests the dataset of a key trade, and the maker's rules for buying it. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Hex, toHex } from '../../../../../../../core/base/bytes.ts';
import { DAY_SECONDS } from '../../../../../../../core/base/durations.ts';
import { boxOverheadBytes, messageKeyFrom } from '../../../../../../../core/crypto/message-box.ts';
import { periodOfSalt } from '../../../../../../../core/features/feeds/rules/period-salt.ts';
import {
  buildKeyTable,
  isKeySalt,
  isKeySaltFor,
  KEY_COLUMN,
  keySalt,
  openKeyCell,
} from '../../../../../../../core/features/listings/rules/seals/key-trade.ts';
import {
  blockingPurchases,
  refusalOf,
  type SubscriptionSnapshot,
} from '../../../../../../../core/features/subscriptions/rules/buyer-rules.ts';
import { FeedBooks, type FeedOffer } from '../../../../../../../core/features/subscriptions/rules/feed-books.ts';
import { hasTooManyVersions, isKeyRetryDue, keyRules } from '../../../../../../../core/features/subscriptions/rules/key-rules.ts';
import { seededRandom } from '../../../../../../kit/runner/seeded-random.ts';

const random = seededRandom('key trade');
const id = (): Hex => toHex(random.bytes(32));
const partner = messageKeyFrom(random.bytes(32));
const request = { listingId: id(), shareId: toHex(random.bytes(8)), requestId: id(), partnerKey: toHex(partner.publicKey) };

test('the traded table does not show the key, and opens only for its partner and request', async () => {
  const key = random.bytes(32);
  const cell = String((await buildKeyTable(random, request, 1, key)).cells[KEY_COLUMN]?.[0]);
  expect(cell).not.toContain(toHex(key).slice(2));
  expect(await openKeyCell(partner, request, cell)).toEqual(key);
  expect(await openKeyCell(messageKeyFrom(random.bytes(32)), request, cell)).toBeNull();
  for (const field of ['listingId', 'shareId', 'requestId'])
    expect(await openKeyCell(partner, { ...request, [field]: id() }, cell)).toBeNull();
});

test('any other cell gives no key, and no error', () => {
  const length = 32 + boxOverheadBytes;
  const cells = fc.oneof(fc.constant(null), fc.string(), fc.uint8Array({ minLength: length, maxLength: length }).map(toHex));
  return fc.assert(fc.property(cells, async (cell) => (await openKeyCell(partner, request, cell)) === null));
});

test("a key's salt fits only its request and partner key, and names no period", () => {
  const salt = keySalt(request, random);
  expect([isKeySalt(request.listingId, salt), isKeySaltFor(request, salt), periodOfSalt(request.listingId, salt)]).toEqual([
    true,
    true,
    null,
  ]);
  for (const field of ['listingId', 'requestId', 'partnerKey']) expect(isKeySaltFor({ ...request, [field]: id() }, salt)).toBe(false);
});

const olderRequestId = id();
const common = { subscriptionId: id(), market: id(), owner: id(), price: 10n, terms: null, version: 1 };
const limits = { revision: 1, last: 999, budget: null };
const offer: FeedOffer = {
  ...common,
  offerId: '1',
  requestId: request.requestId,
  state: 'open',
  dueAt: Infinity,
  described: id(),
  delivery: null,
  proved: [],
  recordedSeconds: 0,
};

function snapshotWith(others: readonly Partial<FeedOffer>[], nowSeconds = 0): SubscriptionSnapshot {
  const books = new FeedBooks();
  for (const requestId of [olderRequestId, request.requestId])
    books.noteRequest({ ...common, requestId, publishedAt: 0, deadline: 28 * DAY_SECONDS, isClosed: false, limits, channel: request });
  for (const other of others) books.noteOffer({ ...offer, offerId: '2', ...other });
  const subscribed: SubscriptionSnapshot['subscribed'] = {
    ...common,
    listingId: request.listingId,
    columns: id(),
    promised: { conditions: { version: 2, slots: [], keywords: [] }, columns: [], moreColumns: 0, admits: 'link' },
    cadence: { periodSeconds: 3600, zone: null, every: null },
    isFree: true,
    first: 0,
    limits,
    isStopped: false,
  };
  return { subscribed, books, cleared: new Set(), market: common.market, blockSeconds: nowSeconds, nowSeconds };
}

test('the maker buys one key for its newest request, from the owner and under the agreed terms', () => {
  const buys = (change: Partial<FeedOffer>, ...others: Partial<FeedOffer>[]) =>
    refusalOf({ ...offer, ...change }, snapshotWith(others), keyRules) === null;
  expect([buys({}), buys({}, { state: 'unsold' }), buys({}, { state: 'paid', requestId: olderRequestId })]).not.toContain(false);
  expect([buys({ owner: id() }), buys({ terms: id() }), buys({ price: 11n }), buys({ requestId: olderRequestId })]).not.toContain(true);
  for (const state of ['sold', 'paid', 'no-verdict'] as const) expect(buys({}, { state })).toBe(false);
});

test('a failed key trade is repeated after a day, and does not pause the subscription', () => {
  const isDue = (state: FeedOffer['state'], seconds: number, ...unusable: string[]) =>
    isKeyRetryDue(snapshotWith([{ state }], seconds), new Set(unusable));
  expect([isDue('no-verdict', DAY_SECONDS), isDue('paid', DAY_SECONDS, '2')]).not.toContain(false);
  expect([isDue('no-verdict', DAY_SECONDS - 1), isDue('paid', DAY_SECONDS), isDue('sold', DAY_SECONDS)]).not.toContain(true);
  expect(blockingPurchases(snapshotWith([{ state: 'no-verdict' }]))).toEqual([]);
});

test("a customer's new versions cause at most ten key trades a day", () => {
  const mustWait = (versions: number, seconds: number) => {
    const snapshot = snapshotWith([], seconds);
    for (let version = 2; version <= versions; version++)
      snapshot.books.noteRequest({ ...common, version, requestId: id(), publishedAt: 0, deadline: DAY_SECONDS, isClosed: false, limits });
    return hasTooManyVersions(snapshot);
  };
  expect([mustWait(9, 0), mustWait(10, DAY_SECONDS - 1), mustWait(10, DAY_SECONDS)]).toEqual([false, true, false]);
});
