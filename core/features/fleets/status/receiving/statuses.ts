/**
 * Receives the status messages of a maker's customers, and keeps the newest one of each computer (docs/spec/alarms.md#status-messages).
 * It also finds out whether the maker's own connection works, because only then does a missing status say something about the customer.
 */

import { z } from 'zod';
import type { Hex } from '../../../../base/bytes.ts';
import { hexOfLength } from '../../../../base/hex-shapes.ts';
import type { Feature } from '../../../../platform/member/work/feature.ts';
import type { MemberContext } from '../../../../platform/member/work/member-context.ts';
import { documentFamily } from '../../../../platform/rules/documents/documents.ts';
import type { NextRun, Task } from '../../../../platform/scheduler/task.ts';
import { machineStatusSchema } from '../../../alarms/rules/machine-status.ts';
import { CHECK_MS, HEARTBEAT_MS, isFresh, isNewer } from '../../../alarms/rules/status-rules.ts';
import { fetchSlot, type ListedSlot, listSlots, watchSlots } from '../../../channels/slots.ts';
import type { FleetRecord } from '../../../subscriptions/fleet-records.ts';
import type { Subscriptions } from '../../../subscriptions/subscriptions.ts';
import { type CustomerRecord, customerDocument } from '../../customers/record.ts';
import { FLEET_PSEUDONYM } from '../../fleet-letters.ts';
import { invitationIdOf } from '../../rules/invitation.ts';
import { CUSTOMER_MACHINES_MAX } from '../../rules/limits.ts';
import { openStatus, statusBytes, statusSchema, statusSlotName } from '../../rules/status.ts';

const receivedSchema = statusSchema.extend({
  invitationId: hexOfLength(8),
  author: hexOfLength(20),
  /** Only the machines that the author supplies to the fleet. `sinceMs` is the time of the first status with their present state. */
  machines: z.array(machineStatusSchema.extend({ listingId: hexOfLength(32), sinceMs: z.int().optional() })),
  /** The machines for which the author has turned its status messages off with this one. */
  withdrawn: z.array(hexOfLength(32)).optional(),
});
type ReceivedStatus = z.infer<typeof receivedSchema>;

/** The document in which a maker keeps the newest status message from one computer of a customer. */
const statusDocument = documentFamily('machine-status-', receivedSchema);

const statusIdOf = ({ invitationId, author }: Pick<ReceivedStatus, 'invitationId' | 'author'>) => `${invitationId}-${author.slice(2)}`;

/** The pause before new messages are read. It limits the work that a customer or a storage node can cause. */
const READ_DELAY_MS = 3000;
const RETRY_MS = 15_000;
/** After an outage of the storage nodes, the customers need this long to send again. */
const RECOVERY_MS = 2 * CHECK_MS;
/** A list of the slots shows for this long that the connection works. */
const EVIDENCE_MS = 3 * CHECK_MS;

type Listener = (status: ReceivedStatus) => Promise<void> | void;

export async function openStatuses(member: MemberContext, subscriptions: Subscriptions): Promise<Statuses> {
  return new Statuses(member, subscriptions, await member.openHome.records(statusDocument));
}

export class Statuses implements Feature<never> {
  readonly handlers = {};
  readonly #member: MemberContext;
  readonly #subscriptions: Subscriptions;
  readonly #task: Task;
  readonly #newest = new Map<string, ReceivedStatus>();
  readonly #byListing = new Map<Hex, ReceivedStatus>();
  readonly #listeners = new Set<Listener>();
  #slots: readonly ListedSlot[] = [];
  /** The listed messages that were read, by `keyOf`. */
  #read = new Set<string>();
  #stopWatching: (() => void) | undefined;
  /** The first and the last of an unbroken series of successful lists. */
  #listed: { readonly sinceMs: number; readonly atMs: number } | undefined;
  #shownStaleness = '';

  constructor(member: MemberContext, subscriptions: Subscriptions, stored: readonly ReceivedStatus[]) {
    this.#member = member;
    this.#subscriptions = subscriptions;
    for (const status of stored.toSorted((left, right) => left.atMs - right.atMs)) this.#keep(status);
    this.#task = member.scheduler.add({ name: 'status messages', run: () => this.#run(), retryMs: () => RETRY_MS });
  }

