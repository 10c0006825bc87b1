/** Keeps the earlier versions of a subscribed listing. Views and exports check each period against its version, also offline. */
import { z } from 'zod';
import { ifWritable } from '../../../../adapters/system/atomic-file.ts';
import { documentFamily } from '../../../../sharing/documents.ts';
import { linkOf } from '../../../../sharing/listings/link.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';
import type { LocalHome, TradingHome } from '../../home/ports.ts';
import { type KnownListing, readListing } from '../../market/catalogue/read-listings.ts';
import { acceptedShape } from '../orders/record.ts';

const versionDocument = documentFamily('subscribed-version-', z.strictObject({ version: z.literal(1), listing: acceptedShape.listing }));

export function keepVersion({ documents }: LocalHome, listing: Listing): Promise<void> {
  return documents.save(versionDocument(`${listing.listingId}-${listing.version}`), { version: 1, listing });
}

/** Asks the storage nodes only for a version that the home lacks. @throws the errors of {@link readListing} */
export async function readBoughtVersion(
  home: TradingHome,
  { listing: { listingId }, secret }: KnownListing,
  version: number,
): Promise<Listing> {
  const stored = await home.record(versionDocument(`${listingId}-${version}`));
  if (stored !== undefined) return stored.listing;
  const { listing } = await readListing(home, linkOf({ listingId, secret }), version);
  await ifWritable(() => keepVersion(home, listing));
  return listing;
}
