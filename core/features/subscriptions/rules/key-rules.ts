/**
 * The maker's rules for key trades: which key it buys, and when a failed trade is repeated (docs/spec/channels.md#key-trades).
 * Like the rules for periods in buyer-rules.ts, they are pure functions of the subscription's requests and offers on the chain.
 */
import { DAY_SECONDS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import { isProvedAsListed, otherColumns, otherOwner } from '../../listings/rules/as-listed.ts';
import { type PurchaseRules, purchaseRules, type SubscriptionSnapshot } from './buyer-rules.ts';
import type { FeedOffer, FeedRequest } from './feed-books.ts';

const VERSIONS_PER_DAY = 10;

type Books = Pick<SubscriptionSnapshot, 'subscribed' | 'books'>;

export function newestRequest({ subscribed, books }: Books): FeedRequest | undefined {
  return books.requestsOf(subscribed.subscriptionId).at(-1);
}

/** Returns the owner's offers of keys to this subscription, in the order of their requests. */
export function keyTradesOf({ subscribed, books }: Books): FeedOffer[] {
  const ofOwner = [...books.keyTrades.values()].filter(({ owner }) => owner === subscribed.owner);
  const byRequest = Map.groupBy(ofOwner, ({ requestId }) => requestId);
  return books.requestsOf(subscribed.subscriptionId).flatMap(({ requestId }) => byRequest.get(requestId) ?? []);
}

/** Returns the key that was bought for the newest request, even if it was refunded. */
export function newestBoughtKey(snapshot: Books): FeedOffer | undefined {
  const newest = newestRequest(snapshot);
  return keyTradesOf(snapshot).find(({ requestId, state }) => requestId === newest?.requestId && state !== 'open');
}

/** Returns the offers of keys that the market would still sell. */
export function openKeyOffers(snapshot: SubscriptionSnapshot): FeedOffer[] {
  return keyTradesOf(snapshot).filter(({ state, dueAt }) => state === 'open' && snapshot.nowSeconds <= dueAt);
}

const { B5, B8, B13, B15 } = purchaseRules;

export const keyRules = {
  B1: ({ offer }, { subscribed }) => (offer.owner === subscribed.owner ? null : otherOwner),
  B4: ({ offer }, { subscribed }) => (isProvedAsListed(offer.proved, subscribed.promised) ? null : otherColumns),
  B5,
  B8,
  B13,
  B15,
  K5: ({ offer }, snapshot) => {
    const isNeeded = offer.requestId === newestRequest(snapshot)?.requestId && newestBoughtKey(snapshot) === undefined;
    return isNeeded ? null : say`The subscription does not need this key.`;
  },
} as const satisfies PurchaseRules;

/** The ids of the paid offers whose key this home cannot read. */
type Unusable = { has(offerId: string): boolean };

/** Whether the newest request's key trade was refunded, or has given no usable key. */
export function hasKeyTradeFailed(snapshot: Books, unusable: Unusable): boolean {
  const bought = newestBoughtKey(snapshot);
  return bought !== undefined && (unusable.has(bought.offerId) || (bought.state !== 'sold' && bought.state !== 'paid'));
}

/** Whether a new request must replace a failed key trade. It waits a day, so a dishonest customer cannot cause many transactions. */
export function isKeyRetryDue(snapshot: SubscriptionSnapshot, unusable: Unusable): boolean {
  return hasKeyTradeFailed(snapshot, unusable) && snapshot.nowSeconds >= (newestRequest(snapshot)?.publishedAt ?? 0) + DAY_SECONDS;
}

/** Whether the customer's next version must wait. Each accepted version costs the maker a request and a key trade. */
export function hasTooManyVersions({ subscribed, books, nowSeconds }: SubscriptionSnapshot): boolean {
  const recent = books.requestsOf(subscribed.subscriptionId).filter(({ publishedAt }) => nowSeconds < publishedAt + DAY_SECONDS);
  return new Set(recent.map(({ version }) => version)).size >= VERSIONS_PER_DAY;
}
