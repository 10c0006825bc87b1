/**
 * Handles the operations that need only the files of a home: listing datasets, and managing import presets (saved import
 * settings). This module loads nothing for the chain or for proofs.
 * A command can therefore call these handlers without opening the whole program, which takes ten times as long.
 */

import { type AppError, ignoreAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { otherDatasetDocuments } from '../../platform/member/home/period-names.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { type Documents, loadAll, recordReader } from '../../platform/rules/documents/documents.ts';
import type { HomeFolders } from '../../platform/tables/home-folders.ts';
import { hasUnknownZone } from '../../platform/tables/table-folder.ts';
import { allDeletions, listDeletions } from '../../trade/datasets/deletion-records.ts';
import { importPresets, loadPresetFile, removePreset, savePresetFile } from '../../trade/datasets/import-presets.ts';
import { hasBacklog } from '../../trade/datasets/restore-backlog.ts';
import { readableDatasetFinder } from '../../trade/datasets/unsealed-uploads.ts';
import { furthestState, type StoredDataset } from '../../trade/operations/datasets.ts';
import { type DatasetWork, datasetDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { type Lineage, lineageDocument, offerPartFinder, underSources } from '../../trade/rules/datasets/lineage.ts';
import { tagsDocument } from '../../trade/rules/datasets/tags.ts';
import { historyFinder, versionDocument } from '../../trade/rules/datasets/versions.ts';

export function storedHandlers(folders: HomeFolders, documents: Documents, datasets: () => Promise<readonly DatasetWork[]>) {
  return {
    async 'dataset.stored'(): Promise<StoredDataset[]> {
      const all: StoredDataset[] = [];
      const works = new Map((await datasets()).filter(({ ofFeed }) => ofFeed !== true).map((work) => [work.datasetId, work]));
      const parts = await partsAmong(documents, works.values());
      const historyOf = historyFinder(await loadAll(documents, versionDocument), []);
      const offerPartsOf = offerPartFinder(parts);
      const isReadable = await readableDatasetFinder(documents, [...works.values()]);
      for (const { item, depth } of underSources([...works.values()], (datasetId) => parts.get(datasetId)?.sourceId)) {
        const { datasetId, state, name, archived } = item;
        const lineage = parts.get(datasetId);
        const part = lineage && { part: { sourceId: lineage.sourceId, depth, forOffer: lineage.forOffer } };
        const overallState = furthestState([state, ...offerPartsOf(datasetId).flatMap((id) => works.get(id)?.state ?? [])]);
        const { isOldImport } = (await documents.load(lineageDocument(datasetId))) ?? {};
        const { firstId, all: versions } = historyOf(datasetId);
        const number = versions.find((each) => each.datasetId === datasetId)?.number ?? 1;
        const version = versions.length > 1 && { version: { number, firstId } };
        const tags = (await documents.load(tagsDocument(datasetId)))?.tags ?? [];
        const marks = { ...version, ...(archived && { archived }), ...(item.sealed && { sealed: true as const }) };
        const readable = (await isReadable(item)) && { readableByOperator: true as const };
        // Only a dataset that was never sent can lack its zone. A damaged one must not stop the list, and its own page reports the error.
        const isZoneUnknown = state === 'imported' && (await hasUnknownZone(folders.ownFiles(datasetId)).catch(ignoreAppError));
        const zone = isZoneUnknown && { isZoneUnknown };
        all.push({
          datasetId,
          state,
          overallState,
          name,
          tags,
          ...(isOldImport && { isOldImport }),
          ...marks,
          ...readable,
          ...zone,
          ...part,
        });
      }
      return all;
    },
    'preset.list': async () => [...(await importPresets(documents))],
    'preset.load': async ({ path }: RequestOf<'preset.load'>) => ({ name: await loadPresetFile(documents, path) }),
    'preset.save': ({ name, path, keepsExisting }: RequestOf<'preset.save'>) =>
      savePresetFile(documents, name, path, keepsExisting).then(() => ({ path })),
    async 'preset.remove'({ name }: RequestOf<'preset.remove'>) {
      await removePreset(documents, name);
      return {};
    },
  };
}

/** Returns the handlers for a command that has opened only the documents of a home. */
export function withoutProgram(folders: HomeFolders, documents: Documents, onUnreadable: (error: AppError) => void) {
  const reader = recordReader(documents, onUnreadable);
  return {
    ...storedHandlers(folders, documents, async () => reader.records(datasetDocument, await otherDatasetDocuments(documents))),
    async 'deletion.list'(asked: RequestOf<'deletion.list'>): Promise<ResponseOf<'deletion.list'>> {
      const parts = await partsAmong(documents, await allDeletions(reader, asked.unfinished));
      return listDeletions(reader, asked, undefined, parts);
    },
    hasBacklog: () => hasBacklog(documents),
  };
}

async function partsAmong(documents: Documents, datasets: Iterable<{ readonly datasetId: Hex }>) {
  const parts = new Map<Hex, NonNullable<Lineage['part']>>();
  for (const { datasetId } of datasets) {
    const part = (await documents.load(lineageDocument(datasetId)))?.part;
    if (part) parts.set(datasetId, part);
  }
  return parts;
}
