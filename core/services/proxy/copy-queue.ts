/** Stores the items that other proxies have listed and this one lacks. Each peer has its own rows, so it can crowd out only its own. */
import type { DatabaseSync } from 'node:sqlite';
import { inTransaction } from '../../adapters/home/service-database.ts';
import type { Hex } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import type { InventoryItem } from '../../sharing/copies.ts';

/** Added in version 7 of the proxy's database. `missing` is 0 while the chain has no record of the item, or the peer does not serve it. */
export const copyQueueSchema = `
CREATE TABLE copy_queue (
  kind TEXT NOT NULL,
  id TEXT NOT NULL,
  revision INTEGER NOT NULL,
  peer TEXT NOT NULL,
  mark TEXT,
  missing INTEGER NOT NULL,
  attempts INTEGER NOT NULL,
  due_ms INTEGER NOT NULL,
  PRIMARY KEY (kind, id, revision, peer)
) STRICT;
CREATE INDEX copy_queue_due ON copy_queue (peer, kind = 'deletion', due_ms)`;

const PEER_ROWS_MAX = 250_000;
/** Any owner can upload headers without a record. They must not fill a peer's rows. */
const PEER_UNCONFIRMED_MAX = 10_000;
const RETRY_MS = { first: 5000, most: 3600_000 };

export interface QueuedItem extends InventoryItem {
  readonly row: number;
  readonly attempts: number;
}

export class CopyQueue {
  readonly #database: DatabaseSync;
  readonly #clock: Clock;
  /** For each peer with too many unconfirmed items, the time at which the first was dropped. */
  readonly #overflowMs = new Map<Hex, number>();

  constructor(database: DatabaseSync, clock: Clock) {
    this.#database = database;
    this.#clock = clock;
  }

  hasRoom(peer: Hex): boolean {
    return Number(this.#database.prepare('SELECT COUNT(*) AS count FROM copy_queue WHERE peer = ?').get(peer)?.count) < PEER_ROWS_MAX;
  }

  add(peer: Hex, items: readonly (InventoryItem & { readonly isMissing: boolean })[]): void {
    if (items.length === 0) return;
    const insert = this.#database.prepare('INSERT OR REPLACE INTO copy_queue VALUES (?, ?, ?, ?, ?, ?, 0, 0)');
    const trim = this.#database.prepare(
      `DELETE FROM copy_queue WHERE rowid IN
       (SELECT rowid FROM copy_queue WHERE peer = ? AND NOT missing ORDER BY rowid DESC LIMIT -1 OFFSET ?)`,
    );
    inTransaction(this.#database, () => {
      for (const { kind, id, revision, mark, isMissing } of items) insert.run(kind, id, revision, peer, mark, Number(isMissing));
      const { changes } = trim.run(peer, PEER_UNCONFIRMED_MAX);
      if (changes > 0 && !this.#overflowMs.has(peer)) this.#overflowMs.set(peer, this.#clock.nowMs());
    });
  }

  /** Returns true once, when the peer's dropped items are due for a retry. The caller must then add its whole inventory again. */
  takeOverflow(peer: Hex): boolean {
    const sinceMs = this.#overflowMs.get(peer);
    if (sinceMs === undefined || this.#clock.nowMs() - sinceMs < RETRY_MS.most) return false;
    return this.#overflowMs.delete(peer);
  }

  /** Queues the repair of each damaged file from this peer. */
  addRepairs(peer: Hex): void {
    this.#database.prepare("INSERT OR IGNORE INTO copy_queue SELECT 'repair', sha256, 0, ?, NULL, 1, 0, 0 FROM damaged_file").run(peer);
  }

  /** Returns the next item that is due. New items come before retries. */
  next(peer: Hex, isDeletion: boolean): QueuedItem | undefined {
    return this.#database
      .prepare(
        `SELECT rowid AS row, * FROM copy_queue
         WHERE peer = ? AND (kind = 'deletion') = ? AND due_ms <= ? ORDER BY due_ms, rowid LIMIT 1`,
      )
      .get(peer, Number(isDeletion), this.#clock.nowMs()) as QueuedItem | undefined;
  }

  postpone({ row, attempts }: QueuedItem, isMissing: boolean): void {
    const dueMs = Math.floor(this.#clock.nowMs()) + Math.min(RETRY_MS.first * 2 ** attempts, RETRY_MS.most);
    this.#database
      .prepare('UPDATE copy_queue SET missing = ?, attempts = attempts + 1, due_ms = ? WHERE rowid = ?')
      .run(Number(isMissing), dueMs, row);
  }

  /** Removes the item for one peer. */
  drop({ row }: QueuedItem): void {
    this.#database.prepare('DELETE FROM copy_queue WHERE rowid = ?').run(row);
  }

  /** Removes the item for all peers. */
  settle({ kind, id, revision }: InventoryItem): void {
    this.#database.prepare('DELETE FROM copy_queue WHERE kind = ? AND id = ? AND revision = ?').run(kind, id, revision);
  }

  missingCount(): number {
    const items = "SELECT DISTINCT kind, id, revision FROM copy_queue WHERE missing AND kind <> 'repair'";
    return Number(this.#database.prepare(`SELECT COUNT(*) AS count FROM (${items})`).get()?.count);
  }
}
