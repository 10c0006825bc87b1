/** The stored record of an order. */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';
import { listingSchema } from '../../../sharing/listings/listing.ts';

/** The fields of a stored order or subscription that hold its version of the listing. */
export const acceptedShape = {
  listing: listingSchema,
  owner: hexOfLength(20),
  secret: hexOfLength(32).nullable(),
  pseudonymIndex: z.int().min(0),
};

export const orderRecordSchema = z.strictObject({
  version: z.literal(1),
  ...acceptedShape,
  requestId: hexOfLength(32),
  deadline: z.int(),
  isCancelled: z.boolean(),
});
export type OrderRecord = z.infer<typeof orderRecordSchema>;
export const orderDocument = (requestId: Hex) => `order-${requestId.slice(2)}`;
