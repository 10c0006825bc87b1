/**
 * Builds what the app and the command line show about a fleet (many machines' feeds in one table): each machine's health, deliveries and
 * costs, and the totals.
 * The figures come from each subscription's books, which are its record of offers and payments, so no delivered data has to be read.
 */

import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { HealthView } from '../../../platform/operations/health.ts';
import { countStates, type MachineStateView } from '../../../platform/operations/machine-state.ts';
import { watchMachine } from '../../alarms/machine-watch.ts';
import type { AlarmStore } from '../../alarms/store.ts';
import { currentAlarms, describeLimits, describeWatchedMachine, openAlarmsOf } from '../../alarms/views.ts';
import { readersFor } from '../../listings/partners/accepted-invitations.ts';
import { conversionsOf } from '../../listings/rules/column-notes.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import type { Invitations } from '../../shares/invitations/invitations.ts';
import type { SubscriptionWithSnapshot } from '../../subscriptions/findings.ts';
import type { FleetRecord, Machine } from '../../subscriptions/fleet-records.ts';
import { absentIn } from '../../subscriptions/fleet-rules.ts';
import { currentWarnings, restingState, subscriptionSubject } from '../../subscriptions/health.ts';
import { limitsOf, uncountedWei } from '../../subscriptions/rules/buyer-rules.ts';
import type { FeedBooks } from '../../subscriptions/rules/feed-books.ts';
import { isActiveSubscription, type Snapshot, stateOf } from '../../subscriptions/rules/snapshot.ts';
import type { Subscriptions } from '../../subscriptions/subscriptions.ts';
import { settledSnapshot } from '../../subscriptions/views.ts';
import { receivedMachineState } from '../machine-state.ts';
import type { FleetMachineView, FleetSummaryView, FleetView } from '../operations/fleets.ts';
import type { Statuses } from '../status/receiving/statuses.ts';
import { findBlockedMachines } from './hold-ups.ts';
import { summarizeLastMonth } from './last-month.ts';
import { subscriptionsOf } from './machines.ts';

export interface FleetContext {
  readonly member: MemberContext;
  readonly subscriptions: Subscriptions;
  readonly invitations: Invitations;
  readonly statuses: Statuses;
  readonly alarmStore: AlarmStore;
}

const unwatched = { status: null, missingColumn: null, behindSinceMs: null };
const nameOrder = new Intl.Collator('en', { numeric: true });

const unsubscribed: HealthView = {
  state: 'stopped',
  sinceMs: null,
  cause: 'error',
  why: say`This machine has no subscription.`,
  remedy: say`Add it again, and accept its price and terms.`,
  needsAttention: true,
};

const joining: HealthView = {
  state: 'late',
  sinceMs: null,
  cause: 'waiting',
  why: say`Vouchsafe is adding this machine to the fleet.`,
  remedy: null,
  needsAttention: false,
};

const withoutSubscription = {
  subscriptionId: null,
  state: null,
  code: null,
  sealedCode: null,
  readers: null,
  absentColumns: [],
  conversions: [],
  budget: null,
  budgetLeft: null,
  warnings: [],
};

const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0);
const sumWei = (amounts: readonly bigint[]) => String(amounts.reduce((total, wei) => total + wei, 0n));

export async function fleetSummaryView(context: FleetContext, fleet: FleetRecord): Promise<FleetSummaryView> {
  return summaryOf(context, fleet, await withIndex(context, () => readMachines(context, fleet)));
}

export function fleetView(context: FleetContext, fleet: FleetRecord): Promise<FleetView> {
  return withIndex(context, async () => {
    const all = await readMachines(context, fleet);
    const heldUp = await heldUpMachines(context, all);
    const machines = await Promise.all(all.map((facts) => describeMachine(context, fleet, facts, heldUp.get(facts.machine.name))));
    return {
      ...summaryOf(context, fleet, machines),
      template: fleet.template,
      limits: describeLimits(context.alarmStore, fleet),
      checkColumns: fleet.checkColumns ?? false,
      recordsPeriods: fleet.recordsPeriods ?? false,
      replacesPeriods: fleet.replacesPeriods ?? false,
      budget: sumWei(machines.map(({ budget }) => BigInt(budget ?? 0))),
      budgetLeft: sumWei(machines.map(({ budgetLeft }) => BigInt(budgetLeft ?? 0))),
      machines: machines.sort(worstFirst),
    };
  });
}

export async function machineView(context: FleetContext, fleet: FleetRecord, machine: Machine): Promise<FleetMachineView> {
  return describeMachine(context, fleet, await readMachine(context, machine));
}

export function readMachineState(context: FleetContext, machine: Machine): Promise<MachineStateView> {
  return withIndex(context, async () => (await readMachine(context, machine)).machineState);
}

