/**
 * Handles the operations that need only the files of a home: listing datasets, and listing or removing import presets (saved import
 * settings). This module loads nothing for the chain or for proofs.
 * A command can therefore call these handlers without opening the whole program, which takes ten times as long.
 */

import type { HomeFolders } from '../../../../adapters/datasets/home-folders.ts';
import { misreadUnitsIn } from '../../../../adapters/datasets/unit-check.ts';
import type { Hex } from '../../../../base/bytes.ts';
import type { StoredDataset } from '../../../../operations/datasets.ts';
import type { RequestOf } from '../../../../operations/table.ts';
import type { DatasetWork } from '../../../../sharing/datasets/dataset-record.ts';
import { lineageDocument, underSources } from '../../../../sharing/datasets/lineage.ts';
import type { Documents } from '../../../../sharing/documents/documents.ts';
import { importPresets, removePreset } from './import-presets.ts';

export function storedHandlers(folders: HomeFolders, documents: Documents, datasets: () => Promise<readonly DatasetWork[]>) {
  return {
    async 'dataset.stored'(): Promise<StoredDataset[]> {
      const all: StoredDataset[] = [];
      const sources = new Map<Hex, Hex | undefined>();
      const works = (await datasets()).filter(({ ofFeed }) => ofFeed !== true);
      for (const { datasetId } of works) sources.set(datasetId, (await documents.load(lineageDocument(datasetId)))?.part?.sourceId);
      for (const { item, depth } of underSources(works, (datasetId) => sources.get(datasetId))) {
        const { datasetId, state, name, archived } = item;
        const sourceId = sources.get(datasetId);
        const misreadUnits = await misreadUnitsIn(folders.ownFiles(datasetId));
        const marks = { ...(archived && { archived }), ...(item.sealed && { sealed: true as const }) };
        all.push({ datasetId, state, name, misreadUnits, ...marks, ...(sourceId && { part: { sourceId, depth } }) });
      }
      return all;
    },
    'preset.list': async () => [...(await importPresets(documents))],
    async 'preset.remove'({ name }: RequestOf<'preset.remove'>) {
      await removePreset(documents, name);
      return {};
    },
  };
}
