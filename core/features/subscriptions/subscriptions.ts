/**
 * Handles the operations that add, list, change and stop subscriptions. A subscription is a buyer's standing order for a feed: it buys each
 * new period of data, and writes it into a table. This class holds all subscriptions of one member, starts their background tasks, and
 * holds the records of the fleets, which group several feeds into one table (docs/spec/subscriptions.md).
 */

import { afterEffect } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import type { Feature } from '../../platform/member/work/feature.ts';
import type { Handlers, MemberContext } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { requirementProblem } from '../../trade/buyer/requests/request-check.ts';
import { agreeToListing, cannotBuy, checkedOrder, readAcceptedListing } from '../listings/orders/accepted-listing.ts';
import { listingNameIn } from '../listings/rules/link.ts';
import { recordsWithin } from '../periods/rules/periods.ts';
import { acceptVersion, changeLimits, requireNotStopped } from './changes.ts';
import { budgetOf, firstPeriodOf, lastPeriodOf, requireDeadline } from './choices.ts';
import { cleanupTask } from './cleanup-task.ts';
import { chooseDestination, type FleetMembership, feedTable } from './destination.ts';
import { exportFeed, requireOutsideTables } from './export-deliveries.ts';
import { FleetRecords, fleetDocument } from './fleet-records.ts';
import { requireFit } from './fleet-rules.ts';
import { subscriptionSubject } from './health.ts';
import { findSubscriptions, foundViews, recordOfFound } from './orphaned.ts';
import type { PartsFor } from './parts.ts';
import { type SubscriptionRecord, subscriptionDocument } from './record.ts';
import { buyersOf, requireNotBoughtBefore } from './repeat-purchases.ts';
import { reconcileRequests, runRound } from './round.ts';
import { limitsOf } from './rules/buyer-rules.ts';
import { failedDeliveries, isActiveSubscription } from './rules/snapshot.ts';
import { Subscription } from './subscription.ts';
import { VersionWatch } from './version-watch.ts';
import { periodsView, refreshedView, subscriptionView } from './views.ts';

export async function loadSubscriptions(member: MemberContext, parts: PartsFor<Subscription>): Promise<Subscriptions> {
  const { openHome } = member;
  const records = await openHome.records(subscriptionDocument);
  const fleets = new FleetRecords(openHome.documents, await openHome.records(fleetDocument));
  return new Subscriptions(member, records, fleets, parts);
}

export class Subscriptions implements Feature<'subscription.'> {
  /** Newest first. */
  readonly all: Subscription[];
  readonly fleets: FleetRecords;
  /** Runs one change of the subscriptions or fleets at a time. */
  readonly mutex = createQueue();
  readonly cleanup: Task;
  readonly versionWatch: VersionWatch;
  readonly #member: MemberContext;
  readonly #parts: PartsFor<Subscription>;
  /** The subscriptions of each listing, newest first. Searching `all` for each machine would be slow in a large fleet. */
  readonly #byListing: Map<Hex, Subscription[]>;
  #hasBegun = false;

  constructor(member: MemberContext, records: readonly SubscriptionRecord[], fleets: FleetRecords, parts: PartsFor<Subscription>) {
    this.#member = member;
    this.fleets = fleets;
    this.#parts = parts;
    this.all = records
      .toSorted((left, right) => right.sinceMs - left.sinceMs)
      .map((record) => new Subscription(member, record, fleets, parts, runRound));
    this.#byListing = Map.groupBy(this.all, ({ listingId }) => listingId);
    member.health.watch(() => this.all.map((subscription) => subscriptionSubject(member, subscription)));
    this.cleanup = cleanupTask(member, this.all);
    this.versionWatch = new VersionWatch(member, this.all);
  }

