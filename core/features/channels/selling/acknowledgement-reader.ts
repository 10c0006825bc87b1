/**
 * Fetches and opens the maker's acknowledgements for one machine (docs/spec/channels.md#sending-through-a-channel).
 * A storage node or the maker could announce new ones without end, so the number of downloads is limited.
 */

import { isAppError } from '../../../base/app-error.ts';
import { TokenBucket } from '../../../base/token-bucket.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { nodeAead } from '../../../platform/system/node-aead.ts';
import { type Acknowledgement, acknowledgement } from '../rules/acknowledgement.ts';
import type { Channel } from '../rules/channel.ts';
import { openEnvelope } from '../rules/envelope.ts';
import { COMPARE_MS } from '../rules/sender-rules.ts';
import { fetchSlot, type ListedSlot } from '../slots.ts';

const READS_MAX = 60;
const READ_REFILL_MS = 5 * 60_000;
/** A large acknowledgement counts as one download for each of these sizes. */
const READ_BYTES = 64 * 1024;
/** An honest node lists one acknowledgement for each account that the maker has used. */
const SLOTS_PER_NODE = 4;
const RETRY_MS = 5000;

const idOf = ({ sender, offerId, bytes, tag, nodes }: ListedSlot) => [sender, offerId, bytes, tag, nodes[0]].join();

export class AcknowledgementReader {
  /** The time until `read` has more to do, unless the list of slots changes. */
  pauseMs = Infinity;
  readonly #member: MemberContext;
  readonly #pseudonymIndex: number;
  readonly #channelOf: (offerId: string) => Promise<Channel | null>;
  /** The last attempt to read each listed slot. The pause is infinite after a success. */
  #attempts = new Map<string, { readonly atMs: number; readonly pauseMs: number }>();
  readonly #reads = new TokenBucket({ burst: READS_MAX, perSecond: 1000 / READ_REFILL_MS });

  constructor(member: MemberContext, pseudonymIndex: number, channelOf: (offerId: string) => Promise<Channel | null>) {
    this.#member = member;
    this.#pseudonymIndex = pseudonymIndex;
    this.#channelOf = channelOf;
  }

  /** Allows one more download, because an upload deserves an answer. */
  expectOne(): void {
    this.#charge(-1);
  }

  /** Passes each genuine acknowledgement that it has not read before to `store`. */
  async read(listed: readonly ListedSlot[], store: (received: Acknowledgement) => Promise<void>): Promise<void> {
    const slots = [...Map.groupBy(listed, ({ nodes }) => nodes[0]).values()].flatMap((ofNode) => ofNode.slice(0, SLOTS_PER_NODE));
    this.#attempts = new Map([...this.#attempts].filter(([id]) => slots.some((slot) => idOf(slot) === id)));
    // The limit is checked once for all nodes, so one node cannot use it up before another has its turn.
    const isLimited = this.#reads.secondsUntil(1, this.#member.openHome.clock.nowMs()) > 0;
    for (const slot of slots.filter((each) => !isLimited && this.#waitMs(each) <= 0)) {
      this.#charge(Math.ceil(slot.bytes / READ_BYTES));
      const received = await this.#open(slot);
      if (received !== undefined) await store(received);
      const earlier = this.#attempts.get(idOf(slot));
      const retryMs = earlier === undefined ? RETRY_MS : Math.min(2 * earlier.pauseMs, COMPARE_MS);
      this.#attempts.set(idOf(slot), { atMs: this.#member.openHome.clock.nowMs(), pauseMs: received === undefined ? retryMs : Infinity });
    }
    this.pauseMs = Math.max(isLimited ? READ_REFILL_MS : 0, Math.min(...slots.map((slot) => this.#waitMs(slot))));
  }

  #waitMs(slot: ListedSlot): number {
    const attempt = this.#attempts.get(idOf(slot));
    return attempt === undefined ? 0 : attempt.pauseMs - Math.abs(this.#member.openHome.clock.nowMs() - attempt.atMs);
  }

  #charge(reads: number): void {
    this.#reads.spend(reads, this.#member.openHome.clock.nowMs());
  }

  async #open(slot: ListedSlot): Promise<Acknowledgement | undefined> {
    const { openHome, host } = this.#member;
    try {
      const channel = await this.#channelOf(slot.offerId);
      if (channel?.buyer !== slot.sender) return undefined;
      const message = await fetchSlot(openHome, this.#pseudonymIndex, slot, acknowledgement.bytesMax);
      return message === null ? undefined : openEnvelope(nodeAead, channel, acknowledgement, message)?.content;
    } catch (error) {
      if (!isAppError(error)) throw error;
      // One failing node must not stop the machine. If no acknowledgement can be read for long, the machine's health shows that.
      if (!this.#attempts.has(idOf(slot))) host.log(`${error.code} ${error.text.what}`);
      return undefined;
    }
  }
}
