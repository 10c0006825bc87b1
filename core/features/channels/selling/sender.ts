/**
 * The background task that sends one machine's periods to its maker (docs/spec/channels.md#sending-through-a-channel).
 * Each round reads new acknowledgements, compares them with the closed periods, and uploads what the maker lacks.
 * The comparison uses only what this computer already knows, so a round without news causes no traffic.
 */
import { isDeepStrictEqual } from 'node:util';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { TaskQueue } from '../../../base/task-queue.ts';
import type { NextRun, Task } from '../../../platform/scheduler/task.ts';
import { newestListing, type StoredListing } from '../../listings/listing-records.ts';
import { hasShareEnded } from '../../listings/rules/share-rules.ts';
import { requireListing } from '../../listings/selling/own-listings.ts';
import { periodAt } from '../../periods/rules/periods.ts';
import type { Acknowledgement } from '../rules/acknowledgement.ts';
import { acknowledgementSlotName, type Channel, dataSlotName } from '../rules/channel.ts';
import { COMPARE_MS, type Presence, planUploads, type SendingPlan } from '../rules/sender-rules.ts';
import { type PeriodRevision, REPEAT_REFILL_MS, type SenderState, withAcknowledgement } from '../rules/sender-state.ts';
import { SLOT_LIFETIME_MS } from '../rules/slots.ts';
import { type ListedSlot, listSlots, watchSlots } from '../slots.ts';
import { loadSenderState, saveSenderState, wasSent } from './acknowledged.ts';
import { AcknowledgementReader } from './acknowledgement-reader.ts';
import { ownChannel, sendingChannel } from './keys.ts';
import { recallMessages } from './recall.ts';
import { type SenderContext, Uploader } from './uploader.ts';

/** After this many uploads, the other machines get their turn. */
const UPLOADS_PER_ROUND = 16;
/** How long a working channel may take to notice a change of the chain, such as a new key. Each upload checks for itself. */
const CHANGE_DELAY_MS = 30_000;

export class Sender {
  readonly #context: SenderContext;
  readonly #task: Task;
  readonly #uploader: Uploader;
  readonly #reader: AcknowledgementReader;
  readonly #acknowledgementName: Hex;
  readonly #stopListening: readonly (() => void)[];
  /** All slots of the pseudonym, including those of other machines. Undefined until a storage node has answered. */
  #slots: readonly ListedSlot[] | undefined;
  /** The names of the pending messages' slots, by period and revision. */
  #names = new Map<string, Hex>();
  #hasKey = false;
  #isLimited = false;
  #recalledAtMs: number | undefined;

  constructor(context: SenderContext, pool: TaskQueue) {
    const { member, feed, share, shareKey } = context;
    const { pseudonymIndex, name } = feed.stored;
    const channelOf = (offerId: string) => this.#fromIndex(() => ownChannel(member, share.listingId, share.shareId, offerId));
    this.#context = context;
    this.#uploader = new Uploader(context);
    this.#reader = new AcknowledgementReader(member, pseudonymIndex, channelOf);
    this.#acknowledgementName = acknowledgementSlotName(shareKey);
    this.#task = member.scheduler.add({ name: `sending ${name}`, run: () => this.#run(), topics: ['shares', 'feeds'], pool }).start();
    this.#stopListening = [feed.onChange(() => this.#task.wake()), watchSlots(member, pseudonymIndex, (slots) => this.#onSlots(slots))];
  }

  /** Call this when a listing or the chain has changed. */
  recheck(): void {
    this.#task.wake(this.#hasKey ? CHANGE_DELAY_MS : 0);
  }

