/**
 * The persistent work queue for replication between storage nodes (proxies).
 * It holds the items that other proxies list in their inventories and that this proxy lacks, and a cursor for each inventory.
 * Each peer has its own limited set of rows, so it cannot crowd out another peer's items.
 * Invariant: a page's items and the cursor after them are stored in one transaction, so neither a crash nor a restore skips an item.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { Hex } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import { inTransaction } from '../../platform/home/service-database.ts';
import type { InventoryCursor, InventoryItem } from '../../platform/rules/messages/copies.ts';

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

/**
 * Added in version 9 of the database. `run` and `position` are the cursor, where `run` identifies one start of the peer.
 * `kinds` lists the kinds of item that this proxy knew when it read the inventory, because it skipped all others.
 * `overflow_ms` is the time at which this proxy first had to drop items, because of `PEER_UNCONFIRMED_MAX`.
 */
export const copyCursorSchema = `
CREATE TABLE copy_cursor (
  peer TEXT PRIMARY KEY,
  run TEXT NOT NULL,
  position INTEGER NOT NULL,
  kinds TEXT NOT NULL,
  overflow_ms INTEGER
) STRICT`;

const NEVER_MS = Number.MAX_SAFE_INTEGER;
const PEER_ROWS_MAX = 250_000;
/**
 * The limit on a peer's unconfirmed items, those with `missing` = 0.
 * Any owner can upload dataset headers that have no record on the chain, and these must not fill the queue.
 */
const PEER_UNCONFIRMED_MAX = 10_000;
const RETRY_MS = { first: 5000, most: 3600_000 };

export interface QueuedItem extends InventoryItem {
  readonly row: number;
  readonly attempts: number;
}

export class CopyQueue {
  readonly #database: DatabaseSync;
  readonly #clock: Clock;
  readonly #kinds: string;

  constructor(database: DatabaseSync, clock: Clock, kinds: readonly string[]) {
    this.#database = database;
    this.#clock = clock;
    this.#kinds = kinds.toSorted().join();
  }

  /** Returns how far the peer's inventory has been read, or undefined if it must be read from the beginning. */
  cursor(peer: Hex): InventoryCursor | undefined {
    const stored = this.#database.prepare('SELECT run, position FROM copy_cursor WHERE peer = ? AND kinds = ?');
    return stored.get(peer, this.#kinds) as InventoryCursor | undefined;
  }

  /**
   * Returns whether the queue can take another page of this peer's inventory.
   * Items that were set aside (see {@link setAside}) do not count. Only adding a page trims them, so they could otherwise block the queue.
   */
  hasRoom(peer: Hex): boolean {
    const waiting = this.#database.prepare('SELECT COUNT(*) AS count FROM copy_queue WHERE peer = ? AND due_ms < ?');
    return Number(waiting.get(peer, NEVER_MS)?.count) < PEER_ROWS_MAX;
  }

  add(peer: Hex, items: readonly (InventoryItem & { readonly isMissing: boolean })[], next: InventoryCursor): void {
    const cursor = this.cursor(peer);
    if (items.length === 0 && cursor?.run === next.run && cursor.position === next.position) return;
    const advance = this.#database.prepare(
      `INSERT INTO copy_cursor VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE
       SET run = excluded.run, position = excluded.position, kinds = excluded.kinds, overflow_ms = IFNULL(overflow_ms, excluded.overflow_ms)`,
    );
    const insert = this.#database.prepare('INSERT OR REPLACE INTO copy_queue VALUES (?, ?, ?, ?, ?, ?, 0, 0)');
    const trim = this.#database.prepare(
      `DELETE FROM copy_queue WHERE rowid IN
       (SELECT rowid FROM copy_queue WHERE peer = ? AND NOT missing ORDER BY rowid DESC LIMIT -1 OFFSET ?)`,
    );
    inTransaction(this.#database, () => {
      for (const { kind, id, revision, mark, isMissing } of items) insert.run(kind, id, revision, peer, mark, Number(isMissing));
      const overflows = items.length > 0 && trim.run(peer, PEER_UNCONFIRMED_MAX).changes > 0;
      advance.run(peer, next.run, next.position, this.#kinds, overflows ? Math.floor(this.#clock.nowMs()) : null);
    });
  }

  /**
   * Deletes the peer's cursor an hour after items had to be dropped, so that its inventory is read again.
   * That also brings back the items that were set aside.
   */
  rewindAfterOverflow(peer: Hex): void {
    const rewind = this.#database.prepare('DELETE FROM copy_cursor WHERE peer = ? AND ABS(? - overflow_ms) >= ?');
    if (rewind.run(peer, this.#clock.nowMs(), RETRY_MS.most).changes === 0) return;
    this.#database.prepare('DELETE FROM copy_queue WHERE peer = ? AND due_ms = ?').run(peer, NEVER_MS);
  }

  /** Schedules an immediate retry of the peer's missing items, and of those that were set aside. New items still come first. */
  retryFailed(peer: Hex): void {
    this.#database
      .prepare('UPDATE copy_queue SET due_ms = 1 WHERE peer = ? AND due_ms > 1 AND (missing OR due_ms = ?)')
      .run(peer, NEVER_MS);
  }

  /** Schedules an immediate retry of the items that were postponed while the clock was wrongly ahead. */
  retryAfterClockJump(peer: Hex): void {
    this.#database
      .prepare('UPDATE copy_queue SET due_ms = 1 WHERE peer = ? AND due_ms > ? AND due_ms < ?')
      .run(peer, this.#clock.nowMs() + RETRY_MS.most, NEVER_MS);
  }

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

  /**
   * Stops asking one peer for the item, until {@link retryFailed} is called.
   * The repair of a damaged file is removed instead, because the next round queues it again.
   */
  setAside(item: QueuedItem): void {
    if (item.kind === 'repair') this.remove(item);
    else this.#database.prepare('UPDATE copy_queue SET missing = 0, due_ms = ? WHERE rowid = ?').run(NEVER_MS, item.row);
  }

  /** Removes the item for one peer. The others that list it are still asked. */
  remove({ row }: QueuedItem): void {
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
