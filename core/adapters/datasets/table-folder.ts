/**
 * Stores a table in a folder: the cells, the original file and a description (`table.json`).
 * The folder gets its final name only when all its files are complete.
 */

import { createHash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { fromHex, type Hex, isHex, toHex, utf8 } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { TableFacts, TableRoom } from '../../dataset/import/rows/filled-table.ts';
import { columnShape, encodeManifest, type Manifest } from '../../dataset/table/payload.ts';
import { cancellable } from '../import/scratch-file.ts';
import { flushFolder, writeFileAtomically, writing } from '../system/atomic-file.ts';
import { KeyedFile } from '../system/keyed-file.ts';
import { textFile } from '../system/text-file.ts';
import { appendBlock, TableFile } from './table-file.ts';

const documentName = 'table.json';
const tableName = 'table';
const originalName = 'original';
const scratchName = 'scratch';
const nameBytesMax = 255;

const keyShape = z.custom<Hex>((value) => isHex(value) && value.length === 66);
const documentShape = z.strictObject({
  version: z.literal(2),
  columns: z.array(columnShape),
  rows: z.int().positive(),
  /** The key of the file that holds the cells, if that file is encrypted. The original file has its own key. */
  key: keyShape.exactOptional(),
  original: z
    .strictObject({ name: z.string(), size: z.int().min(0), sha256: z.custom<Hex>(isHex), key: keyShape.exactOptional() })
    .nullable(),
  /** The seed of the commitment, if the table was unpacked from a payload. Null for an imported table. */
  seed: z.custom<Hex>(isHex).nullable(),
});

/** The description of a stored table. */
export type TableDocument = Omit<z.infer<typeof documentShape>, 'version'>;

/** Whether a folder contains a table of format version 2. */
export function holdsTable(folder: string): boolean {
  return existsSync(join(folder, documentName));
}

/** The file from which a table was imported. */
export interface Original {
  readonly name: string;
  pieces(): AsyncIterable<Uint8Array>;
}

/**
 * Writes a table and its original file to a new folder. If an error occurs, this function deletes the folder.
 * Both files are encrypted, and the description holds their keys.
 * The description is written last, so nobody can decrypt the files if a crash interrupts the import.
 */
export async function writeTableFolder(
  folder: string,
  fill: (room: TableRoom) => Promise<TableFacts>,
  original: Original | null,
  signal: AbortSignal | undefined,
): Promise<TableDocument> {
  await rm(folder, { recursive: true, force: true });
  try {
    await writing(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }));
    const { columns, rows, key } = await writeCells(folder, ({ put, scratch }) => fill({ put, scratch: cancellable(scratch, signal) }));
    const document = {
      columns: [...columns],
      rows,
      key,
      original: original && (await writeOriginal(folder, original, signal)),
      seed: null,
    };
    await describeFolder(folder, document);
    return document;
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    throw error;
  }
}

async function writeCells(folder: string, fill: (room: TableRoom) => Promise<TableFacts>): Promise<TableFacts & { readonly key: Hex }> {
  const key = randomBytes(32);
  const file = await writing(folder, () => KeyedFile.create(join(folder, tableName), key));
  const scratch = await writing(folder, () => KeyedFile.create(join(folder, scratchName), randomBytes(32)));
  try {
    const facts = await fill({ put: (block) => appendBlock(file, block), scratch });
    await writing(folder, () => file.flush());
    return { ...facts, key: toHex(key) };
  } finally {
    await file.close();
    await scratch.close();
    await rm(join(folder, scratchName));
  }
}

async function writeOriginal(
  folder: string,
  { name, pieces }: Original,
  signal: AbortSignal | undefined,
): Promise<TableDocument['original']> {
  const key = randomBytes(32);
  const hash = createHash('sha256');
  const file = await writing(folder, () => KeyedFile.create(join(folder, originalName), key));
  try {
    for await (const piece of pieces()) {
      signal?.throwIfAborted();
      hash.update(piece);
      file.append(piece);
    }
    await writing(folder, () => file.flush());
    return { name: cutName(name), size: file.size, sha256: toHex(hash.digest()), key: toHex(key) };
  } finally {
    await file.close();
  }
}

/** Writes the description. Call this function last, because the description marks the folder as complete. */
export async function describeFolder(folder: string, document: TableDocument): Promise<void> {
  const checked = documentShape.parse({ version: 2, ...document });
  await writeFileAtomically(join(folder, documentName), utf8(`${JSON.stringify(checked, null, 2)}\n`));
  await flushFolder(folder);
}

function cutName(given: string): string {
  let name = given.toWellFormed();
  while (utf8(name).length > nameBytesMax) name = name.slice(0, -1).toWellFormed();
  return name;
}

export async function readTableDocument(folder: string): Promise<TableDocument> {
  const { version: _, ...document } = documentShape.parse(
    JSON.parse(await textFile(join(folder, documentName), say`the description of a dataset`)),
  );
  return document;
}

export const tablePaths = {
  cells: (folder: string): string => join(folder, tableName),
  original: (folder: string): string => join(folder, originalName),
} as const;

/** Opens a folder's table, calls `work`, and then closes the table. */
export async function withTable<Result>(
  folder: string,
  work: (table: TableFile, document: TableDocument) => Promise<Result>,
): Promise<Result> {
  const document = await readTableDocument(folder);
  const table = await TableFile.open(tablePaths.cells(folder), document);
  try {
    return await work(table, document);
  } finally {
    await table.close();
  }
}

/**
 * Returns the size of a folder's payload in bytes, and a function `source` that reads the payload. You can call `source` more than once.
 */
export async function payloadOf(folder: string, seed: Hex): Promise<{ readonly bytes: number; source(): AsyncGenerator<Uint8Array> }> {
  const { columns, rows, original, key } = await readTableDocument(folder);
  const manifest: Manifest = { columns, rows, seed, original: original && { name: original.name, size: original.size } };
  const begin = encodeManifest(manifest);
  const parts = [
    { path: tablePaths.cells(folder), key: key ?? null },
    ...(original === null ? [] : [{ path: tablePaths.original(folder), key: original.key ?? null }]),
  ];
  return {
    bytes: begin.length + (await stat(tablePaths.cells(folder))).size + (original?.size ?? 0),
    source: async function* () {
      yield begin;
      for (const part of parts) yield* KeyedFile.pieces(part);
    },
  };
}

/** Returns the SHA-256 of the original file. This hash is part of the commitment. Returns null if there is no original file. */
export function committedOriginal({ original }: TableDocument): Uint8Array | null {
  return original === null ? null : fromHex(original.sha256);
}
