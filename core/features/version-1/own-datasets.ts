/** Converts an owner's datasets of version 1 to the current format, and guards their deletion. */

import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { hasDocument } from '../../platform/rules/documents/documents.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { fileIn } from '../../platform/tables/keyed-folder.ts';
import { requireDataset } from '../../trade/datasets/datasets.ts';
import { loadDeletion } from '../../trade/datasets/deletion-records.ts';
import { importTable, renewedDocument } from '../../trade/datasets/tables.ts';
import { isOver } from '../../trade/operations/offer-states.ts';
import { type DatasetWork, datasetDocument } from '../../trade/rules/datasets/dataset-record.ts';
import type { Version1 } from './version-1.ts';

/** Returns a dataset's copy in version 2. The first call makes the copy by importing the original file again. */
export async function convert(version1: Version1 | undefined, openHome: OpenHome, work: DatasetWork, watch: Watch): Promise<DatasetWork> {
  const { datasetId, name, pseudonymIndex } = work;
  const { documents } = openHome;
  const document = renewedDocument(datasetId);
  const copyId = (await documents.load(document))?.datasetId;
  // If the user has only removed an unpublished copy, the copy is made again.
  // A deletion leaves a tombstone, and `requireDataset` then throws `DATASET_DELETED`.
  const isKnown = copyId && ((await hasDocument(documents, datasetDocument(copyId))) || (await loadDeletion(documents, copyId)));
  if (isKnown) return requireDataset(openHome, copyId);

  const file = (await version1?.views.dataset(datasetId))?.file;
  if (file === undefined) return work;
  const units = new Map(file.columns.map((column) => [column.name, column.type === 'number' ? column.unit : ''] as const));
  const source = { ...fileIn((await openHome.tables).ownFiles(datasetId), 'original'), name: 'original' };
  const made = await importTable(openHome, source, { name, pseudonymIndex, units, fileName: file.fileName }, watch);
  await documents.save(document, { version: 1, datasetId: made.datasetId });
  return made;
}

/**
 * Throws if a trade on the old market contract (version 1) still needs the dataset.
 * In that version, the owner's program takes part in the delivery.
 */
export async function requireNoTrade(version1: Version1 | undefined, { datasetId, name }: DatasetWork): Promise<void> {
  const locked = ((await version1?.underWay()) ?? []).filter(({ kind }) => kind === 'offer').map(({ id }) => id);
  const trades = ((await version1?.views.trades()) ?? []).filter(
    (trade) => trade.datasetId === datasetId && locked.includes(trade.offerId),
  );
  // Update the local records of trades that have ended on the chain, which is possible only while the dataset exists.
  for (const { offerId: id } of trades.filter(isOver))
    await version1?.advance({ kind: 'offer', id }, { accept: false, confirm: false }, {});
  const running = trades.find((trade) => !isOver(trade));
  if (running === undefined) return;
  throw new AppError('DATASET_IN_TRADE', {
    what: say`The offer ${running.offerId} of version 1 still needs the dataset "${name}".`,
    consequence: 'Nothing was deleted.',
    remedy: 'Finish that trade or take the offer back. Then delete the dataset.',
  });
}
