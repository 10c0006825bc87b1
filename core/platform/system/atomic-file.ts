/**
 * Writes files atomically. Each file is written under a temporary name, flushed and renamed, and then its folder is flushed. A file that
 * has its final name is therefore complete, even after a power cut. If the name is a symbolic link, the file that the link points to is
 * replaced, and the link stays, unless `replacesLink` is set. After a crash, only temporary files (`.partial`) can be incomplete. In its
 * own data folder (its "home"), the program removes them when it next starts, or when it repeats the write.
 */

import { randomBytes } from 'node:crypto';
import { type FileHandle, lstat, open, readdir, readlink, realpath, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, sep } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { utf8 } from '../../base/bytes.ts';
import { fileAdvice, isDiskFull, systemReason } from '../../base/file-failure.ts';
import { say } from '../../base/sentence.ts';
import { retry } from './polling.ts';
import { systemClock } from './system-clock.ts';

/** A partial file is treated as abandoned if it has not changed for this many milliseconds. */
const abandonedMs = 60_000;

const WRITE_ATTEMPTS = 3;

/** These errors mean that a folder cannot be flushed at all, as on some network shares, or in a folder that may not be read. */
export const cannotFlush = ['EINVAL', 'ENOTSUP', 'ENOSYS', 'EBADF', 'EISDIR', 'EACCES', 'EPERM', 'EBUSY'];

export const partialSuffix = '.partial';

/** A file that is being written. Finish it with either {@link commit} or {@link discard}. Discarding twice does nothing. */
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

  /** Creates the temporary file that will replace `path`. The temporary file gets the permissions in `mode` from the start. */
  static async create(path: string, mode = 0o600, { replacesLink = false } = {}): Promise<AtomicFile> {
    const target = replacesLink ? path : await fileBehind(path);
    const partialPath = join(dirname(target), `.${basename(target)}.${randomBytes(8).toString('hex')}${partialSuffix}`);
    return new AtomicFile(target, partialPath, await writing(target, () => open(partialPath, 'wx', mode)));
  }

  /** Appends all of `bytes`. The caller must not modify `bytes` until the promise settles. */
  async write(bytes: Uint8Array): Promise<void> {
    await writing(this.path, async () => {
      for (let offset = 0; offset < bytes.length;) {
        const { bytesWritten } = await this.#handle.write(bytes, offset, bytes.length - offset);
        offset += bytesWritten;
      }
    });
  }

  /** Flushes the data written so far, which makes {@link commit} faster. */
  async flush(): Promise<void> {
    await writing(this.path, () => this.#handle.datasync());
  }

  /** Gives the file its final name. Both the content and the name then survive a power cut. */
  async commit(): Promise<void> {
    assert(!this.#ended, 'the file must still be open');
    await writing(this.path, async () => {
      await this.#handle.sync();
      await this.#handle.close();
    });
    await putInPlace(this.#partialPath, this.path);
    this.#ended = true;
  }

  /** Removes the partial file. If a file with the final name already exists, that file stays unchanged. */
  async discard(): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    // Closing and removing the file can fail too, for example if the disk or network share was disconnected.
    await writing(this.path, async () => {
      await this.#handle.close();
      await rm(this.#partialPath, { force: true });
    });
  }
}

/** Commits the output if `work` succeeds, and discards it otherwise. */
export async function withAtomicOutput<T>(outputPath: string, work: (file: AtomicFile) => Promise<T>): Promise<T> {
  await clearAbandoned(outputPath);
  const file = await AtomicFile.create(outputPath);
  try {
    const result = await work(file);
    await file.commit();
    return result;
  } finally {
    await file.discard();
  }
}

/** Calls `write`, which must create a file at the temporary path that it receives. Then renames that file to `path`. */
export async function replacing<T>(path: string, write: (partialPath: string) => Promise<T>): Promise<T> {
  const target = await fileBehind(path);
  const partialPath = `${target}${partialSuffix}`;
  const removePartial = () => writing(target, () => rm(partialPath, { force: true }));
  await removePartial();
  try {
    const written = await write(partialPath);
    await putInPlace(partialPath, target);
    return written;
  } finally {
    await removePartial();
  }
}

/**
 * Returns the path that a symbolic link points to, even if nothing exists there yet. Returns other paths unchanged.
 * A rename onto the link itself would replace the link, and leave the real file as it was.
 */
export async function behindLinks(path: string): Promise<string> {
  const found = await lstat(path).catch(() => null); // the write that follows reports a path that cannot be examined
  if (!found?.isSymbolicLink()) return path;
  return writing(path, async () => {
    // `stat` refuses a loop of links. It also refuses a link that the system forbids to follow, such as another user's link in /tmp.
    await stat(path).catch(unlessMissing);
    const written = await readlink(path);
    // Avoid `join` here. It would remove a `..` that follows a linked folder, and so resolve the path differently from the system.
    const next = isAbsolute(written) ? written : `${dirname(path)}${sep}${written}`;
    return join(await realpath(dirname(next)), basename(next));
  }).then(behindLinks);
}

/** Like {@link behindLinks}, but refuses a link to anything other than a file, such as a device. */
async function fileBehind(path: string): Promise<string> {
  const target = await behindLinks(path);
  const found = target === path ? null : await stat(target).catch(() => null); // null if the file is new
  if (found?.isFile() === false) throw writeFailure(path, { code: found.isDirectory() ? 'EISDIR' : 'EINVAL' });
  return target;
}

/** Gives a complete file its final name. If the flush then fails, the old file is already gone, and the error must say so. */
async function putInPlace(partialPath: string, path: string): Promise<void> {
  await writing(path, () => retryWhileHeld(() => rename(partialPath, path)));
  await flushFolder(dirname(path)).catch((cause: NodeJS.ErrnoException) => {
    const reason = cause.code ?? 'unknown';
    throw new AppError(
      'DISK_NOT_WRITABLE',
      {
        what: say`${path} was written, but the disk did not confirm it (${reason}).`,
        consequence: 'The new file may be lost if the power fails or the disk is disconnected.',
        remedy: say`${fileAdvice(cause)} Then repeat the step.`,
      },
      { data: { path, reason }, cause },
    );
  });
}

/** Runs a step that writes to `path`. Converts the step's system errors to `DISK_FULL` or `DISK_NOT_WRITABLE`. */
export async function writing<T>(path: string, step: () => Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (cause) {
    throw writeFailure(path, cause);
  }
}

/** Converts a system error to `DISK_FULL` or `DISK_NOT_WRITABLE`. Returns other errors unchanged. */
export function writeFailure(path: string, cause: unknown): unknown {
  const reason = systemReason(cause);
  if (reason === undefined) return cause;
  const full = isDiskFull(cause);
  return new AppError(
    full ? 'DISK_FULL' : 'DISK_NOT_WRITABLE',
    {
      what: full ? say`There is no room on the disk to write ${path}.` : say`${path} cannot be written (${reason}).`,
      consequence: 'The file was not written. An existing file with that name is unchanged.',
      remedy: full ? 'Free space or choose another folder, then repeat the step.' : say`${fileAdvice(cause)} Then repeat the step.`,
    },
    { data: { path, reason }, cause },
  );
}

/** Runs an optional step, such as cleanup. Ignores the step's error if the disk is full or read-only, or if permission is denied. */
export async function ifWritable(step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (error) {
    const reason = error instanceof AppError ? error.data.reason : (error as NodeJS.ErrnoException).code;
    if (!['ENOSPC', 'EDQUOT', 'EROFS', 'EACCES', 'EPERM'].includes(String(reason))) throw error;
  }
}

/** Writes a whole file atomically and durably. */
export async function writeFileAtomically(path: string, bytes: Uint8Array, mode = 0o600, { replacesLink = false } = {}): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const file = await AtomicFile.create(path, mode, { replacesLink });
    try {
      await file.write(bytes);
      return await file.commit();
    } catch (error) {
      // Try again if our partial file has vanished.
      // A starting service deletes all partial files in its home, even one that another process is writing.
      const wasCleared = error instanceof AppError && error.data.reason === 'ENOENT';
      if (!wasCleared || attempt === WRITE_ATTEMPTS) throw error;
    } finally {
      await file.discard();
    }
  }
}

