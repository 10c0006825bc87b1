/**
 * The archive's tables for data messages, the periods that a buyer receives through a channel (docs/spec/channels.md).
 * `message` has one row for each revision. `run` summarises the newest revisions, so a start reads no message, and old rows can be deleted.
 * Invariant: a message's files, its row and its run are stored in one transaction.
 */
import type { SQLInputValue } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { PeriodMap } from '../rules/archive/period-map.ts';
import type { SentRevision, SentRun } from '../rules/archive/sent-revision.ts';
import { FORMAT_WITH_MESSAGES, messageMigration } from './archive-database.ts';

const FEED = '(SELECT key FROM feed WHERE buyer = ? AND listingId = ?)';

export interface ReceivedFeed {
  readonly buyer: Hex;
  readonly listingId: Hex;
}

export interface ArchivedMessage extends ReceivedFeed {
  readonly offerId: string;
  /** The key trade under whose key the message came. */
  readonly keyOfferId: string;
  readonly owner: Hex;
  readonly terms: Hex | null;
  readonly period: number;
  readonly revision: number;
  /** Null if a correction has left no rows. */
  readonly datasetId: Hex | null;
  readonly root: Hex;
  readonly arrivedMs: number;
  /** The size of its data in the home, or 0 if there is none. */
  readonly bytes: number;
}

export type MessageCopy = Pick<ArchivedMessage, 'offerId' | 'period' | 'revision' | 'bytes'>;
type MessageRow = Omit<ArchivedMessage, 'datasetId' | 'root'> & { readonly datasetId: Uint8Array | null; readonly root: Uint8Array };
type RunRow = SentRevision & Pick<SentRun, 'first' | 'count'>;

interface Database {
  rows<Row>(sql: string, ...values: SQLInputValue[]): Row[];
  /** Runs a statement inside `write`. */
  run(sql: string, ...values: SQLInputValue[]): void;
  write(work: () => void): void;
}

/** Methods that write need an existing archive, and throw the AppErrors `HOME_BUSY` and `DISK_*`. */
export class ArchivedMessages {
  readonly #database: Database;

  constructor(database: Database) {
    this.#database = database;
  }

  get hasTables(): boolean {
    return this.#database.rows<{ user_version: number }>('PRAGMA user_version')[0]?.user_version === FORMAT_WITH_MESSAGES;
  }

  find(offerId: string): ArchivedMessage | undefined {
    const sql = `SELECT offerId, buyer, listingId, keyOfferId, owner, terms, period, revision, datasetId, root, message.arrivedMs, bytes
      FROM message JOIN feed ON feed.key = feed JOIN permission ON permission.key = permission WHERE offerId = ?`;
    const [row] = this.#rows<MessageRow>(sql, offerId);
    return row && { ...row, datasetId: row.datasetId && toHex(row.datasetId), root: toHex(row.root) };
  }

  /** Lists the stored revisions of a period, oldest first. */
  revisions({ buyer, listingId }: ReceivedFeed, period: number): MessageCopy[] {
    const sql = `SELECT offerId, period, revision, bytes FROM message WHERE feed = ${FEED} AND period = ? ORDER BY revision`;
    return this.#rows(sql, buyer, listingId, period);
  }

  withData({ buyer, listingId }: ReceivedFeed, first: number, beforePeriod = Number.MAX_SAFE_INTEGER): MessageCopy[] {
    const sql = `SELECT offerId, period, revision, bytes FROM message WHERE feed = ${FEED} AND period >= ? AND period < ? AND bytes > 0`;
    return this.#rows(sql, buyer, listingId, first, beforePeriod);
  }

  /** Returns the id of each period's earliest revision that still has data, newest arrival first. */
  firstVersions(): string[] {
    const sql = 'SELECT offerId, MIN(revision) FROM message WHERE bytes > 0 GROUP BY feed, period ORDER BY arrivedMs DESC';
    return this.#rows<{ offerId: string }>(sql).map(({ offerId }) => offerId);
  }

  /** Returns the ids of the messages whose data was deleted. */
  deleted({ buyer, listingId }: ReceivedFeed, beforePeriod: number): string[] {
    const sql = `SELECT offerId FROM message WHERE feed = ${FEED} AND period < ? AND bytes = 0 AND datasetId NOT NULL`;
    return this.#rows<{ offerId: string }>(sql, buyer, listingId, beforePeriod).map(({ offerId }) => offerId);
  }

