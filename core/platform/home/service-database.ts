/**
 * Opens and copies a service's SQLite database. Every commit is flushed to disk, so committed data survives `kill -9` and a power cut.
 * The pragma `user_version` stores the format version. We refuse a database with a newer format, and migrate one with an older format.
 */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { backup, DatabaseSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { AppError } from '../../base/app-error.ts';
import { fileAdvice, isDiskFull, systemReason } from '../../base/file-failure.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { writeFailure } from '../system/atomic-file.ts';

/** An SQL statement waits at most this long for another process to unlock the file. */
const busyTimeoutMs = 2000;
/** A rewrite of a database delays the start, and can hold the whole file in memory. */
const REWRITTEN_BYTES_MAX = 128 * 2 ** 20;

/**
 * Opens or creates `fileName` in `home`, the service's data folder.
 * `migrations[k]` upgrades format k to k + 1, so the current format is `migrations.length`.
 */
export function openServiceDatabase(home: string, fileName: string, migrations: readonly string[]): DatabaseSync {
  mkdirSync(home, { recursive: true, mode: 0o700 });
  const path = join(home, fileName);
  const database = new DatabaseSync(path);
  try {
    database.exec(
      `PRAGMA busy_timeout = ${busyTimeoutMs}; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA foreign_keys = ON;`,
    );
    const format = Number((database.prepare('PRAGMA user_version').get() as { user_version: number }).user_version);
    if (format > migrations.length)
      throw new AppError(
        'HOME_FORMAT_NEWER',
        {
          what: say`The service's data has format ${format}, but this program supports only formats up to ${migrations.length}.`,
          consequence: 'The service was not started and its data was not touched.',
          remedy: 'Start it with the version of Vouchsafe that wrote it, or a newer one.',
        },
        { data: { path, format } },
      );
    for (let step = format; step < migrations.length; step++)
      inTransaction(database, () => database.exec(`${migrations[step]}; PRAGMA user_version = ${step + 1};`));
  } catch (error) {
    database.close();
    if (error instanceof AppError) throw error;
    throwIfDiskFull(path, error);
    throw new AppError(
      'HOME_UNREADABLE',
      {
        what: say`The service's data file cannot be used: ${error instanceof Error ? error.message : String(error)}.`,
        consequence: 'The service was not started; the file was left as it is.',
        remedy: systemReason(error)
          ? say`${fileAdvice(error)} Then repeat the step.`
          : 'If another copy of the service runs, stop it. If the file is damaged, restore the home folder from a backup.',
      },
      { data: { path }, cause: error },
    );
  }
  return database;
}

/**
 * Makes the database return the room of deleted rows to the disk. That needs one rewrite of the file, so a large file stays as it is.
 * If the disk is full, the next start tries again.
 */
export function enableAutoVacuum(database: DatabaseSync): void {
  const pragma = (name: string) => Number(database.prepare(`PRAGMA ${name}`).get()?.[name]);
  const usedBytes = (pragma('page_count') - pragma('freelist_count')) * pragma('page_size');
  if (pragma('auto_vacuum') !== 0 || usedBytes > REWRITTEN_BYTES_MAX) return;
  try {
    database.exec('PRAGMA auto_vacuum = FULL; VACUUM; PRAGMA wal_checkpoint(TRUNCATE)');
  } catch (error) {
    if (!isDiskFull(error)) throw error;
  }
}

/** @throws AppError `DISK_FULL` if `error` says that there was no room to write at `path` */
export function throwIfDiskFull(path: string, error: unknown): void {
  if (isDiskFull(error)) throw writeFailure(path, error);
}

/**
 * Writes a snapshot of the database to the new file `target`. This works even while the service runs.
 * @throws AppError `HOME_UNREADABLE`
 */
export async function copyServiceDatabase(path: string, target: string): Promise<void> {
  const url = pathToFileURL(path);
  // If there is no write-ahead log file, no process is using the database. We can then open the database as immutable.
  // In this mode SQLite creates no extra files, so it can read the database even if the disk is full.
  if (!existsSync(`${path}-wal`)) url.searchParams.set('immutable', '1');
  try {
    using database = new DatabaseSync(url, { readOnly: true });
    await copyInOneStep(database, target);
  } catch (cause) {
    throw new AppError(
      'HOME_UNREADABLE',
      {
        what: say`The data file ${path} cannot be copied to ${target}: ${verbatim(cause instanceof Error ? cause.message : String(cause))}.`,
        consequence: 'No backup was made, and the file was not changed.',
        remedy: say`${fileAdvice(cause)} Then repeat the step.`,
      },
      { data: { path }, cause },
    );
  }
}

/** Copies an open database in another thread. It takes one step, because a write between two steps would make the copy start again. */
export async function copyInOneStep(database: DatabaseSync, target: string): Promise<void> {
  // `rate` is the number of pages per step. SQLite accepts -1 for "all pages", but newer versions of Node refuse that value.
  await backup(database, target, { rate: 2 ** 31 - 1 });
}

/** Runs `work` as one transaction. If this function returns, all changes are durable. If it throws, nothing was changed. */
export function inTransaction<Result>(database: DatabaseSync, work: () => Result): Result {
  database.exec('BEGIN IMMEDIATE');
  try {
    const result = work();
    database.exec('COMMIT');
    return result;
  } catch (error) {
    // On a full disk, SQLite may have rolled back already.
    if (database.isTransaction) database.exec('ROLLBACK');
    throw error;
  }
}
