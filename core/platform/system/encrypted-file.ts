/**
 * Encrypts and decrypts files in constant memory. Disk I/O runs in parallel with the cipher. core/crypto/file-stream.ts defines the format.
 * Invariants: encryption reads the source only once. It leaves no output if the source's size or hash differs from what the caller stated.
 * Decrypted bytes are never written to a file here.
 */
import { createHash, type Hash } from 'node:crypto';
import { type FileHandle, open } from 'node:fs/promises';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { aeadTagBytes } from '../../crypto/aead.ts';
import {
  chunkCount,
  ciphertextLength,
  decodeFileHeader,
  encodeFileHeader,
  type FileLabel,
  FileOpener,
  FileSealer,
  fileHeaderBytes,
  fileRefused,
} from '../../crypto/file-stream.ts';
import { type AtomicFile, withAtomicOutput } from './atomic-file.ts';
import { nodeAead } from './node-aead.ts';

/** Size of one read or write. */
const blockBytes = 1 << 20;
/** The writer flushes each time it has written this many bytes, so that the final flush is quick. */
const flushBytes = 64 << 20;

/** A sequence of blocks of bytes. The source may overwrite a block as soon as the reader requests the next block. */
type ByteSource = AsyncIterable<Uint8Array>;

interface ProgressOptions {
  /** If this signal is aborted, the unfinished output is removed, and the operation rejects with `FILE_CANCELLED`. */
  readonly signal?: AbortSignal;
  /** Called after every block with the number of plaintext bytes processed so far. */
  readonly onProgress?: (plaintextBytesDone: number) => void;
}

interface EncryptToFileOptions extends ProgressOptions {
  readonly source: ByteSource;
  readonly outputPath: string;
  /** A new 32-byte key. The caller must never use a key twice, not even to retry a failed encryption. */
  readonly encapsulatedKey: Uint8Array;
  readonly label: FileLabel;
}

export interface DecryptOptions extends ProgressOptions {
  readonly inputPath: string;
  readonly encapsulatedKey: Uint8Array;
  readonly label: FileLabel;
}

interface EncryptedFileReport {
  readonly plaintextBytes: number;
  readonly ciphertextBytes: number;
  /** The SHA-256 of the encrypted file, computed during encryption. */
  readonly ciphertextSha256: Uint8Array;
}

/**
 * Encrypts a source to `outputPath`. A failure leaves no output.
 * @throws AppError `FILE_SOURCE_CHANGED` if the source does not have the size in `label`
 * @throws AppError `FILE_CANCELLED`, `DISK_FULL`, `DISK_NOT_WRITABLE`
 */
export async function encryptToFile(options: EncryptToFileOptions): Promise<EncryptedFileReport> {
  const { chunkBytes, plaintextBytes, context } = options.label;
  const sealer = new FileSealer(nodeAead, options.encapsulatedKey, context, { chunkBytes });
  const chunks = chunkCount(plaintextBytes, chunkBytes);
  const ciphertextHash = createHash('sha256');
  const carry = new Uint8Array(chunkBytes);
  let carried = 0;
  let sealed = 0;
  let read = 0;

  return withAtomicOutput(options.outputPath, async (file) => {
    const writer = new BlockWriter(file, chunkBytes + aeadTagBytes, ciphertextHash);
    const seal = async (plaintext: Uint8Array): Promise<void> => {
      const room = await writer.room(plaintext.length + aeadTagBytes);
      sealer.seal(room, plaintext, sealed === chunks - 1);
      sealed++;
    };
    try {
      (await writer.room(fileHeaderBytes)).set(encodeFileHeader({ chunkBytes }));
      if (plaintextBytes === 0) await seal(carry.subarray(0, 0));
      for await (const block of options.source) {
        throwIfCancelled(options.signal);
        read += block.length;
        if (read > plaintextBytes) throw sourceChanged(plaintextBytes, read);
        for (let offset = 0; offset < block.length;) {
          const bytesNeeded = Math.min(chunkBytes, plaintextBytes - sealed * chunkBytes) - carried;
          const part = block.subarray(offset, offset + bytesNeeded);
          offset += part.length;
          if (carried === 0 && part.length === bytesNeeded) {
            await seal(part);
            continue;
          }
          carry.set(part, carried);
          carried += part.length;
          if (part.length < bytesNeeded) continue;
          await seal(carry.subarray(0, carried));
          carried = 0;
        }
        options.onProgress?.(read);
      }
      if (read < plaintextBytes) throw sourceChanged(plaintextBytes, read);
      await writer.end();
    } finally {
      await writer.settle();
    }
    throwIfCancelled(options.signal);
    return {
      plaintextBytes,
      ciphertextBytes: ciphertextLength(plaintextBytes, chunkBytes),
      ciphertextSha256: new Uint8Array(ciphertextHash.digest()),
    };
  });
}

