/**
 * Finds an owner's datasets that have rows in common. They count as one dataset in exclusive sales, which the market cannot enforce.
 * Datasets have rows in common if they come from the same file, or from two files that {@link noteSharedRows} has linked.
 */
import { z } from 'zod';
import type { TableDocument } from '../../../adapters/datasets/table-folder.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { DatasetWork } from '../../../sharing/dataset-record.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';
import type { Participant } from '../home/participant.ts';
import { datasets } from './datasets.ts';

const linksDocument = (file: Hex) => `shared-rows-${file.slice(2)}`;
/** Files are identified by their SHA-256. */
const linksShape = z.strictObject({ version: z.literal(1), file: hexOfLength(32), earlier: z.array(hexOfLength(32)) });

/** A dataset with its columns and the file that it was imported from. */
export type FileDataset = DatasetWork & Pick<TableDocument, 'columns'> & { readonly file: NonNullable<TableDocument['original']> };

/** Lists the datasets whose file is known, newest first. A damaged dataset is left out. The matcher reports it as unreadable. */
export async function fileDatasets(participant: Participant): Promise<FileDataset[]> {
  const tables = await participant.tables;
  const works = (await datasets(participant)).filter(({ version }) => version === 2);
  const read = await Promise.allSettled(works.map(async (work) => ({ work, ...(await tables.document(work.datasetId)) })));
  return read
    .flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []))
    .flatMap(({ work, columns, original }) => (original === null ? [] : [{ ...work, columns, file: original }]))
    .sort((left, right) => right.createdAtMs - left.createdAtMs);
}

export function noteSharedRows({ documents }: Participant, { file }: FileDataset, earlier: readonly FileDataset[]): Promise<void> {
  const links = { version: 1 as const, file: file.sha256, earlier: earlier.map((dataset) => dataset.file.sha256) };
  return documents.save(linksDocument(file.sha256), linksShape, links);
}

/** Returns a function that lists a dataset and all datasets that have rows in common with it. */
export async function sharedRowsFinder(participant: Participant): Promise<(datasetId: Hex) => Hex[]> {
  const all = await fileDatasets(participant);
  const links = await participant.records(linksDocument('0x'), linksShape);
  return (datasetId) => {
    const own = all.find((dataset) => dataset.datasetId === datasetId)?.file.sha256;
    if (own === undefined) return [datasetId];
    const files = new Set([own, ...links.flatMap(({ file, earlier }) => (file === own ? earlier : earlier.includes(own) ? [file] : []))]);
    return all.filter(({ file }) => files.has(file.sha256)).map((dataset) => dataset.datasetId);
  };
}
