/** Handles the operations on fleets (docs/spec/fleets.md). Their subscriptions do all buying and writing. */

import { isDeepStrictEqual } from 'node:util';
import { writeFileAtomically, writing } from '../../../../adapters/system/atomic-file.ts';
import { utf8 } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { invalidDestination, isCsvPath } from '../../../../operations/destination.ts';
import type { RequestOf } from '../../../../operations/table.ts';
import { readTemplate, type Template, templateOf, templateText } from '../../../../sharing/listings/template.ts';
import type { CallContext } from '../../../hosting/link.ts';
import type { Feature } from '../../work/feature.ts';
import type { Handlers, Member } from '../../work/member.ts';
import { cannotBuy } from '../orders/accepted-listing.ts';
import { checkedPath, chooseDestination, fleetTable } from '../subscriptions/destination.ts';
import { exportMachines, requireOutsideTables } from '../subscriptions/exporting.ts';
import { type FleetRecord, type Machine, tableIdOf } from '../subscriptions/fleet-records.ts';
import type { OpenSubscriptions } from '../subscriptions/subscriptions.ts';
import { checkMachine, findNamed, fleetNamed, machineNamed, readFeed, subscriptionsOf } from './machines.ts';
import { type FleetParts, fleetSummaryOf, fleetViewOf, machineViewOf } from './views.ts';

export class Fleets implements Feature<'fleet.'> {
  readonly #member: Member;
  readonly #subscriptions: OpenSubscriptions;
  readonly #parts: FleetParts;

  constructor(parts: FleetParts) {
    this.#member = parts.member;
    this.#subscriptions = parts.subscriptions;
    this.#parts = parts;
  }

