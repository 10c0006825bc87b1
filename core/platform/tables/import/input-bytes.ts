/**
 * Reads the bytes of a file that is being imported, either as a stream or by position. The file may be on the disk or inside an archive.
 */

import { IN_MEMORY_BYTES_MAX } from '../../../dataset/import/limits.ts';
import { tooMuchPacked } from '../../../dataset/import/refusals.ts';
import { KeyedFile, type KeyedPath } from '../../system/keyed-file.ts';

export interface InputLocation extends KeyedPath {
  /** Set for a file in an archive. Each call streams it from its start. */
  readonly unpack?: () => AsyncIterable<Uint8Array>;
  /** The bytes of a small file at `path`, if they were read already. */
  readonly content?: Uint8Array;
}

export type RandomBytes = Pick<KeyedFile, 'size' | 'read'>;
export type InputBytes = RandomBytes & AsyncDisposable;

const HEAD_BYTES = 512;
const CONTENT_BYTES_MAX = 16 * 1024;

export function piecesOf(input: InputLocation, size?: number): AsyncIterable<Uint8Array> {
  return input.unpack?.() ?? storedPieces(input, size);
}

/** Yields the bytes at `path`, without unpacking them. */
export async function* storedPieces(input: InputLocation, size?: number): AsyncGenerator<Uint8Array> {
  if (input.content === undefined) yield* KeyedFile.pieces(input, size);
  else if (input.content.length > 0) yield input.content;
}

/** Reads a small file into `content` once, because opening it again and again would cost more than all other work on it. */
export async function withContent<Input extends InputLocation>(input: Input): Promise<Input> {
  await using file = await KeyedFile.open(input);
  return file.size > CONTENT_BYTES_MAX ? input : { ...input, content: await file.read(0, file.size) };
}

/** Returns the first bytes as Latin-1. */
export async function headOf(input: InputLocation): Promise<string> {
  for await (const piece of piecesOf(input, HEAD_BYTES)) return Buffer.from(piece.subarray(0, HEAD_BYTES)).toString('latin1');
  return '';
}

/** Gives random access to a file on the disk. Each read opens the file, so the result can be kept and needs no closing. */
export async function reopenedBytes(location: KeyedPath): Promise<RandomBytes> {
  await using opened = await KeyedFile.open(location);
  const read: RandomBytes['read'] = async (position, length) => {
    const file = await KeyedFile.open(location);
    return file.read(position, length).finally(() => file.close());
  };
  return { size: opened.size, read };
}

/** Opens an input for random access. @throws AppError `DATASET_TOO_LARGE` */
export async function openBytes(input: InputLocation): Promise<InputBytes> {
  if (input.unpack === undefined) return KeyedFile.open(input);
  const pieces: Uint8Array[] = [];
  let size = 0;
  for await (const piece of input.unpack()) {
    size += piece.length;
    if (size > IN_MEMORY_BYTES_MAX) throw tooMuchPacked();
    pieces.push(piece);
  }
  const bytes = Buffer.concat(pieces);
  const read: RandomBytes['read'] = async (position, length) => new Uint8Array(bytes.subarray(position, position + length));
  return { size, read, [Symbol.asyncDispose]: async () => {} };
}
