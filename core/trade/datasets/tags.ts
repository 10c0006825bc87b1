/** Reads and changes the tags of an owner's datasets. Works offline, and also while a dataset is being recorded. */
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { sortedBy } from '../../platform/operations/page.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { readTag, TAGS_MAX, tagsDocument } from '../rules/datasets/tags.ts';
import { requireDataset } from './datasets.ts';
import { otherVersionsOf } from './versions.ts';

const mutexOf = createKeyedQueue<LocalHome>();
const sortedSet = (tags: readonly string[]) => sortedBy([...new Set(tags)], (tag) => tag, false);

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
 * Removes and then adds tags, for all versions of each dataset. Case does not matter, and a tag keeps the spelling that is in use.
 * Everything is checked before the first change. After a crash, repeating the call completes it.
 * @throws AppError `DATASET_TAG_INVALID`, `DATASET_UNKNOWN`, `DATASET_DELETED`
 */
export function changeTags(openHome: LocalHome, { datasetIds, add = [], remove = [] }: RequestOf<'dataset.tag'>): Promise<void> {
  return mutexOf(openHome, async () => {
    const removed = new Set(remove.map((typed) => readTag(typed).toLowerCase()));
    const typed = add.map(readTag);
    const spellings = [...(await tagsInUse(openHome)).filter((tag) => !removed.has(tag.toLowerCase())), ...typed];
    const added = typed.map((tag) => spellings.find((known) => known.toLowerCase() === tag.toLowerCase()) ?? tag);

    const changes = new Map<Hex, string[]>();
    for (const datasetId of datasetIds as Hex[]) {
      const { name } = await requireDataset(openHome, datasetId);
      const kept = (await tagsOf(openHome, datasetId)).filter((tag) => !removed.has(tag.toLowerCase()));
      const tags = sortedSet([...kept, ...added]);
      if (tags.length > TAGS_MAX)
        throw new AppError('DATASET_TAG_INVALID', {
          what: say`The dataset "${name}" would have more than ${TAGS_MAX} tags.`,
          consequence: 'Nothing was changed.',
          remedy: 'Remove some of its tags first.',
        });
      for (const id of [...(await otherVersionsOf(openHome, datasetId)), datasetId]) changes.set(id, tags);
    }
    for (const [datasetId, tags] of changes) await saveTags(openHome, datasetId, tags);
  });
}
