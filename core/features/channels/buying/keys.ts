/**
 * The maker's keys for one machine's channel (docs/spec/channels.md). This class decides whether the subscription's requests ask for a
 * key, and reads each key from its purchase. The subscription itself publishes and buys.
 */

import { createQueue } from '../../../base/task-queue.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { hasReceived } from '../../../platform/tables/received-files.ts';
import { fetchPaid } from '../../listings/orders/automatic-purchase.ts';
import { isReceivedFor } from '../../listings/purchases/sealed-purchase.ts';
import { KEY_COLUMN, openKeyCell } from '../../listings/rules/seals/key-trade.ts';
import { partnerKeyOf } from '../../listings/rules/share-rules.ts';
import type { SubscriptionRecord } from '../../subscriptions/record.ts';
import type { SubscriptionSnapshot } from '../../subscriptions/rules/buyer-rules.ts';
import type { FeedOffer } from '../../subscriptions/rules/feed-books.ts';
import { hasKeyTradeFailed, isKeyRetryDue, keyTradesOf, newestBoughtKey, newestRequest } from '../../subscriptions/rules/key-rules.ts';
import { fitsChannel } from '../channel-feeds.ts';
import type { Channel } from '../rules/channel.ts';

interface KeyedSubscription {
  readonly record: SubscriptionRecord;
  snapshot(): Promise<SubscriptionSnapshot>;
}

export class ChannelKeys {
  readonly #member: MemberContext;
  readonly #subscription: KeyedSubscription;
  /** The keys that were read, by offer id. Null for a paid offer that has given no usable key. */
  readonly #channels = new Map<string, Channel | null>();
  readonly #unusable = { has: (offerId: string) => this.#channels.get(offerId) === null };
  readonly #reading = createQueue();
  #snapshot: SubscriptionSnapshot | undefined;
  /** Whether this program's last request has asked for a key. */
  #lastAsked: boolean | undefined;

  constructor(member: MemberContext, subscription: KeyedSubscription) {
    this.#member = member;
    this.#subscription = subscription;
  }

  /** Whether a key is paid. */
  get isUsed(): boolean {
    return this.#paid.length > 0;
  }

  /** Whether new periods are expected through the channel: a key is paid, and the newest request does not ask for sales instead. */
  get isActive(): boolean {
    return this.isUsed && this.#snapshot !== undefined && newestRequest(this.#snapshot)?.channel !== undefined;
  }

  /** Whether the newest request's key trade has given no usable key. */
  get hasFailed(): boolean {
    return this.#snapshot !== undefined && hasKeyTradeFailed(this.#snapshot, this.#unusable);
  }

  /** Whether the next request asks for a key. */
  get isWanted(): boolean {
    const { fleet, listing } = this.#subscription.record;
    return fleet?.customer !== undefined && !fleet.recordsPeriods && fitsChannel(listing);
  }

  /** Whether the offer is one of this subscription's key trades. */
  has(offerId: string): boolean {
    return this.#snapshot?.books.keyTrades.get(offerId)?.subscriptionId === this.#subscription.record.subscriptionId;
  }

  /** Takes over the subscription's latest snapshot, and returns whether a new request is needed for the channel's sake. */
  update(snapshot: SubscriptionSnapshot): boolean {
    this.#snapshot = snapshot;
    const isAsking = newestRequest(snapshot)?.channel !== undefined;
    // A program switches only once, because two copies of a home with different settings would otherwise publish without end.
    return isAsking === this.isWanted ? isKeyRetryDue(snapshot, this.#unusable) : this.#lastAsked !== this.isWanted;
  }

  notePublished(asksForKey: boolean): void {
    this.#lastAsked = asksForKey;
  }

  /** Reads the newest request's key once it is paid, so a failed key trade is noticed even while no message arrives. */
  async checkNewest(caller: Caller): Promise<void> {
    const bought = this.#snapshot && newestBoughtKey(this.#snapshot);
    if (bought?.state === 'paid') await this.channelOf(bought.offerId, caller);
  }

  /**
   * Returns the key of a paid offer, and fetches it first if the home lacks it. Returns null if the offer has given no usable key.
   * @throws AppError if the chain or the storage nodes do not answer
   */
  async channelOf(offerId: string, caller: Caller): Promise<Channel | null> {
    if (!this.#channels.has(offerId))
      await this.#reading(async () => {
        const snapshot = await this.#subscription.snapshot();
        const offer = this.#paid.find((each) => each.offerId === offerId);
        if (offer !== undefined && !this.#channels.has(offerId)) this.#channels.set(offerId, await this.#read(offer, snapshot, caller));
      });
    return this.#channels.get(offerId) ?? null;
  }

  async newest(caller: Caller): Promise<Channel | null> {
    if (this.#snapshot === undefined) await this.#subscription.snapshot();
    for (const { offerId } of this.#paid.reverse()) {
      const channel = await this.channelOf(offerId, caller);
      if (channel !== null) return channel;
    }
    return null;
  }

  get #paid(): FeedOffer[] {
    return this.#snapshot === undefined ? [] : keyTradesOf(this.#snapshot).filter(({ state }) => state === 'paid');
  }

  async #read({ offerId, requestId }: FeedOffer, { subscribed, books }: SubscriptionSnapshot, caller: Caller): Promise<Channel | null> {
    const { openHome } = this.#member;
    const { listingId, owner } = subscribed;
    const shareId = books.requests.get(requestId)?.channel?.shareId;
    await fetchPaid(this.#member, offerId, caller);
    const isSigned = hasReceived(openHome, offerId) && (await isReceivedFor(openHome, offerId, { listingId, period: null }));
    if (shareId === undefined || !isSigned) return null;

    const { account } = openHome.keysOf(this.#subscription.record.pseudonymIndex);
    const cell = await (await openHome.tables).firstReceivedText(offerId, KEY_COLUMN);
    const key = await openKeyCell(partnerKeyOf(account, listingId), { listingId, shareId, requestId }, cell);
    return key && { listingId, shareId, owner, buyer: account.address, offerId, key };
  }
}
