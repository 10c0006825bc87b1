/**
 * Reads and writes the container format that snarkjs uses for circuits (r1cs), Powers of Tau (ptau) and proving keys (zkey).
 * A file consists of a four-letter type, the version number 1, and then numbered sections.
 */
import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { assert } from '../../../base/assert.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { CEREMONY_FILE_BYTES_MAX } from '../../rules/network/ceremony.ts';
import { withAtomicOutput } from '../../system/atomic-file.ts';
import { fileUnreadable } from './errors.ts';

const SECTIONS_MAX = 32;
const HEAD_BYTES = 12;

type FileType = 'r1cs' | 'ptau' | 'zkey';

/** Maps each section's number to its bytes. The entries have the same order as in the file. */
export type Sections = ReadonlyMap<number, Uint8Array>;

export interface FileFacts {
  readonly sha256: Hex;
  readonly bytes: number;
}

/** Encodes 32-bit numbers in little-endian order. */
export function encodeUint32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeUInt32LE(value, 4 * index);
  return bytes;
}

/** Returns a view of a section that is known to exist. */
export function sectionOf(sections: Sections, id: number): Buffer {
  const section = sections.get(id);
  assert(section !== undefined, `the file must have section ${id}`);
  return Buffer.from(section.buffer, section.byteOffset, section.length);
}

/**
 * Reads a file's sections. Returns null if the file is too large, is truncated or has another type.
 * Also returns null if the file has extra bytes at its end, or contains a section twice.
 */
export async function readSections(path: string, type: FileType): Promise<Sections | null> {
  const file = await readBounded(path);
  if (file === null || file.length < HEAD_BYTES || file.toString('latin1', 0, 8) !== `${type}\x01\0\0\0`) return null;
  const sections = new Map<number, Uint8Array>();
  let at = HEAD_BYTES;
  while (at + HEAD_BYTES <= file.length && sections.size < SECTIONS_MAX) {
    const id = file.readUInt32LE(at);
    const end = at + HEAD_BYTES + Number(file.readBigUInt64LE(at + 4));
    if (sections.has(id)) return null;
    sections.set(id, file.subarray(at + HEAD_BYTES, end));
    at = end;
  }
  return at === file.length && sections.size === file.readUInt32LE(8) ? sections : null;
}

async function readBounded(path: string): Promise<Buffer | null> {
  try {
    const entry = await stat(path);
    return entry.isFile() && entry.size <= CEREMONY_FILE_BYTES_MAX ? await readFile(path) : null;
  } catch (error) {
    throw fileUnreadable(path, error as NodeJS.ErrnoException);
  }
}

/** Encodes the sections as a file. The file's content is the concatenation of the returned pieces. */
export function piecesOf(type: FileType, sections: Sections): Uint8Array[] {
  return [
    Buffer.from(type),
    encodeUint32s(1, sections.size),
    ...[...sections].flatMap(([id, bytes]) => [encodeUint32s(id, bytes.length, 0), bytes]),
  ];
}

export function fileFactsOf(type: FileType, sections: Sections): FileFacts {
  const pieces = piecesOf(type, sections);
  const hash = createHash('sha256');
  for (const piece of pieces) hash.update(piece);
  return { sha256: toHex(hash.digest()), bytes: pieces.reduce((sum, piece) => sum + piece.length, 0) };
}

/** Writes the file atomically. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function writeSections(path: string, type: FileType, sections: Sections): Promise<void> {
  await withAtomicOutput(path, async (file) => {
    for (const piece of piecesOf(type, sections)) await file.write(piece);
  });
}
