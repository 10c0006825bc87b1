/** Declares the call that tells an owner who has a dataset's readings, and who can still get them. */

import { z } from 'zod';
import { type PreviewLevel, previewLevel } from '../../dataset/table/preview-shape.ts';
import { standalone } from '../../platform/operations/operation.ts';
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
  /** The preview that came with an offer, or the most detailed one that a listing has had. */
  preview: previewLevel.exactOptional(),
  /** Who may buy from a listing. In `disclosed`, only `link` hides the description from other members. */
  admits: z.enum(['all', 'approved', 'link']).exactOptional(),
});
export type HolderView = z.infer<typeof holderView>;

/** What each step shows to those who have not received the data. The first three show it to members, and the others to the operator. */
const disclosures = {
  listing: ['title', 'description', 'column-names', 'rows-and-days', 'conditions', 'price', 'owner'],
  entry: ['title', 'column-names', 'rows-and-days', 'owner'],
  offer: ['requested-column-names', 'rows-and-days', 'conditions', 'price', 'owner'],
  upload: ['readings'],
  complaint: ['readings'],
} as const;
const step = z.enum(['listing', 'entry', 'offer', 'upload', 'complaint']);
export type Step = z.infer<typeof step>;

export const factsDisclosedBy = (by: Step, preview?: PreviewLevel | null) => [
  ...disclosures[by],
  ...(preview ? [`preview-${preview}`] : []),
];

/** `state` is `open` while the owner can still take the listing, the entry or the upload from the storage nodes. */
export const disclosureView = holderView.extend({ step });
export type DisclosureView = z.infer<typeof disclosureView>;

export function audienceOf({ step, admits }: Pick<DisclosureView, 'step' | 'admits'>): 'operator' | 'link' | 'members' {
  if (step === 'upload' || step === 'complaint') return 'operator';
  return admits === 'link' ? 'link' : 'members';
}

/** Each list of trades is sorted newest first. */
export const holdersView = z.strictObject({
  covered: z.array(coveredDataset),
  /** The storage nodes release the key once the price is locked, so this includes refunded buyers. */
  recipients: z.array(holderView),
  onOffer: z.array(holderView),
  /** The offers that have ended without a sale, or that the chain does not show. Their buyers have the inner key. */
  unsold: z.array(holderView),
  /** What members or the operator can read without an offer. Ended listings and entries stay, because anybody may have kept them. */
  disclosed: z.array(disclosureView),
});
export type HoldersView = z.infer<typeof holdersView>;

const topics = ['datasets', 'offers', 'listings', 'shares', 'catalogue'] as const;

export const holderOperations = {
  /** Covers all versions of the dataset, also deleted ones, and their parts and copies. Works offline. */
  'dataset.holders': standalone.query(datasetRef, holdersView, topics, { filtersByDataset: true }),
  'dataset.allHolders': standalone.query(z.strictObject({ datasetIds: z.array(id32) }), z.array(holdersView), topics),
} as const;

export const newestFirst = (left: HolderView, right: HolderView): number => (right.atMs ?? 0) - (left.atMs ?? 0);