/**
 * Yields the decrypted bytes of a file. Each block is authenticated, but the file is complete only if the generator ends without an error.
 * @throws AppError `FILE_NOT_ENCRYPTED`, `FILE_NEWER_VERSION`, `FILE_HEADER_INVALID`, `FILE_TRUNCATED`,
 * `FILE_TRAILING_BYTES`, `FILE_CHANGED` (data.chunk), `FILE_NOT_READABLE`, `FILE_CANCELLED`
 */
async function* decryptedBlocks(options: DecryptOptions): AsyncGenerator<Uint8Array> {
  const { chunkBytes, plaintextBytes, context } = options.label;
  const sealedBytes = chunkBytes + aeadTagBytes;
  const chunks = chunkCount(plaintextBytes, chunkBytes);
  const ciphertextBytes = ciphertextLength(plaintextBytes, chunkBytes);
  await using input = await openForReading(options.inputPath);
  const headerBytes = new Uint8Array(fileHeaderBytes);
  const header = decodeFileHeader(headerBytes.subarray(0, await readFully(input, headerBytes, 0)));
  if (header.chunkBytes !== chunkBytes) throw fileRefused('changed', 0);
  const { size } = await input.stat();
  if (size < ciphertextBytes) throw fileRefused('truncated', Math.floor((size - fileHeaderBytes) / sealedBytes));
  if (size > ciphertextBytes) throw fileRefused('trailing', chunks - 1);
  const opener = new FileOpener(nodeAead, options.encapsulatedKey, context, header);
  const readBytes = sealedBytes * Math.max(1, Math.floor(blockBytes / sealedBytes));
  let done = 0;
  for await (const block of readBlocks(input, readBytes, fileHeaderBytes, ciphertextBytes - fileHeaderBytes)) {
    throwIfCancelled(options.signal);
    const plain = new Uint8Array(block.length);
    let filled = 0;
    for (let offset = 0; offset < block.length; offset += sealedBytes) {
      const sealed = block.subarray(offset, offset + sealedBytes);
      const chunk = opener.nextChunk;
      const room = plain.subarray(filled, filled + Math.max(0, sealed.length - aeadTagBytes));
      const defect = opener.open(room, sealed, offset + sealed.length === block.length && chunk === chunks - 1);
      if (defect !== null) throw fileRefused(defect, chunk);
      filled += room.length;
    }
    done += filled;
    options.onProgress?.(done);
    yield plain.subarray(0, filled);
  }
  if (done !== plaintextBytes || opener.nextChunk !== chunks) throw fileRefused('truncated', opener.nextChunk);
  throwIfCancelled(options.signal);
}

/**
 * Lets `read` take the decrypted bytes of a file, and then authenticates the rest, even if `read` fails.
 * A changed file is therefore always reported as changed. @throws the errors of {@link decryptedBlocks}, or the error of `read`
 */
export async function readDecrypted<T>(options: DecryptOptions, read: (blocks: ByteSource) => Promise<T>): Promise<T> {
  const blocks = decryptedBlocks(options);
  try {
    // This iterator has no `return`, so `read` cannot close the generator.
    return await read({ [Symbol.asyncIterator]: () => ({ next: () => blocks.next() }) });
  } finally {
    for await (const _ of blocks);
  }
}

/** Yields the blocks of a file, reading one block ahead. @throws AppError `FILE_NOT_READABLE` */
export async function* fileSource(path: string): AsyncGenerator<Uint8Array> {
  await using input = await openForReading(path);
  yield* readBlocks(input, blockBytes, 0, Number.MAX_SAFE_INTEGER);
}

function sourceChanged(expectedBytes: number, readBytes: number): AppError {
  const what =
    readBytes > expectedBytes
      ? say`The source is longer than expected (${expectedBytes} bytes expected, at least ${readBytes} read).`
      : say`The source is shorter than expected (${expectedBytes} bytes expected, ${readBytes} read).`;
  return new AppError(
    'FILE_SOURCE_CHANGED',
    {
      what,
      consequence: 'Nothing was encrypted, because the data would not match its record.',
      remedy: 'Import the file again and encrypt the new dataset; keep the file unchanged meanwhile.',
    },
    { data: { expectedBytes, readBytes } },
  );
}

function throwIfCancelled(signal: AbortSignal | undefined): void {
  if (!signal?.aborted) return;
  throw new AppError('FILE_CANCELLED', {
    what: 'The work on the file was cancelled.',
    consequence: 'The unfinished output was removed; the source is unchanged.',
    remedy: 'Start it again whenever you like.',
  });
}

