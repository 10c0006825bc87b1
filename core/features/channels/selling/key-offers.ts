/**
 * The customer's side of key trades (docs/spec/channels.md). A maker's request can ask for the key of a machine's channel instead of
 * its periods. This file decides which shares use a channel, and makes and deletes the datasets of their keys. responder.ts offers them.
 */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { otherDatasetDocuments } from '../../../platform/member/home/period-names.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { listingIdOf } from '../../../platform/rules/seals/derived.ts';
import { newDataset } from '../../../trade/datasets/tables.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { addFeedDataset, deletePeriodDataset } from '../../feeds/selling/closed-periods.ts';
import type { SuppliedMachines } from '../../feeds/selling/ports.ts';
import { hasChannel, newestListing, type StoredListing } from '../../listings/listing-records.ts';
import { buildKeyTable, isKeySalt, type KeyRequest, keySalt } from '../../listings/rules/seals/key-trade.ts';
import type { Buyer } from '../../listings/selling/buyers.ts';
import { saltOf, storeChannel } from '../../listings/selling/own-listings.ts';
import type { KeyStock, StockItem } from '../../listings/selling/ports.ts';
import { fitsChannel } from '../channel-feeds.ts';
import { recordsAsked } from '../operations/messages.ts';
import { channelKeyOf } from '../rules/channel.ts';

/** A key's request lasts at most 30 days, and the storage nodes serve its sale for 30 more. */
const KEEP_MS = 90 * DAY_MS;

export const asksForKey = ({ asks }: Buyer): boolean => asks?.request.order.channel !== undefined && fitsChannel(asks.listing);

export class KeyOffers implements KeyStock {
  readonly #member: MemberContext;
  readonly #suppliedMachines: SuppliedMachines;
  /**
   * The datasets that were made since the program started, by request and partner key.
   * An earlier one is not used again, because a restored home does not know how far it was published.
   */
  readonly #datasets = new Map<string, Hex>();
  #cleanedAtMs = 0;

  constructor(member: MemberContext, suppliedMachines: SuppliedMachines) {
    this.#member = member;
    this.#suppliedMachines = suppliedMachines;
  }

  async reconcile(stored: StoredListing, buyer: Buyer): Promise<boolean> {
    const { openHome, changed } = this.#member;
    const listing = newestListing(stored);
    const { listingId } = listing;
    const shareId = buyer.claimed?.share.shareId;
    if (shareId === undefined) return false;
    if (hasChannel(stored, shareId)) return true;
    // Every machine begins with a channel, so even a first request for periods, which may be forged, needs the customer's consent.
    const isDue = stored.channels?.[shareId] === undefined ? fitsChannel(listing) : asksForKey(buyer);
    if (!isDue || !(await this.#isSupplied(listingId, shareId))) return false;
    await storeChannel(openHome, listingId, shareId, 'on');
    changed('shares');
    return true;
  }

  /** @throws AppError `SHARE_NEEDS_CONSENT` if the buyer's request asks for periods instead of the key */
  async dueItems(stored: StoredListing, buyer: Buyer): Promise<StockItem[]> {
    const { asks, claimed, account } = buyer;
    if (asks === undefined || claimed?.partnerKey === undefined) return [];
    if (!asksForKey(buyer))
      throw new AppError('SHARE_NEEDS_CONSENT', {
        what: recordsAsked,
        consequence: 'The periods wait on this computer.',
        remedy: 'Decide on the page of the fleet, or run: vouchsafe fleet supplied allow-records FLEET',
      });
    const { requestId, atSeconds } = asks.request;
    if (account.bought.has(requestId)) return [];
    const request = { listingId: asks.listing.listingId, shareId: claimed.share.shareId, requestId, partnerKey: claimed.partnerKey };
    const name = Object.values(request).join();
    const datasetId = this.#datasets.get(name) ?? (await this.#addDataset(stored, request, atSeconds));
    this.#datasets.set(name, datasetId);
    return [{ datasetId, delivery: null }];
  }

  /** Deletes the datasets of old keys. It searches for them at most once a day. */
  async deleteExpired(listings: readonly StoredListing[]): Promise<void> {
    const { openHome } = this.#member;
    const nowMs = openHome.clock.nowMs();
    if (Math.abs(nowMs - this.#cleanedAtMs) < DAY_MS || !listings.map(newestListing).some(fitsChannel)) return;
    this.#cleanedAtMs = nowMs;
    // The chain's time protects a key that is still on offer from a clock that has jumped ahead.
    const expiredMs = Math.min(nowMs, 1000 * (openHome.index.status().blockSeconds ?? 0)) - KEEP_MS;
    const datasets = await openHome.records(datasetDocument, await otherDatasetDocuments(openHome.documents));
    for (const { datasetId, owner, salt, sealed, createdAtMs } of datasets)
      if (sealed && createdAtMs < expiredMs && isKeySalt(listingIdOf(owner, sealed.listingSalt), salt))
        await deletePeriodDataset(this.#member, datasetId);
  }

  /** Only the share of an invited machine gets a channel, so a further partner of the same feed cannot ask for one. */
  async #isSupplied(listingId: Hex, shareId: Hex): Promise<boolean> {
    const machines = await this.#suppliedMachines(this.#member.openHome);
    return machines.some((machine) => machine.listingId === listingId && machine.shareId === shareId);
  }

  async #addDataset(stored: StoredListing, request: KeyRequest, atSeconds: number): Promise<Hex> {
    const { openHome } = this.#member;
    const { random, keysOf } = openHome;
    const key = channelKeyOf(keysOf(stored.pseudonymIndex).account, request);
    const table = await buildKeyTable(random, request, atSeconds, key);
    const work = newDataset(openHome, stored.pseudonymIndex, newestListing(stored).title, keySalt(request, random));
    return addFeedDataset(openHome, { ...work, sealed: { listingSalt: saltOf(stored), period: null } }, table);
  }
}
