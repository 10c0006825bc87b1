/**
 * Connects a subscription to the health monitor, which tells the user when data stops arriving. This file gathers the monitor's inputs,
 * called facts, such as the state of the connections and the time when data last arrived. `subscriptionHealth` derives the health from
 * them. Facts about the blockchain come from the index, its local database, without a new poll. This file also announces the warnings.
 */

import { english, type Sentence, say } from '../../base/sentence.ts';
import type { Subject } from '../../platform/member/work/health/monitor.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { forkErrorOf } from '../../platform/network-file/verification-view.ts';
import type { HealthView } from '../../platform/operations/health.ts';
import { neededParts } from '../feeds/needed-parts.ts';
import { promiseOf } from '../feeds/rules/coverage.ts';
import { confirmationFor } from '../listings/partners/accepted-invitations.ts';
import { periodRange } from '../periods/rules/periods.ts';
import { endedSubscription, type SubscriptionFacts, subscriptionHealth } from './health-rules.ts';
import { lastMessageMs } from './purchases/stored-messages.ts';
import { isActiveSubscription, type Snapshot, stateOf, warningsOf } from './rules/snapshot.ts';
import type { Subscription } from './subscription.ts';
import { isOvertaken } from './versions.ts';

const NOTIFIED_MAX = 20;
/** Matches the keys of the warnings that get no notice of their own, because the health monitor already announces them. */
const HEALTH_WARNINGS = /^(ended|paused|used-up)\b/;

export function subscriptionSubject(member: MemberContext, subscription: Subscription): Subject {
  const { subscriptionId, isStopped } = subscription.record;
  return {
    key: subscriptionId,
    about: { kind: 'subscription', id: subscriptionId, side: 'consumer' },
    name: subscription.name,
    isInFleet: subscription.record.fleet !== undefined,
    examine: async (nowMs) => (isStopped ? endedSubscription : subscriptionHealth(await factsOf(member, subscription, nowMs), nowMs)),
    readMachineState: () => readMachineState(member, subscription),
  };
}

/** Returns null unless the subscription's feed is the present feed of a fleet's machine. */
export async function readMachineState({ machines }: MemberContext, { record, listingId }: Subscription) {
  return record.fleet === undefined ? null : machines.receivedState(listingId);
}

/**
 * Returns the cached snapshot and health, if the subscription's task has not run since the monitor's last check.
 * They are still valid then, because any relevant change on the chain would have woken the task.
 */
export function restingState(subscription: Subscription): { snapshot: Snapshot; health: HealthView; obstacle: null } | undefined {
  const { member, subscriptionId, task, lastSnapshot: snapshot } = subscription;
  const { state, lastSuccessMs } = task.status;
  // The monitor takes no snapshot of a stopped subscription.
  if (state !== 'waiting' || lastSuccessMs === null || snapshot === undefined || snapshot.subscribed.isStopped) return undefined;
  const health = member.health.lastOf(subscriptionId, lastSuccessMs);
  return health && { snapshot, health, obstacle: null };
}

type NetworkFacts = Pick<SubscriptionFacts, 'connection' | 'error'>;
const pendingNetworkReads = new WeakMap<MemberContext, Promise<NetworkFacts>>();

/** Reads the state of the network. The monitor examines all subscriptions at once, so concurrent calls share one read. */
function networkFacts(member: MemberContext): Promise<NetworkFacts> {
  const read = async () => ({
    connection: await neededParts(member, 'subscription'),
    error: await forkErrorOf(member.openHome.index.provider),
  });
  return pendingNetworkReads.getOrInsertComputed(member, () => read().finally(() => pendingNetworkReads.delete(member)));
}

interface ChainFacts {
  readonly snapshot: Snapshot;
  /** When the latest paid period was offered, or arrived as a data message. */
  readonly deliveredMs: number | null;
}
const lastChainFacts = new WeakMap<Subscription, ChainFacts>();

/**
 * Reads a subscription's state from the chain index.
 * For a fleet's machine, the result is cached until its task runs again, because any relevant change on the chain wakes that task.
 */
async function chainFacts({ openHome }: MemberContext, subscription: Subscription): Promise<ChainFacts> {
  const { index, memory } = openHome;
  const { task, record, lastSnapshot } = subscription;
  const known = lastChainFacts.get(subscription);
  const isIdle = record.fleet !== undefined && task.status.state === 'waiting' && memory.loss === null;
  if (isIdle && known !== undefined && known.snapshot === lastSnapshot) return known;

  const read = async () => {
    const snapshot = await subscription.snapshot();
    const latest = snapshot.books.lastPayments(snapshot.subscribed.first);
    const offeredSeconds = await index.read((tables) => latest.flatMap(({ offerId }) => tables.offer(BigInt(offerId))?.atSeconds ?? []));
    const timesMs = offeredSeconds.map((seconds) => 1000 * seconds).concat(lastMessageMs(openHome, record, snapshot) ?? []);
    return { snapshot, deliveredMs: timesMs.length === 0 ? null : Math.max(...timesMs) };
  };
  const facts = await index.reading(read, { orOld: true, freshMs: Infinity });
  lastChainFacts.set(subscription, facts);
  return facts;
}