/** Opens a file. @throws AppError `FILE_NOT_READABLE` */
export async function openForReading(path: string): Promise<FileHandle> {
  return open(path, 'r').catch((cause: unknown) => Promise.reject(notReadable(path, cause)));
}

function notReadable(path: string, cause: unknown): AppError {
  const reason = (cause as NodeJS.ErrnoException).code ?? 'unknown';
  return new AppError(
    'FILE_NOT_READABLE',
    {
      what: say`${path} cannot be read (${reason}).`,
      consequence: 'No output was written.',
      remedy: 'Check that the file is there and may be read, then repeat the step.',
    },
    { data: { path, reason }, cause },
  );
}

/** Reads until `buffer` is full or the file ends. Returns the number of bytes read. */
export async function readFully(input: FileHandle, buffer: Uint8Array, position: number): Promise<number> {
  let length = 0;
  while (length < buffer.length) {
    const { bytesRead } = await input.read(buffer, length, buffer.length - length, position + length);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return length;
}

/** Yields at most `lengthMax` bytes, beginning at the offset `start`, in blocks of up to `size` bytes. It reads one block ahead. */
async function* readBlocks(input: FileHandle, size: number, start: number, lengthMax: number): AsyncGenerator<Uint8Array> {
  const buffers = [new Uint8Array(size), new Uint8Array(size)] as const;
  const readAt = (blockIndex: number): Promise<number> => {
    const length = Math.max(0, Math.min(size, lengthMax - blockIndex * size));
    return readFully(input, buffers[blockIndex % 2 === 0 ? 0 : 1].subarray(0, length), start + blockIndex * size);
  };
  let pending = readAt(0);
  try {
    for (let blockIndex = 0; ; blockIndex++) {
      const length = await pending;
      pending = length === size ? readAt(blockIndex + 1) : Promise.resolve(0);
      if (length > 0) yield buffers[blockIndex % 2 === 0 ? 0 : 1].subarray(0, length);
      if (length < size) return;
    }
  } catch (cause) {
    throw cause instanceof AppError ? cause : notReadable('The input', cause);
  } finally {
    await pending.catch(() => undefined); // an unused read-ahead must finish before the file is closed
  }
}

/** Collects small pieces of output into large blocks. It writes one block to the file while the caller fills the next block. */
class BlockWriter {
  readonly #file: AtomicFile;
  readonly #hash: Hash;
  /** `#filling` is the block that the caller is filling. `#spare` is the block that is being written to the file. */
  #filling: Uint8Array;
  #spare: Uint8Array;
  #length = 0;
  #unflushed = 0;
  #writing: Promise<void> = Promise.resolve();
  #flushing: Promise<void> = Promise.resolve();

  /** `hash` is updated with every byte written. */
  constructor(file: AtomicFile, pieceBytesMax: number, hash: Hash) {
    this.#file = file;
    this.#hash = hash;
    const size = Math.max(blockBytes, pieceBytesMax);
    this.#filling = new Uint8Array(size);
    this.#spare = new Uint8Array(size);
  }

  /** Returns a buffer for the next `length` bytes of the file. The caller must fill it before the next call. */
  async room(length: number): Promise<Uint8Array> {
    if (this.#length + length > this.#filling.length) await this.#pass();
    this.#length += length;
    return this.#filling.subarray(this.#length - length, this.#length);
  }

  /** Writes the remaining bytes. */
  async end(): Promise<void> {
    await this.#pass();
    await this.#writing;
    await this.#flushing;
  }

  /** Waits for pending writes. Their errors are ignored here, because {@link room} and {@link end} report them. */
  async settle(): Promise<void> {
    await Promise.allSettled([this.#writing, this.#flushing]);
  }

  async #pass(): Promise<void> {
    await this.#writing;
    const block = this.#filling.subarray(0, this.#length);
    [this.#filling, this.#spare] = [this.#spare, this.#filling];
    this.#length = 0;
    this.#writing = quietly(this.#file.write(block));
    this.#hash.update(block); // hashing overlaps with the write
    this.#unflushed += block.length;
    if (this.#unflushed < flushBytes) return;
    await this.#flushing;
    this.#unflushed = 0;
    this.#flushing = quietly(this.#writing.then(() => this.#file.flush()));
  }
}

/** Prevents an unhandled rejection for a promise that is awaited later. */
function quietly<T>(promise: Promise<T>): Promise<T> {
  promise.catch(() => undefined); // the caller receives the error when it awaits
  return promise;
}
