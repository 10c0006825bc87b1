/**
 * Creates and opens a home's archive, and converts its failures into errors for the user. The archive is one SQLite file that replaces the
 * many small files of a buyer's finished deliveries, the bought periods of feeds (docs/spec/formats-files.md, "The archive").
 */
import { closeSync, openSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { AppError } from '../../base/app-error.ts';
import { systemReason } from '../../base/file-failure.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { replacing, writeFailure } from '../system/atomic-file.ts';

/** A stored archive of this format lacks the tables for data messages, and gets them with its first message. */
const FORMAT_WITHOUT_MESSAGES = 1;
/** The format of a new archive. */
export const FORMAT_WITH_MESSAGES = 2;
/**
 * How long to wait for the file's lock. A reader is blocked by one commit at most.
 * A writer could be blocked for a whole backup, so it gives up early.
 */
export const BUSY_MS = { read: 30_000, write: 500 };
const SQLITE_BUSY = 5;

/**
 * `current` becomes 0 when a purchase's record or payment changes. The row is then outdated until the purchase is archived again.
 * The last four columns of `request` summarise its current deliveries.
 */
const schema = `
CREATE TABLE file (path TEXT PRIMARY KEY, checksum INT NOT NULL, bytes BLOB NOT NULL) STRICT;
CREATE TABLE request (
  key INTEGER PRIMARY KEY, requestId TEXT UNIQUE, owner TEXT, buyer TEXT, price TEXT,
  deliveries INT, withData INT, firstSeconds INT, lastSeconds INT
) STRICT;
CREATE TABLE delivery (offerId TEXT PRIMARY KEY, request INT, period INT, seconds INT, hasData INT, current INT) STRICT;
CREATE INDEX delivery_request ON delivery (request, period, current, hasData, seconds);
CREATE INDEX delivery_seconds ON delivery (seconds);
CREATE INDEX delivery_reopened ON delivery (offerId) WHERE current = 0`;

/** The statements that add the tables for data messages (archive-messages.ts). `bytes` is 0 if a message has no data in the home. */
export const messageMigration = [
  'CREATE TABLE feed (key INTEGER PRIMARY KEY, buyer TEXT, listingId TEXT, arrivedMs INT, UNIQUE (buyer, listingId)) STRICT',
  'CREATE TABLE permission (key INTEGER PRIMARY KEY, keyOfferId TEXT UNIQUE, owner TEXT, terms TEXT) STRICT',
  `CREATE TABLE message (
    feed INT, period INT, revision INT, offerId TEXT UNIQUE, permission INT, datasetId BLOB, root BLOB, arrivedMs INT, bytes INT,
    PRIMARY KEY (feed, period, revision)
  ) STRICT, WITHOUT ROWID`,
  `CREATE TABLE run (
    feed INT, first INT, count INT, subscriptionId TEXT, version INT, revision INT, kind TEXT, PRIMARY KEY (feed, first)
  ) STRICT, WITHOUT ROWID`,
  `PRAGMA user_version = ${FORMAT_WITH_MESSAGES}`,
];

/** @throws AppError `DISK_*` */
export async function createDatabase(path: string): Promise<void> {
  await replacing(path, async (partial) => {
    closeSync(openSync(partial, 'wx', 0o600));
    using database = new DatabaseSync(partial);
    database.exec(['PRAGMA journal_mode = OFF; PRAGMA auto_vacuum = FULL; BEGIN', schema, ...messageMigration, 'COMMIT'].join(';'));
  }).catch((cause: unknown) => Promise.reject(archiveFailure(path, cause)));
}

/**
 * Opens the archive.
 * It uses a rollback journal instead of a write-ahead log, so it can be read on a full or read-only disk, and keeps no deleted data.
 */
export function openDatabase(path: string): DatabaseSync {
  const database = new DatabaseSync(path);
  try {
    database.exec(`PRAGMA busy_timeout = ${BUSY_MS.read}; PRAGMA synchronous = EXTRA; PRAGMA fullfsync = ON; PRAGMA secure_delete = ON`);
    const format = database.prepare('PRAGMA user_version').get()?.user_version;
    if (format !== FORMAT_WITHOUT_MESSAGES && format !== FORMAT_WITH_MESSAGES) throw archiveUnreadable(path, `unknown format ${format}`);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** Explains why the archive at `path` could not be changed, or copied to `written`. */
export function archiveFailure(path: string, cause: unknown, written = path): unknown {
  if (cause instanceof AppError) return cause;
  const { errcode, message } = cause as Error & { errcode?: number };
  if (errcode === undefined || systemReason(cause) !== undefined) return writeFailure(written, cause);
  if ((errcode & 0xff) === SQLITE_BUSY)
    return new AppError('HOME_BUSY', {
      what: 'A backup or another program is reading the archive of deliveries.',
      consequence: 'Nothing was changed.',
      remedy: 'Try again when it has finished.',
    });
  return archiveUnreadable(path, message);
}

export function archiveUnreadable(path: string, reason: string): AppError {
  return new AppError(
    'HOME_UNREADABLE',
    {
      what: say`The archive of deliveries ${path} cannot be read (${verbatim(reason)}).`,
      consequence: 'Nothing was changed.',
      remedy:
        'Restore your Vouchsafe data folder (home) from a backup or from the recovery phrase. Your tables and coins stay as they are.',
    },
    { data: { path } },
  );
}
