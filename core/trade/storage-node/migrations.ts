/** Lists the migrations of a storage node's database. Running nodes have applied them, so a change needs a new entry at the end. */
import { replayStoreSchema } from '../../platform/http/server/replay-store.ts';
import { catalogueSchema } from './catalogue.ts';
import { copyCursorSchema, copyQueueSchema } from './copy-queue.ts';
import { damagedFileSchema } from './damaged-files.ts';
import { deletionSchema } from './deletion-orders.ts';
import type { ExtensionSchema, NodeExtension } from './extension.ts';
import { baselineSchema } from './fair-share.ts';
import { fileCheckSchema } from './file-checks.ts';
import { footprintSchema } from './footprint.ts';
import { inventoryRunSchema, inventorySchema } from './inventory.ts';
import { nameTables } from './names.ts';
import { previewSchema } from './previews.ts';
import { saleSchema } from './sales.ts';
import { usageSchema } from './usage.ts';

/** The tables of version 1. A share of a re-encryption key is stored as it arrived: encrypted with the proxy's public message key. */
const proxySchema = `
CREATE TABLE upload (
  id TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  sha256 TEXT NOT NULL,
  size INTEGER NOT NULL,
  created_ms INTEGER NOT NULL,
  state TEXT
) STRICT;
CREATE TABLE ciphertext (
  sha256 TEXT NOT NULL,
  owner TEXT NOT NULL,
  size INTEGER NOT NULL,
  stored_ms INTEGER NOT NULL,
  PRIMARY KEY (sha256, owner)
) STRICT;
CREATE TABLE header (
  header_hash TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  header BLOB NOT NULL,
  context BLOB NOT NULL
) STRICT;
CREATE TABLE share_grant (
  offer_id TEXT PRIMARY KEY,
  owner TEXT NOT NULL,
  grant_hash TEXT NOT NULL,
  live_until INTEGER NOT NULL,
  encoded_grant BLOB NOT NULL,
  context BLOB NOT NULL,
  share_box BLOB,
  receipt TEXT
) STRICT`;

export function proxyMigrations(extensions: readonly NodeExtension[]): string[] {
  const added = (part: keyof ExtensionSchema, separator = ';') => extensions.flatMap(({ schema }) => schema[part] ?? []).join(separator);
  const inventory = inventorySchema(added('inventoryRows', ''), added('inventoryTriggers', ''));
  return [
    `${replayStoreSchema}; ${proxySchema}`,
    saleSchema,
    catalogueSchema,
    previewSchema,
    deletionSchema,
    added('version6'),
    `${inventory}; ${copyQueueSchema}; ${damagedFileSchema}; ${fileCheckSchema}`,
    nameTables,
    `${inventoryRunSchema}; ${copyCursorSchema}; ${usageSchema}`,
    added('version10'),
    `${baselineSchema}; ${footprintSchema(added('footprintRows', ''))}`,
    // The view `footprint` needs the table. Without `secure_delete`, the key shares would stay in the file.
    'PRAGMA secure_delete = ON; DELETE FROM share_grant',
    added('version13'),
  ];
}
