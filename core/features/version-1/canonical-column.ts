/**
 * Reads and writes a column in the canonical binary form of legacy (version 1) datasets (docs/spec/version-1.md, "Data and commitment").
 * Each cell is a little-endian unsigned integer (its *stored value*) of 16, 32 or 64 bits, depending on the column's width.
 * To hash a dataset for its proofs, consecutive values are combined into one field element, called a *pack*.
 * A pack holds 14 values of 16 bits, 7 values of 32 bits, or 3 values of 64 bits.
 */

import { assert } from '../../base/assert.ts';
import { PACK_BITS, SEGMENT_ROWS } from './constants.ts';
import type { ColumnWidth } from './schema.ts';

/** Reads a dataset's columns in their canonical form. */
export interface ColumnReader {
  /** Reads `rows` rows of the column at `position`, starting at `firstRow`. Throws if it cannot read all of these rows. */
  read(position: number, firstRow: number, rows: number): Promise<Uint8Array>;
}

/** Returns the size of one stored value in bytes. */
export function storedBytes(width: ColumnWidth): number {
  return width / 8;
}

/** Returns the size of a whole column in bytes. */
export function columnLength(width: ColumnWidth, rows: number): number {
  return rows * storedBytes(width);
}

/** Writes the stored value of row `index` into a column's bytes. */
export function writeStored(view: DataView, width: ColumnWidth, index: number, stored: bigint): void {
  if (width === 16) view.setUint16(2 * index, Number(stored), true);
  else if (width === 32) view.setUint32(4 * index, Number(stored), true);
  else view.setBigUint64(8 * index, stored, true);
}

/** Reads the stored value of row `index` from a column's bytes. */
export function readStored(view: DataView, width: ColumnWidth, index: number): bigint {
  if (width === 16) return BigInt(view.getUint16(2 * index, true));
  if (width === 32) return BigInt(view.getUint32(4 * index, true));
  return view.getBigUint64(8 * index, true);
}

/** Decodes all stored values in a column's bytes. */
export function storedValues(width: ColumnWidth, bytes: Uint8Array): bigint[] {
  const view = dataViewOf(bytes);
  return Array.from({ length: bytes.length / storedBytes(width) }, (_, index) => readStored(view, width, index));
}

/** Returns the number of values per pack: 14, 7 or 3. */
export function valuesPerPack(width: ColumnWidth): number {
  return Math.floor(PACK_BITS / width);
}

/**
 * Returns the packs of one segment, which is a run of SEGMENT_ROWS consecutive rows. A shorter segment is padded with zeros.
 * @param bytes one segment of the column, with at most SEGMENT_ROWS rows
 */
export function segmentPacks(width: ColumnWidth, bytes: Uint8Array): bigint[] {
  const padded = new Uint8Array(columnLength(width, SEGMENT_ROWS));
  assert(bytes.length <= padded.length && bytes.length % storedBytes(width) === 0, 'a segment must hold whole rows, at most SEGMENT_ROWS');
  padded.set(bytes);
  const view = dataViewOf(padded);
  const packBytes = valuesPerPack(width) * storedBytes(width);
  const packs: bigint[] = [];
  for (let offset = 0; offset < padded.length; offset += packBytes) {
    let pack = packBytes % 8 === 4 ? BigInt(view.getUint32(offset + packBytes - 4, true)) : 0n;
    for (let word = offset + packBytes - (packBytes % 8) - 8; word >= offset; word -= 8)
      pack = (pack << 64n) | view.getBigUint64(word, true);
    packs.push(pack);
  }
  return packs;
}

export function dataViewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
