/**
 * What the owner's side of listings needs from the features that build on it. program/member/open-selling.ts supplies these ports.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { StoredListing } from '../listing-records.ts';
import type { BookState } from './book.ts';
import type { Buyer } from './buyers.ts';
import type { StockItem } from './stock.ts';

/** Names one share of a listing. */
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
  reconcile(stored: StoredListing, book: BookState, buyer: Buyer): Promise<boolean>;
  /** Returns the key's dataset, unless the buyer's request has bought one. Throws if the request asks for periods instead. */
  dueItems(stored: StoredListing, buyer: Buyer): Promise<StockItem[]>;
  /** Deletes the datasets of old keys. */
  deleteExpired(listings: readonly StoredListing[]): Promise<void>;
}
