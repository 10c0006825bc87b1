/**
 * Receives the data messages of one machine, as a step of its subscription's round (docs/spec/channels.md#receiving-through-a-channel).
 * Invariant: a message is stored durably before it is acknowledged, and acknowledged before it is deleted at the storage nodes.
 */

import { isAppError } from '../../../base/app-error.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { ClockWatch } from '../../../platform/system/clock-watch.ts';
import { nodeAead } from '../../../platform/system/node-aead.ts';
import { firstRevisable } from '../../feeds/rules/revisions.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import type { Collector } from '../../subscriptions/collector.ts';
import { isStoppedOnChain, limitsOf } from '../../subscriptions/rules/buyer-rules.ts';
import type { Snapshot } from '../../subscriptions/rules/snapshot.ts';
import type { TemplateChecks } from '../../subscriptions/template-checks.ts';
import type { Channel } from '../rules/channel.ts';
import { dataHeader } from '../rules/data-message.ts';
import { openEnvelope } from '../rules/envelope.ts';
import { judgeHeader, type ReceivingTerms, updateExpected } from '../rules/receiver-rules.ts';
import type { ListedSlot } from '../rules/slots.ts';
import { deleteSlot, fetchSlot, watchSlots } from '../slots.ts';
import { type AcknowledgedSubscription, Acknowledger, type AlarmLimits } from './acknowledger.ts';
import { Holdings } from './holdings.ts';
import { Inbox } from './inbox.ts';
import type { ChannelKeys } from './keys.ts';
import { checkMessage, messageBytesMax, type OpenedMessage } from './message-check.ts';
import type { Refusals } from './refusals.ts';

const MESSAGES_PER_ROUND = 48;
/** When a message is fetched again: one that the nodes still list after an attempt, and a revision while the table cannot be read. */
const AGAIN_MS = { waiting: 60_000, withoutTable: 10 * 60_000 };
/** A message is held in memory as a whole, so the process handles only one of this size at a time. */
const LARGE_BYTES = 4 << 20;
const largeMessages = createQueue();

const tooLarge = say`A delivery was larger than the fleet's template allows, and was not downloaded. Ask the customer why.`;
const unreadable = say`A delivery could not be decrypted. The customer's computer sends it again. If this warning stays, tell the network's operator.`;

interface ReceivingSubscription extends AcknowledgedSubscription {
  readonly task: Task;
  readonly collector: Collector;
  readonly checks: TemplateChecks;
  recentSnapshot(): Promise<Snapshot>;
  refill(): void;
  prepareRevision(period: number): Promise<void>;
}

interface Round {
  readonly snapshot: Snapshot;
  readonly holdings: Holdings;
  readonly terms: ReceivingTerms;
  readonly caller: Caller;
}

/** `handled` covers a revision, a duplicate, a refusal and a very old period. A number says how many milliseconds the message must wait. */
type Outcome = 'new-period' | 'handled' | number;

export class Receiver {
  readonly #member: MemberContext;
  readonly #subscription: ReceivingSubscription;
  readonly #keys: ChannelKeys;
  readonly #inbox: Inbox;
  readonly #acknowledger: Acknowledger;
  #stopWatching: (() => void) | undefined;
  /** The slots between the maker and this customer. Undefined until the nodes have listed them. */
  #slots: readonly ListedSlot[] | undefined;
  /** The table that was compared with the home since the start. */
  #adoptedTable: string | null = null;
  /** Why a message was deleted unread. The next new period clears it. */
  #discarded: Sentence | undefined;
  #gaps = 0;

  constructor(member: MemberContext, subscription: ReceivingSubscription, keys: ChannelKeys, limits: AlarmLimits) {
    this.#member = member;
    this.#subscription = subscription;
    this.#keys = keys;
    this.#inbox = new Inbox(member.openHome.clock);
    this.#acknowledger = new Acknowledger(member, subscription, keys, limits);
  }

  get refusals(): Refusals {
    return this.#acknowledger.refusals;
  }

  warnings(): [key: string, warning: Sentence][] {
    const refused = this.refusals.warnings();
    return this.#discarded === undefined ? refused : [...refused, ['discarded', this.#discarded]];
  }

  close(): void {
    this.#stopWatching?.();
    this.#stopWatching = undefined;
    this.#slots = undefined;
  }

