/** Handles the operations on subscriptions, and keeps the subscriptions going (docs/spec/subscriptions.md). */
import { toHex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { RequestOf } from '../../../operations/table.ts';
import { isStoppedOnChain, limitsOf } from '../../../sharing/listings/buyer-rules.ts';
import { agreeToTerms } from '../catalogue/terms-of-use.ts';
import type { Member } from '../member.ts';
import { cannotBuy, readAccepted } from '../orders/accepted.ts';
import type { Part } from '../part.ts';
import type { Caller } from '../progress.ts';
import { requirementProblem } from '../trade/buying.ts';
import { budgetOf, firstPeriodOf, lastPeriodOf, requireUsable } from './choices.ts';
import { subscriptionSubject } from './health.ts';
import { recordDocument, recordSchema, type SubscriptionRecord } from './record.ts';
import { failedDeliveries, holdsFeed, type Snapshot } from './snapshot.ts';
import { Subscription } from './subscription.ts';
import { periodsOf, viewOf } from './views.ts';

export async function openSubscriptions(member: Member): Promise<Part<'subscription.'>> {
  const records = await member.participant.records(recordDocument('0x'), recordSchema);
  const all = records.sort((left, right) => right.sinceMs - left.sinceMs).map((record) => new Subscription(member, record));
  member.health.watch(() => all.map((subscription) => subscriptionSubject(member, subscription)));
  const changing = createQueue();
  let hasBegun = false;
  /** Runs a user's change, and lets the background work go on from there, also after a failure. */
  const change = async (id: string, work: (subscription: Subscription) => Promise<void>) => {
    const subscription = named(all, id);
    await work(subscription).finally(() => subscription.task.wake());
    return viewOf(member, subscription);
  };
  return {
    handlers: {
      'subscription.add': async (asked, caller) => {
        const subscription = await changing(() => add(member, asked, all, caller));
        if (hasBegun) subscription.task.start();
        return viewOf(member, subscription);
      },
      'subscription.list': () => Promise.all(all.map((subscription) => viewOf(member, subscription))),
      'subscription.get': ({ subscriptionId }) => viewOf(member, named(all, subscriptionId)),
      'subscription.periods': ({ subscriptionId, ...page }) => periodsOf(member, named(all, subscriptionId), page),
      'subscription.change': (asked, caller) => change(asked.subscriptionId, (one) => changing(() => changeLimits(one, asked, caller))),
      'subscription.into': ({ subscriptionId, path }, caller) =>
        change(subscriptionId, async (subscription) => {
          await requireUsable(member, subscription.record.listing, path);
          await subscription.save({ into: path });
          await subscription.task.mutex(() => {
            subscription.collector.reset();
            return subscription.fillFolder(caller);
          });
        }),
      'subscription.resume': ({ subscriptionId }) =>
        change(subscriptionId, async (subscription) => {
          const failed = failedDeliveries(requireNotStopped(await subscription.snapshot())).map(({ offerId }) => offerId);
          await subscription.save({ acknowledged: [...subscription.record.acknowledged, ...failed] });
          subscription.setAside.clear();
        }),
      'subscription.stop': ({ subscriptionId }, caller) =>
        change(subscriptionId, async (subscription) => {
          // From here on this home buys nothing, even if the chain is away.
          await subscription.save({ isStopped: true });
          await subscription.task.mutex(() => subscription.reconcileRequests(caller));
        }),
    },
    begin() {
      hasBegun = true;
      for (const { task } of all) task.start();
    },
  };
}

function named(all: readonly Subscription[], typed: string): Subscription {
  const start = `0x${typed.toLowerCase().replace(/^0x/, '')}`;
  const [found, other] = start === '0x' ? [] : all.filter(({ record }) => record.subscriptionId.startsWith(start));
  if (found !== undefined && other === undefined) return found;
  const what = found === undefined ? say`You have no such subscription.` : say`The ids of several subscriptions begin like this.`;
  throw cannotBuy('SUBSCRIPTION_UNKNOWN', what, say`Look up the id in the list, and try again.`);
}

function requireNotStopped(snapshot: Snapshot): Snapshot {
  if (!snapshot.subscribed.isStopped && !isStoppedOnChain(snapshot)) return snapshot;
  throw cannotBuy('SUBSCRIPTION_STOPPED', say`The subscription has stopped.`, say`Subscribe again.`);
}

/** Stores a subscription and publishes its first request. A repeated command gets the subscription that it has made. */
async function add(member: Member, asked: RequestOf<'subscription.add'>, all: Subscription[], caller: Caller): Promise<Subscription> {
  const { participant } = member;
  const record = await newRecord(member, asked, caller);
  const { listing } = record;
  for (const known of all.filter((one) => one.record.listing.listingId === listing.listingId)) {
    const snapshot = await known.snapshot();
    if (!holdsFeed(snapshot)) continue;
    const { last, budget } = limitsOf(snapshot);
    const isSameTime = last === record.limits.last && (asked.fromMs === undefined || known.record.first === record.first);
    if (!isSameTime || (budget === null ? null : String(budget)) !== record.limits.budget || known.record.into !== record.into)
      throw cannotBuy(
        'SUBSCRIPTION_EXISTS',
        say`You have subscribed to this feed already: ${known.record.subscriptionId}.`,
        say`Change that subscription, or stop it first.`,
      );
    await known.task.mutex(() => known.reconcileRequests(caller));
    return known;
  }
  if (listing.terms !== null) await agreeToTerms(participant, listing.listingId.slice(2), listing.terms);
  await participant.documents.save(recordDocument(record.subscriptionId), recordSchema, record);
  const subscription = new Subscription(member, record);
  try {
    await subscription.reconcileRequests(caller);
  } catch (error) {
    // The user has seen the subscription fail, so it must not buy later.
    await subscription.close();
    await participant.documents.remove(recordDocument(record.subscriptionId));
    throw error;
  }
  all.unshift(subscription);
  member.changed('subscriptions');
  return subscription;
}

async function newRecord(member: Member, asked: RequestOf<'subscription.add'>, { signal }: Caller): Promise<SubscriptionRecord> {
  const { participant } = member;
  const known = await readAccepted(member, asked, signal);
  const { listing } = known;
  if (listing.feed === null) throw cannotBuy('LISTING_IS_DATASET', say`This listing is a dataset, and not a feed.`, say`Buy it instead.`);
  const sinceMs = participant.clock.nowMs();
  const first = firstPeriodOf(listing.feed, asked.fromMs ?? sinceMs);
  const limits = { revision: 1, last: lastPeriodOf(listing.feed.cadence, first, asked.untilMs), budget: budgetOf(listing, asked.budget) };
  const problem = await requirementProblem(participant, listing.conditions);
  if (problem !== null) throw problem;
  if (asked.path !== undefined) await requireUsable(member, listing, asked.path);
  return {
    version: 1,
    subscriptionId: toHex(participant.random.bytes(32)),
    ...known,
    pseudonymIndex: asked.pseudonymIndex,
    sinceMs,
    first,
    limits,
    isStopped: false,
    into: asked.path ?? null,
    acknowledged: [],
    told: [],
  };
}

/** The new limits bind this home at once, and other computers as soon as the next request is on the chain. */
async function changeLimits(subscription: Subscription, asked: RequestOf<'subscription.change'>, caller: Caller): Promise<void> {
  const snapshot = requireNotStopped(await subscription.snapshot());
  const { cadence, first } = snapshot.subscribed;
  const old = limitsOf(snapshot);
  const oldBudget = old.budget === null ? null : String(old.budget);
  const budget = asked.budget === undefined ? oldBudget : budgetOf(subscription.record.listing, asked.budget);
  const last = asked.untilMs === undefined ? old.last : lastPeriodOf(cadence, first, asked.untilMs);
  if (budget !== oldBudget || last !== old.last) await subscription.save({ limits: { revision: old.revision + 1, last, budget } });
  await subscription.task.mutex(() => subscription.reconcileRequests(caller));
}
