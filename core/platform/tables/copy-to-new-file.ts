/** Copies received data to a file that the user chooses. */

import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { AppError, isAppError } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { fileAdvice, reasonOf } from '../../base/file-failure.ts';
import { say } from '../../base/sentence.ts';
import type { TransferOptions } from '../rules/messages/service-ports.ts';
import { KeyedFile } from '../system/keyed-file.ts';
import { fileIn, type KeyedFolder } from './keyed-folder.ts';

/** Decrypts the original file of received data to a new file. @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `RECEIVED_DATA_DAMAGED` */
export async function saveOriginal(
  folder: KeyedFolder,
  { size, sha256 }: { readonly size: number; readonly sha256: Hex },
  target: string,
  options: TransferOptions,
): Promise<{ readonly sha256: Hex; readonly bytes: number }> {
  try {
    const copied = await copyToNewFile(KeyedFile.pieces(fileIn(folder, 'original')), target, size, options);
    if (copied.sha256 === sha256) return copied;
    await rm(target, { force: true });
  } catch (error) {
    if (!isAppError(error, 'STORED_DATA_DAMAGED')) throw error;
  }
  throw new AppError('RECEIVED_DATA_DAMAGED', {
    what: say`The received file in ${folder.path} has changed since it was checked: its SHA-256 differs.`,
    consequence: 'The copy was thrown away.',
    remedy: 'Restore your Vouchsafe data folder (home) from a backup, or check the disk.',
  });
}

/** Copies bytes to a new file and flushes the file to disk. If the copy fails, this function deletes the incomplete file. */
export async function copyToNewFile(
  source: AsyncIterable<Uint8Array>,
  target: string,
  size: number,
  { signal, onProgress }: TransferOptions,
): Promise<{ readonly sha256: Hex; readonly bytes: number }> {
  const hash = createHash('sha256');
  const output = createWriteStream(target, { flags: 'wx', flush: true });
  const closed = new Promise<void>((resolve) => output.once('close', resolve));
  let opened = false;
  let copied = 0;
  output.once('open', () => {
    opened = true;
  });
  const hashed = async function* (chunks: AsyncIterable<Uint8Array>) {
    for await (const chunk of chunks) {
      hash.update(chunk);
      copied += chunk.length;
      onProgress?.(copied, size);
      yield chunk;
    }
  };
  try {
    await pipeline(source, hashed, output, { signal });
  } catch (cause) {
    // The source can fail while the file is still being created, so wait until we know whether there is a file to delete.
    output.destroy();
    await closed;
    if (opened) await rm(target, { force: true });
    signal?.throwIfAborted();
    if (isAppError(cause)) throw cause;
    throw notWritten(target, cause);
  }
  return { sha256: toHex(hash.digest()), bytes: copied };
}

export function notWritten(target: string, cause: unknown): AppError {
  const reason = reasonOf(cause);
  const exists = reason === 'EEXIST';
  return new AppError(
    exists ? 'FILE_EXISTS' : 'FILE_NOT_WRITABLE',
    {
      what: exists ? say`The file ${target} already exists.` : say`${target} cannot be written (${reason}).`,
      consequence: exists ? 'It was not changed, and nothing was copied.' : 'No copy was made. The received data is kept.',
      remedy: exists ? 'Choose another file name, or move the existing file.' : say`${fileAdvice(cause)} Then repeat the step.`,
    },
    { data: { path: target, reason }, cause },
  );
}
