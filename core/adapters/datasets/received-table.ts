/**
 * Compares a payload (the decrypted content of a dataset's file) with the dataset's record on the chain (docs/spec/trade.md, "The judge").
 * A buyer runs this check before confirming a sale, and an owner runs it before making an offer.
 * The judge runs the same check, so buyer, owner and judge reach the same result.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type FileHandle, mkdir, open, rm } from 'node:fs/promises';
import { isAppError } from '../../base/app-error.ts';
import { ByteSource } from '../../base/byte-source.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { english } from '../../base/sentence.ts';
import type { FileLabel } from '../../crypto/file-stream.ts';
import type { FieldHash } from '../../dataset/field.ts';
import { type Commitment, commitTable } from '../../dataset/table/commitment.ts';
import { type Manifest, readManifest, UnknownPayloadVersion } from '../../dataset/table/payload.ts';
import { MalformedTable } from '../../dataset/table/table.ts';
import { hasTextOfSameNumber } from '../../proofs/conditions/texts.ts';
import type { Requirement } from '../../proofs/conditions/words.ts';
import type { TransferOptions } from '../../sharing/service-ports.ts';
import { decryptToFile } from '../system/encrypted-file.ts';
import { TableFile } from './table-file.ts';
import { describeFolder, type TableDocument, tablePaths } from './table-folder.ts';

/** The properties that the data must have, according to the chain. */
export interface ExpectedTable {
  readonly datasetId: Hex;
  readonly datasetRoot: bigint;
  /**
   * The requirement, and the positions of the columns that it applies to. This field is null if there is no request yet.
   * The check uses both values when it compares text cells with the texts that the buyer requested.
   */
  readonly asked: { readonly requirement: Requirement; readonly positions: readonly number[] } | null;
}

/** The step of the judge's check at which a payload failed. Step 1 decrypts the header, and is implemented outside this source file. */
export type FailedStep = 2 | 3 | 4;

/** The result of checking a payload: either the table, or the failed step with a reason. */
export type PayloadVerdict =
  | { readonly ok: true; readonly document: TableDocument; readonly commitment: Commitment }
  | { readonly ok: false; readonly step: FailedStep; readonly reason: string };

/** The key of an encrypted file, and the other parameters that are needed to decrypt the file. */
export interface TableKey {
  readonly key: Uint8Array;
  readonly label: FileLabel;
}

/** The error codes that mean that the file cannot be decrypted with the given key. */
const undecryptable: readonly string[] = [
  'FILE_NOT_ENCRYPTED',
  'FILE_NEWER_VERSION',
  'FILE_HEADER_INVALID',
  'FILE_TRUNCATED',
  'FILE_TRAILING_BYTES',
  'FILE_CHANGED',
];

/**
 * Decrypts a payload into a new folder, and compares the payload with the dataset's record on the chain.
 * If the file cannot be decrypted, the result reports a failure of step 2.
 */
export async function openTable(
  ciphertext: string,
  folder: string,
  { key, label }: TableKey,
  expected: ExpectedTable,
  hash: FieldHash,
  options: TransferOptions,
): Promise<PayloadVerdict> {
  const payload = `${folder}.payload`;
  const { signal } = options;
  await rm(payload, { force: true });
  try {
    await decryptToFile({ inputPath: ciphertext, outputPath: payload, encapsulatedKey: key, label, ...(signal ? { signal } : {}) });
  } catch (error) {
    if (!isAppError(error) || !undecryptable.includes(error.code)) throw error;
    return { ok: false, step: 2, reason: english(error.sentences.what) };
  }
  try {
    return await receiveTable(payload, folder, expected, hash, options);
  } finally {
    await rm(payload, { force: true });
  }
}

/** Unpacks a payload into a new folder. Deletes the folder if the payload fails the check, or if an error occurs. */
async function receiveTable(
  payload: string,
  folder: string,
  expected: ExpectedTable,
  hash: FieldHash,
  { signal, onProgress }: TransferOptions,
): Promise<PayloadVerdict> {
  await rm(folder, { recursive: true, force: true });
  let kept = false;
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const manifest = await unpack(payload, folder);
    const { document, original } = manifest;
    const table = await TableFile.open(tablePaths.cells(folder), document);
    try {
      const facts = { seed: fromHex(manifest.seed), original, datasetId: BigInt(expected.datasetId) };
      const watch = { signal, onProgress, pause: () => new Promise((resolve) => setImmediate(resolve)) };
      const commitment = await commitTable(table, facts, hash, watch);
      if (commitment.root !== expected.datasetRoot) return { ok: false, step: 4, reason: 'the dataset root differs from the chain' };
      if (expected.asked !== null && (await hasTextOfSameNumber(table, expected.asked.requirement, expected.asked.positions)))
        return { ok: false, step: 4, reason: 'a text differs from the requested text but has the same hash' };
      await describeFolder(folder, document);
      kept = true;
      return { ok: true, document, commitment };
    } finally {
      await table.close();
    }
  } catch (error) {
    if (error instanceof UnknownPayloadVersion) return { ok: false, step: 2, reason: error.message };
    if (error instanceof MalformedTable) return { ok: false, step: 3, reason: error.message };
    throw error;
  } finally {
    if (!kept) await rm(folder, { recursive: true, force: true });
  }
}

/** Writes each part of a payload to its own file in `folder`. @throws MalformedTable, UnknownPayloadVersion */
async function unpack(
  payload: string,
  folder: string,
): Promise<{ readonly document: TableDocument; readonly seed: Hex; readonly original: Uint8Array | null }> {
  const stream = createReadStream(payload, { highWaterMark: 1 << 20 });
  const bytes = new ByteSource(stream, () => new MalformedTable('the payload is truncated'));
  try {
    const manifest = await readManifest(bytes);
    await TableFile.receive(tablePaths.cells(folder), manifest, bytes);
    const original = manifest.original === null ? null : await writeOriginal(tablePaths.original(folder), manifest.original, bytes);
    if (!(await bytes.ended())) throw new MalformedTable('the payload has extra bytes after its last part');
    const { columns, rows, seed } = manifest;
    const document = {
      columns: [...columns],
      rows,
      seed,
      original: manifest.original && original && { ...manifest.original, sha256: toHex(original) },
    };
    return { document, seed, original };
  } finally {
    await bytes.close();
    stream.destroy();
  }
}

async function writeOriginal(path: string, { size }: NonNullable<Manifest['original']>, bytes: ByteSource): Promise<Uint8Array> {
  const hash = createHash('sha256');
  const file: FileHandle = await open(path, 'wx', 0o600);
  try {
    for (let left = size; left > 0; ) {
      const piece = await bytes.atMost(left);
      hash.update(piece);
      await file.writeFile(piece);
      left -= piece.length;
    }
    await file.sync();
  } finally {
    await file.close();
  }
  return new Uint8Array(hash.digest());
}
