/**
 * Encrypts files with AES-256 in counter mode, which allows random access. The bytes are not authenticated.
 * The key is not stored in the file. A file that a crash leaves behind is therefore unreadable, unless the caller saved the key.
 */
import { type Cipheriv, createCipheriv } from 'node:crypto';
import { writeSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { writeFailure } from './atomic-file.ts';

const BLOCK_BYTES = 16;
const PIECE_BYTES = 1 << 18;
const FILE_MODE = 0o600;

/** A file's path and key. Without a key, the file is plaintext. */
export interface KeyedPath {
  readonly path: string;
  readonly key: Hex | null;
}

export class KeyedFile {
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #key: Uint8Array | null;
  readonly #writing: Cipheriv | null;
  #size: number;

  private constructor(path: string, file: FileHandle, key: Uint8Array | null, size: number) {
    this.#path = path;
    this.#file = file;
    this.#key = key;
    this.#size = size;
    this.#writing = key && cipherAt(key, size);
  }

  /** Creates a file. The key has 32 bytes and must never be reused for another file. Without a key, the file is plaintext. */
  static async create(path: string, key: Uint8Array | null): Promise<KeyedFile> {
    return new KeyedFile(path, await open(path, 'wx+', FILE_MODE), key, 0);
  }

  /** Opens a file for reading. */
  static async open(path: string, key: Uint8Array | null): Promise<KeyedFile> {
    const file = await open(path, 'r');
    return new KeyedFile(path, file, key, (await file.stat()).size);
  }

  /** Yields all bytes of a file in pieces. */
  static async *pieces({ path, key }: KeyedPath, size = PIECE_BYTES): AsyncGenerator<Uint8Array> {
    const file = await KeyedFile.open(path, key === null ? null : fromHex(key));
    try {
      yield* file.pieces(0, file.size, size);
    } finally {
      await file.close();
    }
  }

  get size(): number {
    return this.#size;
  }

  /** Adds bytes at the end, and returns when they are written. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
  append(bytes: Uint8Array): void {
    const sealed = this.#writing?.update(bytes) ?? bytes;
    try {
      for (let written = 0; written < sealed.length; ) written += writeSync(this.#file.fd, sealed, written);
    } catch (cause) {
      throw writeFailure(this.#path, cause);
    }
    this.#size += bytes.length;
  }

  /** Reads `length` bytes from `position`, or fewer if the file ends first. */
  async read(position: number, length: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, this.#size - position)));
    let filled = 0;
    for (let read = -1; filled < bytes.length && read !== 0; filled += read)
      read = (await this.#file.read(bytes, filled, bytes.length - filled, position + filled)).bytesRead;
    return this.#opened(bytes.subarray(0, filled), position);
  }

  /** Yields the bytes from `begin` to `end` in pieces. */
  async *pieces(begin: number, end: number, size = PIECE_BYTES): AsyncGenerator<Uint8Array> {
    for (let position = begin; position < end; position += size) yield await this.read(position, Math.min(size, end - position));
  }

  /** Waits until everything is on the disk. */
  async flush(): Promise<void> {
    await this.#file.sync();
  }

  async close(): Promise<void> {
    await this.#file.close();
  }

  #opened(bytes: Uint8Array, position: number): Uint8Array {
    return this.#key === null ? bytes : cipherAt(this.#key, position).update(bytes);
  }
}

/** Creates a cipher that starts at a byte offset. In counter mode it both encrypts and decrypts. */
function cipherAt(key: Uint8Array, position: number): Cipheriv {
  const counter = Buffer.alloc(BLOCK_BYTES);
  counter.writeBigUInt64BE(BigInt(Math.floor(position / BLOCK_BYTES)), BLOCK_BYTES / 2);
  const cipher = createCipheriv('aes-256-ctr', key, counter);
  cipher.update(new Uint8Array(position % BLOCK_BYTES));
  return cipher;
}
