/**
 * Provides random access to the rows of a CSV file. The index stores the byte offset of one row in every ROWS_PER_OFFSET rows.
 * A row ends only at a line break outside quotes. A line break is outside quotes if it follows an even number of quote characters.
 * This rule needs balanced quotes, so build the index only for files that were imported successfully.
 */
import { KeyedFile, type KeyedPath } from '../../platform/system/keyed-file.ts';
import type { ImportOptions } from './csv-import.ts';
import { csvRecords, csvText } from './csv-records.ts';
import type { FileReading } from './description.ts';

const READ_CHUNK_BYTES = 1024 * 1024;
/** Rows between two indexed offsets. */
const ROWS_PER_OFFSET = 256;
const QUOTE = 0x22;
const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

export class CsvRowIndex {
  readonly #file: KeyedPath;
  readonly #reading: FileReading;
  /** Offsets of data rows 0, ROWS_PER_OFFSET, 2 * ROWS_PER_OFFSET, ... */
  readonly #offsets: readonly number[];

  private constructor(file: KeyedPath, reading: FileReading, offsets: readonly number[]) {
    this.#file = file;
    this.#reading = reading;
    this.#offsets = offsets;
  }

  /** Builds the index in one pass over the file. `bytesTotal` is the file's size. */
  static async build(file: KeyedPath, reading: FileReading, bytesTotal: number, options: ImportOptions = {}): Promise<CsvRowIndex> {
    const offsets: number[] = [];
    let row = reading.header ? -1 : 0;
    let offset = 0;
    let inQuotes = false;
    let begin = -1; // offset of the current row, or -1 between rows
    for await (const chunk of KeyedFile.pieces(file, READ_CHUNK_BYTES)) {
      options.signal?.throwIfAborted();
      const isMarked = offset === 0 && BYTE_ORDER_MARK.every((byte, index) => chunk[index] === byte);
      for (let index = isMarked ? BYTE_ORDER_MARK.length : 0; index < chunk.length; index++) {
        const byte = chunk[index];
        if (!inQuotes && (byte === NEWLINE || byte === CARRIAGE_RETURN)) {
          if (begin >= 0) row++; // an empty line does not count as a row
          begin = -1;
          continue;
        }
        if (begin < 0) {
          begin = offset + index;
          if (row >= 0 && row % ROWS_PER_OFFSET === 0) offsets.push(begin);
        }
        if (byte === QUOTE) inQuotes = !inQuotes;
      }
      offset += chunk.length;
      options.onProgress?.({ bytesRead: offset, bytesTotal });
    }
    return new CsvRowIndex(file, reading, offsets);
  }

  /** Returns up to `count` data rows, starting at the zero-based index `first`. */
  async rows(first: number, count: number): Promise<readonly (readonly string[])[]> {
    const block = Math.floor(first / ROWS_PER_OFFSET);
    const start = this.#offsets[block];
    if (start === undefined || count < 1) return [];
    const skip = first - block * ROWS_PER_OFFSET;
    const next = this.#offsets[Math.ceil((first + count) / ROWS_PER_OFFSET)];
    const file = await KeyedFile.open(this.#file);
    try {
      const found: (readonly string[])[] = [];
      let row = 0;
      for await (const { cells } of csvRecords(csvText(file.pieces(start, next ?? file.size)), this.#reading.delimiter)) {
        if (row++ < skip) continue;
        found.push(cells);
        if (found.length === count) break;
      }
      return found;
    } finally {
      await file.close();
    }
  }
}
