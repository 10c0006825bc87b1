/**
 * Recovers the terms of use and the counts of outliers of an owner's datasets when a home is restored from its recovery phrase.
 * Without this step, new offers of those datasets would state neither.
 */

import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { ROWS_MAX } from '../../../dataset/table/constants.ts';
import { newestListing, storedListings } from '../../../features/listings/listing-records.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import { hexIdsIn } from '../../../platform/rules/documents/documents.ts';
import type { Miss } from '../../../platform/rules/documents/restored.ts';
import type { StatedOutliers } from '../../../platform/rules/market/stated-outliers.ts';
import { datasets } from '../../../trade/datasets/datasets.ts';
import { lineageOf, saveLineage } from '../../../trade/datasets/lineage.ts';
import { attachedTermsDocument } from '../../../trade/datasets/terms-of-use.ts';
import { entryOf } from '../../../trade/market/catalogue/entries.ts';
import type { DatasetWork } from '../../../trade/rules/datasets/dataset-record.ts';
import { statedIn } from '../../../trade/rules/offer-description.ts';

/**
 * Attaches terms of use to each restored dataset. The terms come from the dataset's listing, or from its newest offer.
 * If the dataset has no offer, or the newest offer has no terms, they come from the dataset's catalogue entry.
 */
export async function restoreTerms(openHome: TradingHome, miss: Miss): Promise<void> {
  const attached = new Set(await hexIdsIn(openHome.documents, attachedTermsDocument));
  for (const dataset of await datasets(openHome)) {
    const { datasetId, state } = dataset;
    if (state !== 'ready' || attached.has(datasetId)) continue;
    try {
      await restoreTermsOf(openHome, dataset);
    } catch (error) {
      if (!isAppError(error, 'CATALOGUE_UNREACHABLE')) throw error;
      miss('dataset', datasetId, `The terms of use of dataset ${datasetId}`, error.text.what);
    }
  }
}

/** Restores the terms of use and the counts of outliers of one dataset. @throws AppError `CATALOGUE_UNREACHABLE` */
export async function restoreTermsOf(openHome: TradingHome, dataset: DatasetWork): Promise<void> {
  const { datasetId, version } = dataset;
  if (version !== 2) return;
  const listings = (await storedListings(openHome)).map(newestListing).filter((listing) => listing.datasetId === datasetId);
  const offers = (await openHome.index.offers({ datasetId })).items.map(({ words }) => statedIn(words));
  const outliers = [...listings, ...offers, dataset.sealed].flatMap((stated) => stated?.outliers?.columns ?? []);
  if (outliers.length > 0) await restoreOutliers(openHome, datasetId, outliers);
  const terms = listings.find(({ ended }) => !ended)?.terms ?? offers[0]?.terms ?? (await entryOf(openHome, dataset))?.terms ?? null;
  await openHome.documents.save(attachedTermsDocument(datasetId), { version: 1, terms });
}

/** An offer or a listing states no rows, so the outliers may be in any row. */
async function restoreOutliers(openHome: TradingHome, datasetId: Hex, stated: StatedOutliers['columns']): Promise<void> {
  const columns = new Map(stated.map((column) => [column.position, column]));
  const outliers = [...columns.values()].map(({ exact, ...column }) => ({ ...column, isExact: exact, firstRow: 0, lastRow: ROWS_MAX }));
  await saveLineage(openHome, { outliers, ...(await lineageOf(openHome, datasetId)) });
}