  /** Returns the runs that begin from `first` to `last`. */
  runs({ buyer, listingId }: ReceivedFeed, first = 0, last = Number.MAX_SAFE_INTEGER): SentRun[] {
    const sql = `SELECT first, count, subscriptionId, version, revision, kind FROM run
      WHERE feed = ${FEED} AND first BETWEEN ? AND ? ORDER BY first`;
    return this.#rows<RunRow>(sql, buyer, listingId, first, last).map(({ first, count, ...value }) => ({ first, count, value }));
  }

  /** Returns when the feed's highest period first arrived. A revision or an old period does not show that a machine works now. */
  lastArrivalMs({ buyer, listingId }: ReceivedFeed): number | null {
    const sql = 'SELECT arrivedMs FROM feed WHERE buyer = ? AND listingId = ?';
    return this.#rows<{ arrivedMs: number | null }>(sql, buyer, listingId)[0]?.arrivedMs ?? null;
  }

  /** Stores a message as the newest revision of its period. `files` has the encrypted files of its table, by name. */
  add(message: ArchivedMessage, run: SentRun, files: ReadonlyMap<string, Uint8Array>, isHighest: boolean): void {
    const { buyer, listingId, offerId, keyOfferId, owner, terms, period, revision, datasetId, root, arrivedMs, bytes } = message;
    const database = this.#database;
    this.#write(message, () => {
      for (const [name, content] of files)
        database.run('INSERT OR REPLACE INTO file VALUES (?, ?, ?)', `received/${offerId}/${name}`, crc32(content), content);
      database.run('INSERT OR IGNORE INTO permission VALUES (NULL, ?, ?, ?)', keyOfferId, owner, terms);
      const sql = `INSERT OR REPLACE INTO message SELECT ${FEED}, ?, ?, ?, key, ?, ?, ?, ? FROM permission WHERE keyOfferId = ?`;
      const dataset = datasetId && fromHex(datasetId);
      database.run(sql, buyer, listingId, period, revision, offerId, dataset, fromHex(root), arrivedMs, bytes, keyOfferId);
      if (isHighest) database.run('UPDATE feed SET arrivedMs = ? WHERE buyer = ? AND listingId = ?', arrivedMs, buyer, listingId);
      this.#setRun(message, run);
    });
  }

  /** Stores runs without messages, for periods that only the buyer's table has. */
  addRuns(feed: ReceivedFeed, runs: readonly SentRun[]): void {
    this.#write(feed, () => {
      for (const run of runs) this.#setRun(feed, run);
    });
  }

  /** Deletes the rows of messages whose data is gone. Their runs stay. */
  forget(offerIds: readonly string[]): void {
    const sql = 'DELETE FROM message WHERE offerId IN (SELECT value FROM json_each(?)) AND bytes = 0';
    if (offerIds.length > 0) this.#database.write(() => this.#database.run(sql, JSON.stringify(offerIds)));
  }

  /** Rewrites only the runs that the new one overlaps or touches. */
  #setRun(feed: ReceivedFeed, run: SentRun): void {
    const { buyer, listingId } = feed;
    const previous = `SELECT MAX(first) AS first FROM run WHERE feed = ${FEED} AND first < ?`;
    const from = this.#rows<{ first: number | null }>(previous, buyer, listingId, run.first)[0]?.first ?? run.first;
    const end = run.first + run.count;
    const { runs } = new PeriodMap([...this.runs(feed, from, end), run]);
    this.#database.run(`DELETE FROM run WHERE feed = ${FEED} AND first BETWEEN ? AND ?`, buyer, listingId, from, end);
    const sql = `INSERT INTO run VALUES (${FEED}, ?, ?, ?, ?, ?, ?)`;
    for (const { first, count, value } of runs)
      this.#database.run(sql, buyer, listingId, first, count, value.subscriptionId, value.version, value.revision, value.kind);
  }

  #rows<Row>(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.hasTables ? this.#database.rows(sql, ...values) : [];
  }

  #write({ buyer, listingId }: ReceivedFeed, work: () => void): void {
    this.#database.write(() => {
      if (!this.hasTables) for (const statement of messageMigration) this.#database.run(statement);
      this.#database.run('INSERT OR IGNORE INTO feed (buyer, listingId) VALUES (?, ?)', buyer, listingId);
      work();
    });
  }
}
