/**
 * Stores a table in a file as a sequence of compressed frames. A frame contains one column's cells for one block of rows.
 * A payload, the content that a buyer receives and decrypts, uses the same format (docs/spec/proofs.md, "The payload").
 * To limit memory use, we write and read one block at a time.
 */
import type { ByteSource } from '../../base/byte-source.ts';
import { BLOCK_ROWS } from '../../dataset/table/constants.ts';
import type { Cells } from '../../dataset/table/exported.ts';
import { decodeIntegers, decodeTexts } from '../../dataset/table/frames.ts';
import { blockCount, blockRows, FRAMES_BYTES_MAX, TEXT_FRAME_BYTES_MAX } from '../../dataset/table/payload.ts';
import { type Column, MalformedTable, requireTable, type Table } from '../../dataset/table/table.ts';
import { KeyedFile, type KeyedPath } from '../system/keyed-file.ts';
import { unpackFrame } from './zstd-frame.ts';

export const LENGTH_BYTES = 4;
/** The uncompressed size of one number or time. */
const INTEGER_BYTES = 8;
const INTEGER_FRAME_BYTES_MAX = INTEGER_BYTES * BLOCK_ROWS;
/** Compression can make random data slightly larger. The size limit for a compressed frame is therefore higher by this factor. */
const COMPRESSION_GROWTH = 1.01;

/** The parameters needed to read a table file. */
export interface TableShape {
  readonly columns: readonly Column[];
  readonly rows: number;
}

/** An open table whose blocks can be read in any order. */
export interface TableBlocks extends TableShape {
  block(position: number, block: number): Promise<Cells>;
  close(): Promise<void>;
}

/**
 * A table in a file. Close it when done.
 * Reading a frame lets other work run, and throws `signal.reason` once the table's signal has aborted. So all work that reads a table can
 * be cancelled between two frames, even if that work knows no signal.
 */
export class TableFile implements Table, TableBlocks {
  readonly columns: readonly Column[];
  readonly rows: number;
  readonly #file: KeyedFile;
  readonly #signal: AbortSignal | undefined;
  /** The file offset of each frame, in file order. One extra entry at the end holds the offset at which the last frame ends. */
  readonly offsets: Float64Array;
  /** The uncompressed size of each column in bytes. For a text column, this includes only the blocks that we have read so far. */
  readonly #bytes: Float64Array;

  private constructor(file: KeyedFile, { columns, rows }: TableShape, offsets: Float64Array, signal: AbortSignal | undefined) {
    this.#file = file;
    this.#signal = signal;
    this.columns = columns;
    this.rows = rows;
    this.offsets = offsets;
    this.#bytes = Float64Array.from(this.columns, ({ kind }) => (kind === 'text' ? 0 : INTEGER_BYTES * rows));
  }

  /** Copies the frames of a payload to `file`. @throws MalformedTable if a frame's length is invalid */
  static async receive(file: KeyedFile, { columns, rows }: TableShape, bytes: ByteSource, signal?: AbortSignal): Promise<void> {
    requireIntegerColumnsFit({ columns, rows });
    for (let block = 0; block < blockCount(rows); block++) {
      for (const { kind } of columns) {
        signal?.throwIfAborted();
        const length = await bytes.exactly(LENGTH_BYTES);
        const size = lengthOf(length);
        requireFrameSize(kind, size);
        file.append(length);
        file.append(await bytes.exactly(size));
      }
    }
  }

