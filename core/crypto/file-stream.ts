/**
 * Encrypts and decrypts files. An encrypted file has a short header of its own, followed by AES-256-GCM chunks.
 * That header is not the one that holds the dataset's key. See docs/spec/formats-files.md, "The encrypted file".
 * The chunks follow the STREAM construction (Hoang, Reyhanitabar, Rogaway, Vizár, CRYPTO 2015), as in the tools `age` and Tink.
 * Invariant: each key is used for only one encryption of one file. A truncated, moved, duplicated or changed chunk fails to decrypt.
 */
import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { AppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import { equalBytes, utf8 } from '../base/bytes.ts';
import { Decoder, Encoder } from '../base/codec.ts';
import { say } from '../base/sentence.ts';
import { type Aead, type AeadKey, aeadNonceBytes, aeadTagBytes } from './aead.ts';
import { encodeSourceContext, type SourceContext } from './context.ts';

const magic = utf8('vouchenc');
const formatVersion = 1;
/** The header holds the magic bytes, the version (2 bytes) and the chunk size (4 bytes). */
export const fileHeaderBytes = magic.length + 2 + 4;

export const chunkBytesMin = 4 * 1024;
export const chunkBytesMax = 4 * 1024 * 1024;
/**
 * The maximum size of a plaintext, equal to 2^36 AES blocks. AES-GCM can safely encrypt far more data than this with one key.
 * With 2^36 blocks, an attacker's advantage stays below 2^-56.
 */
export const plaintextBytesMax = 2 ** 40;

/** The header needs no authentication tag. It is an input to the derivation of the file key, so a changed header makes decryption fail. */
interface FileHeader {
  /** The number of plaintext bytes in a full chunk. It is a power of two from {@link chunkBytesMin} to {@link chunkBytesMax}. */
  readonly chunkBytes: number;
}

/** The parameters of a file's encryption, apart from the key. */
export interface FileLabel {
  /** The encoded source context, which identifies the dataset (context.ts). It is the associated data of every chunk. */
  readonly context: Uint8Array;
  /** The length of the plaintext, in bytes. It equals the length in the source context. */
  readonly plaintextBytes: number;
  readonly chunkBytes: number;
}

/**
 * The reason for refusing a ciphertext. If authentication fails for a reason other than missing or extra bytes, the defect is `changed`.
 */
export type FileDefect = 'truncated' | 'trailing' | 'changed';

/** Returns the encryption parameters of the file that a source context describes. */
export function fileLabelOf(context: SourceContext): FileLabel {
  return {
    context: encodeSourceContext(context),
    plaintextBytes: Number(context.plaintextLength),
    chunkBytes: context.chunkSize,
  };
}

const refetch = say`Download the encrypted file again from a storage node.`;

/** Returns the error for a refused ciphertext. `chunk` counts from 0. */
export function fileRefused(defect: FileDefect, chunk: number): AppError {
  const consequence = say`No part of the decrypted file was saved.`;
  const data = { chunk };
  switch (defect) {
    case 'truncated':
      return new AppError(
        'FILE_TRUNCATED',
        { what: say`The encrypted file is incomplete: it ends early, in or after chunk ${chunk}.`, consequence, remedy: refetch },
        { data },
      );
    case 'trailing':
      return new AppError(
        'FILE_TRAILING_BYTES',
        { what: say`The encrypted file has extra bytes after its last chunk (${chunk}).`, consequence, remedy: refetch },
        { data },
      );
    case 'changed':
      return new AppError(
        'FILE_CHANGED',
        {
          what:
            chunk === 0
              ? 'The first chunk of the encrypted file cannot be decrypted. The chunk was changed, or the key belongs to another file.'
              : say`Chunk ${chunk} of the encrypted file was changed, moved or exchanged.`,
          consequence,
          remedy: refetch,
        },
        { data },
      );
  }
}

export function isChunkSize(chunkBytes: number): boolean {
  return (
    Number.isInteger(chunkBytes) && chunkBytes >= chunkBytesMin && chunkBytes <= chunkBytesMax && (chunkBytes & (chunkBytes - 1)) === 0
  );
}

/** Returns the number of chunks. An empty plaintext has one empty chunk. */
export function chunkCount(plaintextBytes: number, chunkBytes: number): number {
  assert(
    Number.isInteger(plaintextBytes) && plaintextBytes >= 0 && plaintextBytes <= plaintextBytesMax,
    'the plaintext length must be within the limit of the format',
  );
  assert(isChunkSize(chunkBytes), 'the chunk size must be a supported power of two');
  return Math.max(1, Math.ceil(plaintextBytes / chunkBytes));
}

/** Returns the size of the encrypted file, including its header. */
export function ciphertextLength(plaintextBytes: number, chunkBytes: number): number {
  return fileHeaderBytes + plaintextBytes + aeadTagBytes * chunkCount(plaintextBytes, chunkBytes);
}

export function encodeFileHeader(header: FileHeader): Uint8Array {
  assert(isChunkSize(header.chunkBytes), 'the chunk size must be a supported power of two');
  return new Encoder().fixed(magic, magic.length).uint(formatVersion, 2).uint(header.chunkBytes, 4).finish();
}

/**
 * Decodes a file's header. Pass the first {@link fileHeaderBytes} bytes of the file, or the whole file if it is shorter than that.
 * @throws AppError `FILE_NOT_ENCRYPTED`, `FILE_NEWER_VERSION` or `FILE_HEADER_INVALID`.
 */
export function decodeFileHeader(bytes: Uint8Array): FileHeader {
  const consequence = say`Nothing was decrypted.`;
  if (bytes.length < fileHeaderBytes || !equalBytes(bytes.subarray(0, magic.length), magic))
    throw new AppError('FILE_NOT_ENCRYPTED', {
      what: 'The file does not start with the header of an encrypted Vouchsafe file.',
      consequence,
      remedy: 'Choose the encrypted file of the dataset, or download it again from a storage node.',
    });
  const fields = new Decoder(bytes.subarray(magic.length));
  const version = fields.count(2);
  if (version > formatVersion)
    throw new AppError(
      'FILE_NEWER_VERSION',
      {
        what: say`The file has format version ${version}, but this version of Vouchsafe reads only format version ${formatVersion}.`,
        consequence: 'It was left as it is.',
        remedy: 'Update Vouchsafe and open the file again.',
      },
      { data: { version } },
    );
  const chunkBytes = fields.count(4);
  if (version !== formatVersion || !isChunkSize(chunkBytes))
    throw new AppError(
      'FILE_HEADER_INVALID',
      {
        what: say`The header of the encrypted file is damaged (version ${version}, chunk size ${chunkBytes}).`,
        consequence,
        remedy: refetch,
      },
      { data: { version, chunkBytes } },
    );
  return { chunkBytes };
}

/** Uses the encapsulated key to derive the key for the chunks. The derivation is HKDF-SHA-256, with the file's header as salt. */
function fileKey(aead: Aead, encapsulatedKey: Uint8Array, header: FileHeader): AeadKey {
  assert(encapsulatedKey.length === 32, 'an encapsulated key must have 32 bytes');
  return aead.key(hkdf(sha256, encapsulatedKey, encodeFileHeader(header), utf8('vouchsafe:1:file'), 32));
}

/** Writes the nonce: an 11-byte big-endian counter, then one byte that is 1 for the last chunk. */
function writeNonce(nonce: Uint8Array, index: number, last: boolean): void {
  // The index is below 2^53, so only the low 7 bytes of the counter need to be written.
  for (let position = 10, rest = index; position >= 4; position--, rest = Math.floor(rest / 256)) nonce[position] = rest % 256;
  nonce[11] = last ? 1 : 0;
}

const usedKeys = new WeakSet<Uint8Array>();

/** Encrypts the chunks of one file in order. */
export class FileSealer {
  readonly #key: AeadKey;
  readonly #chunkBytes: number;
  readonly #context: Uint8Array;
  readonly #nonce = new Uint8Array(aeadNonceBytes);
  #index = 0;
  #ended = false;

  /**
   * @param encapsulatedKey a new 32-byte key from `encapsulate`.
   * Reusing a key would leak plaintext, so an assertion fails if the same array is passed twice.
   * @param context the encoded source context.
   */
  constructor(aead: Aead, encapsulatedKey: Uint8Array, context: Uint8Array, header: FileHeader) {
    assert(!usedKeys.has(encapsulatedKey), 'every encryption attempt must use a fresh key');
    usedKeys.add(encapsulatedKey);
    this.#key = fileKey(aead, encapsulatedKey, header);
    this.#chunkBytes = header.chunkBytes;
    this.#context = context;
  }

  /**
   * Encrypts the next chunk into `sealed`, which is {@link aeadTagBytes} longer than `plaintext`. Only the last chunk may be short. A
   * chunk may be empty only if the file is empty.
   */
  seal(sealed: Uint8Array, plaintext: Uint8Array, last: boolean): void {
    assert(!this.#ended, 'no chunk may follow the last chunk');
    assert(
      plaintext.length === this.#chunkBytes || (last && plaintext.length < this.#chunkBytes && (plaintext.length > 0 || this.#index === 0)),
      'every chunk but the last must be full',
    );
    writeNonce(this.#nonce, this.#index, last);
    this.#key.sealInto(sealed, this.#nonce, this.#context, plaintext);
    this.#index++;
    this.#ended = last;
  }
}

/** Decrypts the chunks of one file in order. */
export class FileOpener {
  readonly #key: AeadKey;
  readonly #chunkBytes: number;
  readonly #context: Uint8Array;
  readonly #nonce = new Uint8Array(aeadNonceBytes);
  #index = 0;

  constructor(aead: Aead, encapsulatedKey: Uint8Array, context: Uint8Array, header: FileHeader) {
    this.#key = fileKey(aead, encapsulatedKey, header);
    this.#chunkBytes = header.chunkBytes;
    this.#context = context;
  }

  /** The zero-based index of the chunk that {@link open} decrypts next. */
  get nextChunk(): number {
    return this.#index;
  }

  /**
   * Decrypts the next chunk into `plaintext`, which is {@link aeadTagBytes} shorter than `sealed`. Returns null on success. Otherwise
   * returns the defect and leaves no data in `plaintext`.
   */
  open(plaintext: Uint8Array, sealed: Uint8Array, last: boolean): FileDefect | null {
    assert(sealed.length === this.#chunkBytes + aeadTagBytes || last, 'every chunk but the last must be full');
    if (sealed.length < aeadTagBytes + (this.#index === 0 ? 0 : 1)) return 'truncated';
    if (this.#fits(plaintext, sealed, last)) {
      this.#index++;
      return null;
    }
    // Retry with the opposite `last` flag. If that succeeds, the chunk is authentic and the file was truncated or extended.
    if (!this.#fits(new Uint8Array(plaintext.length), sealed, !last)) return 'changed';
    return last ? 'truncated' : 'trailing';
  }

  #fits(plaintext: Uint8Array, sealed: Uint8Array, last: boolean): boolean {
    writeNonce(this.#nonce, this.#index, last);
    return this.#key.openInto(plaintext, this.#nonce, this.#context, sealed);
  }
}
