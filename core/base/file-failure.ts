/**
 * Classifies the file errors of Node, SQLite and LevelDB by their system error code, such as `ENOSPC`, and chooses the advice for the user.
 * The advice blames the disk only if the operating system has reported a disk problem.
 */
import { AppError } from './app-error.ts';
import { type Sentence, say } from './sentence.ts';

/** Maps SQLite's result codes to system error codes. 4874 means that the disk has no room even for the index of the write-ahead log. */
const sqliteReasons: Readonly<Record<number, string>> = { 3: 'EACCES', 8: 'EROFS', 10: 'EIO', 13: 'ENOSPC', 14: 'EACCES', 4874: 'ENOSPC' };

/**
 * LevelDB reports only the operating system's error message, so these patterns map messages to codes. They include the wording of Windows.
 */
const levelReasons: readonly (readonly [RegExp, string])[] = [
  [/No space left|not enough space|quota exceeded/i, 'ENOSPC'],
  [/Read-only file system|write protected/i, 'EROFS'],
  [/Input\/output error|I\/O device error/i, 'EIO'],
  [/Permission denied|not permitted|Access is denied/i, 'EACCES'],
  [/Too many open files/i, 'EMFILE'],
];

/**
 * Returns the system error code of a failure, such as `ENOSPC`. Returns undefined if the failure did not come from the operating system.
 */
export function systemReason(error: unknown): string | undefined {
  if (error instanceof AppError) return undefined;
  const { code, errcode, message, cause } = Object(error) as NodeJS.ErrnoException & { errcode?: number };
  if (errcode !== undefined) return sqliteReasons[errcode] ?? sqliteReasons[errcode & 0xff];
  if (/^(?:E[A-Z0-9]+|ERR_FS_\w+|UNKNOWN|Unknown system error.*)$/.test(String(code))) return code;
  if (String(message).includes('IO error')) return levelReasons.find(([pattern]) => pattern.test(message))?.[1] ?? 'UNKNOWN';
  return cause === undefined ? undefined : systemReason(cause);
}

export function isDiskFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT'].includes(String(systemReason(error)));
}

/** Returns the system error code of a failure, or the error's message if there is no such code. */
export function reasonOf(error: unknown): string {
  return systemReason(error) ?? (error instanceof Error ? error.message : String(error));
}

/** Says what to do before the failed step is repeated. */
export function fileAdvice(error: unknown): Sentence {
  if (error instanceof AppError) return error.sentences.remedy;
  switch (systemReason(error)) {
    case undefined:
      return say`The system has reported no fault. If this happens again, report it with this message.`;
    case 'ENOSPC':
    case 'EDQUOT':
      return say`Free some disk space.`;
    case 'EIO':
      return say`Check the disk and its connection.`;
    case 'EROFS':
      return say`Check why the file or its disk is read-only.`;
    case 'EMFILE':
    case 'ENFILE':
      return say`Raise the limit of open files, or close other programs.`;
    default:
      return say`Check that the file or folder exists, and that you have permission to use it.`;
  }
}