  readonly handlers: Handlers<'fleet.'> = {
    'fleet.create': (asked) => this.#change(asked.name, () => this.#create(asked)),
    'fleet.list': () => Promise.all(this.#subscriptions.fleets.all.map((fleet) => fleetSummaryOf(this.#parts, fleet))),
    'fleet.get': ({ name }) => fleetViewOf(this.#parts, this.#named(name)),
    'fleet.saveTemplate': async ({ name, path }) => {
      const text = templateText(this.#named(name).template);
      requireOutsideTables(this.#subscriptions.tables(), path);
      await writing(path, () => writeFileAtomically(path, utf8(text)));
      return { path };
    },
    'fleet.check': async (asked) => {
      const { subscriptionId, version, warnings } = await checkMachine(this.#member, this.#subscriptions, asked);
      return { subscriptionId, version, warnings };
    },
    'fleet.add': async (asked) => machineViewOf(this.#parts, await this.#subscriptions.changing(() => this.#add(asked))),
    'fleet.remove': async (asked, caller) => {
      // An invitation that is still trying would subscribe later. It can be waiting for the queue of changes, so it goes first.
      await this.#parts.invitations.leave(machineNamed(this.#named(asked.name), asked.machine).listingId, caller);
      return this.#change(asked.name, () => this.#remove(asked, caller));
    },
    'fleet.into': (asked) => this.#change(asked.name, () => this.#changeTable(asked)),
    'fleet.export': (asked, caller) => {
      const fleet = this.#named(asked.name);
      requireOutsideTables(this.#subscriptions.tables(), asked.path);
      const chosen = asked.machines?.map((name) => machineNamed(fleet, name)) ?? fleet.machines;
      const machines = new Map(chosen.map((machine) => [machine.name, subscriptionsOf(this.#subscriptions, machine)]));
      return exportMachines(this.#member, fleet, machines, asked, caller);
    },
    'fleet.dissolve': ({ name }) =>
      this.#subscriptions.changing(async () => {
        const fleet = this.#named(name);
        await this.#subscriptions.fleets.remove(fleet);
        this.#redirect(fleet.machines);
        return {};
      }),
  };

  begin(): void {
    // A fleet has no background work of its own.
  }

  #named(name: string): FleetRecord {
    return fleetNamed(this.#subscriptions, name);
  }

  async #change(name: string, work: () => Promise<void>) {
    await this.#subscriptions.changing(work);
    return fleetViewOf(this.#parts, this.#named(name));
  }

  /** A repeated command gets the fleet that it has made. */
  async #create(asked: RequestOf<'fleet.create'>): Promise<void> {
    const { name } = asked;
    const template = await this.#templateOf(asked);
    const known = findNamed(this.#subscriptions.fleets.all, name);
    if (known !== undefined) {
      if (isDeepStrictEqual(known.template, template) && known.into === checkedPath(asked.path)) return this.#changeTable(asked);
      throw cannotBuy('FLEET_EXISTS', say`You have a fleet "${known.name}" already.`, say`Choose another name.`);
    }
    const shape = { template, tableId: tableIdOf(template) };
    const destination = await this.#chooseTable(shape, { ...asked, compact: asked.compact ?? 'if-new' });
    await this.#save({ version: 1, name, sinceMs: this.#member.participant.clock.nowMs(), ...shape, ...destination, machines: [] }, []);
  }

  async #templateOf({ name, like, template }: RequestOf<'fleet.create'>): Promise<Template> {
    if (template !== undefined && like === undefined) return { ...readTemplate(template), name };
    if (like !== undefined && template === undefined)
      return templateOf(name, (await readFeed(this.#member, this.#subscriptions, like)).listing);
    throw cannotBuy('FLEET_INVALID', say`A fleet takes its shape either from a feed or from a template.`);
  }

  async #changeTable(asked: RequestOf<'fleet.into'>): Promise<void> {
    const fleet = this.#named(asked.name);
    const compact = asked.compact ?? (fleet.compact ? 'if-new' : undefined);
    await this.#save({ ...fleet, ...(await this.#chooseTable(fleet, { ...asked, compact }, fleet)) }, fleet.machines);
    this.#subscriptions.cleaning.wake();
  }

  async #chooseTable(shape: Pick<FleetRecord, 'template' | 'tableId'>, asked: RequestOf<'fleet.into'>, current?: FleetRecord) {
    const into = checkedPath(asked.path ?? current?.into ?? '');
    if (isCsvPath(into))
      throw invalidDestination(say`A fleet's table cannot be a CSV file.`, say`Choose a folder or a bucket for the deliveries.`);
    // An empty table does not show yet whose it is.
    if (into !== current?.into && this.#subscriptions.tables().includes(into))
      throw invalidDestination(say`Another fleet or subscription keeps its table there.`);
    return { ...(await chooseDestination(this.#member, fleetTable(shape, null), asked, current)), into };
  }

  async #add(asked: RequestOf<'fleet.add'>): Promise<Machine> {
    const { fleet, machine } = await checkMachine(this.#member, this.#subscriptions, asked);
    const others = fleet.machines.filter(({ name }) => name !== machine.name);
    await this.#save({ ...fleet, machines: [...others, machine] }, [machine]);
    return machine;
  }

  async #remove(asked: RequestOf<'fleet.remove'>, caller: CallContext): Promise<void> {
    const fleet = this.#named(asked.name);
    const machine = machineNamed(fleet, asked.machine);
    let hasDeliveries = false;
    for (const subscription of subscriptionsOf(this.#subscriptions, machine)) {
      const { subscriptionId } = subscription;
      await this.#subscriptions.handlers['subscription.stop']({ subscriptionId }, caller);
      const { books } = await subscription.snapshot();
      hasDeliveries ||= books.paidCount() > 0 || books.chargedWei(subscriptionId) > 0n;
    }
    // A repair of the table needs the machine's subscriptions.
    if (!hasDeliveries) await this.#save({ ...fleet, machines: fleet.machines.filter((other) => other !== machine) }, [machine]);
  }

  async #save(fleet: FleetRecord, changed: readonly Machine[]): Promise<void> {
    await this.#subscriptions.fleets.save(fleet);
    this.#redirect(changed);
  }

  #redirect(machines: readonly Machine[]): void {
    for (const machine of machines) for (const subscription of subscriptionsOf(this.#subscriptions, machine)) subscription.refill();
    this.#member.changed('subscriptions', 'shares');
  }
}