  close(): void {
    for (const stop of this.#stopListening) stop();
    this.#task.pause();
  }

  #onSlots(slots: readonly ListedSlot[]): void {
    const names = new Set([this.#acknowledgementName, ...this.#names.values()]);
    const isOwn = ({ name }: ListedSlot) => names.has(name);
    const hasChanged = !isDeepStrictEqual(this.#slots?.filter(isOwn), slots.filter(isOwn));
    this.#slots = slots;
    if (hasChanged) this.#task.wake();
  }

  async #run(): Promise<NextRun> {
    const { selling, share } = this.#context;
    try {
      const next = await this.#round();
      const error = this.#uploader.error ?? (this.#isLimited ? tooManyRepeats() : undefined);
      selling.noteSendingError(share, this.#hasKey ? error : undefined);
      return next;
    } catch (error) {
      if (isAppError(error)) selling.noteSendingError(share, error);
      throw error;
    }
  }

  async #round(): Promise<NextRun> {
    const { member, selling, feed, share } = this.#context;
    const { openHome } = member;
    // One list serves the whole round. In a later list, a message could be gone whose acknowledgement this round has not read.
    const slots = this.#slots;
    if (slots === undefined) return null;
    const acknowledgements = slots.filter(({ kind, name }) => kind === 'acknowledgement' && name === this.#acknowledgementName);
    await this.#reader.read(acknowledgements, (received) => this.#store(received));
    const state = await this.#loadState();
    const stored = await requireListing(openHome, share.listingId);
    this.#hasKey = false;
    if (hasShareEnded(newestListing(stored), share.shareId)) return this.#recall(stored, state, slots);

    const sending = await this.#fromIndex(() => sendingChannel(member, selling, share.listingId, share.shareId));
    if (sending === null) return Math.min(COMPARE_MS, this.#reader.pauseMs);
    this.#hasKey = true;
    const byName = Map.groupBy(slots, ({ name }) => name);
    const plan = planUploads({
      state,
      sendable: await feed.sendable(sending),
      bought: sending.bought,
      presenceOf: (message) => this.#presenceIn(byName.get(this.#nameOf(message)) ?? [], sending.channel),
      nowMs: openHome.clock.nowMs(),
    });
    if ((await this.#upload(plan)) > 0 || slots !== this.#slots) this.#task.wake();
    return Math.min(plan.pauseMs, this.#reader.pauseMs, this.#uploader.pauseMs, this.#isLimited ? REPEAT_REFILL_MS : Infinity);
  }

  /** Returns the number of uploads. */
  async #upload({ uploads, room, repeatsLeft }: SendingPlan): Promise<number> {
    const { member, share } = this.#context;
    const used = { uploads: 0, room: 0, repeats: 0 };
    this.#uploader.retain(uploads);
    this.#isLimited = false;
    for (const upload of uploads) {
      if (used.uploads === UPLOADS_PER_ROUND || member.closing.aborted) break;
      if (upload.needsRoom && used.room >= room) continue;
      const isNew = !(await wasSent(member.openHome, share, upload));
      // The waiting message was sent after the backup from which this home was restored, so it may have more readings.
      if (isNew && !upload.needsRoom) continue;
      if (!isNew && used.repeats >= repeatsLeft) this.#isLimited = true;
      else if (await this.#uploader.send(upload, isNew)) {
        used.uploads++;
        if (upload.needsRoom) used.room++;
        if (!isNew) used.repeats++;
        this.#reader.expectOne();
      }
    }
    if (used.uploads > 0) member.changed('shares');
    return used.uploads;
  }

  async #store(received: Acknowledgement): Promise<void> {
    const { member, feed, share } = this.#context;
    const { openHome } = member;
    const nowMs = Math.floor(openHome.clock.nowMs());
    const last = Math.max(periodAt(feed.stored.cadence, nowMs) - 1, feed.closed.numbers.at(-1) ?? 0);
    const before = await loadSenderState(openHome, share);
    const state = withAcknowledgement(before, received, { first: feed.stored.firstPeriod, last }, nowMs);
    if (state === before) return;
    await saveSenderState(openHome, share, state);
    if (state.pending.length < before.pending.length) this.#uploader.resume();
    if (received.takesRevisions !== before.acknowledgement?.takesRevisions) feed.task.wake();
    member.changed('shares', 'feeds');
  }

  /** Loads the state, and drops the pending messages whose periods the retention has deleted. */
  async #loadState(): Promise<SenderState> {
    const { member, feed, share } = this.#context;
    const stored = await loadSenderState(member.openHome, share);
    const state = { ...stored, pending: stored.pending.filter(({ period }) => feed.closed.has(period)) };
    if (state.pending.length < stored.pending.length) await saveSenderState(member.openHome, share, state);
    this.#names = new Map(state.pending.map((message) => [keyOf(message), this.#nameOf(message)]));
    return state;
  }

  #nameOf(message: PeriodRevision): Hex {
    return this.#names.get(keyOf(message)) ?? dataSlotName(this.#context.shareKey, message.period, message.revision);
  }

  /** A message under an earlier key never counts as being at all nodes, because a restored network may have lost that key's trade. */
  #presenceIn(named: readonly ListedSlot[], { owner, buyer, offerId }: Channel): Presence {
    const slots = named.filter(({ kind, sender, recipient }) => kind === 'data' && sender === owner && recipient === buyer);
    if (slots.length === 0) return 'none';
    const nodes = new Set(slots.filter((slot) => slot.offerId === offerId).flatMap((slot) => slot.nodes));
    return nodes.size < this.#context.member.openHome.network.proxies.length ? 'some' : 'all';
  }

  /** Deletes an ended share's messages. It looks again hourly while one could still exist, because its node may have been offline. */
  async #recall(stored: StoredListing, { pending }: SenderState, slots: readonly ListedSlot[]): Promise<NextRun> {
    const { member, share } = this.#context;
    const nowMs = member.openHome.clock.nowMs();
    if (this.#recalledAtMs !== undefined && Math.abs(nowMs - this.#recalledAtMs) < COMPARE_MS) return COMPARE_MS;
    const mayWait = pending.some(({ lastAtMs }) => nowMs - lastAtMs < SLOT_LIFETIME_MS);
    // The watched list can lack an upload that was running when the share ended.
    const listed = mayWait && this.#recalledAtMs === undefined ? await listSlots(member.openHome, stored.pseudonymIndex) : slots;
    // A failed attempt counts too. Otherwise a node could cause deletions without end, by inventing slots and then failing.
    this.#recalledAtMs = nowMs;
    await recallMessages(member, stored, share.shareId, listed);
    if (mayWait) return COMPARE_MS;
    this.close();
    return null;
  }

  /** Reads the chain's local index as it is. */
  #fromIndex<Result>(read: () => Promise<Result>): Promise<Result> {
    return this.#context.member.openHome.index.reading(read, { orOld: true, freshMs: Infinity });
  }
}

const keyOf = ({ period, revision }: PeriodRevision) => `${period}/${revision}`;

function tooManyRepeats(): AppError {
  return new AppError('SUPPLY_REPEATED', {
    what: 'The same periods were sent many times, but the maker still lacks them.',
    consequence: 'Vouchsafe now repeats only two periods an hour. New periods are sent as usual.',
    remedy: 'Ask the maker to check its computer and the storage nodes.',
  });
}
