/** Remembers that a restore has left datasets for later. The chain lists them, so the home stores only the block of the newest one. */
import { z } from 'zod';
import type { RecordedDataset } from '../../../adapters/chain/chain-history.ts';
import { datasetDocument } from '../../../sharing/dataset-record.ts';
import { deletionDocument, deletionSchema } from '../datasets/deletion-records.ts';
import type { LocalHome } from '../home/ports.ts';

export const backlogDocument = 'restore-backlog';
const backlogSchema = z.strictObject({ version: z.literal(1), lastBlock: z.int().min(0) });

/** Returns undefined if nothing is left. */
export async function backlogEnd(home: LocalHome): Promise<number | undefined> {
  return (await home.records(backlogDocument, backlogSchema))[0]?.lastBlock;
}

/** `later` is oldest first. */
export async function postponeDatasets(home: LocalHome, later: readonly RecordedDataset[]): Promise<void> {
  const lastBlock = later.at(-1)?.blockNumber ?? 0;
  if (lastBlock > ((await backlogEnd(home)) ?? 0)) await home.documents.save(backlogDocument, backlogSchema, { version: 1, lastBlock });
}

/** Returns the datasets that the home neither has nor has deleted. Reads no document. */
export async function lackingAmong({ documents }: LocalHome, records: readonly RecordedDataset[]): Promise<RecordedDataset[]> {
  const prefixes = [datasetDocument('0x'), ...deletionSchema.shape.state.options.map((state) => deletionDocument(state, '0x'))];
  const known = new Set<string>();
  for (const prefix of prefixes) for (const name of await documents.list(prefix)) known.add(`0x${name.slice(prefix.length)}`);
  return records.filter(({ datasetId }) => !known.has(datasetId));
}
