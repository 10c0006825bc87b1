/** Finds the clean block (clean-block.ts) in a piece of delimited text, and parses its numbers from their bytes. */
import { DIGITS_MAX } from '../columns/numbers.ts';
import type { BlockFormat } from '../plan.ts';
import { TimeReader } from '../time/reader.ts';
import { type BlockMemory, type CleanBlock, NOT_PLAIN, QUOTE, RETURN, textBlock } from './clean-block.ts';

const NEWLINE = 0x0a;
const SPACE = 0x20;
const MINUS = 0x2d;
const ZERO = 0x30;
const NINE = 0x39;
const ISO_TIME = /^\d{4}-\d\d-\d\d[T ](?:[01]\d|2[0-3]):\d\d:\d\d(?:Z|[+-]\d\d:\d\d)?$/;
/** Where the minutes, the seconds and the zone begin in such a time. */
const MINUTES_AT = 14;
const SECONDS_AT = 17;
const ZONE_AT = 19;

/**
 * Returns a function that parses the lines between the first and the last line feed of a piece, whose bytes are already in `memory`.
 * That function returns the number of rows, or 0 if the lines are not a clean block.
 */
export function blockScanner(format: BlockFormat): (text: string, memory: BlockMemory) => number {
  const width = format.marks.length;
  const marks = Int32Array.from(format.marks, (mark) => (mark === format.delimiter ? -1 : mark.charCodeAt(0)));
  const scanTimes = timeScanner(format);
  return (text, memory) => {
    const rows = scanCells(memory, text.indexOf('\n'), text.lastIndexOf('\n'), format.delimiter.charCodeAt(0), marks) / width;
    return scanTimes(textBlock(text, memory, rows, width)) ? rows : 0;
  };
}

/** Returns a function that fills the times of a block, and returns whether the block is clean. */
export function timeScanner(format: BlockFormat): (block: CleanBlock) => boolean {
  const reader = new TimeReader(format.time, format.mark);
  const cells = new Array<string>(format.marks.length).fill('');
  const { parts, hasTightSpans } = format.time;
  const dateColumn = parts.length === 1 && parts[0]?.part === 'date' && !hasTightSpans ? parts[0].column : -1;
  return (block) => {
    const { memory, rows } = block;
    // If the reader holds an ISO time, these are its parts. Other times of the same hour need not be parsed.
    let known: { readonly hour: string; readonly zone: string; readonly seconds: number } | null = null;
    for (let row = 0; row < rows; row++) {
      const date = dateColumn < 0 ? '' : block.cell(row, dateColumn);
      const isSameHour: boolean = date.slice(0, MINUTES_AT) === known?.hour && date.slice(ZONE_AT) === known.zone;
      const shift = known && isSameHour ? secondsInHour(date) - known.seconds : Number.NaN;
      if (Number.isNaN(shift)) {
        for (const { column } of parts) cells[column] = block.cell(row, column);
        if (reader.read(cells) !== 'time') return false;
        known = ISO_TIME.test(date) ? { hour: date.slice(0, MINUTES_AT), zone: date.slice(ZONE_AT), seconds: secondsInHour(date) } : null;
      }
      memory.times[3 * row] = reader.seconds + (shift || 0);
      memory.times[3 * row + 1] = reader.nanos;
      memory.times[3 * row + 2] = reader.offset ?? Number.NaN;
    }
    // The user is told about spans and ambiguous zones, and only the reading of rows notes them.
    return !reader.hasSpans && reader.ambiguousZones.size === 0;
  };
}

/** Reads the minutes and seconds of an ISO time. Returns NaN if they are invalid. */
function secondsInHour(time: string): number {
  return time[SECONDS_AT - 1] === ':' ? 60 * belowSixty(time, MINUTES_AT) + belowSixty(time, SECONDS_AT) : Number.NaN;
}

/** Reads two digits from 00 to 59. Returns NaN for anything else. */
function belowSixty(text: string, at: number): number {
  const tens = text.charCodeAt(at) - ZERO;
  const ones = text.charCodeAt(at + 1) - ZERO;
  return tens >= 0 && tens <= 5 && ones >= 0 && ones <= 9 ? 10 * tens + ones : Number.NaN;
}

/** Returns the number of cells, or 0 if a line has another width, a control character, or quotes that do not just enclose a cell. */
function scanCells(memory: BlockMemory, begin: number, end: number, delimiter: number, marks: Int32Array): number {
  const { bytes, starts, digits, decimals } = memory;
  let index = 0;
  starts[0] = begin + 1;
  for (let at = begin, column = 0; at < end;) {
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
