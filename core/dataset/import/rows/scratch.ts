/**
 * Temporary storage for sorting the rows of a large imported file (row-sorter.ts).
 * The sorter appends batches of rows, and reads them back to merge them. `memoryScratch` is the implementation in memory.
 */

export interface Scratch {
  /** The number of bytes appended so far. */
  readonly size: number;
  append(bytes: Uint8Array): void;
  /** Reads back the bytes that one earlier call to `append` wrote. `position` and `length` must describe exactly those bytes. */
  read(position: number, length: number): Promise<Uint8Array>;
}

/** Provides temporary storage for the duration of `work`. */
export type WithScratch = (work: (scratch: Scratch) => Promise<void>) => Promise<void>;

export function memoryScratch(): Scratch {
  const pieces = new Map<number, Uint8Array>();
  let size = 0;
  return {
    get size() {
      return size;
    },
    append(bytes) {
      pieces.set(size, bytes);
      size += bytes.length;
    },
    read: async (position) => pieces.get(position) as Uint8Array,
  };
}
