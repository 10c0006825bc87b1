/**
 * Handles a buyer's operations on fleets. A fleet collects the feeds of many similar machines in one table, and its template defines the
 * columns that they share. This class manages the fleets' settings and lists of machines. Each machine's subscription buys the data and
 * writes it into the table (docs/spec/fleets.md).
 */

import { type Hex, utf8 } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import { invalidDestination, isCsvPath } from '../../../platform/operations/destination.ts';
import type { MachineStateView } from '../../../platform/operations/machine-state.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { writeFileAtomically, writing } from '../../../platform/system/atomic-file.ts';
import type { Alarms } from '../../alarms/alarms.ts';
import { changeNames } from '../../alarms/settings.ts';
import { readTemplate, type Template, templateOf, templateText } from '../../feeds/rules/template.ts';
import { cannotBuy } from '../../listings/orders/accepted-listing.ts';
import { withTableLock } from '../../subscriptions/delivery-table.ts';
import { checkedPath, chooseDestination, type FleetShape, fleetTable } from '../../subscriptions/destination.ts';
import { exportMachines, requireOutsideTables } from '../../subscriptions/export-deliveries.ts';
import { findByName, requireFleet, requireMachine } from '../../subscriptions/fleet-lookup.ts';
import { type FleetRecord, type Machine, tableIdOf } from '../../subscriptions/fleet-records.ts';
import type { Subscriptions } from '../../subscriptions/subscriptions.ts';
import { hasGrownFrom, listCheckedExtremes, requireStillFitting, withColumn } from './columns.ts';
import { checkMachine, type MachineChoice, readFeed, subscriptionsOf } from './machines.ts';
import { type FleetContext, fleetSummaryView, fleetView, machineView, readMachineState } from './views.ts';

/** Stops an invited machine from joining again by itself. */
type KeepOut = (fleet: string, machine: Machine, caller: CallContext) => Promise<void>;

export class Fleets implements Feature<'fleet.'> {
  readonly #member: MemberContext;
  readonly #subscriptions: Subscriptions;
  readonly #context: FleetContext;
  readonly #alarms: Alarms;
  readonly #keepOut: KeepOut;

  constructor(context: FleetContext, alarms: Alarms, keepOut: KeepOut) {
    this.#member = context.member;
    this.#subscriptions = context.subscriptions;
    this.#context = context;
    this.#alarms = alarms;
    this.#keepOut = keepOut;
  }

