/**
 * Checks a storage node's encrypted files for corruption in the background, by comparing each file with its hash, a few files at a time.
 * A damaged file is marked, and stays until a good copy replaces it.
 */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { toHex } from '../../base/bytes.ts';
import { DAY_MS } from '../../base/durations.ts';
import type { BlobStore } from '../../platform/blobs/blob-store.ts';
import type { HeldFile } from './damaged-files.ts';
import type { NodeBasics } from './node-basics.ts';

/** Added in version 7 of the proxy's database. `checked` is the last hash of the running pass, and null between two passes. */
export const fileCheckSchema = `
CREATE TABLE file_check (began_ms INTEGER NOT NULL, checked TEXT) STRICT;
INSERT INTO file_check VALUES (0, NULL)`;

/** The time between two passes over all files. It is longer for an object storage bucket, because reading from one can cost money. */
const PASS_MS = { disk: 7 * DAY_MS, bucket: 30 * DAY_MS };
const STEP_FILES = 100;
const STEP_BYTES = 64 * 2 ** 20;

/** Checks the next files, if a pass runs or is due. @throws AppError `PROXY_BUCKET_FAILED` */
export async function checkNextFiles(options: NodeBasics, signal: AbortSignal): Promise<void> {
  const { database, blobs, hasBucket, damaged, clock, log } = options;
  const nowMs = Math.floor(clock.nowMs());
  database
    .prepare("UPDATE file_check SET began_ms = ?, checked = '' WHERE checked IS NULL AND ABS(? - began_ms) >= ?")
    .run(nowMs, nowMs, hasBucket ? PASS_MS.bucket : PASS_MS.disk);
  const files = database
    .prepare('SELECT sha256, size FROM ciphertext WHERE sha256 > (SELECT checked FROM file_check) GROUP BY sha256 ORDER BY sha256 LIMIT ?')
    .all(STEP_FILES) as Omit<HeldFile, 'owner'>[];
  let bytes = 0;
  let checked: string | null = null;
  for (const [position, file] of files.entries()) {
    if (await isIntact(blobs, file, signal)) damaged.remove(file.sha256);
    else if (damaged.add(file.sha256)) log({ event: 'file-damaged', data: { sha256: file.sha256 } });
    bytes += file.size;
    if (bytes < STEP_BYTES && position + 1 < STEP_FILES) continue;
    checked = file.sha256;
    break;
  }
  database.prepare('UPDATE file_check SET checked = ? WHERE checked IS NOT NULL').run(checked);
}

async function isIntact(blobs: BlobStore, { sha256, size }: Omit<HeldFile, 'owner'>, signal: AbortSignal): Promise<boolean> {
  try {
    if ((await blobs.size(sha256)) !== size) return false;
    const hash = createHash('sha256');
    await pipeline(await blobs.read(sha256), hash, { signal });
    return toHex(hash.digest()) === sha256;
  } catch (error) {
    // Other errors, such as the outage of a bucket, say nothing about this file.
    if (['EIO', 'ENOENT', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}
