/** What a listing has for sale. A feed supplies its closed periods, and the listing of a dataset has one item. */
import type { Hex } from '../../../../base/bytes.ts';
import type { Delivery } from '../../../../sharing/listings/delivery.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';

export interface StockItem {
  /** The offer's job records the dataset if needed. The conditions find its columns by their titles. */
  readonly datasetId: Hex;
  /** Null for the listing of a dataset. */
  readonly delivery: Delivery | null;
}

export interface Wanted {
  /** The version that the subscriber has accepted. `delivery` must fit it. */
  readonly listing: Listing;
  /** The first and last period of the subscription. */
  readonly first: number;
  readonly last: number;
  /** The periods that the subscriber has bought. The same object never loses one. */
  readonly bought: { has(period: number): boolean };
  /** False for a period that the subscriber has bought, or has on offer. */
  readonly isDue: (period: number) => boolean;
  readonly count: number;
  /** Whether the subscriber takes periods that lack the last columns of its version. */
  readonly narrower?: true | undefined;
}

export interface Stock {
  /** Returns up to `count` due periods that are closed, meet the conditions and are on sale, oldest first. A paused feed returns none. */
  next(wanted: Wanted): Promise<readonly StockItem[]> | readonly StockItem[];
}
