/** Chooses the place for large temporary files that belong to no home. */
import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';

/** On Linux, /tmp is often memory, and /var/tmp is a disk. A folder that the user has chosen with TMPDIR stays in force. */
export function largeTemporaryFolder(): string {
  if (process.env.TMPDIR || tmpdir() !== '/tmp') return tmpdir();
  try {
    accessSync('/var/tmp', constants.W_OK);
    return '/var/tmp';
  } catch {
    return tmpdir();
  }
}
