/**
 * Takes a snapshot of a data file to which another program may still be appending.
 * The snapshot is an encrypted temporary file, and contains only complete lines.
 */

import { createHash } from 'node:crypto';
import { type FileHandle, open } from 'node:fs/promises';
import { noRows, unreadable } from '../../../../dataset/import/refusals.ts';
import type { KeyedFile } from '../../../../platform/system/keyed-file.ts';
import type { FileMark } from './marks.ts';

const PIECE_BYTES = 1 << 20;

/**
 * Copies the file up to its last line break, or entirely if `isWhole`. `mark` has the length and hash of the part that was read last time.
 * In the result, `hasGrown` is true if the file still begins with that part.
 */
export async function copyLines(path: string, isWhole: boolean, mark: FileMark | undefined, target: KeyedFile) {
  const file = await open(path).catch((error: unknown) => {
    throw unreadable(path, error);
  });
  try {
    const { size } = await file.stat();
    const length = isWhole ? size : await endOfLines(file, size);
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
    target.finishTemporary();
    return { length, sha256: hash.digest('hex'), hasGrown };
  } finally {
    await file.close();
  }
}

async function endOfLines(file: FileHandle, size: number): Promise<number> {
  const head = await bytesAt(file, 0, 2);
  const lineBreak = Buffer.from(head[0] === 0xff || head[1] === 0 ? [10, 0] : head[0] === 0xfe || head[0] === 0 ? [0, 10] : [10]);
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
