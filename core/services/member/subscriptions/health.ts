/** Gathers the facts from which a subscription's health follows. It reads the index as the last poll of the chain has left it. */

import { promiseOf } from '../../../sharing/listings/coverage.ts';
import { periodRange } from '../../../sharing/listings/periods.ts';
import { forkErrorOf } from '../../network/verification-view.ts';
import type { Subject } from '../health/monitor.ts';
import { endedSubscription, type SubscriptionFacts, subscriptionHealth } from '../health/rules.ts';
import type { Member } from '../member.ts';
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

async function factsOf({ participant: { index } }: Member, subscription: Subscription): Promise<SubscriptionFacts> {
  const snapshot = await subscription.snapshot();
  const { cadence, first } = snapshot.subscribed;
  const latest = snapshot.books.lastPayments(first);
  const offeredSeconds = await index.read((tables) => latest.flatMap(({ offerId }) => tables.offer(BigInt(offerId))?.atSeconds ?? []));
  return {
    state: stateOf(snapshot),
    isFeedEnded: snapshot.isFeedEnded,
    hasNewVersion: subscription.newVersion(snapshot) !== null,
    isOffline: index.status().trouble !== null,
    error: subscription.task.blockingError ?? (await forkErrorOf(index.provider)),
    timetable: { cadence, calendar: subscription.versions.calendar, promise: promiseOf(subscription.record.listing) },
    // The clock may have been ahead at the time of subscribing. The first request has the chain's time.
    startMs: Math.max(periodRange(cadence, first).fromMs, subscribedMs(subscription, snapshot)),
    deliveredMs: offeredSeconds.length === 0 ? null : 1000 * Math.max(...offeredSeconds),
  };
}

function subscribedMs({ record }: Subscription, { books }: Snapshot): number {
  const [request] = books.requestsOf(record.subscriptionId);
  return request === undefined ? record.sinceMs : 1000 * request.publishedAt;
}
