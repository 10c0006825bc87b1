/** Reads the bytes of an input, which is a file on the disk or a file in an archive. */

import { tooMuchPacked } from '../../dataset/import/refusals.ts';
import { KeyedFile, type KeyedPath } from '../system/keyed-file.ts';

export interface InputPlace extends KeyedPath {
  /** Set for a file in an archive. Each call streams it from its start. */
  readonly unpack?: () => AsyncIterable<Uint8Array>;
  /** The result of {@link headOf}, if it is known. */
  readonly head?: string;
}

export type RandomBytes = Pick<KeyedFile, 'size' | 'read'>;
export type InputBytes = RandomBytes & Pick<KeyedFile, 'close'>;

const HEAD_BYTES = 512;
/** Workbooks and Parquet files cannot be read as a stream, so one in an archive is unpacked into memory. */
const IN_MEMORY_BYTES_MAX = 100_000_000;

export function piecesOf(place: InputPlace, size?: number): AsyncIterable<Uint8Array> {
  return place.unpack?.() ?? KeyedFile.pieces(place, size);
}

/** Returns the first bytes as Latin-1. */
export async function headOf(place: InputPlace): Promise<string> {
  if (place.head !== undefined) return place.head;
  for await (const piece of piecesOf(place, HEAD_BYTES)) return Buffer.from(piece.subarray(0, HEAD_BYTES)).toString('latin1');
  return '';
}

/** Gives random access to a file on the disk. Each read opens the file, so the result can be kept and needs no closing. */
export async function reopenedBytes(place: KeyedPath): Promise<RandomBytes> {
  const opened = await KeyedFile.open(place);
  await opened.close();
  const read: RandomBytes['read'] = async (position, length) => {
    const file = await KeyedFile.open(place);
    return file.read(position, length).finally(() => file.close());
  };
  return { size: opened.size, read };
}

/** Opens an input for random access. @throws AppError `DATASET_TOO_LARGE` */
export async function openBytes(place: InputPlace): Promise<InputBytes> {
  if (place.unpack === undefined) return KeyedFile.open(place);
  const pieces: Uint8Array[] = [];
  let size = 0;
  for await (const piece of place.unpack()) {
    size += piece.length;
    if (size > IN_MEMORY_BYTES_MAX) throw tooMuchPacked();
    pieces.push(piece);
  }
  const bytes = Buffer.concat(pieces);
  return { size, read: async (position, length) => new Uint8Array(bytes.subarray(position, position + length)), close: async () => {} };
}
