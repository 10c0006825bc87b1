/**
 * Finds an owner's datasets that have rows in common. They count as one dataset in exclusive sales, which the market cannot enforce.
 * Datasets have rows in common if they come from the same file, or from two files that {@link noteSharedRows} has linked.
 */
import { z } from 'zod';
import type { TableDocument } from '../../../adapters/datasets/table-folder.ts';
import type { Hex } from '../../../base/bytes.ts';
import { mapInTurns } from '../../../base/in-turn.ts';
import type { DatasetWork } from '../../../sharing/dataset-record.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';
import type { Participant } from '../home/participant.ts';
import { datasetOverview, READS_AT_ONCE } from './datasets.ts';

const linksDocument = (file: Hex) => `shared-rows-${file.slice(2)}`;
/** Files are identified by their SHA-256. */
const linksShape = z.strictObject({ version: z.literal(1), file: hexOfLength(32), earlier: z.array(hexOfLength(32)) });

/** A dataset with its columns and the file that it was imported from. */
export type FileDataset = DatasetWork & Pick<TableDocument, 'columns'> & { readonly file: NonNullable<TableDocument['original']> };

/** The columns and the file of a dataset never change, so each open home reads them only once. */
const described = new WeakMap<Participant, Map<Hex, TableDocument>>();

/** Lists the datasets whose file is known, newest first. A damaged dataset is left out. The matcher reports it as unreadable. */
export async function fileDatasets(participant: Participant): Promise<FileDataset[]> {
  const tables = await participant.tables;
  const known = described.get(participant) ?? new Map<Hex, TableDocument>();
  described.set(participant, known);
  const works = (await datasetOverview(participant)).newestFirst.filter(({ version }) => version === 2);
  const unread = works.filter(({ datasetId }) => !known.has(datasetId));
  await mapInTurns(unread, READS_AT_ONCE, async ({ datasetId }) => {
    const [read] = await Promise.allSettled([tables.document(datasetId)]);
    if (read.status === 'fulfilled') known.set(datasetId, read.value);
  });
  return works.flatMap((work) => {
    const document = known.get(work.datasetId);
    return document?.original ? [{ ...work, columns: document.columns, file: document.original }] : [];
  });
}

export function noteSharedRows({ documents }: Participant, { file }: FileDataset, earlier: readonly FileDataset[]): Promise<void> {
  const links = { version: 1 as const, file: file.sha256, earlier: earlier.map((dataset) => dataset.file.sha256) };
  return documents.save(linksDocument(file.sha256), linksShape, links);
}

/** Returns a function that lists a dataset and all datasets that have rows in common with it. */
export async function sharedRowsFinder(participant: Participant): Promise<(datasetId: Hex) => Hex[]> {
  const all = await fileDatasets(participant);
  const links = await participant.records(linksDocument('0x'), linksShape);
  const fileOf = new Map(all.map(({ datasetId, file }) => [datasetId, file.sha256]));
  const ofFile = Map.groupBy(all, ({ file }) => file.sha256);
  const pairs = links.flatMap(({ file, earlier }) => earlier.flatMap((other) => [[file, other] as const, [other, file] as const]));
  const linked = Map.groupBy(pairs, ([file]) => file);
  return (datasetId) => {
    const own = fileOf.get(datasetId);
    if (own === undefined) return [datasetId];
    const files = new Set([own, ...(linked.get(own) ?? []).map(([, other]) => other)]);
    const found = [...files].flatMap((file) => ofFile.get(file) ?? []);
    return found.sort((left, right) => right.createdAtMs - left.createdAtMs).map((dataset) => dataset.datasetId);
  };
}
