/**
 * Keeps a machine's acknowledgement at the storage nodes up to date (docs/spec/channels.md, "Acknowledging").
 * Invariant: an acknowledgement's serial is stored before it is sent, so the next one is higher even if the clock goes back.
 */
import { hash } from 'node:crypto';
import { isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { nodeAead } from '../../../platform/system/node-aead.ts';
import { invitationDocument } from '../../listings/partners/accepted-invitations.ts';
import type { StoredSubscription, SubscriptionRecord } from '../../subscriptions/record.ts';
import { type Acknowledgement, acknowledgement, HELD_RUNS_MAX } from '../rules/acknowledgement.ts';
import { acknowledgementSlotName, type Channel } from '../rules/channel.ts';
import type { DataHeader } from '../rules/data-message.ts';
import { openEnvelope, sealEnvelope } from '../rules/envelope.ts';
import type { ReceivingTerms } from '../rules/receiver-rules.ts';
import { type ListedSlot, slotTag } from '../rules/slots.ts';
import { fetchSlot, putSlot } from '../slots.ts';
import type { Holdings } from './holdings.ts';
import type { ChannelKeys } from './keys.ts';
import { Refusals } from './refusals.ts';

/** A node that drops every acknowledgement gets the same one again only this often. */
const REPEAT_MS = 5 * 60_000;
/** How many unknown acknowledgements are read for their serial. Honest nodes of several companies can each have another one. */
const READ_MAX = 4;

export interface AcknowledgedSubscription {
  readonly record: SubscriptionRecord;
  save(change: Partial<StoredSubscription>): Promise<void>;
}

/** Returns the maker's present alarm limits for the machine. */
export type AlarmLimits = () => Acknowledgement['limits'];

type Content = Omit<Acknowledgement, 'serial'>;

export class Acknowledger {
  readonly refusals: Refusals;
  /** The channel's acknowledgements at the storage nodes. */
  listed: readonly ListedSlot[] = [];
  readonly #member: MemberContext;
  readonly #subscription: AcknowledgedSubscription;
  readonly #keys: ChannelKeys;
  readonly #limits: AlarmLimits;
  #from: number;
  #isOwed = false;
  #sentMs: number | undefined;

  constructor(member: MemberContext, subscription: AcknowledgedSubscription, keys: ChannelKeys, limits: AlarmLimits) {
    const stored = subscription.record.acknowledgement;
    this.#member = member;
    this.#subscription = subscription;
    this.#keys = keys;
    this.#limits = limits;
    this.refusals = new Refusals(stored?.refused);
    this.#from = stored?.from ?? 0;
  }

  /** Call this for each answered message. Even a duplicate needs a new acknowledgement, because the customer has missed the last one. */
  note({ period, keptFrom }: DataHeader): void {
    this.#from = Math.min(period, keptFrom, this.#isOwed ? this.#from : Infinity);
    this.#isOwed = true;
  }

  /** How long until the acknowledgement is sent again because the nodes lack it. Infinite if they have it. */
  get pauseMs(): number {
    if (this.listed.some(({ tag }) => tag === this.#subscription.record.acknowledgement?.tag)) return Infinity;
    return this.#sentMs === undefined ? 0 : Math.max(0, REPEAT_MS - Math.abs(this.#member.openHome.clock.nowMs() - this.#sentMs));
  }

  /** Sends an acknowledgement if one is due, and returns whether it did. */
  async send(channel: Channel, holdings: Holdings, terms: ReceivingTerms, caller: Caller): Promise<boolean> {
    const { openHome, throttles } = this.#member;
    const { acknowledgement: last, pseudonymIndex } = this.#subscription.record;
    const content = this.#content(holdings, terms);
    const digest = hash('sha256', JSON.stringify([channel.offerId, content]));
    this.#isOwed ||= digest !== last?.digest || this.pauseMs === 0;
    if (!this.#isOwed) return false;

    const invitation = (await openHome.records(invitationDocument)).find(
      ({ share }) => share.listingId === channel.listingId && share.shareId === channel.shareId,
    );
    assert(invitation !== undefined, 'a channel belongs to an accepted invitation');
    const serial = Math.max(Math.floor(openHome.clock.nowMs()), 1 + (await this.#lastSerial(caller)));
    const author = { aead: nodeAead, random: openHome.random, account: openHome.keysOf(pseudonymIndex).account };
    const message = sealEnvelope(author, channel, acknowledgement, { ...content, serial });
    const refused = [...this.refusals.runs];
    await this.#subscription.save({ acknowledgement: { serial, from: content.from, refused, digest, tag: slotTag(message) } });

    const name = acknowledgementSlotName(invitation.share.key);
    const slot = { kind: 'acknowledgement', name, recipient: channel.owner, offerId: channel.offerId } as const;
    this.#sentMs = openHome.clock.nowMs();
    await throttles.purchases(caller.signal, () => putSlot(openHome, pseudonymIndex, slot, message, 'companies'));
    this.#isOwed = false;
    return true;
  }

  #content(holdings: Holdings, terms: ReceivingTerms): Content {
    const { listing } = this.#subscription.record;
    const held = holdings.runs(this.#from);
    const from = held.at(-HELD_RUNS_MAX)?.[0] ?? this.#from;
    this.refusals.delete(0, Math.min(from, terms.firstRevisable));
    this.refusals.review(terms, listing.version);
    return {
      from,
      held: held.slice(-HELD_RUNS_MAX),
      refused: this.refusals.runs.map(({ first, count, value }) => ({ run: [first, count, value.revision], cause: value.cause })),
      takesRevisions: terms.takesRevisions,
      limits: this.#limits(),
    };
  }

  /** After a start, this also asks the nodes, because a restored home has sent later serials than it remembers. */
  async #lastSerial(caller: Caller): Promise<number> {
    const { record } = this.#subscription;
    const unknown = this.#sentMs === undefined ? this.listed.filter(({ tag }) => tag !== record.acknowledgement?.tag) : [];
    let serial = record.acknowledgement?.serial ?? 0;
    for (const slot of unknown.filter(({ bytes }) => bytes <= acknowledgement.bytesMax).slice(0, READ_MAX)) {
      const channel = await this.#keys.channelOf(slot.offerId, caller);
      const message = channel && (await this.#tryFetch(slot));
      const opened = channel && message && openEnvelope(nodeAead, channel, acknowledgement, message);
      serial = Math.max(serial, opened?.content.serial ?? 0);
    }
    return serial;
  }

  /** A failure is only logged. Otherwise one node could stop all acknowledgements, by listing one that it never hands out. */
  #tryFetch(slot: ListedSlot): Promise<Uint8Array | null> {
    const { openHome, host } = this.#member;
    return fetchSlot(openHome, this.#subscription.record.pseudonymIndex, slot, slot.bytes).catch((error: unknown) => {
      if (!isAppError(error)) throw error;
      host.log(`${error.code} ${error.text.what}`);
      return null;
    });
  }
}
