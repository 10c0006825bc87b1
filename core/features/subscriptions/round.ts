/**
 * Performs the steps that rules/round.ts decides. Each round of a subscription's background task keeps a request open on the chain, buys at
 * most one offered period, and writes the paid data into the buyer's table.
 */
import type { Hex } from '../../base/bytes.ts';
import type { Sentence } from '../../base/sentence.ts';
import { tradeTools } from '../../platform/member/home/trade-tools.ts';
import { renewFirst } from '../../platform/member/membership/identity/renewal.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import { loadPurchase } from '../../trade/buyer/purchases.ts';
import { publishDraft } from '../../trade/buyer/requests/publish-request.ts';
import { checkJudges } from '../../trade/market/judge-check.ts';
import { draftRequest } from '../../trade/rules/request-workflow.ts';
import { checkedOrder, termsFor } from '../listings/orders/accepted-listing.ts';
import { ignoreRefusal, runPurchase, signingGuard } from '../listings/orders/automatic-purchase.ts';
import { claimFor } from '../listings/partners/accepted-invitations.ts';
import { buildOrderRequirement, type Order } from '../listings/rules/order.ts';
import { notifyWarnings } from './health.ts';
import { limitsOf, nextDeadline } from './rules/buyer-rules.ts';
import type { FeedOffer } from './rules/feed-books.ts';
import { keyTradesOf } from './rules/key-rules.ts';
import { limitsField } from './rules/limits.ts';
import * as rules from './rules/round.ts';
import { isActiveSubscription, lastEndedPeriod, type Snapshot, stateOf, type VerifiedSnapshot } from './rules/snapshot.ts';
import type { Subscription } from './subscription.ts';
import { followVersions } from './version-watch.ts';

/** Returns the pause before the next round. Each stage runs even if another fails, so an unwritable table lets no request expire. */
export async function runRound(subscription: Subscription, caller: Caller): Promise<number | null> {
  const { member, collector, receiver, setAside } = subscription;
  collector.watch(subscription.task);
  for (const [offerId, { atMs }] of setAside)
    if (Math.abs(member.openHome.clock.nowMs() - atMs) >= rules.PAUSE_MS.rest) setAside.delete(offerId);
  const failures: unknown[] = [];
  const attempt = <Result>(step: Promise<Result>) => step.catch((error: unknown) => void failures.push(error));
  await attempt(reconcileRequests(subscription, caller));
  const hasTriedKey = await attempt(buyKey(subscription, caller));
  const hasTried = await attempt(buyPeriod(subscription, caller));
  await attempt(receiver.receive(caller));
  await attempt(subscription.fillTable(caller));
  receiver.noteGaps();
  const pauseMs = await attempt(finishRound(subscription));
  if (failures.length > 0) throw failures[0];
  return hasTried || hasTriedKey ? 0 : (pauseMs ?? null);
}

/** Publishes the next request if it is due, and closes those of a stopped subscription. The caller must hold the task's mutex. */
export async function reconcileRequests(subscription: Subscription, caller: Caller): Promise<void> {
  const { member, account } = subscription;
  for (let hasPublished = false; ;) {
    const snapshot = await subscription.skipEarlierFeeds(await subscription.adoptVersion());
    const step = rules.nextRequestStep(snapshot, hasPublished);
    if (step === null) return;
    hasPublished ||= step.kind === 'publish';
    if (step.kind === 'publish') await publish(subscription, snapshot, caller).catch(ignoreRefusal);
    else {
      const { requestId, market } = step.request;
      const call = { contract: 'tradeMarket', method: 'close', arguments: [requestId] } as const;
      await tradeTools(member.openHome, {}, market).outbox.performAgain(`close-${requestId.slice(2)}`, account, call);
    }
  }
}

function guardOf(subscription: Subscription, { signal }: Caller, refusal: (now: VerifiedSnapshot) => Sentence | null) {
  const { member, account } = subscription;
  return signingGuard(member, account.address, signal, async () => refusal(await subscription.verifiedSnapshot()));
}

