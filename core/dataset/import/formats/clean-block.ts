/**
 * The fast way to read a table. Consecutive rows are a *clean block* if each has a cell for every column and
 * a valid time. The block holds plain numbers in typed arrays. block-scanner.ts fills it from text, and typed-block.ts from typed values.
 * Invariant: a block has the same effect as its rows would have one by one. In any doubt, the lines are read as rows (records.ts).
 */

/** Allocates the memory for a piece of at most `length` characters. Threads can share it. */
export function blockMemory(length: number) {
  const shared = (entryBytes: number) => new SharedArrayBuffer(entryBytes * length);
  return {
    /** The piece in Latin-1. */
    bytes: new Uint8Array(shared(1)),
    /** These three have an entry for each cell, row by row. A plain number is digits / 10^decimals. */
    starts: new Int32Array(shared(4)),
    digits: new Float64Array(shared(8)),
    decimals: new Int8Array(shared(1)),
    /** The seconds, nanoseconds and offset (or NaN) of each row. A row has at least two characters. */
    times: new Float64Array(shared(12)),
  };
}

export type BlockMemory = ReturnType<typeof blockMemory>;

/** The `decimals` of a cell that must be read from its text. */
export const NOT_PLAIN = -1;
export const RETURN = 0x0d;
export const QUOTE = 0x22;

export interface CleanBlock {
  readonly memory: BlockMemory;
  readonly rows: number;
  readonly width: number;
  /** The line of each row, if the lines need not follow each other. */
  readonly lines?: readonly number[];
  cell(row: number, column: number): string;
}

export type TextBlock = CleanBlock & { readonly text: string };

/** Returns the block of the whole lines in a piece of delimited text, which has been scanned into `memory`. */
export function textBlock(text: string, memory: BlockMemory, rows: number, width: number): TextBlock {
  const cell = (row: number, column: number): string => {
    const index = row * width + column;
    const start = memory.starts[index] as number;
    let end = (memory.starts[index + 1] as number) - 1;
    if (text.charCodeAt(end - 1) === RETURN) end--;
    return text.charCodeAt(start) === QUOTE ? text.slice(start + 1, end - 1) : text.slice(start, end);
  };
  return { text, memory, rows, width, cell };
}

export function cellsIn(block: CleanBlock, row: number): string[] {
  return Array.from({ length: block.width }, (_, column) => block.cell(row, column));
}
