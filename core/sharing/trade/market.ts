/** The market of version 2 as workflows and services see it (contracts/interfaces/ITradeMarket.sol). Amounts in wei, times in Unix seconds. */

import type { Hex } from '../../base/bytes.ts';
import type { TimelineEntry } from '../timeline.ts';

/** States of an offer, in the contract's order. */
export const saleStates = ['none', 'open', 'sold', 'paid', 'at-fault', 'no-verdict', 'unsold'] as const;
export type SaleState = (typeof saleStates)[number];

/** How an offer can end. */
export const marketOutcomes = ['paid', 'at-fault', 'no-verdict', 'unsold'] as const satisfies readonly SaleState[];
export type MarketOutcome = (typeof marketOutcomes)[number];

export interface RequestTerms {
  readonly price: bigint;
  /** The last second for offers, and for buying one. */
  readonly deadline: bigint;
  /** 0: not exclusive. */
  readonly exclusiveUntil: bigint;
  /** Whether offers need every reading of their columns proved. */
  readonly everyReading: boolean;
}

export interface TradeRequest extends RequestTerms {
  /** Address of the market where it was published. */
  readonly market: Hex;
  readonly requestId: Hex;
  readonly buyer: Hex;
  /** h' */
  readonly requirementHash: bigint;
}

export interface TradeOffer {
  readonly market: Hex;
  readonly offerId: bigint;
  readonly state: SaleState;
  readonly owner: Hex;
  readonly buyer: Hex;
  /** The last second of the current state. For an ended offer, the time when it ended. */
  readonly dueAt: bigint;
  readonly requestId: Hex;
  readonly datasetId: Hex;
}

/** The data that an owner published with an offer. */
export interface OfferWords {
  readonly grantHash: Hex;
  /** The proved hash of the offered columns. */
  readonly answer: bigint;
  /** The columns, terms of use and extent as JSON. The reader must check the columns against `answer`. */
  readonly words: string;
}

/** The state of a dataset's offers, for enforcing exclusive sales. */
export interface DatasetUse {
  readonly running: number;
  readonly sold: boolean;
  readonly exclusiveUntil: bigint;
}

/** Reads of the final chain. Null means "not there". @throws AppError `CHAIN_UNREACHABLE` */
export interface TradeReader {
  request(requestId: Hex): Promise<TradeRequest | null>;
  /** The requirement as the buyer published it. It may be invalid, so the caller must check it against the hash. */
  requestWords(requestId: Hex): Promise<string>;
  /** Oldest first. */
  requestIds(filter?: { readonly buyer?: Hex }): Promise<Hex[]>;
  offer(offerId: bigint): Promise<TradeOffer | null>;
  /** Returns the latest version if the offer was made more than once. */
  offerWords(offerId: bigint): Promise<OfferWords>;
  /** Oldest first. */
  offerIds(filter: { readonly requestId?: Hex; readonly owner?: Hex }): Promise<bigint[]>;
  /** Offers that were bought and have not ended, oldest first. */
  soldOffers(): Promise<TradeOffer[]>;
  usageOf(datasetId: Hex): Promise<DatasetUse>;
  /** Whether every reading of the column with this summary is proved. */
  isProved(summary: bigint): Promise<boolean>;
  /** The running state of this prover's readings proofs. */
  readingsOf(prover: Hex, summary: bigint): Promise<bigint>;
  balanceOf(account: Hex): Promise<bigint>;
  /** The time of the newest final block. It does not advance while the chain is idle. */
  blockSeconds(): Promise<bigint>;
  /** Estimates the block time of a transaction sent now. Uses the newest block, or this machine's clock if the chain is idle. */
  timeSeconds(): Promise<bigint>;
  /** Every event that concerns the offer, its request or its dataset, in order. */
  timeline(offer: Pick<TradeOffer, 'offerId' | 'requestId' | 'datasetId'>): Promise<TimelineEntry[]>;
}

/** The amount that the owner locks until the offer ends. */
export function depositOf({ price }: Pick<RequestTerms, 'price'>): bigint {
  return price / 10n;
}

/** How long proxies keep the buyer's data after the owner was paid. */
export const KEPT_SECONDS = 30n * 24n * 3600n;

/** Whether the buyer of an offer gets key, fragments and openings. */
export function isServed({ state, dueAt }: Pick<TradeOffer, 'state' | 'dueAt'>, now: bigint): boolean {
  return state === 'sold' || (state === 'paid' && now <= dueAt + KEPT_SECONDS);
}
