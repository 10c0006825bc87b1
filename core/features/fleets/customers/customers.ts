/**
 * Handles the operations with which a machine maker invites customers to a fleet, lists them, and withdraws their invitations. A fleet
 * collects the readings of many similar machines in one table. Each invitation has a mailbox at the storage nodes, through which the
 * customer offers its machines, and a background task polls these mailboxes (docs/spec/invited-fleets.md).
 */

import { fallBackTo, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { toHex, utf8 } from '../../../base/bytes.ts';
import { invitationDefaults } from '../../../base/defaults.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { type CallContext, viewOfError } from '../../../platform/hosting/link.ts';
import { LastRead } from '../../../platform/member/home/node-news.ts';
import { networkTextOf } from '../../../platform/member/home/person-home.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import type { Handlers } from '../../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { entityRoles } from '../../../platform/rules/chain/chain-reader.ts';
import { admissionIdOf, admissionKeyOf } from '../../../platform/rules/membership/admission-proof.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { writeFileAtomically, writing } from '../../../platform/system/atomic-file.ts';
import { saveTerms, termsText } from '../../../trade/datasets/terms-of-use.ts';
import { requireAdmissionFits } from '../../shares/common/invitation-checks.ts';
import { shareError } from '../../shares/rules/lookup.ts';
import { requireOutsideTables } from '../../subscriptions/export-deliveries.ts';
import { requireFleet } from '../../subscriptions/fleet-lookup.ts';
import type { Machine } from '../../subscriptions/fleet-records.ts';
import { FLEET_PSEUDONYM, hasRole, lettersMarker, wakeOnLetters } from '../fleet-letters.ts';
import { changedMailboxes } from '../mailboxes.ts';
import { firstKeyOf, fleetInvitationText, nameKey, signInvitation } from '../rules/invitation.ts';
import { Customer } from './customer.ts';
import { type CustomerContext, type Offered, offeredMachines } from './joining.ts';
import { type CustomerRecord, customerDocument, type MachineSlot } from './record.ts';
import { describeCustomer } from './views.ts';

const POLL_MS = 20_000;
/**
 * For this long after a withdrawal, the maker sends the notice of withdrawal again if the mailbox has lost that notice.
 * Afterwards the storage nodes may drop the mailbox.
 */
const WITHDRAWAL_KEPT_MS = 90 * DAY_MS;

export async function openCustomers(context: CustomerContext): Promise<Customers> {
  return new Customers(context, await context.member.openHome.records(customerDocument));
}

export class Customers implements Feature<'customer.'> {
  readonly #context: CustomerContext;
  readonly #all: Customer[];
  readonly #task: Task;
  readonly #lastChanges: LastRead<Hex[]>;
  readonly #inviting = createQueue();

  constructor(context: CustomerContext, records: readonly CustomerRecord[]) {
    const { openHome } = context.member;
    this.#context = context;
    this.#lastChanges = new LastRead(openHome.clock);
    this.#all = records.map((record) => new Customer(context, record));
    this.#task = context.member.scheduler.add({
      name: 'customers',
      run: async (signal) => {
        await this.#round(this.#all, { signal, onProgress: () => undefined }, lettersMarker(openHome));
        return this.#all.length === 0 ? null : POLL_MS;
      },
      // One customer's error must not slow down the others.
      retryMs: () => POLL_MS,
    });
    wakeOnLetters(openHome, this.#task);
  }

  readonly handlers: Handlers<'customer.'> = {
    'customer.invite': async (request, caller) =>
      describeCustomer(this.#context.member, await this.#inviting(() => this.#invite(request, caller))),
    'customer.save': async (request) => {
      const customer = this.#require(request);
      await customer.mutex(() => this.#writeFile(customer, request));
      return { ...(await describeCustomer(this.#context.member, customer)), path: request.path };
    },
    'customer.list': ({ name }) => this.#describeAll(name),
    'customer.refresh': async ({ name }, caller) => {
      // An expected error is not thrown, because the returned views already show it.
      await this.#round(this.#ofFleet(name), caller).catch(fallBackTo(undefined, (error) => isAppError(error) && !caller.signal.aborted));
      return this.#describeAll(name);
    },
    'customer.withdraw': async (request, caller) => {
      const customer = this.#require(request);
      await this.#withdraw(customer, caller);
      return describeCustomer(this.#context.member, customer);
    },
    'customer.readmit': async (request, caller) => {
      const customer = this.#require(request);
      await customer.mutex(async () => {
        await customer.noteRemovals();
        const slot = customer.placeOf(request.machine);
        if (slot === undefined) throw shareError('MACHINE_UNKNOWN', say`The customer has no machine "${request.machine}".`);
        if (slot.state === 'removed') await customer.saveSlot({ ...slot, state: 'free' });
        await customer.step(true, caller);
      });
      return describeCustomer(this.#context.member, customer);
    },
  };

  begin(): void {
    this.#task.start();
  }

  /** Only the customer through whose invitation a feed has joined can speak for it. */
  offeredState(listingId: Hex): Offered['state'] | null {
    const customer = this.#all.find(
      ({ isWithdrawn, record }) => !isWithdrawn && record.places.some(({ listings }) => listings.at(-1) === listingId),
    );
    const offered = customer && offeredMachines(customer.record).find(({ share }) => share.listingId === listingId);
    return customer && offered ? customer.stateOf(offered) : null;
  }

  #describeAll(fleet: string) {
    const { member } = this.#context;
    return member.openHome.index.reading(() => Promise.all(this.#current(fleet).map((customer) => describeCustomer(member, customer))));
  }

  /** Prevents a customer's machine from rejoining automatically (rule I3). Call this before the machine is removed from its fleet. */
  async keepOut(fleet: string, machine: Machine, caller: CallContext): Promise<void> {
    const customer = this.#find({ name: fleet, customer: machine.customer ?? '' });
    await customer?.mutex(() => customer.keepOut(machine, caller));
  }

  /** Runs one step for each customer. If a step fails, the others still run, and the first error is thrown at the end. */
  async #round(customers: readonly Customer[], caller: CallContext, marker?: string): Promise<void> {
    const { openHome } = this.#context.member;
    const oldestMs = openHome.clock.nowMs() - WITHDRAWAL_KEPT_MS;
    const live = customers.filter(({ fleet, record }) => fleet !== undefined && (record.withdrawnAtMs ?? Infinity) > oldestMs);
    if (live.length === 0) return;
    const known = new Map(live.map(({ mailboxId, record }) => [mailboxId, record.mailboxState]));
    const readChanges = () => changedMailboxes(openHome, FLEET_PSEUDONYM, known);
    const changed = new Set(
      await this.#lastChanges.get(marker && JSON.stringify([marker, ...known]), readChanges).catch((error: unknown) => {
        for (const customer of live) customer.obstacle = viewOfError(error);
        throw error;
      }),
    );
    const errors: unknown[] = [];
    for (const customer of live) {
      caller.signal.throwIfAborted();
      await customer.mutex(() => customer.step(changed.has(customer.mailboxId), caller)).catch((error: unknown) => errors.push(error));
    }
    if (errors.length > 0) throw errors[0];
  }

  #ofFleet(name: string): Customer[] {
    const { tableId } = requireFleet(this.#context.subscriptions, name);
    return this.#all.filter(({ record }) => record.tableId === tableId);
  }

  /** Returns the newest invitation of each customer of the fleet `name`, sorted by the customer's name. */
  #current(name: string): Customer[] {
    const oldestFirst = this.#ofFleet(name).sort((left, right) => left.record.number - right.record.number);
    const newest = new Map(oldestFirst.map((customer) => [nameKey(customer.record.name), customer]));
    return [...newest.values()].sort((left, right) => left.record.name.localeCompare(right.record.name));
  }

  #find({ name, customer }: RequestOf<'customer.withdraw'>): Customer | undefined {
    return this.#current(name).find(({ record }) => nameKey(record.name) === nameKey(customer));
  }

  #require(request: RequestOf<'customer.withdraw'>): Customer {
    const found = this.#find(request);
    if (found !== undefined) return found;
    throw shareError('CUSTOMER_UNKNOWN', say`The fleet "${request.name}" has no customer "${request.customer}".`);
  }

  async #invite(request: RequestOf<'customer.invite'>, caller: CallContext): Promise<Customer> {
    const { openHome } = this.#context.member;
    const known = this.#find(request);
    if (openHome.pseudonyms.length === 0 || !(await hasRole(openHome, entityRoles.consumer)))
      throw shareError(
        'CUSTOMER_INVALID',
        say`To invite customers, you must be a member of the network with the buyer's role.`,
        say`Finish joining, or add the buyer's role.`,
      );
    const terms = request.terms === undefined ? (known?.record.terms ?? null) : await saveTerms(openHome, request.terms);
    const machinesMax = request.machinesMax ?? known?.record.machinesMax ?? invitationDefaults.machinesMax;
    if (known !== undefined && !request.again) {
      if (terms !== known.record.terms && !known.isWithdrawn)
        throw shareError(
          'CUSTOMER_INVALID',
          say`You have already invited ${known.record.name} with different terms of use.`,
          say`Keep those terms, or issue a new invitation. With a new invitation, the customer must add its machines again.`,
        );
      await known.mutex(async () => {
        await known.save({ machinesMax });
        await known.step(true, caller);
      });
      return known;
    }
    if (known !== undefined) await this.#withdraw(known, caller);
    if (this.#ofFleet(request.name).length === 0) await this.#context.fleets.prepareForCustomers(request.name);
    const customer = await this.#create(request, { terms, machinesMax }, known?.record);
    this.#task.wake(POLL_MS);
    await customer.mutex(() => customer.step(true, caller));
    return customer;
  }

  async #create(
    request: RequestOf<'customer.invite'>,
    settings: Pick<CustomerRecord, 'terms' | 'machinesMax'>,
    earlier: CustomerRecord | undefined,
  ): Promise<Customer> {
    const { openHome } = this.#context.member;
    const { tableId } = requireFleet(this.#context.subscriptions, request.name);
    const name = earlier?.name ?? request.customer;
    // A customer's first mailbox key is derived from the maker's account.
    // Keys of later invitations are random, because a maker who has restored a backup could otherwise issue a stolen key again.
    const key = earlier ? toHex(openHome.random.bytes(32)) : firstKeyOf(openHome.keysOf(FLEET_PSEUDONYM).account, tableId, name);
    const record: CustomerRecord = {
      version: 1,
      tableId,
      name,
      number: (earlier?.number ?? 0) + 1,
      key,
      invitedAtMs: openHome.clock.nowMs(),
      withdrawnAtMs: null,
      ...settings,
      admissionId: null,
      bound: null,
      secondUses: [],
      letters: [],
      places: earlier?.places.map((slot) => carryOver(slot, earlier)) ?? [],
      refusals: {},
      mailboxState: null,
      sent: null,
    };
    const customer = new Customer(this.#context, record);
    await openHome.documents.save(customerDocument(customer.invitationId), record);
    this.#all.push(customer);
    return customer;
  }

  #withdraw(customer: Customer, caller: CallContext): Promise<void> {
    return customer.mutex(async () => {
      if (!customer.isWithdrawn) await customer.save({ withdrawnAtMs: this.#context.member.openHome.clock.nowMs() });
      await customer.step(false, caller);
    });
  }

  async #writeFile(customer: Customer, { name, path, from, admission }: RequestOf<'customer.save'>): Promise<void> {
    const { member, subscriptions } = this.#context;
    const { openHome } = member;
    const { key, machinesMax, name: invitee } = customer.record;
    if (customer.isWithdrawn)
      throw shareError(
        'INVITATION_WITHDRAWN',
        say`The invitation of ${invitee} was withdrawn.`,
        say`Issue a new invitation for this customer.`,
      );
    requireAdmissionFits(openHome, { admission });
    requireOutsideTables(subscriptions.tables(), path);
    const terms = customer.record.terms && (await termsText(openHome, customer.record.terms));
    const offer = { key, template: requireFleet(subscriptions, name).template, terms, machinesMax };
    const rest = { invitee, from, admission, network: await networkTextOf(openHome) };
    const text = fleetInvitationText(signInvitation(openHome.keysOf(FLEET_PSEUDONYM).account, offer, rest));
    if (admission !== undefined) await customer.save({ admissionId: admissionIdOf(admissionKeyOf(admission)) });
    await writing(path, () => writeFileAtomically(path, utf8(text)));
  }
}

/** Returns a machine's slot for the next invitation of its customer. */
function carryOver(slot: MachineSlot, { bound }: CustomerRecord): MachineSlot {
  if (slot.state === 'removed' || slot.state === 'earlier') return slot;
  return { ...slot, state: 'earlier', ...(bound !== null && { earlierCustomer: bound }) };
}
