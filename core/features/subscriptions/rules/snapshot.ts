/**
 * Derives a subscription's state, such as running or paused, and the warnings that its user sees. A subscription buys a feed one period
 * (such as an hour) at a time, within a budget. These functions read only a `Snapshot`, which joins the stored settings with the *books*:
 * the subscription's requests, offers and payments on the chain.
 */
import { english, type LocalizedText, type Sentence, say, sentenceOf } from '../../../base/sentence.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { SubscriptionView } from '../operations/subscriptions.ts';
import {
  blockingPurchases,
  endSeconds,
  isOver,
  isRefused,
  isStoppedOnChain,
  limitsOf,
  openOffers,
  periodsLeft,
  refusalOf,
  type SubscriptionSnapshot,
} from './buyer-rules.ts';
import type { FeedOffer } from './feed-books.ts';

export interface Snapshot extends SubscriptionSnapshot {
  /** The sold offers whose data has failed its check on this computer. */
  readonly refused: ReadonlySet<string>;
  readonly isOwnerRevoked: boolean;
  readonly isFeedEnded: boolean;
  /** The paid periods that the table lacks, with their reasons (collector.ts). */
  readonly gaps: ReadonlyMap<number, LocalizedText | null>;
}

/** The protected field keeps a literal, or a changed copy, from having this type. */
declare class Verified {
  protected readonly isVerified: true;
}
/** A snapshot whose read has asked the chain itself, and shared no earlier answer. Only `Subscription.verifiedSnapshot` makes one. */
export type VerifiedSnapshot = Snapshot & Verified;

/** The user is warned when only this fraction of the budget or of the time is left. */
const WARNING_FRACTION = 0.1;
const WARNING_SECONDS_MAX = 7 * 86_400;

/** Returns the failed deliveries that the user must acknowledge before the subscription buys again. */
export function failedDeliveries(snapshot: Snapshot): FeedOffer[] {
  return blockingPurchases(snapshot).filter(({ offerId, state }) => state !== 'sold' || snapshot.refused.has(offerId));
}

export function stateOf(snapshot: Snapshot): SubscriptionView['state'] {
  const { subscribed, books } = snapshot;
  if (subscribed.isStopped) return 'stopped';
  const isBuying =
    books.unpaidOf(subscribed.subscriptionId).some(({ state, offerId }) => state === 'sold' && !snapshot.refused.has(offerId)) ||
    openOffers(snapshot).some((offer) => refusalOf(offer, snapshot) === null);
  // The owner offers the oldest period first, so a paid last period means that no further offers are expected.
  const isDone = isOver(snapshot) || (books.paidFor(limitsOf(snapshot).last) !== undefined && !isBuying);
  if (isDone || snapshot.isOwnerRevoked) return 'ended';
  if (isStoppedOnChain(snapshot)) return 'stopped';
  if (failedDeliveries(snapshot).length > 0) return 'paused';
  return periodsLeft(snapshot) === 0 && !isBuying ? 'used-up' : 'running';
}

/**
 * Whether a subscription is still active, and so blocks a second subscription to its feed.
 * One with a used-up budget counts as active, because a repeated command would otherwise renew the budget.
 */
export function isActiveSubscription(snapshot: Snapshot): boolean {
  return !['stopped', 'ended'].includes(stateOf(snapshot));
}

/** Returns the subscription's latest period that is already over. The result is below `first` if there is none. */
export function lastEndedPeriod(snapshot: SubscriptionSnapshot): number {
  return Math.min(limitsOf(snapshot).last, periodAt(snapshot.subscribed.cadence, 1000 * snapshot.nowSeconds) - 1);
}

/** Returns one warning for each reason that keeps paid periods out of the table. */
function gapWarnings({ gaps }: Snapshot): Map<string, Sentence> {
  const reasons = [...gaps.values()].filter((reason) => reason !== null);
  const warnings = new Map<string, Sentence>();
  for (const [text, same] of Map.groupBy(reasons, (reason) => english(reason))) {
    const reason = sentenceOf(same[0] as LocalizedText);
    warnings.set(`gaps ${same.length} ${text}`, say`Your table lacks ${same.length} of the delivered periods. ${reason}`);
  }
  return warnings;
}

/** Returns the warnings by key. A key stays the same until the user changes something, so each warning gets only one notice. */
export function warningsOf(snapshot: Snapshot): Map<string, Sentence> {
  const { subscribed, books, nowSeconds } = snapshot;
  const { revision, last } = limitsOf(snapshot);
  const state = stateOf(snapshot);
  const left = periodsLeft(snapshot);
  const end = endSeconds(snapshot);
  const warnings = gapWarnings(snapshot);

  if (state === 'stopped') return warnings;
  if (snapshot.isOwnerRevoked) return warnings.set('revoked', say`The owner of this feed is not a member any more. No deliveries follow.`);
  if (snapshot.isFeedEnded && state !== 'ended') warnings.set('ended', say`The owner has ended this feed.`);
  if (state === 'paused')
    warnings.set(
      `paused ${failedDeliveries(snapshot)[0]?.offerId}`,
      say`A delivery failed its check. No more data arrives until you resume the subscription.`,
    );
  if (state === 'used-up') warnings.set(`used-up ${revision}`, say`The budget is used up. Raise it to get further periods.`);
  if (state !== 'running') return warnings;

  const newest = books.requestsOf(subscribed.subscriptionId).at(-1);
  if (newest !== undefined && isRefused(newest))
    warnings.set(`clock ${revision}`, say`The clock of this computer was days ahead, so the owner makes no offers. Set the clock right.`);
  const sold = books.unpaidOf(subscribed.subscriptionId).filter((offer) => offer.state === 'sold');
  const bought = sold.length + books.paidCount(subscribed.subscriptionId);
  const periodsToCome = last - subscribed.first + 1 - bought;
  const affordable = bought + left;
  if (left > 0 && left < Math.min(periodsToCome, affordable) && left <= Math.ceil(WARNING_FRACTION * affordable))
    warnings.set(`budget ${revision}`, say`The budget is almost used up. Periods that it still pays for: ${left}.`);

  const length = end - periodRange(subscribed.cadence, subscribed.first).fromMs / 1000;
  if (nowSeconds < end && end - nowSeconds <= Math.min(WARNING_FRACTION * length, WARNING_SECONDS_MAX))
    warnings.set(`time ${last}`, say`The subscription ends soon: ${new Date(1000 * end)}.`);
  return warnings;
}
