/**
 * The version 2 payload that a buyer receives (docs/spec/proofs.md, "The payload").
 * The payload contains a manifest, the table in compressed frames, and the original file. A frame is one block of rows of one column.
 * Frames are read and written one at a time.
 */

import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { concatBytes, type Hex, isHex, toHex, utf8 } from '../../base/bytes.ts';
import { Decoder, Encoder } from '../../base/codec.ts';
import { BLOCK_ROWS, COLUMNS_MAX, KINDS, ROWS_MAX } from './constants.ts';
import { type Column, checkColumns, MalformedTable, requireTable } from './table.ts';

export const PAYLOAD_VERSION = 2;
const MAGIC = 'VOUCHSAFEPAYLOAD';
const PREFIX_BYTES = MAGIC.length + 2 + 4;
const MANIFEST_BYTES_MAX = 2 ** 20;
/** Limits the uncompressed size of a text frame. Otherwise a small compressed frame could cause unlimited work for the reader. */
export const TEXT_FRAME_BYTES_MAX = 2 ** 26;
export const FRAMES_BYTES_MAX = 2 ** 33;

export const columnShape = z.strictObject({
  kind: z.literal(KINDS),
  title: z.string(),
  unit: z.string(),
  decimals: z.int(),
  rounded: z.boolean(),
  zone: z.string().max(100).exactOptional(),
});
const manifest = z.strictObject({
  columns: z.array(columnShape).min(1).max(COLUMNS_MAX),
  rows: z.int().min(1).max(ROWS_MAX),
  seed: z.custom<Hex>((value) => isHex(value) && value.length === 66),
  /** The imported file, or null if the owner does not include that file in the dataset. */
  original: z.strictObject({ name: z.string().min(1).max(255), size: z.int().min(0) }).nullable(),
});

/** Describes the table and the original file. The manifest comes before a payload's frames. */
export interface Manifest extends Readonly<Omit<z.infer<typeof manifest>, 'columns'>> {
  readonly columns: readonly Column[];
}

/** Encodes the start of a payload: magic bytes, version and manifest. */
export function encodeManifest(value: Manifest): Uint8Array {
  const { columns, rows, seed, original } = value;
  const members = columns.map(({ kind, title, unit, decimals, rounded, zone }) => ({ kind, title, unit, decimals, rounded, zone }));
  const text = utf8(JSON.stringify({ columns: members, rows, seed, original }));
  requireTable(text.length <= MANIFEST_BYTES_MAX, 'the manifest must not exceed 1 MiB');
  return concatBytes(utf8(MAGIC), new Encoder().uint(PAYLOAD_VERSION, 2).bytes(text).finish());
}

export function manifestHashOf(value: Manifest): Hex {
  return toHex(sha256(encodeManifest(value)));
}

/**
 * Thrown if this program does not support the payload's version.
 * Unlike {@link MalformedTable}, the error does not mean that the owner is at fault.
 */
export class UnknownPayloadVersion extends Error {
  override name = 'UnknownPayloadVersion';
  readonly version: number;

  constructor(version: number) {
    super(`payload version ${version}`);
    this.version = version;
  }
}

/** Reads a payload sequentially. `exactly` throws {@link MalformedTable} if the payload ends early. */
export interface PayloadBytes {
  exactly(length: number): Promise<Uint8Array>;
}

/** @throws MalformedTable, UnknownPayloadVersion */
export async function readManifest(bytes: PayloadBytes): Promise<Manifest> {
  const prefix = new Decoder(await bytes.exactly(PREFIX_BYTES));
  requireTable(new TextDecoder('latin1').decode(prefix.fixed(MAGIC.length)) === MAGIC, 'a payload must begin with the magic bytes');
  const version = prefix.count(2);
  if (version !== PAYLOAD_VERSION) throw new UnknownPayloadVersion(version);
  const length = prefix.count(4);
  requireTable(length <= MANIFEST_BYTES_MAX, 'the manifest must not exceed 1 MiB');
  const read = manifest.safeParse(jsonOf(await bytes.exactly(length)));
  if (!read.success) throw new MalformedTable(`the manifest is malformed: ${read.error.issues[0]?.path.join('.')}`);
  checkColumns(read.data.columns);
  return read.data;
}

function jsonOf(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
  } catch {
    throw new MalformedTable('the manifest must be JSON in UTF-8');
  }
}

export function blockCount(rows: number): number {
  return Math.ceil(rows / BLOCK_ROWS);
}

export function blockRows(rows: number, block: number): number {
  return Math.min(BLOCK_ROWS, rows - block * BLOCK_ROWS);
}
