/** Handles the operations that need only the files of a home. This module loads nothing for the chain or for proofs. */

import { ignoreAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { type Documents, loadAll } from '../../platform/rules/documents/documents.ts';
import type { HomeFolders } from '../../platform/tables/home-folders.ts';
import { hasUnknownZone } from '../../platform/tables/table-folder.ts';
import { furthestState, type StoredDataset } from '../operations/datasets.ts';
import {
  type DatasetWork,
  isPeriodDataset,
  type Lineage,
  lineageDocument,
  offerPartFinder,
  underSources,
} from '../rules/datasets/dataset-record.ts';
import { tagsDocument } from '../rules/datasets/tags.ts';
import { historyFinder, versionDocument } from '../rules/datasets/versions.ts';
import { importPresets, loadPresetFile, removePreset, savePresetFile } from './import-presets.ts';
import { readableDatasetFinder } from './unsealed-uploads.ts';

export function storedHandlers(folders: HomeFolders, documents: Documents, datasets: () => Promise<readonly DatasetWork[]>) {
  return {
    async 'dataset.stored'(): Promise<StoredDataset[]> {
      const all: StoredDataset[] = [];
      const works = new Map((await datasets()).filter((work) => !isPeriodDataset(work)).map((work) => [work.datasetId, work]));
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

export async function partsAmong(documents: Documents, datasets: Iterable<{ readonly datasetId: Hex }>) {
  const parts = new Map<Hex, NonNullable<Lineage['part']>>();
  for (const { datasetId } of datasets) {
    const part = (await documents.load(lineageDocument(datasetId)))?.part;
    if (part) parts.set(datasetId, part);
  }
  return parts;
}
