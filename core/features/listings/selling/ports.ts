/**
 * What the owner's side of listings needs from the features that build on it. program/member/open-selling.ts supplies these ports.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { Delivery } from '../../../platform/rules/market/delivery-claim.ts';
import type { Withheld } from '../../../platform/rules/market/withheld.ts';
import type { StoredListing } from '../listing-records.ts';
import type { Listing } from '../rules/listing.ts';
import type { BookState } from './book.ts';
import type { Buyer } from './buyers.ts';

export interface ShareRef {
  readonly listingId: Hex;
  readonly shareId: Hex;
}

/** A share can send its periods through a channel, without a sale for each. Its partner then buys only the channel's key. */
export interface ListingChannels {
  readonly keys: KeyStock;
  /** Returns the periods that the partner has acknowledged. `get` returns undefined for any other period. */
  acknowledged(share: ShareRef): Promise<{ get(period: number): unknown }>;
  /** Returns the acknowledged periods that were not sold, by the id of their share. */
  deliveredWithoutSale(stored: StoredListing, book: BookState | undefined): Promise<Map<Hex, ReadonlySet<number>>>;
  /** Deletes the waiting messages of the listing's ended shares. A failure is only logged. */
  recallEnded(stored: StoredListing): Promise<void>;
}

export interface KeyStock {
  /** Switches an admitted buyer's share to a channel if that is due, and returns whether the share uses one. */
  reconcile(stored: StoredListing, buyer: Buyer): Promise<boolean>;
  /** Returns the key's dataset, unless the buyer's request has bought one. Throws if the request asks for periods instead. */
  dueItems(stored: StoredListing, buyer: Buyer): Promise<StockItem[]>;
  /** Deletes the datasets of old keys. */
  deleteExpired(listings: readonly StoredListing[]): Promise<void>;
}

export interface StockItem {
  /**
   * The dataset to offer. The offer's job records it on the chain if needed.
   * Its columns are matched to the listing's conditions by their titles.
   */
  readonly datasetId: Hex;
  /** Describes the feed's period that the dataset holds. Null for the listing of a dataset, and for a channel's key. */
  readonly delivery: Delivery | null;
  /** The periods before this one that failed a quality test. */
  readonly withheld?: Withheld;
}

/** Describes which periods one subscriber should be offered next. */
export interface Wanted {
  /** The version of the listing that the subscriber has accepted. Each item's `delivery` must fit it. */
  readonly listing: Listing;
  /** The first and last period of the subscription. */
  readonly first: number;
  readonly last: number;
  /** The periods that the subscriber has bought. Periods are only ever added to this object, never removed. */
  readonly bought: { has(period: number): boolean };
  /** Returns false for a period that the subscriber has bought, or for which it has an open offer. */
  readonly isDue: (period: number) => boolean;
  readonly count: number;
}

/** What a listing has for sale. A feed supplies one item for each closed period, and the listing of a dataset has just one. */
export interface Stock {
  /** Returns up to `count` due periods that are closed, meet the conditions and are on sale, oldest first. A paused feed returns none. */
  next(wanted: Wanted): Promise<readonly StockItem[]> | readonly StockItem[];
}
