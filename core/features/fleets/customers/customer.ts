/**
 * A machine maker's background work for one customer that it has invited to a fleet (a table with the readings of many similar machines).
 * The two sides exchange encrypted messages, called letters, through a mailbox at the storage nodes.
 * The customer offers each machine as a share: a feed of readings that is given to the maker, and described in a signed listing.
 * Each step reads the customer's letters, adds the offered machines to the fleet, and sends the maker's reply.
 * The invitation is bound to the first blockchain account that writes a letter.
 * Any other writer, except that customer's gateways (its unattended computers), is a "second use" and cannot add machines.
 * Invariant: a change is stored before a letter reports it, and each step is safe to repeat.
 */
import { isDeepStrictEqual } from 'node:util';
import { isAppError } from '../../../base/app-error.ts';
import { fromHex, type Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { type CallContext, viewOfError } from '../../../platform/hosting/link.ts';
import type { ErrorView } from '../../../platform/operations/shapes.ts';
import { acceptedListings } from '../../listings/partners/accepted-invitations.ts';
import { periodAt } from '../../periods/rules/periods.ts';
import { isOver } from '../../shares/invitations/invitation.ts';
import type { FleetRecord, Machine } from '../../subscriptions/fleet-records.ts';
import { digestOf, FLEET_PSEUDONYM, mailboxOf, refusalTexts } from '../fleet-letters.ts';
import { mailboxId, readLetters, sendLetter } from '../mailboxes.ts';
import { customerOf, type InvitationKey, invitationIdOf, nameKey } from '../rules/invitation.ts';
import { type MakerLetter, openCustomerLetter, openMakerLetter, sealMakerLetter } from '../rules/letters.ts';
import { DECISIONS_MAX, type RefusalCause } from '../rules/limits.ts';
import type { Letter, MailboxRules } from '../rules/mailboxes/letter.ts';
import { NAMED_MAX } from '../rules/mailboxes/limits.ts';
import { bind, hasNewSecondUse, machineSlotRefusal } from '../rules/rules.ts';
import { type CustomerContext, joinMachine, machineNameOf, type Offered, offeredMachines } from './joining.ts';
import { type CustomerRecord, customerDocument, type MachineSlot } from './record.ts';

/** A refused listing is read again after this time, because its owner may have corrected it. */
const RETRY_REFUSED_MS = 10 * 60_000;
const listingRefusalCauses: readonly RefusalCause[] = ['not-free', 'not-sealed', 'other-terms', 'misfit', 'unusable'];

/** Whether one of the customer's letters still offers the machine's newest feed. */
const isOffered = ({ letters }: CustomerRecord, { listings }: MachineSlot) =>
  letters.some(({ machines }) => machines.some(({ state, share }) => state !== 'ended' && share.listingId === listings.at(-1)));

export class Customer {
  record: CustomerRecord;
  /** Why the last step failed. */
  obstacle: ErrorView | null = null;
  readonly invitation: InvitationKey;
  readonly invitationId: Hex;
  readonly mailboxId: Hex;
  readonly mutex = createQueue();
  readonly #context: CustomerContext;
  #retriedAtMs = 0;

  constructor(context: CustomerContext, record: CustomerRecord) {
    this.#context = context;
    this.record = record;
    this.invitation = { key: record.key, maker: this.#account.address };
    this.invitationId = invitationIdOf(this.invitation);
    this.mailboxId = mailboxId(this.invitation.maker, record.key);
  }

  /** The fleet to which the customer is invited, or undefined while that fleet is dissolved. */
  get fleet(): FleetRecord | undefined {
    return this.#context.subscriptions.fleets.all.find(({ tableId }) => tableId === this.record.tableId);
  }

  get versions(): string[] {
    return this.#context.statuses.versionsOf(this.invitationId);
  }

  get isWithdrawn(): boolean {
    return this.record.withdrawnAtMs !== null;
  }

  /** Stores a change to the customer's record. The caller must hold the mutex. */
  async save(change: Partial<CustomerRecord>): Promise<void> {
    const record = { ...this.record, ...change };
    if (isDeepStrictEqual(record, this.record)) return;
    await this.#context.member.openHome.documents.save(customerDocument(this.invitationId), record);
    this.record = record;
    this.#context.member.changed('subscriptions');
  }

  /**
   * Returns the slot with this machine name. A slot is the maker's record of one machine of the customer, and of its feeds.
   * The slots are stored in `record.places`.
   */
  placeOf(name: string): MachineSlot | undefined {
    return this.record.places.find((slot) => nameKey(slot.name) === nameKey(name));
  }

  /**
   * Whether the offered feed is currently in the fleet.
   * The slot alone does not show this, because the fleet may have been dissolved and created again.
   */
  hasJoined({ name, share }: Offered): boolean {
    const slot = this.placeOf(name);
    const isInFleet = this.#context.subscriptions.fleets.destinationOf(share.listingId) !== undefined;
    return slot?.state === 'joined' && slot.listings.at(-1) === share.listingId && isInFleet;
  }

  /** A host can withhold the letter that ends a pause, so a later status or period ends it too. A letter's serial is its time. */
  stateOf({ state, author, share: { listingId } }: Offered): Offered['state'] {
    if (state !== 'paused') return state;
    const { statuses, subscriptions } = this.#context;
    const pausedMs = this.record.letters.find((letter) => letter.author === author)?.serial ?? Infinity;
    const { atMs = 0, machines = [] } = statuses.ofListing(listingId) ?? {};
    if (atMs > pausedMs && machines.some((each) => each.listingId === listingId && each.state !== 'paused')) return 'running';
    const snapshot = subscriptions.ofListing(listingId)[0]?.lastSnapshot;
    return snapshot && snapshot.books.lastDelivered >= periodAt(snapshot.subscribed.cadence, pausedMs) ? 'running' : 'paused';
  }

  /** Adds a machine's slot, or replaces the slot with the same name. The caller must hold the mutex. */
  saveSlot(slot: MachineSlot): Promise<void> {
    return this.save({ places: [...this.record.places.filter(({ name }) => nameKey(name) !== nameKey(slot.name)), slot] });
  }

  /**
   * Does all pending work for this customer, and reads the mailbox first if `mustRead` is set.
   * An AppError is kept in `obstacle` for display, and then rethrown. The caller must hold the mutex.
   */
  async step(mustRead: boolean, caller: CallContext): Promise<void> {
    const before = this.obstacle?.code;
    try {
      await this.#advance(mustRead, caller);
      this.obstacle = null;
    } catch (error) {
      if (isAppError(error)) this.obstacle = viewOfError(error);
      throw error;
    } finally {
      if (this.obstacle?.code !== before) this.#context.member.changed('subscriptions');
    }
  }

  /**
   * Marks a joined machine as removed if the maker has cancelled that machine's share.
   * Each share has an accepted invitation of its own, which cancelling deletes. The caller must hold the mutex.
   */
  async noteRemovals(): Promise<void> {
    if (!this.record.places.some(({ state }) => state === 'joined')) return;
    const accepted = await acceptedListings(this.#context.member.openHome);
    for (const slot of this.record.places)
      if (slot.state === 'joined' && !accepted.has(slot.listings.at(-1) as Hex)) await this.saveSlot({ ...slot, state: 'removed' });
  }

  /**
   * Cancels a machine's share and marks the machine as removed, so that it does not rejoin automatically.
   * After a crash, a machine can be in the fleet without a slot, so the slot is created if necessary. The caller must hold the mutex.
   */
  async keepOut({ name, listingId }: Machine, caller: CallContext): Promise<void> {
    const offered = offeredMachines(this.record).find(({ share }) => share.listingId === listingId);
    const newSlot = offered && { name: offered.name, listings: [listingId], shareId: offered.share.shareId };
    const slot = this.placeOf(name.slice(name.lastIndexOf('/') + 1)) ?? newSlot;
    if (slot === undefined) return;
    await this.#context.invitations.leave(slot.listings.at(-1) as Hex, caller);
    await this.saveSlot({ ...slot, state: 'removed' });
  }

  get #account() {
    return this.#context.member.openHome.keysOf(FLEET_PSEUDONYM).account;
  }

  async #advance(mustRead: boolean, caller: CallContext): Promise<void> {
    const { fleet } = this;
    if (fleet === undefined) return;
    await this.noteRemovals();
    // Stop the machines of a withdrawn invitation before reading the mailbox, so that this works even if no storage node answers.
    if (this.isWithdrawn) for (const slot of this.record.places) await this.#free(slot, caller);
    const hasStrangers = mustRead && (await this.#read(fleet, caller));
    try {
      if (!this.isWithdrawn) await this.#admit(mustRead, caller);
    } finally {
      await this.#write(fleet, hasStrangers);
    }
  }

  /** Reads the mailbox and stores the new letters. Returns whether the mailbox also holds letters from strangers. */
  async #read(fleet: FleetRecord, caller: CallContext): Promise<boolean> {
    const { openHome } = this.#context.member;
    const { sent } = this.record;
    const { letters, state, isStored } = await readLetters(openHome, FLEET_PSEUDONYM, mailboxOf(this.invitation), sent?.serial);
    const own = letters.find(({ author }) => author === this.invitation.maker);
    const isOwnNewer = own !== undefined && own.serial > (sent?.serial ?? 0);
    if (isOwnNewer) await this.#adoptOwn(own);
    const lettersFromOthers = letters.filter((letter) => letter !== own);
    if (!this.isWithdrawn) await this.#takeLetters(fleet, lettersFromOthers, caller);
    // The maker's letter is sent whenever its digest differs from the stored digest.
    // If the mailbox lacks the current letter, store an empty digest to send the letter again.
    const isCurrent = isStored && !isOwnNewer;
    await this.save({
      mailboxState: state,
      sent: isCurrent ? sent : { serial: Math.max(sent?.serial ?? 0, own?.serial ?? 0), digest: '' },
    });
    return lettersFromOthers.some(({ author }) => !this.record.letters.some((letter) => letter.author === author));
  }

  /**
   * Reads a letter of the maker that is newer than the stored record, as happens after a restore from a backup.
   * The letter shows to which customer the invitation is bound, and whether it was withdrawn.
   */
  async #adoptOwn({ box }: Letter): Promise<void> {
    const letter = await openMakerLetter(this.invitation, fromHex(box));
    if (letter === null) return;
    if (this.record.bound === null) await this.save({ bound: letter.bound, secondUses: letter.secondUses });
    if (letter.isWithdrawn && !this.isWithdrawn) await this.save({ withdrawnAtMs: this.#context.member.openHome.clock.nowMs() });
  }

  async #takeLetters(fleet: FleetRecord, lettersFromOthers: readonly Letter[], caller: CallContext): Promise<void> {
    const { invitations, member } = this.#context;
    const before = this.record;
    const stored = new Map(before.letters.map((letter) => [letter.author, letter]));
    const fresh = [];
    for (const { author, serial, box } of lettersFromOthers) {
      if (serial <= (stored.get(author)?.serial ?? 0)) continue;
      const letter = await openCustomerLetter(this.#account, before.key, author, fromHex(box));
      if (letter === null && stored.has(author)) continue;
      fresh.push({ author, serial, machines: letter?.machines ?? [], writesFor: customerOf(this.invitation, author, letter?.mandate) });
    }
    const binding = bind(
      before,
      fresh.map(({ writesFor }) => writesFor),
    );
    for (const { writesFor, ...letter } of fresh)
      if (writesFor === binding.bound && (stored.has(letter.author) || stored.size < NAMED_MAX)) stored.set(letter.author, letter);
    // A gateway stops counting as a second use once it writes with a mandate, the customer's signed permission.
    const secondUses = binding.secondUses.filter((address) => !stored.has(address));
    await this.save({ bound: binding.bound, secondUses, letters: [...stored.values()] });

    if (hasNewSecondUse(before, this.record))
      member.host.notify('notice', {
        about: this.#about(fleet),
        title: say`The invitation of ${before.name} was used twice`,
        body: say`Someone accepted this invitation after it had already been used, and their machines were not added. Call the customer to find out who accepted first. If it was a stranger, issue a new invitation.`,
      });
    // If a machine is not offered any more, refresh its share now.
    // The letter is only a hint: the signed listing decides whether the share has ended, and the share's invitation notifies the user.
    for (const slot of before.places)
      if (isOffered(before, slot) && !isOffered(this.record, slot))
        await invitations.handlers['invitation.list']({ shareId: slot.shareId }, { ...caller, readsFresh: true });
  }

  /**
   * Tries to add each offered machine to the fleet, and stores why any was refused. After `machinesMax` refused feeds, no further feed is
   * checked. Otherwise one customer's false feeds could delay all other customers, or flood the user with notices.
   */
  async #admit(hasRead: boolean, caller: CallContext): Promise<void> {
    const { openHome, host } = this.#context.member;
    const nowMs = openHome.clock.nowMs();
    const shouldRetry = hasRead || Math.abs(nowMs - this.#retriedAtMs) >= RETRY_REFUSED_MS;
    if (shouldRetry) this.#retriedAtMs = nowMs;
    const refusals: CustomerRecord['refusals'] = {};
    let refusedFeeds = 0;
    let hasReportedRefusal = false;
    for (const offered of offeredMachines(this.record)) {
      const { fleet } = this;
      if (fleet === undefined || offered.state === 'ended' || this.hasJoined(offered)) continue;
      caller.signal.throwIfAborted();
      const earlier = this.record.refusals[offered.share.shareId];
      const keepsEarlierRefusal = earlier !== undefined && listingRefusalCauses.includes(earlier) && !shouldRetry;
      let cause: RefusalCause | null = 'limit';
      if (refusedFeeds < this.record.machinesMax) cause = keepsEarlierRefusal ? earlier : await this.#join(fleet, offered, caller);
      if (cause !== null && cause !== 'limit' && cause !== 'removed') refusedFeeds++;
      if (cause !== null) refusals[offered.share.shareId] = cause;
      if (cause === 'removed' || cause === earlier || (cause !== null && hasReportedRefusal)) continue;
      hasReportedRefusal ||= cause !== null;
      const machine = machineNameOf(this.record.name, offered.name);
      host.notify('notice', {
        about: this.#about(fleet),
        title:
          cause === null ? say`The machine ${machine} has joined "${fleet.name}"` : say`The machine ${machine} cannot join "${fleet.name}"`,
        body: cause === null ? say`Its readings are added to the fleet's table.` : refusalTexts[cause],
      });
    }
    await this.save({ refusals });
  }

  async #join(fleet: FleetRecord, offered: Offered, caller: CallContext): Promise<RefusalCause | null> {
    const { listingId, shareId } = offered.share;
    const known = this.placeOf(offered.name);
    // The rows under this name may be a thief's, and would silently keep the true rows of the same periods out of the table.
    if (known?.state === 'earlier' && (known.earlierCustomer ?? this.record.bound) !== this.record.bound) return 'name-taken';
    const slot = known?.state === 'earlier' ? undefined : known;
    const isHeld = slot !== undefined && (await this.#isHeld(slot, caller));
    const slots = this.record.places
      .filter(({ state }) => state !== 'earlier')
      .map((each) => ({ ...each, isRemoved: each.state === 'removed', isHeld: isHeld && each === slot }));
    const next = { name: known?.name ?? offered.name, listings: [...new Set([...(slot?.listings ?? []), listingId])], shareId };
    const reserve = () => this.saveSlot({ ...next, state: 'free' });
    const makeRoom = async () => {
      if (slot !== undefined && slot.listings.at(-1) !== listingId) await this.#free(slot, caller);
    };
    const refusal =
      machineSlotRefusal(offered, slots, this.record.machinesMax) ??
      (await joinMachine(this.#context, { fleet, customer: this.record, offered, makeRoom, reserve }, caller));
    if (refusal === null) await this.saveSlot({ ...next, state: 'joined' });
    return refusal;
  }

  /**
   * Whether a running feed still occupies the slot.
   * The share's state is checked as well as the letters, because a revoked gateway never reports that its machines have ended.
   */
  async #isHeld(slot: MachineSlot, caller: CallContext): Promise<boolean> {
    const { state, shareId } = slot;
    if (state !== 'joined' || !isOffered(this.record, slot)) return false;
    const [view] = await this.#context.invitations.handlers['invitation.list']({ shareId }, { ...caller, readsFresh: false });
    return view !== undefined && !isOver(view);
  }

  /**
   * Frees a slot by cancelling the machine's share. The state is stored first, because `noteRemovals` would otherwise conclude from the
   * missing invitation that the maker has removed the machine.
   */
  async #free(slot: MachineSlot, caller: CallContext): Promise<void> {
    if (slot.state === 'joined') await this.saveSlot({ ...slot, state: 'free' });
    await this.#context.invitations.leave(slot.listings.at(-1) as Hex, caller);
  }

  async #write(fleet: FleetRecord, hasStrangers: boolean): Promise<void> {
    const { openHome } = this.#context.member;
    const letter = this.#letter(fleet);
    const named = this.record.letters.map(({ author }) => author);
    const digest = digestOf({ letter, named });
    if (digest === this.record.sent?.digest && !hasStrangers) return;
    const box = await sealMakerLetter(openHome.random, this.invitation, letter);
    const send = (access: MailboxRules['access'], sentSerial: number | undefined) =>
      sendLetter(openHome, FLEET_PSEUDONYM, mailboxOf(this.invitation), box, { rules: { access, named }, sentSerial });
    let serial = this.record.sent?.serial;
    // Briefly restricting the mailbox to the named authors removes strangers' letters, which could take up the space that the customer's
    // next gateway needs.
    if (hasStrangers && !this.isWithdrawn) ({ serial } = await send('named', serial));
    ({ serial } = await send(this.isWithdrawn ? 'closed' : 'open', serial));
    // Forget the mailbox state that was read before this letter. If the storage nodes fall back to that state, it must count as a change.
    await this.save({ sent: { serial, digest }, mailboxState: null });
  }

  #letter({ template }: FleetRecord): MakerLetter {
    const { bound, secondUses, machinesMax, refusals } = this.record;
    const decisions = offeredMachines(this.record).flatMap((offered) => {
      const { shareId } = offered.share;
      const refusal = this.hasJoined(offered) ? null : refusals[shareId];
      return refusal === undefined || offered.state === 'ended' || this.isWithdrawn ? [] : { shareId, refusal };
    });
    return {
      version: 1,
      bound,
      secondUses,
      isWithdrawn: this.isWithdrawn,
      template,
      machinesMax,
      decisions: decisions.slice(0, DECISIONS_MAX),
    };
  }

  #about({ name }: FleetRecord) {
    return { kind: 'fleet', id: name, side: 'consumer' } as const;
  }
}
