/**
 * Stores an owner's decisions to share or list data that were made while the network was down.
 * Each entry also keeps the circumstances of the decision, so it can be refused if they have changed before it is sent.
 * A sealed share is one that only the owner and its partner can read.
 */
import { z } from 'zod';
import { queueEntryView, saleDecision } from '../../../../operations/queue.ts';
import { documentFamily } from '../../../../sharing/documents/documents.ts';
import { type Outlet, outletSchema } from '../../../../sharing/seal/exposure.ts';
import type { LocalHome } from '../../home/ports.ts';

const queuedSaleSchema = queueEntryView.pick({ id: true, title: true, state: true, sinceMs: true, error: true }).extend({
  version: z.literal(1),
  decision: saleDecision,
  /**
   * A random value of the home that no backup includes.
   * It exposes an entry from a restored backup, which the owner may have cancelled since.
   */
  epoch: z.string(),
  /** The hash of the dataset's terms of use when the owner decided. */
  terms: z.string().nullable(),
  /** For a listing, the warning at that time that its readings are also in a sealed share, if any. */
  exposure: z.string().nullable(),
  /** For the sealed share of a dataset, a description of the readings that it covers. */
  sealed: outletSchema.shape.footprint.nullable(),
  shareId: z.string().nullable(),
});
export type QueuedSale = z.infer<typeof queuedSaleSchema>;

export const queuedSaleDocument = documentFamily('queued-sale-', queuedSaleSchema);

export const isUnsent = ({ state }: QueuedSale): boolean => state === 'queued' || state === 'sending';

/** Returns the queued entries, oldest first. */
export async function queuedSales(openHome: LocalHome): Promise<QueuedSale[]> {
  return (await openHome.records(queuedSaleDocument)).toSorted((left, right) => left.sinceMs - right.sinceMs);
}

/**
 * Lists the sealed shares that are not sent yet.
 * The owner is warned against uploading their readings without a seal from the moment that they are queued.
 */
export async function queuedSeals(openHome: LocalHome): Promise<Outlet[]> {
  const unsent = (await queuedSales(openHome)).filter(isUnsent);
  return unsent.flatMap(({ id, title, sealed }) => (sealed === null ? [] : [{ id, name: title, isSealed: true, footprint: sealed }]));
}
