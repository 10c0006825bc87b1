/**
 * Lets a member give a dataset to its delegate, a second home that sells a copy while the member's app is locked.
 * This code runs in the member's home, and tracks the copies from the delegate's reports.
 * A report includes each copy's lineage, the record of where its data came from.
 * Invariant: a dataset is marked as on sale before the delegate can read it.
 * The mark is removed only after the lineages of the copies are stored.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Hex } from '../../base/bytes.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { type Copied, copiedDatasets, copyRecordOf, saveCopied } from '../../trade/datasets/copy-records.ts';
import { requireDataset, requireKnownZone } from '../../trade/datasets/datasets.ts';
import { loadDeletion } from '../../trade/datasets/deletion-records.ts';
import { lineageOf, lineages, saveLineage } from '../../trade/datasets/lineage.ts';
import { requireVersion2Dataset, termsOfDataset, termsText } from '../../trade/datasets/terms-of-use.ts';
import { savePreviewSent } from '../../trade/market/previews/previews.ts';
import { reserveForCopy } from '../../trade/owner/exclusive-offers.ts';
import { noteRecipient } from '../../trade/owner/recipients.ts';
import type { CopyGrant, CopyReport } from './messages.ts';

/**
 * Marks a dataset as on sale, and returns what the delegate needs to copy it.
 * @throws AppError `DATASET_UNKNOWN`, `DATASET_DELETED`, `DATASET_OF_VERSION_1`, `DATASET_ZONE_UNKNOWN`, `LISTING_EXCLUSIVE`
 */
export async function grantCopy(openHome: TradingHome, datasetId: Hex): Promise<CopyGrant> {
  await requireVersion2Dataset(openHome, datasetId);
  await requireKnownZone(openHome, datasetId);
  await reserveForCopy(openHome, datasetId);
  const terms = await termsOfDataset(openHome, datasetId);
  return {
    name: (await requireDataset(openHome, datasetId)).name,
    folder: openHome.folders.ownFiles(datasetId),
    lineage: await lineageOf(openHome, datasetId),
    terms: terms && (await termsText(openHome, terms)),
  };
}

/** Notes that the delegate has suspended its listings of these corrected datasets. */
export async function noteSuspended(openHome: LocalHome, datasetIds: readonly Hex[]): Promise<void> {
  for (const datasetId of datasetIds) {
    const { isCorrected: _, ...copied } = await copyRecordOf(openHome, datasetId);
    await saveCopied(openHome, copied);
  }
}

/**
 * Brings the member's records up to date with the delegate's `reports`. The datasets in `starting` are about to go on sale.
 * Returns the deleted datasets of which the delegate still has a copy.
 */
export async function noteCopies(openHome: LocalHome, reports: readonly CopyReport[], starting: readonly Hex[]): Promise<Hex[]> {
  const bySource = new Map(reports.map((report) => [report.sourceId, report]));
  const markedIds = (await copiedDatasets(openHome)).map(({ datasetId }) => datasetId);
  const known = await lineages(openHome);
  const orphans: Hex[] = [];

  for (const datasetId of new Set([...markedIds, ...bySource.keys()])) {
    const { lineages: made = [], previews = [], isOnSale = false, isPublic = false, isDeleted = true } = bySource.get(datasetId) ?? {};
    for (const lineage of made) if (!known.has(lineage.datasetId)) await saveLineage(openHome, { ...lineage, file: null, part: null });
    for (const { datasetId: copyId, ...note } of bySource.get(datasetId)?.recipients ?? []) await noteRecipient(openHome, copyId, note);
    for (const preview of previews) await savePreviewSent(openHome, datasetId, JSON.stringify({ preview }));

    const before = await copyRecordOf(openHome, datasetId);
    const copyIds = [...new Set([...before.copyIds, ...made.map((lineage) => lineage.datasetId)])];
    const copied: Copied = { ...before, copyIds, isOnSale: isOnSale || (before.isOnSale && starting.includes(datasetId)) };
    if (isPublic) copied.isPublic = true;
    else delete copied.isPublic;
    if (!isDeepStrictEqual(copied, before)) await saveCopied(openHome, copied);
    if (!isDeleted && (await loadDeletion(openHome.documents, datasetId)) !== undefined) orphans.push(datasetId);
  }
  return orphans;
}
