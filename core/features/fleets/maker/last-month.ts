/**
 * Computes the figures that a fleet's view shows for one machine's last 30 days: how many periods (the time spans in which a feed is
 * delivered) have arrived, and which had a finding, such as readings outside their limits.
 * Counting periods is slow, so the figures are cached until one of their inputs changes.
 */

import { DAY_MS } from '../../../base/durations.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { promiseOf } from '../../feeds/rules/coverage.ts';
import { isSkipped } from '../../listings/rules/listing.ts';
import { isExpected } from '../../periods/rules/calendar.ts';
import { type Cadence, periodAt } from '../../periods/rules/periods.ts';
import { machineFindings, type SubscriptionWithSnapshot } from '../../subscriptions/findings.ts';
import type { PeriodFinding } from '../../subscriptions/operations/subscriptions.ts';
import { lastMessageMs } from '../../subscriptions/purchases/stored-messages.ts';
import type { Subscription } from '../../subscriptions/subscription.ts';
import { ATTENTION_MS } from '../../subscriptions/template-checks.ts';
import { lastShownPeriod } from '../../subscriptions/views.ts';
import type { FleetMachineView } from '../operations/fleets.ts';

const DAYS = 30;

type LastMonth = Pick<FleetMachineView, 'deliveredPercent' | 'metTemplate' | 'findings' | 'lastArrivalMs'>;

interface CachedFigures extends Omit<LastMonth, 'findings'> {
  readonly latest: readonly (PeriodFinding & { readonly count: number })[];
}

const cache = new WeakMap<Subscription, { readonly inputs: string; readonly counted: CachedFigures }>();

/**
 * Returns the figures of one machine. `subscriptions` holds the machine's subscriptions, newest first.
 * Each comes with a snapshot of its state, whose `books` record the offers and payments.
 */
export async function summarizeLastMonth(member: MemberContext, subscriptions: readonly SubscriptionWithSnapshot[]): Promise<LastMonth> {
  const [newest] = subscriptions;
  if (newest === undefined) return { deliveredPercent: null, metTemplate: null, findings: [], lastArrivalMs: null };
  const nowMs = Math.max(1000 * newest.snapshot.nowSeconds, member.openHome.clock.nowMs());
  const inputs = [
    periodAt(newest.snapshot.subscribed.cadence, nowMs),
    lastShownPeriod(newest.snapshot),
    ...subscriptions.map(cacheKeyOf),
  ].join();
  const known = cache.get(newest.subscription);
  const counted = known?.inputs === inputs ? known.counted : await computeFigures(member, newest, subscriptions, nowMs);
  cache.set(newest.subscription, { inputs, counted });

  const { latest, ...figures } = counted;
  const needsAttention = ({ kind, endMs }: PeriodFinding) =>
    kind === 'outside'
      ? subscriptions.some(({ subscription }) => subscription.checks.needsAttention)
      : kind === 'skipped' && nowMs - endMs < ATTENTION_MS;
  return { ...figures, findings: latest.map((finding) => ({ ...finding, needsAttention: needsAttention(finding) })) };
}

function cacheKeyOf({ subscription: { record, versions, checks }, snapshot: { subscribed, books } }: SubscriptionWithSnapshot): string {
  const { calendar } = versions;
  const checked = Object.values(checks.results?.periods ?? {}).map(({ size }) => size);
  return [
    subscribed.first,
    subscribed.version,
    versions.newest.version,
    calendar.length,
    calendar.at(-1)?.fromMs,
    books.paidCount(),
    books.sent.changes,
    books.unpaid.size,
    books.kept.size,
    checked,
    record.awaited,
    record.acknowledgement?.digest,
  ].join();
}

async function computeFigures(
  member: MemberContext,
  newest: SubscriptionWithSnapshot,
  subscriptions: readonly SubscriptionWithSnapshot[],
  nowMs: number,
): Promise<CachedFigures> {
  const { cadence } = newest.snapshot.subscribed;
  const first = periodAt(cadence, nowMs - DAYS * DAY_MS);
  const now = periodAt(cadence, nowMs);
  const results = subscriptions.flatMap(({ subscription }) => subscription.checks.results ?? []);
  const byKind = Map.groupBy(machineFindings(subscriptions, first, now), ({ kind }) => kind);
  return {
    deliveredPercent: deliveredPercent(newest, subscriptions, first, now),
    metTemplate: results.length === 0 ? null : new Set(results.flatMap(({ periods }) => periods.met.list([first, now]))).size,
    latest: (['outside', 'skipped', 'incomplete'] as const).flatMap((kind) => {
      const findingsOfKind = byKind.get(kind) ?? [];
      return findingsOfKind.slice(-1).map((finding) => ({ ...finding, count: findingsOfKind.length }));
    }),
    lastArrivalMs: await lastArrivalMs(member, subscriptions),
  };
}

/** Returns the percentage of the expected periods that were delivered. */
function deliveredPercent(
  { subscription, snapshot }: SubscriptionWithSnapshot,
  subscriptions: readonly SubscriptionWithSnapshot[],
  since: number,
  now: number,
): number | null {
  const { cadence } = snapshot.subscribed;
  const timetable = { cadence, calendar: subscription.versions.calendar, promise: promiseOf(subscription.record.listing) };
  const all = subscriptions.map((each) => each.snapshot);
  const first = Math.max(since, Math.min(...all.map(({ subscribed }) => subscribed.first)));
  const last = lastShownPeriod(snapshot);
  // The period that has just ended may still be on its way.
  const lastDue = now - 2;
  const isOwed = owedPeriods(subscription, cadence, subscriptions);
  let delivered = 0;
  let missing = 0;
  for (let period = first; period <= last; period++)
    if (all.some(({ books }) => books.deliveryFor(period) !== undefined)) delivered++;
    else if (period <= lastDue && isOwed(period) && isExpected(timetable, period)) missing++;
  return delivered + missing === 0 ? null : Math.floor((1000 * delivered) / (delivered + missing)) / 10;
}

/**
 * An invited machine owes no period from before it joined, because it may have no readings for the past that its customer shares.
 * Nor does it owe the periods of a pause.
 */
function owedPeriods(newest: Subscription, cadence: Cadence, all: readonly SubscriptionWithSnapshot[]): (period: number) => boolean {
  if (newest.record.fleet?.customer === undefined) return () => true;
  const joined = periodAt(cadence, Math.min(...all.map(({ subscription }) => subscription.record.sinceMs)));
  const listings = all.flatMap(({ subscription: { record, versions } }) => [record.listing, versions.newest]);
  return (period) => period >= joined && !isSkipped(listings, period);
}

/**
 * Returns when the newest delivery arrived.
 * For a sale, the time of its payment on the chain is used, because the program pays as soon as it has checked a delivery.
 */
async function lastArrivalMs({ openHome }: MemberContext, subscriptions: readonly SubscriptionWithSnapshot[]): Promise<number | null> {
  const latest = subscriptions.flatMap(({ snapshot }) => snapshot.books.lastPayments(0));
  const paidSeconds = await openHome.index.read((tables) => latest.flatMap(({ offerId }) => tables.offer(BigInt(offerId))?.dueAt ?? []));
  const sentMs = subscriptions.flatMap(({ subscription, snapshot }) => lastMessageMs(openHome, subscription.record, snapshot) ?? []);
  const timesMs = [...paidSeconds.map((seconds) => 1000 * Number(seconds)), ...sentMs];
  return timesMs.length === 0 ? null : Math.max(...timesMs);
}
