/** Finds the periods of a fleet's machine that its buyer should know of: those that miss the template, and those that were skipped. */
import { say } from '../../../../base/sentence.ts';
import type { PeriodFinding } from '../../../../operations/subscriptions.ts';
import { isExpected } from '../../../../sharing/listings/calendar.ts';
import { promiseOf } from '../../../../sharing/listings/coverage.ts';
import { isSkipped } from '../../../../sharing/listings/listing.ts';
import { periodAt, periodRange } from '../../../../sharing/listings/periods.ts';
import { describeMiss } from '../../../../sharing/listings/template-check.ts';
import type { Snapshot } from './snapshot.ts';
import type { CheckResults } from './stored-checks.ts';
import type { Subscription } from './subscription.ts';

type Found = Pick<PeriodFinding, 'kind' | 'why'>;

const skipped: Found = {
  kind: 'skipped',
  why: say`The owner has delivered later periods, but not this one. A value may have been outside the promised range, or readings may be missing.`,
};
const paused: Found = { kind: 'skipped', why: say`The owner had paused the feed, and does not deliver this period.` };
/** For the periods whose details the home has dropped. */
const summaries = {
  outside: say`A value lies outside the template's range.`,
  incomplete: say`The period lacks readings that the template asks for.`,
};

/** Returns the findings from the period `first` to `last`, oldest first. It reads no delivery. */
export function findingsOf(subscription: Subscription, snapshot: Snapshot, first: number, last: number): PeriodFinding[] {
  const { fleet } = subscription.record;
  if (fleet === undefined) return [];
  const { results } = subscription.checks;
  const missed = results === undefined ? [] : missedPeriods(results, first, last);
  // An invited machine withholds nothing, but a period that lacks readings arrives after later ones.
  const withheld = fleet.customer === undefined ? skippedPeriods(subscription, snapshot, first, last) : [];
  return [...missed, ...withheld]
    .sort(([left], [right]) => left - right)
    .map(([period, finding]) => {
      const { fromMs: startMs, toMs: endMs } = periodRange(snapshot.subscribed.cadence, period);
      return { startMs, endMs, ...finding };
    });
}

function missedPeriods({ periods, misses }: CheckResults, first: number, last: number): Map<number, Found> {
  const found = new Map<number, Found>();
  for (const kind of ['outside', 'incomplete'] as const)
    for (const period of periods[kind].list([first, last])) {
      const noted = misses.get(period);
      found.set(period, { kind, why: noted === undefined ? summaries[kind] : describeMiss(noted.miss) });
    }
  return found;
}

/** An owner offers the oldest period first, so a later delivery shows that an earlier period was left out. */
function skippedPeriods({ record, versions }: Subscription, { subscribed, books }: Snapshot, first: number, last: number) {
  const timetable = { cadence: subscribed.cadence, calendar: versions.calendar, promise: promiseOf(record.listing) };
  const offered = new Set([...books.unpaid.values()].map(({ delivery }) => delivery?.period));
  // A feed begins within its first period, which is therefore rarely complete.
  const from = Math.max(first, subscribed.first, (record.listing.feed?.firstPeriod ?? 0) + 1);
  // The periods between two subscriptions of one feed were not asked for.
  const lastOwn = books.paidRuns(subscribed.subscriptionId).reduce((highest, run) => Math.max(highest, run.first + run.count - 1), -1);
  const until = Math.min(last, lastOwn);
  const found = new Map<number, Found>();
  for (let period = from; period <= until; period++)
    if (books.deliveryFor(period) === undefined && !offered.has(period) && isExpected(timetable, period))
      found.set(period, isSkipped([record.listing, versions.newest], period) ? paused : skipped);
  return found;
}

/** Joins the findings of a machine's subscriptions, which are ordered newest first. A period that another feed has is not skipped. */
export function machineFindings(viewed: readonly Viewed[], first: number, last: number): PeriodFinding[] {
  const all = viewed.flatMap(({ subscription, snapshot }) => findingsOf(subscription, snapshot, first, last));
  const isDelivered = (atMs: number) =>
    viewed.some(({ snapshot: { books, subscribed } }) => books.deliveryFor(periodAt(subscribed.cadence, atMs)) !== undefined);
  const valid = all.filter(({ kind, startMs }) => kind !== 'skipped' || !isDelivered(startMs));
  return [...new Map(valid.map((finding) => [finding.startMs, finding])).values()].sort((left, right) => left.startMs - right.startMs);
}

export interface Viewed {
  readonly subscription: Subscription;
  readonly snapshot: Snapshot;
}
