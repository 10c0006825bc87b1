/**
 * Lists, loads and removes the datasets in an owner's home (its data folder).
 * Each dataset has a document, its `DatasetWork`, which tracks its progress from `imported` to `ready` (recorded on the chain and able to
 * be offered).
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { otherDatasetDocuments } from '../../platform/member/home/period-names.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { hasDocument, removeRecord } from '../../platform/rules/documents/documents.ts';
import { hasUnknownZone, zoneUnknown } from '../../platform/tables/table-folder.ts';
import { type DatasetWork, datasetDocument, isPeriodDataset, lineageDocument } from '../rules/datasets/dataset-record.ts';
import { saleDocument } from '../rules/sale-record.ts';
import { copiedDocument } from './copy-records.ts';
import { requireUndeleted } from './deletion-records.ts';

/** How many datasets are read from the disk at a time. */
export const READS_AT_ONCE = 16;

const lastListed = new WeakMap<LocalHome, { readonly all: DatasetWork[]; readonly own: DatasetWork[] }>();

/**
 * Lists the datasets, except those that the program creates automatically for each period, such as each hour.
 * Returns the same array until one of the listed datasets changes.
 */
export async function datasets(openHome: LocalHome): Promise<DatasetWork[]> {
  const all = await openHome.records(datasetDocument, await otherDatasetDocuments(openHome.documents));
  const last = lastListed.get(openHome);
  if (last?.all === all) return last.own;
  const found = all.filter((work) => !isPeriodDataset(work));
  const isUnchanged = last?.own.length === found.length && found.every((work, index) => work === last.own[index]);
  const own = isUnchanged ? last.own : found;
  lastListed.set(openHome, { all, own });
  return own;
}

interface Overview {
  readonly newestFirst: readonly DatasetWork[];
  /** The datasets that have left the state `imported`, but are not ready. */
  readonly halfDone: readonly DatasetWork[];
}
/** `datasets` returns the same array until a dataset changes, so an overview is valid for as long as its array. */
const overviews = new WeakMap<readonly DatasetWork[], Overview>();

export async function datasetOverview(openHome: LocalHome): Promise<Overview> {
  const all = await datasets(openHome);
  return overviews.getOrInsertComputed(all, () => ({
    newestFirst: all.toSorted((left, right) => right.createdAtMs - left.createdAtMs),
    halfDone: all.filter(({ state }) => state !== 'imported' && state !== 'ready'),
  }));
}

/** Loads a dataset by its id. @throws AppError `DATASET_UNKNOWN`, `DATASET_DELETED` */
export async function requireDataset({ documents }: LocalHome, datasetId: Hex): Promise<DatasetWork> {
  await requireUndeleted(documents, datasetId);
  const work = await documents.load(datasetDocument(datasetId));
  if (work !== undefined) return work;
  const what = say`There is no dataset ${datasetId} here.`;
  const remedy = 'Look up the id in the list, and try again.';
  throw new AppError('DATASET_UNKNOWN', { what, consequence: 'Nothing was changed.', remedy }, { data: { id: datasetId } });
}

/** Stops a step that would send the dataset, before that step changes anything. @throws AppError `DATASET_ZONE_UNKNOWN` */
export async function requireKnownZone({ folders }: LocalHome, datasetId: Hex): Promise<void> {
  if (await hasUnknownZone(folders.ownFiles(datasetId))) throw zoneUnknown({ datasetId });
}

/**
 * Deletes a dataset that is not recorded on the chain. `stop` must cancel any background work on the dataset.
 * @throws AppError `DATASET_UNKNOWN`, `DATASET_ON_CHAIN`
 */
export async function removeDataset(openHome: TradingHome, datasetId: Hex, stop?: () => Promise<void>): Promise<void> {
  await requireUnrecorded(openHome, datasetId);
  await stop?.();
  // The background work may have begun to record the dataset before it stopped.
  await requireUnrecorded(openHome, datasetId);
  // The dataset has no offers, so its lineage (where its data came from) and its terms of use are needed only if other datasets (parts)
  // were cut from it, or if it was copied to a delegate (the member's unattended installation).
  const isUsed = (await hasParts(openHome, datasetId)) || (await hasDocument(openHome.documents, copiedDocument(datasetId)));
  await eraseDataset(openHome, datasetId, { isUnused: !isUsed });
}

export async function hasParts(openHome: LocalHome, datasetId: Hex): Promise<boolean> {
  return (await openHome.records(lineageDocument)).some(({ part }) => part?.sourceId === datasetId);
}

/** Removes a dataset's files, and then its documents. After a crash it is still listed, and the caller can repeat this. */
export async function eraseDataset(openHome: LocalHome, datasetId: Hex, { isUnused }: { readonly isUnused: boolean }): Promise<void> {
  await (await openHome.tables).remove(datasetId);
  await removeRecord(openHome.documents, datasetDocument(datasetId), { isUnused });
}

/**
 * A dataset cannot be removed if it is recorded on the chain, or if a pending transaction or an offer is about to record it.
 * The same holds while it has a part that the program has cut, because that part would stay on sale.
 */
export async function isRemovable(openHome: TradingHome, { state, datasetId }: DatasetWork): Promise<boolean> {
  if (openHome.isStandalone) return true;
  if (state === 'recorded' || state === 'ready' || (await openHome.outbox.has(`record-${datasetId.slice(2)}`))) return false;
  for (const { part, datasetId: partId } of await openHome.records(lineageDocument))
    if (part?.forOffer && part.sourceId === datasetId && (await hasDocument(openHome.documents, datasetDocument(partId)))) return false;
  return (await openHome.records(saleDocument)).every((sale) => sale.datasetId !== datasetId);
}

async function requireUnrecorded(openHome: TradingHome, datasetId: Hex): Promise<void> {
  const work = await requireDataset(openHome, datasetId);
  if (await isRemovable(openHome, work)) return;
  const what = say`The dataset "${work.name}" is recorded on the chain, or is being recorded.`;
  const consequence = 'Nothing was removed. Without its files you could neither prove nor deliver it, and you could lose a deposit.';
  const remedy = 'To take its offers back and delete it at the storage nodes too, use: vouchsafe dataset delete DATASET.';
  throw new AppError('DATASET_ON_CHAIN', { what, consequence, remedy }, { data: { datasetId } });
}
