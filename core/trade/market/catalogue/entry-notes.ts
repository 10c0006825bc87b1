/** Only the storage nodes hold the catalogue. The home notes its own entries, so that "Who has this data?" knows them offline too. */
import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import { catalogueSources } from '../../../platform/member/home/storage-nodes.ts';
import { documentFamily, singleDocument } from '../../../platform/rules/documents/documents.ts';
import { entryContentIn, entryName } from '../../../platform/rules/market/catalogue.ts';
import { ifWritable } from '../../../platform/system/atomic-file.ts';
import { hasBacklog } from '../../datasets/restore-backlog.ts';
import type { DatasetWork } from '../../rules/datasets/dataset-record.ts';
import { readEntries } from './read-entries.ts';

export const ownEntryDocument = documentFamily(
  'own-entry-',
  z.strictObject({ version: z.literal(1), datasetId: hexOfLength(32), title: z.string(), atMs: z.int(), isRemoved: z.boolean() }),
);
const entriesNotedDocument = singleDocument('entries-noted', z.strictObject({ version: z.literal(1) }));

/** A home of 0.7.0, or a restored one, has entries without a note. This reads the catalogue once for them, as soon as it is reachable. */
export async function noteEarlierEntries(openHome: TradingHome, works: readonly DatasetWork[]): Promise<void> {
  const { documents } = openHome;
  if (await documents.load(entriesNotedDocument)) return;
  const recorded = works.filter(({ state, version }) => state === 'ready' && version === 2);
  try {
    const entries = recorded.length === 0 ? undefined : await readEntries(catalogueSources(openHome, 0));
    for (const work of recorded) {
      const { datasetId } = work;
      const entry = entries?.get(entryName(work));
      if (entry === undefined || (await documents.load(ownEntryDocument(datasetId)))) continue;
      const title = entryContentIn(entry.words)?.title ?? '';
      await documents.save(ownEntryDocument(datasetId), { version: 1, datasetId, title, atMs: entry.serial, isRemoved: title === '' });
    }
  } catch (error) {
    if (isAppError(error, 'CATALOGUE_UNREACHABLE')) return;
    throw error;
  }
  if (!(await hasBacklog(documents))) await ifWritable(() => documents.save(entriesNotedDocument, { version: 1 }));
}
