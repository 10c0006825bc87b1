/**
 * Serves the inventory of a storage node (proxy): the items that other proxies may copy from it, in the order of their arrival.
 * Database triggers keep the list up to date, and readers page through it with a cursor.
 * Invariant: the key material of offers (key shares and grants) and the previews of offers are never listed.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { FastifyInstance } from 'fastify';
import { type Hex, toHex } from '../../base/bytes.ts';
import { decodedOrNothing } from '../../base/codec.ts';
import type { Random } from '../../base/ports.ts';
import { decodeSourceContext } from '../../crypto/context.ts';
import { inTransaction } from '../../platform/home/service-database.ts';
import { type InventoryItem, type InventoryPage, PAGE_ITEMS } from '../../platform/rules/messages/copies.ts';
import type { NodeContext } from './extension.ts';

/** Added in version 7 of the proxy's database. For a dataset, `id` is the hash of its header (its encrypted key). */
export const inventorySchema = (extensionRows: string, extensionTriggers: string) => `
CREATE TABLE inventory (
  position INTEGER PRIMARY KEY AUTOINCREMENT,
  kind TEXT NOT NULL,
  id TEXT NOT NULL,
  revision INTEGER NOT NULL
) STRICT;
CREATE INDEX inventory_item ON inventory (kind, id);
INSERT INTO inventory SELECT NULL, 'deletion', dataset_id, 0 FROM deletion;
INSERT INTO inventory SELECT NULL, 'dataset', header_hash, 0 FROM header;
INSERT INTO inventory SELECT NULL, 'terms', hash, 0 FROM terms;
INSERT INTO inventory SELECT NULL, 'entry', dataset_id, serial FROM catalogue;${extensionRows}
CREATE TRIGGER list_deletion AFTER INSERT ON deletion BEGIN
  INSERT INTO inventory VALUES (NULL, 'deletion', new.dataset_id, 0);
END;
CREATE TRIGGER list_dataset AFTER INSERT ON header BEGIN
  INSERT INTO inventory VALUES (NULL, 'dataset', new.header_hash, 0);
END;
CREATE TRIGGER unlist_dataset AFTER DELETE ON header BEGIN
  DELETE FROM inventory WHERE kind = 'dataset' AND id = old.header_hash;
END;
CREATE TRIGGER list_terms AFTER INSERT ON terms BEGIN
  INSERT INTO inventory VALUES (NULL, 'terms', new.hash, 0);
END;
CREATE TRIGGER list_entry AFTER INSERT ON catalogue BEGIN
  DELETE FROM inventory WHERE kind = 'entry' AND id = new.dataset_id;
  INSERT INTO inventory VALUES (NULL, 'entry', new.dataset_id, new.serial);
END;
CREATE TRIGGER unlist_entry AFTER DELETE ON catalogue BEGIN
  DELETE FROM inventory WHERE kind = 'entry' AND id = old.dataset_id;
END${extensionTriggers}`;

/**
 * Added in version 9 of the database. A proxy that was restored from a backup reuses inventory positions that a reader may already have
 * passed. To detect this, each start of the proxy begins a *run* with a random id, which is part of every cursor. `last_position` is the
 * last position that this database has from that run, and a cursor beyond it is moved back.
 */
export const inventoryRunSchema =
  'CREATE TABLE inventory_run (number INTEGER PRIMARY KEY, run TEXT NOT NULL UNIQUE, last_position INTEGER) STRICT';

const RUNS_KEPT = 10_000;

type Row = InventoryItem & { readonly position: number; readonly context: Uint8Array | null };

/** Begins a new run, and adds the route. Call this before anything is added to the inventory. */
export function addInventoryRoute(app: FastifyInstance, { database, authenticatePeer }: NodeContext, random: Random): void {
  const run = toHex(random.bytes(16));
  beginRun(database, run);
  const resume = database.prepare(
    'SELECT MIN(:position, IFNULL(last_position, :position)) AS position FROM inventory_run WHERE run = :run',
  );
  const page = database.prepare(
    `SELECT position, kind, id, revision, mark, context FROM inventory
     LEFT JOIN deletion ON kind = 'deletion' AND dataset_id = id
     LEFT JOIN header ON kind = 'dataset' AND header.header_hash = id
     WHERE position > ? ORDER BY position LIMIT ?`,
  );
  type Route = { Params: { run: string; position: string } };
  app.get<Route>('/v2/inventory/:run/:position(^\\d{1,15}$)', async (request): Promise<InventoryPage> => {
    await authenticatePeer(request);
    const cursor = { run: request.params.run, position: Number(request.params.position) };
    const after = Number(resume.get(cursor)?.position ?? 0);
    const rows = page.all(after, PAGE_ITEMS) as Row[];
    return { version: 2, items: rows.map(itemOf), next: { run, position: rows.at(-1)?.position ?? after } };
  });
}

function beginRun(database: DatabaseSync, run: Hex): void {
  inTransaction(database, () => {
    database.exec('UPDATE inventory_run SET last_position = IFNULL((SELECT MAX(position) FROM inventory), 0) WHERE last_position IS NULL');
    const { lastInsertRowid } = database.prepare('INSERT INTO inventory_run (run) VALUES (?)').run(run);
    database.prepare('DELETE FROM inventory_run WHERE number <= ?').run(Number(lastInsertRowid) - RUNS_KEPT);
  });
}

function itemOf({ kind, id, revision, mark, context }: Row): InventoryItem {
  // A dataset is listed under the id from its header. A header that cannot be decoded must not make the whole page fail, so it is listed
  // under its hash instead. That hash matches no record on the chain, so no proxy copies the item.
  const datasetId = context && decodedOrNothing(() => decodeSourceContext(context).datasetId);
  return { kind, id: datasetId ?? id, revision, mark };
}
