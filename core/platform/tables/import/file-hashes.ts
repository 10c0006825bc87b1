/**
 * Hashes the files of an import, so they can be recognised later.
 * It can also hash just the first bytes of a file, which shows whether the file is an earlier one with rows appended.
 */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { unreadable } from '../../../dataset/import/refusals.ts';
import { type FileBytes, type InputFile, originalOf } from './input-file.ts';

export interface HashedFiles {
  readonly file: { readonly name: string; readonly size: number; readonly sha256: Hex };
  readonly files: readonly Hex[];
}

/** `beginnings` has the SHA-256 of the first bytes, for each of the `lengths` that the file reaches. */
async function hashesOf(pieces: AsyncIterable<Uint8Array>, signal: AbortSignal | undefined, lengths: readonly number[] = []) {
  const hash = createHash('sha256');
  const beginnings = new Set<Hex>();
  let size = 0;
  for await (const piece of pieces) {
    signal?.throwIfAborted();
    for (const length of lengths.filter((each) => each > size && each <= size + piece.length)) {
      const rest = piece.subarray(0, length - size);
      beginnings.add(toHex(hash.copy().update(rest).digest()));
    }
    hash.update(piece);
    size += piece.length;
  }
  return { size, sha256: toHex(hash.digest()), beginnings };
}

/** @throws AppError `DATASET_SOURCE_UNREADABLE` */
export function hashesOfFile(path: string, lengths: readonly number[], signal?: AbortSignal): ReturnType<typeof hashesOf> {
  const pieces = createReadStream(path, { highWaterMark: 1 << 20, signal });
  return hashesOf(pieces, signal, lengths).catch((error: unknown) => Promise.reject(unreadable(path, error)));
}

/**
 * Returns the hashes that identify an import. `file` describes the "original": the single input file, or a ZIP archive of several.
 * It is hashed here unless its hash is given. Such an archive differs with each import, so `files` also has the hash of each input.
 */
export async function hashedFiles(inputs: readonly InputFile[], original: HashedFiles['file'] | FileBytes, signal?: AbortSignal) {
  const { size, sha256 } = 'pieces' in original ? await hashesOf(original.pieces(), signal) : original;
  const files = [sha256];
  if (inputs.length > 1) for (const input of inputs) files.push(await hashOfInput(input, signal));
  return { file: { name: original.name, size, sha256 }, files };
}

export async function hashOfInput(input: InputFile, signal?: AbortSignal): Promise<Hex> {
  return (await hashesOf(originalOf([input]).pieces(), signal)).sha256;
}
