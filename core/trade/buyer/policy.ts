/**
 * The checks that a purchase needs in addition to those of the plain trade. `advanceBoughtWork` (purchases.ts) calls them, and
 * core/program/policies/buyer.ts chooses them. There is no default policy, because a forgotten check must not let a purchase pass.
 */

import type { Hex } from '../../base/bytes.ts';
import type { SizeBound } from '../../dataset/table/size-limit.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { TableKey } from '../../platform/tables/payload-file.ts';
import type { ExpectedTable } from '../../platform/tables/received-table.ts';
import type { BoughtWork } from '../rules/purchase-workflow.ts';
import type { OriginFacts } from './origin.ts';

/** A purchase, with the JSON descriptions of its request and its offer. After the payment, these are the stored ones. */
export interface Purchase {
  readonly work: BoughtWork;
  readonly requestDescription: string;
  readonly offerDescription: string;
  /** Whether the user has chosen to buy this very offer. */
  readonly isChosen: boolean;
}

/** What a policy adds to the key of bought data, to the check of its table, and to its stored origin. */
export interface Opening {
  readonly key: Omit<TableKey, 'key' | 'label'>;
  readonly expected: Omit<ExpectedTable, 'datasetId' | 'datasetRoot' | 'asked' | 'bound'>;
  readonly origin: Pick<OriginFacts, 'delivery'>;
}

/** An owner can replace an open offer, so the steps after the payment get the description that was sold. */
export interface BuyerPolicy {
  /** The size to which the buyer has agreed. After the payment, it applies only to free data. */
  readonly bound?: SizeBound | undefined;
  /** Runs before the data is downloaded or paid. Throws if the data is larger than the buyer has agreed to. */
  requireAgreedSize(fileBytes: bigint): void;
  /** Runs before the price is locked. Throws if the buyer must not pay for the offer. */
  requirePayable(): Promise<void>;
  /** Runs before the data is decrypted. Returns how to open the data of `owner`, or the reason to refuse it without a complaint. */
  open(soldDescription: string, owner: Hex): Promise<Opening | { readonly reason: string }>;
  /** Runs when the data is stored and matches its record on the chain. Returns the reason to refuse the data, or null. */
  checkAfterDelivery(soldDescription: string, origin: OriginFacts): Promise<string | null>;
}

/** Chooses the policy of a purchase. It must consult the home's own records, because the network's operator could forge the chain. */
export type ChooseBuyerPolicy = (openHome: LocalHome, purchase: Purchase) => Promise<BuyerPolicy>;