async function factsOf(member: MemberContext, subscription: Subscription, nowMs: number): Promise<SubscriptionFacts> {
  const { openHome } = member;
  const [network, { snapshot: taken, deliveredMs }] = await Promise.all([networkFacts(member), chainFacts(member, subscription)]);
  const snapshot = { ...taken, nowSeconds: Math.max(taken.nowSeconds, Math.floor(nowMs / 1000)) };
  const { subscriptionId, record, versions, task } = subscription;
  const { cadence, first } = snapshot.subscribed;
  const isUndeliveredShare = record.listing.partnersOnly && deliveredMs === null;
  const [firstRequest] = snapshot.books.requestsOf(subscriptionId);
  // Prefer the chain's time, because this computer's clock may have been ahead when the user subscribed.
  const subscribedMs = firstRequest === undefined ? record.sinceMs : 1000 * firstRequest.publishedAt;

  return {
    state: stateOf(snapshot),
    isFeedEnded: versions.newest.ended,
    isMachinePaused: record.fleet?.customer !== undefined && (await member.machines.offeredState(subscription.listingId)) === 'paused',
    // This is a getter because comparing two versions is slow, and only an overdue subscription needs the result.
    get hasNewVersion() {
      return subscription.newVersion(snapshot) !== null;
    },
    hasWorked: task.status.lastSuccessMs !== null,
    connection: network.connection,
    isRestored: openHome.memory.loss !== null,
    error: task.blockingError ?? network.error,
    timetable: { cadence, calendar: versions.calendar, promise: promiseOf(record.listing) },
    startMs: Math.max(periodRange(cadence, first).fromMs, subscribedMs),
    deliveredMs,
    confirmation: isUndeliveredShare ? await confirmationFor(openHome, subscriptionId) : undefined,
  };
}

/** Returns {@link warningsOf}, and the warnings about a new version, refused messages and rounded values. */
export function currentWarnings(subscription: Subscription, snapshot: Snapshot): Map<string, Sentence> {
  const warnings = warningsOf({ ...snapshot, isFeedEnded: subscription.versions.newest.ended });
  const next = subscription.newVersion(snapshot);
  if (next !== null && isOvertaken(snapshot, next))
    warnings.set(
      `version ${next.version}`,
      say`The owner changed the feed before your subscription arrived. Accept the new version to get deliveries.`,
    );
  for (const [key, warning] of subscription.receiver.warnings()) warnings.set(key, warning);
  if (subscription.keys.hasFailed && isActiveSubscription(snapshot))
    warnings.set(
      'key',
      say`The key for this machine's data has not arrived intact. Vouchsafe asks for a new one within a day, and the missing periods then follow.`,
    );
  if (subscription.events.isLatestRounded)
    warnings.set(
      'rounded',
      say`The latest delivery has rounded values. The details of its period show which columns were rounded, and by how much.`,
    );
  return warnings;
}

/** `record.told` holds the keys of the warnings that were already announced. */
export async function notifyWarnings(subscription: Subscription, snapshot: Snapshot): Promise<void> {
  const { host } = subscription.member;
  const warnings = currentWarnings(subscription, snapshot);
  // A new version gets only a notice, and no lasting warning in the view, because the buyer may stay with its own version.
  const next = subscription.newVersion(snapshot);
  if (next !== null && !isOvertaken(snapshot, next))
    warnings.set(
      `version ${next.version}`,
      say`The owner has changed this feed. You keep your price and conditions until you accept the new version.`,
    );

  const { told } = subscription.record;
  const fresh = [...warnings].filter(([key]) => !told.includes(key) && !HEALTH_WARNINGS.test(key));
  if (fresh.length > 0) await subscription.save({ told: [...new Set([...told, ...warnings.keys()])].slice(-NOTIFIED_MAX) });
  const about = { kind: 'subscription', id: subscription.subscriptionId, side: 'consumer' } as const;
  for (const [, warning] of fresh) {
    // Log the warning too, because the log of `vouchsafe run` shows only the title of a notice.
    host.log(english(warning));
    host.notify('notice', { about, title: say`Subscription "${subscription.name}"`, body: warning });
  }
}
