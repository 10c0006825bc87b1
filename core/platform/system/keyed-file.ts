/**
 * Encrypts files in chunks with AES-256-GCM, which allows random access and detects every change (docs/spec/formats-files.md).
 * Each file has a random salt, so a key may be used again when a file is rewritten. The key is not stored in the file.
 */
import { createHash, hkdfSync, randomBytes } from 'node:crypto';
import { writeSync } from 'node:fs';
import { constants, type FileHandle, open } from 'node:fs/promises';
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { type AeadKey, aeadKeyBytes, aeadTagBytes } from '../../crypto/aead.ts';
import { writeFailure, writing } from './atomic-file.ts';
import { nodeAead } from './node-aead.ts';

const MAGIC = utf8('VSK1');
const HEADER_BYTES = MAGIC.length + 28;
const CHUNK_BYTES = 1 << 16;
const SEALED_CHUNK_BYTES = CHUNK_BYTES + aeadTagBytes;
const PIECE_BYTES = 1 << 18;
const FLUSH_CHUNKS = 256;
const FILE_MODE = 0o600;
const nothing = new Uint8Array();

/** A file's path and key. Without a key, the file is plaintext. */
export interface KeyedPath {
  readonly path: string;
  readonly key: Hex | null;
  /** Supplies the stored bytes from elsewhere if the file is missing. */
  readonly fallback?: () => Uint8Array | undefined;
  /** Other files, whose first `size` bytes are read as if they came before the bytes of this one. */
  readonly segments?: readonly { readonly path: string; readonly key: Hex; readonly size: number }[];
}

export function randomKey(): Hex {
  return toHex(randomBytes(aeadKeyBytes));
}

/** Derives the key for one `purpose`. The result reveals nothing about `key` or about the keys for other purposes. */
export function subkey(key: Uint8Array, purpose: string, salt: Uint8Array = nothing): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', key, salt, `vouchsafe:1:stored:${purpose}`, aeadKeyBytes));
}

/** The cipher of one file. A chunk's nonce holds its number and says whether it is the last, so chunks cannot be moved or cut off. */
class Chunks {
  readonly header: Uint8Array;
  readonly #key: AeadKey;

  constructor(key: Hex, header: Uint8Array = Buffer.concat([MAGIC, randomBytes(HEADER_BYTES - MAGIC.length)])) {
    this.header = header;
    this.#key = nodeAead.key(subkey(fromHex(key), 'chunks', header));
  }

  /** Encrypts a chunk into `output`, and returns the part of `output` that holds the result. */
  seal(output: Uint8Array, index: number, isLast: boolean, plain: Uint8Array): Uint8Array {
    const sealed = output.subarray(0, plain.length + aeadTagBytes);
    this.#key.sealInto(sealed, nonceOf(index, isLast), nothing, plain);
    return sealed;
  }

  open(plain: Uint8Array, index: number, isLast: boolean, sealed: Uint8Array): boolean {
    return sealed.length === plain.length + aeadTagBytes && this.#key.openInto(plain, nonceOf(index, isLast), nothing, sealed);
  }
}

function nonceOf(index: number, isLast: boolean): Uint8Array {
  const nonce = Buffer.alloc(12);
  nonce.writeUIntBE(index, 5, 6);
  nonce[11] = Number(isLast);
  return nonce;
}

/** Every chunk but the last is full. The last chunk is empty only in an empty file. */
const lastChunk = (size: number, chunkBytes = CHUNK_BYTES): number => Math.max(0, Math.ceil(size / chunkBytes) - 1);
const offsetOf = (index: number): number => HEADER_BYTES + index * SEALED_CHUNK_BYTES;
const plainSize = (sealedSize: number): number =>
  Math.max(0, sealedSize - HEADER_BYTES - aeadTagBytes * (lastChunk(sealedSize - HEADER_BYTES, SEALED_CHUNK_BYTES) + 1));

