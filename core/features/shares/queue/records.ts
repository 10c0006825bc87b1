/**
 * Stores an owner's decisions to share or list data that were made while the network was down.
 * Each entry also keeps the circumstances of the decision, so it can be refused if they have changed before it is sent.
 */
import { z } from 'zod';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { queueEntryView, saleDecision } from '../operations/queue.ts';

const queuedSaleSchema = queueEntryView.pick({ id: true, title: true, state: true, sinceMs: true, error: true }).extend({
  version: z.literal(1),
  decision: saleDecision,
  /**
   * A random value that changes whenever the member's data is restored from a backup.
   * An entry with an older value is not sent, because the owner may have cancelled it after making that backup.
   */
  epoch: z.string(),
  /** The hash of the dataset's terms of use when the owner decided. */
  terms: z.string().nullable(),
  shareId: z.string().nullable(),
});
export type QueuedSale = z.infer<typeof queuedSaleSchema>;

export const queuedSaleDocument = documentFamily('queued-sale-', queuedSaleSchema);

export const isUnsent = ({ state }: QueuedSale): boolean => state === 'queued' || state === 'sending';

/** Returns the queued entries, oldest first. */
export async function queuedSales(openHome: LocalHome): Promise<QueuedSale[]> {
  return (await openHome.records(queuedSaleDocument)).toSorted((left, right) => left.sinceMs - right.sinceMs);
}
