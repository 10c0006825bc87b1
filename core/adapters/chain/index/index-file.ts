/** Opens the index's SQLite file, and detects damage. The file is a cache, so it is replaced instead of repaired or migrated. */

import { closeSync, openSync, rmSync, statSync, utimesSync } from 'node:fs';
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';

/**
 * A full check of the file takes too long for every start. Closing the file rounds its modification time to a multiple of this step.
 * While the file is open, only a checkpoint changes it, and the write-ahead log then gets the file's fingerprint.
 * Without the one or the other mark, a copy or another program came later, and only then is the whole file checked.
 */
const CLOSED_STEP_MS = 100_000;
const CHECKPOINT_BYTES = 4_000_000;

/** SQLite's result codes for a file with wrong content: ERROR (such as a missing table), CORRUPT, CONSTRAINT and NOTADB. */
const damageCodes = [1, 11, 19, 26];

/** The index has another format, or contradicts itself. */
export class IndexDamaged extends Error {}

/** Returns whether an error comes from the index's content, from the disk, or from neither. */
export function faultOf(error: unknown): 'content' | 'disk' | undefined {
  if (error instanceof IndexDamaged) return 'content';
  if (!(error instanceof Error)) return undefined;
  if ('errcode' in error) return damageCodes.includes(Number(error.errcode) & 0xff) ? 'content' : 'disk';
  return 'syscall' in error && 'path' in error ? 'disk' : undefined;
}

export function removeIndexFile(path: string): void {
  for (const suffix of ['-wal', '-shm', '']) rmSync(path + suffix, { force: true });
}

function fingerprintOf(path: string): number {
  const { ino, size, mtimeNs, ctimeNs } = statSync(path, { bigint: true, throwIfNoEntry: false }) ?? {};
  return crc32(`${ino} ${size} ${mtimeNs} ${ctimeNs}`) | 0;
}

function logBytesOf(path: string): number {
  return statSync(`${path}-wal`, { throwIfNoEntry: false })?.size ?? 0;
}

export class IndexFile {
  readonly #path: string | null;
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  /** Describes the file as this program has found or left it. */
  #fingerprint = 0;
  #isLogMarked = false;

  /** Opens or creates the file. If `path` is null, the index is kept in memory. */
  constructor(path: string | null, format: number, schema: string) {
    this.#path = path;
    if (path !== null) closeSync(openSync(path, 'a', 0o600));
    const wasClosed = path === null || (statSync(path).mtimeMs % CLOSED_STEP_MS === 0 && logBytesOf(path) === 0);
    this.#database = new DatabaseSync(path ?? ':memory:');
    try {
      // A power cut may lose the last transactions, which are fetched again. It cannot leave half of one.
      this.#database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL');
      this.#database.exec('PRAGMA wal_autocheckpoint = 0');
      if (path !== null) this.#fingerprint = fingerprintOf(path);
      const isSuspect = !wasClosed && this.rows('PRAGMA application_id')[0]?.application_id !== this.#fingerprint;
      const found = this.rows('PRAGMA user_version')[0]?.user_version;
      if (found === 0) this.#database.exec(`BEGIN; ${schema}; PRAGMA user_version = ${format}; COMMIT`);
      else if (found !== format) throw new IndexDamaged(`the index has format ${found}`);
      else if (isSuspect && this.rows('PRAGMA integrity_check(1)')[0]?.integrity_check !== 'ok') throw new IndexDamaged('the check failed');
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
      if (this.#path !== null) this.#maintainLog(this.#path);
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

  #maintainLog(path: string): void {
    const logBytes = logBytesOf(path);
    if (logBytes >= CHECKPOINT_BYTES) {
      const isUntouched = fingerprintOf(path) === this.#fingerprint;
      this.#database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
      if (isUntouched) this.#fingerprint = fingerprintOf(path);
    } else if (this.#isLogMarked || logBytes === 0) return;
    this.#database.exec(`PRAGMA application_id = ${this.#fingerprint}`);
    this.#isLogMarked = true;
  }

  #statement(sql: string): StatementSync {
    const statement = this.#statements.get(sql) ?? this.#database.prepare(sql);
    this.#statements.set(sql, statement);
    return statement;
  }
}