/** Encrypts `plain` in memory, in the same format as a file. */
export function sealBytes(key: Hex, plain: Uint8Array): Uint8Array {
  const chunks = new Chunks(key);
  const last = lastChunk(plain.length);
  const sealed = new Uint8Array(HEADER_BYTES + plain.length + aeadTagBytes * (last + 1));
  sealed.set(chunks.header);
  for (let index = 0; index <= last; index++)
    chunks.seal(sealed.subarray(offsetOf(index)), index, index === last, plain.subarray(index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES));
  return sealed;
}

/** Decrypts the whole content of a keyed file. Returns undefined if the content was changed or has another key. */
export function openBytes(key: Hex, sealed: Uint8Array): Uint8Array | undefined {
  const plain = new Uint8Array(plainSize(sealed.length));
  const chunks = new Chunks(key, sealed.subarray(0, HEADER_BYTES));
  const last = lastChunk(plain.length);
  for (let index = 0; index <= last; index++) {
    const chunk = sealed.subarray(offsetOf(index), index === last ? undefined : offsetOf(index + 1));
    if (!chunks.open(plain.subarray(index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES), index, index === last, chunk)) return undefined;
  }
  return plain;
}

export class KeyedFile {
  readonly #location: KeyedPath;
  readonly #source: FileHandle | Uint8Array;
  /** Null if the file is plaintext. */
  #chunks: Chunks | null = null;
  /** The number of decrypted bytes without the segments. */
  #size = 0;
  readonly #segments: { readonly file: KeyedFile; readonly size: number }[] = [];
  /** The last chunk, decrypted. In a new file, it reaches the disk when more bytes follow or when the file is finished. */
  #tail = nothing;
  /** Caches the last chunk of which only a part was read, because the next short read often needs the same chunk. */
  #recent: { readonly index: number; readonly plain: Uint8Array } = { index: -1, plain: nothing };
  #room = nothing;
  /** The background flushes that run while {@link KeyedFile.write} fills a file, which make the final flush quick. Null for other files. */
  #flushes: Promise<PromiseSettledResult<void>[]>[] | null = null;

  private constructor(location: KeyedPath, source: FileHandle | Uint8Array) {
    this.#location = location;
    this.#source = source;
  }

