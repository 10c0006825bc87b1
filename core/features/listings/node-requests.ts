/** Sends listings and their previews to one storage node, and fetches them (docs/spec/catalogue.md). Callers check signatures and hashes. */
import { fallBackTo } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { tradeMessagesVersion } from '../../platform/rules/market/messages.ts';
import type { SignedRequests } from '../../platform/rules/market/ports.ts';
import { previewBoxSchema } from '../../platform/rules/market/preview-claim.ts';
import { type ListingPage, listingMessageSchema, listingPageSchema, type SignedListing, versionNumbersSchema } from './rules/listing.ts';

const nullIfUnknown = fallBackTo(null, 'PROXY_LISTING_UNKNOWN');

export function putListing(node: SignedRequests, listing: SignedListing): Promise<void> {
  return node.sendJson({ method: 'PUT', path: '/v2/listings', value: { version: tradeMessagesVersion, listing } });
}

/** Returns one version of a listing, by default the newest. Returns null if the node has none. */
export async function getListing(node: SignedRequests, id: Hex, version?: number, signal?: AbortSignal): Promise<SignedListing | null> {
  const request = { method: 'GET', path: `/v2/listings/${id}/${version ?? 'newest'}`, signal };
  return (await node.requestJson(request, listingMessageSchema).catch(nullIfUnknown))?.listing ?? null;
}

/** Returns the number of each listing's newest version, or 0. */
export async function getListingVersions(node: SignedRequests, listingIds: readonly Hex[], signal?: AbortSignal): Promise<number[]> {
  const request = { method: 'POST', path: '/v2/listing-versions', value: { version: tradeMessagesVersion, listingIds }, signal };
  return (await node.requestJson(request, versionNumbersSchema)).newest;
}

/** Returns the newest versions of the catalogue's listings, or of the caller's. */
export async function getListingPage(node: SignedRequests, whose: 'all' | 'own', from: Hex, signal?: AbortSignal): Promise<ListingPage> {
  const request = { method: 'GET', path: `/v2/listing-pages/${whose}/${from}`, signal };
  return node.requestJson(request, listingPageSchema);
}

export function putListingPreview(node: SignedRequests, listingId: Hex, hash: Hex, box: Uint8Array): Promise<void> {
  const value = { version: tradeMessagesVersion, hash, box: toHex(box) };
  return node.sendJson({ method: 'PUT', path: `/v2/listing-previews/${listingId}`, value });
}

/** @throws AppError `PROXY_LISTING_UNKNOWN` if the node has no preview of this listing */
export async function getListingPreview(node: SignedRequests, listingId: Hex, signal?: AbortSignal): Promise<Uint8Array> {
  const request = { method: 'GET', path: `/v2/listing-previews/${listingId}`, signal };
  return fromHex((await node.requestJson(request, previewBoxSchema)).box);
}
