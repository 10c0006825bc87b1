/**
 * The messages between a member and its delegate, a second home that sells copies of the member's datasets while the app is locked
 * (docs/spec/app.md, "Selling while locked").
 * The member sends a grant to let the delegate copy a dataset, and the delegate reports the state of its copies.
 */
import { z } from 'zod';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { listingSchema } from '../../features/listings/rules/listing.ts';
import { path } from '../../platform/operations/shapes.ts';
import { noteSchema } from '../../trade/owner/recipients.ts';
import { lineageSchema } from '../../trade/rules/datasets/dataset-record.ts';

export const datasetIds = z.array(hexOfLength(32));

/** Lets the delegate copy one dataset. */
export const copyGrant = z.strictObject({
  name: z.string(),
  /** Secret. The key opens this folder and no other. */
  folder: z.strictObject({ path, key: hexOfLength(32) }),
  lineage: lineageSchema,
  terms: z.string().nullable(),
});
export type CopyGrant = z.infer<typeof copyGrant>;

/** The delegate's report on its copies of the member's dataset `sourceId`. */
export const copyReport = z.strictObject({
  sourceId: hexOfLength(32),
  /** The records of origin of the copies and of the parts cut from them, including deleted ones. */
  lineages: z.array(lineageSchema),
  /** Who got an offer of each copy or part. */
  recipients: z.array(noteSchema.extend({ datasetId: hexOfLength(32) })),
  previews: z.array(listingSchema.shape.preview),
  /** Whether a copy has an active listing, or an offer that has not ended. */
  isOnSale: z.boolean(),
  isPublic: z.boolean(),
  isDeleted: z.boolean(),
});
export type CopyReport = z.infer<typeof copyReport>;