  readonly handlers: Handlers<'subscription.'> = {
    'subscription.add': (request, caller) => this.#start(() => this.#add(request, caller)),
    'subscription.continue': (request, caller) => this.#start(() => this.#continueFound(request, caller)),
    'subscription.found': ({ listing }) => foundViews(this.#member.openHome, listing),
    'subscription.buyers': ({ listing }) => buyersOf(this.#member.openHome, listingNameIn(listing)?.listingId),
    'subscription.list': ({ withoutFleets, listingId, brief }) => {
      const chosen = this.all.filter((one) => one.listingId === (listingId ?? one.listingId) && !(withoutFleets && one.record.fleet));
      return Promise.all(chosen.map((subscription) => subscriptionView(this.#member, subscription, brief)));
    },
    'subscription.get': ({ subscriptionId, refresh }) =>
      (refresh ? refreshedView : subscriptionView)(this.#member, this.find(subscriptionId)),
    'subscription.periods': ({ subscriptionId, ...page }) => periodsView(this.#member, this.find(subscriptionId), page),
    'subscription.change': (request, caller) =>
      this.#change(request.subscriptionId, (one) => this.mutex(() => changeLimits(one, request, caller))),
    'subscription.accept': (request, caller) =>
      this.#change(request.subscriptionId, (one) => this.mutex(() => acceptVersion(one, request, caller))),
    'subscription.export': (request, caller) => {
      requireOutsideTables(this.tables(), request.path);
      return exportFeed(this.find(request.subscriptionId), request, caller);
    },
    'subscription.into': ({ subscriptionId, ...request }, caller) =>
      this.#change(subscriptionId, async (subscription) => {
        const { record } = subscription;
        if (record.fleet !== undefined) throw usesFleetTable(record.fleet);
        await subscription.save(await chooseDestination(this.#member, feedTable(record.listing), request, record));
        await subscription.task.mutex(() => {
          subscription.collector.reset();
          return subscription.fillTable(caller);
        });
        this.cleanup.wake();
      }),
    'subscription.resume': ({ subscriptionId }) =>
      this.#change(subscriptionId, async (subscription) => {
        const failed = failedDeliveries(requireNotStopped(await subscription.snapshot())).map(({ offerId }) => offerId);
        await subscription.save({ acknowledged: [...subscription.record.acknowledged, ...failed] });
        subscription.setAside.clear();
      }),
    'subscription.stop': ({ subscriptionId }, caller) =>
      this.#change(subscriptionId, async (subscription) => {
        // Save first, so this computer buys nothing more even if the chain is unreachable.
        await subscription.save({ isStopped: true });
        await subscription.task.mutex(() => reconcileRequests(subscription, caller));
      }),
  };

  begin(): void {
    this.#hasBegun = true;
    for (const { task } of this.all) task.start();
    this.cleanup.start();
    this.versionWatch.start();
  }

  /** Returns the subscriptions of a feed, newest first. */
  ofListing(listingId: Hex): readonly Subscription[] {
    return this.#byListing.get(listingId) ?? [];
  }

  /** Returns the folder paths and bucket addresses of all output tables. */
  tables(): string[] {
    return [...this.all.map(({ record }) => record), ...this.fleets.all].flatMap(({ into }) => into ?? []);
  }

  /** Returns the subscription with this id, or with this unique prefix of an id. @throws AppError `SUBSCRIPTION_UNKNOWN` */
  find(id: string): Subscription {
    return requireById(this.all, id);
  }

  /** Runs a user's change, and then wakes the subscription's task, also after a failure. */
  async #change(id: string, work: (subscription: Subscription) => Promise<void>) {
    const subscription = this.find(id);
    await work(subscription).finally(() => subscription.task.wake());
    return subscriptionView(this.#member, subscription);
  }

  async #start(create: () => Promise<Subscription>) {
    const subscription = await this.mutex(create);
    if (this.#hasBegun) subscription.task.start();
    return subscriptionView(this.#member, subscription);
  }

  /** Creates a subscription. Repeating the command with the same choices returns the existing subscription. */
  async #add(request: RequestOf<'subscription.add'>, caller: Caller): Promise<Subscription> {
    const record = await newRecord(this.#member, request, caller);
    const fleet = checkFleet(this.fleets, record);
    for (const known of this.ofListing(record.listing.listingId)) {
      const snapshot = await known.snapshot();
      if (!isActiveSubscription(snapshot)) continue;

      const { last, budget } = limitsOf(snapshot);
      const isSameStart = request.fromMs === undefined || [record.first, fleet?.firstPeriod].includes(known.record.first);
      const isSameTime = last === record.limits.last && isSameStart;
      const isSameTable = fleet !== undefined || known.record.into === record.into;
      if (!isSameTime || (budget === null ? null : String(budget)) !== record.limits.budget || !isSameTable) throw subscribedAlready(known);
      if (!recordsWithin(known.record.listing.feed, request.recordWithinSeconds)) throw subscribedAlready(known);

      const { compact, bucket, keepDays, mountPoint } = record;
      if (fleet === undefined) await known.save({ compact, bucket, mountPoint, ...(request.keepDays !== undefined && { keepDays }) });
      await known.task.mutex(() => reconcileRequests(known, caller));
      return known;
    }
    return this.#store(record, caller);
  }

  async #continueFound(request: RequestOf<'subscription.continue'>, caller: Caller): Promise<Subscription> {
    const member = this.#member;
    const found = requireById([...this.all, ...(await findSubscriptions(member.openHome))], request.subscriptionId);
    if (found instanceof Subscription) {
      if (request.path === undefined || request.path === found.record.into) return found;
      throw subscribedAlready(found);
    }
    const record = await recordOfFound(member.openHome, found, request.listing);
    return this.#store({ ...record, ...(await chooseDestination(member, feedTable(record.listing), request)) }, caller);
  }

  /** Stores a subscription, and publishes its request if one is due. */
  async #store(record: SubscriptionRecord, caller: Caller): Promise<Subscription> {
    const { openHome } = this.#member;
    checkFleet(this.fleets, record);
    await requireNotBoughtBefore(openHome, record);
    await checkedOrder(openHome, record.listing);
    await agreeToListing(openHome, record.listing);
    await openHome.documents.save(subscriptionDocument(record.subscriptionId), record);

    const subscription = new Subscription(this.#member, record, this.fleets, this.#parts, runRound);
    try {
      await reconcileRequests(subscription, caller);
    } catch (error) {
      // Remove the subscription again. The user sees that it has failed, so it must not start buying later.
      await subscription.close();
      await openHome.documents.remove(subscriptionDocument(record.subscriptionId));
      if (!(await openHome.outbox.pending()).some((step) => step.startsWith('publish-'))) throw error;
      throw afterEffect(error, {
        consequence: say`The subscription was not saved, and buys nothing. Its request may still be published, and is replaced if you subscribe again.`,
      });
    }
    this.all.unshift(subscription);
    this.#byListing.set(subscription.listingId, [subscription, ...this.ofListing(subscription.listingId)]);
    this.#member.changed('subscriptions');
    return subscription;
  }
}

/** Returns the only subscription whose id begins with `idPrefix`. */
function requireById<One extends { readonly subscriptionId: Hex }>(all: readonly One[], idPrefix: string): One {
  const start = `0x${idPrefix.toLowerCase().replace(/^0x/, '')}`;
  const [found, other] = start === '0x' ? [] : all.filter(({ subscriptionId }) => subscriptionId.startsWith(start));
  if (found !== undefined && other === undefined) return found;
  const what =
    found === undefined
      ? say`You have no such subscription.`
      : say`More than one subscription has an id that begins with these characters.`;
  throw cannotBuy('SUBSCRIPTION_UNKNOWN', what, say`Look up the id in the list, and try again.`);
}

async function newRecord(member: MemberContext, request: RequestOf<'subscription.add'>, { signal }: Caller): Promise<SubscriptionRecord> {
  const { openHome } = member;
  const known = await readAcceptedListing(member, request, signal);
  const { listing } = known;
  if (listing.feed === null) throw cannotBuy('LISTING_IS_DATASET', say`This listing is a dataset, and not a feed.`, say`Buy it instead.`);
  requireDeadline(listing.feed, request.recordWithinSeconds);

  const sinceMs = openHome.clock.nowMs();
  const first = firstPeriodOf(listing.feed, request.fromMs ?? sinceMs);
  const last = lastPeriodOf(listing.feed.cadence, first, request.untilMs);
  const limits = { revision: 1, last, budget: budgetOf(listing, request.budget) };
  const problem = await requirementProblem(openHome, listing.conditions);
  if (problem !== null) throw problem;
  return {
    version: 1,
    subscriptionId: toHex(openHome.random.bytes(32)),
    ...known,
    pseudonymIndex: request.pseudonymIndex,
    sinceMs,
    first,
    limits,
    isStopped: false,
    ...(await chooseDestination(member, feedTable(listing), request)),
    ...(request.otherBuyers && { otherBuyers: request.otherBuyers as Hex[] }),
    ...(request.payAgain && { paysAgain: true }),
    acknowledged: [],
    told: [],
  };
}

/** Returns the fleet of which the feed is a machine, if any. Such a feed must fit the template, and can have no table of its own. */
function checkFleet(fleets: FleetRecords, { listing, into }: SubscriptionRecord): FleetMembership | undefined {
  const fleet = fleets.destinationOf(listing.listingId)?.fleet;
  if (fleet === undefined) return undefined;
  if (into !== null) throw usesFleetTable(fleet);
  requireFit(fleet, listing);
  return fleet;
}

function usesFleetTable({ name }: FleetMembership) {
  return cannotBuy(
    'SUBSCRIPTION_IN_FLEET',
    say`This feed writes into the table of the fleet "${name}".`,
    say`Do not choose a table for this subscription. To store the data elsewhere, change the table of the fleet.`,
  );
}

function subscribedAlready({ subscriptionId }: Subscription) {
  return cannotBuy(
    'SUBSCRIPTION_EXISTS',
    say`You have subscribed to this feed already: ${subscriptionId}.`,
    say`Change that subscription, or stop it first.`,
  );
}
