/** Stores the shares and listings that wait for the network. */
import { z } from 'zod';
import { queueEntryView, saleDecision } from '../../../../operations/queue.ts';
import { documentFamily } from '../../../../sharing/documents.ts';
import { type Outlet, outletSchema } from '../../../../sharing/seal/exposure.ts';
import type { LocalHome } from '../../home/ports.ts';

const queuedSaleSchema = queueEntryView.pick({ id: true, title: true, state: true, sinceMs: true, error: true }).extend({
  version: z.literal(1),
  decision: saleDecision,
  /** The home's epoch, which every restore loses. A backup may hold an entry that the owner has cancelled since. */
  epoch: z.string(),
  /** The hash of the dataset's terms of use when the owner decided. */
  terms: z.string().nullable(),
  /** For a listing: the warning about sealed readings at that time. */
  exposure: z.string().nullable(),
  /** The readings of a dataset's sealed share. */
  sealed: outletSchema.shape.footprint.nullable(),
  shareId: z.string().nullable(),
});
export type QueuedSale = z.infer<typeof queuedSaleSchema>;

export const queuedSaleDocument = documentFamily('queued-sale-', queuedSaleSchema);

export const isUnsent = ({ state }: QueuedSale): boolean => state === 'queued' || state === 'sending';

/** Oldest first. */
export async function queuedSales(participant: LocalHome): Promise<QueuedSale[]> {
  return (await participant.records(queuedSaleDocument)).toSorted((left, right) => left.sinceMs - right.sinceMs);
}

/** A sealed share protects its readings from the moment that it is queued. */
export async function queuedSeals(participant: LocalHome): Promise<Outlet[]> {
  const unsent = (await queuedSales(participant)).filter(isUnsent);
  return unsent.flatMap(({ id, title, sealed }) => (sealed === null ? [] : [{ id, name: title, isSealed: true, footprint: sealed }]));
}
