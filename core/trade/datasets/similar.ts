/** Finds the datasets that a file repeats, continues or corrects, so the owner does not import it as a second dataset by mistake. */

import type { Hex } from '../../base/bytes.ts';
import { withoutEnding } from '../../dataset/import/formats/file-names.ts';
import { presetFor } from '../../dataset/import/preset.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { FileIdentity } from '../../platform/tables/home-tables.ts';
import { type SimilarDataset, similarDataset } from '../operations/datasets.ts';
import type { Lineage } from '../rules/datasets/lineage.ts';
import { isNewest } from '../rules/datasets/versions.ts';
import { importSettingsDocument } from './import-presets.ts';
import { lineages } from './lineage.ts';
import { type FileDataset, fileDatasets } from './overlaps.ts';
import { histories } from './versions.ts';

const SIMILAR_MAX = 5;

/** Returns a function that lists the best matches of a file, with at most one version of each dataset. `except` is never listed. */
export async function similarFinder(openHome: LocalHome, except?: Hex): Promise<(file: FileIdentity) => SimilarDataset[]> {
  const candidates = (await fileDatasets(openHome)).filter(({ datasetId }) => datasetId !== except);
  const known = await lineages(openHome);
  const historyOf = await histories(openHome);
  const stored = new Map((await openHome.records(importSettingsDocument)).map((each) => [each.datasetId, each]));

  function reasonOf(dataset: FileDataset, { name, hashes, header }: FileIdentity): SimilarDataset['reason'] | undefined {
    const { datasetId, titles } = dataset;
    const lineage = known.get(datasetId) as Lineage;
    const { files, settings } = stored.get(datasetId) ?? { files: lineage.files };
    if (hashes.some((hash) => files.includes(hash))) return 'file';
    if (dataset.archived || !isNewest(historyOf, datasetId)) return undefined;
    if ([dataset.name, dataset.file.name].some((each) => withoutEnding(each) === withoutEnding(name))) return 'name';
    // A dataset of an earlier release has no stored header, so its titles are compared.
    if (settings === undefined)
      return header.length === lineage.columns.length && titles.every((title) => header.includes(title)) ? 'columns' : undefined;
    return presetFor([{ name, ...settings }], header) && 'columns';
  }

  return (file) => {
    const byReason = Map.groupBy(candidates, (dataset) => reasonOf(dataset, file));
    const found = new Map<Hex, SimilarDataset>();
    for (const reason of similarDataset.shape.reason.options)
      for (const { datasetId, name } of byReason.get(reason) ?? []) {
        const { firstId } = historyOf(datasetId);
        if (!found.has(firstId)) found.set(firstId, { datasetId, name, reason });
      }
    return [...found.values()].slice(0, SIMILAR_MAX);
  };
}
