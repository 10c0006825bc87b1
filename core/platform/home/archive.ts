/**
 * A buyer who subscribes to a machine's readings gets a "delivery" for each period, such as an hour.
 * Every delivery adds small files to the buyer's home, the folder with its keys and data.
 * The archive moves the files of finished deliveries into one SQLite file (docs/spec/formats-files.md, "The archive").
 * Each file keeps its path and stays encrypted. The other columns hold ids, hashes and times, but no reading and no name.
 * Invariant: a file is deleted from the home's folder only after it is committed here.
 * If it exists in both places, the copy in the folder counts.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { archiveFailure, archiveUnreadable, BUSY_MS, createDatabase, openDatabase } from './archive-database.ts';
import { ArchivedMessages } from './archive-messages.ts';

export const archiveFile = 'archive.sqlite';
const DELIVERIES_WITH_REQUESTS = 'delivery JOIN request ON key = delivery.request';
const IN_JSON_ARRAY = 'IN (SELECT value FROM json_each(?))';

/** A paid purchase whose data has passed its check, or cannot be fetched any more. */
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
  return archives.getOrInsertComputed(folder, () => new Archive(folder));
}

/**
 * The archive of one home. Any process may read it, but only the process that holds the home's lock file writes.
 * Paths are relative to the home, with slashes.
 */
export class Archive {
  readonly path: string;
  /** Grows with each change by this process. */
  revision = 0;
  readonly messages = new ArchivedMessages({
    rows: (sql, ...values) => this.#rows(sql, ...values),
    run: (sql, ...values) => this.#run(sql, ...values),
    write: (work) => this.#write(work),
  });
  readonly #home: string;
  readonly #statements = new Map<string, StatementSync>();
  #database: DatabaseSync | undefined;
  #isRequired = false;

  constructor(home: string) {
    this.#home = home;
    this.path = join(home, archiveFile);
  }

  /** @throws AppError `HOME_UNREADABLE` if a required file is missing */
  get exists(): boolean {
    const exists = this.#database !== undefined || existsSync(this.path);
    if (!exists && this.#isRequired) throw archiveUnreadable(this.path, 'ENOENT');
    return exists;
  }

  /**
   * Sets whether this home must have an archive, as its identity document records.
   * If so, a missing file is an error now and in later calls.
   */
  setRequired(isRequired: boolean): void {
    if (isRequired && !existsSync(this.path)) throw archiveUnreadable(this.path, 'ENOENT');
    this.#isRequired = isRequired;
  }

  /** Creates the file, unless it exists. @throws AppError `DISK_*` */
  async create(): Promise<void> {
    if (!this.exists) await createDatabase(this.path);
    this.#isRequired = true;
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

  /**
   * Returns the offer IDs of the deliveries that {@link reopen} has marked as outdated (`current = 0`), and that were not archived again.
   */
  reopenedOffers(): string[] {
    return this.#rows<{ offerId: string }>('SELECT offerId FROM delivery WHERE current = 0').map(({ offerId }) => offerId);
  }

  /** Returns the seller and the archived periods, in ascending order, of a request (the buyer's published call for data). */
  periodsOf(requestId: Hex): { readonly owner: Hex; readonly periods: number[] } | undefined {
    const periods = 'SELECT json_group_array(period) FROM delivery INDEXED BY delivery_request WHERE request = key AND current = 1';
    const sql = `SELECT owner, (${periods}) AS periods FROM request WHERE requestId = ?`;
    const [row] = this.#rows<{ owner: Hex; periods: string }>(sql, requestId);
    return row && { owner: row.owner, periods: JSON.parse(row.periods) };
  }

  /** Returns the offer that delivered a period. {@link periodsOf} must have listed that period at some time. */
  offerOf(requestId: Hex, period: number): string {
    // If the blockchain was restored from a backup, a second offer can deliver the same period. We prefer the row that is not outdated.
    const sql = `SELECT offerId FROM ${DELIVERIES_WITH_REQUESTS} WHERE requestId = ? AND period = ? ORDER BY current DESC`;
    const [row] = this.#rows<{ offerId: string }>(sql, requestId, period);
    if (row === undefined) throw archiveUnreadable(this.path, 'a delivery is missing');
    return row.offerId;
  }

  /** Returns the deliveries of a request whose data is in the home. */
  withData(requestId: Hex, beforePeriod = Number.MAX_SAFE_INTEGER): Pick<ArchivedDelivery, 'offerId' | 'period'>[] {
    const where = 'requestId = ? AND withData > 0 AND current = 1 AND period < ? AND hasData = 1';
    const from = 'request CROSS JOIN delivery INDEXED BY delivery_request ON key = delivery.request';
    return this.#rows(`SELECT offerId, period FROM ${from} WHERE ${where}`, requestId, beforePeriod);
  }

  /** Returns the deliveries that were paid last, newest first. */
  newest(filter: DeliveryFilter, limit = -1): Pick<ArchivedDelivery, 'offerId' | 'seconds'>[] {
    const { where, values } = whereOf(filter);
    const sql = `SELECT offerId, seconds FROM ${DELIVERIES_WITH_REQUESTS} WHERE ${where} ORDER BY seconds DESC, delivery.rowid DESC LIMIT ?`;
    return this.#rows(sql, ...values, limit);
  }

  total(filter: DeliveryFilter): { readonly count: number; readonly wei: bigint } {
    const rows = this.#rows<{ price: string; count: number }>(...countsByRequest(filter));
    return {
      count: rows.reduce((sum, { count }) => sum + count, 0),
      wei: rows.reduce((sum, { count, price }) => sum + BigInt(count) * BigInt(price), 0n),
    };
  }

  /** Stores deliveries and copies of the files at `paths` in one durable step. @throws AppError `DISK_*` */
  add(deliveries: readonly ArchivedDelivery[], paths: readonly string[]): void {
    this.#write(() => {
      for (const path of paths) {
        const bytes = readFileSync(join(this.#home, path));
        this.#run('INSERT OR REPLACE INTO file VALUES (?, ?, ?)', path, crc32(bytes), bytes);
      }
      for (const { offerId, requestId, owner, buyer, price, period, seconds, hasData } of deliveries) {
        const request = 'INSERT OR IGNORE INTO request (requestId, owner, buyer, price) VALUES (?, ?, ?, ?)';
        this.#run(request, requestId, owner, buyer, String(price));
        const delivery = 'INSERT OR REPLACE INTO delivery SELECT ?, key, ?, ?, ?, 1 FROM request WHERE requestId = ?';
        this.#run(delivery, offerId, period, seconds, Number(hasData), requestId);
      }
      this.#recount(deliveries.map(({ offerId }) => offerId));
    });
  }

  /** Marks archived purchases as outdated. Call this before their records change. Returns whether any of them was archived. */
  reopen(offerIds: readonly string[]): boolean {
    const archived = offerIds.filter((offerId) => this.has(offerId));
    if (archived.length === 0) return false;
    this.#write(() => {
      this.#run(`UPDATE delivery SET current = 0 WHERE offerId ${IN_JSON_ARRAY}`, JSON.stringify(archived));
      this.#recount(archived);
    });
    return true;
  }

