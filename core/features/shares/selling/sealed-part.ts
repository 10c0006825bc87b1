/** Cuts the part that a sealed (end-to-end encrypted) share of a dataset delivers. Each such share has its own part. */
import { toHex } from '../../../base/bytes.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { statedOutliers } from '../../../platform/rules/market/stated-outliers.ts';
import type { Watch } from '../../../platform/rules/workflows/watch.ts';
import { requireUndeleted } from '../../../trade/datasets/deletion-records.ts';
import { addPart, betweenCuts, countOutliers, defaultPartName, type PlannedPart } from '../../../trade/datasets/parts.ts';
import { newDataset } from '../../../trade/datasets/tables.ts';
import type { DatasetWork } from '../../../trade/rules/datasets/dataset-record.ts';

/** Makes a new part for a sealed share whose listing does not exist yet. Works offline. */
export function makeSealedPart(openHome: OpenHome, planned: PlannedPart, watch: Watch): Promise<DatasetWork> {
  return betweenCuts(openHome, async () => {
    await requireUndeleted(openHome.documents, planned.source.datasetId);
    const outliers = await countOutliers(openHome, planned, watch);
    const sealed = { listingSalt: toHex(openHome.random.bytes(32)), period: null, outliers: statedOutliers(outliers, []) };
    const work = { ...newDataset(openHome, planned.source.pseudonymIndex, await defaultPartName(openHome, planned)), sealed };
    await addPart(openHome, planned, work, { forOffer: true, outliers }, watch);
    return work;
  });
}
