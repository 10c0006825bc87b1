/**
 * Hashes the files of an import, so they can be recognised later.
 * It can also hash just the first bytes of a file, which shows whether the file is an earlier one with rows appended.
 */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { unreadable } from '../../../dataset/import/refusals.ts';
import { type InputFile, originalOf } from './input-file.ts';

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

interface Described {
  readonly name: string;
  readonly size: number;
  readonly sha256: Hex;
}

export interface HashedFiles {
  readonly file: Described;
  readonly files: readonly Hex[];
}

/**
 * Returns the hashes that identify an import. `file` describes the "original": the single input file, or a ZIP archive of several.
 * It is hashed here unless its hash is given. Such an archive differs with each import, so `files` also has the hash of each input.
 */
export async function hashedFiles(
  inputs: readonly InputFile[],
  original: Described | ReturnType<typeof originalOf>,
  signal?: AbortSignal,
): Promise<HashedFiles> {
  const { name, size, sha256 } = 'pieces' in original ? await described(original, signal) : original;
  const files = [sha256];
  if (inputs.length > 1) for (const input of inputs) files.push(await hashOfInput(input, signal));
  return { file: { name, size, sha256 }, files };
}

export async function hashOfInput(input: InputFile, signal?: AbortSignal): Promise<Hex> {
  return (await described(originalOf([input]), signal)).sha256;
}

async function described({ name, pieces }: ReturnType<typeof originalOf>, signal?: AbortSignal): Promise<Described> {
  const hash = createHash('sha256');
  let size = 0;
  for await (const piece of pieces()) {
    signal?.throwIfAborted();
    hash.update(piece);
    size += piece.length;
  }
  return { name, size, sha256: toHex(hash.digest()) };
}