  remove(path: string): void {
    if (this.read(path) !== undefined) this.#write(() => this.#run('DELETE FROM file WHERE path = ?', path));
  }

  /** Deletes the data of purchases, and overwrites its bytes. Their documents stay. @throws AppError `HOME_BUSY`, `DISK_*` */
  removeData(offerIds: readonly string[]): void {
    const paths = offerIds.flatMap((offerId) => this.paths(`received/${offerId}/`));
    if (paths.length === 0 && !offerIds.some((offerId) => this.has(offerId) || this.messages.find(offerId))) return;
    this.#write(() => {
      for (const path of paths) this.#run('DELETE FROM file WHERE path = ?', path);
      this.#run(`UPDATE delivery SET hasData = 0 WHERE offerId ${IN_JSON_ARRAY}`, JSON.stringify(offerIds));
      if (this.messages.hasTables) this.#run(`UPDATE message SET bytes = 0 WHERE offerId ${IN_JSON_ARRAY}`, JSON.stringify(offerIds));
      this.#recount(offerIds);
    });
  }

  /** Closes the database. The next query opens it again. */
  close(): void {
    this.#statements.clear();
    this.#database?.close();
    this.#database = undefined;
  }

  #recount(offerIds: readonly string[]): void {
    const sql = `UPDATE request SET (deliveries, withData, firstSeconds, lastSeconds) =
      (SELECT COUNT(*), SUM(hasData), MIN(seconds), MAX(seconds) FROM delivery WHERE request = key AND current = 1)
      WHERE key IN (SELECT request FROM delivery WHERE offerId ${IN_JSON_ARRAY})`;
    this.#run(sql, JSON.stringify(offerIds));
  }

  #open(): DatabaseSync {
    if (this.#database !== undefined) return this.#database;
    this.#database = openDatabase(this.path);
    // Close the file again right away. A worker is not notified when a home closes, and Windows cannot delete a home that has an open file.
    setImmediate(() => this.close());
    return this.#database;
  }

  #run(sql: string, ...values: SQLInputValue[]): unknown[] {
    const statement = this.#statements.getOrInsertComputed(sql, () => this.#open().prepare(sql));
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
      throw archiveFailure(this.path, cause);
    } finally {
      this.revision++;
      // Closing rolls back a transaction that has failed.
      this.close();
    }
  }
}

/**
 * Builds the query that counts the matching deliveries of each request.
 * It uses the request's stored totals, unless the time range covers only some of its deliveries.
 */
function countsByRequest(filter: DeliveryFilter): [sql: string, ...values: SQLInputValue[]] {
  const { where, values } = whereOf(filter);
  if (filter.offerIds !== undefined) return [`SELECT price, 1 AS count FROM ${DELIVERIES_WITH_REQUESTS} WHERE ${where}`, ...values];
  const { requestId = null, person = null, onlyWithData, within = [0, Number.MAX_SAFE_INTEGER] } = filter;
  const counted = `SELECT COUNT(*) FROM delivery INDEXED BY delivery_request WHERE request = key AND ${where}`;
  const sql = `SELECT price, iif(firstSeconds >= ? AND lastSeconds < ?, ${onlyWithData ? 'withData' : 'deliveries'}, (${counted})) AS count
    FROM request WHERE lastSeconds >= ? AND firstSeconds < ? AND requestId = ifnull(?, requestId) AND ifnull(?, owner) IN (owner, buyer)`;
  return [sql, ...within, ...values, ...within, requestId, person];
}

function whereOf({ offerIds, requestId, person, onlyWithData, within }: DeliveryFilter) {
  const conditions: [sql: string, value: SQLInputValue | undefined][] = [
    ['current = ?', 1],
    [`offerId ${IN_JSON_ARRAY}`, offerIds && JSON.stringify(offerIds)],
    ['requestId = ?', requestId],
    ['? IN (owner, buyer)', person],
    ['hasData = ?', onlyWithData ? 1 : undefined],
    ['seconds >= ?', within?.[0]],
    ['seconds < ?', within?.[1]],
  ];
  const given = conditions.filter(([, value]) => value !== undefined);
  return { where: given.map(([sql]) => sql).join(' AND '), values: given.map(([, value]) => value as SQLInputValue) };
}
