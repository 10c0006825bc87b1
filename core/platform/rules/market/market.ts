/**
 * The market is the smart contract in which buyers publish requests for data, owners answer with offers, and the money is held until a sale
 * ends (contracts/interfaces/ITradeMarket.sol). This file has the types of the contract's version 2, and the interface for reading it.
 * Amounts are in wei, and times are in Unix seconds.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { TimelineEntry } from '../chain/timeline.ts';

/** States of an offer, in the contract's order. */
export const saleStates = ['none', 'open', 'sold', 'paid', 'at-fault', 'no-verdict', 'unsold'] as const;
export type SaleState = (typeof saleStates)[number];

/** The states in which an offer has ended. */
export const marketOutcomes = ['paid', 'at-fault', 'no-verdict', 'unsold'] as const satisfies readonly SaleState[];
export type MarketOutcome = (typeof marketOutcomes)[number];

export interface RequestTerms {
  readonly price: bigint;
  /** The last second in which an offer can be made or bought. */
  readonly deadline: bigint;
  /** After an exclusive sale, nobody else can buy the data until this time. The value is 0 if the request is not exclusive. */
  readonly exclusiveUntil: bigint;
  /** Whether the owner must prove every reading in the offered columns. */
  readonly everyReading: boolean;
}

export interface TradeRequest extends RequestTerms {
  /** The address of the market on which the request was published. */
  readonly market: Hex;
  readonly requestId: Hex;
  readonly buyer: Hex;
  /** The hash of the request's conditions (h' in the paper). */
  readonly requirementHash: bigint;
}

export interface TradeOffer {
  readonly market: Hex;
  readonly offerId: bigint;
  readonly state: SaleState;
  readonly owner: Hex;
  readonly buyer: Hex;
  /** The deadline of the offer's current state. If the offer has ended, `dueAt` is the time at which it ended. */
  readonly dueAt: bigint;
  readonly requestId: Hex;
  readonly datasetId: Hex;
}

export interface PublishedOfferData {
  readonly grantHash: Hex;
  /** The hash of the positions and descriptions of the offered columns. This hash is a public input of the offer's proof. */
  readonly answer: bigint;
  /** The columns, terms of use and extent (row count and period) as JSON. The caller must check the columns against `answer`. */
  readonly words: string;
}

/** A summary of a dataset's offers, which the market uses to enforce exclusive sales. `running` counts the offers that have not ended. */
export interface DatasetUse {
  readonly running: number;
  readonly sold: boolean;
  readonly exclusiveUntil: bigint;
}

/** Reads a market at the newest final block. A method returns null if the item does not exist. @throws AppError `CHAIN_UNREACHABLE` */
export interface TradeReader {
  request(requestId: Hex): Promise<TradeRequest | null>;
  /** Returns the request's conditions as the JSON that the buyer published. The caller must check it against `requirementHash`. */
  requestDescription(requestId: Hex): Promise<string>;
  offer(offerId: bigint): Promise<TradeOffer | null>;
  /** Returns the data published with an offer. If the offer was made more than once, returns the latest version. */
  publishedOffer(offerId: bigint): Promise<PublishedOfferData>;
  /** Returns the ids of the matching offers, oldest first. */
  offerIds(filter: { readonly requestId?: Hex; readonly owner?: Hex; readonly datasetId?: Hex }): Promise<bigint[]>;
  /** Returns the offers that were bought and have not ended, oldest first. */
  soldOffers(): Promise<TradeOffer[]>;
  usageOf(datasetId: Hex): Promise<DatasetUse>;
  /** Returns whether every reading of a column is proved. `summary` is the hash that identifies the column. */
  isProved(summary: bigint): Promise<boolean>;
  /**
   * Returns the hash from which `prover` must continue proving a column's readings.
   * The readings need a series of proofs. Each proof ends with a hash of its state, and the next proof must start from that hash.
   */
  readingsOf(prover: Hex, summary: bigint): Promise<bigint>;
  /** Returns whether the record at `address` holds a quality test as proved. `subject` is the hash of the column's summary and the test. */
  isTestProved(address: Hex, subject: bigint): Promise<boolean>;
  /** Returns the hash from which `prover` must continue proving a quality test, as {@link readingsOf} does for readings. */
  testStateOf(address: Hex, prover: Hex, subject: bigint): Promise<bigint>;
  balanceOf(account: Hex): Promise<bigint>;
  /** Returns the time of the newest final block. This time does not advance while the chain is idle. */
  blockSeconds(): Promise<bigint>;
  /** Estimates the block time of a transaction sent now. Uses the newest block, or this machine's clock if the chain is idle. */
  timeSeconds(): Promise<bigint>;
  /** Returns every event that concerns the offer, its request or its dataset, in order. */
  timeline(offer: Pick<TradeOffer, 'offerId' | 'requestId' | 'datasetId'>): Promise<TimelineEntry[]>;
}

/** Returns the owner's deposit. The market holds this amount until the offer ends. */
export function depositOf({ price }: Pick<RequestTerms, 'price'>): bigint {
  return price / 10n;
}

/** How long the buyer can still fetch the data from the storage nodes after the owner was paid. */
export const KEPT_SECONDS = 30n * 24n * 3600n;

/** Returns whether the key service (PKG) and the storage nodes may currently help the buyer to decrypt the offer's data. */
export function isServed({ state, dueAt }: Pick<TradeOffer, 'state' | 'dueAt'>, now: bigint): boolean {
  return state === 'sold' || (state === 'paid' && now <= dueAt + KEPT_SECONDS);
}
