/**
 * The background task that sends the status messages of one supplied fleet (docs/spec/alarms.md#status-messages).
 * It reads the machines once a minute, and after the customer has changed what they may send.
 * Invariant: each message follows a second check of the consent with which it was built.
 */
import { isDeepStrictEqual } from 'node:util';
import { release } from '../../../../base/release.ts';
import { mapConcurrently } from '../../../../base/task-queue.ts';
import type { NextRun, Task } from '../../../../platform/scheduler/task.ts';
import type { MachineStatus } from '../../../alarms/rules/machine-status.ts';
import { CHECK_MS, HEARTBEAT_MS, hasNews, SETTLE_MS } from '../../../alarms/rules/status-rules.ts';
import type { Channel } from '../../../channels/rules/channel.ts';
import { lastAcknowledgement } from '../../../channels/selling/acknowledged.ts';
import { deleteSlot, type ListedSlot, listSlots, putSlot } from '../../../channels/slots.ts';
import { requireListing } from '../../../listings/selling/own-listings.ts';
import { FLEET_PSEUDONYM } from '../../fleet-letters.ts';
import { type Status, sealStatus, statusBytes, statusSlotName } from '../../rules/status.ts';
import type { Supply, SupplyContext } from '../../supplies/supply.ts';
import { askOnce, sendsStatus } from './consent.ts';
import type { JournalTail } from './journal-tail.ts';
import { type Permission, readMachines, readPermission } from './machine-status.ts';

const RETRY_MS = 30_000;
/** Changes that come together, such as a pause of all machines, make one message. */
const CHANGE_DELAY_MS = 2000;

/** Returns the time of the latest regular check, at which the rows of a whole minute have just finished. */
const checkTimeAt = (nowMs: number) => nowMs - ((nowMs - SETTLE_MS) % CHECK_MS);

export class StatusReporter {
  readonly #context: SupplyContext;
  readonly #supply: Supply;
  readonly #task: Task;
  readonly #tails = new Map<string, JournalTail>();
  #sent: { readonly status: Status; readonly permissions: readonly Permission[] } | undefined;
  #checkedMs: number | undefined;
  /** Whether the storage nodes are known to hold no status with machines. */
  #isWithdrawn = false;

  constructor(context: SupplyContext, supply: Supply) {
    this.#context = context;
    this.#supply = supply;
    this.#task = context.member.scheduler.add({ name: `status ${supply.supplyId}`, run: () => this.#run(), retryMs: () => RETRY_MS });
  }

  /** Starts the task. Call this again when the consent, a listing or the chain has changed. */
  recheck(): void {
    this.#task.start(CHANGE_DELAY_MS);
  }

  async #run(): Promise<NextRun> {
    const { member } = this.#context;
    const { clock } = member.openHome;
    const answer = await sendsStatus(member.openHome, this.#supply);
    if (this.#supply.record.machines.length === 0 || (answer === false && this.#isWithdrawn)) return null;
    const permissions = await this.#readPermissions({ orOld: true, freshMs: Infinity });
    const channel = permissions[0]?.channel;
    if (channel === undefined) return this.#deleteIfEnded();
    if (answer === null) await askOnce(member, this.#supply);
    if (!answer) return this.#withdraw(channel);

    const nowMs = Math.floor(clock.nowMs());
    await this.#report(channel, permissions, nowMs);
    return Math.max(0, checkTimeAt(nowMs) + CHECK_MS - clock.nowMs());
  }

  async #report(channel: Channel, permissions: readonly Permission[], nowMs: number): Promise<void> {
    const sent = isDeepStrictEqual(permissions, this.#sent?.permissions) ? this.#sent?.status : undefined;
    const checkMs = checkTimeAt(nowMs);
    if (sent !== undefined && checkMs === this.#checkedMs) return;
    const machines = await readMachines(this.#context, permissions, this.#tails, nowMs);
    let isDue = sent === undefined || Math.abs(checkMs - checkTimeAt(sent.atMs)) >= HEARTBEAT_MS;
    for (const [position, permission] of permissions.entries()) {
      const { listingId, shareId } = permission.channel;
      const acknowledgement = await lastAcknowledgement(this.#context.member.openHome, listingId, shareId);
      isDue ||= hasNews(sent?.machines[position], machines[position] as MachineStatus, acknowledgement?.limits ?? []);
    }
    if (isDue) {
      const status = { atMs: nowMs, version: release, machines };
      const message = await this.#seal(status);
      if (!(await this.#isStillAllowed(permissions))) return this.recheck();
      this.#isWithdrawn = false;
      await this.#put(channel, message);
      this.#sent = { status, permissions };
    }
    this.#checkedMs = checkMs;
  }

  async #isStillAllowed(permissions: readonly Permission[]): Promise<boolean> {
    if (!isDeepStrictEqual(await this.#readPermissions({ freshMs: CHECK_MS }), permissions)) return false;
    const isUnchanged = ({ channel, state }: Permission) => this.#context.feeds.ofListing(channel.listingId)?.stored.state === state;
    return this.#supply.record.status?.isOn === true && permissions.every(isUnchanged);
  }

  /** Replaces an earlier status with an empty one. Otherwise the maker would take the silence for a failure of this computer. */
  async #withdraw(channel: Channel): Promise<null> {
    this.#sent = undefined;
    if (!this.#isWithdrawn && (await this.#ownSlots()).some(({ bytes }) => bytes > statusBytes(0, 0))) {
      const atMs = Math.floor(this.#context.member.openHome.clock.nowMs());
      await this.#put(channel, await this.#seal({ atMs, version: null, machines: [] }));
    }
    this.#isWithdrawn = true;
    return null;
  }

  /** Deletes the last status from the storage nodes once all machines have ended. */
  async #deleteIfEnded(): Promise<NextRun> {
    const { openHome } = this.#context.member;
    let hadChannel = false;
    for (const machine of this.#supply.record.machines) {
      if ((await this.#supply.stateOfMachine(machine)) !== 'ended') return CHECK_MS;
      hadChannel ||= (await requireListing(openHome, machine.listingId)).channels !== undefined;
    }
    if (hadChannel && !this.#isWithdrawn) for (const slot of await this.#ownSlots()) await deleteSlot(openHome, FLEET_PSEUDONYM, slot);
    this.#isWithdrawn = true;
    return null;
  }

  async #readPermissions(chainAge: { readonly orOld?: boolean; readonly freshMs: number }): Promise<Permission[]> {
    const read = () => mapConcurrently(this.#supply.record.machines, 1, (machine) => readPermission(this.#context, machine));
    return (await this.#context.member.openHome.index.reading(read, chainAge)).filter((permission) => permission !== null);
  }

  #seal(status: Status): Promise<Uint8Array> {
    const { random, keysOf } = this.#context.member.openHome;
    const { file, template } = this.#supply;
    return sealStatus(random, keysOf(FLEET_PSEUDONYM).account, file.fleet, status, template.columns.length);
  }

  #put({ buyer, offerId }: Channel, message: Uint8Array): Promise<void> {
    const address = { kind: 'status', name: statusSlotName(this.#supply.file.fleet.key), recipient: buyer, offerId } as const;
    return putSlot(this.#context.member.openHome, FLEET_PSEUDONYM, address, message, 'companies');
  }

  async #ownSlots(): Promise<ListedSlot[]> {
    const { key, maker } = this.#supply.file.fleet;
    const name = statusSlotName(key);
    const slots = await listSlots(this.#context.member.openHome, FLEET_PSEUDONYM);
    return slots.filter((slot) => slot.kind === 'status' && slot.name === name && slot.recipient === maker);
  }
}
