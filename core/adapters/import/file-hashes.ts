/** Hashes a file and some of its beginnings in one pass. The hash of a beginning shows whether a file is an earlier file that has grown. */
import type { Original } from '../datasets/table-folder.ts';
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type Hex, toHex } from '../../base/bytes.ts';
import { unreadable } from '../../dataset/import/refusals.ts';

export interface FileHashes {
  readonly sha256: Hex;
  /** The SHA-256 of the first bytes, for each of the given lengths that the file reaches. */
  readonly beginnings: ReadonlySet<Hex>;
}

/** @throws AppError `DATASET_SOURCE_UNREADABLE` */
export async function hashesOfFile(path: string, lengths: readonly number[], signal?: AbortSignal): Promise<FileHashes> {
  const hash = createHash('sha256');
  const beginnings = new Set<Hex>();
  let done = 0;
  try {
    for await (const piece of createReadStream(path, { highWaterMark: 1 << 20, signal }) as AsyncIterable<Buffer>) {
      for (const length of lengths.filter((each) => each > done && each <= done + piece.length)) {
        const rest = piece.subarray(0, length - done);
        beginnings.add(toHex(hash.copy().update(rest).digest()));
      }
      hash.update(piece);
      done += piece.length;
    }
  } catch (error) {
    throw unreadable(path, error);
  }
  return { sha256: toHex(hash.digest()), beginnings };
}

/** Describes a file that is not stored, as a stored original is described. */
export async function describeFile({ name, pieces }: Original, signal?: AbortSignal): Promise<{ name: string; size: number; sha256: Hex }> {
  const hash = createHash('sha256');
  let size = 0;
  for await (const piece of pieces()) {
    signal?.throwIfAborted();
    hash.update(piece);
    size += piece.length;
  }
  return { name, size, sha256: toHex(hash.digest()) };
}
