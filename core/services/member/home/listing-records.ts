/** The documents of a home's own listings. Only selling/listings/own-listings.ts writes them. */
import { z } from 'zod';
import { documentFamily } from '../../../sharing/documents.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';
import { type Listing, listingSchema, signedListingSchema } from '../../../sharing/listings/listing.ts';
import { shareSchema } from '../../../sharing/listings/share-rules.ts';
import type { LocalHome } from './ports.ts';

const versionSchema = z.strictObject({ listing: listingSchema, signed: signedListingSchema });
export type Version = z.infer<typeof versionSchema>;
const storedSchema = z.strictObject({
  version: z.literal(1),
  pseudonymIndex: z.int().min(0),
  /** Oldest first. */
  versions: z.array(versionSchema).min(1),
  /** The newest version that enough nodes have, and the market of those nodes. */
  sent: z.strictObject({ version: z.int(), market: hexOfLength(20) }).nullable(),
  /** The buyers whom the owner has approved (true) or refused (false). */
  buyers: z.record(z.string(), z.boolean()),
  /** The dataset that the owner gave the price, if the listing sells its copy without the original file. */
  sourceId: hexOfLength(32).exactOptional(),
  shares: z.array(shareSchema).exactOptional(),
});
export type StoredListing = z.infer<typeof storedSchema>;

export const listingDocument = documentFamily('listing-', storedSchema);

export function storedListings(participant: LocalHome): Promise<StoredListing[]> {
  return participant.records(listingDocument);
}

export const newestListing = ({ versions }: StoredListing): Listing => (versions.at(-1) as Version).listing;
