/**
 * Selects where a storage node (proxy) keeps its encrypted files, on disk or in an S3 bucket, and moves them between the two
 * (docs/operate/run.md#storage-nodes). This choice and the bucket's credentials are stored, encrypted, in the proxy's data folder (`home`).
 * Invariants: a move first copies all files, and only then switches to the new storage.
 * A move never empties the old bucket, because the old and new endpoints may point to the same bucket.
 */
import { createHash } from 'node:crypto';
import { createWriteStream, existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { type BlobStore, DiskBlobStore } from '../../platform/blobs/blob-store.ts';
import type { Bucket } from '../../platform/blobs/bucket-blob-store.ts';
import { profileRemedy, serviceSettings, settingsProblem, withDefaults } from '../../platform/blobs/bucket-settings.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import type { RequestedBucketAccess } from '../../platform/operations/destination.ts';
import { sha256OfFile } from '../../platform/proving/artifact-files.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { partialSuffix, writing } from '../../platform/system/atomic-file.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import { openProxyKeys } from './state.ts';

const bucketSchema = serviceSettings.safeExtend({
  name: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]{2,254}$/),
  prefix: z.string(),
});
const storageDocument = singleDocument('proxy-storage', z.strictObject({ version: z.literal(1), bucket: bucketSchema.nullable() }));

/**
 * The bucket settings that the operator chooses.
 * Each proxy derives its own prefix for object names, so several proxies can use the same bucket.
 */
export type BucketChoice = RequestedBucketAccess & { readonly name: string };

interface ProxyHome {
  readonly home: string;
  readonly documents: Documents;
}

/** Returns the configured bucket, or null if the proxy stores files on disk. */
export async function bucketOf(documents: Documents): Promise<Bucket | null> {
  return (await documents.load(storageDocument))?.bucket ?? null;
}

export async function openBlobs(home: string, bucket: Bucket | null, log?: ServiceLog): Promise<BlobStore> {
  if (bucket !== null) {
    const { BucketBlobStore } = await import('../../platform/blobs/bucket-blob-store.ts');
    return new BucketBlobStore(bucket, (reason) => log?.({ event: 'bucket-failed', data: { reason } }));
  }
  const disk = new DiskBlobStore(join(home, 'ciphertexts'));
  await disk.prepare();
  return disk;
}

/**
 * Moves the files of a stopped proxy to a bucket, or to disk if `choice` is null. A repeated call resumes an interrupted move.
 * In the result, `lost` lists the files that were already missing or damaged before the move.
 * @throws AppError `PROXY_STORAGE_UNUSABLE`, `PROXY_BUCKET_FAILED`, `DISK_*`
 */
export async function moveStorage(
  { home, documents }: ProxyHome,
  choice: BucketChoice | null,
  onCopied?: (sha256: Hex) => void,
): Promise<{ readonly files: number; readonly lost: readonly Hex[] }> {
  const bucket = choice && (await checkedBucket(documents, choice));
  const source = await openBlobs(home, await bucketOf(documents));
  const target = await openBlobs(home, bucket);
  const scratch = join(home, `moving${partialSuffix}`);
  try {
    await requireWorking(target, scratch);
    const kept: Hex[] = [];
    const lost: Hex[] = [];
    for (const { sha256, size } of heldFiles(home)) {
      if ((await target.size(sha256)) === size) kept.push(sha256);
      else if (await downloadAndVerify(source, sha256, scratch)) {
        await target.adopt(sha256, scratch);
        kept.push(sha256);
        onCopied?.(sha256);
      } else lost.push(sha256);
    }
    await documents.save(storageDocument, { version: 1, bucket });
    const disk = await openBlobs(home, null);
    if (bucket !== null) for (const sha256 of kept) await disk.remove(sha256);
    return { files: kept.length, lost };
  } finally {
    source.close?.();
    target.close?.();
    await rm(scratch, { force: true });
  }
}

async function checkedBucket(documents: Documents, choice: BucketChoice): Promise<Bucket> {
  const { signing } = await openProxyKeys(documents, systemRandom);
  const stored = await bucketOf(documents);
  const settings = withDefaults(choice, stored?.name === choice.name ? stored : null);
  const checked = bucketSchema.safeParse({ ...settings, name: choice.name, prefix: `vouchsafe/${toHex(signing.publicKey).slice(2, 34)}/` });
  if (!checked.success) throw unusable(settingsProblem(checked.error));
  if (choice.awsProfile !== undefined) {
    const { keysOfProfile } = await import('../../platform/blobs/aws-profile.ts');
    if ((await keysOfProfile(choice.awsProfile)) === null) throw unusable(say`No keys were found for this AWS profile.`, profileRemedy);
  }
  return checked.data;
}

/** Tests the store: writes a small file, reads a part of the file back, and deletes the file. */
async function requireWorking(store: BlobStore, scratch: string): Promise<void> {
  const content = systemRandom.bytes(64);
  const sha256 = toHex(createHash('sha256').update(content).digest());
  await writing(scratch, () => writeFile(scratch, content));
  await store.adopt(sha256, scratch);
  const part = await buffer(await store.read(sha256, { start: 8, end: 15 }));
  await store.remove(sha256);
  if (!part.equals(content.subarray(8, 16)) || (await store.size(sha256)) !== null)
    throw unusable(say`The storage did not return or delete a test file correctly.`);
}

/**
 * Lists the proxy's files.
 * The list comes from the database and not from the bucket, because the bucket's old credentials may have been revoked.
 */
function heldFiles(home: string): { readonly sha256: Hex; readonly size: number }[] {
  const path = join(home, 'proxy.sqlite');
  if (!existsSync(path)) return [];
  using database = new DatabaseSync(path);
  return database.prepare('SELECT DISTINCT sha256, size FROM ciphertext').all() as { sha256: Hex; size: number }[];
}

async function downloadAndVerify(source: BlobStore, sha256: Hex, path: string): Promise<boolean> {
  if ((await source.size(sha256)) === null) return false;
  const bytes = await source.read(sha256);
  await writing(path, () => pipeline(bytes, createWriteStream(path, { mode: 0o600 })));
  return (await sha256OfFile(path)) === sha256;
}

function unusable(what: Sentence, remedy = say`Correct it and try again.`): AppError {
  return new AppError('PROXY_STORAGE_UNUSABLE', { what, consequence: 'Nothing was changed.', remedy });
}