  begin(): void {
    this.#task.start();
  }

  async close(): Promise<void> {
    await this.#task.stop();
    this.#stopWatching?.();
  }

  /** Call this when a machine has joined a fleet. */
  wake(): void {
    this.#task.wake(READ_DELAY_MS);
  }

  /** Calls `listener` with each accepted status, before that is stored. After a crash or a listener's error, it gets the status again. */
  onStatus(listener: Listener): void {
    this.#listeners.add(listener);
  }

  /** Returns the newest status of the machine's computer, if that names the machine or turns its statuses off. */
  ofListing(listingId: Hex): ReceivedStatus | undefined {
    return this.#byListing.get(listingId);
  }

  /** Returns the versions that a customer's computers have last reported. */
  versionsOf(invitationId: Hex): string[] {
    const own = [...this.#newest.values()].filter((status) => status.invitationId === invitationId);
    return [...new Set(own.flatMap(({ version }) => version ?? []))].sort();
  }

  /** Whether an overdue status would have arrived, had its customer sent it. */
  get isListening(): boolean {
    const listed = this.#recentLists;
    return listed !== undefined && listed.atMs - listed.sinceMs >= RECOVERY_MS;
  }

  get #recentLists() {
    return this.#listed && Math.abs(this.#nowMs - this.#listed.atMs) < EVIDENCE_MS ? this.#listed : undefined;
  }

