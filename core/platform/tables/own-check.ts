/**
 * Lets an owner check a dataset's encrypted file without computing the dataset's root (the hash to which proofs refer) a second time.
 * When the root is computed, a small file, the note, records it with the SHA-256 of the payload, which is the data before encryption.
 * An encrypted file that contains the same payload will pass the buyer's check.
 */
import { createHash, type Hash } from 'node:crypto';
import { ByteSource } from '../../base/byte-source.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { type Manifest, readManifest, UnknownPayloadVersion } from '../../dataset/table/payload.ts';
import { MalformedTable } from '../../dataset/table/table.ts';
import { type KeyedFolder, readNote, writeNote } from './keyed-folder.ts';
import { isUndecryptable, readPayload, type TableKey } from './payload-file.ts';
import { payloadOf, readTableDocument, sentOriginal } from './table-folder.ts';

const noteName = 'payload-hashes';
const truncated = () => new MalformedTable('the payload is truncated');

/** Records the hash of the payload from which `root` was just computed. For the original file it uses the stored hash, as the root does. */
export async function notePayload(folder: KeyedFolder, seed: Hex, root: bigint, signal: AbortSignal | undefined): Promise<void> {
  const payload = await payloadOf(folder, seed);
  const bytes = new ByteSource(payload.source(), truncated);
  const { sha256 } = await hashTable(bytes, payload.bytes, signal).finally(() => bytes.close());
  await writeNote(folder, noteName, [root, sha256, sentOriginal(await readTableDocument(folder))?.sha256].join());
}

/** Whether a file decrypts to the payload that was noted for `root`. If not, only the full check (`openTable`) can tell what it holds. */
export async function holdsNotedPayload(
  ciphertext: string,
  key: TableKey,
  folder: KeyedFolder,
  root: bigint,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  try {
    return await readPayload(ciphertext, key, signal, async (payload) => {
      const bytes = new ByteSource(payload.pieces, truncated);
      const { sha256, original } = await hashTable(bytes, payload.bytes);
      const ofOriginal = original && (await hashNext(bytes, original.size, createHash('sha256')));
      return [root, sha256, ofOriginal].join() === readNote(folder, noteName);
    });
  } catch (error) {
    if (error instanceof MalformedTable || error instanceof UnknownPayloadVersion || isUndecryptable(error)) return false;
    throw error;
  }
}

/** Hashes a payload of `length` bytes up to its original file. @throws MalformedTable if a buyer would refuse the manifest */
async function hashTable(
  bytes: ByteSource,
  length: number,
  signal?: AbortSignal,
): Promise<Pick<Manifest, 'original'> & { readonly sha256: Hex }> {
  const hash = createHash('sha256');
  let left = length;
  const { original } = await readManifest({
    async exactly(count) {
      const part = await bytes.exactly(count);
      hash.update(part);
      left -= count;
      return part;
    },
  });
  return { original, sha256: await hashNext(bytes, left - (original?.size ?? 0), hash, signal) };
}

async function hashNext(bytes: ByteSource, length: number, hash: Hash, signal?: AbortSignal): Promise<Hex> {
  for await (const piece of bytes.pieces(length)) {
    signal?.throwIfAborted();
    hash.update(piece);
  }
  return toHex(hash.digest());
}
