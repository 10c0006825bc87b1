/**
 * Types for reading the market contract of the legacy trade protocol (version 1): buyers' requests (*requirements*), offers and their
 * history (paper section 8.5). This contract says *consumer* for buyer, and *bond* for deposit. `ethers-market.ts` implements the reader.
 */
import type { Hex } from '../../base/bytes.ts';
import type { ChainOffer } from '../../platform/rules/chain/chain-reader.ts';
import type { TimelineEntry } from '../../platform/rules/chain/timeline.ts';
import type { RequirementFields } from './requirement.ts';
import type { RequirementDocument } from './requirement-document.ts';

/** The terms of a trade. Amounts are in wei, and times are in Unix seconds. Each `...Window` field is a time limit in seconds. */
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

/** A published requirement. */
export interface MarketRequirement {
  readonly requestId: Hex;
  readonly state: 'open' | 'closed';
  readonly publisher: Hex;
  /** The buyer's money that the market holds for this requirement, in wei. It excludes the amounts that are locked for offers. */
  readonly escrow: bigint;
  /** The hash of the requirement's fields (h' in the paper). */
  readonly requirementHash: bigint;
  readonly fields: RequirementFields;
  /** The readable form that the buyer published. Null if it does not match `fields` exactly. */
  readonly document: RequirementDocument | null;
  readonly terms: MarketTerms;
}

/** An offer with its deadline and amounts. */
export interface MarketOffer extends ChainOffer {
  readonly deadline: bigint;
  /** The deadline for the next step of the trade, in Unix seconds. */
  readonly dueAt: bigint;
  readonly provedRows: bigint;
  readonly datasetRoot: bigint;
  readonly price: bigint;
  readonly ownerBond: bigint;
  readonly consumerBond: bigint;
}

/** A delivery that an owner or a proxy posted on the chain. */
export interface PostedDelivery {
  /** The encoded context and header (ctx, C1, C2, C4). Hashing these bytes gives `headerHash`. */
  readonly header: Hex;
  /** The encoded context and grant (grantCtx, t, n, proxies, K1, W, R). Hashing these bytes gives `grantHash`. */
  readonly grant: Hex;
  readonly fragments: readonly Hex[];
}

/** Reads the market's state from finalized blocks. */
export interface MarketReader {
  requirement(requestId: Hex): Promise<MarketRequirement | null>;
  marketOffer(offerId: bigint): Promise<MarketOffer | null>;
  /** Returns the ids of the matching offers, oldest first. */
  offerIds(filter: { requestId?: Hex; owner?: Hex }): Promise<bigint[]>;
  /** Returns the EIP-712 struct hash of a data record. The buyer passes this hash to `accept`. */
  recordHash(datasetId: Hex): Promise<Hex>;
  /** Returns the deliveries posted on the chain, oldest first. Any of them may be invalid. */
  postedDeliveries(offerId: bigint): Promise<PostedDelivery[]>;
  /** Estimates the block time of a transaction sent now. Uses the newest block, or this machine's clock if the chain is idle. */
  timeSeconds(): Promise<bigint>;
  /** Returns every event that concerns the offer, its requirement or its dataset, in order. */
  timeline(offer: ChainOffer): Promise<TimelineEntry[]>;
}
