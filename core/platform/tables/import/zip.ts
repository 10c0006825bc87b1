/** Reads the ZIP container of a workbook or of an archive. */

import { Readable } from 'node:stream';
import { constants, inflateRawSync } from 'node:zlib';
import { type Entry, fromRandomAccessReaderPromise, RandomAccessReader, type ZipFile } from 'yauzl';
import { ENTRIES_MAX, RATIO_FREE_BYTES, RATIO_MAX } from '../../../dataset/import/limits.ts';
import { tooManyEntries } from '../../../dataset/import/refusals.ts';
import type { RandomBytes } from './input-bytes.ts';

const PIECE_BYTES = 1 << 18;
/**
 * Short reads are served from a buffer of this size.
 * An entry that fits into it is unpacked in one step, because setting up streams would cost more than the unpacking.
 */
const BUFFER_BYTES = 1 << 16;

export function isZipBomb(unpackedBytes: number, packedBytes: number): boolean {
  return unpackedBytes > RATIO_FREE_BYTES && unpackedBytes > RATIO_MAX * packedBytes;
}

export class Zip {
  readonly #zip: ZipFile;
  readonly #bytes: ArchiveBytes;

  private constructor(zip: ZipFile, bytes: ArchiveBytes) {
    this.#zip = zip;
    this.#bytes = bytes;
  }

  /** @throws AppError `DATASET_TOO_LARGE`, and the errors of yauzl */
  static async open(file: RandomBytes): Promise<Zip> {
    const bytes = new ArchiveBytes(file);
    const zip = await fromRandomAccessReaderPromise(bytes, file.size, { autoClose: false, decodeStrings: false });
    if (zip.entryCount > ENTRIES_MAX) throw tooManyEntries(ENTRIES_MAX);
    return new Zip(zip, bytes);
  }

  /** Lists the directory, once. The caller decodes the names, because yauzl refuses a name with a leading slash. */
  entries(): AsyncIterable<Entry> {
    return this.#zip.eachEntry();
  }

  /** Unpacks an entry that `canDecodeFileData`. The caller compares the checksum. */
  async *piecesOf(entry: Entry): AsyncGenerator<Buffer> {
    const { compressedSize, uncompressedSize } = entry;
    if (Math.max(compressedSize, uncompressedSize) > BUFFER_BYTES) return yield* await this.#zip.openReadStreamPromise(entry);
    const { fileDataStart } = await this.#zip.readLocalFileHeaderPromise(entry, { minimal: true });
    const packed = await this.#bytes.buffered(fileDataStart, compressedSize);
    const isDeflated = entry.compressionMethod !== 0 && compressedSize > 0;
    const sizes = { chunkSize: uncompressedSize + constants.Z_MIN_CHUNK, maxOutputLength: BUFFER_BYTES };
    const piece = isDeflated ? inflateRawSync(packed, sizes) : Buffer.from(packed);
    if (piece.length !== uncompressedSize) throw new Error(`a file has ${piece.length} bytes instead of ${uncompressedSize}`);
    if (piece.length > 0) yield piece;
  }
}

/** Gives yauzl random access to a file that may be encrypted. */
class ArchiveBytes extends RandomAccessReader {
  readonly #file: RandomBytes;
  #buffer: { readonly position: number; readonly bytes: Uint8Array } = { position: 0, bytes: new Uint8Array() };

  constructor(file: RandomBytes) {
    super();
    this.#file = file;
  }

  async buffered(position: number, length: number): Promise<Uint8Array> {
    let buffer = this.#buffer;
    if (position < buffer.position || position + length > buffer.position + buffer.bytes.length) {
      buffer = { position, bytes: await this.#file.read(position, Math.max(length, BUFFER_BYTES)) };
      if (buffer.bytes.length < length) throw new Error('the file ends too early');
      this.#buffer = buffer;
    }
    return buffer.bytes.subarray(position - buffer.position, position - buffer.position + length);
  }

  /** yauzl reads twice for each entry of the directory. Its own method would build four streams each time. */
  override read(target: Buffer, offset: number, length: number, position: number, callback: (error: Error | null) => void): void {
    this.buffered(position, length).then((bytes) => {
      target.set(bytes, offset);
      callback(null);
    }, callback);
  }

  override _readStreamForRange(begin: number, end: number): Readable {
    return Readable.from(this.#pieces(begin, end), { objectMode: false });
  }

  async *#pieces(begin: number, end: number): AsyncGenerator<Uint8Array> {
    for (let at = begin; at < end; at += PIECE_BYTES) yield await this.#file.read(at, Math.min(PIECE_BYTES, end - at));
  }
}
