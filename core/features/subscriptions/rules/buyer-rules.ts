/**
 * A feed sells a machine's readings period by period, for example each hour.
 * A subscriber's program keeps a request open on the chain, and buys the owner's offers without asking the user.
 * These pure functions decide which offers it may buy, and when it must publish or close a request. Times are in Unix seconds.
 * docs/spec/subscriptions.md numbers the rules B1 to B16. Three are implemented elsewhere: B9 in the outbox's guard, B10 in feed-books.ts,
 * and B14 in delivery.ts. The functions take the rules as a parameter, so that a test can show what happens without one of them.
 */

import type { Hex } from '../../../base/bytes.ts';
import { DAY_SECONDS } from '../../../base/durations.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import {
  isProvedAsListed,
  offerReplaced,
  otherColumns,
  otherOwner,
  otherTerms,
  type Promised,
  unless,
} from '../../listings/rules/as-listed.ts';
import { claimedColumns, claimsFirstColumns, columnsHash } from '../../listings/rules/delivery.ts';
import { FREE_WEI, ORDER_SECONDS, ORDER_SECONDS_MAX } from '../../listings/rules/order.ts';
import type { PeriodSet } from '../../periods/rules/period-set.ts';
import { type DeadlinePromise, isInTime, periodRange } from '../../periods/rules/periods.ts';
import type { FeedBooks, FeedOffer, FeedRequest, Limits, PaidPeriod, WantedRange } from './feed-books.ts';

/** A subscription as it is stored in the buyer's home, the folder with its keys and data. */
export interface Subscribed extends DeadlinePromise {
  /** The hash of the columns that its offers must claim. */
  readonly columns: Hex;
  readonly subscriptionId: Hex;
  readonly listingId: Hex;
  readonly owner: Hex;
  readonly terms: Hex | null;
  readonly promised: Promised;
  /** The price of a period on the chain. */
  readonly price: bigint;
  readonly isFree: boolean;
  readonly version: number;
  readonly first: number;
  readonly limits: Limits;
  readonly isStopped: boolean;
}

/** Everything that the rules read: the stored subscription, its requests and payments on the chain (`books`), and the time. */
export interface SubscriptionSnapshot {
  readonly subscribed: Subscribed;
  readonly books: FeedBooks;
  /** The purchases that have passed their check in this home, or that the buyer has acknowledged. */
  readonly cleared: { has(offerId: string): boolean };
  /** The address of the newest market contract. */
  readonly market: Hex;
  /** The time of the newest final block. A wrong clock of this computer cannot move it. */
  readonly blockSeconds: number;
  readonly nowSeconds: number;
  /** Set if the subscription switches between periods and a channel, or must replace a failed key trade. */
  readonly needsKeyRequest?: boolean;
}

/** An offer at the moment of its purchase. */
export interface Purchase {
  readonly offer: FeedOffer;
  /** The hash of the offer's description, as the purchase transaction states it. */
  readonly described: Hex;
  /** Whether a majority of the judges answers with our protocol number. */
  readonly judgesAnswer: boolean;
}

/**
 * Returns the subscription's current budget and last period, which are those with the highest revision.
 * In a tie, the chain wins over the home, so that all of the buyer's computers agree.
 */
export function limitsOf({ subscribed, books }: Pick<SubscriptionSnapshot, 'subscribed' | 'books'>): Limits {
  return latestLimits(books.requestsOf(subscribed.subscriptionId), subscribed.limits);
}

export function latestLimits(requests: readonly FeedRequest[], known: Limits): Limits {
  return requests.reduce((best, { limits }) => (limits !== null && limits.revision >= best.revision ? limits : best), known);
}

export function requestOfNewestVersion(requests: readonly FeedRequest[]): FeedRequest | undefined {
  return requests.toSorted((left, right) => right.version - left.version)[0];
}

/**
 * Returns a request by which the buyer has accepted a later version of the listing than this home knows, for example on another computer
 * (rule B15).
 */
