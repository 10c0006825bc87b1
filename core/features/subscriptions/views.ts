/**
 * Builds what the app and the command line show about a subscription: its state, costs and warnings, and the list of its periods. A period
 * is the time span, such as an hour, in which a feed is sold. Whether a period is paid, waiting, refused or missing follows from the
 * subscription's *books*, its record of the offers and payments on the chain.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { isAppError } from '../../base/app-error.ts';
import { say, sentenceOf } from '../../base/sentence.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { Page } from '../../platform/operations/page.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { sealedForOf } from '../../platform/rules/market/sealed-payload.ts';
import { licenceOf } from '../../platform/rules/market/terms-of-use.ts';
import { statedIn } from '../../trade/rules/offer-description.ts';
import { promiseOf, summaryOf } from '../feeds/rules/coverage.ts';
import { describeTests, rulesAndHours } from '../listings/catalogue/read-listings.ts';
import { failedCheckMessage, whyAbsent } from '../listings/orders/automatic-purchase.ts';
import { readersFor } from '../listings/partners/accepted-invitations.ts';
import type { Listing } from '../listings/rules/listing.ts';
import { FREE_WEI } from '../listings/rules/order.ts';
import { isOff } from '../periods/rules/calendar.ts';
import { periodAt, periodRange } from '../periods/rules/periods.ts';
import { findingsOf } from './findings.ts';
import { currentWarnings, readMachineState, subscriptionSubject } from './health.ts';
import { monthlyCosts } from './monthly-costs.ts';
import type { DeliveryView, SubscriptionView } from './operations/subscriptions.ts';
import { laterSubscriptions, limitsOf, openOffers, purchaseRules, refusalOf, uncountedWei } from './rules/buyer-rules.ts';
import type { FeedOffer, PaidPeriod } from './rules/feed-books.ts';
import { failedDeliveries, lastEndedPeriod, type Snapshot, stateOf } from './rules/snapshot.ts';
import type { Subscription } from './subscription.ts';
import { changesBetween } from './versions.ts';
import { whyWithheld } from './withheld-periods.ts';

type PageRequest = Omit<RequestOf<'subscription.periods'>, 'subscriptionId'>;

/** The number of latest periods in a subscription's view. */
const RECENT_COUNT = 48;
const MEASURED_MAX = 50;
const PAGE_MAX = 10_000;
/** How long a view waits for a delivery that is being written. */
const WRITING_MS = 3000;
const noDetails = {
  offerId: null,
  reason: null,
  finding: null,
  inTable: null,
  rows: null,
  recordedAfterSeconds: null,
  coverage: null,
  longestGapMs: null,
  rounding: [],
};

/**
 * Returns the subscription's current state for a view, with the error that blocks it (`obstacle`).
 * If the background task is running, this waits briefly for paid data to reach the table, so that a script that sees "paid" finds its rows.
 * Otherwise it looks up which periods the table lacks.
 */
export async function settledSnapshot(subscription: Subscription, { waits = true } = {}) {
  const snapshot = await subscription.snapshot();
  const { task, collector, record } = subscription;
  try {
    if (!task.isActive) await task.mutex(() => collector.inspect(snapshot, record));
    else if (waits && record.into !== null && task.blockingError === null && collector.isBehind(snapshot.books))
      await Promise.race([task.mutex.idle(), delay(WRITING_MS, undefined, { ref: false })]);
    return { snapshot, obstacle: task.blockingError };
  } catch (error) {
    if (!isAppError(error)) throw error;
    return { snapshot, obstacle: viewOfError(error) };
  }
}

