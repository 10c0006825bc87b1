/**
 * Decompresses one zstd frame of a table, with the same result on every version of Node. This matters because a buyer and the judges who
 * check a sale must agree on whether the data is valid. Bytes after the first frame are ignored, and a truncated frame yields the data that
 * it has. Newer versions of Node would otherwise continue with the next frame, or throw.
 */
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { constants, type ZstdOptions, zstdDecompress, zstdDecompressSync } from 'node:zlib';
import { requireTable } from '../../dataset/table/table.ts';

const decompressInPool = promisify(zstdDecompress);
/** Up to this size, a trip to the thread pool costs several times as much as the decompression. */
const SMALL_BYTES_MAX = 1 << 18;

/** The layout is that of RFC 8878, section 3.1.1. */
const MAGIC = 0xfd2fb528;
const MAGIC_BYTES = 4;
const BLOCK_HEADER_BYTES = 3;
const CHECKSUM_BYTES = 4;
const REPEATED_BYTE_BLOCK = 1;

/** @throws MalformedTable, and the errors of zstd */
export async function unpackFrame(bytes: Uint8Array, options: ZstdOptions): Promise<Uint8Array> {
  const frame = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  requireTable(frame.length > MAGIC_BYTES && frame.readUInt32LE(0) === MAGIC, 'a frame must begin with a zstd header');
  const decompress = (options.maxOutputLength ?? Infinity) <= SMALL_BYTES_MAX ? zstdDecompressSync : decompressInPool;
  // Let other work run, such as a cancellation.
  await setImmediate();
  return decompress(frame.subarray(0, frameEnd(frame)), { ...options, finishFlush: constants.ZSTD_e_flush });
}

function frameEnd(frame: Buffer): number {
  const descriptor = frame.readUInt8(MAGIC_BYTES);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3] as number;
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6] as number;
  const checksumBytes = (descriptor & 4) === 0 ? 0 : CHECKSUM_BYTES;

  let end = MAGIC_BYTES + 1 + windowBytes + dictionaryBytes + sizeBytes;
  while (end + BLOCK_HEADER_BYTES <= frame.length) {
    const header = frame.readUIntLE(end, BLOCK_HEADER_BYTES);
    const isLast = (header & 1) === 1;
    const type = (header >> 1) & 3;
    end += BLOCK_HEADER_BYTES + (type === REPEATED_BYTE_BLOCK ? 1 : header >> 3);
    if (isLast) return end + checksumBytes;
  }
  return frame.length;
}
