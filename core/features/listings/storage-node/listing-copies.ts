/**
 * Tells a storage node's copier (core/trade/storage-node/copier.ts) how to copy listings and their previews from another node.
 * The other node is not trusted, so each item passes the same checks as an upload.
 */
import { fallBackTo } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { previewHash } from '../../../dataset/table/preview.ts';
import { entityRoles } from '../../../platform/rules/chain/chain-reader.ts';
import type { CopyKind, NodeContext } from '../../../trade/storage-node/extension.ts';
import { getListing, getListingPreview } from '../node-requests.ts';
import { isListingSigned, openListing, openWithLink, type SignedListing } from '../rules/listing.ts';
import { fitsVersions, storedListing, storedListingPreview, storeListing, storeListingPreview } from './listings.ts';

export function listingCopies(options: NodeContext): CopyKind {
  const { database, chain, network, scheduler } = options;
  return {
    need: async ({ id, revision }) => (storedListing(database, id, revision) === undefined ? 'missing' : 'settled'),
    async copy({ id, revision }, { client }) {
      const listing = await getListing(client, id, revision, scheduler.signal);
      if (listing === null) return 'absent';
      if (listing.listingId !== id || listing.version !== revision || !isListingSigned(listing, network)) return 'invalid';
      const owner = await chain.entity(listing.owner);
      // This proxy may not have seen the owner's enrolment yet.
      if (owner === null || (owner.roles & entityRoles.owner) === 0) return 'absent';
      if (fitsVersions(database, listing)) storeListing(options, listing);
      return 'settled';
    },
  };
}

export function previewCopies(options: NodeContext): CopyKind {
  const { database, usage, scheduler } = options;
  const need = (id: Hex, revision: number) => {
    const newest = storedListing(database, id);
    if (newest === undefined || newest.version < revision) return 'early';
    if (usage.isFreed(newest.owner)) return 'settled';
    return newest.ended || newest.version > revision || storedListingPreview(database, id) !== undefined ? 'settled' : 'missing';
  };
  return {
    need: async ({ id, revision }) => need(id, revision),
    async copy({ id, revision }, { client }) {
      const box = await getListingPreview(client, id, scheduler.signal).catch(fallBackTo(null, 'PROXY_LISTING_UNKNOWN'));
      if (box === null) return 'absent';
      const listing = storedListing(database, id, revision);
      const hash = listing && (await checkedHash(listing, box));
      if (!listing || !hash) return 'invalid';
      // Check again, because the owner may have sent a newer version or a preview during the download.
      if (need(id, revision) === 'missing') storeListingPreview(options, listing, hash, box);
      return 'settled';
    },
  };
}

/**
 * Returns the hash of the encrypted preview `box` if its content matches the hash in the listing, and otherwise null.
 * A `sealed` listing is private and encrypted, so this proxy cannot check its preview, and returns an empty hash.
 */
async function checkedHash(signed: SignedListing, box: Uint8Array): Promise<Hex | null> {
  if (signed.sealed) return '0x';
  const text = await openWithLink({ listingId: signed.listingId, secret: null }, 'listing-preview', box);
  const expectedHash = (await openListing(signed, null))?.preview?.hash;
  return text !== null && previewHash(text) === expectedHash ? expectedHash : null;
}
