/**
 * Keeps the files of a buyer's finished deliveries in one SQLite file (docs/spec/formats-files.md, "The archive").
 * A file keeps its path and its encrypted bytes. The other columns hold only what the chain says about an offer.
 * Invariant: a file leaves the home's folder only after its commit here, and a file in the folder hides its copy here.
 */
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { backup, DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { replacing, writeFailure } from '../system/atomic-file.ts';

export const archiveFile = 'archive.sqlite';
const FORMAT = 1;
/** A reader waits only for one commit. A writer could wait for a whole backup, so it gives up early. */
const BUSY_MS = { read: 30_000, write: 2000 };
/** The system's names for SQLite's result codes. */
const writeErrors: Readonly<Record<number, string>> = { 5: 'EBUSY', 8: 'EROFS', 10: 'EIO', 13: 'ENOSPC', 14: 'EACCES' };

/** `current` is 0 once a document of the delivery has changed. Until it is archived again, only the documents tell its state. */
const schema = `PRAGMA journal_mode = OFF; PRAGMA auto_vacuum = FULL; BEGIN;
CREATE TABLE file (path TEXT PRIMARY KEY, bytes BLOB NOT NULL) STRICT;
CREATE TABLE request (key INTEGER PRIMARY KEY, requestId TEXT UNIQUE, owner TEXT, buyer TEXT, price TEXT) STRICT;
CREATE TABLE delivery (offerId TEXT PRIMARY KEY, request INT, period INT, seconds INT, hasData INT, current INT, UNIQUE (request, period)) STRICT;
CREATE INDEX delivery_request ON delivery (request, current, period, hasData, seconds);
CREATE INDEX delivery_seconds ON delivery (seconds);
PRAGMA user_version = ${FORMAT}; COMMIT`;
const joined = 'delivery JOIN request ON key = delivery.request';

/** A purchase that is paid, and whose data has passed its check. */
export interface ArchivedDelivery {
  readonly offerId: string;
  readonly requestId: Hex;
  readonly owner: Hex;
  readonly buyer: Hex;
  readonly price: bigint;
  readonly period: number;
  /** The time of the payment. */
  readonly seconds: number;
  readonly hasData: boolean;
}

export interface DeliveryFilter {
  readonly offerIds?: readonly string[] | undefined;
  readonly requestId?: string | undefined;
  /** The owner or the buyer. */
  readonly person?: string | undefined;
  readonly onlyWithData?: boolean | undefined;
  readonly within?: readonly [sinceSeconds: number, beforeSeconds: number] | undefined;
}

const archives = new Map<string, Archive>();

/** Returns the archive of a home. Without its file, an archive is empty. */
export function archiveOf(home: string): Archive {
  const folder = resolve(home);
  const archive = archives.get(folder) ?? new Archive(folder);
  archives.set(folder, archive);
  return archive;
}

/** Any process of a home may read. Only the one that holds the home's lock writes. Paths are relative to the home, with slashes. */
export class Archive {
  readonly path: string;
  /** Grows with each change by this process. */
  revision = 0;
  readonly #home: string;
  readonly #statements = new Map<string, StatementSync>();
  #database: DatabaseSync | undefined;

  constructor(home: string) {
    this.#home = home;
    this.path = join(home, archiveFile);
  }

  get exists(): boolean {
    return this.#database !== undefined || existsSync(this.path);
  }

  /** For a home that is known to have an archive. @throws AppError `HOME_UNREADABLE` */
  requireFile(): void {
    if (!this.exists) throw archiveUnreadable(this.path, 'ENOENT');
  }

  /** Creates the file, unless it exists. @throws AppError `DISK_*` */
  async create(): Promise<void> {
    if (this.exists) return;
    await replacing(this.path, async (partial) => {
      closeSync(openSync(partial, 'wx', 0o600));
      const database = new DatabaseSync(partial);
      try {
        database.exec(schema);
      } finally {
        database.close();
      }
    }).catch((cause: unknown) => Promise.reject(this.#writeFailure(cause)));
  }

  read(path: string): Uint8Array | undefined {
    return this.#rows<{ bytes: Uint8Array }>('SELECT bytes FROM file WHERE path = ?', path)[0]?.bytes;
  }

  paths(prefix: string): string[] {
    // The tilde sorts after every character of a path.
    return this.#rows<{ path: string }>('SELECT path FROM file WHERE path >= ? AND path < ?', prefix, `${prefix}~`).map(({ path }) => path);
  }

  has(offerId: string): boolean {
    return this.#rows('SELECT 1 FROM delivery WHERE offerId = ? AND current = 1', offerId).length > 0;
  }

  /** Returns the owner and the periods of a request's deliveries. */
  periodsOf(requestId: Hex): { readonly owner: Hex; readonly periods: number[] } | undefined {
    const periods = 'SELECT json_group_array(period) FROM delivery WHERE request = key AND current = 1';
    const sql = `SELECT owner, (${periods}) AS periods FROM request WHERE requestId = ?`;
    const [row] = this.#rows<{ owner: Hex; periods: string }>(sql, requestId);
    return row && { owner: row.owner, periods: JSON.parse(row.periods) };
  }

  /** Returns the offer for a period that {@link periodsOf} has ever listed. */
  offerOf(requestId: Hex, period: number): string {
    const [row] = this.#rows<{ offerId: string }>(`SELECT offerId FROM ${joined} WHERE requestId = ? AND period = ?`, requestId, period);
    if (row === undefined) throw archiveUnreadable(this.path, 'a delivery is missing');
    return row.offerId;
  }

  /** Returns the deliveries of a request whose data is in the home. */
  withData(requestId: Hex, beforePeriod = Number.MAX_SAFE_INTEGER): Pick<ArchivedDelivery, 'offerId' | 'period'>[] {
    const where = 'requestId = ? AND current = 1 AND period < ? AND hasData = 1';
    const from = 'request CROSS JOIN delivery INDEXED BY delivery_request ON key = delivery.request';
    return this.#rows(`SELECT offerId, period FROM ${from} WHERE ${where}`, requestId, beforePeriod);
  }

  /** Returns the deliveries that were paid last, newest first. */
  newest(filter: DeliveryFilter, limit = -1): Pick<ArchivedDelivery, 'offerId' | 'seconds'>[] {
    const { where, values } = whereOf(filter);
    const sql = `SELECT offerId, seconds FROM ${joined} WHERE ${where} ORDER BY seconds DESC, delivery.rowid DESC LIMIT ?`;
    return this.#rows(sql, ...values, limit);
  }

  total(filter: DeliveryFilter): { readonly count: number; readonly wei: bigint } {
    const { where, values } = whereOf(filter);
    const sql = `SELECT price, COUNT(*) AS count FROM ${joined} WHERE ${where} GROUP BY key`;
    const rows = this.#rows<{ price: string; count: number }>(sql, ...values);
    return {
      count: rows.reduce((sum, { count }) => sum + count, 0),
      wei: rows.reduce((sum, { count, price }) => sum + BigInt(count) * BigInt(price), 0n),
    };
  }

  /** Stores deliveries and copies of the files at `paths` in one durable step. @throws AppError `DISK_*` */
  add(deliveries: readonly ArchivedDelivery[], paths: readonly string[]): void {
    this.#write(() => {
      for (const path of paths) this.#run('INSERT OR REPLACE INTO file VALUES (?, ?)', path, readFileSync(join(this.#home, path)));
      for (const { offerId, requestId, owner, buyer, price, period, seconds, hasData } of deliveries) {
        // A restored network can have another request with the same id.
        const request = `INSERT INTO request VALUES (NULL, ?, ?, ?, ?)
          ON CONFLICT (requestId) DO UPDATE SET owner = excluded.owner, price = excluded.price`;
        this.#run(request, requestId, owner, buyer, String(price));
        const delivery = 'INSERT OR REPLACE INTO delivery SELECT ?, key, ?, ?, ?, 1 FROM request WHERE requestId = ?';
        this.#run(delivery, offerId, period, seconds, Number(hasData), requestId);
      }
    });
  }

  /** Call it before a document of a purchase changes. */
  reopen(offerId: string): void {
    if (this.has(offerId)) this.#write(() => this.#run('UPDATE delivery SET current = 0 WHERE offerId = ?', offerId));
  }

  remove(path: string): void {
    if (this.paths(path).includes(path)) this.#write(() => this.#run('DELETE FROM file WHERE path = ?', path));
  }

  /** Deletes the data of purchases, and overwrites its bytes. Their documents stay. */
  removeData(offerIds: readonly string[]): void {
    if (!this.exists) return;
    this.#write(() => {
      for (const offerId of offerIds) {
        for (const path of this.paths(`received/${offerId}/`)) this.#run('DELETE FROM file WHERE path = ?', path);
        this.#run('UPDATE delivery SET hasData = 0 WHERE offerId = ? AND hasData = 1', offerId);
      }
    });
  }

  /** Writes a consistent copy, checks its structure, and counts its content. */
  async copyTo(target: string): Promise<{ readonly documents: number; readonly received: number }> {
    const opened: DatabaseSync[] = [];
    try {
      const source = this.#connect(this.path);
      opened.push(source);
      await backup(source, target, { rate: -1 });
      const copy = this.#connect(target);
      opened.push(copy);
      if (copy.prepare('PRAGMA quick_check(1)').get()?.quick_check !== 'ok') throw archiveUnreadable(this.path, 'its structure is damaged');
      const count = (pattern: string) => Number(copy.prepare('SELECT COUNT(*) AS count FROM file WHERE path GLOB ?').get(pattern)?.count);
      return { documents: count('*.sealed'), received: count('*/table') };
    } catch (cause) {
      throw this.#writeFailure(cause, target);
    } finally {
      for (const database of opened) database.close();
    }
  }

  /** The next call opens the file again. */
  close(): void {
    this.#statements.clear();
    this.#database?.close();
    this.#database = undefined;
  }

  /** The file has a rollback journal. Unlike a write-ahead log, that lets a full or read-only disk be read, and keeps no deleted data. */
  #connect(path: string): DatabaseSync {
    const database = new DatabaseSync(path);
    try {
      database.exec(`PRAGMA busy_timeout = ${BUSY_MS.read}; PRAGMA synchronous = EXTRA; PRAGMA fullfsync = ON; PRAGMA secure_delete = ON`);
      const format = database.prepare('PRAGMA user_version').get()?.user_version;
      if (format !== FORMAT) throw archiveUnreadable(this.path, `unknown format ${format}`);
      return database;
    } catch (error) {
      database.close();
      throw error;
    }
  }

  #open(): DatabaseSync {
    if (this.#database !== undefined) return this.#database;
    this.#database = this.#connect(this.path);
    // A worker does not learn when a home closes, and Windows cannot delete a home with an open file.
    setImmediate(() => this.close());
    return this.#database;
  }

  #run(sql: string, ...values: SQLInputValue[]): unknown[] {
    const statement = this.#statements.get(sql) ?? this.#open().prepare(sql);
    this.#statements.set(sql, statement);
    return statement.all(...values);
  }

  #rows<Row>(sql: string, ...values: SQLInputValue[]): Row[] {
    try {
      return this.exists ? (this.#run(sql, ...values) as Row[]) : [];
    } catch (cause) {
      throw cause instanceof AppError ? cause : archiveUnreadable(this.path, (cause as Error).message);
    }
  }

  #write(work: () => void): void {
    try {
      const database = this.#open();
      database.exec(`PRAGMA busy_timeout = ${BUSY_MS.write}; BEGIN EXCLUSIVE`);
      work();
      database.exec('COMMIT');
    } catch (cause) {
      throw this.#writeFailure(cause);
    } finally {
      this.revision++;
      // Closing rolls back a transaction that has failed.
      this.close();
    }
  }

  #writeFailure(cause: unknown, path = this.path): unknown {
    if (cause instanceof AppError) return cause;
    const { errcode, message } = cause as Error & { errcode?: number };
    if (errcode === undefined) return writeFailure(path, cause);
    const code = writeErrors[errcode & 0xff];
    return code === undefined ? archiveUnreadable(this.path, message) : writeFailure(path, { code, message });
  }
}

function whereOf({ offerIds, requestId, person, onlyWithData, within }: DeliveryFilter) {
  const conditions: [sql: string, value: SQLInputValue | undefined][] = [
    ['current = ?', 1],
    ['offerId IN (SELECT value FROM json_each(?))', offerIds && JSON.stringify(offerIds)],
    ['requestId = ?', requestId],
    ['? IN (owner, buyer)', person],
    ['hasData = ?', onlyWithData ? 1 : undefined],
    ['seconds >= ?', within?.[0]],
    ['seconds < ?', within?.[1]],
  ];
  const given = conditions.filter(([, value]) => value !== undefined);
  return { where: given.map(([sql]) => sql).join(' AND '), values: given.map(([, value]) => value as SQLInputValue) };
}

function archiveUnreadable(path: string, reason: string): AppError {
  return new AppError(
    'HOME_UNREADABLE',
    {
      what: say`The archive of deliveries ${path} cannot be read (${verbatim(reason)}).`,
      consequence: 'Nothing was changed.',
      remedy: 'Restore the home from a backup, and check the disk.',
    },
    { data: { path } },
  );
}