export function writeJsonAtomically(path: string, value: unknown): Promise<void> {
  return writeFileAtomically(path, utf8(`${JSON.stringify(value, null, 2)}\n`));
}

/** Renames a file or folder so that the new name survives a power cut. On Windows, the rename fails if a program keeps the target open. */
export async function renameDurably(from: string, to: string): Promise<void> {
  await retryWhileHeld(() => rename(from, to));
  await flushFolder(dirname(to));
}

/**
 * On Windows, virus scanners and indexers briefly lock new files. If `step` fails because of such a lock, this function retries the step
 * for about ten seconds.
 */
export function retryWhileHeld<T>(step: () => Promise<T>, platform = process.platform): Promise<T> {
  const isHeld = (error: unknown) =>
    platform === 'win32' && ['EPERM', 'EACCES', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '');
  return retry(step, isHeld, { everyMs: 10, mostMs: 1000, forMs: 10_000 });
}

/** Makes the creation, renaming and removal of files in `folder` durable. On macOS this also flushes the drive's cache. */
export async function flushFolder(folder: string): Promise<void> {
  try {
    // Windows needs a writable handle to flush.
    const handle = await open(folder, process.platform === 'win32' ? 'r+' : 'r');
    await handle.sync().finally(() => handle.close());
  } catch (error) {
    if (!cannotFlush.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/**
 * Removes the abandoned partial files of earlier attempts to write `path`. Use this function if the user chose the folder of `path`.
 * Partial files are hidden, so they could fill the disk without the user noticing.
 */
export async function clearAbandoned(path: string): Promise<void> {
  const target = await behindLinks(path);
  const folder = dirname(target);
  // An unreadable folder is reported later, when the file is created.
  const names = await readdir(folder).catch(() => []);
  for (const name of names.filter((other) => other.startsWith(`.${basename(target)}.`) && other.endsWith(partialSuffix))) {
    const written = await stat(join(folder, name)).catch(() => null); // null if the file was just renamed or removed
    if (written !== null && systemClock.nowMs() - written.mtimeMs > abandonedMs) await rm(join(folder, name), { force: true });
  }
}

/**
 * Removes all partial files in `folder`. If `file` is given, removes only the partial files for that file name.
 * Another process may write there meanwhile only with {@link writeFileAtomically}, which then begins again.
 */
export async function clearPartialFiles(folder: string, file = ''): Promise<void> {
  const leftovers = (await readdir(folder)).filter((name) => name.startsWith(`.${file}`) && name.endsWith(partialSuffix));
  for (const name of leftovers) await rm(join(folder, name), { force: true });
}

/** Throws an error again, unless it says that the file does not exist. */
export function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
