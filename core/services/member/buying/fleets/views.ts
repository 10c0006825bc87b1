/** Builds the views of a fleet. They read the subscriptions' books, and no delivery. */

import { say } from '../../../../base/sentence.ts';
import { DAY_MS } from '../../../../dataset/table/intervals.ts';
import type { FleetMachineView, FleetSummaryView, FleetView } from '../../../../operations/fleets.ts';
import type { HealthView } from '../../../../operations/health.ts';
import { limitsOf, uncountedWei } from '../../../../sharing/listings/buyer-rules.ts';
import { isExpected } from '../../../../sharing/listings/calendar.ts';
import { promiseOf } from '../../../../sharing/listings/coverage.ts';
import { periodAt, periodRange } from '../../../../sharing/listings/periods.ts';
import type { Member } from '../../work/member.ts';
import type { OpenInvitations } from '../invitations/invitations.ts';
import type { FleetRecord, Machine } from '../subscriptions/fleet-records.ts';
import { restingState, subscriptionSubject } from '../subscriptions/health.ts';
import { holdsFeed, type Snapshot, stateOf } from '../subscriptions/snapshot.ts';
import type { Subscription } from '../subscriptions/subscription.ts';
import type { OpenSubscriptions } from '../subscriptions/subscriptions.ts';
import { lastShown, settled } from '../subscriptions/views.ts';
import { subscriptionsOf } from './machines.ts';

export interface FleetParts {
  readonly member: Member;
  readonly subscriptions: OpenSubscriptions;
  readonly invitations: OpenInvitations;
}

const COVERAGE_DAYS = 30;
const names = new Intl.Collator('en', { numeric: true });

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
const spentIn = (snapshot: Snapshot) => snapshot.books.paidWei(snapshot.subscribed.subscriptionId) - uncountedWei(snapshot);

export async function fleetSummaryOf(parts: FleetParts, fleet: FleetRecord): Promise<FleetSummaryView> {
  return summaryOf(fleet, await readMachines(parts, fleet, readMachine));
}

export async function fleetViewOf(parts: FleetParts, fleet: FleetRecord): Promise<FleetView> {
  const machines = await readMachines(parts, fleet, machineViewOf);
  return { ...summaryOf(fleet, machines), template: fleet.template, machines: machines.sort(worstFirst) };
}

function readMachines<View>(parts: FleetParts, fleet: FleetRecord, read: (parts: FleetParts, machine: Machine) => Promise<View>) {
  const { index } = parts.member.participant;
  const readAll = async () => {
    // Catching up wakes the subscriptions that have changed.
    await index.revision();
    return Promise.all(fleet.machines.map((machine) => read(parts, machine)));
  };
  return index.reading(readAll, { orOld: true });
}

type Counted = Pick<FleetMachineView, 'health' | 'needsAttention' | 'paid' | 'spent'>;

