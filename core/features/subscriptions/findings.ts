/**
 * Lists the problems in the data of one machine of a fleet.
 * A machine delivers its readings in periods, such as hours, and the fleet's template says which readings and value ranges are expected.
 * A *finding* marks a period that has values outside their range, lacks readings, or has not arrived although later ones have.
 */
import { say } from '../../base/sentence.ts';
import { promiseOf } from '../feeds/rules/coverage.ts';
import { describeMiss } from '../feeds/rules/template-check.ts';
import { isSkipped } from '../listings/rules/listing.ts';
import { isExpected } from '../periods/rules/calendar.ts';
import { periodAt, periodRange } from '../periods/rules/periods.ts';
import type { PeriodFinding } from './operations/subscriptions.ts';
import type { Snapshot } from './rules/snapshot.ts';
import type { CheckResults } from './stored-checks.ts';
import type { Subscription } from './subscription.ts';

type Found = Pick<PeriodFinding, 'kind' | 'why'>;

const skipped: Found = {
  kind: 'skipped',
  why: say`The owner has delivered later periods, but not this one. A value may have been outside the promised range, or readings may be missing.`,
};
const paused: Found = { kind: 'skipped', why: say`The owner had paused the feed, and does not deliver this period.` };
const awaitedPeriod = say`The customer has readings of this period, but they have not arrived. If this lasts, ask the network's operator why.`;
const awaitedRevision = say`The customer has a newer version of this period, but it has not arrived. If this lasts, ask the network's operator why.`;
/** General reasons for old periods, whose details are not stored any more. */
const genericReasons = {
  outside: say`A value lies outside the template's range.`,
  incomplete: say`The period lacks readings that the template asks for.`,
};

/** Returns the findings from the period `first` to `last`, oldest first. It reads no delivery. */
export function findingsOf(subscription: Subscription, snapshot: Snapshot, first: number, last: number): PeriodFinding[] {
  const { fleet } = subscription.record;
  if (fleet === undefined) return [];
  const { results } = subscription.checks;
  const missed = results === undefined ? [] : periodsFailingTemplate(results, first, last);
  // An invited machine sends its periods in any order, so only its headers show that one is missing.
  const withheld = (fleet.customer === undefined ? skippedPeriods : awaitedPeriods)(subscription, snapshot, first, last);
  return [...missed, ...withheld]
    .sort(([left], [right]) => left - right)
    .map(([period, finding]) => {
      const { fromMs: startMs, toMs: endMs } = periodRange(snapshot.subscribed.cadence, period);
      return { startMs, endMs, ...finding };
    });
}

function periodsFailingTemplate({ periods, misses }: CheckResults, first: number, last: number): Map<number, Found> {
  const found = new Map<number, Found>();
  for (const kind of ['outside', 'incomplete'] as const)
    for (const period of periods[kind].list([first, last])) {
      const noted = misses.get(period);
      found.set(period, { kind, why: noted === undefined ? genericReasons[kind] : describeMiss(noted.miss) });
    }
  return found;
}

/**
 * Finds the periods that the owner has skipped.
 * An owner offers the oldest period first, so a later delivery shows that an earlier period was left out.
 */
function skippedPeriods({ record, versions }: Subscription, { subscribed, books }: Snapshot, first: number, last: number) {
  const timetable = { cadence: subscribed.cadence, calendar: versions.calendar, promise: promiseOf(record.listing) };
  const offered = new Set([...books.unpaid.values()].map(({ delivery }) => delivery?.period));
  // Ignore the feed's first period, which is rarely complete because the feed began partway through it.
  const from = Math.max(first, subscribed.first, (record.listing.feed?.firstPeriod ?? 0) + 1);
  // Stop at this subscription's last paid period, because the buyer did not ask for the periods between two subscriptions.
  const lastOwn = books.paidRuns(subscribed.subscriptionId).reduce((highest, run) => Math.max(highest, run.first + run.count - 1), -1);
  const until = Math.min(last, lastOwn);
  const found = new Map<number, Found>();
  for (let period = from; period <= until; period++)
    if (books.deliveryFor(period) === undefined && !offered.has(period) && isExpected(timetable, period))
      found.set(period, isSkipped([record.listing, versions.newest], period) ? paused : skipped);
  return found;
}

/** Finds the periods that an invited machine's headers have named, and that have not arrived in the named revision. */
function awaitedPeriods({ record, receiver }: Subscription, { subscribed, books }: Snapshot, first: number, last: number) {
  const found = new Map<number, Found>();
  for (const [period, revision] of record.awaited ?? []) {
    if (period < Math.max(first, subscribed.first) || period > last) continue;
    const held = books.deliveryFor(period);
    const refusal = receiver.refusals.reasonOf(period);
    if (held === undefined) found.set(period, { kind: 'skipped', why: refusal ?? awaitedPeriod });
    else if ((held.revision ?? 0) < revision && refusal === null) found.set(period, { kind: 'skipped', why: awaitedRevision });
  }
  return found;
}

/**
 * Merges the findings of a machine's subscriptions, which are ordered newest first.
 * A period does not count as skipped if another feed of the machine has delivered it.
 */
export function machineFindings(subscriptions: readonly SubscriptionWithSnapshot[], first: number, last: number): PeriodFinding[] {
  const all = subscriptions.flatMap(({ subscription, snapshot }) => findingsOf(subscription, snapshot, first, last));
  const isDelivered = (atMs: number) =>
    subscriptions.some(({ snapshot: { books, subscribed } }) => books.deliveryFor(periodAt(subscribed.cadence, atMs)) !== undefined);
  const valid = all.filter(({ kind, why, startMs }) => kind !== 'skipped' || why === awaitedRevision || !isDelivered(startMs));
  return [...new Map(valid.map((finding) => [finding.startMs, finding])).values()].sort((left, right) => left.startMs - right.startMs);
}

export interface SubscriptionWithSnapshot {
  readonly subscription: Subscription;
  readonly snapshot: Snapshot;
}
