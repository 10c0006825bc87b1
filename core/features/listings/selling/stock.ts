/**
 * The interface through which the code that makes offers (responder.ts) asks what a listing has for sale. A feed implements `Stock`, and
 * supplies one item for each closed period, a finished time slice of readings. The listing of a dataset has just one item.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { Delivery } from '../../../platform/rules/market/delivery-claim.ts';
import type { Withheld } from '../../../platform/rules/market/withheld.ts';
import type { Listing } from '../rules/listing.ts';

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

export interface Stock {
  /** Returns up to `count` due periods that are closed, meet the conditions and are on sale, oldest first. A paused feed returns none. */
  next(wanted: Wanted): Promise<readonly StockItem[]> | readonly StockItem[];
}