export function acceptedElsewhere({ subscribed, books }: SubscriptionSnapshot): FeedRequest | undefined {
  return requestOfNewestVersion(books.requestsOf(subscribed.subscriptionId).filter(({ version }) => version > subscribed.version));
}

/** Whether the request orders the accepted version with its quality tests. A request on the chain may lack them. */
function ordersAccepted(request: FeedRequest | undefined, { version, promised }: Subscribed): boolean {
  return request?.version === version && (promised.tests === undefined || request.hasTests === true);
}

/**
 * Returns the spending that does not count against the budget: the market's minimum price, which even a free period costs.
 * It does count if the feed is listed at that very price.
 */
export function uncountedWei({ subscribed, books }: SubscriptionSnapshot): bigint {
  return subscribed.isFree || subscribed.price > FREE_WEI ? books.freeWei(subscribed.subscriptionId) : 0n;
}

/**
 * Whether the chain shows that the subscription has stopped: its newest request is closed, or a later subscription of the same feed exists
 * (rule B13).
 */
export function isStoppedOnChain({ subscribed, books }: SubscriptionSnapshot): boolean {
  const newest = books.requestsOf(subscribed.subscriptionId).at(-1);
  return newest !== undefined && (newest.isClosed || newest !== [...books.requests.values()].at(-1));
}

/**
 * Returns the purchases that block the next one, because they have neither passed their check nor been acknowledged (rules B7 and B12).
 * A paid purchase never blocks, even if its check in this home failed.
 */
export function blockingPurchases({ subscribed, books, cleared }: SubscriptionSnapshot): FeedOffer[] {
  return books.unpaidOf(subscribed.subscriptionId).filter(({ offerId, state }) => state !== 'open' && !cleared.has(offerId));
}

/** Returns how many more periods the budget pays for. */
export function periodsLeft(snapshot: SubscriptionSnapshot): number {
  const { subscriptionId, price, isFree } = snapshot.subscribed;
  if (isFree) return Number.POSITIVE_INFINITY;
  // A subscription that began while the feed was free has no budget. If the feed now has a price, the subscription can buy nothing.
  const budget = limitsOf(snapshot).budget ?? 0n;
  return Math.max(0, Number((budget - snapshot.books.chargedWei(subscriptionId) + uncountedWei(snapshot)) / price));
}

/** The rules by their numbers. Each returns why the purchase is refused, or null to allow it. */
export type PurchaseRules = Readonly<Record<string, (purchase: Purchase, snapshot: SubscriptionSnapshot) => Sentence | null>>;

export const purchaseRules = {
  B1: ({ offer }, { subscribed }) =>
    unless(offer.owner === subscribed.owner, otherOwner) ??
    unless(offer.delivery?.listing === subscribed.listingId, say`The offer is not a delivery of this feed.`),
  B15: ({ offer }, snapshot) => {
    const { subscribed, books } = snapshot;
    const isOrdered = ordersAccepted(books.requests.get(offer.requestId), subscribed);
    const isAccepted = isOrdered && offer.price === subscribed.price && acceptedElsewhere(snapshot) === undefined;
    return unless(isAccepted, say`The offer is for another version of the feed than the one that you accepted.`);
  },
  B4: ({ offer: { delivery, proved } }, { subscribed }) => {
    const range = delivery && periodRange(subscribed.cadence, delivery.period);
    const hasColumns =
      delivery !== null && (delivery.columns === subscribed.columns || claimsFirstColumns(delivery, subscribed.promised.columns));
    const holds = hasColumns && delivery.from === range?.fromMs && delivery.to === range.toMs;
    return (
      unless(holds, say`The offer names other times or columns than this period of the feed has.`) ??
      unless(isProvedAsListed(proved, subscribed.promised), otherColumns)
    );
  },
  B5: ({ offer }, { subscribed }) => unless(offer.terms === subscribed.terms, otherTerms),
  B16: ({ offer }, { subscribed }) =>
    unless(isInTime(subscribed, offer.delivery?.period ?? -1, offer.recordedSeconds), say`This period was recorded after its deadline.`),
  B2: ({ offer }, snapshot) => {
    const { subscribed, blockSeconds } = snapshot;
    const period = offer.delivery?.period ?? -1;
    if (period < subscribed.first || period > limitsOf(snapshot).last) return say`The period is outside the subscription.`;
    return unless(periodRange(subscribed.cadence, period).toMs <= 1000 * blockSeconds, say`The period has not ended yet.`);
  },
  B3: ({ offer }, { books }) => unless(!books.isCharged(offer.delivery?.period ?? -1), say`You have received this period already.`),
  B13: (_, snapshot) => unless(!snapshot.subscribed.isStopped && !isStoppedOnChain(snapshot), say`The subscription has stopped.`),
  B6: (_, snapshot) => unless(periodsLeft(snapshot) > 0, say`The budget is used up.`),
  B7: (_, snapshot) => unless(blockingPurchases(snapshot).length === 0, say`An earlier delivery has not passed its check.`),
  B8: ({ offer, described }) => unless(offer.described === described, offerReplaced),
  B11: ({ judgesAnswer }) =>
    unless(
      judgesAnswer,
      say`The operator cannot take complaints now, because too few of its services answer, or they run another version of Vouchsafe. If this lasts, tell the operator.`,
    ),
} as const satisfies PurchaseRules;

