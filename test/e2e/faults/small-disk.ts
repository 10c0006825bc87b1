/** Fills the small disk that scripts/e2e.mjs mounts for each test file. */
import { closeSync, openSync, rmSync, statfsSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const smallDisk = process.env.VOUCHSAFE_E2E_SMALL_DISK;

function filler(): string {
  if (smallDisk !== undefined) return join(smallDisk, 'filler');
  throw new Error(
    'This test needs a small disk to fill. Allow user namespaces, or set VOUCHSAFE_E2E_SMALL_DISK to a folder on a file system of a few hundred MB.',
  );
}

/** Fills the disk until only `bytesLeft` bytes are free. */
export function fill(bytesLeft: number): void {
  const { bavail, bsize } = statfsSync(dirname(filler()));
  const file = openSync(filler(), 'w');
  const piece = Buffer.alloc(1 << 16);
  try {
    for (let left = bavail * bsize - bytesLeft; left > 0; left -= piece.length) writeSync(file, piece, 0, Math.min(left, piece.length));
  } catch (error) {
    // The running network can take the last bytes first.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  } finally {
    closeSync(file);
  }
}

export function makeRoom(): void {
  rmSync(filler(), { force: true });
}
