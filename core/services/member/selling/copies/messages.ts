/** The messages about copies between a member and its delegate (docs/spec/app.md, "Selling while locked"). */
import { z } from 'zod';
import { path } from '../../../../operations/shapes.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import { lineageSchema } from '../../../../sharing/lineage.ts';
import { listingSchema } from '../../../../sharing/listings/listing.ts';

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

/** What the delegate has made of one of its member's datasets. */
export const copyReport = z.strictObject({
  sourceId: hexOfLength(32),
  /** Covers the copies and their parts, including deleted ones. */
  lineages: z.array(lineageSchema),
  previews: z.array(listingSchema.shape.preview),
  /** Whether a listing runs, or an offer has not ended. */
  isOnSale: z.boolean(),
  isDeleted: z.boolean(),
});
export type CopyReport = z.infer<typeof copyReport>;
