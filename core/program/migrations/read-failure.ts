/** Tells a file that cannot be read for now from one that is damaged. The first stops a migration, and the second is reported and kept. */

import { AppError } from '../../base/app-error.ts';
import { systemReason } from '../../base/file-failure.ts';
import { say } from '../../base/sentence.ts';
import { notReadable } from '../../platform/system/text-file.ts';

/** A later attempt can succeed after these errors. Any other error, such as a bad sector, must not keep the home closed for good. */
const transientReasons = ['EACCES', 'EBUSY', 'EMFILE', 'ENFILE', 'EPERM'];

/**
 * Turns a system error into `FILE_NOT_READABLE` or `DATASET_FOLDER_DAMAGED`, and returns any other error unchanged.
 * Call it in the process that has read the file, because an error loses its system code on the way to another process.
 */
export function readFailure(path: string, cause: unknown): unknown {
  const reason = systemReason(cause);
  if (reason === undefined) return cause;
  const error = notReadable((cause as NodeJS.ErrnoException).path ?? path, say`a file of a dataset`, cause);
  if (transientReasons.includes(reason)) return error;
  return new AppError(
    'DATASET_FOLDER_DAMAGED',
    {
      what: error.sentences.what,
      consequence: 'The file is kept as it is, and may not be encrypted. You may be unable to use this data.',
      remedy: 'Restore your Vouchsafe data folder (home) from a backup, or check the disk.',
    },
    { data: error.data, cause },
  );
}
