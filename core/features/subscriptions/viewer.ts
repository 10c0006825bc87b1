/**
 * Supplies the app's charts with a subscription's data. A feed is bought in periods, such as hours, and each paid period whose checked data
 * is stored locally becomes one chunk of a `Viewer`. This file also gives the chart the state of each period, so that it can explain gaps.
 */
import { stat } from 'node:fs/promises';
import { AppError } from '../../base/app-error.ts';
import { archiveOf } from '../../platform/home/archive.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { SERIES_READ_MAX } from '../../platform/operations/viewer.ts';
import { sealedForOf } from '../../platform/rules/market/sealed-payload.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import type { Chunk, Range } from '../../platform/tables/viewer/subject.ts';
import { periodBlocks } from '../../platform/tables/viewer/tables.ts';
import { Viewer } from '../../platform/tables/viewer/viewer.ts';
import { joinPeriods, listedSeries, periodsWithin, timeOfPeriod } from '../feeds/chart-periods.ts';
import { whyAbsent } from '../listings/orders/automatic-purchase.ts';
import { PeriodSet } from '../periods/rules/period-set.ts';
import { periodAt } from '../periods/rules/periods.ts';
import { machineFindings, type SubscriptionWithSnapshot } from './findings.ts';
import { FINDINGS_MAX, type ViewerPeriod, type ViewerPeriods } from './operations/period-viewer.ts';
import type { PeriodFinding } from './operations/subscriptions.ts';
import { receivedFeedOf } from './purchases/stored-messages.ts';
import { paymentsCovered } from './rules/buyer-rules.ts';
import type { PaidPeriod } from './rules/feed-books.ts';
import type { Snapshot } from './rules/snapshot.ts';
import type { Subscription } from './subscription.ts';
import { lastShownPeriod, periodPage, periodStates } from './views.ts';

/**
 * Building a viewer for a year of periods is too slow to repeat each time the user zooms, so each viewer is cached until its data changes.
 * Least recently used first.
 */
const viewers = new WeakMap<ReadingHome, Map<object, { readonly stamp: string; readonly viewer: Viewer }>>();
/** Enough for one chart. The cache needs a limit, because a user may look through all machines of a fleet. */
const VIEWERS_MAX = 2 * SERIES_READ_MAX;

/**
 * Returns the cached viewer of `subject` (a subscription or a machine), or calls `create` if its data has changed.
 * `subscriptions` lists the subscriptions that `create` reads.
 */
export async function cachedViewer(
  openHome: ReadingHome,
  subject: object,
  subscriptions: readonly SubscriptionWithSnapshot[],
  create: () => Viewer,
): Promise<Viewer> {
  const { mtimeMs, nlink } = await stat(openHome.receivedFolder(''));
  const stamp = [mtimeMs, nlink, archiveOf(openHome.home).revision, ...subscriptions.map(cacheKeyOf)].join();
  const cache = viewers.getOrInsert(openHome, new Map());
  const known = cache.get(subject);
  const viewer = known?.stamp === stamp ? known.viewer : create();
  cache.delete(subject);
  cache.set(subject, { stamp, viewer });
  if (cache.size > VIEWERS_MAX) cache.delete(cache.keys().next().value as object);
  return viewer;
}

function cacheKeyOf({ subscription: { record, versions }, snapshot }: SubscriptionWithSnapshot): string {
  const refused = [...snapshot.gaps.values()].filter((reason) => reason !== null);
  return [snapshot.books.paidCount(), refused.length, record.listing.version, versions.newest.version, record.limits.last].join();
}

/** The viewer leaves out the periods before `first`. */
export function subscriptionViewer(openHome: ReadingHome, { subscription, snapshot }: SubscriptionWithSnapshot, first = 0): Viewer {
  const { record, versions } = subscription;
  const { folders } = openHome;
  const { cadence, listingId } = snapshot.subscribed;
  const chunks = deliveredChunks(openHome, { subscription, snapshot }, first);
  // Include the columns that newer versions of the listing add, because a subscriber receives them even without accepting those versions.
  const columns = [...record.listing.columns, ...versions.newest.columns.slice(record.listing.columns.length)];
  const series = listedSeries({ ...record.listing, columns, cadence });
  return new Viewer({ axis: 'time', zone: cadence.zone, series, chunks, summaries: folders.periodSummaries('received', listingId) });
}

