/** Tests the decisions of a subscription's round. buyer-rules.test.ts and the simulator test the rules on which they rest. */
import { expect, expectTypeOf, test } from 'vitest';
import { AppError } from '../../../../../../core/base/app-error.ts';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import type { ErrorCode } from '../../../../../../core/base/error-codes/index.ts';
import { offerReplaced } from '../../../../../../core/features/listings/rules/as-listed.ts';
import type { Subscribed } from '../../../../../../core/features/subscriptions/rules/buyer-rules.ts';
import { FeedBooks, type FeedOffer } from '../../../../../../core/features/subscriptions/rules/feed-books.ts';
import * as round from '../../../../../../core/features/subscriptions/rules/round.ts';
import type { Snapshot, VerifiedSnapshot } from '../../../../../../core/features/subscriptions/rules/snapshot.ts';
import type { BoughtWork } from '../../../../../../core/trade/rules/purchase-workflow.ts';

const DAY = 86_400;
const id = (byte: string): Hex => `0x${byte.repeat(32)}`;
const limits = { revision: 1, last: 99, budget: 1000n };
const common = { subscriptionId: id('01'), owner: id('03'), market: id('05'), price: 10n, terms: null, version: 1 };
const subscribed: Subscribed = {
  ...common,
  listingId: id('02'),
  columns: id('04'),
  promised: { conditions: { version: 2, slots: [], keywords: [] }, columns: [], moreColumns: 0, admits: 'all' },
  cadence: { periodSeconds: DAY, zone: null, every: null },
  isFree: false,
  first: 0,
  limits,
  isStopped: false,
};

const offerOf = (period: number): FeedOffer => ({
  ...common,
  offerId: String(period),
  requestId: id('06'),
  state: 'open',
  dueAt: 9 * DAY,
  described: id('07'),
  proved: [],
  recordedSeconds: DAY,
  delivery: {
    version: 1,
    listing: id('02'),
    period,
    from: 1000 * DAY * period,
    to: 1000 * DAY * (period + 1),
    columns: id('04'),
    units: [],
  },
});

/** A subscription on day 3, whose request lasts until day 28. */
function snapshotWith(offers: FeedOffer[], more: Partial<Snapshot> = {}): VerifiedSnapshot {
  const books = new FeedBooks();
  books.noteRequest({ ...common, requestId: id('06'), publishedAt: 0, deadline: 28 * DAY, isClosed: false, limits });
  for (const offer of offers) books.noteOffer(offer);
  const chain = { books, market: common.market, blockSeconds: 3 * DAY, nowSeconds: 3 * DAY, isOwnerRevoked: false, isFeedEnded: false };
  const snapshot: Snapshot = { subscribed, ...chain, cleared: new Set(), refused: new Set(), gaps: new Map(), ...more };
  return snapshot as VerifiedSnapshot;
}
const stopped = { subscribed: { ...subscribed, isStopped: true } };

test('neither a shared snapshot nor a changed copy compiles where a signature is decided', () => {
  const copy = { ...snapshotWith([]), nowSeconds: 0 };
  type Signing = Parameters<typeof round.nextRequestStep | typeof round.refusalToPublish | typeof round.refusalToPay>[0];
  expectTypeOf<Snapshot>().not.toExtend<Signing>();
  expectTypeOf(copy).not.toExtend<Signing>();
});

test('publishes once in a round and never for a revoked owner, but always closes', () => {
  const due = { nowSeconds: 27 * DAY };
  expect(round.nextRequestStep(snapshotWith([], due), false)).toEqual({ kind: 'publish' });
  expect(round.nextRequestStep(snapshotWith([], due), true)).toBeNull();
  expect(round.nextRequestStep(snapshotWith([], { ...due, isOwnerRevoked: true }), false)).toBeNull();
  expect(round.nextRequestStep(snapshotWith([], { ...stopped, isOwnerRevoked: true }), true)?.kind).toBe('close');
});

test('signs a request only if it is still due with the same version, limits and channel', () => {
  const due = snapshotWith([], { nowSeconds: 27 * DAY });
  expect(round.refusalToPublish(due, 1, 1, true)).toBeNull();
  expect(round.refusalToPublish(snapshotWith([]), 1, 1, true)).not.toBeNull();
  expect(round.refusalToPublish(due, 2, 1, true)).not.toBeNull();
  expect(round.refusalToPublish(due, 1, 2, true)).not.toBeNull();
  expect(round.refusalToPublish(due, 1, 1, false)).not.toBeNull();
});

test('chooses the oldest allowed period that is not set aside, and none from a revoked owner', () => {
  const offers = [offerOf(2), offerOf(1), { ...offerOf(0), price: 11n }];
  const next = (setAside: string[], more = {}) => round.nextOffer('period', snapshotWith(offers, more), new Set(setAside))?.offerId;
  expect([next([]), next(['1']), next(['1', '2']), next([], { isOwnerRevoked: true })]).toEqual(['1', '2', undefined, undefined]);
});

test('judges a payment by the offer as it is at the moment of signing', () => {
  const offer = offerOf(1);
  const refusal = (now: VerifiedSnapshot) => round.refusalToPay(now, 'period', { offer, described: offer.described, judgesAnswer: true });
  expect(refusal(snapshotWith([offer]))).toBeNull();
  expect(refusal(snapshotWith([]))).toBe(offerReplaced);
  expect(refusal(snapshotWith([{ ...offer, described: id('08') }]))).toBe(offerReplaced);
  expect(refusal(snapshotWith([offer], stopped))).not.toBeNull();
});

test('sets an offer aside if it was bought before, or is to blame for a failure', () => {
  const after = (outcome: string) => round.purchaseStep({ state: 'ended', outcome } as BoughtWork).kind;
  expect([round.purchaseStep(undefined).kind, after('unsold'), after('paid')]).toEqual(['buy', 'buy', 'set-aside']);
  const step = (code: ErrorCode) => round.stepAfterFailure(new AppError(code, { what: 'A.', consequence: 'B.', remedy: 'C.' })).kind;
  expect([step('HEADER_MISLEADING'), step('SERVICE_UNREACHABLE'), step('DISK_FULL')]).toEqual(['set-aside', 'fail', 'fail']);
});

test("waits until a period ends, briefly for the chain's clock, and without a limit once stopped", () => {
  const endMs = 4000 * DAY;
  expect(round.pauseAfter(snapshotWith([]), 60_000, endMs - 500_000)).toBe(60_000);
  expect(round.pauseAfter(snapshotWith([]), 60_000, endMs - 5000)).toBe(6000);
  expect(round.pauseAfter(snapshotWith([offerOf(3)]), 60_000, endMs)).toBe(round.PAUSE_MS.waiting);
  expect(round.pauseAfter(snapshotWith([], stopped), 60_000, endMs)).toBeNull();
});
