/** Declares the call that tells an owner who has a dataset's readings, and who can still get them. */

import { z } from 'zod';
import { vault } from '../../platform/operations/operation.ts';
import { address, datasetRef, id32, line, offerIdText, wei } from '../../platform/operations/shapes.ts';
import { termsOfUseView } from '../../trade/operations/catalogue.ts';

/** A version of the dataset, or a part or copy that the owner has made of that version. Only the latter have a `partName`. */
const coveredDataset = z.strictObject({ datasetId: id32, version: z.int(), partName: line(200).nullable() });
export type CoveredDataset = z.infer<typeof coveredDataset>;

/** An offer, a listing or a share, with the data that it delivers. */
export const holderView = coveredDataset.extend({
  /** Null for a listing, and for a share that has not been delivered. */
  offerId: offerIdText.nullable(),
  listingId: id32.nullable(),
  shareId: line(18).nullable(),
  /** The state of the offer. It is `none` until the offer is sent. */
  state: line(40).nullable(),
  /** The buyer or partner. Null for a listing, and while the member is unknown. */
  member: address.nullable(),
  /** The title of a listing or of an open offer's request, or the owner's name for the partner of an undelivered share. */
  title: line(200).nullable(),
  /** The owner's titles of the columns, without the time. Null if they are unknown. */
  columns: z.array(line(300)).nullable(),
  hasOriginal: z.boolean(),
  period: z.strictObject({ firstMs: z.number(), lastMs: z.number() }).nullable(),
  /** When the data was bought, or otherwise since when it is on offer. Null if that is unknown. */
  atMs: z.int().nullable(),
  price: wei.nullable(),
  terms: termsOfUseView,
});
export type HolderView = z.infer<typeof holderView>;

/** Each list of trades is sorted newest first. */
export const holdersView = z.strictObject({
  covered: z.array(coveredDataset),
  /** The storage nodes release the key once the price is locked, so this includes refunded buyers. */
  recipients: z.array(holderView),
  onOffer: z.array(holderView),
  /** The offers that have ended without a sale, or that the chain does not show. Their buyers have the inner key. */
  unsold: z.array(holderView),
});
export type HoldersView = z.infer<typeof holdersView>;

export const holderOperations = {
  /** Covers all versions of the dataset, also deleted ones, and their parts and copies. Works offline. */
  'dataset.holders': vault.query(datasetRef, holdersView, ['datasets', 'offers', 'listings', 'shares']),
} as const;

export function newestFirst(holders: readonly HolderView[]): HolderView[] {
  return holders.toSorted((left, right) => (right.atMs ?? 0) - (left.atMs ?? 0));
}
