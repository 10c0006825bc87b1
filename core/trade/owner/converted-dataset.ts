/** A record on the chain never changes. If its root is of a format that no market accepts, the dataset is offered as a copy with a new id. */

import type { Hex } from '../../base/bytes.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { hasDocument } from '../../platform/rules/documents/documents.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { copyTable } from '../../platform/tables/table-copy.ts';
import { holdsTable, notConverted } from '../../platform/tables/table-folder.ts';
import { requireDataset } from '../datasets/datasets.ts';
import { loadDeletion } from '../datasets/deletion-records.ts';
import { lineageOfTable } from '../datasets/lineage.ts';
import { addDataset, newDataset } from '../datasets/tables.ts';
import { type DatasetWork, datasetDocument, renewedDocument } from '../rules/datasets/dataset-record.ts';

/** Two operations on one dataset must not make two copies. */
const mutexOf = createKeyedQueue<string>();

/**
 * Returns the dataset to offer: the dataset itself, or its copy, which the first call makes.
 * @throws AppError `DATASET_UNKNOWN`, `DATASET_DELETED`, `DATASET_NOT_CONVERTED`
 */
export async function tableOfDataset(openHome: LocalHome, datasetId: Hex, { signal }: Watch = {}): Promise<DatasetWork> {
  const work = await requireDataset(openHome, datasetId);
  return work.version === 2 ? work : mutexOf(`${openHome.home} ${datasetId}`, () => copyOf(openHome, work, signal));
}

async function copyOf(openHome: LocalHome, source: DatasetWork, signal: AbortSignal | undefined): Promise<DatasetWork> {
  const { documents, folders } = openHome;
  const link = renewedDocument(source.datasetId);
  const copyId = (await documents.load(link))?.datasetId;
  // If the user has only removed an unpublished copy, the copy is made again.
  // A deletion leaves a tombstone, and `requireDataset` then throws `DATASET_DELETED`.
  const isKnown = copyId && ((await hasDocument(documents, datasetDocument(copyId))) || (await loadDeletion(documents, copyId)));
  if (isKnown) return requireDataset(openHome, copyId);

  const tables = await openHome.tables;
  if (!holdsTable(tables.ownFolder(source.datasetId))) throw notConverted(source.name);
  const table = await tables.document(source.datasetId);
  const copy = newDataset(openHome, source.pseudonymIndex, source.name);
  await copyTable(folders.ownFiles(source.datasetId), folders.importedFiles(copy.datasetId), table.columns, signal);
  // The link comes first, so a crash cannot leave a copy that nothing finds.
  await documents.save(link, { version: 1, datasetId: copy.datasetId });
  await addDataset(openHome, copy, { ...lineageOfTable(copy.datasetId, table), hasOriginal: false });
  return copy;
}
