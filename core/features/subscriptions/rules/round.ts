/**
 * Decides the steps of a subscription's round, from a snapshot and the little that the round remembers (docs/spec/subscriptions.md).
 * The stages are: publish or close requests, buy a channel's key, buy a period, and wait. ../round.ts performs the steps. Invariants:
 * - Every signature rests on a {@link VerifiedSnapshot}. A request and a purchase are checked again at the moment of signing.
 * - A round publishes at most one request, and begins to buy at most one key and one period, the oldest that the rules allow.
 * - An offer that fails through its own fault is set aside for a while, so it blocks no other offer.
 */
import { AppError, isAppError } from '../../../base/app-error.ts';
import { isBlamedOn } from '../../../base/error-traits.ts';
import { type LocalizedText, type Sentence, say } from '../../../base/sentence.ts';
import { transientErrors } from '../../../platform/rules/messages/service-ports.ts';
import type { BoughtWork } from '../../../trade/rules/purchase-workflow.ts';
import { offerReplaced } from '../../listings/rules/as-listed.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import { limitsOf, openOffers, type Purchase, purchaseRules, type RequestStep, refusal, refusalOf, requestStep } from './buyer-rules.ts';
import type { FeedOffer } from './feed-books.ts';
import { keyRules, openKeyOffers } from './key-rules.ts';
import { type Snapshot, stateOf, type VerifiedSnapshot } from './snapshot.ts';

/**
 * The pause between two rounds. `rest` is the default. `machine` is for a fleet's machine, and is longer because version-watch.ts wakes it
 * for a new version. `waiting` applies while an offer waits for something that no event announces.
 */
export const PAUSE_MS = { rest: 10 * 60_000, machine: 60 * 60_000, waiting: 15_000 };

const goods = { key: { offersIn: openKeyOffers, rules: keyRules }, period: { offersIn: openOffers, rules: purchaseRules } };
export type Goods = keyof typeof goods;
type PurchaseStep = { readonly kind: 'buy' | 'fail' } | { readonly kind: 'set-aside'; readonly reason: LocalizedText };

export function nextRequestStep(snapshot: VerifiedSnapshot, hasPublished: boolean): RequestStep | null {
  const step = requestStep(snapshot);
  return step?.kind === 'publish' && (hasPublished || snapshot.isOwnerRevoked) ? null : step;
}

/** Returns why a prepared request must not be signed, or null. `keepsChannel` is whether it still asks for a key exactly if it should. */
export function refusalToPublish(now: VerifiedSnapshot, version: number, revision: number, keepsChannel: boolean): Sentence | null {
  const isDue = requestStep(now)?.kind === 'publish' && limitsOf(now).revision === revision;
  return isDue && now.subscribed.version === version && keepsChannel ? null : say`The subscription has changed.`;
}

/** Chooses the offer to buy next. A shared snapshot is enough, because {@link refusalToPay} has the last word. */
export function nextOffer(kind: Goods, snapshot: Snapshot, setAside: { has(offerId: string): boolean }): FeedOffer | undefined {
  if (snapshot.isOwnerRevoked) return undefined;
  const { offersIn, rules } = goods[kind];
  return offersIn(snapshot).find((offer) => !setAside.has(offer.offerId) && refusalOf(offer, snapshot, rules) === null);
}

/** @throws AppError `JUDGES_CANNOT_CHECK` if the purchase must wait, which the user should see */
export function requireJudges(kind: Goods, purchase: Purchase, snapshot: Snapshot): void {
  const what = purchase.judgesAnswer ? null : refusal(purchase, snapshot, goods[kind].rules);
  const remedy = 'The subscription continues automatically once this problem is solved.';
  if (what !== null) throw new AppError('JUDGES_CANNOT_CHECK', { what, consequence: 'Nothing was paid.', remedy });
}

/**
 * Sets aside an offer that this home has already bought. A blockchain that Vouchsafe does not run can lose a purchase while the local record
 * still shows it as finished. Buying again would do nothing, and the rounds would repeat without a pause.
 */
export function purchaseStep(earlier: BoughtWork | undefined): PurchaseStep {
  if (earlier?.state !== 'ended' || earlier.outcome === 'unsold') return { kind: 'buy' };
  return { kind: 'set-aside', reason: say`This computer has bought this offer, but the chain shows it as open.` };
}

/** Returns why the payment for a chosen offer must not be signed, or null. */
export function refusalToPay(now: VerifiedSnapshot, kind: Goods, purchase: Purchase): Sentence | null {
  const { offersIn, rules } = goods[kind];
  const offer = offersIn(now).find(({ offerId }) => offerId === purchase.offer.offerId);
  return offer === undefined ? offerReplaced : refusal({ ...purchase, offer }, now, rules);
}

/** Sets an offer aside if it is to blame for its failed purchase. Any other error makes the round fail. */
export function stepAfterFailure(error: unknown): PurchaseStep {
  const isOfOffer = isAppError(error) && isBlamedOn(error, 'offer') && !transientErrors.includes(error.code);
  return isOfOffer ? { kind: 'set-aside', reason: error.sentences.what } : { kind: 'fail' };
}

/** Returns the pause after a round that has found nothing to buy, or null to wait for a change. */
export function pauseAfter(snapshot: Snapshot, restMs: number, nowMs: number): number | null {
  if (stateOf(snapshot) === 'stopped') return null;
  const isEarly = ({ delivery }: FeedOffer) => delivery !== null && delivery.to > 1000 * snapshot.blockSeconds && delivery.to <= nowMs;
  if (openOffers(snapshot).some(isEarly)) return PAUSE_MS.waiting;
  const { cadence } = snapshot.subscribed;
  return Math.min(restMs, periodRange(cadence, periodAt(cadence, nowMs)).toMs - nowMs + 1000);
}
