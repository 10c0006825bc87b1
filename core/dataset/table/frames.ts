/**
 * Encodes one block of a column before compression (docs/spec/proofs.md, "The payload").
 * Each integer is stored as its difference from the previous one. The differences are split into byte planes, which compress well.
 * Plane n is an array with byte n of every row's encoded difference.
 */
import { EMPTY, INTEGER_END, requireTable } from './table.ts';

const PLANES = 8;
const LENGTH_BYTES = 4;
const UTF8_BYTES_MAX = 3;
const encoder = new TextEncoder();

/** If the magnitude of every value is below this limit, a JavaScript number can represent each encoded difference exactly. */
const PLAIN_END = 2 ** 51;
const HALF = 2 ** 32;
/** The upper 32 bits of {@link EMPTY}. The lower 32 bits are 0. */
const EMPTY_HIGH = Number(EMPTY >> 32n);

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
    const code = 1 + (step >= 0 ? 2 * step : -2 * step - 1);
    last = value;
    let plane = row;
    for (let rest = code % HALF; rest > 0; rest = Math.floor(rest / 256), plane += length) planes[plane] = rest;
    plane = row + 4 * length;
    for (let rest = Math.floor(code / HALF); rest > 0; rest = Math.floor(rest / 256), plane += length) planes[plane] = rest;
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

/** @throws MalformedTable */
export function decodeIntegers(planes: Uint8Array, rows: number): BigInt64Array {
  requireTable(planes.length === PLANES * rows, 'a frame of integers must have 8 bytes per row');
  const cells = new BigInt64Array(rows);
  let last = 0n;
  for (let row = 0; row < rows; row++) {
    const code = codeAt(planes, rows, row);
    if (code === 0n) {
      cells[row] = EMPTY;
      continue;
    }
    const zigzag = code - 1n;
    last += (zigzag & 1n) === 0n ? zigzag >> 1n : -(zigzag >> 1n) - 1n;
    requireTable(last > -INTEGER_END && last < INTEGER_END, 'the magnitude of an integer must be below 2^63');
    cells[row] = last;
  }
  return cells;
}

function codeAt(planes: Uint8Array, rows: number, row: number): bigint {
  const byte = (plane: number): number => planes[plane * rows + row] as number;
  const low = byte(0) + 256 * (byte(1) + 256 * (byte(2) + 256 * byte(3)));
  const high = byte(4) + 256 * (byte(5) + 256 * (byte(6) + 256 * byte(7)));
  return high === 0 ? BigInt(low) : (BigInt(high) << 32n) + BigInt(low);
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
    for (let code = text.charCodeAt(0); code < 0x80; code = text.charCodeAt(++plain)) bytes[begin + plain] = code;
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