  get #nowMs(): number {
    return this.#member.openHome.clock.nowMs();
  }

  async #run(): Promise<NextRun> {
    const invited = this.#subscriptions.fleets.all.flatMap(({ machines }) => machines.filter(({ customer }) => customer !== undefined));
    if (invited.length === 0) return null;
    if (this.#stopWatching === undefined) {
      // Until a key is paid, no status can arrive, and the storage nodes may not even have slots.
      if (!invited.some(({ listingId }) => this.#subscriptions.ofListing(listingId).some(({ keys }) => keys.isUsed))) return RETRY_MS;
      this.#stopWatching = watchSlots(this.#member, FLEET_PSEUDONYM, (slots) => this.#onSlots(slots));
    }
    try {
      await this.#round();
      return CHECK_MS;
    } catch (error) {
      this.#listed = undefined;
      throw error;
    } finally {
      this.#announceStaleness();
    }
  }

  #onSlots(slots: readonly ListedSlot[]): void {
    this.#slots = slots.filter(({ kind }) => kind === 'status');
    this.#read = new Set(this.#slots.map(keyOf).filter((key) => this.#read.has(key)));
    if (this.#read.size < this.#slots.length) this.wake();
  }

  /** Reads all new messages. If one fails, the others are still read, and the first error is thrown at the end. */
  async #round(): Promise<void> {
    const { openHome, closing } = this.#member;
    const maker = openHome.keysOf(FLEET_PSEUDONYM).account.address;
    const customers = await openHome.records(customerDocument);
    const senders = this.#subscriptions.fleets.all.flatMap((fleet) => statusSenders(maker, fleet, customers));
    if (senders.some((sender) => this.#isOverdue(sender))) await this.#checkConnection();

    const unread = this.#slots.filter((slot) => slot.recipient === maker && !this.#read.has(keyOf(slot)));
    const byAddress = Map.groupBy(unread, ({ sender, name }) => sender + name);
    const errors: unknown[] = [];
    for (const sender of senders)
      for (const slot of byAddress.get(sender.author + sender.slotName) ?? []) {
        closing.throwIfAborted();
        try {
          await this.#receive(sender, slot);
          this.#read.add(keyOf(slot));
        } catch (error) {
          errors.push(error);
        }
      }
    if (errors.length > 0) throw errors[0];
  }

  #isOverdue(sender: StatusSender): boolean {
    const status = this.#newest.get(statusIdOf(sender));
    if (status !== undefined && status.machines.length > 0) return this.#nowMs - status.atMs > HEARTBEAT_MS + CHECK_MS;
    return sender.shares.some(({ listingId }) => this.#subscriptions.ofListing(listingId)[0]?.record.statusPromise?.isOn);
  }

  async #checkConnection(): Promise<void> {
    const earlier = this.#recentLists;
    if (earlier !== undefined && this.#nowMs - earlier.atMs < CHECK_MS / 2) return;
    this.#onSlots(await listSlots(this.#member.openHome, FLEET_PSEUDONYM));
    this.#listed = { sinceMs: earlier?.sinceMs ?? this.#nowMs, atMs: this.#nowMs };
  }

  async #receive(sender: StatusSender, slot: ListedSlot): Promise<void> {
    const { openHome, changed } = this.#member;
    const { invitationId, key, author, columns, shares } = sender;
    const message = await fetchSlot(openHome, FLEET_PSEUDONYM, slot, statusBytes(CUSTOMER_MACHINES_MAX, columns));
    const status = message && (await openStatus(openHome.keysOf(FLEET_PSEUDONYM).account, key, author, message));
    if (status === null || !isNewer(status.atMs, this.#newest.get(statusIdOf(sender))?.atMs, this.#nowMs)) return;
    const machines = shares.flatMap(({ shareId, listingId }) => {
      const machine = status.machines.find((each) => each.shareId === shareId);
      if (machine === undefined) return [];
      const earlier = this.#byListing.get(listingId)?.machines.find((each) => each.listingId === listingId);
      const sinceMs = earlier?.state === machine.state ? earlier.sinceMs : undefined;
      return { ...machine, listingId, sinceMs: sinceMs ?? status.atMs, columns: machine.columns.slice(0, columns) };
    });
    const withdrawn = status.version === null ? shares.map(({ listingId }) => listingId) : [];
    const received = { ...status, invitationId, author, machines, withdrawn };
    for (const listener of this.#listeners) await listener(received);
    await openHome.documents.save(statusDocument(statusIdOf(sender)), received);
    this.#keep(received);
    changed('subscriptions');
  }

  #keep(status: ReceivedStatus): void {
    for (const { listingId } of this.#newest.get(statusIdOf(status))?.machines ?? []) this.#byListing.delete(listingId);
    for (const { listingId } of status.machines) this.#byListing.set(listingId, status);
    for (const listingId of status.withdrawn ?? []) this.#byListing.set(listingId, status);
    this.#newest.set(statusIdOf(status), status);
  }

  /** A status becomes stale without any event, so the views must be told. */
  #announceStaleness(): void {
    const stale = [...this.#newest.values()].filter(({ atMs }) => !isFresh(atMs, this.#nowMs));
    const staleness = stale.map((status) => `${statusIdOf(status)} ${this.isListening}`).join();
    if (staleness !== this.#shownStaleness) this.#member.changed('subscriptions');
    this.#shownStaleness = staleness;
  }
}

/** The key includes the nodes, so a node that lists a message and withholds it cannot keep the maker from asking another node. */
const keyOf = ({ sender, name, tag, nodes }: ListedSlot) => [sender, name, tag, nodes].join();

interface StatusSender {
  readonly invitationId: Hex;
  readonly key: Hex;
  readonly slotName: Hex;
  readonly author: Hex;
  /** The number of the template's columns. */
  readonly columns: number;
  readonly shares: readonly { readonly shareId: Hex; readonly listingId: Hex }[];
}

/** Lists the computers from which a maker accepts status messages, and the machines for which each of them may speak. */
function statusSenders(maker: Hex, fleet: FleetRecord, customers: readonly CustomerRecord[]): StatusSender[] {
  const owners = new Map(fleet.machines.map(({ listingId, owner }) => [listingId, owner]));
  const columns = fleet.template.columns.length;
  const invited = customers.filter(({ tableId, withdrawnAtMs }) => tableId === fleet.tableId && withdrawnAtMs === null);
  return invited.flatMap(({ key, letters, places }) => {
    const joined = new Set(places.filter(({ state }) => state === 'joined').map(({ listings }) => listings.at(-1)));
    return letters.flatMap(({ author, machines }) => {
      const offered = machines.filter(({ state }) => state !== 'ended').map(({ share }) => share);
      const shares = offered.filter(({ listingId }) => joined.has(listingId) && owners.get(listingId) === author);
      if (shares.length === 0) return [];
      return { invitationId: invitationIdOf({ key, maker }), key, slotName: statusSlotName(key), author, columns, shares };
    });
  });
}
