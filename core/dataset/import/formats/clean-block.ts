/**
 * The fast way to read delimited text (docs/spec/import.md, "Speed"). The whole lines in a piece of the text are a *clean block* if each
 * has a cell for every column and a valid time. block-scanner.ts parses such lines into typed arrays, and makes no string for a plain number.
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

export class CleanBlock {
  readonly text: string;
  readonly memory: BlockMemory;
  readonly rows: number;
  readonly width: number;

  constructor(text: string, memory: BlockMemory, rows: number, width: number) {
    this.text = text;
    this.memory = memory;
    this.rows = rows;
    this.width = width;
  }

  cell(row: number, column: number): string {
    const { text } = this;
    const index = row * this.width + column;
    const start = this.memory.starts[index] as number;
    let end = (this.memory.starts[index + 1] as number) - 1;
    if (text.charCodeAt(end - 1) === RETURN) end--;
    return text.charCodeAt(start) === QUOTE ? text.slice(start + 1, end - 1) : text.slice(start, end);
  }

  cells(row: number): string[] {
    return Array.from({ length: this.width }, (_, column) => this.cell(row, column));
  }
}
