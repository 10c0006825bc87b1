/**
 * Keeps a table that lies on a network share or a further disk off the local disk. While that drive is not mounted, its empty mount
 * point looks like a folder from which the table was deleted, and the table would be written there again.
 */
import { readdir, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { notMounted } from '../../platform/operations/destination.ts';

/** Returns the folder at which the drive of an existing folder is mounted, or undefined for the root. */
export async function mountPointOf(folder: string): Promise<string | undefined> {
  for (let current = await realpath(folder); current !== dirname(current); current = dirname(current))
    if (await isMounted(current)) return current;
  return undefined;
}

/** A folder with content passes, because a restored home may find its table on a computer with other disks. */
export async function requireMounted(mountPoint: string): Promise<void> {
  try {
    if ((await isMounted(mountPoint)) || (await readdir(mountPoint)).length > 0) return;
  } catch (error) {
    throw notMounted(mountPoint, error);
  }
  throw notMounted(mountPoint);
}

async function isMounted(folder: string): Promise<boolean> {
  return (await stat(folder)).dev !== (await stat(dirname(folder))).dev;
}
