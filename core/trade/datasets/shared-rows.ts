/**
 * Records which imported files have rows in common, as when a growing log file is imported twice.
 * An exclusive sale treats the datasets of such files as one, so that the same rows are not sold to another buyer.
 * This file also lists the datasets together with the files from which they were imported.
 */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { DatasetWork } from '../rules/datasets/dataset-record.ts';
import type { Lineage } from '../rules/datasets/lineage.ts';
import { datasetOverview } from './datasets.ts';
import { lineages } from './lineage.ts';

/** Links a file to the earlier files whose rows it repeats. Files are identified by their SHA-256. */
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
export async function linkedFilesFinder(openHome: LocalHome): Promise<(file: Hex) => Hex[]> {
  const links = await openHome.records(linksDocument);
  const pairs = links.flatMap(({ file, earlier }) => earlier.flatMap((other) => [[file, other] as const, [other, file] as const]));
  const linked = Map.groupBy(pairs, ([file]) => file);
  return (file) => (linked.get(file) ?? []).map(([, other]) => other);
}
