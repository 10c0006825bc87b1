/** One record for each purchase whose data has arrived, and whose payment a restore of the network has lost. */
import { z } from 'zod';
import { documentFamily } from '../../../../sharing/documents.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import { deliverySchema } from '../../../../sharing/listings/delivery.ts';
import type { LocalHome } from '../../home/ports.ts';

export const deliveredPeriod = deliverySchema.pick({ listing: true, period: true, from: true, to: true });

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

/** Lists all lost payments, including those that have been paid again. */
export function lostPayments(participant: LocalHome): Promise<LostPayment[]> {
  return participant.records(lostPaymentDocument);
}

export function saveLostPayment({ documents }: LocalHome, payment: LostPayment): Promise<void> {
  return documents.save(lostPaymentDocument(payment.offerId), payment);
}

export async function noteDataDeleted(participant: LocalHome, offerId: string): Promise<void> {
  const payment = await participant.documents.load(lostPaymentDocument(offerId));
  if (payment !== undefined) await saveLostPayment(participant, { ...payment, isDeleted: true });
}
