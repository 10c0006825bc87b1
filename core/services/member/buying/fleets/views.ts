/** Builds the views of a fleet and its machines. They come from the subscriptions' books, so no delivery's data is read. */

import type { Hex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { DAY_MS } from '../../../../dataset/table/intervals.ts';
import type { FleetMachineView, FleetSummaryView, FleetView } from '../../../../operations/fleets.ts';
import type { HealthView } from '../../../../operations/health.ts';
import { limitsOf, uncountedWei } from '../../../../sharing/listings/buyer-rules.ts';
import { isExpected } from '../../../../sharing/listings/calendar.ts';
import { promiseOf } from '../../../../sharing/listings/coverage.ts';
import type { FeedBooks } from '../../../../sharing/listings/feed-books.ts';
import { periodAt, periodRange } from '../../../../sharing/listings/periods.ts';
import { readersFor } from '../../market/shares/accepted-invitations.ts';
import type { Member } from '../../work/member.ts';
import type { Invitations } from '../invitations/invitations.ts';
import type { FleetRecord, Machine } from '../subscriptions/fleet-records.ts';
import { restingState, subscriptionSubject } from '../subscriptions/health.ts';
import { holdsFeed, type Snapshot, stateOf } from '../subscriptions/snapshot.ts';
import type { Subscription } from '../subscriptions/subscription.ts';
import type { Subscriptions } from '../subscriptions/subscriptions.ts';
import { lastShownPeriod, settledSnapshot } from '../subscriptions/views.ts';
import { subscriptionsOf } from './machines.ts';

export interface FleetContext {
  readonly member: Member;
  readonly subscriptions: Subscriptions;
  readonly invitations: Invitations;
}

const COVERAGE_DAYS = 30;
const nameOrder = new Intl.Collator('en', { numeric: true });

const unsubscribed: HealthView = {
  state: 'stopped',
  sinceMs: null,
  cause: 'error',
  why: say`This machine has no subscription.`,
  remedy: say`Add it again, and accept its price and terms.`,
  needsAttention: true,
};

const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0);
const sumWei = (amounts: readonly bigint[]) => String(amounts.reduce((total, wei) => total + wei, 0n));

export async function fleetSummaryView(context: FleetContext, fleet: FleetRecord): Promise<FleetSummaryView> {
  return summaryOf(fleet, await readMachines(context, fleet, readMachine));
}

export async function fleetView(context: FleetContext, fleet: FleetRecord): Promise<FleetView> {
  const machines = await readMachines(context, fleet, machineView);
  return { ...summaryOf(fleet, machines), template: fleet.template, machines: machines.sort(worstFirst) };
}

function readMachines<View>(context: FleetContext, fleet: FleetRecord, read: (context: FleetContext, machine: Machine) => Promise<View>) {
  const { index } = context.member.participant;
  const readAll = async () => {
    // Catching up wakes the subscriptions that have changed.
    await index.revision();
    return Promise.all(fleet.machines.map((machine) => read(context, machine)));
  };
  return index.reading(readAll, { orOld: true });
}

type MachineTotals = Pick<FleetMachineView, 'health' | 'needsAttention' | 'paid' | 'spent'>;

function summaryOf(fleet: FleetRecord, machines: readonly MachineTotals[]): FleetSummaryView {
  const { name, sinceMs, into, compact = false, keepDays = null, bucket } = fleet;
  return {
    name,
    sinceMs,
    into,
    compact,
    keepDays,
    bucket: bucket ? { endpoint: bucket.endpoint, region: bucket.region, awsProfile: bucket.awsProfile } : null,
    machineCount: machines.length,
    needAttention: machines.filter(({ needsAttention }) => needsAttention).length,
    working: machines.filter(({ health }) => health.state === 'working').length,
    paid: sum(machines.map(({ paid }) => paid)),
    spent: sumWei(machines.map(({ spent }) => BigInt(spent))),
  };
}

/** Reads what a fleet's summary needs. `current` is the newest subscription of the machine's present feed. */
async function readMachine({ member, subscriptions }: FleetContext, machine: Machine) {
  const all = subscriptionsOf(subscriptions, machine);
  const resting = all.map((subscription) => restingState(member, subscription));
  const readings: Awaited<ReturnType<typeof settledSnapshot>>[] = [];
  for (const [place, subscription] of all.entries())
    readings.push(resting[place] ?? (await settledSnapshot(subscription, { waits: false })));
  const snapshots = readings.map(({ snapshot }) => snapshot);
  const error = readings.find(({ obstacle }) => obstacle !== null)?.obstacle;
  const gaps = new Map(snapshots.flatMap((snapshot) => [...snapshot.gaps]));
  const current = all.find(({ listingId }) => listingId === machine.listingId);
  const health = current ? (resting[0]?.health ?? (await member.health.of(subscriptionSubject(member, current)))) : unsubscribed;
  const needsAttention = health.needsAttention || [...gaps.values()].some((reason) => reason !== null);
  return { current, snapshots, error, health, needsAttention, notInTable: gaps.size, ...costOf(snapshots) };
}

