/**
 * The CSV parser of the import.
 * It splits streamed text into rows of cells, and supports any delimiter, quoted cells, and columns aligned with spaces.
 */
import { TEXT_LENGTH_MAX } from '../limits.ts';
import { rowTooLong, unclosedQuote } from '../refusals.ts';
import { type CleanBlock, QUOTE, type TextBlock } from './clean-block.ts';

/** Receives each row, and the number of the line on which the row starts. An empty line is a row without cells. */
export type RowSink = (cells: readonly string[], line: number) => void;

/**
 * What happens to a quote that is still open at the end of its line.
 * - `strict`: the cell goes on, but is refused if it runs into the opening quote of another cell.
 * - `lenient`: the cell goes on up to the next quote. Samples need this, because they may have a wrong delimiter or begin inside a cell.
 * - `line-bound`: the line becomes a NUL, which marks it as damaged.
 */
type Quoting = 'strict' | 'lenient' | 'line-bound';

/** The value of `delimiter` for files whose columns are aligned with spaces. */
export const ALIGNED = ' ';

/**
 * Copies a cell's text. A cell is a substring of a large chunk of the file.
 * In V8, keeping the substring would keep the whole chunk in memory.
 */
export function ownText(cell: string): string {
  return [...cell].join('');
}

/** Splits streamed text into rows. The text may arrive in pieces of any size. */
export class RecordSplitter {
  readonly #delimiter: string;
  readonly #sink: RowSink;
  readonly #quoting: Quoting;
  #rest = '';
  #line = 1;
  /** The line of the quote that is still open at the end of `#rest`, if there is one. */
  #quoteLine: number | null = null;
  #width = 0;

  constructor(delimiter: string, sink: RowSink, quoting: Quoting = 'strict') {
    this.#quoting = quoting;
    this.#delimiter = delimiter;
    this.#sink = sink;
  }

  /** Works like {@link push} for the text around a block, but offers the block's own lines to `take`. */
  pushBlock(block: TextBlock, take: (block: CleanBlock, line: number) => boolean): void {
    const { text } = block;
    const begin = text.indexOf('\n') + 1;
    this.push(text.slice(0, begin));
    // If text is left over, the block lies within a quoted cell.
    const isTaken = this.#rest === '' && take(block, this.#line);
    if (isTaken) this.#line += block.rows;
    this.push(text.slice(isTaken ? text.lastIndexOf('\n') + 1 : begin));
  }

