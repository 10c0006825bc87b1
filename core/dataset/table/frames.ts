/**
 * Encodes one block of a table's column into a *frame*, the bytes that are then compressed (docs/spec/proofs.md, "The payload").
 * Each integer is stored as its difference from the previous one. The differences are split into byte planes, which compress well.
 * Plane n is an array with byte n of every row's encoded difference.
 */
import { EMPTY, requireTable } from './table.ts';

const PLANES = 8;
const LENGTH_BYTES = 4;
const UTF8_BYTES_MAX = 3;
const encoder = new TextEncoder();

/** If the magnitude of every value is below this limit, a JavaScript number can represent each encoded difference exactly. */
const PLAIN_END = 2 ** 51;
/** Bigints are ten times slower than JavaScript numbers. So loops over cells read each integer as a high and a low half of 32 bits. */
export const HALF = 2 ** 32;
/** The upper 32 bits of {@link EMPTY}. The lower 32 bits are 0. */
export const EMPTY_HIGH = Number(EMPTY >> 32n);

export function encodeIntegers(cells: BigInt64Array): Uint8Array {
  return encodePlainIntegers(cells) ?? encodeAnyIntegers(cells);
}

/** Encodes the cells with JavaScript numbers, because bigints are ten times slower. Returns null if a cell is too large for that. */
function encodePlainIntegers(cells: BigInt64Array): Uint8Array | null {
  const view = new DataView(cells.buffer, cells.byteOffset, cells.byteLength);
  const { length } = cells;
  const planes = new Uint8Array(PLANES * length);
  let last = 0;
  for (let row = 0; row < length; row++) {
    const high = view.getInt32(8 * row + 4, true);
    const low = view.getUint32(8 * row, true);
    // Compare the two 32-bit halves separately.
    // If the cell were converted to a JavaScript number first, rounding would make nearby integers look like EMPTY.
    if (high === EMPTY_HIGH && low === 0) continue;
    const value = high * HALF + low;
    if (value >= PLAIN_END || value <= -PLAIN_END) return null;
    const step = value - last;
    const code = 2 * Math.abs(step) + Number(step >= 0); // 0, -1, 1, -2, … become 1, 2, 3, 4, …
    last = value;
    // Always write four bytes.
    // A loop that stops after the last non-zero byte is slower, because the processor cannot predict its end for noisy readings.
    planes[row] = code;
    planes[row + length] = code >>> 8;
    planes[row + 2 * length] = code >>> 16;
    planes[row + 3 * length] = code >>> 24;
    if (code < HALF) continue;
    for (let rest = (code / HALF) | 0, plane = row + 4 * length; rest !== 0; rest >>>= 8, plane += length) planes[plane] = rest;
  }
  return planes;
}

function encodeAnyIntegers(cells: BigInt64Array): Uint8Array {
  const planes = new Uint8Array(PLANES * cells.length);
  let last = 0n;
  for (const [row, value] of cells.entries()) {
    let code = 0n;
    if (value !== EMPTY) {
      const step = value - last;
      code = 1n + (step >= 0n ? 2n * step : -2n * step - 1n);
      last = value;
    }
    for (let plane = 0, rest = code; rest > 0n; plane++, rest >>= 8n) planes[plane * cells.length + row] = Number(rest & 0xffn);
  }
  return planes;
}

/** All arithmetic stays within 32 bits, which is fastest. @throws MalformedTable */
export function decodeIntegers(planes: Uint8Array, rows: number): BigInt64Array {
  requireTable(planes.length === PLANES * rows, 'a frame of integers must have 8 bytes per row');
  const halves = new Int32Array(2 * rows);
  const wideRows = countWideRows(planes, rows);
  let high = 0;
  let low = 0;
  for (let row = 0; row < rows; row++) {
    let codeLow = (planes[row] as number) | ((planes[row + rows] as number) << 8);
    let codeHigh = 0;
    if (row < wideRows) {
      codeLow |= pairAt(planes, row + 2 * rows, rows) << 16;
      codeHigh = pairAt(planes, row + 4 * rows, rows) | (pairAt(planes, row + 6 * rows, rows) << 16);
    }
    if ((codeLow | codeHigh) === 0) {
      halves[2 * row + 1] = EMPTY_HIGH;
      continue;
    }
    const zigzagLow = (codeLow - 1) | 0;
    const zigzagHigh = codeLow === 0 ? (codeHigh - 1) | 0 : codeHigh;
    // The step is half of the zigzag number. If that number is odd, all bits of the step are inverted.
    const sign = (zigzagLow << 31) >> 31;
    const stepLow = ((zigzagLow >>> 1) | (zigzagHigh << 31)) ^ sign;
    const stepHigh = (zigzagHigh >>> 1) ^ sign;
    const nextLow = (low + stepLow) | 0;
    const carry = ((low & stepLow) | ((low | stepLow) & ~nextLow)) >>> 31;
    const nextHigh = (high + stepHigh + carry) | 0;
    // A sum has overflowed if its sign differs from the signs of both terms.
    if (((high ^ nextHigh) & (stepHigh ^ nextHigh)) < 0 || (nextLow === 0 && nextHigh === EMPTY_HIGH))
      requireTable(false, 'the magnitude of an integer must be below 2^63');
    low = nextLow;
    high = nextHigh;
    halves[2 * row] = low;
    halves[2 * row + 1] = high;
  }
  return new BigInt64Array(halves.buffer);
}

/** Collects one byte from each of two planes. */
function pairAt(planes: Uint8Array, first: number, rows: number): number {
  return (planes[first] as number) | ((planes[first + rows] as number) << 8);
}

/** Returns a row from which on all codes fit in two bytes. Usually only the first code is wider, because it holds a whole value. */
function countWideRows(planes: Uint8Array, rows: number): number {
  const view = new DataView(planes.buffer, planes.byteOffset, planes.length);
  let wideRows = rows % 4;
  for (let begin = 2 * rows; begin < planes.length; begin += rows) {
    let end = rows;
    while (end > wideRows && view.getInt32(begin + end - 4) === 0) end -= 4;
    wideRows = end;
  }
  return wideRows;
}

/** Concatenates the texts, each prefixed with its length. */
export function encodeTexts(texts: readonly string[]): Uint8Array {
  const bytes = new Uint8Array(texts.reduce((sum, { length }) => sum + LENGTH_BYTES + UTF8_BYTES_MAX * length, 0));
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const text of texts) {
    const begin = at + LENGTH_BYTES;
    const { length } = text;
    let plain = 0;
    for (; plain < length && text.charCodeAt(plain) < 0x80; plain++) bytes[begin + plain] = text.charCodeAt(plain);
    const end = begin + (plain === length ? length : encoder.encodeInto(text, bytes.subarray(begin)).written);
    view.setUint32(at, end - begin);
    at = end;
  }
  return bytes.subarray(0, at);
}

/** @throws MalformedTable */
export function decodeTexts(bytes: Uint8Array, rows: number): string[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  const texts: string[] = [];
  let at = 0;
  for (let row = 0; row < rows; row++) {
    requireTable(at + 4 <= bytes.length, 'a frame of texts must hold every row');
    const end = at + 4 + view.getUint32(at);
    requireTable(end <= bytes.length, 'a frame of texts must hold every row');
    texts.push(decodedText(decoder, bytes.subarray(at + 4, end)));
    at = end;
  }
  requireTable(at === bytes.length, 'a frame must end after its last text');
  return texts;
}

function decodedText(decoder: { decode(bytes: Uint8Array): string }, bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    requireTable(false, 'texts must be valid UTF-8');
  }
}
