/**
 * Stores and serves the catalogue and the owners' terms of use at a storage node, or proxy (docs/spec/catalogue.md).
 * A catalogue entry is an owner's signed JSON description of a dataset, stored in the field `words`.
 * An entry with empty text withdraws the dataset. Only members and other proxies can read the catalogue and the terms.
 */

import type { DatabaseSync } from 'node:sqlite';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { bodyBytes, readJsonBody } from '../../platform/http/server/http-service.ts';
import { type CataloguePage, type Entry, entrySchema, isEntrySigned, PAGE_ENTRIES } from '../../platform/rules/market/catalogue.ts';
import { termsHash, termsSchema } from '../../platform/rules/market/terms-of-use.ts';
import { notFreed } from './footprint.ts';
import type { NodeBasics } from './node-basics.ts';

/** The tables added in version 3 of the proxy's database. */
export const catalogueSchema = `
CREATE TABLE catalogue (
  dataset_id TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  serial INTEGER NOT NULL,
  signature TEXT NOT NULL,
  words TEXT NOT NULL
) STRICT;
CREATE TABLE terms (
  hash TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  text TEXT NOT NULL
) STRICT`;

/** Each limit applies twice: once to the number of catalogue entries, and once to the number of texts with terms of use. */
export interface CatalogueLimits {
  readonly ownerEntriesMax: number;
  readonly totalEntriesMax: number;
}

export interface CatalogueStore extends NodeBasics {
  readonly limits: CatalogueLimits;
}

const selectEntries = 'SELECT 2 AS version, dataset_id AS datasetId, owner, serial, words, signature FROM catalogue';

export function addCatalogueRoutes(app: FastifyInstance, options: CatalogueStore): void {
  const { database, authenticateOwner, authenticateParty, authenticateReader } = options;
  app.put('/v2/catalogue', async (request, reply) => {
    storeEntry(options, await readAuthorizedEntry(options, request));
    return reply.code(204).send();
  });
  app.get<{ Params: { from: string } }>('/v2/catalogue/:from', async (request): Promise<CataloguePage> => {
    await authenticateParty(request);
    const entries = database
      .prepare(`${selectEntries} WHERE dataset_id >= ? ORDER BY dataset_id LIMIT ?`)
      .all(request.params.from, PAGE_ENTRIES + 1) as Entry[];
    return { version: 2, entries: entries.slice(0, PAGE_ENTRIES), next: entries[PAGE_ENTRIES]?.datasetId ?? null };
  });
  app.get<{ Params: { id: string } }>('/v2/catalogue-entries/:id', async (request) => {
    await authenticateReader(request);
    return { version: 2, entry: storedEntry(database, request.params.id) ?? null };
  });
  app.put('/v2/terms', async (request, reply) => {
    const { pseudonym } = await authenticateOwner(request);
    const { text } = readJsonBody(bodyBytes(request), termsSchema);
    const hash = termsHash(text);
    if (storedTerms(database, hash) === undefined) {
      requireRoom(options, 'terms', pseudonym);
      options.disk.requireRoom(pseudonym, Buffer.byteLength(text));
      database.prepare('INSERT INTO terms (hash, owner, text) VALUES (?, ?, ?)').run(hash, pseudonym, text);
    }
    return reply.code(204).send();
  });
  app.get<{ Params: { hash: string } }>('/v2/terms/:hash', async (request) => {
    await authenticateReader(request);
    const text = storedTerms(database, request.params.hash);
    if (text !== undefined) return { version: 2, text };
    throw new AppError('PROXY_TERMS_UNKNOWN', {
      what: 'This storage node does not have these terms of use.',
      consequence: 'Nothing was changed.',
      remedy: 'Try again later. If the problem persists, tell the operator of the network.',
    });
  });
}

export function storedEntry(database: DatabaseSync, datasetId: string): Entry | undefined {
  return database.prepare(`${selectEntries} WHERE dataset_id = ?`).get(datasetId) as Entry | undefined;
}

