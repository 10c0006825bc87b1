/**
 * The chain index is a local database of the requests, offers, payments and events on the chain, which a program queries instead of
 * scanning blocks. This file declares its rows, filters and status.
 * `core/platform/chain/index` implements the index (docs/spec/verified-reads.md#the-index-of-the-chain).
 */
import type { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { PublishedOfferData, SaleState, TradeOffer, TradeRequest } from '../market/market.ts';
import type { TimelineEntry } from './timeline.ts';

/** A payment at the end of a trade. It is either the price, or a deposit that the owner lost. */
export interface TradePayment {
  readonly kind: 'price' | 'deposit';
  readonly from: Hex;
  readonly to: Hex;
  readonly wei: bigint;
  readonly atSeconds: number;
  /** If set, this entry represents that many payments on one day, each of the amount `wei`. */
  readonly count?: number;
}

export interface IndexedEvent extends TimelineEntry {
  /** The time of the event's block, in Unix seconds. */
  readonly atSeconds: number;
}

/** A buyer's request on the current market contract (protocol version 2), with the block and time of its publication. */
export interface IndexedRequest extends TradeRequest, Pick<IndexedEvent, 'blockNumber' | 'atSeconds'> {
  /**
   * The request's description and conditions, as the JSON text that the buyer published.
   * The caller must check it against `requirementHash`.
   */
  readonly words: string;
}

/** An offer of version 2, with the block and time at which it was last made. */
export interface IndexedOffer extends TradeOffer, PublishedOfferData, Pick<IndexedEvent, 'blockNumber' | 'atSeconds'> {
  readonly price: bigint;
}

export interface IndexedPayment extends TradePayment, Pick<TradeOffer, 'offerId' | 'requestId' | 'datasetId'> {
  readonly version: 1 | 2;
}

/** In all filters, an absent field matches everything, and an empty list matches nothing. */
export interface RequestFilter {
  /** Matches the requests whose deadline has not passed at this time. */
  readonly openAt?: bigint | undefined;
  readonly buyers?: readonly Hex[] | undefined;
  readonly markets?: readonly Hex[] | undefined;
}

export interface OfferFilter {
  readonly owners?: readonly Hex[] | undefined;
  readonly buyers?: readonly Hex[] | undefined;
  /** Matches the offers in which one of these accounts is the owner or the buyer. */
  readonly parties?: readonly Hex[] | undefined;
  readonly requestId?: Hex | undefined;
  readonly datasetId?: Hex | undefined;
  /** Matches the offers for exclusive requests. */
  readonly isExclusive?: true | undefined;
  /** Whether the offer delivers one period, such as an hour, of a feed (a machine's running readings). */
  readonly isDelivery?: boolean | undefined;
  readonly states?: readonly SaleState[] | undefined;
  readonly markets?: readonly Hex[] | undefined;
}

export interface PaymentFilter {
  readonly from?: readonly Hex[] | undefined;
  readonly to?: readonly Hex[] | undefined;
  readonly kind?: TradePayment['kind'] | undefined;
  readonly sinceSeconds?: number | undefined;
  readonly beforeSeconds?: number | undefined;
}

export interface EventFilter {
  /**
   * Matches the events that concern one of these accounts, requests, datasets or offers. An offer's events also concern its request, its
   * dataset and both parties. A request's publication also concerns the owners who answered it, and a dataset's record also concerns the
   * buyers to whom the dataset was offered.
   */
  readonly about: readonly (Hex | bigint)[];
  readonly names?: readonly string[] | undefined;
  readonly except?: readonly string[] | undefined;
}

export interface IndexPage {
  readonly offset?: number | undefined;
  readonly limit?: number | undefined;
}

/** One page of the matching items, newest first, and the number of all matching items. */
export interface Found<Item> {
  readonly items: Item[];
  readonly total: number;
}

/** The items that newly indexed blocks have affected. The sets cover protocol versions 1 and 2. */
export interface ChainChanges {
  readonly block: number;
  /** True after the index was built, or after the chain has lost blocks. Anything may have changed, and the other fields are empty. */
  readonly everything: boolean;
  /**
   * Whether the authorities, the services of the companies that run the network, have acted, for example by approving a new network file.
   */
  readonly authorities: boolean;
  readonly requests: ReadonlySet<Hex>;
  readonly offers: ReadonlySet<bigint>;
  /** The ids in `offers`, grouped by their request. */
  readonly offersByRequest: ReadonlyMap<Hex, readonly bigint[]>;
  readonly accounts: ReadonlySet<Hex>;
  readonly events: readonly IndexedEvent[];
}

export interface IndexStatus {
  /** The number and time of the newest block in the index. */
  readonly block: number | null;
  readonly blockSeconds: number | null;
  /** When the index last matched the chain, in Unix milliseconds. Null while the index is being built. */
  readonly checkedAtMs: number | null;
  /**
   * Whether the index is up to date. False before the first catch-up with the chain, after a failed catch-up, and while a reader that has
   * stopped waiting for a catch-up uses the index.
   */
  readonly isCurrent: boolean;
  /** Why the last catch-up failed. */
  readonly trouble: 'busy' | 'offline' | null;
  /** The error of the failed catch-up. It is reset to null once a later catch-up has read blocks. */
  readonly failure: AppError | null;
  /** When this process last read the chain with success. Unlike `checkedAtMs`, it does not outlast a restart. */
  readonly answeredAtMs: number | null;
  /** The progress in blocks, while a catch-up takes more than one batch. */
  readonly reading: { readonly done: number; readonly total: number } | null;
}