function withIndex<View>({ member }: FleetContext, read: () => Promise<View>): Promise<View> {
  const { index } = member.openHome;
  const readAll = async () => {
    // First update the index, the local database of blockchain events. This wakes the subscriptions that new blocks affect.
    await index.revision();
    return read();
  };
  return index.reading(readAll, { orOld: true });
}

function readMachines(context: FleetContext, fleet: FleetRecord): Promise<MachineFacts[]> {
  return Promise.all(fleet.machines.map((machine) => readMachine(context, machine)));
}

function heldUpMachines({ member }: FleetContext, machines: readonly MachineFacts[]): Promise<Map<string, string>> {
  const { index, keysOf } = member.openHome;
  const suppliers = machines.flatMap(({ machine, current }) => (current === undefined ? [] : { ...current, name: machine.name }));
  return findBlockedMachines(suppliers, (pseudonymIndex, owner) => {
    const from = [keysOf(pseudonymIndex).account.address];
    return index.read((tables) => tables.dailyPayments({ from, to: [owner], kind: 'price' }).map(({ wei }) => wei));
  });
}

type MachineTotals = Pick<FleetMachineView, 'machineState' | 'health' | 'needsAttention' | 'paid' | 'spent'>;

function summaryOf({ alarmStore }: FleetContext, fleet: FleetRecord, machines: readonly MachineTotals[]): FleetSummaryView {
  const { name, sinceMs, into, compact = false, keepDays = null, bucket } = fleet;
  return {
    name,
    sinceMs,
    into,
    compact,
    keepDays,
    bucket: bucket ? { endpoint: bucket.endpoint, region: bucket.region, awsProfile: bucket.awsProfile } : null,
    machineCount: machines.length,
    stateCounts: countStates(machines),
    needAttention: machines.filter(({ needsAttention }) => needsAttention).length,
    working: machines.filter(({ health }) => health.state === 'working').length,
    openAlarms: sum(fleet.machines.map((machine) => openAlarmsOf(alarmStore, { ...fleet, machine: machine.name }).length)),
    paid: sum(machines.map(({ paid }) => paid)),
    spent: sumWei(machines.map(({ spent }) => BigInt(spent))),
  };
}

type MachineFacts = Awaited<ReturnType<typeof readMachine>>;

/** Reads what a fleet's summary needs. `current` has the newest subscription of the machine's present feed. */
async function readMachine(context: FleetContext, machine: Machine) {
  const { member, subscriptions, statuses } = context;
  const all = subscriptionsOf(subscriptions, machine);
  const idleStates = all.map((subscription) => restingState(subscription));
  const withSnapshots: (SubscriptionWithSnapshot & Awaited<ReturnType<typeof settledSnapshot>>)[] = [];
  for (const [index, subscription] of all.entries())
    withSnapshots.push({ subscription, ...(idleStates[index] ?? (await settledSnapshot(subscription, { waits: false }))) });
  const snapshots = withSnapshots.map(({ snapshot }) => snapshot);
  const error = withSnapshots.find(({ obstacle }) => obstacle !== null)?.obstacle;
  const gaps = new Map(snapshots.flatMap((snapshot) => [...snapshot.gaps]));
  const current = withSnapshots.find(({ subscription }) => subscription.listingId === machine.listingId);
  const health = current
    ? (idleStates[0]?.health ?? (await member.health.of(subscriptionSubject(member, current.subscription))))
    : await healthWithoutSubscription(context, machine);
  const month = await summarizeLastMonth(member, withSnapshots);
  const lostPeriod = [...gaps.values()].find((reason) => reason !== null);
  const needsAttention = health.needsAttention || lostPeriod !== undefined || month.findings.some((finding) => finding.needsAttention);
  const membership = current?.subscription.record.fleet;
  const nowMs = member.openHome.clock.nowMs();
  const isWatched = current !== undefined && membership !== undefined && isActiveSubscription(current.snapshot) && health.cause !== 'ended';
  const watch = isWatched ? watchMachine(statuses, context.alarmStore, membership, current.subscription, nowMs) : unwatched;
  const skipped = month.findings.find((finding) => finding.kind === 'skipped' && finding.needsAttention);
  const machineState = receivedMachineState({
    health,
    hasSubscription: current !== undefined,
    ...watch,
    alarms: membership === undefined ? [] : currentAlarms(context.alarmStore, membership),
    missingPeriod: lostPeriod ?? skipped?.why ?? null,
  });
  return {
    machine,
    machineState,
    current,
    snapshots,
    error,
    health,
    status: watch.status,
    needsAttention,
    month,
    notInTable: gaps.size,
    ...costOf(snapshots),
  };
}

