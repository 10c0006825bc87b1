/**
 * Downloads a file with HTTP range requests, and resumes earlier attempts. The file's size and hash must be known in advance.
 * The download gets its final file name only if it has the expected hash.
 * Invariant: only one download runs in a folder at a time, across all processes.
 * Otherwise one process could append to a file that another process has already verified.
 */

import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { english, say } from '../../../base/sentence.ts';
import { type HomeLock, isHeldByAnother, lockFile } from '../../home/home-lock.ts';
import { renameDurably, writeFailure, writing } from '../../system/atomic-file.ts';
import { poll } from '../../system/polling.ts';
import type { RequestSigner } from '../request-signature.ts';
import type { ServiceConnection } from './service-connection.ts';
import { pieceBytes, Transfer } from './transfer.ts';

/** With `givesUpIfSlow`, a service that sends less than 4 MB a minute is left after that minute. */
const slow = { afterMs: 60_000, bytesPerMs: 70 };
const lockRetryMs = 100;

interface FileDownload {
  /** The URL path of the file. It begins with the API version, such as `/v1/`. */
  readonly path: string;
  readonly sha256: Hex;
  /** The file's size, from a trusted source. */
  readonly bytes: number;
  /** The local path of the finished file. During the download, the file has this path plus the suffix `.download`. */
  readonly destination: string;
  /** Ends a slow download with `DOWNLOAD_TOO_SLOW`, so that the caller can try another server. */
  readonly givesUpIfSlow?: boolean;
  readonly signer?: RequestSigner | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((bytesDone: number, bytesTotal: number) => void) | undefined;
}

/** @throws AppError `DOWNLOAD_HASH_MISMATCH`, `DISK_FULL`, `DISK_NOT_WRITABLE`, and the errors of {@link ServiceConnection} */
export async function downloadFile(connection: ServiceConnection, download: FileDownload): Promise<void> {
  using _lock = await lockFolder(dirname(download.destination), download.signal);
  await downloadWhileLocked(connection, download);
}

export async function lockFolder(folder: string, signal: AbortSignal | undefined, name = 'download.lock'): Promise<HomeLock> {
  const tryLock = async () => {
    try {
      return lockFile(join(folder, name));
    } catch (error) {
      if (!isHeldByAnother(error)) throw writeFailure(folder, error);
      return undefined;
    }
  };
  return poll(tryLock, { everyMs: lockRetryMs, signal, awaited: `another process to finish its download in ${folder}` });
}

async function downloadWhileLocked(connection: ServiceConnection, download: FileDownload): Promise<void> {
  const { destination, sha256 } = download;
  const partial = `${destination}.download`;
  // Another process may have downloaded the file while this one waited for the lock.
  if (existsSync(destination) && (await sha256Of(destination)) === sha256) return;
  const file = await writing(destination, () => open(partial, 'a'));
  let resumedBytes: number;
  try {
    resumedBytes = (await file.stat()).size;
    await readRanges(connection, download, resumedBytes, (part) => writing(destination, () => file.appendFile(part)));
    await writing(destination, () => file.sync());
  } finally {
    await file.close();
  }
  if ((await sha256Of(partial)) !== sha256) {
    await rm(partial, { force: true });
    // The bytes from an earlier attempt may have come from a different server, or a power cut may have damaged them.
    // So download the whole file again before reporting this server as faulty.
    if (resumedBytes > 0) return downloadWhileLocked(connection, download);
    throw new AppError(
      'DOWNLOAD_HASH_MISMATCH',
      {
        what: say`The ${connection.serviceName} sent a different file than requested: its SHA-256 differs.`,
        consequence: 'It was thrown away; nothing was opened and nothing was paid.',
        remedy: 'Download the file from another storage node. If all nodes send the same wrong file, the owner of the file is at fault.',
      },
      { data: { service: english(connection.serviceName), sha256 } },
    );
  }
  await writing(destination, async () => {
    await renameDurably(partial, destination);
  });
}

async function sha256Of(path: string): Promise<Hex> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path), hash);
  return `0x${hash.digest('hex')}`;
}

/** Passes the file's bytes from `start` on to `store`. */
function readRanges(connection: ServiceConnection, download: FileDownload, start: number, store: (part: Uint8Array) => Promise<void>) {
  const transfer = new Transfer('download', download.bytes);
  let offset = start;
  return transfer.persist(async () => {
    while (offset < download.bytes) {
      if (download.givesUpIfSlow && transfer.elapsedMs > slow.afterMs && transfer.bytesPerMs < slow.bytesPerMs)
        throw tooSlow(connection, transfer.bytesPerMs);
      const bytes = Math.min(transfer.nextBytes, download.bytes - offset);
      await transfer.piece(offset, bytes, async () => {
        await store(await readRange(connection, download, offset, offset + bytes - 1));
        offset += bytes;
        download.onProgress?.(offset, download.bytes);
      });
    }
  });
}

function tooSlow({ serviceName }: ServiceConnection, bytesPerMs: number): AppError {
  return new AppError(
    'DOWNLOAD_TOO_SLOW',
    {
      what: say`The ${serviceName} sends the file slowly.`,
      consequence: 'The part that was already downloaded is kept.',
      remedy: 'Vouchsafe tries the other storage nodes, and goes on with the fastest.',
    },
    { data: { service: english(serviceName), bytesPerMs } },
  );
}

async function readRange(connection: ServiceConnection, download: FileDownload, start: number, end: number): Promise<Uint8Array> {
  const { path, signer, signal } = download;
  const request = { method: 'GET', path, headers: { range: `bytes=${start}-${end}` }, responseBytesMax: pieceBytes.max, signer, signal };
  // If another service has the file, asking it is quicker than a long wait for a busy one.
  const response = await connection.request({ ...request, isPatient: !download.givesUpIfSlow });
  if (response.status !== 206 || response.body.length !== end - start + 1)
    throw connection.malformed(say`it is not the requested part of the file`);
  return response.body;
}