  /** @throws AppError `DATASET_CSV_MALFORMED` */
  push(piece: string): void {
    // A long row is parsed again only when a piece can end it, because it arrives in many pieces.
    const mayEndRow = this.#quoteLine === null ? /[\r\n]/.test(piece) || this.#rest.endsWith('\r') : piece.includes('"');
    if (mayEndRow) this.#parse(piece);
    else this.#rest += piece;
    if (this.#rest.length <= TEXT_LENGTH_MAX) return;
    throw this.#quoteLine === null ? rowTooLong(this.#line, TEXT_LENGTH_MAX) : unclosedQuote(this.#quoteLine, TEXT_LENGTH_MAX);
  }

  #parse(piece: string): void {
    this.#quoteLine = null;
    // `join` gives a flat string. With `+`, V8 would build a rope, whose characters are slower to read.
    let text = [this.#rest, piece].join('');
    // If the text ends with a carriage return, keep that character for the next call. It may be the first half of a CRLF.
    const held = text.endsWith('\r') ? '\r' : '';
    if (text.includes('\r'))
      text = text
        .slice(0, text.length - held.length)
        .replaceAll('\r\n', '\n')
        .replaceAll('\r', '\n');
    this.#rest = text.slice(this.#split(text)) + held;
  }

  /** @throws AppError `DATASET_CSV_MALFORMED` */
  end(): void {
    if (this.#rest !== '') this.push(this.#rest.endsWith('\r') ? '\n' : '\n\n');
    if (this.#rest.trim() !== '') throw unclosedQuote(this.#quoteLine ?? this.#line);
  }

  /** Passes each complete row to the sink. Returns the offset at which the remaining text starts. */
  #split(text: string): number {
    const delimiter = this.#delimiter;
    // Remember the positions of the next delimiter and quote across rows. Otherwise each row without one would search the rest of the text.
    let next = -1;
    let quote = -1;
    let row = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', row)) {
      if (next < row) next = find(text, delimiter, row);
      if (quote < row) quote = find(text, '"', row);
      // Most rows have as many cells as the row before, and an array of the right size is quicker than one that grows.
      const cells = new Array<string>(this.#width);
      let count = 0;
      let cell = row;
      for (; next < end && cell !== quote; next = find(text, delimiter, cell)) {
        cells[count++] = text.slice(cell, next);
        cell = next + 1;
      }
      if (end > row) cells[count++] = text.slice(cell, end);
      if (count < cells.length) cells.length = count;
      this.#width = count;
      const isQuoted = quote < end && cells.some((each) => each.trimStart().startsWith('"'));
      const isOpen = isQuoted && this.#quoting === 'line-bound' && text.slice(row, end).split('"').length % 2 === 0;
      if (isQuoted && !isOpen) {
        const after = this.#quotedRow(text, row);
        if (after < 0) break;
        row = after;
      } else {
        this.#emit(isOpen ? ['\0'] : cells);
        this.#line++;
        row = end + 1;
      }
    }
    return row;
  }

  /** Whether the quote that ended `value` really opens a cell in a later line: it stands where a cell begins, and text follows it. */
  #hasRunIntoCell(value: string, after: string): boolean {
    if (this.#quoting !== 'strict' || !value.includes('\n') || after.trim() === '') return false;
    const gap = value.slice(value.trimEnd().length);
    return gap.includes('\n') || gap.includes(this.#delimiter) || value.trimEnd().endsWith(this.#delimiter);
  }

  #emit(cells: string[]): void {
    this.#sink(this.#delimiter === ALIGNED ? cells.filter((cell) => cell !== '') : cells, this.#line);
  }

  /** Reads a row with quoted cells. Returns the start of the next row, or -1 if this row is incomplete. */
  #quotedRow(text: string, begin: number): number {
    const cells: string[] = [];
    let lines = 1;
    let newline = -1;
    for (let at = begin; ; at++) {
      let first = at;
      while (text[first] === ' ' && this.#delimiter !== ALIGNED) first++;
      let value = '';
      const cellLine = this.#line + lines - 1;
      if (text.charCodeAt(first) === QUOTE) {
        let from = first + 1;
        for (;;) {
          const close = text.indexOf('"', from);
          if (close < 0) this.#quoteLine = cellLine;
          if (close < 0 || close === text.length - 1) return -1;
          const doubled = text.charCodeAt(close + 1) === QUOTE;
          value += text.slice(from, doubled ? close + 1 : close);
          from = close + (doubled ? 2 : 1);
          if (!doubled) break;
        }
        at = from;
        for (let end = value.indexOf('\n'); end >= 0; end = value.indexOf('\n', end + 1)) lines++;
      }
      if (newline < at) newline = text.indexOf('\n', at);
      if (newline < 0) return -1;
      const delimiter = text.indexOf(this.#delimiter, at);
      const end = delimiter < 0 || delimiter > newline ? newline : delimiter;
      const after = text.slice(at, end);
      if (after !== '' && this.#hasRunIntoCell(value, after)) throw unclosedQuote(cellLine);
      cells.push(value + after);
      at = end;
      if (end !== newline) continue;
      this.#emit(cells);
      this.#line += lines;
      return newline + 1;
    }
  }
}

/** Like `indexOf`, but returns the length of the text if nothing is found. */
function find(text: string, needle: string, from: number): number {
  const at = text.indexOf(needle, from);
  return at < 0 ? text.length : at;
}