/** An invited machine is in the fleet before it has a subscription. That needs no attention, unless subscribing fails. */
async function healthWithoutSubscription({ member, invitations }: FleetContext, { listingId, customer }: Machine): Promise<HealthView> {
  const error = invitations.ofListing(listingId)?.task.blockingError;
  if (error) return { ...unsubscribed, why: error.what, remedy: error.remedy };
  const offered = customer === undefined ? null : await member.machines.offeredState(listingId);
  return offered === 'running' || offered === 'paused' ? joining : unsubscribed;
}

async function describeMachine(
  context: FleetContext,
  fleet: FleetRecord,
  facts: MachineFacts,
  heldUpBy?: string,
): Promise<FleetMachineView> {
  const { machine, current, snapshots, error, health, needsAttention, month, notInTable, paid, spent } = facts;
  const { name, listingId, title, owner, customer = null } = machine;
  const watched = { ...fleet, machine: name };
  const common = {
    name,
    ...describeWatchedMachine(context.alarmStore, watched),
    alarms: currentAlarms(context.alarmStore, watched),
    listingId,
    owner,
    customer,
    health,
    machineState: facts.machineState,
    status: facts.status,
    needsAttention,
    ...month,
    coverage: month.deliveredPercent,
    heldUpBy: heldUpBy ?? null,
    notInTable,
    paid,
    spent,
    lastDeliveryMs: lastDeliveryMs(snapshots),
  };
  if (current === undefined) return { ...common, ...withoutSubscription, title };

  const { subscription, snapshot } = current;
  const { subscriptionId, record } = subscription;
  const { books } = snapshot;
  const budget = limitsOf(snapshot).budget ?? 0n;
  const left = budget - books.paidWei(subscriptionId) + uncountedWei(snapshot);
  // The partner code is what a buyer reads to the owner by phone to prove who it is.
  // An invited customer has checked the maker's own code instead, so its machines show no partner code.
  const hasCode = customer === null && isActiveSubscription(snapshot);
  const isPaying = !snapshot.subscribed.isFree && isActiveSubscription(snapshot);
  const errorTexts = error && health.cause !== 'error' ? [error.what, error.remedy] : [];
  return {
    ...common,
    title: record.listing.title,
    subscriptionId,
    state: stateOf(snapshot),
    code: hasCode && books.paidCount(subscriptionId) === 0 ? context.invitations.codeOf(subscriptionId) : null,
    sealedCode: hasCode ? context.invitations.sealedCodeOf(subscriptionId) : null,
    readers: await readersFor(context.member.openHome, subscriptionId, record.listing),
    absentColumns: record.fleet === undefined ? [] : absentIn(record.fleet.template, record.listing),
    conversions: conversionsOf(record.listing).map(({ title: column, from }) => ({ title: column, from })),
    budget: isPaying ? String(budget) : null,
    budgetLeft: isPaying ? String(left > 0n ? left : 0n) : null,
    warnings: [...currentWarnings(subscription, snapshot).values(), ...errorTexts],
  };
}

/** Adds up the payments of every subscription in the books, including subscriptions whose local record is missing after a restore. */
function costOf(snapshots: readonly Snapshot[]) {
  const booksById = new Map<Hex, FeedBooks>();
  for (const { books } of snapshots) for (const { subscriptionId } of books.requests.values()) booksById.set(subscriptionId, books);
  for (const { books } of snapshots) for (const { subscriptionId } of books.kept.values()) booksById.set(subscriptionId, books);
  return {
    paid: sum([...booksById].map(([id, books]) => books.paidCount(id))),
    spent: sumWei([...booksById].map(([id, books]) => books.paidWei(id) - books.freeWei(id))),
  };
}

function lastDeliveryMs(snapshots: readonly Snapshot[]): number | null {
  const ends = snapshots.flatMap(({ books, subscribed }) =>
    books.lastDelivered < 0 ? [] : periodRange(subscribed.cadence, books.lastDelivered).toMs,
  );
  return ends.length === 0 ? null : Math.max(...ends);
}

/** Returns a machine's rank in the list, from 0 (the worst state) to 4 (ended). */
function rankOf({ machineState: { state, tone }, warnings, heldUpBy }: FleetMachineView): number {
  if (tone === 'danger') return 0;
  if (tone === 'warning') return 1;
  if (state === 'ended') return 4;
  return state === 'joining' || state === 'waiting' || warnings.length > 0 || heldUpBy !== null ? 2 : 3;
}

function worstFirst(left: FleetMachineView, right: FleetMachineView): number {
  return (
    rankOf(left) - rankOf(right) ||
    (left.deliveredPercent ?? 100) - (right.deliveredPercent ?? 100) ||
    nameOrder.compare(left.name, right.name)
  );
}
