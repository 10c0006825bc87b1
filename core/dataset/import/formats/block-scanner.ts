/** Finds the clean block (clean-block.ts) in a piece of delimited text, and parses its numbers from their bytes. */
import { DIGITS_MAX } from '../columns/numbers.ts';
import type { BlockFormat } from '../plan.ts';
import { TimeReader } from '../time/reader.ts';
import { type BlockMemory, CleanBlock, NOT_PLAIN, QUOTE, RETURN } from './clean-block.ts';

const NEWLINE = 0x0a;
const SPACE = 0x20;
const MINUS = 0x2d;
const ZERO = 0x30;
const NINE = 0x39;

/**
 * Returns a function that parses the lines between the first and the last line feed of a piece, whose bytes are already in `memory`.
 * That function returns the number of rows, or 0 if the lines are not a clean block.
 */
export function blockScanner(format: BlockFormat): (text: string, memory: BlockMemory) => number {
  const width = format.marks.length;
  const marks = Int32Array.from(format.marks, (mark) => (mark === format.delimiter ? -1 : mark.charCodeAt(0)));
  const reader = new TimeReader(format.time, format.mark);
  const cells = new Array<string>(width).fill('');
  return (text, memory) => {
    const rows = scanCells(memory, text.indexOf('\n'), text.lastIndexOf('\n'), format.delimiter.charCodeAt(0), marks) / width;
    const block = new CleanBlock(text, memory, rows, width);
    for (let row = 0; row < rows; row++) {
      for (const { column } of format.time.parts) cells[column] = block.cell(row, column);
      if (reader.read(cells) !== 'time') return 0;
      memory.times[3 * row] = reader.seconds;
      memory.times[3 * row + 1] = reader.nanos;
      memory.times[3 * row + 2] = reader.offset ?? Number.NaN;
    }
    // The user is told about spans and ambiguous zones, and only the reading of rows notes them.
    return reader.hasSpans || reader.ambiguousZones.size > 0 ? 0 : rows;
  };
}

/** Returns the number of cells, or 0 if a line has another width, a control character, or quotes that do not just enclose a cell. */
function scanCells(memory: BlockMemory, begin: number, end: number, delimiter: number, marks: Int32Array): number {
  const { bytes, starts, digits, decimals } = memory;
  let index = 0;
  starts[0] = begin + 1;
  for (let at = begin, column = 0; at < end; ) {
    const start = ++at;
    const first = bytes[at] === MINUS ? ++at : at;
    const mark = marks[column];
    let code = bytes[at] as number;
    let value = 0;
    let point = -1;
    for (; ; code = bytes[++at] as number) {
      if (code >= ZERO && code <= NINE) value = value * 10 + (code - ZERO);
      else if (code === mark && point < 0) point = at;
      else break;
    }
    const stop = at;
    let quotes = 0;
    for (; code !== delimiter && code >= SPACE; code = bytes[++at] as number) if (code === QUOTE) quotes++;
    if (quotes > 0 && (quotes !== 2 || bytes[start] !== QUOTE || bytes[at - 1] !== QUOTE)) return 0;
    const whole = (point < 0 ? stop : point) - first;
    const places = point < 0 ? 0 : stop - point - 1;
    // `007` and `0.` may be codes, so their text is needed.
    const isCode = (whole > 1 && bytes[first] === ZERO) || point === stop - 1;
    digits[index] = first > start ? -value : value;
    decimals[index] = at === stop && whole > 0 && whole + places <= DIGITS_MAX && !isCode ? places : NOT_PLAIN;
    if (++column === marks.length) column = 0;
    if (column === 0 && code === RETURN) code = bytes[++at] as number;
    if (code !== (column === 0 ? NEWLINE : delimiter)) return 0;
    starts[++index] = at + 1;
  }
  return index;
}
