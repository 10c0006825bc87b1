/**
 * Frees disk space for subscriptions with a `keepDays` limit. Each delivery (one bought period of a feed) is stored in the home (the
 * member's data folder) and also written to the buyer's table. This file deletes the home's copy once it is old enough and the table is
 * known to have it (docs/spec/subscriptions.md, "The home's copy"). The record of the purchase stays, so its data is never fetched again.
 */

import { setImmediate } from 'node:timers/promises';
import { DAY_MS } from '../../base/durations.ts';
import { archiveOf } from '../../platform/home/archive.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import { deleteSummaries } from '../../platform/tables/viewer/summaries.ts';
import { isFinished, loadPurchase } from '../../trade/buyer/purchases.ts';
import { firstRevisable } from '../feeds/rules/revisions.ts';
import { wantedPeriod } from '../feeds/tables/shapes.ts';
import { removeData } from '../listings/purchases/lost-payments.ts';
import { PeriodSet } from '../periods/rules/period-set.ts';
import { periodAt } from '../periods/rules/periods.ts';
import { withTableLock } from './delivery-table.ts';
import { targetOf } from './destination.ts';
import { receivedFeedOf } from './purchases/stored-messages.ts';
import { subscribedIn } from './record.ts';
import { coveredRange } from './rules/buyer-rules.ts';
import type { Snapshot } from './rules/snapshot.ts';
import type { Subscription } from './subscription.ts';

/**
 * How many copies are deleted at once. Older copies are packed in an archive.
 * Deleting from it blocks the process, and temporarily needs as much space as it frees, so a batch is small.
 */
const BATCH = 20;

interface Copy {
  readonly offerId: string;
  readonly period: number;
}

/** Deletes the expired copies of `own` that no other subscription of the feed needs. `nowMs` must not be ahead of the true time. */
export async function dropExpired(own: Subscription, all: readonly Subscription[], nowMs: number, signal: AbortSignal) {
  const { member } = own;
  const { openHome } = member;
  if (own.record.keepDays === undefined) return;
  const { listingId } = own.record.listing;
  const subscriptionsOfFeed = () => all.filter(({ record }) => record.listing.listingId === listingId);
  const settings = () => JSON.stringify(subscriptionsOfFeed().map(({ record }) => [record.into, record.keepDays, record.limits.last]));
  const checkedSettings = settings();
  let expired = await expiredCopies(own, nowMs);
  for (const subscription of subscriptionsOfFeed())
    if (expired.length > 0) expired = await copiesNotNeededBy(subscription, expired, nowMs, signal);

  for (let done = 0; done < expired.length && settings() === checkedSettings; done += BATCH) {
    signal.throwIfAborted();
    const copies = expired.slice(done, done + BATCH);
    const periods = copies.map(({ period }) => period);
    const offerIds = copies.map(({ offerId }) => offerId);
    await removeData(openHome, offerIds);
    deleteSummaries(openHome.folders.periodSummaries('received', listingId), Math.min(...periods), Math.max(...periods));
    member.changed('subscriptions', 'received');
    await setImmediate();
  }
  forgetOldMessages(own, nowMs);
}

/** A deleted message's row stays while a revision can still descend from it. After that, only its run remains. */
function forgetOldMessages({ member: { openHome }, record }: Subscription, nowMs: number): void {
  const { messages } = archiveOf(openHome.home);
  const { cadence } = subscribedIn(record);
  messages.forget(messages.deleted(receivedFeedOf(openHome, record), firstRevisable(cadence, nowMs)));
}

/** Returns the first period to retain. All earlier ones ended at least `keepDays` ago. */
function firstRetained({ record: { keepDays } }: Subscription, { subscribed }: Snapshot, nowMs: number): number {
  return keepDays === undefined ? 0 : periodAt(subscribed.cadence, Math.max(0, nowMs - keepDays * DAY_MS));
}

async function expiredCopies(subscription: Subscription, nowMs: number): Promise<Copy[]> {
  const { openHome } = subscription.member;
  const snapshot = await subscription.snapshot();
  const { books, subscribed } = snapshot;
  const before = firstRetained(subscription, snapshot, nowMs);
  const archived = [...books.requests.keys()].flatMap((requestId) => archiveOf(openHome.home).withData(requestId, before));
  const copies: Copy[] = archived.filter(({ period }) => books.soldFor(period)?.isArchived);
  for (const copy of archiveOf(openHome.home).messages.withData(receivedFeedOf(openHome, subscription.record), 0, before))
    copies.push(copy);
  // An offer that the user bought from another owner is not in the table, even if its period is. So its copy stays.
  const delivered = books.paidOffersOf(subscribed.owner, subscribed.listingId);
  for (const { offerId, period, kept } of [...books.unarchived, ...books.kept.values()]) {
    if (period >= before || !delivered.has(offerId) || !hasReceived(openHome, offerId)) continue;
    const work = await loadPurchase(openHome, offerId);
    if (kept ? work?.state === 'ended' : isFinished(work)) copies.push({ offerId, period });
  }
  const covered = periodsCovered(snapshot, copies);
  return copies.filter(({ period }) => covered.has(period));
}

function periodsCovered(snapshot: Snapshot, copies: readonly Copy[]): Set<number> {
  const covered = coveredRange(snapshot);
  return new Set(copies.flatMap(({ period }) => snapshot.books.deliveryFor(period, covered)?.period ?? []));
}

/**
 * Returns those of `copies` that this subscription does not need any more.
 * The table is read again, because the result of the last comparison with it may be outdated.
 */
async function copiesNotNeededBy(subscription: Subscription, copies: Copy[], nowMs: number, signal: AbortSignal) {
  const snapshot = await subscription.snapshot();
  const { member, record } = subscription;
  const needed = periodsCovered(snapshot, copies);
  const before = firstRetained(subscription, snapshot, nowMs);
  // Keep a copy until its `delivery` or `revision` event has been sent, because building that event reads the data.
  const announced = new PeriodSet(record.announced);
  for (const period of new PeriodSet(record.revised).list()) announced.delete(period);
  const old = [...needed].filter((period) => period < before && announced.has(period));
  const target = targetOf(record.listing, record);
  if (target !== null && old.length > 0) {
    const wanted = old.map((period) => wantedPeriod(period, snapshot.books.sent.get(period)?.revision));
    const held = await withTableLock(member.openHome, target, (tables) => tables.deliveriesHeld(target, wanted, { signal }));
    const lacking = new Set(held.missing);
    if (held.damaged.length === 0) for (const period of old) if (!lacking.has(period)) needed.delete(period);
  }
  return copies.filter(({ period }) => !needed.has(period));
}
