/** Reads and changes the tags of an owner's datasets. Works offline, and also while a dataset is being recorded. */
import type { Hex } from '../../base/bytes.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { sortedSet, tagsAfter } from '../../platform/operations/tags.ts';
import { tagsDocument } from '../rules/datasets/tags.ts';
import { requireDataset } from './datasets.ts';
import { otherVersionsOf } from './versions.ts';

const mutexOf = createKeyedQueue<LocalHome>();

export async function tagsOf(openHome: LocalHome, datasetId: Hex): Promise<string[]> {
  return (await openHome.record(tagsDocument(datasetId)))?.tags ?? [];
}

export async function tagsInUse(openHome: LocalHome): Promise<string[]> {
  return sortedSet((await openHome.records(tagsDocument)).flatMap(({ tags }) => tags));
}

export async function saveTags({ documents }: LocalHome, datasetId: Hex, tags: string[]): Promise<void> {
  const document = tagsDocument(datasetId);
  await (tags.length === 0 ? documents.remove(document) : documents.save(document, { version: 1, datasetId, tags }));
}

/**
 * Changes the tags of all versions of each dataset.
 * Everything is checked before the first change. After a crash, repeating the call completes it.
 * @throws AppError `DATASET_TAG_INVALID`, `DATASET_UNKNOWN`, `DATASET_DELETED`
 */
export function changeTags(openHome: LocalHome, { datasetIds, ...change }: RequestOf<'dataset.tag'>): Promise<void> {
  return mutexOf(openHome, async () => {
    const inUse = await tagsInUse(openHome);
    const changes = new Map<Hex, string[]>();
    for (const datasetId of datasetIds as Hex[]) {
      const { name } = await requireDataset(openHome, datasetId);
      const tags = tagsAfter(name, await tagsOf(openHome, datasetId), change, inUse);
      for (const id of [...(await otherVersionsOf(openHome, datasetId)), datasetId]) changes.set(id, tags);
    }
    for (const [datasetId, tags] of changes) await saveTags(openHome, datasetId, tags);
  });
}
