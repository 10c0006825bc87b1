/**
 * Records which of a member's datasets were copied to a delegate, a separate home that sells them from an unattended computer.
 * A copy has its own dataset id but the same readings, so the member must consider the copies before promising a buyer exclusivity.
 * The record is therefore kept even after the dataset is deleted.
 */
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';

const copiedSchema = z.strictObject({
  version: z.literal(1),
  datasetId: hexOfLength(32),
  /** Whether the delegate may make an offer at any moment. The member then makes no exclusive offer of these readings. */
  isOnSale: z.boolean(),
  /** Set if the delegate offers a copy to every member. */
  isPublic: z.literal(true).exactOptional(),
  /** The dataset ids of the delegate's copies, and of the parts that were cut from them. */
  copyIds: z.array(hexOfLength(32)),
  /** Set from a correction of the readings until the delegate has stopped selling them. */
  isCorrected: z.literal(true).exactOptional(),
});
export type Copied = z.infer<typeof copiedSchema>;

export const copiedDocument = documentFamily('copied-', copiedSchema);

export function copiedDatasets(openHome: LocalHome): Promise<Copied[]> {
  return openHome.records(copiedDocument);
}

/** Returns the record of a dataset's copies, or an empty record if it was never copied. */
export async function copyRecordOf({ documents }: LocalHome, datasetId: Hex): Promise<Copied> {
  return (await documents.load(copiedDocument(datasetId))) ?? { version: 1, datasetId, isOnSale: false, copyIds: [] };
}

export function saveCopied({ documents }: LocalHome, copied: Copied): Promise<void> {
  return documents.save(copiedDocument(copied.datasetId), copied);
}

/** Returns the member's own dataset for the id of a delegate's copy. Any other id is returned as it is. */
export async function sourceOfCopy(openHome: LocalHome, datasetId: Hex): Promise<Hex> {
  return (await copiedDatasets(openHome)).find(({ copyIds }) => copyIds.includes(datasetId))?.datasetId ?? datasetId;
}