export function deliveredChunks(openHome: ReadingHome, { subscription, snapshot }: SubscriptionWithSnapshot, first = 0): Chunk[] {
  const { folders } = openHome;
  const { cadence, listingId, owner, promised } = snapshot.subscribed;
  const delivered = snapshot.books.paidOffersOf(owner, listingId);
  const archived = [...snapshot.books.requests.keys()].flatMap((requestId) => archiveOf(openHome.home).withData(requestId));
  const byPeriod = new Map(archived.map((delivery) => [delivery.period, delivery]));
  const messages = archiveOf(openHome.home).messages.withData(receivedFeedOf(openHome, subscription.record), first);
  const newest = messages.filter(({ period, revision }) => snapshot.books.sent.get(period)?.revision === revision);
  const sent = new Map(newest.map((message) => [message.period, message]));
  const withData = (paid: PaidPeriod) => {
    if (paid.isSent) return sent.get(paid.period);
    if (paid.isArchived) return byPeriod.get(paid.period);
    return delivered.has(paid.offerId) && hasReceived(openHome, paid.offerId) ? paid : undefined;
  };

  const chunkOf = ({ offerId, period }: Pick<PaidPeriod, 'offerId' | 'period'>): Chunk => ({
    number: period,
    ...timeOfPeriod(cadence, period),
    stamp: offerId,
    async *blocks(series, range) {
      const what = await whyAbsent(openHome, offerId, sealedForOf({ ...promised, listingId }, period));
      if (what !== null)
        throw new AppError('PURCHASE_NOT_RECEIVED', { what, consequence: 'Nothing was read.', remedy: 'Choose another time.' });
      yield* periodBlocks(folders.receivedFiles(offerId), series, range);
    },
  });
  return paymentsCovered(snapshot, PeriodSet.outside(first, Infinity))
    .flatMap((paid) => withData(paid) ?? [])
    .map(chunkOf)
    .filter(({ from }) => from <= 1000 * snapshot.nowSeconds)
    .sort((left, right) => left.number - right.number);
}

export function subscriptionPeriods(subscription: Subscription, snapshot: Snapshot, range: Range): ViewerPeriods[] {
  const { cadence, first } = snapshot.subscribed;
  const stateOf = periodStates(subscription, snapshot);
  const periods = periodsWithin(cadence, first, lastShownPeriod(snapshot), range).map((period) => ({ period, state: stateOf(period) }));
  return joinPeriods(cadence, periods);
}

/**
 * Returns the problems of one machine within a time range, such as skipped periods or values outside their limits.
 * `subscriptions` holds the machine's subscriptions.
 */
export function findingsWithin(subscriptions: readonly SubscriptionWithSnapshot[], { from, to }: Range): PeriodFinding[] {
  const [newest] = subscriptions;
  if (newest === undefined) return [];
  const { subscribed, nowSeconds } = newest.snapshot;
  const periodOf = (atMs: number) => periodAt(subscribed.cadence, Math.max(0, Math.min(atMs, 1000 * nowSeconds)));
  const findings = machineFindings(subscriptions, periodOf(Math.floor(from)), periodOf(Math.ceil(to) - 1));
  return findings.filter(({ endMs }) => endMs > from).slice(-FINDINGS_MAX);
}

/**
 * Describes the period that contains `atMs`.
 * `cause` is always null, because a buyer lacks the readings that would explain why a period was not sold.
 */
export async function subscriptionPeriod(subscription: Subscription, atMs: number): Promise<ViewerPeriod | null> {
  const [view] = (await periodPage(subscription, await subscription.snapshot(), { atMs })).items;
  if (view === undefined) return null;
  const { startMs, endMs, state, offerId } = view;
  return { startMs, endMs, state, reason: view.finding?.why ?? view.reason, offerIds: offerId === null ? [] : [offerId], cause: null };
}
