/**
 * Tracks how much a storage node (proxy) stores, in total and for each owner's pseudonym (account), and enforces the quotas.
 * Database triggers keep running totals, so neither checking a quota nor starting the proxy has to count the files.
 */

import type { DatabaseSync } from 'node:sqlite';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { quotaUsedUp } from '../../platform/rules/messages/quota-errors.ts';
import { fairRoom, lowerBaseline, type Room, requireFairRoom } from './fair-share.ts';

export interface UsageLimits {
  /** The storage quota of one pseudonym. An unfinished upload counts with the size of the complete file. */
  readonly ownerBytesMax: number;
  /** The quota of all pseudonyms together. */
  readonly totalBytesMax: number;
  /**
   * The fixed amount that each file and each header (a dataset's encrypted key) adds to a pseudonym's usage, on top of the file's size.
   * It accounts for disk blocks, database rows and key material.
   */
  readonly overheadBytes: number;
}

/**
 * Added in version 9 of the proxy's database.
 * If two owners have uploaded the same file, it counts against both their quotas, but only once in the total.
 */
export const usageSchema = `
CREATE TABLE owner_usage (owner TEXT PRIMARY KEY, items INTEGER, bytes INTEGER);
INSERT INTO owner_usage SELECT owner, COUNT(*), SUM(size)
  FROM (SELECT owner, size FROM ciphertext UNION ALL SELECT owner, 0 FROM header) GROUP BY owner;
CREATE TABLE total_usage AS SELECT COUNT(*) AS files, IFNULL(SUM(size), 0) AS bytes, (SELECT COUNT(*) FROM header) AS headers
  FROM (SELECT size FROM ciphertext GROUP BY sha256);
CREATE TRIGGER file_added AFTER INSERT ON ciphertext BEGIN
  INSERT INTO owner_usage VALUES (new.owner, 1, new.size) ON CONFLICT DO UPDATE SET items = items + 1, bytes = bytes + new.size;
  UPDATE total_usage SET files = files + 1, bytes = bytes + new.size WHERE (SELECT COUNT(*) FROM ciphertext WHERE sha256 = new.sha256) = 1;
END;
CREATE TRIGGER file_removed AFTER DELETE ON ciphertext BEGIN
  UPDATE owner_usage SET items = items - 1, bytes = bytes - old.size WHERE owner = old.owner;
  UPDATE total_usage SET files = files - 1, bytes = bytes - old.size WHERE NOT EXISTS (SELECT 1 FROM ciphertext WHERE sha256 = old.sha256);
END;
CREATE TRIGGER header_added AFTER INSERT ON header BEGIN
  INSERT INTO owner_usage VALUES (new.owner, 1, 0) ON CONFLICT DO UPDATE SET items = items + 1;
  UPDATE total_usage SET headers = headers + 1;
END;
CREATE TRIGGER header_removed AFTER DELETE ON header BEGIN
  UPDATE owner_usage SET items = items - 1 WHERE owner = old.owner;
  UPDATE total_usage SET headers = headers - 1;
END;
CREATE VIEW charge AS SELECT owner, NULL AS upload, items, bytes FROM owner_usage UNION ALL SELECT owner, id, 1, size FROM upload`;

/** The data that an extension keeps outside the node's database. It counts against the same quotas as files. */
export interface SeparateStore {
  /** Returns the bytes that are charged to a pseudonym. */
  bytesOf(owner: string): number;
  /** Returns the bytes that are charged to all pseudonyms together. */
  totalBytes(): number;
  /** Returns the size of the store on the disk. */
  fileBytes(): number;
  close(): void;
}

export type SeparateUsage = Omit<SeparateStore, 'close'>;

export function combinedUsage(stores: readonly SeparateStore[]): SeparateUsage {
  const sum = (bytesIn: (store: SeparateStore) => number) => stores.reduce((total, store) => total + bytesIn(store), 0);
  return {
    bytesOf: (owner) => sum((store) => store.bytesOf(owner)),
    totalBytes: () => sum((store) => store.totalBytes()),
    fileBytes: () => sum((store) => store.fileBytes()),
  };
}

type Totals = Readonly<Record<'files' | 'bytes' | 'headers', number>>;
type ArrivingFile = { readonly owner: Hex; readonly size: number };

export class StorageUsage {
  readonly #database: DatabaseSync;
  readonly #limits: UsageLimits;
  readonly #separate: SeparateUsage;
  /** The finished uploads that are being stored, which the database does not count yet. */
  readonly #arriving = new Set<ArrivingFile>();

  constructor(database: DatabaseSync, limits: UsageLimits, separate: SeparateUsage) {
    this.#database = database;
    this.#limits = limits;
    this.#separate = separate;
  }

  totals(): Totals {
    return this.#database.prepare('SELECT * FROM total_usage').get() as Totals;
  }

