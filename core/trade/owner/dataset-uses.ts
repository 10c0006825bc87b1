/**
 * Finds out how an owner's earlier offers affect the requests that a dataset matches. The request may already be answered, or a new offer
 * may conflict with an earlier one because either of them is exclusive (for one buyer only). Datasets with readings in common count as one
 * dataset. Offering a part, which is an excerpt of a dataset, counts as offering its source. A footprint describes which readings a dataset
 * holds: their origin, columns and time range.
 */

import type { Hex } from '../../base/bytes.ts';
import { memoized, revisionsOf } from '../../platform/member/home/memo.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { whileOnline } from '../../platform/member/work/member-context.ts';
import type { DatasetUse } from '../../platform/rules/market/market.ts';
import { jointUse } from '../../platform/rules/market/markets.ts';
import { type AskedPeriod, askedPeriod } from '../../proofs/conditions/asked-period.ts';
import { copiedDatasets } from '../datasets/copy-records.ts';
import { datasets } from '../datasets/datasets.ts';
import { lineages } from '../datasets/lineage.ts';
import { overlapFinder } from '../datasets/overlaps.ts';
import type { KnownRequest } from '../market/requests/published-requests.ts';
import { type MatchView, matchingVerdicts } from '../operations/requests.ts';
import type { Lineage } from '../rules/datasets/dataset-record.ts';
import { exclusiveConflict } from '../rules/exclusivity.ts';
import type { Footprint } from '../rules/overlap.ts';
import type { SaleWork } from '../rules/sale-record.ts';
import type { DatasetMatch } from './matcher.ts';
import { sales } from './offers.ts';

export interface DatasetUses {
  /** Returns whether the user has an offer for the request, of any dataset or of this one. An offer that ended unsold does not count. */
  hasOffer(requestId: Hex, datasetId?: Hex): boolean;
  /**
   * Returns the verdict of `match`, unless an earlier offer conflicts at the time `now`.
   * The verdict is `answered` if the dataset is already offered or sold for the request.
   * The same holds if the dataset lacks a unit, and another import of the same file was offered instead.
   */
  verdictOf(known: KnownRequest, datasetId: Hex, match: DatasetMatch, now: bigint): Pick<MatchView, 'verdict' | 'onlyAsPart'>;
}

const uses = memoized<DatasetUses>();

/** Loads the user's earlier offers. The result is cached until the offers or datasets change. Works offline. */
export async function loadDatasetUses(openHome: ReadingHome): Promise<DatasetUses> {
  const all = await sales(openHome);
  const inputs = [all, await datasets(openHome), await copiedDatasets(openHome), revisionsOf(openHome).own];
  return uses(openHome, inputs, () => readUses(openHome, all));
}

async function readUses(openHome: ReadingHome, all: readonly SaleWork[]): Promise<DatasetUses> {
  const offersByRequest = Map.groupBy(
    all.filter((sale) => sale.state !== 'ended' || sale.outcome !== 'unsold'),
    ({ requestId }) => requestId,
  );
  const copyIds = (await copiedDatasets(openHome)).flatMap((copied) => copied.copyIds);
  const offeredIds = new Set([...all.map(({ datasetId }) => datasetId), ...copyIds]);
  const origins = offeredIds.size === 0 ? new Map<Hex, Lineage>() : await lineages(openHome);
  const jointUseOf = await jointUseFinder(openHome, offeredIds);
  const sourcesOf = ({ datasetId }: SaleWork) => [datasetId, origins.get(datasetId)?.part?.sourceId ?? datasetId];
  const wholeUses = new Map<Hex, DatasetUse>();

  return {
    hasOffer: (requestId, datasetId) =>
      offersByRequest.get(requestId)?.some((sale) => datasetId === undefined || sourcesOf(sale).includes(datasetId)) ?? false,
    verdictOf: ({ request, requirement }, datasetId, { columns, ...match }, now) => {
      const offers = offersByRequest.get(request.requestId) ?? [];
      const lineage = origins.get(datasetId);
      const file = match.verdict === 'no-unit' ? lineage?.file?.sha256 : undefined;
      const isSame = (offered: Hex) => offered === datasetId || (file !== undefined && origins.get(offered)?.file?.sha256 === file);
      if (offers.some((sale) => (sale.state === 'offered' || sale.state === 'ended') && sourcesOf(sale).some(isSame)))
        return { verdict: 'answered' };

      // An offer that is being prepared does not conflict with itself.
      if (lineage === undefined || !matchingVerdicts.includes(match.verdict) || offers.some((sale) => sourcesOf(sale).includes(datasetId)))
        return match;
      const whole = wholeUses.getOrInsertComputed(datasetId, () => jointUseOf(lineage));
      if (exclusiveConflict(whole, request, now) === null) return match;
      const conflict = exclusiveConflict(jointUseOf(requestedFootprint(lineage, columns, askedPeriod(requirement))), request, now);
      return conflict === null ? { ...match, onlyAsPart: true } : { verdict: conflict };
    },
  };
}

/** Narrows the readings of a dataset to those that a request asks for, without reading the table. */
function requestedFootprint(
  whole: Footprint,
  positions: DatasetMatch['columns'],
  { fromMs = -Infinity, latestMs = Infinity }: AskedPeriod,
): Footprint {
  const { firstMs = -Infinity, lastMs = Infinity } = whole.period ?? {};
  return {
    ...whole,
    hasOriginal: false,
    columns: whole.columns.filter((_, position) => positions.includes(position)),
    period: { firstMs: Math.max(firstMs, fromMs), lastMs: Math.min(lastMs, latestMs) },
  };
}

/** Returns a function that sums up the offers of all datasets that are known to overlap some readings. */
async function jointUseFinder(openHome: ReadingHome, offered: ReadonlySet<Hex>): Promise<(footprint: Footprint) => DatasetUse> {
  const usageByDataset = new Map<Hex, DatasetUse>();
  await whileOnline(async () => {
    for (const datasetId of offered) usageByDataset.set(datasetId, await openHome.trade.usageOf(datasetId));
  }, undefined);
  if (usageByDataset.size === 0) return () => jointUse([]);
  const overlapping = await overlapFinder(openHome, usageByDataset.keys());
  return (footprint) => jointUse(overlapping(footprint).yes.flatMap((datasetId) => usageByDataset.get(datasetId) ?? []));
}