export function subscriptionView(member: MemberContext, subscription: Subscription, isBrief = false): Promise<SubscriptionView> {
  return member.openHome.index.reading(async () => {
    const { snapshot, obstacle } = await settledSnapshot(subscription);
    const { subscribed, books } = snapshot;
    const { subscriptionId, cadence, first } = subscribed;
    const { listing, owner, into, fleet } = subscription.record;
    const { listingId, feed } = listing;
    const next = subscription.newVersion(snapshot);
    const uncounted = uncountedWei(snapshot);
    const { budget, last } = limitsOf(snapshot);
    const state = stateOf(snapshot);
    const runs = books.paidRuns(subscriptionId).map((run) => (uncounted > 0n && run.price === FREE_WEI ? { ...run, price: 0n } : run));
    const needsRun = (state === 'running' || [...snapshot.gaps.values()].includes(null)) && !subscription.task.isActive;
    const health = await member.health.of(subscriptionSubject(member, subscription));

    return {
      subscriptionId,
      listingId,
      ...versionView(member, listing),
      newVersion: next && {
        ...versionView(member, next),
        addedColumns: next.columns.slice(listing.columns.length).map(({ title }) => title),
        changes: changesBetween(listing, next),
      },
      owner,
      readers: await readersFor(member.openHome, subscriptionId, listing),
      state,
      into,
      fleet: fleet === undefined ? null : { name: fleet.name, machine: fleet.machine },
      ...subscription.collector.destinationView(subscription.record),
      budget: subscribed.isFree ? '0' : String(budget ?? 0n),
      spent: String(books.paidWei(subscriptionId) - uncounted),
      fromMs: periodRange(cadence, first).fromMs,
      untilMs: periodRange(cadence, last).toMs,
      cadence: {
        ...cadence,
        ...rulesAndHours(subscription.versions.newest),
        firstMs: periodRange(cadence, feed?.firstPeriod ?? first).fromMs,
      },
      recordWithinSeconds: subscribed.recordWithinSeconds ?? null,
      paid: books.paidCount(subscriptionId),
      notInTable: snapshot.gaps.size,
      months: monthlyCosts(runs, cadence.periodSeconds),
      warnings: [
        ...currentWarnings(subscription, snapshot).values(),
        ...(needsRun ? [say`Deliveries arrive only while "vouchsafe run" is running.`] : []),
      ],
      obstacle,
      health,
      // The machine may go on with a later subscription.
      machineState: health.cause === 'ended' ? null : await readMachineState(member, subscription),
      recent: isBrief
        ? recentStates(subscription, snapshot)
        : (await periodPage(subscription, snapshot, { limit: RECENT_COUNT })).items.reverse(),
    };
  });
}

function recentStates(subscription: Subscription, snapshot: Snapshot): DeliveryView[] {
  const { cadence, first } = snapshot.subscribed;
  const last = lastShownPeriod(snapshot);
  const stateIn = periodStates(subscription, snapshot);
  const views: DeliveryView[] = [];
  for (let period = Math.max(first, last - RECENT_COUNT + 1); period <= last; period++) {
    const { fromMs: startMs, toMs: endMs } = periodRange(cadence, period);
    views.push({ startMs, endMs, state: stateIn(period), ...noDetails });
  }
  return views;
}

/** Returns a function that gives a period's state from the books alone. */
export function periodStates(subscription: Subscription, snapshot: Snapshot): (period: number) => DeliveryView['state'] {
  const offers = unpaidOffers(snapshot);
  return (period) => (snapshot.books.settledFor(period) ? 'paid' : unpaidOutcome(subscription, snapshot, period, offers.get(period)).state);
}

/** Like {@link subscriptionView}, but first asks the storage nodes for the newest version. */
export async function refreshedView(member: MemberContext, subscription: Subscription): Promise<SubscriptionView> {
  const known = subscription.versions.newest.version;
  const failure = await subscription.versions.refresh();
  // The task may accept the new version, and nothing else would wake it for a version that is already known.
  if (subscription.versions.newest.version !== known) subscription.task.wake();
  const view = await subscriptionView(member, subscription);
  if (failure === null) return view;
  return { ...view, warnings: [...view.warnings, say`The feed may have a new version. ${sentenceOf(failure.sentences.what)}`] };
}

function versionView({ openHome }: MemberContext, listing: Listing) {
  const { version, title, price, conditions, everyReading } = listing;
  const terms = listing.terms && { hash: listing.terms, licence: licenceOf(listing.terms) };
  const { testedConditions } = describeTests(openHome, listing);
  return {
    version,
    title,
    price,
    conditions,
    ...(testedConditions && { testedConditions }),
    everyReading,
    terms,
    promise: promiseOf(listing),
  };
}

/** Returns the periods that have ended, newest first. */
export function periodsView(member: MemberContext, subscription: Subscription, page: PageRequest): Promise<Page<DeliveryView>> {
  return member.openHome.index.reading(async () => {
    const { snapshot } = await settledSnapshot(subscription);
    const periods = await periodPage(subscription, snapshot, page);
    await addCoverageAndRounding(subscription, snapshot, periods.items, page.withColumns === true);
    return periods;
  });
}

/**
 * Adds to each paid period how complete its readings are (coverage) and which columns were rounded, if its data is stored locally.
 * An error is shown as the period's `reason`.
 */