export async function machineView(context: FleetContext, machine: Machine): Promise<FleetMachineView> {
  const { name, listingId, title, owner } = machine;
  const { current, snapshots, error, health, needsAttention, notInTable, paid, spent } = await readMachine(context, machine);
  const common = { name, listingId, owner, health, needsAttention, notInTable, paid, spent, lastDeliveryMs: lastDeliveryMs(snapshots) };
  const [snapshot] = snapshots;
  if (current === undefined || snapshot === undefined)
    return {
      ...common,
      title,
      subscriptionId: null,
      state: null,
      code: null,
      sealedCode: null,
      readers: null,
      coverage: null,
      budgetLeft: null,
      warnings: [],
    };

  const { books } = snapshot;
  const { subscriptionId } = current;
  const left = (limitsOf(snapshot).budget ?? 0n) - books.paidWei(subscriptionId) + uncountedWei(snapshot);
  return {
    ...common,
    title: current.record.listing.title,
    subscriptionId,
    state: stateOf(snapshot),
    code: holdsFeed(snapshot) && books.paidCount(subscriptionId) === 0 ? context.invitations.codeOf(subscriptionId) : null,
    sealedCode: holdsFeed(snapshot) ? context.invitations.sealedCodeOf(subscriptionId) : null,
    readers: await readersFor(context.member.participant, subscriptionId, current.record.listing),
    coverage: coverageOf(current, snapshot, snapshots),
    budgetLeft: snapshot.subscribed.isFree || !holdsFeed(snapshot) ? null : String(left > 0n ? left : 0n),
    warnings: [...current.warnings(snapshot).values(), ...(error && health.cause !== 'error' ? [error.what, error.remedy] : [])],
  };
}

/** Adds up the payments of every subscription in the books, including those that a restored home has no record of. */
function costOf(snapshots: readonly Snapshot[]) {
  const booksById = new Map<Hex, FeedBooks>();
  for (const { books } of snapshots) for (const { subscriptionId } of books.requests.values()) booksById.set(subscriptionId, books);
  return {
    paid: sum([...booksById].map(([id, books]) => books.paidCount(id))),
    spent: sumWei([...booksById].map(([id, books]) => books.paidWei(id) - books.freeWei(id))),
  };
}

function lastDeliveryMs(snapshots: readonly Snapshot[]): number | null {
  const ends = snapshots.flatMap(({ books, subscribed }) =>
    books.lastPaid < 0 ? [] : periodRange(subscribed.cadence, books.lastPaid).toMs,
  );
  return ends.length === 0 ? null : Math.max(...ends);
}

/** Counting periods against working hours is slow, so the result is cached until one of its inputs changes. */
const coverageCache = new WeakMap<Subscription, { readonly inputs: string; readonly coverage: number | null }>();

/** Returns the percentage of the expected periods that were delivered in the last 30 days. */
function coverageOf(current: Subscription, snapshot: Snapshot, all: readonly Snapshot[]): number | null {
  const { cadence, version } = snapshot.subscribed;
  const { calendar } = current.versions;
  const nowMs = 1000 * snapshot.nowSeconds;
  const first = Math.max(periodAt(cadence, nowMs - COVERAGE_DAYS * DAY_MS), Math.min(...all.map(({ subscribed }) => subscribed.first)));
  const last = lastShownPeriod(snapshot);
  // The period that has just ended may still be on its way.
  const lastDue = periodAt(cadence, nowMs) - 2;
  const paidCounts = all.map(({ books }) => books.paidCount());
  const inputs = [first, last, lastDue, version, calendar.length, calendar.at(-1)?.fromMs, ...paidCounts].join();
  const known = coverageCache.get(current);
  if (known?.inputs === inputs) return known.coverage;

  const timetable = { cadence, calendar, promise: promiseOf(current.record.listing) };
  let delivered = 0;
  let missing = 0;
  for (let period = first; period <= last; period++)
    if (all.some(({ books }) => books.paidFor(period) !== undefined)) delivered++;
    else if (period <= lastDue && isExpected(timetable, period)) missing++;
  const coverage = delivered + missing === 0 ? null : Math.floor((1000 * delivered) / (delivered + missing)) / 10;
  coverageCache.set(current, { inputs, coverage });
  return coverage;
}

function rankOf({ health, needsAttention, warnings }: FleetMachineView): number {
  if (needsAttention) return health.needsAttention && health.state === 'stopped' && health.cause !== 'not-running' ? 0 : 1;
  if (health.cause === 'ended') return 4;
  return health.cause === 'waiting' || warnings.length > 0 ? 2 : 3;
}

function worstFirst(left: FleetMachineView, right: FleetMachineView): number {
  return rankOf(left) - rankOf(right) || (left.coverage ?? 100) - (right.coverage ?? 100) || nameOrder.compare(left.name, right.name);
}
