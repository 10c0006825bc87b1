/**
 * Types for reading the market of version 1: requirements, offers and their history (paper section 8.5). `ethers-market.ts` implements
 * the reader.
 */
import type { Hex } from '../base/bytes.ts';
import type { ChainOffer } from '../sharing/chain-reader.ts';
import type { TimelineEntry } from '../sharing/timeline.ts';
import type { RequirementFields } from './requirement.ts';
import type { RequirementDocument } from './requirement-document.ts';

/** Conditions of trade. Amounts in wei, times in Unix seconds, windows in seconds. */
export interface MarketTerms {
  readonly price: bigint;
  readonly bond: bigint;
  readonly deadline: bigint;
  readonly grantWindow: bigint;
  readonly deliverWindow: bigint;
  readonly confirmWindow: bigint;
  readonly currency: Hex;
  readonly exclusiveUntil: bigint;
  readonly arbitersHash: Hex;
}

/** The steps outside a trade's normal flow, grouped by the side that takes them. */
export const tradeSteps = { owner: ['revoke', 'claim', 'expire', 'post'], consumer: ['refund', 'acknowledge', 'notDelivered'] } as const;
export type TradeStep = (typeof tradeSteps)['owner' | 'consumer'][number];

/** The side that takes a step. */
export function sideOfStep(step: TradeStep): 'owner' | 'consumer' {
  return tradeSteps.owner.some((own) => own === step) ? 'owner' : 'consumer';
}

/** A published requirement. */
export interface MarketRequirement {
  readonly requestId: Hex;
  readonly state: 'open' | 'closed';
  readonly publisher: Hex;
  /** Wei not locked for any offer. */
  readonly escrow: bigint;
  /** h' */
  readonly requirementHash: bigint;
  readonly fields: RequirementFields;
  /** The author's readable form. Null unless it encodes to exactly these fields. */
  readonly document: RequirementDocument | null;
  readonly terms: MarketTerms;
}

/** An offer with its deadline and amounts. */
export interface MarketOffer extends ChainOffer {
  readonly deadline: bigint;
  /** The last second for the next party to act. */
  readonly dueAt: bigint;
  readonly provedRows: bigint;
  readonly datasetRoot: bigint;
  readonly price: bigint;
  readonly ownerBond: bigint;
  readonly consumerBond: bigint;
}

/** A delivery that an owner or a proxy posted on the chain. */
export interface PostedDelivery {
  /** ctx, C1, C2, C4 as hashed into the header hash. */
  readonly header: Hex;
  /** grantCtx, t, n, proxies, K1, W, R as hashed into the grant hash. */
  readonly grant: Hex;
  readonly fragments: readonly Hex[];
}

/** Reads of the market at the final state of the chain. */
export interface MarketReader {
  requirement(requestId: Hex): Promise<MarketRequirement | null>;
  /** Ids of all requirements, oldest first. */
  requirementIds(filter?: { publisher?: Hex }): Promise<Hex[]>;
  marketOffer(offerId: bigint): Promise<MarketOffer | null>;
  /** Ids of offers, oldest first. */
  offerIds(filter: { requestId?: Hex; owner?: Hex }): Promise<bigint[]>;
  /** EIP-712 struct hash of a data record, which an acceptance names. */
  recordHash(datasetId: Hex): Promise<Hex>;
  /** The deliveries posted on the chain, oldest first. Any of them may be invalid. */
  postedDeliveries(offerId: bigint): Promise<PostedDelivery[]>;
  /** Wei that the account can withdraw from the market. */
  credit(account: Hex): Promise<bigint>;
  /** Wei of the account itself. */
  balance(account: Hex): Promise<bigint>;
  /** Estimates the block time of a transaction sent now. Uses the newest block, or this machine's clock if the chain is idle. */
  timeSeconds(): Promise<bigint>;
  /** Every event that concerns the offer, its requirement or its dataset, in order. */
  timeline(offer: ChainOffer): Promise<TimelineEntry[]>;
}