async function addCoverageAndRounding(subscription: Subscription, snapshot: Snapshot, views: DeliveryView[], withColumns: boolean) {
  const { collector, contents, record } = subscription;
  const { cadence } = snapshot.subscribed;
  for (const view of views.filter(({ state }) => state === 'paid').slice(0, MEASURED_MAX)) {
    const paid = snapshot.books.settledFor(periodAt(cadence, view.startMs)) as PaidPeriod;
    try {
      if (paid.isEmpty || (await collector.whyLeftOut(paid, snapshot, record)) !== null) continue;
      Object.assign(view, await contents.outline(paid.offerId));
      const columns = await contents.coverage(paid, cadence);
      Object.assign(view, summaryOf(columns), withColumns && { columns });
    } catch (error) {
      if (!isAppError(error)) throw error;
      view.reason ??= say`Its coverage is unknown. ${sentenceOf(error.sentences.what)}`;
      // Stop here, because each further period would wait for the unreachable storage nodes again.
      if (error.code === 'CATALOGUE_UNREACHABLE') return;
    }
  }
}

export async function periodPage(subscription: Subscription, snapshot: Snapshot, page: PageRequest): Promise<Page<DeliveryView>> {
  const { member } = subscription;
  const { offset = 0, limit = PAGE_MAX } = page;
  const { subscribed, books } = snapshot;
  const only = page.atMs === undefined ? undefined : periodAt(subscribed.cadence, page.atMs);
  const newest = Math.min(lastShownPeriod(snapshot), only ?? Number.POSITIVE_INFINITY);
  const total = Math.max(0, newest - Math.max(subscribed.first, only ?? 0) + 1);

  const byPeriod = unpaidOffers(snapshot);
  const later = laterSubscriptions(snapshot.books, snapshot.subscribed.subscriptionId);

  const findings = new Map(
    findingsOf(subscription, snapshot, newest - offset - limit, newest - offset).map(({ startMs, kind, why }) => [startMs, { kind, why }]),
  );

  const hasTests = subscription.record.listing.tests !== undefined;
  // The page is sorted newest first, so this is the offer of the nearest later period.
  let nextOfferId = firstOfferFrom(snapshot, byPeriod, newest - offset + 1);
  const items: DeliveryView[] = [];
  for (let index = offset; index < Math.min(total, offset + Math.min(limit, PAGE_MAX)); index++) {
    const period = newest - index;
    const { fromMs: startMs, toMs: endMs } = periodRange(subscribed.cadence, period);
    const paid = books.settledFor(period);
    const offer = byPeriod.get(period);
    const offerId = paid?.offerId ?? offer?.offerId ?? null;
    const outcome =
      paid === undefined ? unpaidOutcome(subscription, snapshot, period, offer) : await paidOutcome(subscription, paid, later);
    if (hasTests && offerId === null && outcome.state === 'missing' && nextOfferId !== null)
      outcome.reason = (await whyWithheld(member.openHome, nextOfferId, period)) ?? outcome.reason;
    if (offerId !== null) nextOfferId = paid?.isSent ? null : offerId;
    if (offerId === null && books.kept.has(period))
      outcome.reason = say`You have received this period, but the restored network has lost its payment.`;
    const inTable = subscription.collector.isInTable(period);
    const facts = await readOfferDetails(member, paid?.isSent ? null : offerId, endMs);
    const finding = findings.get(startMs) ?? null;
    items.push({ startMs, endMs, offerId, ...outcome, finding, inTable, ...facts, coverage: null, longestGapMs: null, rounding: [] });
  }
  return { items, total };
}

/** Returns the offer of the first period from `first` on that has one. Returns null if that period came through a channel. */
function firstOfferFrom(snapshot: Snapshot, unpaid: ReadonlyMap<number | undefined, FeedOffer>, first: number): string | null {
  const last = lastShownPeriod(snapshot);
  for (let period = Math.max(first, snapshot.subscribed.first); period <= last; period++) {
    const paid = snapshot.books.settledFor(period);
    const offer = paid ?? unpaid.get(period);
    if (offer !== undefined) return paid?.isSent ? null : offer.offerId;
  }
  return null;
}

/** Returns the owner's open offers and the bought but unpaid ones, by period. */
function unpaidOffers(snapshot: Snapshot): Map<number | undefined, FeedOffer> {
  const { subscribed, books } = snapshot;
  const bought = books.unpaidOf(subscribed.subscriptionId).filter(({ state }) => state !== 'open');
  // Of several offers for one period, the view shows the last in this list.
  const offers = [...openOffers(snapshot).filter(({ owner }) => owner === subscribed.owner), ...bought];
  return new Map(offers.map((offer) => [offer.delivery?.period, offer]));
}

