/** Builds the views of a subscription and of its periods. */
import { setTimeout as delay } from 'node:timers/promises';
import { isAppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { Page, PageRequest } from '../../../operations/page.ts';
import type { ErrorView } from '../../../operations/shapes.ts';
import type { DeliveryView, SubscriptionView } from '../../../operations/subscriptions.ts';
import { laterSubscriptions, limitsOf, openOffers, purchaseRules, refusalOf } from '../../../sharing/listings/buyer-rules.ts';
import type { FeedOffer, PaidPeriod } from '../../../sharing/listings/feed-books.ts';
import { periodAt, periodRange } from '../../../sharing/listings/periods.ts';
import { licenceOf, statedIn } from '../../../sharing/trade/terms-of-use.ts';
import { viewOfError } from '../../hosting/link.ts';
import type { Member } from '../member.ts';
import { whyAbsent } from '../orders/by-rule.ts';
import { failedCheck } from '../orders/order.ts';
import { subscriptionSubject } from './health.ts';
import { failedDeliveries, lastEnded, type Snapshot, stateOf, warningsOf } from './snapshot.ts';
import type { Subscription } from './subscription.ts';

const RECENT = 48;
const PAGE_MAX = 10_000;
const WRITING_MS = 3000;

/**
 * Gives a delivery that has just been paid a moment to reach the folder. A script that sees "paid" then finds its rows.
 * Without background work, it looks up which periods the table lacks.
 */
async function settled(subscription: Subscription): Promise<{ snapshot: Snapshot; obstacle: ErrorView | null }> {
  const snapshot = await subscription.snapshot();
  const { task, collector, record } = subscription;
  try {
    if (!task.isActive) await task.mutex(() => collector.inspect(snapshot, record));
    else if (record.into !== null && task.blockingError === null && collector.isBehind(snapshot.books))
      await Promise.race([task.mutex.idle(), delay(WRITING_MS, undefined, { ref: false })]);
    return { snapshot, obstacle: task.blockingError };
  } catch (error) {
    if (!isAppError(error)) throw error;
    return { snapshot, obstacle: viewOfError(error) };
  }
}

export function viewOf(member: Member, subscription: Subscription): Promise<SubscriptionView> {
  return member.participant.index.reading(async () => {
    const { snapshot, obstacle } = await settled(subscription);
    const { subscribed, books } = snapshot;
    const { subscriptionId, cadence, first } = subscribed;
    const { listing, owner, into } = subscription.record;
    const { listingId, version, title, price, conditions, terms, feed } = listing;
    const { budget, last } = limitsOf(snapshot);
    const state = stateOf(snapshot);
    const payments = books.payments.filter((paid) => paid.subscriptionId === subscriptionId);
    // The number of a period counts days or hours on the feed's own calendar, so this is the month in its zone.
    const months = Map.groupBy(payments, ({ period }) => monthOf(1000 * period * cadence.periodSeconds));
    const needsRun = (state === 'running' || [...snapshot.gaps.values()].includes(null)) && !subscription.task.isActive;
    return {
      subscriptionId,
      listingId,
      version,
      title,
      owner,
      state,
      price,
      conditions,
      into,
      budget: String(budget ?? 0n),
      spent: price === '0' ? '0' : String(books.paidWei(subscriptionId)),
      fromMs: periodRange(cadence, first).fromMs,
      untilMs: periodRange(cadence, last).toMs,
      cadence: { ...cadence, firstMs: periodRange(cadence, feed?.firstPeriod ?? first).fromMs },
      terms: terms && { hash: terms, licence: licenceOf(terms) },
      paid: payments.length,
      notInTable: snapshot.gaps.size,
      months: [...months]
        .map(([month, { length }]) => ({ month, paid: length, cost: String(BigInt(length) * BigInt(price)) }))
        .sort((left, right) => left.month.localeCompare(right.month)),
      warnings: [...warningsOf(snapshot).values(), ...(needsRun ? [say`Deliveries arrive only while "vouchsafe run" is running.`] : [])],
      obstacle,
      health: await member.health.of(subscriptionSubject(member, subscription)),
      recent: (await pageIn(member, subscription, snapshot, { limit: RECENT })).items.reverse(),
    };
  });
}

/** An offer that was bought by hand can name a period beyond the calendar. */
function monthOf(ms: number): string {
  return new Date(Math.min(ms, Date.UTC(9999, 0))).toISOString().slice(0, 7);
}

/** Returns the periods that have ended, newest first. */
export function periodsOf(member: Member, subscription: Subscription, page: PageRequest): Promise<Page<DeliveryView>> {
  return member.participant.index.reading(async () => pageIn(member, subscription, (await settled(subscription)).snapshot, page));
}

async function pageIn(member: Member, subscription: Subscription, snapshot: Snapshot, page: PageRequest): Promise<Page<DeliveryView>> {
  const { offset = 0, limit = PAGE_MAX } = page;
  const { subscribed, books } = snapshot;
  const newest = Math.min(lastEnded(snapshot), stoppedIn(snapshot));
  const total = Math.max(0, newest - subscribed.first + 1);
  const bought = books.unpaidOf(subscribed.subscriptionId).filter(({ state }) => state !== 'open');
  // Of several offers for one period, the view shows the last in this list.
  const offers = [...openOffers(snapshot).filter(({ owner }) => owner === subscribed.owner), ...bought];
  const byPeriod = new Map(offers.map((offer) => [offer.delivery?.period, offer]));
  const later = laterSubscriptions(snapshot);
  const items: DeliveryView[] = [];
  for (let place = offset; place < Math.min(total, offset + Math.min(limit, PAGE_MAX)); place++) {
    const period = newest - place;
    const { fromMs: startMs, toMs: endMs } = periodRange(subscribed.cadence, period);
    const paid = books.paidFor(period);
    const offer = byPeriod.get(period);
    const offerId = paid?.offerId ?? offer?.offerId ?? null;
    const outcome =
      paid === undefined ? unpaidOutcome(subscription, snapshot, offer) : await paidOutcome(member, subscription, paid, later);
    const inTable = subscription.collector.isInTable(period);
    items.push({ startMs, endMs, offerId, ...outcome, inTable, ...(await factsOf(member, offerId, endMs)) });
  }
  return { items, total };
}

/** Periods after a stop are not missing. */
function stoppedIn({ subscribed, books }: Snapshot): number {
  const newest = books.requestsOf(subscribed.subscriptionId).at(-1);
  return newest?.isClosed ? periodAt(subscribed.cadence, 1000 * newest.deadline) - 1 : Number.POSITIVE_INFINITY;
}

type Outcome = Pick<DeliveryView, 'state' | 'reason'>;

async function paidOutcome({ participant }: Member, { collector }: Subscription, paid: PaidPeriod, later: Set<string>): Promise<Outcome> {
  const { offerId, subscriptionId, period } = paid;
  if (later.has(subscriptionId)) return { state: 'paid', reason: say`A later subscription has bought this period.` };
  const absence = await whyAbsent(participant, offerId);
  const reason = absence === null ? null : (collector.failures.get(offerId) ?? absence);
  return { state: 'paid', reason: collector.gaps.get(period) ?? reason };
}

function unpaidOutcome({ setAside }: Subscription, snapshot: Snapshot, offer: FeedOffer | undefined): Outcome {
  if (offer === undefined) return { state: 'missing', reason: say`The owner has not offered this period.` };
  if (offer.state === 'at-fault')
    return { state: 'refused', reason: say`The data was faulty. You have the price back, and the owner's deposit.` };
  if (offer.state === 'no-verdict') return { state: 'refused', reason: say`Nobody checked the data in time. You have the price back.` };
  if (offer.state === 'sold')
    return snapshot.refused.has(offer.offerId) ? { state: 'refused', reason: failedCheck } : { state: 'waiting', reason: null };
  const { B1, B4, B5, B13 } = purchaseRules;
  const lasting = refusalOf(offer, snapshot, { B1, B4, B5, B13 }) ?? setAside.get(offer.offerId)?.reason ?? null;
  if (lasting !== null) return { state: 'missing', reason: lasting };
  // While another period is being bought, B7 objects without anything being wrong.
  const { B7: _, ...others } = purchaseRules;
  return { state: 'waiting', reason: refusalOf(offer, snapshot, failedDeliveries(snapshot).length > 0 ? purchaseRules : others) };
}

async function factsOf({ participant }: Member, offerId: string | null, endMs: number) {
  if (offerId === null) return { rows: null, recordedAfterSeconds: null };
  return participant.index.read((tables) => {
    const offer = tables.offer(BigInt(offerId));
    const recordedAt = offer && tables.named('DataRecorded', offer.datasetId)[0]?.block.seconds;
    return {
      rows: (offer && statedIn(offer.words).extent?.rows) ?? null,
      recordedAfterSeconds: recordedAt === undefined ? null : Math.round(recordedAt - endMs / 1000),
    };
  });
}
