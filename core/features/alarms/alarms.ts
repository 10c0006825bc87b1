/**
 * Runs a maker's alarms (docs/spec/alarms.md): it applies status messages, watches for lost contact, announces what is new, and handles
 * the user's operations. Deliveries reach the store through deliveries.ts.
 * Invariant: news enters the webhook's stored queue before it is marked as announced, so a crash loses none.
 */
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { Feature } from '../../platform/member/work/feature.ts';
import type { Handlers, MemberContext } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { NextRun, Task } from '../../platform/scheduler/task.ts';
import { cannotBuy } from '../listings/orders/accepted-listing.ts';
import { isOffAt } from '../periods/rules/calendar.ts';
import { requireFleet, requireMachine } from '../subscriptions/fleet-lookup.ts';
import { subscriptionSubject } from '../subscriptions/health.ts';
import type { Subscription } from '../subscriptions/subscription.ts';
import type { Subscriptions } from '../subscriptions/subscriptions.ts';
import { type ContactFacts, ContactWatch } from './contact.ts';
import { watchMachine } from './machine-watch.ts';
import { alarmChanges, alarmNotice } from './messages.ts';
import { ALARMS_LISTED_MAX, type LimitView } from './operations/alarms.ts';
import {
  type Alarm,
  acknowledge,
  applyContact,
  applyEvidence,
  compareAlarms,
  endAll,
  isCurrent,
  markUnscanned,
} from './rules/alarm-log.ts';
import { statusEvidence } from './rules/evidence.ts';
import { findNews, markAnnounced } from './rules/news.ts';
import { calmMsOf } from './rules/spans.ts';
import { changeLimits } from './settings.ts';
import type { ReportedStatus, StatusSource } from './status-view.ts';
import { type AlarmStore, keyOf, type MachineRef } from './store.ts';
import { describeAlarm, describeLimits, describeWatchedMachine, openAlarmsOf } from './views.ts';

/** The pause between two checks, and the shortest time between two announcements. */
const ROUND_MS = 60_000;
/** Alarms that arrive within this time are announced together. */
const GATHER_MS = 3000;

interface Watched extends MachineRef {
  readonly listingId: Hex;
  readonly subscription: Subscription | undefined;
}

export class Alarms implements Feature<'alarm.'> {
  readonly #member: MemberContext;
  readonly #subscriptions: Subscriptions;
  readonly #statuses: StatusSource;
  readonly #store: AlarmStore;
  readonly #task: Task;
  readonly #contact = new ContactWatch();
  #announcedMs = -Infinity;