/** Returns why an offer must not be bought, or null. */
export function refusal(purchase: Purchase, snapshot: SubscriptionSnapshot, rules: PurchaseRules = purchaseRules): Sentence | null {
  for (const rule of Object.values(rules)) {
    const refusal = rule(purchase, snapshot);
    if (refusal !== null) return refusal;
  }
  return null;
}

/**
 * Returns why an offer must not be bought, or null, before its purchase has begun.
 * It assumes that the judges are available, which is checked later.
 */
export function refusalOf(offer: FeedOffer, snapshot: SubscriptionSnapshot, rules: PurchaseRules = purchaseRules): Sentence | null {
  return refusal({ offer, described: offer.described, judgesAnswer: true }, snapshot, rules);
}

/** Returns why a paid offer is not a delivery of the version `promised` of the subscribed listing, or null. */
export function refusalOfPaid(offer: FeedOffer, snapshot: SubscriptionSnapshot, promised: Promised): Sentence | null {
  const { B1, B4 } = purchaseRules;
  const subscribed = { ...snapshot.subscribed, promised, columns: columnsHash(claimedColumns(promised)) };
  return refusalOf(offer, { ...snapshot, subscribed }, { B1, B4 });
}

/** Returns the subscriptions of the feed that began after `earlier`. */
export function laterSubscriptions(books: FeedBooks, earlier: Hex): Set<Hex> {
  const all = [...new Set([...books.requests.values()].map(({ subscriptionId }) => subscriptionId))];
  const index = all.indexOf(earlier);
  return new Set(index < 0 ? [] : all.slice(index + 1));
}

/** Says which payments belong in a subscription's table: its own, and those of earlier subscriptions for its periods. */
export function coveredRange(snapshot: SubscriptionSnapshot): WantedRange {
  const { subscriptionId: own, first } = snapshot.subscribed;
  const { last } = limitsOf(snapshot);
  const later = laterSubscriptions(snapshot.books, own);
  return (subscriptionId) => {
    if (subscriptionId === own) return [0, Infinity];
    return later.has(subscriptionId) ? [0, -1] : [first, last];
  };
}

export function paymentsCovered(snapshot: SubscriptionSnapshot, except?: PeriodSet): PaidPeriod[] {
  return snapshot.books.payments(coveredRange(snapshot), except);
}

/** Returns the subscription's offers that the market would still sell, oldest period first. */
export function openOffers({ subscribed, books, nowSeconds }: SubscriptionSnapshot): FeedOffer[] {
  const open = books.unpaidOf(subscribed.subscriptionId).filter(({ state, dueAt }) => state === 'open' && nowSeconds <= dueAt);
  return open.sort((left, right) => (left.delivery?.period ?? 0) - (right.delivery?.period ?? 0));
}

