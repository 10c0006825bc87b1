/**
 * Sealing adds a second, inner encryption to a dataset's bytes (its payload), whose key only the owner can give away.
 * This file seals and opens a payload as a stream, in constant memory (docs/spec/trade.md#the-sealed-payload).
 * The result then goes through the ordinary file encryption. The payload is padded, so the sealed length reveals only its approximate size.
 */
import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { assert } from '../../../base/assert.ts';
import { ByteSource } from '../../../base/byte-source.ts';
import { concatBytes, fromBigEndian, toBigEndian, utf8 } from '../../../base/bytes.ts';
import { type Aead, aeadTagBytes } from '../../../crypto/aead.ts';
import { chunkCount, FileOpener, FileSealer, fileRefused } from '../../../crypto/file-stream.ts';
import { MalformedTable } from '../../../dataset/table/table.ts';
import { type PayloadStream, SEALED_MARK, type Sealing } from '../market/sealed-payload.ts';

export const SEAL_SALT_BYTES = 32;
const HEADER_BYTES = SEALED_MARK.length + SEAL_SALT_BYTES;
const CHUNK_BYTES = 64 * 1024;
/** The fixed size of the owner's signed statement (origin.ts). It is padded with spaces, so that its length reveals nothing. */
const ORIGIN_BYTES = 1024;
const LENGTH_BYTES = 8;
/**
 * Small payloads are padded to this size.
 * A payload may hold a machine's readings of a short period, and its compressed size would otherwise show whether the machine was idle.
 */
const PADDED_BYTES_MIN = 8 * 1024;

/** Returns the length after padding with the scheme Padmé (Nikitin et al., PETS 2019). Above the minimum size, it adds at most 6.25 %. */
function paddedLength(payloadBytes: number): number {
  const length = Math.max(PADDED_BYTES_MIN, ORIGIN_BYTES + LENGTH_BYTES + payloadBytes);
  const exponent = length.toString(2).length - 1;
  const step = 2 ** (exponent - exponent.toString(2).length);
  return Math.ceil(length / step) * step;
}

export function sealedLength(payloadBytes: number): number {
  const padded = paddedLength(payloadBytes);
  return HEADER_BYTES + padded + aeadTagBytes * chunkCount(padded, CHUNK_BYTES);
}

/**
 * Derives the key for the chunks. A dataset's inner key never changes, so each attempt to seal uses a new salt.
 * No nonce is then used twice with one key.
 */
const chunkKey = (innerKey: Uint8Array, salt: Uint8Array) => hkdf(sha256, innerKey, salt, utf8('vouchsafe:1:seal'), 32);

/** Pads and encrypts a payload, and yields {@link sealedLength} bytes in all. Each piece is overwritten when the next one is requested. */
export async function* sealPayload(aead: Aead, { innerKey, salt, origin }: Sealing, payload: PayloadStream): AsyncGenerator<Uint8Array> {
  const start = concatBytes(utf8(origin.padEnd(ORIGIN_BYTES)), toBigEndian(BigInt(payload.bytes), LENGTH_BYTES));
  assert(salt.length === SEAL_SALT_BYTES && start.length === ORIGIN_BYTES + LENGTH_BYTES, 'the salt and the origin must fit');
  const sealer = new FileSealer(aead, chunkKey(innerKey, salt), SEALED_MARK, { chunkBytes: CHUNK_BYTES });
  const source = new ByteSource(payload.pieces, truncated);
  const chunk = new Uint8Array(CHUNK_BYTES);
  const sealed = new Uint8Array(CHUNK_BYTES + aeadTagBytes);
  yield concatBytes(SEALED_MARK, salt);

  chunk.set(start);
  try {
    for (let left = paddedLength(payload.bytes), filled = start.length; left > 0; filled = 0) {
      const length = Math.min(left, CHUNK_BYTES);
      left -= length;
      while (filled < length && !(await source.ended())) {
        const piece = await source.atMost(length - filled);
        chunk.set(piece, filled);
        filled += piece.length;
      }
      chunk.fill(0, filled);
      const output = sealed.subarray(0, length + aeadTagBytes);
      sealer.seal(output, chunk.subarray(0, length), left === 0);
      yield output;
    }
  } finally {
    await source.close();
  }
}

/**
 * Decrypts the start of a sealed payload, and returns the rest as a stream, which is authenticated chunk by chunk while the caller reads
 * it. The stream `sealed` must not overwrite pieces that it has yielded.
 * @throws AppError `FILE_*` for a wrong key or a changed byte; MalformedTable
 */
export async function openPayload(aead: Aead, innerKey: Uint8Array, sealed: PayloadStream): Promise<PayloadStream & { origin: string }> {
  const content = new ByteSource(openChunks(aead, innerKey, sealed), truncated);
  const origin = new TextDecoder().decode(await content.exactly(ORIGIN_BYTES));
  const bytes = Number(fromBigEndian(await content.exactly(LENGTH_BYTES)));
  return { origin, bytes, pieces: content.pieces(bytes) };
}

async function* openChunks(aead: Aead, innerKey: Uint8Array, { bytes, pieces }: PayloadStream): AsyncGenerator<Uint8Array> {
  const source = new ByteSource(pieces, truncated);
  const salt = (await source.exactly(HEADER_BYTES)).subarray(SEALED_MARK.length);
  const opener = new FileOpener(aead, chunkKey(innerKey, salt), SEALED_MARK, { chunkBytes: CHUNK_BYTES });
  for (let left = bytes - HEADER_BYTES; left > 0;) {
    const sealed = await source.exactly(Math.min(left, CHUNK_BYTES + aeadTagBytes));
    left -= sealed.length;
    const chunk = new Uint8Array(Math.max(0, sealed.length - aeadTagBytes));
    const defect = opener.open(chunk, sealed, left === 0);
    if (defect !== null) throw fileRefused(defect, opener.nextChunk);
    yield chunk;
  }
}

function truncated(): MalformedTable {
  return new MalformedTable('the sealed payload is truncated');
}