export function storedTerms(database: DatabaseSync, hash: string): string | undefined {
  return database.prepare('SELECT text FROM terms WHERE hash = ?').get(hash)?.text as string | undefined;
}

/**
 * Stores terms of use that were copied from another proxy. Terms are unsigned, so their owner is unknown.
 * The copy therefore counts against a quota for that proxy, not against any member's.
 */
export function storeCopiedTerms({ database, limits, disk }: CatalogueStore, signingKey: Hex, text: string): void {
  const source = `proxy ${signingKey}`;
  const copied = Number(database.prepare('SELECT COUNT(*) AS count FROM terms WHERE owner = ?').get(source)?.count);
  if (copied >= limits.totalEntriesMax) throw noRoom();
  disk.requireRoom(source, Buffer.byteLength(text));
  database.prepare('INSERT INTO terms (hash, owner, text) VALUES (?, ?, ?) ON CONFLICT DO NOTHING').run(termsHash(text), source, text);
}

export async function isOwnersEntry({ chain, network }: CatalogueStore, entry: Entry): Promise<boolean> {
  return (await chain.dataRecord(entry.datasetId))?.owner === entry.owner && isEntrySigned(entry, network);
}

/**
 * Parses the catalogue entry in an HTTP request, and checks that the sender may store it.
 * Only the owner can add a dataset to the catalogue.
 * Any member may forward an entry that withdraws a dataset, if the owner has signed that entry.
 */
async function readAuthorizedEntry(options: CatalogueStore, request: FastifyRequest): Promise<Entry> {
  const entry = readJsonBody(bodyBytes(request), entrySchema);
  const isWithdrawal = entry.words === '';
  const { pseudonym } = await (isWithdrawal ? options.authenticateParty : options.authenticateOwner)(request);
  if ((isWithdrawal || pseudonym === entry.owner) && (await isOwnersEntry(options, entry))) return entry;
  throw new AppError('PROXY_NOT_THE_OWNER', {
    what: "The dataset of this catalogue entry is not recorded in the network, or the entry does not come from the dataset's owner.",
    consequence: 'Nothing was changed.',
    remedy: 'Record the dataset first, and list it under the account (pseudonym) that owns it.',
  });
}

export function storeEntry(options: CatalogueStore, { datasetId, owner, serial, words, signature }: Entry): void {
  const { database } = options;
  if (options.usage.isFreed(owner)) return;
  if (words !== '') options.orders.requireKept(datasetId);
  const known = storedEntry(database, datasetId);
  if (known === undefined) requireRoom(options, 'catalogue', owner);
  else if (known.serial === serial && known.words === words) return;
  else if (known.serial >= serial)
    throw new AppError('PROXY_ENTRY_OUTDATED', {
      what: 'The catalogue has a newer entry for this dataset.',
      consequence: 'Nothing was changed.',
      remedy: 'Try again.',
    });
  if (known === undefined || words !== '') options.disk.requireRoom(owner, Buffer.byteLength(words + signature));
  database
    .prepare('INSERT OR REPLACE INTO catalogue (dataset_id, owner, serial, words, signature) VALUES (?, ?, ?, ?, ?)')
    .run(datasetId, owner, serial, words, signature);
}

function requireRoom({ database, limits }: CatalogueStore, table: 'catalogue' | 'terms', owner: Hex): void {
  const counts = database
    .prepare(`SELECT COUNT(*) AS total, TOTAL(owner = ?) AS own FROM ${table} WHERE owner NOT LIKE 'proxy %' AND ${notFreed}`)
    .get(owner);
  if (Number(counts?.total) < limits.totalEntriesMax && Number(counts?.own) < limits.ownerEntriesMax) return;
  throw noRoom();
}

function noRoom(): AppError {
  return new AppError('PROXY_QUOTA_EXCEEDED', {
    what: 'There is no room for more catalogue entries or terms of use from this account (pseudonym).',
    consequence: 'Nothing was changed.',
    remedy: 'You can still offer the dataset, under a standard licence or terms that you have used before.',
  });
}
