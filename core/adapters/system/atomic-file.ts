/**
 * Files that are either whole or absent, whatever moment the power fails: written beside their final
 * name, flushed, renamed, and the folder flushed (POSIX rename is atomic). A half-written file never
 * carries the final name; what a crash leaves behind ends in `.partial` and is cleared at the next start.
 */

import { randomBytes } from 'node:crypto';
import { type FileHandle, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { say } from '../../base/sentence.ts';
import { systemClock } from './system-clock.ts';

/** Whoever is still writing a large file has done so within this time. */
const abandonedMs = 60_000;

/** End of the name of a file that is not whole yet. */
export const partialSuffix = '.partial';

/** A file in the making. Exactly one of {@link commit} and {@link discard} ends it; discarding twice does nothing. */
export class AtomicFile {
  readonly path: string;
  readonly #handle: FileHandle;
  readonly #partialPath: string;
  #ended = false;

  private constructor(path: string, partialPath: string, handle: FileHandle) {
    this.path = path;
    this.#partialPath = partialPath;
    this.#handle = handle;
  }

  /** Starts a file that will be called `path` and replace what has that name. `mode` holds from the first byte. */
  static async create(path: string, mode = 0o600): Promise<AtomicFile> {
    const partialPath = join(dirname(path), `.${basename(path)}.${randomBytes(8).toString('hex')}${partialSuffix}`);
    return new AtomicFile(path, partialPath, await writing(path, () => open(partialPath, 'wx', mode)));
  }

  /** Appends all of `bytes`, which must stay as they are until the promise settles. */
  async write(bytes: Uint8Array): Promise<void> {
    await writing(this.path, async () => {
      for (let offset = 0; offset < bytes.length; ) {
        const { bytesWritten } = await this.#handle.write(bytes, offset, bytes.length - offset);
        offset += bytesWritten;
      }
    });
  }

  /** Hands what is written so far to the disk, so that {@link commit} has less to wait for. */
  async flush(): Promise<void> {
    await writing(this.path, () => this.#handle.datasync());
  }

  /** Makes the file appear under its name, durably. */
  async commit(): Promise<void> {
    assert(!this.#ended, 'a file ends once');
    await writing(this.path, async () => {
      await this.#handle.sync();
      await this.#handle.close();
      await renameDurably(this.#partialPath, this.path);
      this.#ended = true;
    });
  }

  /** Removes what was written; the file under the final name, if any, stays. */
  async discard(): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    // A disk or share that was taken away in the middle refuses this, too.
    await writing(this.path, async () => {
      await this.#handle.close();
      await rm(this.#partialPath, { force: true });
    });
  }
}

/** Has `write` make a file that takes the place of another one, which stays until the new one is whole. */
export async function replacing<T>(path: string, write: (partialPath: string) => Promise<T>): Promise<T> {
  const partialPath = `${path}${partialSuffix}`;
  await rm(partialPath, { force: true });
  const written = await write(partialPath);
  await writing(path, () => renameDurably(partialPath, path));
  return written;
}

/** Runs a step of writing `path`; what the system refuses becomes `DISK_FULL` or `DISK_NOT_WRITABLE`. */
export async function writing<T>(path: string, step: () => Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (cause) {
    throw writeFailure(path, cause);
  }
}

/** What the system refused while `path` was written, as `DISK_FULL` or `DISK_NOT_WRITABLE`; anything else as it is. */
export function writeFailure(path: string, cause: unknown): unknown {
  const reason = (cause as NodeJS.ErrnoException).code;
  if (reason === undefined) return cause;
  const full = reason === 'ENOSPC' || reason === 'EDQUOT';
  return new AppError(
    full ? 'DISK_FULL' : 'DISK_NOT_WRITABLE',
    {
      what: full ? say`There is no room on the disk to write ${path}.` : say`${path} cannot be written (${reason}).`,
      consequence: 'The file was not written. An existing file with that name is unchanged.',
      remedy: full
        ? 'Free space or choose another folder, then repeat the step.'
        : 'Check that the folder exists and may be written to, then repeat the step.',
    },
    { data: { path, reason }, cause },
  );
}

/** Runs a step that reading does not depend on, such as clearing up. What a full or read-only disk refuses waits for another time. */
export async function ifWritable(step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (error) {
    const reason = error instanceof AppError ? error.data.reason : (error as NodeJS.ErrnoException).code;
    if (!['ENOSPC', 'EDQUOT', 'EROFS', 'EACCES', 'EPERM'].includes(String(reason))) throw error;
  }
}

/** Writes a whole file atomically and durably. */
export async function writeFileAtomically(path: string, bytes: Uint8Array, mode = 0o600): Promise<void> {
  const file = await AtomicFile.create(path, mode);
  try {
    await file.write(bytes);
    await file.commit();
  } finally {
    await file.discard();
  }
}

/** Renames a file or folder so that the new name survives a power cut. Windows refuses to replace a file that is open. */
export async function renameDurably(from: string, to: string): Promise<void> {
  await retryWhileHeld(() => rename(from, to));
  await flushFolder(dirname(to));
}

/** On Windows, virus scanners and indexers hold new files for moments. Repeats the step for about ten seconds there. */
export async function retryWhileHeld<T>(step: () => Promise<T>, platform = process.platform, wait = (ms: number) => delay(ms)): Promise<T> {
  for (let waitMs = 10; ; waitMs *= 2) {
    try {
      return await step();
    } catch (error) {
      const isHeld = platform === 'win32' && ['EPERM', 'EACCES', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '');
      if (!isHeld || waitMs > 6_000) throw error;
      await wait(waitMs);
    }
  }
}

/** Makes new and removed names in `folder` durable. On macOS it also empties the cache of the drive. */
export async function flushFolder(folder: string): Promise<void> {
  const isWindows = process.platform === 'win32';
  try {
    // Windows flushes only through a handle that may write.
    const handle = await open(folder, isWindows ? 'r+' : 'r');
    await handle.sync().finally(() => handle.close());
  } catch (error) {
    // Some shares and folders on Windows refuse this, and offer no other way.
    if (!isWindows || !['EPERM', 'EACCES', 'EBUSY', 'EISDIR', 'EINVAL', 'ENOTSUP'].includes((error as NodeJS.ErrnoException).code ?? ''))
      throw error;
  }
}

/** Removes what crashed writers of `path` left, in a folder that is the user's: there it would be hidden, and fill the disk. */
export async function clearAbandoned(path: string): Promise<void> {
  const folder = dirname(path);
  // A folder that cannot be read is named when the file is made.
  const names = await readdir(folder).catch(() => []);
  for (const name of names.filter((other) => other.startsWith(`.${basename(path)}.`) && other.endsWith(partialSuffix))) {
    const written = await stat(join(folder, name)).catch(() => null); // null: its writer has just ended
    if (written !== null && systemClock.nowMs() - written.mtimeMs > abandonedMs) await rm(join(folder, name), { force: true });
  }
}

/** Removes what crashed writers left in `folder`. Only for a folder in which nobody else is writing. */
export async function clearPartialFiles(folder: string): Promise<void> {
  const leftovers = (await readdir(folder)).filter((name) => name.startsWith('.') && name.endsWith(partialSuffix));
  for (const name of leftovers) await rm(join(folder, name), { force: true });
}
