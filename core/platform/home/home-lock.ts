/**
 * Allows only one process at a time to use a home, by taking SQLite's exclusive file lock. The kernel releases the lock when the process
 * exits or crashes, so there are no stale locks.
 */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { AppError } from '../../base/app-error.ts';
import { fileAdvice } from '../../base/file-failure.ts';
import { say } from '../../base/sentence.ts';

export const lockFileName = 'home.lock';
/** The error code SQLITE_BUSY. It means that another database connection holds the lock. */
const busy = 5;
/** An error message shows at most this many characters of a process's command line. */
const commandLengthMax = 200;

/** A lock that this process holds. A second call to `release` does nothing. */
export interface HomeLock extends Disposable {
  release(): void;
}

/**
 * Locks the home in `folder` without waiting.
 * @throws AppError `HOME_IN_USE` if this or another process already holds the lock, and `HOME_UNREADABLE` for any other failure
 */
export function lockHome(folder: string, fileName = lockFileName): HomeLock {
  try {
    return lockFile(join(folder, fileName));
  } catch (cause) {
    throw isHeldByAnother(cause) ? inUse(folder, fileName, cause) : unreadable(folder, cause);
  }
}

/** Whether {@link lockFile} failed because somebody else holds the lock. */
export function isHeldByAnother(error: unknown): boolean {
  return (error as { errcode?: number } | null)?.errcode === busy;
}

/** Locks the file at `path` without waiting, and creates the file if it does not exist. On failure, throws SQLite's own error. */
export function lockFile(path: string): HomeLock {
  const held = new DatabaseSync(path);
  try {
    // Keep the journal in memory. Otherwise SQLite writes a journal file before it takes the lock, and that write fails on a full disk.
    held.exec('PRAGMA busy_timeout = 0; PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  } catch (error) {
    held.close();
    throw error;
  }
  const release = () => {
    if (held.isOpen) held.close();
  };
  return { release, [Symbol.dispose]: release };
}

function inUse(folder: string, fileName: string, cause: unknown): AppError {
  const holder = holderOf(join(folder, fileName));
  return new AppError(
    'HOME_IN_USE',
    {
      what:
        holder === null
          ? say`Another Vouchsafe process uses the home directory ${folder}.`
          : say`Process ${String(holder.id)} uses the home directory ${folder}: ${holder.command}.`,
      consequence: 'Nothing in the home directory was read or changed.',
      remedy:
        'Wait until the other process has finished, and try again. If it is a node, a service or the app, which keep running, stop it first.',
    },
    { data: { folder, ...(holder && { process: holder.id }) }, cause },
  );
}

/** Finds the process that holds the lock on a file. This works only on Linux, where /proc/locks lists the locks by inode. */
function holderOf(path: string): { readonly id: number; readonly command: string } | null {
  try {
    const { ino } = statSync(path);
    const held = readFileSync('/proc/locks', 'utf8').matchAll(/^\d+: POSIX +ADVISORY +WRITE (\d+) [0-9a-f]+:[0-9a-f]+:(\d+) /gm);
    const id = Number([...held].find(([, , inode]) => Number(inode) === ino)?.[1] ?? 0);
    if (id === 0) return null;
    const command = readFileSync(`/proc/${id}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
    return { id, command: command.length > commandLengthMax ? `${command.slice(0, commandLengthMax)}…` : command };
  } catch {
    return null; // The system is not Linux, or the process that held the lock has just exited.
  }
}

function unreadable(folder: string, cause: unknown): AppError {
  return new AppError(
    'HOME_UNREADABLE',
    {
      what: say`The home directory ${folder} cannot be locked: ${cause instanceof Error ? cause.message : String(cause)}.`,
      consequence: 'Nothing in the home directory was read or changed.',
      remedy: fileAdvice(cause),
    },
    { data: { folder }, cause },
  );
}