  constructor(member: MemberContext, subscriptions: Subscriptions, statuses: StatusSource, store: AlarmStore) {
    this.#member = member;
    this.#subscriptions = subscriptions;
    this.#statuses = statuses;
    this.#store = store;
    this.#task = member.scheduler.add({ name: 'alarms', run: () => this.#round(), retryMs: () => ROUND_MS });
    this.#store.onChange = () => this.wake();
    for (const machine of this.#machines()) this.#applyStatus(machine, statuses.ofListing(machine.listingId));
    statuses.onStatus((status) => {
      const named = new Set(status.machines.map(({ listingId }) => listingId));
      for (const machine of this.#machines()) if (named.has(machine.listingId)) this.#applyStatus(machine, status);
      return this.#store.flush();
    });
  }

  readonly handlers: Handlers<'alarm.'> = {
    'alarm.list': ({ fleet, machine, onlyCurrent, count = ALARMS_LISTED_MAX }) => {
      const found = this.#alarmsOf(this.#machines(fleet, machine)).filter(({ alarm }) => !onlyCurrent || isCurrent(alarm));
      found.sort((left, right) => compareAlarms(left.alarm, right.alarm));
      return found.slice(0, count).map((each) => describeAlarm(this.#store, each.machine, each.alarm));
    },
    'alarm.acknowledge': (request) => this.#acknowledge(request),
    'alarm.machines': () => this.#machines().flatMap((machine) => (isRemoved(machine) ? [] : this.#summarize(machine))),
  };

  begin(): void {
    this.#task.start();
  }

  /** Call this when a machine has joined or left a fleet. */
  wake(): void {
    this.#task.wake(GATHER_MS);
  }

  /** Returns the limits in force afterwards. New limits apply from the latest delivery and the latest status on. */
  async changeLimits({ name, machine: typed, changes }: RequestOf<'fleet.limits'>): Promise<LimitView[]> {
    const fleet = requireFleet(this.#subscriptions, name);
    const scope = { ...fleet, machine: typed && requireMachine(fleet, typed).name };
    if (changes.length === 0) return describeLimits(this.#store, scope);
    await changeLimits(this.#store, scope, changes);
    for (const machine of this.#machines(name, typed).filter((each) => !isRemoved(each))) {
      this.#applyStatus(machine, this.#statuses.ofListing(machine.listingId));
      this.#store.update(machine, (log) => markUnscanned(log));
      machine.subscription?.task.wake();
    }
    await this.#store.flush();
    return describeLimits(this.#store, scope);
  }

  #machines(fleetName?: string, machineName?: string): Watched[] {
    if (fleetName === undefined && machineName !== undefined) throw cannotBuy('FLEET_UNKNOWN', say`Name the fleet of this machine.`);
    const fleets = fleetName === undefined ? this.#subscriptions.fleets.all : [requireFleet(this.#subscriptions, fleetName)];
    return fleets.flatMap((fleet) => {
      const { name, tableId, template } = fleet;
      const machines = machineName === undefined ? fleet.machines : [requireMachine(fleet, machineName)];
      return machines.map(({ name: machine, customer, listingId }) => {
        const [subscription] = this.#subscriptions.ofListing(listingId);
        return { name, tableId, template, machine, customer, listingId, subscription };
      });
    });
  }

  #alarmsOf(machines: readonly Watched[]) {
    return machines.flatMap((machine) => this.#store.logOf(machine).alarms.map((alarm) => ({ machine, alarm })));
  }

  #summarize(machine: Watched) {
    const open = { high: 0, low: 0, contact: 0 };
    for (const { kind } of openAlarmsOf(this.#store, machine)) open[kind]++;
    return {
      fleet: machine.name,
      machine: machine.machine,
      customer: machine.customer ?? null,
      ...describeWatchedMachine(this.#store, machine),
      open,
      unacknowledged: this.#store.logOf(machine).alarms.filter(needsAcknowledgement).length,
    };
  }

  async #acknowledge(request: RequestOf<'alarm.acknowledge'>) {
    const all = this.#alarmsOf(this.#machines(request.fleet, request.machine));
    const known = new Set(all.map(({ alarm }) => alarm.id));
    const wanted = new Set(request.alarmIds ?? known);
    const unknown = request.alarmIds?.find((id) => !known.has(id));
    if (unknown !== undefined)
      throw cannotBuy('ALARM_UNKNOWN', say`There is no alarm "${unknown}".`, say`Look up the id in the list, and try again.`);
    const isChosen = (alarm: Alarm) => wanted.has(alarm.id) && needsAcknowledgement(alarm);
    const chosen = all.filter(({ alarm }) => isChosen(alarm));
    for (const machine of new Set(chosen.map((each) => each.machine)))
      this.#store.update(machine, (log) => ({ ...log, alarms: log.alarms.map((alarm) => (isChosen(alarm) ? acknowledge(alarm) : alarm)) }));
    await this.#store.flush();
    return { acknowledged: chosen.length };
  }

  #applyStatus(machine: Watched, status: ReportedStatus | undefined): void {
    const columns = status?.machines.find(({ listingId }) => listingId === machine.listingId)?.columns ?? [];
    const rules = this.#store.rulesOf(machine);
    const evidence = statusEvidence(columns, status?.atMs ?? 0, rules.template, rules.limits);
    this.#store.update(machine, (log) => applyEvidence(log, evidence, rules));
  }

  async #round(): Promise<NextRun> {
    if (this.#subscriptions.fleets.all.length === 0) return null;
    const nowMs = Math.floor(this.#member.openHome.clock.nowMs());
    const machines = this.#machines();
    for (const machine of machines) await this.#checkContact(machine, nowMs);
    const waitMs = ROUND_MS - Math.abs(nowMs - this.#announcedMs);
    if (waitMs <= 0) await this.#announce(machines, nowMs);
    await this.#store.flush();
    return waitMs > 0 ? waitMs : ROUND_MS;
  }

  async #checkContact(machine: Watched, nowMs: number): Promise<void> {
    const { subscription } = machine;
    if (subscription === undefined) return;
    const facts = await this.#contactFacts(machine, subscription, nowMs);
    if (isRemoved(machine) || facts.health.cause === 'ended' || facts.health.cause === 'feed-ended') {
      this.#store.update(machine, (log) => endAll(log, nowMs));
      return;
    }
    const verdict = this.#contact.check(keyOf(machine), facts, nowMs);
    if (verdict !== 'unknown') this.#store.update(machine, (log) => applyContact(log, verdict, nowMs, this.#store.newId));
  }

  async #contactFacts(machine: Watched, subscription: Subscription, nowMs: number): Promise<ContactFacts> {
    const { subscriptionId, task, versions } = subscription;
    // The health comes first, because after a start it loads the snapshot. Without that, the machine would seem to send no status.
    const health =
      this.#member.health.lastOf(subscriptionId, 0) ?? (await this.#member.health.of(subscriptionSubject(this.#member, subscription)));
    const { status, missingColumn } = watchMachine(this.#statuses, this.#store, machine, subscription, nowMs);
    return {
      // A status has its own evidence that the maker's connection works.
      isMakerConnected: status !== null || (this.#member.openHome.connection.view().state === 'working' && task.blockingError === null),
      isOffHours: isOffAt(versions.calendar, nowMs),
      status,
      missingColumn,
      health,
    };
  }

  async #announce(machines: readonly Watched[], nowMs: number): Promise<void> {
    const { health, host } = this.#member;
    const due = machines.map((machine) => ({ machine, news: findNews(this.#store.logOf(machine), nowMs, this.#settleMs(machine)) }));
    const announcements = due.flatMap(({ machine, news }) =>
      news.map(({ event, alarm }) => ({
        event,
        alarm: describeAlarm(this.#store, machine, alarm),
        customer: machine.customer,
        subscriptionId: machine.subscription?.subscriptionId ?? '',
      })),
    );
    if (announcements.length === 0) return;
    const notice = alarmNotice(announcements);
    if (notice !== undefined) host.notify('notice', notice);
    this.#announcedMs = nowMs;
    try {
      const { withValues = false } = await health.webhook.view();
      await health.webhook.post(alarmChanges(announcements, withValues));
    } finally {
      // Posting fails only if the webhook's document is damaged. The notification must then not repeat each minute.
      for (const { machine, news } of due) this.#store.update(machine, (log) => markAnnounced(log, news, nowMs));
    }
  }

  /** Without status messages, only the next delivery shows whether an excursion has continued. */
  #settleMs({ template, listingId }: Watched): number {
    return calmMsOf(template) + (this.#statuses.ofListing(listingId) === undefined ? 1000 * template.cadence.periodSeconds : 0);
  }
}

const isRemoved = ({ subscription }: Watched) => subscription?.record.isStopped === true;
const needsAcknowledgement = (alarm: Alarm) => isCurrent(alarm) && !alarm.isAcknowledged;
