/**
 * The owner's policy holds every decision that a feature adds to the owner's side of a trade. The trade takes the policy as a required
 * argument, and core/program/policies/owner.ts chooses the rules from each stored record. This file also has the plain rules, those of the
 * paper's trade. They refuse a record that belongs to a feature, so a wrong choice stops the work instead of skipping a guard.
 */

import type { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import { tradeTools } from '../../platform/member/home/trade-tools.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { Delivery } from '../../platform/rules/market/delivery-claim.ts';
import type { TradeRequest } from '../../platform/rules/market/market.ts';
import { statedOutliers } from '../../platform/rules/market/stated-outliers.ts';
import type { TradeTools } from '../../platform/rules/market/tools.ts';
import type { Withheld } from '../../platform/rules/market/withheld.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { columnMappingOf } from '../../proofs/conditions/column-mapping.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import { testsHash } from '../../proofs/quality/promise.ts';
import { requireDataset } from '../datasets/datasets.ts';
import { lineageOf } from '../datasets/lineage.ts';
import { termsOfDataset } from '../datasets/terms-of-use.ts';
import type { PendingVersion } from '../datasets/versions.ts';
import { claimOf } from '../market/previews/previews.ts';
import { type DatasetWork, isReadableByOperator, requirePlainDataset } from '../rules/datasets/dataset-record.ts';
import { describedOffer, roundingOf, SEAL_BYTES, statedPrice } from '../rules/offer-description.ts';
import type { SaleKind, SaleWork } from '../rules/sale-record.ts';

export interface OwnerPolicy {
  ofSale(sale: SaleKind): Promise<SalePolicy>;
  /** Returns the reason why a stored draft must be withdrawn, or null. It is called whenever the draft's job starts. */
  refusalOfDraft(openHome: TradingHome, sale: SaleWork): Promise<AppError | null>;
  /** Stops the automatic offers of readings that the next version corrects. Returns the ids of the offers to take back. */
  suspendCorrected(member: MemberContext, version: PendingVersion): Promise<string[]>;
  readonly deletion: DeletionPolicy;
  /** Omits the requests that only one chosen owner can answer, because other owners would lock a deposit in vain. */
  openToAll<Request extends { readonly words: string }>(requests: readonly Request[]): Promise<Request[]>;
}

declare module '../../platform/member/work/member-context.ts' {
  interface MemberContext {
    readonly ownerPolicy: OwnerPolicy;
  }
}

export interface SalePolicy {
  /** Whether the owner needs a confirmed name if the request demands one. */
  readonly checksName: boolean;
  /** Whether the offer is checked against the exclusive trades of datasets with the same readings. */
  readonly checksOverlaps: boolean;
  /** The id under which the home notes the offer's buyer. The default is the dataset's. */
  readonly notedUnder?: Hex | undefined;
  /** Throws unless the dataset may be offered for the request. It is called before the draft, and again before each proof. */
  requireMayOffer(dataset: DatasetWork, request: TradeRequest & { readonly words: string }): void;
  /** Returns the offer's public JSON description, or null if it is too long for the market. */
  describe(openHome: TradingHome, offer: DraftedOffer, options: TransferOptions): Promise<string | null>;
  /** Throws if the offer must not be sent any more. It is called just before the transaction. */
  requireMaySend(openHome: TradingHome, work: SaleWork): Promise<void>;
  /** Returns the tools that send the offer to the request's market. */
  toolsFor(openHome: TradingHome, request: TradeRequest, watch: Watch): TradeTools;
}

export interface DraftedOffer {
  readonly work: SaleWork;
  readonly request: TradeRequest & { readonly words: string };
  readonly requirement: Requirement;
  /** All columns of the dataset. */
  readonly columns: readonly Column[];
}

/** Ends what features have built on a dataset that the user deletes, such as a sale at a fixed price. Every method is safe to repeat. */
export interface DeletionPolicy {
  /** Removes cached copies of the dataset's readings, before the deletion is stored. */
  dropCaches(openHome: TradingHome, dataset: DatasetWork): Promise<void>;
  /** Stops making offers of the dataset, before its files are removed. Works offline. */
  endLocally(member: Pick<MemberContext, 'openHome' | 'changed'>, datasetId: Hex): Promise<void>;
  /** Whether {@link endAtNodes} is needed although the dataset was never recorded. */
  wasOnSale(openHome: TradingHome, datasetId: Hex): Promise<boolean>;
  /** Tells the storage nodes that the dataset is not on sale any more. @throws AppError `STORAGE_NODES_TOO_FEW` */
  endAtNodes(openHome: TradingHome, datasetId: Hex): Promise<void>;
}

/** Returns the rules for an offer that the owner makes by hand. Throws if a feature has made the offer. */
export function plainSale({ listed }: SaleKind): SalePolicy {
  assert(listed === undefined, 'an offer that a feature has made needs the policy of that feature');
  return {
    checksName: true,
    checksOverlaps: true,
    requireMayOffer: requirePlainDataset,
    async describe(openHome, offer, options) {
      const terms = await termsOfDataset(openHome, offer.work.datasetId);
      return describeOffer(openHome, offer, { terms, tests: testsHash(offer.requirement, offer.request.words) }, options);
    },
    requireMaySend: async () => undefined,
    toolsFor: (openHome, request, watch) => tradeTools(openHome, watch, request.market),
  };
}

/** Returns the description of an offer without its seal, or null if it is too long for the market. */
export async function describeOffer(
  openHome: TradingHome,
  { work: { datasetId, positions, preview }, request, columns }: DraftedOffer,
  { terms, tests, delivery, withheld }: { terms: Hex | null; tests?: Hex | null; delivery?: Delivery; withheld?: Withheld },
  options: TransferOptions,
): Promise<string | null> {
  const stated = {
    ...statedPrice(request),
    terms,
    ...(tests && { tests }),
    extent: await (await openHome.tables).extent(datasetId, options),
    rounding: roundingOf(columns),
    outliers: statedOutliers((await lineageOf(openHome, datasetId)).outliers, positions),
    ...(preview && { preview: await claimOf(openHome, datasetId, preview, options.signal) }),
    ...(delivery && { delivery }),
    ...(withheld && { withheld }),
  };
  const reservedBytes = isReadableByOperator(await requireDataset(openHome, datasetId)) ? 0 : SEAL_BYTES;
  return describedOffer(columnMappingOf(columns, positions), stated, reservedBytes);
}
