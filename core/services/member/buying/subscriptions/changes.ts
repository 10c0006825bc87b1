/** Changes a subscription's limits or version. A change binds this home at once, and other computers when its request is on the chain. */
import { say } from '../../../../base/sentence.ts';
import type { RequestOf } from '../../../../operations/table.ts';
import { isStoppedOnChain, limitsOf } from '../../../../sharing/listings/buyer-rules.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';
import { agreeToTerms } from '../../data/terms-of-use.ts';
import { requirementProblem } from '../../market/requests/requirement-check.ts';
import type { Member } from '../../work/member.ts';
import type { Caller } from '../../work/progress.ts';
import { cannotBuy, readAccepted } from '../orders/accepted-listing.ts';
import { budgetOf, lastPeriodOf } from './choices.ts';
import { requireUnbought } from './earlier-buyers.ts';
import { requireFit } from './fleet-records.ts';
import type { SubscriptionRecord } from './record.ts';
import type { Snapshot } from './snapshot.ts';
import type { Subscription } from './subscription.ts';
import { isSuccessor } from './versions.ts';

type Change = RequestOf<'subscription.change'>;

export function requireNotStopped(snapshot: Snapshot): Snapshot {
  if (!snapshot.subscribed.isStopped && !isStoppedOnChain(snapshot)) return snapshot;
  throw cannotBuy('SUBSCRIPTION_STOPPED', say`The subscription has stopped.`, say`Subscribe again.`);
}

export async function changeLimits({ participant }: Member, subscription: Subscription, asked: Change, caller: Caller): Promise<void> {
  const snapshot = requireNotStopped(await subscription.adoptVersion());
  const limits = changedLimits(snapshot, subscription.record.listing, asked);
  await requireUnbought(participant, { ...subscription.record, first: limitsOf(snapshot).last + 1, limits });
  await subscription.save({ limits });
  await subscription.task.mutex(() => subscription.reconcileRequests(caller));
}

/** Accepting the same version again changes nothing. */
export async function acceptVersion(member: Member, subscription: Subscription, asked: RequestOf<'subscription.accept'>, caller: Caller) {
  const { participant } = member;
  const snapshot = requireNotStopped(await subscription.adoptVersion());
  const { listing: current, pseudonymIndex, fleet } = subscription.record;
  if (asked.version === current.version && asked.price === current.price) return changeLimits(member, subscription, asked, caller);
  const terms = asked.terms ?? current.terms ?? undefined;
  const { listing } = await readAccepted(member, { ...asked, terms, pseudonymIndex, listing: subscription.versions.link }, caller.signal);
  if (!isSuccessor(current, listing))
    throw cannotBuy(
      'LISTING_CHANGED',
      say`This version has other periods, weakens the deadline, or lacks columns of yours.`,
      say`Keep your version.`,
    );
  if (fleet !== undefined) requireFit(fleet.template, listing, say`Keep your version.`);
  const problem = await requirementProblem(participant, listing.conditions);
  if (problem !== null) throw problem;
  // A feed that was free needs a budget now.
  const limits = changedLimits(snapshot, listing, current.price === '0' ? { budget: asked.budget ?? '0' } : asked);
  if (listing.terms !== null) await agreeToTerms(participant, listing.listingId.slice(2), listing.terms);
  await subscription.save({ listing, limits });
  await subscription.task.mutex(() => subscription.reconcileRequests(caller));
}

function changedLimits(snapshot: Snapshot, listing: Listing, asked: Omit<Change, 'subscriptionId'>): SubscriptionRecord['limits'] {
  const { cadence, first } = snapshot.subscribed;
  const old = limitsOf(snapshot);
  const oldBudget = old.budget === null ? null : String(old.budget);
  // A feed that has become free keeps its budget, which still binds an older program that buys at the old price.
  const budget = asked.budget === undefined ? oldBudget : (budgetOf(listing, asked.budget) ?? oldBudget);
  const last = asked.untilMs === undefined ? old.last : lastPeriodOf(cadence, first, asked.untilMs);
  const isChanged = budget !== oldBudget || last !== old.last;
  return { revision: isChanged ? old.revision + 1 : old.revision, last, budget };
}