function summaryOf(fleet: FleetRecord, machines: readonly Counted[]): FleetSummaryView {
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
async function readMachine({ member, subscriptions }: FleetParts, machine: Machine) {
  const all = subscriptionsOf(subscriptions, machine);
  const resting = all.map((subscription) => restingState(member, subscription));
  const readings: Awaited<ReturnType<typeof settled>>[] = [];
  for (const [place, subscription] of all.entries()) readings.push(resting[place] ?? (await settled(subscription, { waits: false })));
  const snapshots = readings.map(({ snapshot }) => snapshot);
  const error = readings.find(({ obstacle }) => obstacle !== null)?.obstacle;
  const gaps = new Map(snapshots.flatMap((snapshot) => [...snapshot.gaps]));
  const current = all.find(({ listingId }) => listingId === machine.listingId);
  const health = current ? (resting[0]?.health ?? (await member.health.of(subscriptionSubject(member, current)))) : unsubscribed;
  const needsAttention = health.needsAttention || [...gaps.values()].some((reason) => reason !== null);
  return { current, snapshots, error, health, needsAttention, notInTable: gaps.size, ...costOf(snapshots) };
}

export async function machineViewOf(parts: FleetParts, machine: Machine): Promise<FleetMachineView> {
  const { invitations } = parts;
  const { name, listingId, title, owner } = machine;
  const { current, snapshots, error, health, needsAttention, notInTable, paid, spent } = await readMachine(parts, machine);
  const common = { name, listingId, owner, health, needsAttention, notInTable, paid, spent, lastDeliveryMs: lastDeliveryMs(snapshots) };
  const [snapshot] = snapshots;
  if (current === undefined || snapshot === undefined)
    return { ...common, title, subscriptionId: null, state: null, code: null, coverage: null, budgetLeft: null, warnings: [] };
  const left = (limitsOf(snapshot).budget ?? 0n) - spentIn(snapshot);
  return {
    ...common,
    title: current.record.listing.title,
    subscriptionId: current.subscriptionId,
    state: stateOf(snapshot),
    code: holdsFeed(snapshot) && snapshot.books.paidCount(current.subscriptionId) === 0 ? invitations.codeOf(current.subscriptionId) : null,
    coverage: coverageOf(current, snapshot, snapshots),
    budgetLeft: snapshot.subscribed.isFree || !holdsFeed(snapshot) ? null : String(left > 0n ? left : 0n),
    warnings: [...current.warnings(snapshot).values(), ...(error && health.cause !== 'error' ? [error.what, error.remedy] : [])],
  };
}

/** The books also have the subscriptions that a restored home has forgotten. */
function costOf(snapshots: readonly Snapshot[]) {
  const all = [
    ...new Map(
      snapshots.flatMap(({ books }) => [...books.requests.values()].map(({ subscriptionId }) => [subscriptionId, books] as const)),
    ),
  ];
  return {
    paid: sum(all.map(([id, books]) => books.paidCount(id))),
    spent: sumWei(all.map(([id, books]) => books.paidWei(id) - books.freeWei(id))),
  };
}

function lastDeliveryMs(snapshots: readonly Snapshot[]): number | null {
  const ends = snapshots.flatMap(({ books, subscribed }) =>
    books.lastPaid < 0 ? [] : periodRange(subscribed.cadence, books.lastPaid).toMs,
  );
  return ends.length === 0 ? null : Math.max(...ends);
}

/** Working hours make counting slow, so the result is kept until one of its inputs changes. */
const counted = new WeakMap<Subscription, { readonly inputs: string; readonly coverage: number | null }>();

function coverageOf(current: Subscription, snapshot: Snapshot, all: readonly Snapshot[]): number | null {
  const { cadence, version } = snapshot.subscribed;
  const { calendar } = current.versions;
  const nowMs = 1000 * snapshot.nowSeconds;
  const first = Math.max(periodAt(cadence, nowMs - COVERAGE_DAYS * DAY_MS), Math.min(...all.map(({ subscribed }) => subscribed.first)));
  const last = lastShown(snapshot);
  // The period that has just ended may still be on its way.
  const lastDue = periodAt(cadence, nowMs) - 2;
  const inputs = [
    first,
    last,
    lastDue,
    version,
    calendar.length,
    calendar.at(-1)?.fromMs,
    ...all.map(({ books }) => books.paidCount()),
  ].join();
  const known = counted.get(current);
  if (known?.inputs === inputs) return known.coverage;
  const timetable = { cadence, calendar, promise: promiseOf(current.record.listing) };
  let delivered = 0;
  let missing = 0;
  for (let period = first; period <= last; period++)
    if (all.some(({ books }) => books.paidFor(period) !== undefined)) delivered++;
    else if (period <= lastDue && isExpected(timetable, period)) missing++;
  const coverage = delivered + missing === 0 ? null : Math.floor((1000 * delivered) / (delivered + missing)) / 10;
  counted.set(current, { inputs, coverage });
  return coverage;
}

function rankOf({ health, needsAttention, warnings }: FleetMachineView): number {
  if (needsAttention) return health.needsAttention && health.state === 'stopped' && health.cause !== 'not-running' ? 0 : 1;
  if (health.cause === 'ended') return 4;
  return health.cause === 'waiting' || warnings.length > 0 ? 2 : 3;
}

function worstFirst(left: FleetMachineView, right: FleetMachineView): number {
  return rankOf(left) - rankOf(right) || (left.coverage ?? 100) - (right.coverage ?? 100) || names.compare(left.name, right.name);
}
