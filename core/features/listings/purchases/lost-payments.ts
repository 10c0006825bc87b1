/**
 * Stores a buyer's lost payments. When a network is restored from a backup, its chain loses the latest sales, although the buyers already
 * have the data. The home keeps one record for each such purchase, and calls the purchase *kept* until it is paid again.
 * Removing bought data keeps the records of the purchases, and notes the deletion in those of lost payments.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { archiveOf } from '../../../platform/home/archive.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { deliveredPeriod } from '../../../platform/rules/market/delivery-claim.ts';
import { loadPurchase } from '../../../trade/buyer/purchases.ts';
import { boughtDocument } from '../../../trade/rules/purchase-workflow.ts';
import { FREE_WEI } from '../rules/order.ts';

const lostPaymentSchema = z.strictObject({
  version: z.literal(1),
  offerId: z.string(),
  datasetId: hexOfLength(32),
  pseudonymIndex: z.int(),
  listingId: hexOfLength(32).nullable(),
  title: z.string(),
  owner: hexOfLength(20).nullable(),
  price: z.string().nullable(),
  delivery: deliveredPeriod.nullable(),
  /** Whether the user has deleted the data. */
  isDeleted: z.boolean(),
});
export type LostPayment = z.infer<typeof lostPaymentSchema>;

export const lostPaymentDocument = documentFamily('unpaid-', lostPaymentSchema);

/** Whether the purchase was free. The market's minimum price stands in for a price of zero, so nothing is owed for it. */
export const isFree = ({ price }: LostPayment): boolean => price === String(FREE_WEI);

/** Whether the data of an offer has passed its check before a restore, and the chain does not show it as paid. */
export async function isKept(openHome: ReadingHome, offerId: string): Promise<boolean> {
  if ((await openHome.record(lostPaymentDocument(offerId))) === undefined) return false;
  return (await openHome.trade.offer(BigInt(offerId)))?.state !== 'paid';
}

/** Lists all lost payments, including those that have been paid again. */
export function lostPayments(openHome: LocalHome): Promise<LostPayment[]> {
  return openHome.records(lostPaymentDocument);
}

export function saveLostPayment({ documents }: LocalHome, payment: LostPayment): Promise<void> {
  return documents.save(lostPaymentDocument(payment.offerId), payment);
}

async function noteDataDeleted(openHome: LocalHome, offerId: string): Promise<void> {
  const payment = await openHome.documents.load(lostPaymentDocument(offerId));
  if (payment !== undefined) await saveLostPayment(openHome, { ...payment, isDeleted: true });
}

/** Deletes the data of ended purchases, from their folders and from the archive. */
export async function removeData(openHome: LocalHome, offerIds: readonly string[]): Promise<void> {
  const archive = archiveOf(openHome.home);
  for (const offerId of offerIds) {
    await noteDataDeleted(openHome, offerId);
    await (await openHome.tables).removeReceived(offerId);
  }
  archive.removeData(offerIds);
  for (const offerId of offerIds.filter((each) => !archive.has(each))) {
    // Lists cache the view of an ended purchase. Saving its unchanged document clears that cache.
    const work = await loadPurchase(openHome, offerId);
    if (work !== undefined) await openHome.documents.save(boughtDocument(offerId), work);
  }
}
