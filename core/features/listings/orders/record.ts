/**
 * Defines the document in which a buyer's home stores an order, the automatic purchase of one listed dataset. The document holds the
 * accepted listing and the ids of the order's requests. The order's progress is not stored, because it is read from the chain.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { MARKETS_MAX } from '../../../platform/rules/network/network-file.ts';
import { listingSchema } from '../rules/listing.ts';

/** The fields of a stored order or subscription that hold its version of the listing. */
export const acceptedShape = {
  listing: listingSchema,
  owner: hexOfLength(20),
  secret: hexOfLength(32).nullable(),
  pseudonymIndex: z.int().min(0),
};

const orderRecordSchema = z.strictObject({
  version: z.literal(1),
  ...acceptedShape,
  /** The id of the order's first request, which also serves as the order's id. */
  requestId: hexOfLength(32),
  /** The requests that replaced the first one when the order moved to a newer market contract, oldest first. */
  successors: z.array(hexOfLength(32)).max(MARKETS_MAX).exactOptional(),
  deadline: z.int(),
  isCancelled: z.boolean(),
});
export type OrderRecord = z.infer<typeof orderRecordSchema>;
export const orderDocument = documentFamily('order-', orderRecordSchema);
export const requestsOf = ({ requestId, successors = [] }: OrderRecord): Hex[] => [requestId, ...successors];