async function publish(subscription: Subscription, snapshot: VerifiedSnapshot, caller: Caller): Promise<void> {
  const { member, account, keys } = subscription;
  const { openHome } = member;
  const { subscriptionId: id, first, listing, secret, pseudonymIndex } = subscription.record;
  const { signal, onProgress } = caller;
  const limits = limitsOf(snapshot);
  await renewFirst(member, signal);
  await openHome.membership.requireLive(pseudonymIndex, 'consumer');

  const claim = await claimFor(openHome, listing, account);
  const order = buildOrderRequirement({ listing, secret }, account.address, { id, first, last: limits.last }, claim);
  const asksForKey = keys.isWanted;
  const ordered: Order = asksForKey ? { ...order.for, channel: 1 } : order.for;
  const description = { ...order, for: ordered, limits: limitsField(openHome.random, account.privateKey, limits) };
  const terms = termsFor(listing, nextDeadline(snapshot));
  const prepared = await checkedOrder(openHome, listing, description);
  const draft = draftRequest(tradeTools(openHome), openHome.keysOf(pseudonymIndex), prepared, terms);

  const refusal = (now: VerifiedSnapshot) => rules.refusalToPublish(now, listing.version, limits.revision, keys.isWanted === asksForKey);
  const guard = guardOf(subscription, caller, refusal);
  await publishDraft(openHome, draft, { signal, onState: (step) => onProgress({ step, fraction: null }) }, guard);
  keys.notePublished(asksForKey);
}

/** Finishes a key trade in progress, and then tries to buy the key for the newest request. Returns whether there was one. */
async function buyKey(subscription: Subscription, caller: Caller): Promise<boolean> {
  const { member } = subscription;
  const snapshot = await subscription.recentSnapshot();
  for (const { offerId, state } of keyTradesOf(snapshot))
    if (state === 'sold' && (await loadPurchase(member.openHome, offerId))?.state !== 'refused')
      await member.throttles.purchases(caller.signal, () => runPurchase(member, offerId, caller));
  if (!isActiveSubscription(snapshot)) return false;
  await subscription.keys.checkNewest(caller);
  return buyNext(subscription, 'key', snapshot, caller);
}

/** Finishes the purchases in progress, and then tries to buy the oldest period that the rules allow. Returns whether there was one. */
async function buyPeriod(subscription: Subscription, caller: Caller): Promise<boolean> {
  const { member, subscriptionId } = subscription;
  let snapshot = await subscription.recentSnapshot();
  await subscription.events.begin(snapshot);
  for (const { offerId, state } of snapshot.books.unpaidOf(subscriptionId))
    if (state === 'sold' && !snapshot.refused.has(offerId)) {
      await member.throttles.purchases(caller.signal, () => runPurchase(member, offerId, caller));
      snapshot = await subscription.snapshot();
    }
  return buyNext(subscription, 'period', snapshot, caller);
}

async function buyNext(subscription: Subscription, kind: rules.Goods, snapshot: Snapshot, caller: Caller): Promise<boolean> {
  const offer = rules.nextOffer(kind, snapshot, subscription.setAside);
  if (offer !== undefined) await subscription.member.throttles.purchases(caller.signal, () => buy(subscription, offer, snapshot, caller));
  return offer !== undefined;
}

async function buy(subscription: Subscription, offer: FeedOffer, snapshot: Snapshot, caller: Caller): Promise<void> {
  const { member, setAside } = subscription;
  const { openHome } = member;
  const { offerId } = offer;
  const kind = snapshot.books.keyTrades.has(offerId) ? 'key' : 'period';
  const { isMajority: judgesAnswer } = await checkJudges(await openHome.pkg.current(), offer.market);
  rules.requireJudges(kind, { offer, described: offer.described, judgesAnswer }, snapshot);

  const rule = (described: Hex) =>
    guardOf(subscription, caller, (now) => rules.refusalToPay(now, kind, { offer, described, judgesAnswer }))();
  let step = rules.purchaseStep(await loadPurchase(openHome, offerId));
  try {
    if (step.kind === 'buy') await runPurchase(member, offerId, caller, rule);
  } catch (error) {
    step = rules.stepAfterFailure(error);
    if (step.kind === 'fail') ignoreRefusal(error);
  }
  if (step.kind === 'set-aside') setAside.set(offerId, { reason: step.reason, atMs: openHome.clock.nowMs() });
}

/** Follows the feed's versions, notifies the user of new warnings, and returns the pause before the next round. */
async function finishRound(subscription: Subscription): Promise<number | null> {
  const { member, keys, setAside } = subscription;
  const snapshot = await subscription.recentSnapshot();
  const { subscribed, books } = snapshot;
  const period = lastEndedPeriod(snapshot);
  const nowMs = member.openHome.clock.nowMs();
  const isOverdue = stateOf(snapshot) === 'running' && period >= subscribed.first && books.paidFor(period) === undefined;
  member.agenda.expect(subscribed.subscriptionId, isOverdue && !snapshot.isFeedEnded && !keys.isActive);

  const restMs = subscription.record.fleet === undefined || setAside.size > 0 ? rules.PAUSE_MS.rest : rules.PAUSE_MS.machine;
  if (await followVersions(subscription, snapshot, restMs)) return 0;
  await notifyWarnings(subscription, snapshot);
  return rules.pauseAfter(snapshot, restMs, nowMs);
}
