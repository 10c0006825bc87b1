/**
 * Stores and serves listings and their previews at a storage node, or proxy (docs/spec/catalogue.md). A listing is an owner's signed
 * description, with a price, of a dataset or a feed (a machine's ongoing readings). A `sealed` listing is encrypted, and is not public. The
 * owner changes or ends a listing by publishing a new version, so a stored version never changes.
 */

import type { DatabaseSync } from 'node:sqlite';
import type { FastifyInstance } from 'fastify';
import { AppError } from '../../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { inTransaction } from '../../../platform/home/service-database.ts';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import { newPreviewSchema, PREVIEW_BOX_BYTES_MAX } from '../../../platform/rules/market/preview-claim.ts';
import type { NodeContext } from '../../../trade/storage-node/extension.ts';
import {
  isListingSigned,
  type ListingPage,
  listingMessageSchema,
  PAGE_LISTINGS,
  PRICED_BYTES_MAX,
  type SignedListing,
  versionsRequestSchema,
} from '../rules/listing.ts';

/** The tables added in version 6 of the proxy's database. `shown` is 1 if the catalogue's pages include the listing. */
export const listingTables = `
CREATE TABLE listing (
  listing_id TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  newest INTEGER NOT NULL,
  shown INTEGER NOT NULL
) STRICT;
CREATE TABLE listing_version (
  listing_id TEXT NOT NULL,
  version INTEGER NOT NULL,
  signed TEXT NOT NULL,
  PRIMARY KEY (listing_id, version)
) STRICT`;

/** Added in version 13. */
export const endedColumn = `
ALTER TABLE listing ADD ended INTEGER NOT NULL DEFAULT 0;
UPDATE listing SET ended = 1 WHERE listing_id IN (SELECT listing_id FROM listing_version WHERE signed ->> 'ended')`;

/** The quota for versions is this many times the quota for listings. */
const VERSIONS_EACH = 4;

export function addListingRoutes(app: FastifyInstance, options: NodeContext): void {
  const { database, network, notFreed, authenticateOwner, authenticateParty, authenticateReader } = options;
  app.put('/v2/listings', { bodyLimit: 4 * PRICED_BYTES_MAX }, async (request, reply) => {
    const { listing } = readJsonBody(bodyBytes(request), listingMessageSchema);
    // An owner whose enrolment has expired can still end a listing.
    const isEnd = listing.ended && storedListing(database, listing.listingId) !== undefined;
    const { pseudonym } = await (isEnd ? authenticateParty : authenticateOwner)(request);
    if (pseudonym !== listing.owner || !isListingSigned(listing, network)) throw notTheOwner();
    storeListing(options, listing);
    return reply.code(204).send();
  });
  app.get<{ Params: { id: string; version: string } }>('/v2/listings/:id/:version', async (request) => {
    await authenticateReader(request);
    const { id, version } = request.params;
    return {
      version: 2,
      listing: storedListing(database, id, version === 'newest' ? undefined : Number(version) || 0) ?? throwListingUnknown(),
    };
  });
  app.post('/v2/listing-versions', async (request) => {
    await authenticateReader(request);
    const { listingIds } = readJsonBody(bodyBytes(request), versionsRequestSchema);
    const statement = database.prepare('SELECT newest FROM listing WHERE listing_id = ?');
    return { version: 2, newest: listingIds.map((listingId) => statement.get(listingId)?.newest ?? 0) };
  });
  app.get<{ Params: { whose: string; from: string } }>('/v2/listing-pages/:whose/:from', async (request): Promise<ListingPage> => {
    const { pseudonym } = await authenticateParty(request);
    const { whose, from } = request.params;
    const ids = database
      .prepare(
        `SELECT listing_id FROM listing WHERE listing_id >= ? AND IIF(?, owner = ?, shown AND ${notFreed}) ORDER BY listing_id LIMIT ?`,
      )
      .all(from, Number(whose === 'own'), pseudonym, PAGE_LISTINGS + 1)
      .map((row) => row.listing_id as Hex);
    return {
      version: 2,
      listings: ids.slice(0, PAGE_LISTINGS).flatMap((id) => storedListing(database, id) ?? []),
      next: ids[PAGE_LISTINGS] ?? null,
    };
  });
  const bodyLimit = 2 * PREVIEW_BOX_BYTES_MAX + 1024;
  app.put<{ Params: { id: string } }>('/v2/listing-previews/:id', { bodyLimit }, async (request, reply) => {
    const { pseudonym } = await authenticateOwner(request);
    const { hash, box } = readJsonBody(bodyBytes(request), newPreviewSchema);
    const listing = storedListing(database, request.params.id) ?? throwListingUnknown();
    if (listing.owner !== pseudonym) throw notTheOwner();
    if (listing.ended) throw outdated();
    storeListingPreview(options, listing, hash, fromHex(box));
    return reply.code(204).send();
  });
  app.get<{ Params: { id: string } }>('/v2/listing-previews/:id', async (request) => {
    await authenticateReader(request);
    return { version: 2, box: toHex(storedListingPreview(database, request.params.id) ?? throwListingUnknown()) };
  });
}

const previewName = (listingId: string) => `listing ${listingId}`;

export function storedListingPreview(database: DatabaseSync, listingId: string): Uint8Array | undefined {
  return database.prepare('SELECT content FROM preview WHERE name = ?').get(previewName(listingId))?.content as Uint8Array | undefined;
}

