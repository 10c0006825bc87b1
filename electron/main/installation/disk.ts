/**
 * Reports disk problems as errors that the user can act on: a failed write to the app's data folder, or a backup folder that is not
 * writable.
 */
import { mkdtempSync, rmdirSync } from 'node:fs';
import { access, constants } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../../../core/base/app-error.ts';
import { fileAdvice, isDiskFull, systemReason } from '../../../core/base/file-failure.ts';
import { say } from '../../../core/base/sentence.ts';

/** Runs `write`, which writes to `folder`. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export function writingTo<Result>(folder: string, write: () => Result): Result {
  try {
    return write();
  } catch (cause) {
    const reason = systemReason(cause);
    if (reason === undefined) throw cause;
    throw new AppError(
      isDiskFull(cause) ? 'DISK_FULL' : 'DISK_NOT_WRITABLE',
      {
        what: say`Vouchsafe cannot write to its folder ${folder} (${reason}).`,
        consequence: 'The change was not saved. Earlier data is unchanged.',
        remedy: say`${fileAdvice(cause)} Then repeat the step.`,
      },
      { data: { reason }, cause },
    );
  }
}

/**
 * Checks that a backup folder is writable. Call it before asking the user for the backup's passphrase.
 * @throws AppError `DISK_NOT_WRITABLE`
 */
export async function requireBackupFolder(folder: string): Promise<void> {
  await access(folder, constants.W_OK).catch((cause: NodeJS.ErrnoException) => {
    throw new AppError(
      'DISK_NOT_WRITABLE',
      {
        what: say`Vouchsafe cannot save backups in ${folder}.`,
        consequence: 'Nothing was changed.',
        remedy: 'Choose another folder, or check that this one is connected and that you may write to it.',
      },
      { data: { reason: cause.code ?? 'unknown' }, cause },
    );
  });
}

/** Checks that files can be created in `folder`. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export function requireWritable(folder: string): void {
  writingTo(folder, () => rmdirSync(mkdtempSync(join(folder, 'try-'))));
}