export const lastShownPeriod = (snapshot: Snapshot): number => Math.min(lastEndedPeriod(snapshot), lastPeriodBeforeStop(snapshot));

/** Returns the last period before the subscription was stopped. Later periods must not show as missing. */
function lastPeriodBeforeStop({ subscribed, books }: Snapshot): number {
  const newest = books.requestsOf(subscribed.subscriptionId).at(-1);
  // A restored network can lose all requests of a stopped subscription.
  if (newest === undefined && subscribed.isStopped) return books.lastDelivered;
  return newest?.isClosed ? periodAt(subscribed.cadence, 1000 * newest.deadline) - 1 : Number.POSITIVE_INFINITY;
}

type Outcome = Pick<DeliveryView, 'state' | 'reason'>;

async function paidOutcome({ member, collector, record, receiver }: Subscription, paid: PaidPeriod, later: Set<string>): Promise<Outcome> {
  const { offerId, subscriptionId, period } = paid;
  if (later.has(subscriptionId)) return { state: 'paid', reason: say`A later subscription has received this period.` };
  const absence = await whyAbsent(member.openHome, offerId, sealedForOf(record.listing, period));
  const reason = absence === null ? null : (collector.failures.get(offerId) ?? absence);
  return { state: 'paid', reason: collector.gaps.get(period) ?? reason ?? receiver.refusals.reasonOf(period) };
}

function unpaidOutcome(subscription: Subscription, snapshot: Snapshot, period: number, offer: FeedOffer | undefined): Outcome {
  const { setAside, versions, receiver, keys } = subscription;
  const refusal = receiver.refusals.reasonOf(period);
  if (offer === undefined && refusal !== null) return { state: 'refused', reason: refusal };
  if (offer === undefined && isOff(versions.calendar, periodRange(snapshot.subscribed.cadence, period)))
    return { state: 'off-hours', reason: null };
  if (offer === undefined && keys.isActive) return { state: 'missing', reason: say`This period has not arrived.` };
  if (offer === undefined && subscription.record.listing.tests !== undefined)
    return { state: 'missing', reason: say`Not offered, and not paid. The owner may be offline, or the period may have failed a test.` };
  if (offer === undefined) return { state: 'missing', reason: say`The owner has not offered this period.` };
  if (snapshot.subscribed.promised.sealedData && (offer.state === 'at-fault' || offer.state === 'no-verdict'))
    return { state: 'refused', reason: say`This delivery has ended without your confirmation.` };
  if (offer.state === 'at-fault')
    return { state: 'refused', reason: say`The data was faulty. You have the price back, and the owner's deposit.` };
  if (offer.state === 'no-verdict') return { state: 'refused', reason: say`Nobody checked the data in time. You have the price back.` };
  if (offer.state === 'sold')
    return snapshot.refused.has(offer.offerId)
      ? { state: 'refused', reason: failedCheckMessage(snapshot.subscribed.promised) }
      : { state: 'waiting', reason: null };

  // These rules refuse an offer for good: wrong owner, version, contents or terms, a missed deadline, or a stopped subscription.
  const { B1, B15, B4, B5, B16, B13 } = purchaseRules;
  const permanentRefusal = refusalOf(offer, snapshot, { B1, B15, B4, B5, B16, B13 }) ?? setAside.get(offer.offerId)?.reason ?? null;
  if (permanentRefusal !== null) return { state: 'missing', reason: permanentRefusal };
  // Ignore the rule that refuses every offer while another period is being bought (rule B7).
  // That wait is normal, unless a delivery has failed its check.
  const { B7: _, ...others } = purchaseRules;
  return { state: 'waiting', reason: refusalOf(offer, snapshot, failedDeliveries(snapshot).length > 0 ? purchaseRules : others) };
}

async function readOfferDetails({ openHome }: MemberContext, offerId: string | null, endMs: number) {
  if (offerId === null) return { rows: null, recordedAfterSeconds: null };
  return openHome.index.read((tables) => {
    const offer = tables.offer(BigInt(offerId));
    const recordedAt = offer === undefined ? null : tables.recordedSeconds(offer.datasetId);
    return {
      rows: (offer && statedIn(offer.words).extent?.rows) ?? null,
      recordedAfterSeconds: recordedAt === null ? null : Math.round(recordedAt - endMs / 1000),
    };
  });
}
