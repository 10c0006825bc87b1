/** Gathers the facts from which a subscription's health follows. It reads the index as the last poll of the chain has left it. */

import type { HealthView } from '../../../../operations/health.ts';
import { promiseOf } from '../../../../sharing/listings/coverage.ts';
import { periodRange } from '../../../../sharing/listings/periods.ts';
import { forkErrorOf } from '../../../network/verification-view.ts';
import { confirmationFor } from '../../market/shares/accepted-invitations.ts';
import { neededParts } from '../../work/health/connection.ts';
import type { Subject } from '../../work/health/monitor.ts';
import { endedSubscription, type SubscriptionFacts, subscriptionHealth } from '../../work/health/rules.ts';
import type { Member } from '../../work/member.ts';
import { type Snapshot, stateOf } from './snapshot.ts';
import type { Subscription } from './subscription.ts';

export function subscriptionSubject(member: Member, subscription: Subscription): Subject {
  const { subscriptionId, isStopped } = subscription.record;
  const read = () => member.participant.index.reading(() => factsOf(member, subscription), { orOld: true, freshMs: Infinity });
  return {
    key: subscriptionId,
    about: { kind: 'subscription', id: subscriptionId, side: 'consumer' },
    name: subscription.name,
    isInFleet: subscription.record.fleet !== undefined,
    examine: async (nowMs) => (isStopped ? endedSubscription : subscriptionHealth(await read(), nowMs)),
  };
}

/** Returns the health monitor's last result if the subscription's task has not run since. Any change on the chain would have woken it. */
export function restingState(
  member: Member,
  subscription: Subscription,
): { snapshot: Snapshot; health: HealthView; obstacle: null } | undefined {
  const { subscriptionId, task, lastSnapshot: snapshot } = subscription;
  const { state, lastSuccessMs } = task.status;
  // The monitor takes no snapshot of a stopped subscription.
  if (state !== 'waiting' || lastSuccessMs === null || snapshot === undefined || snapshot.subscribed.isStopped) return undefined;
  const health = member.health.lastOf(subscriptionId, lastSuccessMs);
  return health && { snapshot, health, obstacle: null };
}

async function factsOf(member: Member, subscription: Subscription): Promise<SubscriptionFacts> {
  const { index, memory } = member.participant;
  const snapshot = await subscription.snapshot();
  const { cadence, first } = snapshot.subscribed;
  const latest = snapshot.books.lastPayments(first);
  const offeredSeconds = await index.read((tables) => latest.flatMap(({ offerId }) => tables.offer(BigInt(offerId))?.atSeconds ?? []));
  const isUndeliveredShare = subscription.record.listing.partnersOnly && offeredSeconds.length === 0;
  const [firstRequest] = snapshot.books.requestsOf(subscription.subscriptionId);
  // Prefer the chain's time, because this computer's clock may have been ahead when the user subscribed.
  const subscribedMs = firstRequest === undefined ? subscription.record.sinceMs : 1000 * firstRequest.publishedAt;

  return {
    state: stateOf(snapshot),
    isFeedEnded: snapshot.isFeedEnded,
    hasNewVersion: subscription.newVersion(snapshot) !== null,
    hasWorked: subscription.task.status.lastSuccessMs !== null,
    connection: await neededParts(member, 'subscription'),
    isRestored: memory.loss !== null,
    error: subscription.task.blockingError ?? (await forkErrorOf(index.provider)),
    timetable: { cadence, calendar: subscription.versions.calendar, promise: promiseOf(subscription.record.listing) },
    startMs: Math.max(periodRange(cadence, first).fromMs, subscribedMs),
    deliveredMs: offeredSeconds.length === 0 ? null : 1000 * Math.max(...offeredSeconds),
    confirmation: isUndeliveredShare ? await confirmationFor(member.participant, subscription.subscriptionId) : undefined,
  };
}