  /** Returns what is left of the total quota. It is 0 if no further header fits. */
  room(): number {
    const { bytes, headers } = this.totals();
    const { totalBytesMax, overheadBytes } = this.#limits;
    return headers * overheadBytes >= totalBytesMax ? 0 : totalBytesMax - bytes;
  }

  /** Returns how much of its quota a pseudonym uses. */
  bytesOf(owner: Hex, exceptUpload = ''): number {
    const sum = this.#database.prepare('SELECT TOTAL(bytes + items * ?) AS used FROM charge WHERE owner = ? AND upload IS NOT ?');
    return Number(sum.get(this.#limits.overheadBytes, owner, exceptUpload)?.used) + this.#separate.bytesOf(owner);
  }

  /** Whether the operator has ordered the pseudonym's storage to be freed. */
  isFreed(owner: Hex): boolean {
    return this.#database.prepare('SELECT 1 FROM freed_owner WHERE owner = ?').get(owner) !== undefined;
  }

  /** Returns the pseudonym that uses the most of its quota. */
  largestOwner(): { owner: Hex; used: number } | undefined {
    const largest = this.#database.prepare(
      'SELECT owner, TOTAL(bytes + items * ?) AS used FROM charge GROUP BY owner ORDER BY used DESC LIMIT 1',
    );
    return largest.get(this.#limits.overheadBytes) as { owner: Hex; used: number } | undefined;
  }

  /**
   * Returns how much of the total quota the pseudonym may still take.
   * It leaves out the data of others in separate stores, because the number would show a member when another's message arrives.
   */
  roomOf(owner: Hex): number {
    return fairRoom(this.#roomFor(owner, this.#separate.bytesOf(owner)));
  }

  /** Notes that the pseudonym has given up a file that another one keeps. */
  noteFileLeft(owner: Hex, size: number): void {
    lowerBaseline(this.#roomFor(owner), size);
  }

  #roomFor(owner: Hex, separateBytes = this.#separate.totalBytes()): Room {
    const { totalBytesMax } = this.#limits;
    let free = totalBytesMax - this.totals().bytes - separateBytes;
    let own = this.#held(owner, 'bytes') + this.#separate.bytesOf(owner);
    for (const file of this.#arriving) {
      free -= file.size;
      if (file.owner === owner) own += file.size;
    }
    return { database: this.#database, resource: 'files', capacity: totalBytesMax, free, owner, held: () => own };
  }

  /** Counts the file against the total quota during `store`, so uploads that finish together cannot take the same room. */
  whileStoring(file: ArrivingFile, store: () => Promise<void>): Promise<void> {
    this.#arriving.add(file);
    return store().finally(() => this.#arriving.delete(file));
  }

  #held(owner: Hex, column: 'items' | 'bytes'): number {
    return Number(this.#database.prepare('SELECT * FROM owner_usage WHERE owner = ?').get(owner)?.[column] ?? 0);
  }

  /** Checks that the pseudonym's quota has room for one more file. @throws AppError `PROXY_QUOTA_EXCEEDED` */
  requireQuota(owner: Hex, size: number, exceptUpload?: string): void {
    const { ownerBytesMax, overheadBytes } = this.#limits;
    const needed = size + overheadBytes;
    const free = Math.max(0, ownerBytesMax - this.bytesOf(owner, exceptUpload));
    if (needed > free) throw quotaUsedUp(needed, ownerBytesMax, free);
  }

  /**
   * Checks that `size` more bytes of files or messages fit into the total quota. Unfinished uploads do not count towards this quota.
   * Otherwise one owner could block all other owners just by starting uploads.
   */
  requireRoom(owner: Hex, size: number): void {
    const room = this.#roomFor(owner);
    if (size > room.free) throw nodeFull();
    requireFairRoom(room, size);
  }

  /**
   * Checks the quotas for one more header (a dataset's encrypted key).
   * Headers can be uploaded without a file, so the total quota also limits their number.
   * @throws AppError `PROXY_QUOTA_EXCEEDED`
   */
  requireRoomForHeader(owner: Hex): void {
    this.requireQuota(owner, 0);
    const { totalBytesMax, overheadBytes } = this.#limits;
    const free = totalBytesMax - this.totals().headers * overheadBytes;
    if (free <= 0) throw nodeFull();
    const held = () => this.#held(owner, 'items') * overheadBytes;
    this.requireFairItem({ resource: 'headers', capacity: totalBytesMax, free, owner, held });
  }

  /** Checks that one more item fits the pseudonym's fair share of a resource. @throws AppError `PROXY_QUOTA_EXCEEDED` */
  requireFairItem(room: Omit<Room, 'database'>): void {
    requireFairRoom({ ...room, database: this.#database }, 1);
  }
}

function nodeFull(): AppError {
  return new AppError('PROXY_QUOTA_EXCEEDED', {
    what: 'The storage node is full.',
    consequence: 'Nothing was uploaded. Your stored files are kept.',
    remedy: 'Use another storage node, or ask the operator of this one for more room.',
  });
}