export interface RequestTimes {
  /**
   * `life` is how long a new request lasts. `longest` is the most that the owner accepts. The difference allows for clocks that disagree.
   */
  readonly life: number;
  readonly longest: number;
  /** How long before a request's deadline the next request is published. */
  readonly ahead: number;
  /** How long after the last period the owner can still deliver. */
  readonly late: number;
}
export const requestTimes: RequestTimes = {
  life: ORDER_SECONDS,
  longest: ORDER_SECONDS_MAX,
  ahead: 3 * DAY_SECONDS,
  late: 7 * DAY_SECONDS,
};

export function endSeconds(snapshot: SubscriptionSnapshot): number {
  return periodRange(snapshot.subscribed.cadence, limitsOf(snapshot).last).toMs / 1000;
}

export function nextDeadline(snapshot: SubscriptionSnapshot, { life, late }: RequestTimes = requestTimes): number {
  const { nowSeconds } = snapshot;
  return Math.min(nowSeconds + life, Math.max(nowSeconds, endSeconds(snapshot)) + late);
}

/**
 * Whether the subscription is over, because no request is open and none will follow.
 * If the buyer was offline at the end, it first publishes one more request for the missing periods.
 */
export function isOver(snapshot: SubscriptionSnapshot, { late }: RequestTimes = requestTimes): boolean {
  const { subscribed, books, nowSeconds } = snapshot;
  const newest = books.requestsOf(subscribed.subscriptionId).at(-1);
  const limits = limitsOf(snapshot);
  const end = endSeconds(snapshot);
  if (newest?.limits?.revision !== limits.revision || nowSeconds <= newest.deadline || newest.deadline < end + late) return false;
  return newest.publishedAt >= end || books.paidFor(limits.last) !== undefined;
}

/** Whether the request lasts so long that the owner refuses it (rule O7). This happens if the buyer's clock was ahead. */
export function isRefused({ deadline, publishedAt }: FeedRequest, { longest }: RequestTimes = requestTimes): boolean {
  return deadline > publishedAt + longest;
}

export type RequestStep = { readonly kind: 'publish' } | { readonly kind: 'close'; readonly request: FeedRequest };

/** Returns what a subscription must do about its requests now, or null. */
export function requestStep(snapshot: SubscriptionSnapshot, times: RequestTimes = requestTimes): RequestStep | null {
  const { subscribed, books, market, nowSeconds } = snapshot;
  const requests = books.requestsOf(subscribed.subscriptionId);
  const newest = requests.at(-1);
  const publishIf = (isDue: boolean) => (isDue ? ({ kind: 'publish' } as const) : null);
  if (subscribed.isStopped || isStoppedOnChain(snapshot)) {
    const request = requests.findLast(({ isClosed, deadline }) => !isClosed && nowSeconds <= deadline);
    if (request !== undefined) return { kind: 'close', request };
    // An expired request cannot be closed, so publish a new one just to close it.
    // Without a closed request on the chain, a home restored from a backup would not know that the subscription has stopped.
    return publishIf(newest !== undefined && !isStoppedOnChain(snapshot) && !isOver(snapshot, times));
  }
  if (acceptedElsewhere(snapshot) !== undefined) return null;
  if (newest === undefined || !ordersAccepted(newest, subscribed)) return { kind: 'publish' };
  if (newest.limits?.revision !== limitsOf(snapshot).revision) return { kind: 'publish' };
  if (isOver(snapshot, times) || periodsLeft(snapshot) === 0) return null;
  if (snapshot.needsKeyRequest || newest.lacksKey) return { kind: 'publish' };
  const isLast = newest.deadline >= endSeconds(snapshot) + times.late;
  // Replace a request that a fast clock made too long, once that clock has been corrected.
  const isTooLong = isRefused(newest, times) && newest.deadline > nowSeconds + times.life;
  return publishIf(newest.market !== market || isTooLong || nowSeconds > newest.deadline - (isLast ? 0 : times.ahead));
}
