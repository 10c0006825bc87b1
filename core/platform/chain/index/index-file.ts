/**
 * Opens the SQLite file of the chain index, the local copy of the contracts' events, and detects damage.
 * The file is only a cache, so a damaged file is replaced instead of repaired.
 */

import { closeSync, openSync, rmSync, statSync, utimesSync } from 'node:fs';
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';

/**
 * Closing the file rounds its modification time to a multiple of this step. The next start takes such a time as the sign of a clean close.
 */
const CLOSED_STEP_MS = 100_000;
/** SQLite's checkpoint changes the file at most this long after the last write to the write-ahead log. */
const CHECKPOINT_MS = 60_000;

/** SQLite's result codes for a file with wrong content: ERROR (such as a missing table), CORRUPT, CONSTRAINT and NOTADB. */
const damageCodes = [1, 11, 19, 26];

/** The index has another format, or contradicts itself. */
export class IndexDamaged extends Error {}

export function faultOf(error: unknown): 'content' | 'disk' | undefined {
  if (error instanceof IndexDamaged) return 'content';
  if (!(error instanceof Error)) return undefined;
  if ('errcode' in error) return damageCodes.includes(Number(error.errcode) & 0xff) ? 'content' : 'disk';
  return 'syscall' in error && 'path' in error ? 'disk' : undefined;
}

export function removeIndexFile(path: string): void {
  for (const suffix of ['-wal', '-shm', '']) rmSync(path + suffix, { force: true });
}

/**
 * Finds out how the file was last used, because a full integrity check takes too long for every start. SQLite survives a crash, so only a
 * file that was copied, or changed by another program, needs the check. `identity` is a hash of the inode number. It is stored in the file,
 * and does not match in a copy. We cannot compare exact modification times, because Windows updates them late.
 */
function inspectLastUse(path: string): { wasClosed: boolean; hasCrashed: boolean; identity: number } {
  const { mtimeMs, ino } = statSync(path, { bigint: true });
  const log = statSync(`${path}-wal`, { throwIfNoEntry: false });
  const hasLog = log !== undefined && log.size > 0;
  return {
    wasClosed: !hasLog && Number(mtimeMs) % CLOSED_STEP_MS === 0,
    hasCrashed: hasLog && mtimeMs <= log.mtimeMs + CHECKPOINT_MS,
    identity: crc32(String(ino)) | 0,
  };
}

export class IndexFile {
  readonly #path: string | null;
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  /**
   * Opens or creates the file. If `path` is null, the index is kept in memory.
   * `migration` is the SQL that upgrades a file from `format - 1` to `format`.
   */
  constructor(path: string | null, format: number, schema: string, migration?: string) {
    this.#path = path;
    if (path !== null) closeSync(openSync(path, 'a', 0o600));
    const { wasClosed = true, hasCrashed = false, identity = 0 } = path === null ? {} : inspectLastUse(path);
    this.#database = new DatabaseSync(path ?? ':memory:');
    try {
      // With these settings, a power cut may lose the last database transactions, but never leaves a partial transaction.
      // The lost events are fetched from the chain again.
      this.#database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL');
      const found = this.rows('PRAGMA user_version')[0]?.user_version;
      const isOlder = migration !== undefined && found === format - 1;
      if (found !== 0 && found !== format && !isOlder) throw new IndexDamaged(`the index has format ${found}`);
      const isSameFile = this.rows('PRAGMA application_id')[0]?.application_id === identity;
      const isSuspect = !wasClosed && !(hasCrashed && isSameFile);
      if (isSuspect && this.rows('PRAGMA integrity_check(1)')[0]?.integrity_check !== 'ok') throw new IndexDamaged('the check failed');
      if (found !== format) this.#database.exec(`BEGIN; ${found === 0 ? schema : migration}; PRAGMA user_version = ${format}; COMMIT`);
      if (!isSameFile) this.#database.exec(`PRAGMA application_id = ${identity}`);
    } catch (error) {
      this.#database.close();
      throw error;
    }
  }

  rows(sql: string, ...values: SQLInputValue[]): Record<string, unknown>[] {
    return this.#statement(sql).all(...values);
  }

  /** Returns the id of the new row. */
  insert(sql: string, ...values: SQLInputValue[]): number {
    return Number(this.#statement(sql).run(...values).lastInsertRowid);
  }

  inTransaction<Result>(work: () => Result): Result {
    this.#database.exec('BEGIN');
    try {
      const result = work();
      this.#database.exec('COMMIT');
      return result;
    } finally {
      if (this.#database.isTransaction) this.#database.exec('ROLLBACK');
    }
  }

  close(): void {
    this.#database.close();
    if (this.#path === null) return;
    const closedAt = new Date(Date.now() - (Date.now() % CLOSED_STEP_MS));
    try {
      utimesSync(this.#path, closedAt, closedAt);
    } catch (error) {
      if (faultOf(error) !== 'disk') throw error; // without the mark, the next start checks the file
    }
  }

  #statement(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql));
  }
}
