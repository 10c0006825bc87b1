/**
 * Decides for whose key an offer is sealed, and remembers everybody who got one (docs/spec/trade.md#the-seal).
 * Invariants: an offer keeps the buyer and the key of its draft, whatever the chain shows later. The home notes that buyer before the inner
 * key or a preview leaves, because the operator can read a transaction and then drop it.
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { createQueue } from '../../base/task-queue.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { RequestWithDescription } from '../market/requests/published-requests.ts';
import { type DatasetWork, datasetDocument, isPlainDataset, isReadableByOperator } from '../rules/datasets/dataset-record.ts';
import { recipientOf, requestHashOf, requireKey } from '../rules/seals/recipient.ts';

type Request = RequestWithDescription['request'];

/** A buyer's first offer. */
export const noteSchema = z.strictObject({ buyer: hexOfLength(20), offerId: z.string(), atMs: z.int() });
type Note = z.infer<typeof noteSchema>;
const offeredToDocument = documentFamily('offered-to-', z.strictObject({ version: z.literal(1), notes: z.array(noteSchema) }));
const noting = createQueue();

/** Whether an offer of this dataset ends with a tagged seal. */
export function needsTag(dataset: DatasetWork): boolean {
  return isPlainDataset(dataset) && !isReadableByOperator(dataset);
}

/**
 * A request without a key can get only a file that has no seal, and no preview. `datasetId` is null for a part that is not made yet.
 * @throws AppError `REQUEST_WITHOUT_KEY`
 */
export async function requireSealable(openHome: LocalHome, request: Request, datasetId: Hex | null, preview?: PreviewLevel): Promise<void> {
  const dataset = datasetId === null ? undefined : await openHome.record(datasetDocument(datasetId));
  if (dataset === undefined || needsTag(dataset) || preview !== undefined) requireKey(recipientOf(request));
}

/** Refuses a request that differs from the one that the owner has decided on. @throws AppError `OFFER_REQUEST_CHANGED` */
export function requireSameRequest(decidedOn: string | undefined, request: Request): void {
  if (decidedOn === undefined || decidedOn === requestHashOf(request)) return;
  throw new AppError('OFFER_REQUEST_CHANGED', {
    what: 'The network now shows another buyer, key or conditions for the request of this offer. A published request never changes.',
    consequence: 'The offer was not sent.',
    remedy: 'Cancel this offer. If this happens again, do not trust the operator of the network.',
  });
}

/** Notes a buyer under the id of the data, once. */
export function noteRecipient({ documents }: LocalHome, id: Hex, note: Note): Promise<void> {
  return noting(async () => {
    const notes = (await documents.load(offeredToDocument(id)))?.notes ?? [];
    if (notes.some(({ buyer }) => buyer === note.buyer)) return;
    await documents.save(offeredToDocument(id), { version: 1, notes: [...notes, note] });
  });
}

export async function notedRecipients(openHome: LocalHome, id: Hex): Promise<readonly Note[]> {
  return (await openHome.record(offeredToDocument(id)))?.notes ?? [];
}
