/**
 * Defines the documents in which an owner's home stores its listings. A listing offers a dataset or feed at a price.
 * Each change makes a new signed version, which is sent to the storage nodes.
 * Apart from restores, only selling/own-listings.ts writes these documents.
 */
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { type Documents, documentFamily, recordReader } from '../../platform/rules/documents/documents.ts';
import { type Listing, listingSchema, signedListingSchema } from './rules/listing.ts';
import { shareSchema } from './rules/share-rules.ts';

const versionSchema = z.strictObject({ listing: listingSchema, signed: signedListingSchema });
export type Version = z.infer<typeof versionSchema>;
const storedSchema = z.strictObject({
  version: z.literal(1),
  pseudonymIndex: z.int().min(0),
  /** Oldest first. */
  versions: z.array(versionSchema).min(1),
  /** The newest version that has reached enough storage nodes, and the market contract to which those nodes belong. */
  sent: z.strictObject({ version: z.int(), market: hexOfLength(20) }).nullable(),
  /** The buyers whom the owner has approved (true) or refused (false). */
  buyers: z.record(z.string(), z.boolean()),
  /** The dataset that the owner chose to list. Set only if the listing actually sells a copy of it, with or without the original file. */
  sourceId: hexOfLength(32).exactOptional(),
  /** Set once the owner has chosen that buyers get the original file. Listings of 0.7.0 included the file without that choice. */
  hasChosenOriginal: z.literal(true).exactOptional(),
  /** Set from a correction of the listing's readings until the owner chooses to sell them anyway. */
  isCorrected: z.literal(true).exactOptional(),
  /** Set from a restore until the owner confirms the listing of a dataset, because the home may have forgotten a correction or a refusal. */
  isRestored: z.literal(true).exactOptional(),
  shares: z.array(shareSchema).exactOptional(),
  /** The shares that have had a channel, by id. `off` means that the owner has since agreed to sell that share's periods again. */
  channels: z.record(z.string(), z.enum(['on', 'off'])).exactOptional(),
  /** The time of the backup from which a feed for partners was restored. The next confirmation of a partner removes it. */
  backupAtMs: z.int().exactOptional(),
});
export type StoredListing = z.infer<typeof storedSchema>;

export const listingDocument = documentFamily('listing-', storedSchema);

export function storedListings(openHome: LocalHome): Promise<StoredListing[]> {
  return openHome.records(listingDocument);
}

export const newestListing = ({ versions }: StoredListing): Listing => (versions.at(-1) as Version).listing;

/** Whether a share's periods travel only through its channel, and are never sold (docs/spec/channels.md#key-trades). */
export const hasChannel = ({ channels }: StoredListing, shareId: Hex): boolean => channels?.[shareId] === 'on';

/**
 * Makes the listings of a restored backup wait for their owner, who may have corrected readings or refused an approved buyer since then.
 * A feed for partners notes the backup's time, unless it is unconfirmed since an earlier restore.
 */
export async function noteRestoredListings(documents: Documents, backupAtMs: number): Promise<void> {
  // An unreadable listing must not prevent the restore. It sends nothing, and the program reports it when it opens the home.
  for (const stored of await recordReader(documents, () => undefined).records(listingDocument)) {
    const { listingId, partnersOnly, feed, ended } = newestListing(stored);
    if (ended) continue;
    const refusals = Object.entries(stored.buyers).filter(([, isApproved]) => !isApproved);
    const restored = { ...stored, buyers: Object.fromEntries(refusals) };
    if (feed === null) restored.isRestored = true;
    else if (partnersOnly) restored.backupAtMs ??= backupAtMs;
    await documents.save(listingDocument(listingId), restored);
  }
}
