/**
 * The file format of a journal, which stores the readings from one machine or folder (docs/spec/sources.md). A journal consists of numbered
 * segment files. Each has a header with a random salt, followed by encrypted frames, which are batches of readings. A cursor packs a
 * segment's number and an offset into one number.
 * Invariant: no byte of a segment is written twice. A frame's offset can therefore be its nonce, and a cursor never changes its meaning.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { fromHex, type Hex } from '../../../base/bytes.ts';
import { aeadTagBytes } from '../../../crypto/aead.ts';
import type { Cursor } from '../../../dataset/readings/readings.ts';
import { subkey } from '../../../platform/system/keyed-file.ts';
import { nodeAead } from '../../../platform/system/node-aead.ts';
import { Frame } from './batch.ts';

export interface JournalLocation {
  readonly folder: string;
  readonly key: Hex;
}

export const HEADER_BYTES = 32;
/** No frame starts after this offset, which is less than {@link OFFSETS}. */
export const SEGMENT_BYTES_MAX = 16_000_000;
const OFFSETS = 2 ** 24;
const nothing = new Uint8Array();

export function cursorAt(segment: number, offset: number): Cursor {
  return segment * OFFSETS + Math.min(offset, OFFSETS - 1);
}

export const segmentOf = (cursor: Cursor) => Math.floor(cursor / OFFSETS);
export const offsetOf = (cursor: Cursor) => cursor % OFFSETS;
export const segmentPath = ({ folder }: JournalLocation, segment: number) => join(folder, `${segment}.readings`);
export const summaryName = (segment: number) => `${segment}.summary`;
export const summaryPath = ({ folder }: JournalLocation, segment: number) => join(folder, summaryName(segment));

/** Names the empty file which says that the segments up to this one come from a backup, so readings may be missing after them. */
export const restoredName = (segment: number) => `${segment}.restored`;

/** Returns the numbers of the segments among a folder's files, ascending. */
export const segmentsIn = (names: readonly string[]) => numbersIn(names, /^\d+\.readings$/);
/** Returns the number of the newest segment that comes from a backup, or -1. */
export const lastRestoredIn = (names: readonly string[]) => numbersIn(names, /^\d+\.restored$/).at(-1) ?? -1;

function numbersIn(names: readonly string[], pattern: RegExp): number[] {
  return names.flatMap((name) => (pattern.test(name) ? [Number.parseInt(name, 10)] : [])).sort((left, right) => left - right);
}

export class SegmentCipher {
  readonly header: Uint8Array;
  readonly #key: ReturnType<typeof nodeAead.key>;

  constructor(key: Hex, segment: number, header: Uint8Array = Buffer.concat([Buffer.from('VSJ1'), randomBytes(HEADER_BYTES - 4)])) {
    this.header = header;
    this.#key = nodeAead.key(subkey(fromHex(key), `journal:${segment}`, header));
  }

  /** Encrypts a frame. Returns the ciphertext's length (4 bytes), followed by the ciphertext. */
  seal(offset: number, plain: Uint8Array): Buffer {
    const frame = Buffer.allocUnsafe(4 + plain.length + aeadTagBytes);
    frame.writeUInt32LE(frame.length - 4);
    this.#key.sealInto(frame.subarray(4), nonceOf(offset), nothing, plain);
    return frame;
  }

  /** Yields the frames in `bytes`, which begin at `offset` of the segment. Stops before the first frame that is incomplete or changed. */
  *frames(bytes: Buffer, offset: number): Generator<{ readonly frame: Frame; readonly start: number; readonly end: number }> {
    for (let at = 0; at + 4 <= bytes.length;) {
      const length = bytes.readUInt32LE(at);
      const end = at + 4 + length;
      if (length <= aeadTagBytes || end > bytes.length) return;
      const plain = Buffer.allocUnsafe(length - aeadTagBytes);
      if (!this.#key.openInto(plain, nonceOf(offset + at), nothing, bytes.subarray(at + 4, end))) return;
      yield { frame: new Frame(plain), start: offset + at, end: offset + end };
      at = end;
    }
  }
}

function nonceOf(offset: number): Uint8Array {
  const nonce = Buffer.alloc(12);
  nonce.writeUInt32LE(offset);
  return nonce;
}
