/**
 * Takes a snapshot of a data file to which another program may still be appending.
 * The snapshot is an encrypted temporary file, and contains only complete rows.
 */

import { createHash, hash as hashOf } from 'node:crypto';
import { type FileHandle, open } from 'node:fs/promises';
import { noRows, unreadable } from '../../../../dataset/import/refusals.ts';
import { unicodeOf } from '../../../../platform/system/encoding.ts';
import type { KeyedFile } from '../../../../platform/system/keyed-file.ts';
import { isCompleteRow, linesIn } from './last-row.ts';
import type { FileMark } from './marks.ts';

const PIECE_BYTES = 1 << 20;
const LINE_BREAKS = { 'utf-8': [10], 'utf-16le': [10, 0], 'utf-16be': [0, 10] };
/** A last row is compared with the lines in this many bytes before it. */
const RECENT_BYTES = 1 << 16;

/** How much of a file to copy: `all` of it, its `lines` up to the last line break, or its `rows`, which may include a last line without one. */
export type Extent = 'all' | 'lines' | 'rows';

/**
 * Copies the file. `mark` has the length and hash of the part that was read last time.
 * In the result, `hasGrown` is true if the file still begins with that part, and `hasRowChanged` if the mark's `lastRow` is different now.
 */
export async function copyLines(path: string, extent: Extent, mark: FileMark | undefined, target: KeyedFile) {
  await using file = await open(path).catch((error: unknown) => {
    throw unreadable(path, error);
  });
  const { size } = await file.stat();
  const length = extent === 'all' ? size : await endOfLines(file, size);
  const hash = createHash('sha256');
  let hasGrown = false;
  for (let at = 0; at < length;) {
    const stop = mark !== undefined && at < mark.length ? Math.min(mark.length, length) : length;
    const piece = await bytesAt(file, at, Math.min(PIECE_BYTES, stop - at));
    // The file was emptied meanwhile. It is read again at the next poll.
    if (piece.length === 0) throw noRows();
    await target.append(piece);
    hash.update(piece);
    at += piece.length;
    if (at === mark?.length) hasGrown = hash.copy().digest('hex') === mark.sha256;
  }
  const rowAt = async (at: number) => linesIn(await bytesAt(file, at, Math.min(size - at, PIECE_BYTES)))[0] ?? '';
  const hasRowChanged = hasGrown && mark?.lastRow ? digestOf(await rowAt(mark.length)) !== mark.lastRow : false;
  const rest = await bytesAt(file, length, Math.min(size - length, PIECE_BYTES));
  const [row = ''] = linesIn(rest);
  const from = Math.max(0, length - RECENT_BYTES);
  const isStored = hasGrown && length === mark?.length && digestOf(row) === mark.lastRow;
  const isTaken = row !== '' && (isStored || (extent === 'rows' && isCompleteRow(row, linesIn(await bytesAt(file, from, length - from)))));
  if (isTaken) await target.append(rest);
  target.finishTemporary();
  const lastRow = rest.length > 0 && (isTaken || row === '') ? digestOf(row) : undefined;
  return { length, sha256: hash.digest('hex'), lastRow, hasGrown, hasRowChanged };
}

function digestOf(row: string): string {
  return row && hashOf('sha256', row, 'base64');
}

async function endOfLines(file: FileHandle, size: number): Promise<number> {
  const lineBreak = Buffer.from(LINE_BREAKS[unicodeOf(await bytesAt(file, 0, 32))]);
  for (let end = size; end > 0; end -= PIECE_BYTES) {
    const from = Math.max(0, end - PIECE_BYTES);
    const piece = await bytesAt(file, from, Math.min(size, end + 1) - from);
    const found = piece.lastIndexOf(lineBreak);
    const at = found < 0 && lineBreak.length === 1 ? piece.lastIndexOf(13) : found;
    if (at >= 0) return from + at + lineBreak.length;
  }
  return 0;
}

async function bytesAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}
