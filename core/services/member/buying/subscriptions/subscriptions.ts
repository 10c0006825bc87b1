/** Handles the operations on subscriptions, and keeps the subscriptions going (docs/spec/subscriptions.md). */

import { type Hex, toHex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { createQueue } from '../../../../base/task-queue.ts';
import type { RequestOf } from '../../../../operations/table.ts';
import { limitsOf } from '../../../../sharing/listings/buyer-rules.ts';
import { recordsWithin } from '../../../../sharing/listings/deadline.ts';
import { listingNameIn } from '../../../../sharing/listings/link.ts';
import type { Task } from '../../../scheduler/task.ts';
import { agreeToTerms } from '../../data/terms-of-use.ts';
import { requirementProblem } from '../../market/requests/requirement-check.ts';
import type { Feature } from '../../work/feature.ts';
import type { Member } from '../../work/member.ts';
import type { Caller } from '../../work/progress.ts';
import { cannotBuy, readAccepted } from '../orders/accepted-listing.ts';
import { acceptVersion, changeLimits, requireNotStopped } from './changes.ts';
import { budgetOf, firstPeriodOf, lastPeriodOf, requireDeadline } from './choices.ts';
import { chooseDestination, type FleetPlace, feedTable } from './destination.ts';
import { buyersOf, requireUnbought } from './earlier-buyers.ts';
import { exportStretch, requireOutsideTables } from './exporting.ts';
import { FleetRecords, requireFit } from './fleet-records.ts';
import { subscriptionSubject } from './health.ts';
import { housekeeping } from './housekeeping.ts';
import { findSubscriptions, foundViews, recordOfFound } from './orphaned.ts';
import { type SubscriptionRecord, subscriptionDocument } from './record.ts';
import { failedDeliveries, holdsFeed } from './snapshot.ts';
import { Subscription } from './subscription.ts';
import { periodsOf, refreshedView, viewOf } from './views.ts';

export interface OpenSubscriptions extends Feature<'subscription.'> {
  readonly all: readonly Subscription[];
  readonly fleets: FleetRecords;
  /** Runs one change of the subscriptions or fleets at a time. */
  readonly changing: ReturnType<typeof createQueue>;
  /** Archives and deletes old deliveries. */
  readonly cleaning: Task;
  /** Returns the paths and addresses of all tables. */
  tables(): string[];
  /** @throws AppError `SUBSCRIPTION_UNKNOWN` */
  find(id: string): Subscription;
}

interface Subscriptions {
  readonly all: Subscription[];
  readonly fleets: FleetRecords;
}

export async function openSubscriptions(member: Member): Promise<OpenSubscriptions> {
  const records = await member.participant.records(subscriptionDocument);
  const fleets = await FleetRecords.open(member.participant);
  const all = records.sort((left, right) => right.sinceMs - left.sinceMs).map((record) => new Subscription(member, record, fleets));
  const tables = () => [...all.map(({ record }) => record), ...fleets.all].flatMap(({ into }) => into ?? []);
  member.health.watch(() => all.map((subscription) => subscriptionSubject(member, subscription)));
  const changing = createQueue();
  const cleaning = housekeeping(member, all);
  let hasBegun = false;
  /** Runs a user's change, and lets the background work go on from there, also after a failure. */
  const change = async (id: string, work: (subscription: Subscription) => Promise<void>) => {
    const subscription = named(all, id);
    await work(subscription).finally(() => subscription.task.wake());
    return viewOf(member, subscription);
  };
  const start = async (make: () => Promise<Subscription>) => {
    const subscription = await changing(make);
    if (hasBegun) subscription.task.start();
    return viewOf(member, subscription);
  };
  return {
    all,
    fleets,
    changing,
    cleaning,
    tables,
    find: (id) => named(all, id),
    handlers: {
      'subscription.add': (asked, caller) => start(() => add(member, asked, { all, fleets }, caller)),
      'subscription.continue': (asked, caller) => start(() => continueFound(member, asked, { all, fleets }, caller)),
      'subscription.found': ({ listing }) => foundViews(member.participant, listing),
      'subscription.buyers': ({ listing }) => buyersOf(member.participant, listingNameIn(listing)?.listingId),
      'subscription.list': ({ withoutFleets, listingId, brief }) => {
        const chosen = all.filter((one) => one.listingId === (listingId ?? one.listingId) && !(withoutFleets && one.record.fleet));
        return Promise.all(chosen.map((subscription) => viewOf(member, subscription, brief)));
      },
      'subscription.get': ({ subscriptionId, refresh }) => (refresh ? refreshedView : viewOf)(member, named(all, subscriptionId)),
      'subscription.periods': ({ subscriptionId, ...page }) => periodsOf(member, named(all, subscriptionId), page),
      'subscription.change': (asked, caller) =>
        change(asked.subscriptionId, (one) => changing(() => changeLimits(member, one, asked, caller))),
      'subscription.accept': (asked, caller) =>
        change(asked.subscriptionId, (one) => changing(() => acceptVersion(member, one, asked, caller))),
      'subscription.export': (asked, caller) => {
        requireOutsideTables(tables(), asked.path);
        return exportStretch(member, named(all, asked.subscriptionId), asked, caller);
      },
      'subscription.into': ({ subscriptionId, ...asked }, caller) =>
        change(subscriptionId, async (subscription) => {
          const { record } = subscription;
          if (record.fleet !== undefined) throw usesFleetTable(record.fleet);
          await subscription.save(await chooseDestination(member, feedTable(record.listing), asked, record));
          await subscription.task.mutex(() => {
            subscription.collector.reset();
            return subscription.fillFolder(caller);
          });
          cleaning.wake();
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
      cleaning.start();
    },
  };
}

function named<One extends { readonly subscriptionId: Hex }>(all: readonly One[], typed: string): One {
  const start = `0x${typed.toLowerCase().replace(/^0x/, '')}`;
  const [found, other] = start === '0x' ? [] : all.filter(({ subscriptionId }) => subscriptionId.startsWith(start));
  if (found !== undefined && other === undefined) return found;
  const what = found === undefined ? say`You have no such subscription.` : say`The ids of several subscriptions begin like this.`;
  throw cannotBuy('SUBSCRIPTION_UNKNOWN', what, say`Look up the id in the list, and try again.`);
}

/** A repeated command gets the subscription that it has made. */
async function add(
  member: Member,
  asked: RequestOf<'subscription.add'>,
  { all, fleets }: Subscriptions,
  caller: Caller,
): Promise<Subscription> {
  const record = await newRecord(member, asked, caller);
  const { listing } = record;
  const fleet = checkFleet(fleets, record);
  for (const known of all.filter((one) => one.listingId === listing.listingId)) {
    const snapshot = await known.snapshot();
    if (!holdsFeed(snapshot)) continue;
    const { last, budget } = limitsOf(snapshot);
    const isSameTime = last === record.limits.last && (asked.fromMs === undefined || known.record.first === record.first);
    const isSameTable = fleet !== undefined || known.record.into === record.into;
    if (!isSameTime || (budget === null ? null : String(budget)) !== record.limits.budget || !isSameTable) throw subscribedAlready(known);
    if (!recordsWithin(known.record.listing.feed, asked.recordWithinSeconds)) throw subscribedAlready(known);
    if (fleet === undefined)
      await known.save({
        compact: record.compact,
        bucket: record.bucket,
        ...(asked.keepDays !== undefined && { keepDays: record.keepDays }),
      });
    await known.task.mutex(() => known.reconcileRequests(caller));
    return known;
  }
  return store(member, record, { all, fleets }, caller);
}

async function continueFound(
  member: Member,
  asked: RequestOf<'subscription.continue'>,
  { all, fleets }: Subscriptions,
  caller: Caller,
): Promise<Subscription> {
  const found = named([...all, ...(await findSubscriptions(member.participant))], asked.subscriptionId);
  if (found instanceof Subscription) {
    if (asked.path === undefined || asked.path === found.record.into) return found;
    throw subscribedAlready(found);
  }
  const record = await recordOfFound(member.participant, found, asked.listing);
  return store(member, { ...record, ...(await chooseDestination(member, feedTable(record.listing), asked)) }, { all, fleets }, caller);
}

/** Stores a subscription, and publishes its request if one is due. */
async function store(member: Member, record: SubscriptionRecord, { all, fleets }: Subscriptions, caller: Caller): Promise<Subscription> {
  const { participant } = member;
  const { listing } = record;
  checkFleet(fleets, record);
  await requireUnbought(participant, record);
  if (listing.terms !== null) await agreeToTerms(participant, listing.listingId.slice(2), listing.terms);
  await participant.documents.save(subscriptionDocument(record.subscriptionId), record);
  const subscription = new Subscription(member, record, fleets);
  try {
    await subscription.reconcileRequests(caller);
  } catch (error) {
    // The user has seen the subscription fail, so it must not buy later.
    await subscription.close();
    await participant.documents.remove(subscriptionDocument(record.subscriptionId));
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
  requireDeadline(listing.feed, asked.recordWithinSeconds);
  const sinceMs = participant.clock.nowMs();
  const first = firstPeriodOf(listing.feed, asked.fromMs ?? sinceMs);
  const limits = { revision: 1, last: lastPeriodOf(listing.feed.cadence, first, asked.untilMs), budget: budgetOf(listing, asked.budget) };
  const problem = await requirementProblem(participant, listing.conditions);
  if (problem !== null) throw problem;
  return {
    version: 1,
    subscriptionId: toHex(participant.random.bytes(32)),
    ...known,
    pseudonymIndex: asked.pseudonymIndex,
    sinceMs,
    first,
    limits,
    isStopped: false,
    ...(await chooseDestination(member, feedTable(listing), asked)),
    ...(asked.otherBuyers && { otherBuyers: asked.otherBuyers as Hex[] }),
    ...(asked.payAgain && { paysAgain: true }),
    acknowledged: [],
    told: [],
  };
}

/** A machine's feed must fit its fleet, and has no table of its own. Returns that fleet. */
function checkFleet(fleets: FleetRecords, { listing, into }: SubscriptionRecord): FleetPlace | undefined {
  const fleet = fleets.destinationOf(listing.listingId)?.fleet;
  if (fleet === undefined) return undefined;
  if (into !== null) throw usesFleetTable(fleet);
  requireFit(fleet.template, listing);
  return fleet;
}

function usesFleetTable({ name }: FleetPlace) {
  return cannotBuy(
    'SUBSCRIPTION_IN_FLEET',
    say`This feed writes into the table of the fleet "${name}".`,
    say`Choose no table here. You can change the table of the fleet.`,
  );
}

function subscribedAlready({ subscriptionId }: Subscription) {
  return cannotBuy(
    'SUBSCRIPTION_EXISTS',
    say`You have subscribed to this feed already: ${subscriptionId}.`,
    say`Change that subscription, or stop it first.`,
  );
}
