/** Shows a subscription: the paid periods whose checked data is in the home. */
import { stat } from 'node:fs/promises';
import { hasReceived } from '../../../adapters/datasets/received-files.ts';
import { archiveOf } from '../../../adapters/home/archive.ts';
import type { Chunk, Range } from '../../../adapters/viewer/subject.ts';
import { periodBlocks } from '../../../adapters/viewer/tables.ts';
import { Viewer } from '../../../adapters/viewer/viewer.ts';
import { AppError } from '../../../base/app-error.ts';
import type { ViewerPeriod, ViewerPeriods } from '../../../operations/viewer.ts';
import { paymentsCovered } from '../../../sharing/listings/buyer-rules.ts';
import type { PaidPeriod } from '../../../sharing/listings/feed-books.ts';
import type { ReadingHome } from '../home/ports.ts';
import type { Member } from '../member.ts';
import { whyAbsent } from '../orders/by-rule.ts';
import type { Snapshot } from '../subscriptions/snapshot.ts';
import type { Subscription } from '../subscriptions/subscription.ts';
import { lastShown, pageIn, unpaidOffers, unpaidOutcome } from '../subscriptions/views.ts';
import { joinPeriods, listedSeries, periodsWithin, timeOfPeriod } from './periods.ts';

/** Listing a year of periods takes longer than a zoom, so the result is kept until something changes. */
const viewers = new WeakMap<Subscription, { readonly stamp: string; readonly viewer: Viewer }>();

export async function subscriptionViewer(participant: ReadingHome, subscription: Subscription, snapshot: Snapshot): Promise<Viewer> {
  const { listing, limits } = subscription.record;
  const { mtimeMs, nlink } = await stat(participant.receivedFolder(''));
  const files = [mtimeMs, nlink, archiveOf(participant.home).revision];
  const stamp = [snapshot.books.paidCount(), listing.version, subscription.versions.newest.version, limits.last, files].join();
  const known = viewers.get(subscription);
  if (known?.stamp === stamp) return known.viewer;
  const viewer = await newViewer(participant, subscription, snapshot);
  viewers.set(subscription, { stamp, viewer });
  return viewer;
}

export async function newViewer(participant: ReadingHome, { record, versions }: Subscription, snapshot: Snapshot): Promise<Viewer> {
  const { folders } = participant;
  const { cadence, listingId, owner } = snapshot.subscribed;
  const delivered = snapshot.books.paidOffersOf(owner, listingId);
  const archived = [...snapshot.books.requests.keys()].flatMap((requestId) => archiveOf(participant.home).withData(requestId));
  const byPeriod = new Map(archived.map((delivery) => [delivery.period, delivery]));
  const withData = (paid: PaidPeriod) => {
    if (paid.isArchived) return byPeriod.get(paid.period);
    return delivered.has(paid.offerId) && hasReceived(participant, paid.offerId) ? paid : undefined;
  };
  const chunkOf = ({ offerId, period }: Pick<PaidPeriod, 'offerId' | 'period'>): Chunk => ({
    number: period,
    ...timeOfPeriod(cadence, period),
    stamp: offerId,
    async *blocks(series, range) {
      const what = await whyAbsent(participant, offerId);
      if (what !== null)
        throw new AppError('PURCHASE_NOT_RECEIVED', { what, consequence: 'Nothing was read.', remedy: 'Choose another time.' });
      yield* periodBlocks(folders.receivedFiles(offerId), series, range);
    },
  });
  const chunks = paymentsCovered(snapshot)
    .flatMap((paid) => withData(paid) ?? [])
    .map(chunkOf)
    .filter(({ from }) => from <= 1000 * snapshot.nowSeconds)
    .sort((left, right) => left.number - right.number);
  // A subscriber gets the added columns of a version that it has not accepted.
  const columns = [...record.listing.columns, ...versions.newest.columns.slice(record.listing.columns.length)];
  const series = listedSeries({ ...record.listing, columns, cadence });
  return new Viewer({ axis: 'time', zone: cadence.zone, series, chunks, summaries: folders.periodSummaries('received', listingId) });
}

export function subscriptionPeriods(subscription: Subscription, snapshot: Snapshot, range: Range): ViewerPeriods[] {
  const { cadence, first } = snapshot.subscribed;
  const offers = unpaidOffers(snapshot);
  const stateOf = (period: number) =>
    snapshot.books.paidFor(period) ? 'paid' : unpaidOutcome(subscription, snapshot, period, offers.get(period)).state;
  const periods = periodsWithin(cadence, first, lastShown(snapshot), range).map((period) => ({ period, state: stateOf(period) }));
  return joinPeriods(cadence, periods);
}

/** A buyer has no readings of an unsold period, so there is no cause to show. */
export async function subscriptionPeriod(member: Member, subscription: Subscription, atMs: number): Promise<ViewerPeriod | null> {
  const [view] = (await pageIn(member, subscription, await subscription.snapshot(), { atMs })).items;
  return view === undefined ? null : { startMs: view.startMs, endMs: view.endMs, state: view.state, reason: view.reason, cause: null };
}