  get #file(): FileHandle {
    assert(!(this.#source instanceof Uint8Array), 'the file must be on the disk');
    return this.#source;
  }

  /** Creates a file. It can be read while it grows. Others can open it after {@link finish}. @throws AppError `DISK_*` */
  static async create(path: string, key: Hex): Promise<KeyedFile> {
    const file = new KeyedFile({ path, key }, await writing(path, () => open(path, 'wx+', FILE_MODE)));
    file.#chunks = new Chunks(key);
    file.#tail = new Uint8Array(CHUNK_BYTES);
    file.#room = new Uint8Array(SEALED_CHUNK_BYTES);
    return file;
  }

  /** Creates a file, lets `fill` append to it, and finishes it. */
  static async write<Result>(path: string, key: Hex, fill: (file: KeyedFile) => Promise<Result>): Promise<Result> {
    const file = await KeyedFile.create(path, key);
    file.#flushes = [];
    try {
      const result = await fill(file);
      await file.finish();
      return result;
    } finally {
      await file.close();
    }
  }

  /** Opens a file for reading. @throws AppError `STORED_DATA_DAMAGED` if the key or the file's length is wrong */
  static async open(location: KeyedPath): Promise<KeyedFile> {
    // Without O_NONBLOCK, a named pipe would block this call, and with it the handling of stop signals.
    const source = await open(location.path, constants.O_RDONLY | constants.O_NONBLOCK).catch((error: NodeJS.ErrnoException) => {
      const bytes = location.fallback?.();
      if (bytes === undefined) throw error;
      return bytes;
    });
    const file = new KeyedFile(location, source);
    try {
      for (const { size, ...segment } of location.segments ?? []) {
        const opened = await KeyedFile.open(segment);
        file.#segments.push({ file: opened, size });
        if (opened.size < size) throw damaged(segment.path);
      }
      const size = source instanceof Uint8Array ? source.length : (await source.stat()).size;
      file.#size = size;
      if (location.key === null) return file;
      file.#chunks = new Chunks(location.key, await file.#stored(0, new Uint8Array(HEADER_BYTES)));
      file.#size = plainSize(size);
      const last = lastChunk(file.#size);
      file.#tail = new Uint8Array(file.#size - last * CHUNK_BYTES);
      if (
        !file.#chunks.open(file.#tail, last, true, await file.#stored(offsetOf(last), new Uint8Array(Math.max(0, size - offsetOf(last)))))
      )
        throw damaged(location.path);
      return file;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  static async *pieces(location: KeyedPath, size = PIECE_BYTES): AsyncGenerator<Uint8Array> {
    await using file = await KeyedFile.open(location);
    yield* file.pieces(0, file.size, size);
  }

  /** Like {@link KeyedFile.pieces}, but each piece overwrites the one before. For a large file, this saves much of the kernel's work. */
  static async *transientPieces(location: KeyedPath): AsyncGenerator<Uint8Array> {
    const file = await KeyedFile.open(location);
    const buffers = [new Uint8Array(PIECE_BYTES), new Uint8Array(PIECE_BYTES)];
    // The next piece is read while the caller works. Its failure counts only when the caller asks for it.
    const readAhead = (index: number) => Promise.allSettled([file.read(index * PIECE_BYTES, PIECE_BYTES, buffers[index % 2])]);
    let next = readAhead(0);
    try {
      for (let index = 0; index * PIECE_BYTES < file.size; index++) {
        const [piece] = await next;
        if (piece.status === 'rejected') throw piece.reason;
        next = readAhead(index + 1);
        yield piece.value;
      }
    } finally {
      await next;
      await file.close();
    }
  }

  get path(): string {
    return this.#location.path;
  }

  /** The number of decrypted bytes. */
  get size(): number {
    return this.#segments.reduce((sum, { size }) => sum + size, this.#size);
  }

  /** Adds bytes at the end. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
  append(bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const filled = this.#size % CHUNK_BYTES;
      if (filled === 0 && this.#size > 0) this.#writeTail(false);
      const part = bytes.subarray(done, done + CHUNK_BYTES - filled);
      this.#tail.set(part, filled);
      this.#size += part.length;
      done += part.length;
    }
  }

  /** Ends a new file, and waits until everything is on the disk. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
  async finish(): Promise<void> {
    this.finishTemporary();
    // Check the result of every early flush, because the system reports a failed write to only one flush.
    for (const [flush] of await Promise.all(this.#flushes ?? []))
      if (flush?.status === 'rejected') throw writeFailure(this.#location.path, flush.reason);
    await writing(this.#location.path, () => this.#file.sync());
  }

  /** Ends a new file without waiting for the disk. A file that is soon removed then causes no wear. */
  finishTemporary(): void {
    this.#writeTail(true);
  }

  /**
   * Reads `length` bytes from `position`, or fewer if the file ends first. The result may use the memory of `output`.
   * @throws AppError `STORED_DATA_DAMAGED`
   */
  async read(position: number, length: number, output?: Uint8Array): Promise<Uint8Array> {
    if (this.#segments.length === 0) return this.#readOwn(position, length, output);
    const count = Math.max(0, Math.min(length, this.size - position));
    const bytes = output?.subarray(0, count) ?? new Uint8Array(count);
    let begin = 0;
    for (const { file, size } of [...this.#segments, { file: this, size: this.#size }]) {
      const from = Math.max(position, begin);
      const to = Math.min(position + count, begin + size);
      if (from < to) await file.#readOwn(from - begin, to - from, bytes.subarray(from - position));
      begin += size;
    }
    return bytes;
  }

  async #readOwn(position: number, length: number, output?: Uint8Array): Promise<Uint8Array> {
    const end = Math.min(position + length, this.#size);
    if (end <= position) return new Uint8Array();
    const bytes = output?.subarray(0, end - position) ?? new Uint8Array(end - position);
    if (this.#chunks === null) return this.#stored(position, bytes);
    const take = (index: number, plain: Uint8Array) => {
      const begin = index * CHUNK_BYTES;
      bytes.set(plain.subarray(Math.max(0, position - begin), end - begin), Math.max(0, begin - position));
    };
    let first = Math.floor(position / CHUNK_BYTES);
    let last = lastChunk(end);
    if (last === lastChunk(this.#size)) take(last--, this.#tail);
    if (first === this.#recent.index) take(first++, this.#recent.plain);
    if (first > last) return bytes;
    const sealed = await this.#stored(offsetOf(first), new Uint8Array(offsetOf(last + 1) - offsetOf(first)));
    for (let index = first; index <= last; index++) {
      const begin = index * CHUNK_BYTES - position;
      const isWhole = begin >= 0 && begin + CHUNK_BYTES <= bytes.length;
      const plain = isWhole ? bytes.subarray(begin, begin + CHUNK_BYTES) : new Uint8Array(CHUNK_BYTES);
      const at = (index - first) * SEALED_CHUNK_BYTES;
      if (!this.#chunks.open(plain, index, false, sealed.subarray(at, at + SEALED_CHUNK_BYTES))) throw damaged(this.#location.path);
      if (isWhole) continue;
      take(index, plain);
      this.#recent = { index, plain };
    }
    return bytes;
  }

  async *pieces(begin: number, end: number, size = PIECE_BYTES): AsyncGenerator<Uint8Array> {
    for (let position = begin; position < end; position += size) yield await this.read(position, Math.min(size, end - position));
  }

  async close(): Promise<void> {
    for (const { file } of this.#segments) await file.close();
    if (!(this.#source instanceof Uint8Array)) await this.#source.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #writeTail(isLast: boolean): void {
    const chunks = this.#chunks as Chunks;
    const index = lastChunk(this.#size);
    const sealed = chunks.seal(this.#room, index, isLast, this.#tail.subarray(0, this.#size - index * CHUNK_BYTES));
    try {
      for (const bytes of index === 0 ? [chunks.header, sealed] : [sealed])
        for (let written = 0; written < bytes.length;) written += writeSync(this.#file.fd, bytes, written);
    } catch (cause) {
      throw writeFailure(this.#location.path, cause);
    }
    if (index % FLUSH_CHUNKS === FLUSH_CHUNKS - 1) this.#flushes?.push(Promise.allSettled([this.#file.datasync()]));
  }

  /** Fills `bytes` from the disk, and returns the filled part. */
  async #stored(position: number, bytes: Uint8Array): Promise<Uint8Array> {
    const { length } = bytes;
    if (this.#source instanceof Uint8Array) return this.#source.subarray(position, position + length);
    let filled = 0;
    for (let read = -1; filled < length && read !== 0; filled += read)
      read = (await this.#file.read(bytes, filled, length - filled, position + filled)).bytesRead;
    return bytes.subarray(0, filled);
  }
}

/** Returns the SHA-256 of a file's decrypted bytes. */
export async function sha256OfKeyed(location: KeyedPath, signal?: AbortSignal): Promise<Hex> {
  const hash = createHash('sha256');
  for await (const piece of KeyedFile.transientPieces(location)) {
    signal?.throwIfAborted();
    hash.update(piece);
  }
  return toHex(hash.digest());
}

export function damaged(path: string): AppError {
  return new AppError(
    'STORED_DATA_DAMAGED',
    {
      what: say`The encrypted file ${path} has changed on this disk, or belongs to another home.`,
      consequence: 'Its content was not used.',
      remedy: 'Restore the home from a backup, and check the disk.',
    },
    { data: { path } },
  );
}