/**
 * Stores a preview under its listing, not under a dataset, because a feed's preview must remain after the data that it shows is deleted.
 */
export function storeListingPreview({ previews }: NodeContext, { listingId, owner }: SignedListing, hash: Hex, content: Uint8Array): void {
  previews.store({ name: previewName(listingId), datasetId: listingId, owner, hash, content });
}

export function storedListing(database: DatabaseSync, listingId: string, version?: number): SignedListing | undefined {
  const row = database
    .prepare('SELECT signed FROM listing_version JOIN listing USING (listing_id) WHERE listing_id = ? AND version = IFNULL(?, newest)')
    .get(listingId, version ?? null);
  return row && JSON.parse(row.signed as string);
}

/** Returns whether this version can be stored: its number must be unused, and no version may come after one that ends the listing. */
export function fitsVersions(database: DatabaseSync, { listingId, version, ended }: SignedListing): boolean {
  const newest = storedListing(database, listingId);
  const followsEnd = version > (newest?.version ?? 0) ? newest?.ended : ended;
  return !followsEnd && storedListing(database, listingId, version) === undefined;
}

export function storeListing(options: NodeContext, listing: SignedListing): void {
  const { database, limits, notFreed } = options;
  const { listingId, owner, version, sealed, ended } = listing;
  const sameVersion = storedListing(database, listingId, version);
  const newest = storedListing(database, listingId);
  if (sameVersion?.signature === listing.signature) return;
  const isNewest = version > (newest?.version ?? 0);
  if (!fitsVersions(database, listing)) throw outdated();
  // The version that ends a listing is exempt from the quota, because no further version can follow it.
  if (newest === undefined || !ended) {
    requireRoom(options, owner, newest === undefined);
    options.disk.requireRoom(owner, JSON.stringify(listing).length);
  }
  inTransaction(database, () => {
    database.prepare('INSERT INTO listing_version VALUES (?, ?, ?)').run(listingId, version, JSON.stringify(listing));
    database
      .prepare(
        `INSERT INTO listing VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE
         SET newest = MAX(newest, excluded.newest), shown = MAX(shown, excluded.shown), ended = MAX(ended, excluded.ended)`,
      )
      .run(listingId, owner, version, Number(!sealed), Number(ended));
    // A reader refuses a longer catalogue, so the oldest ended listings leave its pages.
    const surplus = `SELECT listing_id FROM listing WHERE shown AND ${notFreed} ORDER BY ended, rowid DESC LIMIT -1 OFFSET ?`;
    database.prepare(`UPDATE listing SET shown = 0 WHERE ended AND listing_id IN (${surplus})`).run(limits.totalEntriesMax);
    // Delete the old preview, because the new version may have none, or may be meant for other readers. The owner sends the preview again.
    if (isNewest) options.previews.remove([previewName(listingId)]);
  });
}

/**
 * Returns how many more listings, and versions of listings, the account `owner` may store.
 * Ended listings count only towards the most that a reader accepts, because a restore reads all of an owner's listings.
 */
export function listingRoom({ database, limits, notFreed }: NodeContext, owner: Hex) {
  const free = (rows: string, factor: number) => {
    const totals = 'TOTAL(NOT ended) AS total, TOTAL(NOT ended AND owner = :owner) AS own, TOTAL(owner = :owner) AS ever';
    const counts = database.prepare(`SELECT ${totals} FROM ${rows} WHERE ${notFreed}`).get({ owner });
    const ofNode = factor * limits.totalEntriesMax - Number(counts?.total);
    const ofOwner = factor * limits.ownerEntriesMax - Number(counts?.own);
    return Math.max(0, Math.min(ofNode, ofOwner, factor * limits.totalEntriesMax - Number(counts?.ever)));
  };
  const freeListingVersions = free('listing JOIN listing_version USING (listing_id)', VERSIONS_EACH);
  return { freeListings: Math.min(free('listing', 1), freeListingVersions), freeListingVersions };
}

function requireRoom(node: NodeContext, owner: Hex, isNew: boolean): void {
  const { freeListings, freeListingVersions } = listingRoom(node, owner);
  if ((isNew ? freeListings : freeListingVersions) > 0) return;
  throw new AppError('PROXY_QUOTA_EXCEEDED', {
    what: 'There is no room for more listings or versions of listings from this account (pseudonym).',
    consequence: 'Nothing was changed.',
    remedy: 'Use another account (pseudonym), or tell the operator of the network.',
  });
}

function notTheOwner(): AppError {
  return new AppError('PROXY_NOT_THE_OWNER', {
    what: 'The listing was not published by the account that owns it.',
    consequence: 'Nothing was changed.',
    remedy: 'Publish it under the account (pseudonym) that owns it.',
  });
}

function outdated(): AppError {
  return new AppError('PROXY_ENTRY_OUTDATED', {
    what: 'This listing has ended, or the storage node already has a different version of the listing with the same version number.',
    consequence: 'Nothing was changed.',
    remedy: 'Try again.',
  });
}

function throwListingUnknown(): never {
  throw new AppError('PROXY_LISTING_UNKNOWN', {
    what: 'This storage node does not have the listing or its preview.',
    consequence: 'Nothing was changed.',
    remedy: 'Try again later. If the problem persists, tell the operator of the network.',
  });
}
