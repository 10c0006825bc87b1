/**
 * Finds the owner's datasets that have readings in common with given data, for example to keep an exclusive sale exclusive. No readings are
 * compared. The search uses each dataset's lineage, whose `Footprint` names the files, columns and time range that the data came from
 * (core/trade/rules/overlap.ts). Deleted datasets count too.
 */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { DatasetWork, Lineage } from '../rules/datasets/dataset-record.ts';
import { type Footprint, type Overlap, overlapOf } from '../rules/overlap.ts';
import { datasetOverview } from './datasets.ts';
import { lineages } from './lineage.ts';

/** The datasets that overlap, and those for which this is unknown. */
export type Overlapping = Readonly<Record<Exclude<Overlap, 'no'>, readonly Hex[]>>;

/** Returns a function that searches among the given datasets. The default is all datasets that have a lineage. */
export async function overlapFinder(openHome: LocalHome, among?: Iterable<Hex>): Promise<(footprint: Footprint) => Overlapping> {
  const known = await lineages(openHome);
  const linkedTo = await linkedFilesFinder(openHome);
  const ids = [...new Set(among ?? known.keys())];
  // A dataset whose files are unknown could overlap any other.
  const untraced = ids.filter((datasetId) => !known.get(datasetId)?.files.length);
  const uses = ids.flatMap((datasetId) => (known.get(datasetId)?.files ?? []).map((file) => ({ file, datasetId })));
  const usesByFile = Map.groupBy(uses, ({ file }) => file);

  return (footprint) => {
    const related = footprint.files.flatMap((file) => [file, ...linkedTo(file)]).flatMap((file) => usesByFile.get(file) ?? []);
    const candidates = footprint.files.length === 0 ? ids : new Set([...related.map(({ datasetId }) => datasetId), ...untraced]);
    const { yes = [], unknown = [] } = Object.groupBy(candidates, (datasetId): Overlap => {
      const other = known.get(datasetId);
      return other === undefined ? 'unknown' : overlapOf(footprint, other, linkedTo);
    });
    return { yes, unknown };
  };
}

/**
 * Links a file to the earlier files whose rows it repeats, as when a growing log is imported twice. Files are identified by their SHA-256.
 * An exclusive sale treats the datasets of such files as one, so that the same rows are not sold to another buyer.
 */
const linksSchema = z.strictObject({ version: z.literal(1), file: hexOfLength(32), earlier: z.array(hexOfLength(32)) });
const linksDocument = documentFamily('shared-rows-', linksSchema);

/** A dataset with the titles of its columns, except for the time, and the file that it was imported from. */
export type FileDataset = DatasetWork & { readonly titles: readonly string[]; readonly file: NonNullable<Lineage['file']> };

/** Lists the datasets whose file is known, newest first. Parts are left out. */
export async function fileDatasets(openHome: LocalHome): Promise<FileDataset[]> {
  const known = await lineages(openHome);
  return (await datasetOverview(openHome)).newestFirst.flatMap((work) => {
    const { file, columns = [] } = known.get(work.datasetId) ?? {};
    return file ? [{ ...work, titles: columns.filter((title) => title !== null), file }] : [];
  });
}

export function saveSharedRows({ documents }: LocalHome, { file }: FileDataset, earlier: readonly FileDataset[]): Promise<void> {
  const links = { version: 1 as const, file: file.sha256, earlier: earlier.map((dataset) => dataset.file.sha256) };
  return documents.save(linksDocument(file.sha256), links);
}

/** Returns a function that lists the files that have rows in common with a file. */
async function linkedFilesFinder(openHome: LocalHome): Promise<(file: Hex) => Hex[]> {
  const links = await openHome.records(linksDocument);
  const pairs = links.flatMap(({ file, earlier }) => earlier.flatMap((other) => [[file, other] as const, [other, file] as const]));
  const linked = Map.groupBy(pairs, ([file]) => file);
  return (file) => (linked.get(file) ?? []).map(([, other]) => other);
}
