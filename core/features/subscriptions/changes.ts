/**
 * Changes a running subscription, a buyer's standing order for a feed of readings. The buyer can change the limits (budget and end time),
 * or accept a new version of the feed's listing, which states its price and columns. A change applies on this computer at once. It is also
 * published as a new request on the blockchain, from which the buyer's other computers learn of it.
 */
import { say } from '../../base/sentence.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { requirementProblem } from '../../trade/buyer/requests/request-check.ts';
import { agreeToListing, cannotBuy, checkedOrder, readAcceptedListing } from '../listings/orders/accepted-listing.ts';
import type { Listing } from '../listings/rules/listing.ts';
import { budgetOf, lastPeriodOf } from './choices.ts';
import { requireFit } from './fleet-rules.ts';
import type { SubscriptionRecord } from './record.ts';
import { requireNotBoughtBefore } from './repeat-purchases.ts';
import { reconcileRequests } from './round.ts';
import { isStoppedOnChain, limitsOf } from './rules/buyer-rules.ts';
import type { Snapshot } from './rules/snapshot.ts';
import type { Subscription } from './subscription.ts';
import { isSuccessor } from './versions.ts';

type Change = RequestOf<'subscription.change'>;

export function requireNotStopped(snapshot: Snapshot): Snapshot {
  if (!snapshot.subscribed.isStopped && !isStoppedOnChain(snapshot)) return snapshot;
  throw cannotBuy('SUBSCRIPTION_STOPPED', say`The subscription has stopped.`, say`Subscribe again.`);
}

export async function changeLimits(subscription: Subscription, request: Change, caller: Caller): Promise<void> {
  const snapshot = requireNotStopped(await subscription.adoptVersion());
  const limits = changedLimits(snapshot, subscription.record.listing, request);
  await requireNotBoughtBefore(subscription.member.openHome, { ...subscription.record, first: limitsOf(snapshot).last + 1, limits });
  await subscription.save({ limits });
  await subscription.task.mutex(() => reconcileRequests(subscription, caller));
}

/** Switches to a newer version of the listing. For the current version, it changes only the limits. */
export async function acceptVersion(subscription: Subscription, request: RequestOf<'subscription.accept'>, caller: Caller) {
  const { openHome } = subscription.member;
  const snapshot = requireNotStopped(await subscription.adoptVersion());
  const { listing: current, pseudonymIndex, fleet } = subscription.record;
  if (request.version === current.version && request.price === current.price) return changeLimits(subscription, request, caller);

  const terms = request.terms ?? current.terms ?? undefined;
  const accepted = { ...request, terms, pseudonymIndex, listing: subscription.versions.link };
  const { listing } = await readAcceptedListing(subscription.member, accepted, caller.signal);
  if (!isSuccessor(current, listing))
    throw cannotBuy(
      'LISTING_CHANGED',
      say`You cannot switch to this version of the feed, because it has different periods, allows the owner more time to record each period, or lacks columns that you receive.`,
      say`Keep your version.`,
    );
  if (fleet !== undefined) requireFit(fleet, listing, say`Keep your version.`);
  const problem = await requirementProblem(openHome, listing.conditions);
  if (problem !== null) throw problem;

  // If the feed was free so far, the user must choose a budget for a version that has a price.
  const limits = changedLimits(snapshot, listing, current.price === '0' ? { budget: request.budget ?? '0' } : request);
  await checkedOrder(openHome, listing);
  await agreeToListing(openHome, listing);
  await subscription.save({ listing, limits });
  await subscription.task.mutex(() => reconcileRequests(subscription, caller));
}

function changedLimits(snapshot: Snapshot, listing: Listing, request: Omit<Change, 'subscriptionId'>): SubscriptionRecord['limits'] {
  const { cadence, first } = snapshot.subscribed;
  const old = limitsOf(snapshot);
  const oldBudget = old.budget === null ? null : String(old.budget);
  // A feed that has become free retains its budget, because a request at the old price may still be open.
  const budget = request.budget === undefined ? oldBudget : (budgetOf(listing, request.budget) ?? oldBudget);
  const last = request.untilMs === undefined ? old.last : lastPeriodOf(cadence, first, request.untilMs);
  const isChanged = budget !== oldBudget || last !== old.last;
  return { revision: isChanged ? old.revision + 1 : old.revision, last, budget };
}
