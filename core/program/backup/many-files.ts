/**
 * Reads the files that go into a backup, and writes the files of a restore.
 * A home may have a million small files, so this module keeps the overhead for each file low.
 */
import { createHash } from 'node:crypto';
import { closeSync, createReadStream, fsync, mkdirSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setImmediate as breathe } from 'node:timers/promises';
import { promisify } from 'node:util';
import { createQueue } from '../../base/task-queue.ts';
import type { BackupInput } from '../../platform/home/backup-file.ts';
import { writing } from '../../platform/system/atomic-file.ts';
import { fileSource } from '../../platform/system/encrypted-file.ts';
import type { Source } from './content.ts';
import { isJournalPath } from './journals.ts';

/** A file up to this size is read in one synchronous call, which costs a tenth of a stream. */
const smallBytes = 64 << 10;
/** How many files are flushed in parallel. A disk confirms many flushes in the time that it needs for one. */
export const flushesAtOnce = 32;

/**
 * Versions of a dataset share files through hard links. Returns the sources with one name for each such file, and maps its further names
 * to that one.
 */
export function separateLinks(all: readonly Source[]): { sources: Source[]; links: Record<string, string> } {
  const firstNames = new Map<string, string>();
  const links: Record<string, string> = {};
  for (const { path, diskPath } of all.filter((source) => source.path.startsWith('datasets/'))) {
    const stats = statSync(diskPath, { bigint: true, throwIfNoEntry: false });
    if (stats === undefined || stats.nlink < 2n) continue;
    // The numbers of files are not unique on every file system.
    const first = firstNames.getOrInsert(`${stats.dev} ${stats.ino} ${stats.size} ${stats.mtimeNs}`, path);
    if (first !== path) links[path] = first;
  }
  return { sources: all.filter(({ path }) => !Object.hasOwn(links, path)), links };
}

/** Hashes the files. `onProgress` gets the number of bytes that are read, and their total. @throws AppError `FILE_NOT_READABLE` */
export async function hashSources(
  sources: readonly Source[],
  signal: AbortSignal | undefined,
  onProgress: (done: number, total: number) => void,
): Promise<BackupInput[]> {
  const sizes = sources.map(({ diskPath }) => statSync(diskPath, { throwIfNoEntry: false })?.size ?? 0);
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const inputs: BackupInput[] = [];
  let done = 0;
  for (const [index, { path, diskPath }] of sources.entries()) {
    // Yield to the event loop, so that the process notices if the user cancels.
    if (index % 100 === 0) await breathe();
    const isSmall = (sizes[index] as number) <= smallBytes;
    const hash = createHash('sha256');
    let size = 0;
    for await (const piece of (isSmall && readOrNull(diskPath)) || fileSource(diskPath)) {
      signal?.throwIfAborted();
      hash.update(piece);
      size += piece.length;
      onProgress(done + size, total);
    }
    done += size;
    // A source may append to its journal meanwhile, so only the bytes that were hashed are saved. Any other file must stay as it is.
    const length = isJournalPath(path) ? size : Infinity;
    inputs.push({
      path,
      size,
      sha256: `0x${hash.digest('hex')}`,
      bytes: () =>
        length === 0 || isSmall ? [readFileSync(diskPath).subarray(0, length)] : createReadStream(diskPath, { end: length - 1 }),
    });
  }
  return inputs;
}

function readOrNull(path: string): Uint8Array[] | null {
  try {
    return [readFileSync(path)];
  } catch {
    return null; // `fileSource` then explains the failure.
  }
}

/** Writes new files, and flushes them in the background. */
export class FileWriter {
  readonly #queue = createQueue(flushesAtOnce);
  readonly #flushes: Promise<void>[] = [];

  /** Writes `bytes` to each of the `paths`. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE`, also for an earlier file */
  async write(paths: readonly string[], mode: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    while (this.#flushes.length > flushesAtOnce) await this.#flushes.shift();
    const files = new Map<string, number>();
    try {
      for (const path of paths)
        await writing(path, async () => {
          mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
          files.set(path, openSync(path, 'wx', mode));
        });
      for await (const piece of bytes) for (const [path, file] of files) await writing(path, async () => writeFileSync(file, piece));
    } finally {
      for (const [path, file] of files) {
        this.#flushes.push(this.#queue(() => writing(path, () => promisify(fsync)(file).finally(() => closeSync(file)))));
      }
    }
  }

  /** Resolves when all files are on the disk. @throws the errors of {@link write} */
  async flushed(): Promise<void> {
    await Promise.all(this.#flushes.splice(0));
  }

  /** Resolves when all files are closed. Never rejects. */
  idle(): Promise<void> {
    return this.#queue.idle();
  }
}