  /** Takes the waiting messages, and acknowledges them. The caller must hold the task's mutex. */
  async receive(caller: Caller): Promise<void> {
    const { record } = this.#subscription;
    if (!this.#keys.isUsed) return;
    const snapshot = await this.#subscription.recentSnapshot();
    if (record.isStopped || isStoppedOnChain(snapshot) || snapshot.isOwnerRevoked) return this.close();
    this.#stopWatching ??= watchSlots(this.#member, record.pseudonymIndex, (slots) => this.#onSlots(slots));
    if (this.#slots === undefined) return;
    this.#sortSlots();

    const round = await this.#beginRound(snapshot, caller);
    const handled: ListedSlot[] = [];
    const failures: unknown[] = [];
    // A table that cannot be read must not keep new periods from the home, and one failed message must not leave others unacknowledged.
    const attempt = (step: Promise<void>) => step.catch((error: unknown) => void failures.push(error));
    await attempt(this.#adoptTable(round));
    await attempt(this.#takeWaiting(round, handled));
    await this.#acknowledge(round);
    for (const slot of handled) await attempt(this.#delete(slot, caller));

    // `HOME_BUSY` only means that a backup is copying the archive.
    const failure = failures.find((error) => !isAppError(error, 'HOME_BUSY'));
    if (failure !== undefined) throw failure;
    this.#wakeIn(failures.length > 0 ? AGAIN_MS.waiting : this.#inbox.pauseMs);
  }

  /** Call this after the table was filled. If it has lost periods, the next acknowledgement must ask for them. */
  noteGaps(): void {
    const gaps = [...this.#subscription.collector.gaps.values()].filter((reason) => reason !== null).length;
    if (gaps > this.#gaps && this.#slots !== undefined) this.#wakeIn(0);
    this.#gaps = gaps;
  }

  #onSlots(all: readonly ListedSlot[]): void {
    const isFirst = this.#slots === undefined;
    const wasAcknowledged = this.#acknowledger.pauseMs === Infinity;
    this.#slots = slotsByCustomer(all).get(this.#subscription.record.owner) ?? [];
    if (this.#sortSlots()) this.#wakeIn(this.#inbox.pauseMs);
    if (isFirst) this.#wakeIn(0);
    if (wasAcknowledged) this.#wakeIn(this.#acknowledger.pauseMs);
  }

  /** Passes this machine's slots to the inbox and the acknowledger. Returns whether there is a new message. */
  #sortSlots(): boolean {
    const own = (this.#slots ?? []).filter(({ offerId }) => this.#keys.has(offerId));
    this.#acknowledger.listed = own.filter(({ kind }) => kind === 'acknowledgement');
    return this.#inbox.update(own.filter(({ kind }) => kind === 'data'));
  }

  #wakeIn(ms: number): void {
    // A longer wait needs no timer, because the subscription runs at least hourly.
    if (ms < DAY_MS) this.#subscription.task.wake(ms);
  }

  async #beginRound(snapshot: Snapshot, caller: Caller): Promise<Round> {
    const { openHome } = this.#member;
    const { record, collector } = this.#subscription;
    const { first, cadence } = snapshot.subscribed;
    const terms = {
      first,
      last: limitsOf(snapshot).last,
      firstRevisable: firstRevisable(cadence, new ClockWatch(openHome.home, openHome.clock).trustedMs()),
      takesRevisions: await collector.takesRevisions(record),
    };
    const buyer = openHome.keysOf(record.pseudonymIndex).account.address;
    return { snapshot, terms, caller, holdings: new Holdings(this.#member, collector, snapshot, buyer, terms.firstRevisable) };
  }

  async #adoptTable({ holdings }: Round): Promise<void> {
    const { into } = this.#subscription.record;
    if (into !== null && into !== this.#adoptedTable) await holdings.adoptTable(this.#subscription.checks);
    this.#adoptedTable = into;
  }

  /** Adds the messages that can be deleted to `handled`. */
  async #takeWaiting(round: Round, handled: ListedSlot[]): Promise<void> {
    for (let count = 0; count < MESSAGES_PER_ROUND; count++) {
      const slot = this.#inbox.next();
      if (slot === undefined) return;
      // A message that fails stays due, but the next round tries the others first.
      let outcome: Outcome = 0;
      try {
        outcome = await this.#take(slot, round);
      } finally {
        if (outcome !== 'new-period') this.#inbox.charge(slot);
        this.#inbox.postpone(slot, typeof outcome === 'number' ? outcome : AGAIN_MS.waiting);
      }
      if (typeof outcome !== 'number') handled.push(slot);
    }
  }

  async #acknowledge({ holdings, terms, caller }: Round): Promise<void> {
    const channel = await this.#keys.newest(caller);
    if (channel === null) return;
    const isSent = await this.#acknowledger.send(channel, holdings, terms, caller);
    if (!isSent) this.#wakeIn(this.#acknowledger.pauseMs);
  }

  async #delete(slot: ListedSlot, { signal }: Caller): Promise<void> {
    const { openHome, throttles } = this.#member;
    await throttles.purchases(signal, () => deleteSlot(openHome, this.#subscription.record.pseudonymIndex, slot));
    this.#inbox.postpone(slot, Infinity);
  }

  async #take(slot: ListedSlot, round: Round): Promise<Outcome> {
    if (slot.bytes > messageBytesMax(this.#subscription.record)) return this.#discard(tooLarge);
    const channel = await this.#keys.channelOf(slot.offerId, round.caller);
    if (channel === null) return this.#discard(unreadable);
    const open = () => this.#member.throttles.purchases(round.caller.signal, () => this.#open(slot, channel, round));
    return slot.bytes > LARGE_BYTES ? largeMessages(open) : open();
  }

  async #open(slot: ListedSlot, channel: Channel, round: Round): Promise<Outcome> {
    const { record } = this.#subscription;
    const message = await fetchSlot(this.#member.openHome, record.pseudonymIndex, slot, slot.bytes);
    if (message === null) return AGAIN_MS.waiting;
    const opened = openEnvelope(nodeAead, channel, dataHeader, message);
    if (opened === null) return this.#discard(unreadable);

    const { content: header, rest: payload } = opened;
    const { subscribed, nowSeconds } = round.snapshot;
    const earlyMs = periodRange(subscribed.cadence, header.period).toMs - 1000 * nowSeconds;
    if (earlyMs > 0 && header.period <= round.terms.last) return Math.min(earlyMs, DAY_MS);
    // The table can have a newer revision than a restored home.
    if (header.revision > 0 && record.into !== this.#adoptedTable) return AGAIN_MS.withoutTable;
    // This is stored before the period, so a crash hides no absence.
    if (header.previous && header.period <= round.terms.last)
      await this.#subscription.save(updateExpected(this.#subscription.record, header, round.snapshot.books));
    const outcome = await this.#storeOrRefuse({ channel, header, payload }, round);
    this.#acknowledger.note(header);
    return outcome;
  }

  async #storeOrRefuse(message: OpenedMessage, { holdings, terms, caller }: Round): Promise<Outcome> {
    const { record } = this.#subscription;
    const { channel, header } = message;
    const { period, revision } = header;
    const held = await holdings.of(period);
    const verdict = judgeHeader(header, held, terms);
    if (verdict === 'duplicate') return 'handled';
    const table = verdict === 'take' ? await checkMessage(this.#member.openHome, record, message, caller.signal) : verdict;
    if (typeof table === 'string') {
      this.refusals.refuse(period, { revision, cause: table, version: record.listing.version });
      return 'handled';
    }

    if (held !== undefined && revision > held.revision) await this.#subscription.prepareRevision(period);
    await holdings.store(channel, header, table);
    this.refusals.accept(period, revision);
    if (held?.isLost) this.#subscription.refill();
    if (held !== undefined && !held.isLost) return 'handled';
    this.#discarded = undefined;
    // The customer chooses its first period, so it could otherwise send decades of invented periods at full speed.
    return period < terms.firstRevisable ? 'handled' : 'new-period';
  }

  #discard(reason: Sentence): Outcome {
    this.#discarded = reason;
    this.#member.changed('subscriptions');
    return 'handled';
  }
}

const grouped = new WeakMap<readonly ListedSlot[], Map<string, ListedSlot[]>>();

/** All machines get the same list, so it is grouped only once. */
function slotsByCustomer(slots: readonly ListedSlot[]): Map<string, ListedSlot[]> {
  return grouped.getOrInsertComputed(slots, () =>
    Map.groupBy(slots, ({ kind, sender, recipient }) => (kind === 'acknowledgement' ? recipient : sender)),
  );
}
