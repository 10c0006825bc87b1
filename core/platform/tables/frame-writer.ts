/**
 * Writes a table's cells to a file as frames. A frame holds one column of one block of rows, compressed with zstd (see table-file.ts).
 * Node's thread pool compresses the frames while the caller produces the next block.
 */
import { constants, createZstdCompress, type ZstdCompress, zstdCompressSync } from 'node:zlib';
import { textsTooLong } from '../../dataset/import/refusals.ts';
import type { Cells } from '../../dataset/table/exported.ts';
import { encodeIntegers, encodeTexts } from '../../dataset/table/frames.ts';
import { TEXT_FRAME_BYTES_MAX } from '../../dataset/table/payload.ts';
import type { KeyedFile } from '../system/keyed-file.ts';
import { LENGTH_BYTES } from './table-file.ts';

/** Each compression under way holds about a megabyte besides its input. Beyond these limits, the caller's thread compresses. */
const WAITING_FRAMES_MAX = 48;
const WAITING_BYTES_MAX = 16 << 20;
/** Each write ends a frame, which waits until it is read. Each chunk of the output costs a trip to another thread. */
const options = { flush: constants.ZSTD_e_end, readableHighWaterMark: 2 ** 30, chunkSize: 1 << 18 };

/**
 * Calls `fill`, which passes blocks of rows to `put`. Resolves when all blocks are in the file. `fill` may reuse a block's memory.
 * @throws AppError `DATASET_TOO_LARGE`, `DISK_*`
 */
export async function writeFrames<Result>(
  file: KeyedFile,
  fill: (put: (block: readonly Cells[]) => void) => Promise<Result>,
): Promise<Result> {
  const failure = new AbortController();
  const waiting = { frames: 0, bytes: 0 };
  // Compressors are reused, because setting one up takes longer than compressing a frame.
  const idle: ZstdCompress[] = [];
  let written = Promise.resolve();

  const compressed = async (content: Uint8Array): Promise<Uint8Array> => {
    if (waiting.frames >= WAITING_FRAMES_MAX || waiting.bytes >= WAITING_BYTES_MAX) return zstdCompressSync(content);
    waiting.frames++;
    waiting.bytes += content.length;
    const compressor = idle.pop() ?? createZstdCompress(options);
    const frame = await compress(compressor, content);
    idle.push(compressor);
    waiting.frames--;
    waiting.bytes -= content.length;
    return frame;
  };
  const put = (block: readonly Cells[]): void => {
    failure.signal.throwIfAborted();
    for (const cells of block) {
      const content = cells instanceof BigInt64Array ? encodeIntegers(cells) : encodeTexts(cells);
      if (content.length > TEXT_FRAME_BYTES_MAX) throw textsTooLong();
      written = Promise.all([compressed(content), written])
        .then(([frame]) => {
          if (!failure.signal.aborted) appendFrame(file, frame);
        })
        .catch((error: unknown) => failure.abort(error));
    }
  };

  // No frame may be written after the caller has closed the file.
  const result = await fill(put).finally(async () => {
    await written;
    for (const compressor of idle) compressor.close();
  });
  failure.signal.throwIfAborted();
  return result;
}

async function compress(compressor: ZstdCompress, content: Uint8Array): Promise<Uint8Array> {
  await new Promise<void>((resolve, reject) => {
    compressor.once('error', reject).write(content, (error) => (error ? reject(error) : resolve()));
  });
  compressor.removeAllListeners('error');
  const chunks: Uint8Array[] = [];
  while (compressor.readableLength > 0) chunks.push(compressor.read());
  return Buffer.concat(chunks);
}

function appendFrame(file: KeyedFile, frame: Uint8Array): void {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(frame.length);
  file.append(length);
  file.append(frame);
}
