/**
 * Freezes the files of a home (the folder with a member's or service's keys and data) in a temporary staging folder, so the home can stay
 * in use during a backup (docs/spec/formats-files.md, "Backups"). Ordinary files are only ever replaced or deleted, so a hard link
 * preserves their content without using space. Databases change in place, and need a copy.
 */
import { existsSync, linkSync, lstatSync, mkdirSync, mkdtempSync, statfsSync } from 'node:fs';
import { readdir, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ifWritable, unlessMissing, writing } from '../system/atomic-file.ts';
import { type HomeLock, isHeldByAnother, lockFile } from './home-lock.ts';

const stagingName = '.vouchsafe-staging';
const lockName = 'staging.lock';
/** Copies must keep this much of the home's disk free for the running services. */
const spareBytes = 512 << 20;

export class Staging {
  /** Whether a file could not be linked, and so may still vanish. */
  hasLooseFiles = false;
  readonly #home: string;
  readonly #destination: string;
  /** The staging folders, by parent folder. Each is locked while its backup runs, which distinguishes it from the leftovers of a crash. */
  readonly #folders = new Map<string, Promise<{ readonly path: string; readonly lock: HomeLock }>>();
  readonly #links = new Map<string, { readonly path: string; readonly ino: bigint }>();
  #count = 0;

  /** `destination` is the folder of the backup file. */
  constructor(home: string, destination: string) {
    this.#home = home;
    this.#destination = destination;
  }

  /** Returns an unused path for a copy of about this size. It is on the home's disk, unless that is nearly full or read-only. */
  async placeFor(bytes: number): Promise<string> {
    const { bavail, bsize } = statfsSync(this.#home);
    const atDestination = () => this.#placeIn(this.#destination);
    // Require twice the size, because running validators (the blockchain's servers) first make their own copy of their database.
    return bavail * bsize < 2 * bytes + spareBytes ? atDestination() : this.#placeIn(this.#home).catch(atDestination);
  }

  /**
   * Returns a path at which the file stays as it is now, or null if the file is gone.
   * If the file is on another disk than the home, its link goes into the folder `near`.
   */
  async pin(file: string, near: string): Promise<string | null> {
    const found = lstatSync(file, { bigint: true, throwIfNoEntry: false });
    const known = this.#links.get(file);
    if (found === undefined || known?.ino === found.ino) return known?.path ?? null;
    if (!found.isFile() || file.includes(stagingName)) return file;
    for (const parent of [this.#home, near]) {
      try {
        const path = await this.#placeIn(parent);
        linkSync(file, path);
        this.#links.set(file, { path, ino: found.ino });
        return path;
      } catch (error) {
        if (!existsSync(file)) return null;
        if ((error as NodeJS.ErrnoException).code !== 'EXDEV') break;
      }
    }
    // Linking has failed, because the disk is full or read-only, or has no hard links.
    // That must not prevent a backup, so we use the original file.
    this.hasLooseFiles = true;
    return file;
  }

  async remove(): Promise<void> {
    for (const made of await Promise.allSettled(this.#folders.values())) if (made.status === 'fulfilled') made.value.lock.release();
    for (const parent of this.#folders.keys()) await clearStaging(parent);
  }

  async #placeIn(parent: string): Promise<string> {
    const folder = this.#folders.getOrInsertComputed(parent, () => writing(parent, () => lockedFolderIn(parent)));
    return join((await folder).path, String(this.#count++));
  }
}

async function lockedFolderIn(parent: string) {
  await clearStaging(parent);
  // A missing parent may be a disconnected drive, so it is not created.
  mkdirSync(join(parent, stagingName), { recursive: existsSync(parent), mode: 0o700 });
  const path = mkdtempSync(join(parent, stagingName, 'backup-'));
  return { path, lock: lockFile(join(path, lockName)) };
}

/**
 * Removes the staging folders of finished or killed backups in `parent`. Their hard links would otherwise keep deleted data on the disk.
 */
export function clearStaging(parent: string): Promise<void> {
  const folder = join(parent, stagingName);
  return ifWritable(async () => {
    // Do not follow a symbolic link. A sandboxed service could plant one to make us delete files in another service's home.
    if (!existsSync(folder) || !lstatSync(folder, { throwIfNoEntry: false })?.isDirectory()) return;
    for (const name of (await readdir(folder).catch(unlessMissing)) ?? [])
      if (!isInUse(join(folder, name))) await rm(join(folder, name), { recursive: true, force: true, maxRetries: 3 });
    await rmdir(folder).catch((error: NodeJS.ErrnoException) => error.code === 'ENOTEMPTY' || unlessMissing(error));
  });
}

function isInUse(folder: string): boolean {
  try {
    lockFile(join(folder, lockName)).release();
    return false;
  } catch (error) {
    return isHeldByAnother(error);
  }
}
