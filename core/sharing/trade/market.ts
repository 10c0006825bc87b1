/** The market of version 2 as workflows and services see it (contracts/interfaces/ITradeMarket.sol). Amounts in wei, times in Unix seconds. */

import type { Hex } from '../../base/bytes.ts';
import type { TimelineEntry } from '../timeline.ts';

/** States of an offer, in the contract's order. */
export const saleStates = ['none', 'open', 'sold', 'paid', 'at-fault', 'no-verdict', 'unsold'] as const;
export type SaleState = (typeof saleStates)[number];

/** How an offer can end. */
export const marketOutcomes = ['paid', 'at-fault', 'no-verdict', 'unsold'] as const satisfies readonly SaleState[];
export type MarketOutcome = (typeof marketOutcomes)[number];

/** What a buyer asks besides the requirement. */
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
  /** Last second of the state; once it ended, the second of its end. */
  readonly dueAt: bigint;
  readonly requestId: Hex;
  readonly datasetId: Hex;
}

/** What an owner published with an offer. */
export interface OfferWords {
  readonly grantHash: Hex;
  /** Hash of the words. */
  readonly answer: bigint;
  /** The answer in words; the reader compares them with the hash. */
  readonly words: string;
}

/** What a dataset's offers mean for its next ones. */
export interface DatasetUse {
  readonly running: number;
  readonly sold: boolean;
  readonly exclusiveUntil: bigint;
}

/** Reads of the final chain. Null means "not there". @throws AppError `CHAIN_UNREACHABLE` */
export interface TradeReader {
  request(requestId: Hex): Promise<TradeRequest | null>;
  /** The requirement in its buyer's words, which may be none: whoever reads them compares them with the hash. */
  requestWords(requestId: Hex): Promise<string>;
  /** Oldest first. */
  requestIds(filter?: { readonly buyer?: Hex }): Promise<Hex[]>;
  offer(offerId: bigint): Promise<TradeOffer | null>;
  /** Of the latest time that it was offered. */
  offerWords(offerId: bigint): Promise<OfferWords>;
  /** Oldest first. */
  offerIds(filter: { readonly requestId?: Hex; readonly owner?: Hex }): Promise<bigint[]>;
  /** Offers that were bought and have not ended, oldest first. */
  soldOffers(): Promise<TradeOffer[]>;
  usageOf(datasetId: Hex): Promise<DatasetUse>;
  /** Whether every reading of the column with this summary was shown. */
  isProved(summary: bigint): Promise<boolean>;
  /** The running state of this prover's readings proofs. */
  readingsOf(prover: Hex, summary: bigint): Promise<bigint>;
  /** What the market holds for an account. */
  balanceOf(account: Hex): Promise<bigint>;
  /** The time of the newest final block. It stands still while nobody sends anything. */
  blockSeconds(): Promise<bigint>;
  /** Unix seconds by which a transaction sent now would be judged: the newest block's, or this machine's where the chain has been idle. */
  timeSeconds(): Promise<bigint>;
  /** Every event that concerns the offer, its request or its dataset, in order. */
  timeline(offer: Pick<TradeOffer, 'offerId' | 'requestId' | 'datasetId'>): Promise<TimelineEntry[]>;
}

/** What the owner puts in until the offer has ended. */
export function depositOf({ price }: Pick<RequestTerms, 'price'>): bigint {
  return price / 10n;
}

/** Proxies keep what a buyer needs for so long after the owner was paid. */
export const KEPT_SECONDS = 30n * 24n * 3600n;

/** Whether the buyer of an offer gets key, fragments and openings. */
export function isServed({ state, dueAt }: Pick<TradeOffer, 'state' | 'dueAt'>, now: bigint): boolean {
  return state === 'sold' || (state === 'paid' && now <= dueAt + KEPT_SECONDS);
}