  /** `known` are the file's {@link offsets}, which are otherwise read. @throws MalformedTable if the frames do not match `shape` */
  static async open(location: KeyedPath, shape: TableShape, signal?: AbortSignal, known?: readonly number[]): Promise<TableFile> {
    requireIntegerColumnsFit(shape);
    const file = await KeyedFile.open(location);
    try {
      if (known?.at(-1) === file.size) return new TableFile(file, shape, Float64Array.from(known), signal);
      const offsets = new Float64Array(blockCount(shape.rows) * shape.columns.length + 1);
      for (let frame = 0; frame + 1 < offsets.length; frame++) {
        signal?.throwIfAborted();
        const offset = offsets[frame] as number;
        const length = lengthOf(await readExactly(file, offset, LENGTH_BYTES));
        requireFrameSize((shape.columns[frame % shape.columns.length] as Column).kind, length);
        offsets[frame + 1] = offset + LENGTH_BYTES + length;
      }
      requireTable(offsets.at(-1) === file.size, 'the frames must fill the table file exactly');
      return new TableFile(file, shape, offsets, signal);
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  async *integers(position: number): AsyncGenerator<BigInt64Array> {
    for (let block = 0; block < blockCount(this.rows); block++) yield this.integerBlock(position, block);
  }

  block(position: number, block: number): Promise<Cells> {
    return this.columns[position]?.kind === 'text' ? this.textBlock(position, block) : this.integerBlock(position, block);
  }

  /** Reads one block of a number or time column. */
  async integerBlock(position: number, block: number): Promise<BigInt64Array> {
    const rows = blockRows(this.rows, block);
    const planes = await this.#frame(block, position, INTEGER_BYTES * rows);
    const cells = decodeIntegers(planes, rows);
    // Freeing the memory at once spares full garbage collections. A shorter frame may lie in Node's shared buffer pool.
    if (rows === BLOCK_ROWS) (planes.buffer as ArrayBuffer).transfer(0);
    return cells;
  }

  async textBlock(position: number, block: number): Promise<readonly string[]> {
    return decodeTexts(await this.#frame(block, position, TEXT_FRAME_BYTES_MAX), blockRows(this.rows, block));
  }

  async *texts(position: number): AsyncGenerator<readonly string[]> {
    let read = 0;
    for (let block = 0; block < blockCount(this.rows); block++) {
      const bytes = await this.#frame(block, position, TEXT_FRAME_BYTES_MAX);
      read += bytes.length;
      this.#bytes[position] = Math.max(read, this.#bytes[position] as number);
      // We learn the size of a text column only by reading it. So we check the table's total size after each block.
      requireTotalSize(this.#bytes.reduce((sum, each) => sum + each, 0));
      yield decodeTexts(bytes, blockRows(this.rows, block));
    }
  }

  /**
   * Whether the texts have more than `bytesMax` bytes in all. It unpacks the frames, because the size that a frame states may be missing.
   * That is many times faster than reading the texts, and it stops at the first frame beyond the limit.
   */
  async hasMoreTextThan(bytesMax: number): Promise<boolean> {
    let bytes = 0;
    for (const [position, { kind }] of this.columns.entries()) {
      if (kind !== 'text') continue;
      for (let block = 0; block < blockCount(this.rows); block++) {
        const frame = await this.#frame(block, position, TEXT_FRAME_BYTES_MAX);
        bytes += Math.max(0, frame.length - LENGTH_BYTES * blockRows(this.rows, block));
        if (bytes > bytesMax) return true;
      }
    }
    return false;
  }

  async close(): Promise<void> {
    await this.#file.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #frame(block: number, position: number, bytesMax: number): Promise<Uint8Array> {
    this.#signal?.throwIfAborted();
    const frame = block * this.columns.length + position;
    const begin = (this.offsets[frame] as number) + LENGTH_BYTES;
    const compressed = await readExactly(this.#file, begin, (this.offsets[frame + 1] as number) - begin);
    try {
      // Use one large output chunk, because each chunk costs a round trip to the thread pool.
      return await unpackFrame(compressed, { maxOutputLength: bytesMax, chunkSize: Math.min(bytesMax, INTEGER_FRAME_BYTES_MAX) + 64 });
    } catch (error) {
      // Rethrow errors of this machine, such as a lack of memory. They do not mean that the table is malformed.
      if (!isFrameError(error)) throw error;
      throw new MalformedTable('a frame must be valid zstd and within the size limit of its column kind', { cause: error });
    }
  }
}

/** Whether the error comes from a malformed frame rather than from this machine. */
function isFrameError(error: unknown): boolean {
  const { code = '' } = error as { code?: string };
  return code === 'ERR_BUFFER_TOO_LARGE' || (code.startsWith('ZSTD_error_') && code !== 'ZSTD_error_memory_allocation');
}

/** Checks that the total size of the number and time columns is within the limit. This size is known without reading the file. */
function requireIntegerColumnsFit({ columns, rows }: TableShape): void {
  requireTotalSize(INTEGER_BYTES * rows * columns.filter(({ kind }) => kind !== 'text').length);
}

function requireTotalSize(bytes: number): void {
  requireTable(bytes <= FRAMES_BYTES_MAX, 'all frames together must have at most 2^33 bytes');
}

function lengthOf(bytes: Uint8Array): number {
  return new DataView(bytes.buffer, bytes.byteOffset, LENGTH_BYTES).getUint32(0);
}

function requireFrameSize(kind: Column['kind'], length: number): void {
  const bytesMax = kind === 'text' ? TEXT_FRAME_BYTES_MAX : INTEGER_FRAME_BYTES_MAX;
  requireTable(length <= COMPRESSION_GROWTH * bytesMax + 64, 'a compressed frame must be within the size limit of its column kind');
}

async function readExactly(file: KeyedFile, position: number, length: number): Promise<Uint8Array> {
  const bytes = await file.read(position, length);
  requireTable(bytes.length === length, 'the frames must fill the table file exactly');
  return bytes;
}