  readonly handlers: Handlers<'fleet.'> = {
    'fleet.create': (request) => this.#change(request.name, () => this.#create(request)),
    'fleet.list': () => Promise.all(this.#subscriptions.fleets.all.map((fleet) => fleetSummaryView(this.#context, fleet))),
    'fleet.get': ({ name }) => fleetView(this.#context, this.#require(name)),
    'fleet.saveTemplate': async ({ name, path }) => {
      const text = templateText(this.#require(name).template);
      requireOutsideTables(this.#subscriptions.tables(), path);
      await writing(path, () => writeFileAtomically(path, utf8(text)));
      return { path };
    },
    'fleet.check': async (request) => {
      const { subscriptionId, version, fromMs, warnings } = await checkMachine(this.#member, this.#subscriptions, request);
      return { subscriptionId, version, fromMs, warnings };
    },
    'fleet.add': async (request) => machineView(this.#context, this.#require(request.name), await this.addMachine(request)),
    'fleet.remove': async (request, caller) => {
      const machine = requireMachine(this.#require(request.name), request.machine);
      if (machine.customer !== undefined) await this.#keepOut(request.name, machine, caller);
      // Remove the machine's invitation, which would otherwise subscribe again later.
      // Do so before taking the mutex, because the invitation may be waiting for it.
      await this.#context.invitations.leave(machine.listingId, caller);
      return this.#change(request.name, () => this.#remove(request, caller));
    },
    'fleet.into': (request) => this.#change(request.name, () => this.#changeTable(request)),
    'fleet.limits': (request) => this.#alarms.changeLimits(request),
    'fleet.describe': async (request) => {
      const fleet = this.#require(request.name);
      const machine = requireMachine(fleet, request.machine);
      await changeNames(this.#context.alarmStore, { ...fleet, machine: machine.name }, request);
      return machineView(this.#context, fleet, machine);
    },
    'fleet.export': (request, caller) => {
      const fleet = this.#require(request.name);
      requireOutsideTables(this.#subscriptions.tables(), request.path);
      const chosen = request.machines?.map((name) => requireMachine(fleet, name)) ?? fleet.machines;
      const machines = new Map(chosen.map((machine) => [machine.name, subscriptionsOf(this.#subscriptions, machine)]));
      return exportMachines(this.#member, fleet, machines, request, caller);
    },
    'fleet.dissolve': ({ name }) =>
      this.#subscriptions.mutex(async () => {
        const fleet = this.#require(name);
        await this.#subscriptions.fleets.remove(fleet);
        await this.#context.alarmStore.remove(fleet);
        this.#refill(fleet.machines);
        this.#context.invitations.wake(fleet.machines.map(({ listingId }) => listingId));
        return {};
      }),
  };

  async machineState(listingId: Hex): Promise<MachineStateView | null> {
    const machine = this.#subscriptions.fleets.all.flatMap(({ machines }) => machines).find((each) => each.listingId === listingId);
    return machine === undefined ? null : readMachineState(this.#context, machine);
  }

  /**
   * Checks a feed and stores it as a machine of the fleet. Used by `fleet.add`, and for the machines of invited customers.
   * The caller must not hold the subscriptions' mutex.
   */
  addMachine(choice: MachineChoice): Promise<Machine> {
    return this.#subscriptions.mutex(async () => {
      const { fleet, machine } = await checkMachine(this.#member, this.#subscriptions, choice);
      const others = fleet.machines.filter(({ name }) => name !== machine.name);
      await this.#save({ ...fleet, machines: [...others, machine] }, [machine]);
      this.#context.statuses.wake();
      this.#alarms.wake();
      return machine;
    });
  }

  /**
   * Adds the columns that show whether the readings met the template, and lets late readings replace their period.
   * It does so only if the fleet's table is still empty, because no program depends on it yet.
   */
  prepareForCustomers(name: string): Promise<void> {
    return this.#subscriptions.mutex(async () => {
      const fleet = this.#require(name);
      // Without compaction, a script may read all files of the folder. It would get a replaced period twice.
      const replacesPeriods = fleet.replacesPeriods ?? (fleet.compact || undefined);
      if (fleet.checkColumns && replacesPeriods === fleet.replacesPeriods) return;
      if ((await this.#inspectTable(fleet)).isNew) await this.#save({ ...fleet, checkColumns: true, replacesPeriods }, fleet.machines);
    });
  }

  #inspectTable(fleet: FleetShape & Pick<FleetRecord, 'into' | 'bucket' | 'compact'>) {
    const target = { ...fleetTable(fleet, null), path: fleet.into, bucket: fleet.bucket ?? null, compact: fleet.compact ?? false };
    return withTableLock(this.#member.openHome, target, (tables) => tables.deliveriesHeld(target, [], { signal: this.#member.closing }));
  }

  #require(name: string): FleetRecord {
    return requireFleet(this.#subscriptions, name);
  }

  async #change(name: string, work: () => Promise<void>) {
    await this.#subscriptions.mutex(work);
    return fleetView(this.#context, this.#require(name));
  }

  /** Creates a fleet. Repeating the command with the same template and table is not an error, even if a column has been added since. */
  async #create(request: RequestOf<'fleet.create'>): Promise<void> {
    const { name } = request;
    const template = await this.#templateOf(request);
    const known = findByName(this.#subscriptions.fleets.all, name);
    if (known !== undefined) {
      if (hasGrownFrom(known.template, template) && known.into === checkedPath(request.path)) return this.#changeTable(request);
      throw cannotBuy('FLEET_EXISTS', say`You have a fleet "${known.name}" already.`, say`Choose another name.`);
    }
    const shape = {
      template,
      checkedExtremes: listCheckedExtremes(template),
      tableId: tableIdOf(template),
      replacesPeriods: request.replacesPeriods,
      ...(request.checkColumns && { checkColumns: request.checkColumns }),
    };
    const destination = await this.#chooseTable(shape, { ...request, compact: request.compact ?? 'if-new' });
    shape.replacesPeriods ??= (await this.#inspectTable({ ...shape, ...destination })).replacesPeriods || undefined;
    const recordsPeriods = request.recordsPeriods || undefined;
    await this.#save(
      { version: 1, name, recordsPeriods, sinceMs: this.#member.openHome.clock.nowMs(), ...shape, ...destination, machines: [] },
      [],
    );
  }

  async #templateOf({ name, like, template }: RequestOf<'fleet.create'>): Promise<Template> {
    if (template !== undefined && like === undefined) return { ...readTemplate(template), name };
    if (like !== undefined && template === undefined)
      return templateOf(name, (await readFeed(this.#member, this.#subscriptions, like)).listing);
    throw cannotBuy('FLEET_INVALID', say`To define the fleet's columns and period, choose either a feed or a template.`);
  }

  async #changeTable(request: RequestOf<'fleet.into'>): Promise<void> {
    const { name, addColumn, checkColumns } = request;
    const known = this.#require(name);
    const template = addColumn === undefined ? known.template : withColumn(known.template, addColumn);
    requireStillFitting(this.#subscriptions, known, template);
    const recordsPeriods = (request.recordsPeriods ?? known.recordsPeriods) || undefined;
    const replacesPeriods = request.replacesPeriods ?? known.replacesPeriods;
    const checkedExtremes = addColumn?.withExtremes ? listCheckedExtremes(template, known) : known.checkedExtremes;
    const fleet = { ...known, template, checkedExtremes, recordsPeriods, replacesPeriods, ...(checkColumns && { checkColumns }) };
    const compact = request.compact ?? (fleet.compact ? 'if-new' : undefined);
    await this.#save({ ...fleet, ...(await this.#chooseTable(fleet, { ...request, compact }, fleet)) }, fleet.machines);
    this.#subscriptions.cleanup.wake();
  }

  async #chooseTable(shape: FleetShape, request: RequestOf<'fleet.into'>, current?: FleetRecord) {
    const into = checkedPath(request.path ?? current?.into ?? '');
    if (isCsvPath(into))
      throw invalidDestination(say`A fleet's table cannot be a CSV file.`, say`Choose a folder or a bucket for the deliveries.`);
    // Refuse a path that another fleet or subscription uses.
    // Inspecting the table is not enough, because an empty table does not show which feed it belongs to.
    if (into !== current?.into && this.#subscriptions.tables().includes(into))
      throw invalidDestination(say`Another fleet or subscription keeps its table there.`);
    const destination = { ...(await chooseDestination(this.#member, fleetTable(shape, null), request, current)), into };
    if (request.replacesPeriods && (await this.#inspectTable({ ...shape, ...destination })).isAppendOnly)
      throw invalidDestination(
        say`The table's property delta.appendOnly forbids replacing rows.`,
        say`Set that property to false, and try again.`,
      );
    return destination;
  }

  async #remove(request: RequestOf<'fleet.remove'>, caller: CallContext): Promise<void> {
    const fleet = this.#require(request.name);
    const machine = requireMachine(fleet, request.machine);
    let hasDeliveries = false;
    for (const subscription of subscriptionsOf(this.#subscriptions, machine)) {
      const { subscriptionId } = subscription;
      await this.#subscriptions.handlers['subscription.stop']({ subscriptionId }, caller);
      const { books } = await subscription.snapshot();
      hasDeliveries ||= books.lastDelivered >= 0 || books.chargedWei(subscriptionId) > books.freeWei(subscriptionId);
    }
    this.#alarms.wake();
    // A machine with deliveries stays in the fleet, because a repair of the table needs its subscriptions.
    if (hasDeliveries) return;
    await this.#save({ ...fleet, machines: fleet.machines.filter((other) => other !== machine) }, [machine]);
    await this.#context.alarmStore.remove({ ...fleet, machine: machine.name });
  }

  async #save(fleet: FleetRecord, changed: readonly Machine[]): Promise<void> {
    await this.#subscriptions.fleets.save(fleet);
    this.#refill(changed);
  }

  /** Makes the machines' subscriptions write into their new table. */
  #refill(machines: readonly Machine[]): void {
    for (const machine of machines) for (const subscription of subscriptionsOf(this.#subscriptions, machine)) subscription.refill();
    this.#member.changed('subscriptions', 'shares');
  }
}
