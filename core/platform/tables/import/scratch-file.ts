/** A temporary file for sorting rows. The file is encrypted with a key that exists only in memory, so a crash leaves no readable data. */
import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Scratch } from '../../../dataset/import/rows/scratch.ts';
import { KeyedFile, randomKey } from '../../system/keyed-file.ts';
import { largeTemporaryFolder } from '../../system/temporary-folder.ts';

/** @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function withScratchFile(work: (scratch: Scratch) => Promise<void>, signal: AbortSignal | undefined): Promise<void> {
  const path = join(largeTemporaryFolder(), `vouchsafe-sort-${randomUUID()}`);
  await using file = await KeyedFile.create(path, randomKey());
  // Delete the file at once. The open file stays usable, and the system frees its disk space even if the process is killed.
  await rm(path);
  await work(cancellable(file, signal));
}

/** Wraps a scratch file, and checks for cancellation before each read. Otherwise the merge phase of a sort could not be cancelled. */
export function cancellable(scratch: Scratch, signal: AbortSignal | undefined): Scratch {
  return {
    get size() {
      return scratch.size;
    },
    append: (bytes) => scratch.append(bytes),
    read: (position, length) => {
      signal?.throwIfAborted();
      return scratch.read(position, length);
    },
  };
}
