/**
 * Stores a table in an encrypted folder (keyed-folder.ts): the cells, the original file and a description (`table.json`). The folder gets
 * its final name only when all its files are complete. A table is either imported by its owner, or unpacked from a *payload*, the content
 * that is encrypted for buyers. Its *commitment* is the salted hash to which proofs refer.
 */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { type Hex, isHex, toHex, utf8 } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { TableDestination, TableFacts } from '../../dataset/import/rows/filled-table.ts';
import type { CommitWatch } from '../../dataset/table/commitment.ts';
import { BLOCK_ROWS } from '../../dataset/table/constants.ts';
import { extendEnds } from '../../dataset/table/converted.ts';
import { type Cells, isZoneUnknown } from '../../dataset/table/exported.ts';
import type { ColumnEnds } from '../../dataset/table/merge.ts';
import { columnShape, encodeManifest, type Manifest } from '../../dataset/table/payload.ts';
import { checkedSealSchema } from '../rules/market/sealed-payload.ts';
import type { TransferOptions } from '../rules/messages/service-ports.ts';
import { writing } from '../system/atomic-file.ts';
import { damaged, KeyedFile, type KeyedPath, randomKey } from '../system/keyed-file.ts';
import { storedText } from '../system/text-file.ts';
import { writeFrames } from './frame-writer.ts';
import { cancellable } from './import/scratch-file.ts';
import { fileIn, type KeyedFolder, openDescription, readNote, writeDescription, writeNote } from './keyed-folder.ts';
import { archivedFile, isArchived } from './received-files.ts';
import { segmentedFile, segmentShape } from './segments.ts';
import { TableFile, type TableShape } from './table-file.ts';

const documentName = 'table.json';
/** The note with the table's commitment. */
export const commitmentName = 'commitment.json';
const tableName = 'table';
const originalName = 'original';
/** The note with the positions of a large table's frames. Without it, opening the table reads the whole file. */
const offsetsName = 'frame-offsets';
/** The note with the {@link ColumnEnds} of a large table. Without it, adding readings decodes all numbers. */
const endsName = 'column-ends';
const scratchName = 'scratch';
const nameBytesMax = 255;

/** The schema of `table.json`. A migrated description can have further fields, and parsing drops them. */
const documentShape = z.object({
  version: z.literal(2),
  columns: z.array(columnShape),
  rows: z.int().positive(),
  original: z.object({ name: z.string(), size: z.int().min(0), sha256: z.custom<Hex>(isHex) }).nullable(),
  /** The first blocks of the cells, if they are shared with an earlier version (segments.ts). */
  segments: z.array(segmentShape).exactOptional(),
  /** Set if the original is an archive that is not stored, but made of an earlier original and added files (original-files.ts). */
  joined: z
    .object({
      first: z.object({ name: z.string(), key: z.custom<Hex>(isHex) }),
      files: z.array(z.object({ name: z.string(), size: z.int().min(0) })),
      segments: z.array(segmentShape),
    })
    .exactOptional(),
  /** Set if the original is only kept in the home. The commitment and the payload then hold only the table. */
  isOriginalPrivate: z.literal(true).exactOptional(),
  /** The seed of the commitment, if the table was unpacked from a payload. Null for an imported table. */
  seed: z.custom<Hex>(isHex).nullable(),
  /** Set if the payload was sealed, which means that its owner signed it and encrypted it for chosen partners only. */
  seal: checkedSealSchema.exactOptional(),
  /** Set by the versions 0.4.0 to 0.7.0. Only the migration reads it, to find older tables. */
  areGapsChecked: z.literal(true).exactOptional(),
  /** Set if the zone is unknown, and no row has changed its place. Otherwise the two passes of a repeated hour may be mixed. */
  isInFileOrder: z.literal(true).exactOptional(),
  /** Set if a migration made the table from data of another format. A root on the chain may belong to that format. */
  isConverted: z.literal(true).exactOptional(),
});

export type TableDocument = Omit<z.infer<typeof documentShape>, 'version'>;

/** Whether a folder contains a table of format version 2. */
export function holdsTable(folder: string): boolean {
  return existsSync(join(folder, documentName)) || isArchived(folder);
}

/** Whether a folder has data that the home's migration could not turn into a table. */
export function isUnconverted(folder: string): boolean {
  return existsSync(join(folder, 'dataset.json'));
}

export function notConverted(name: string): AppError {
  return new AppError('DATASET_NOT_CONVERTED', {
    what: say`"${name}" has no table, because its files are missing or could not be converted.`,
    consequence: 'You cannot view, export or offer this data.',
    remedy: 'Save its original file with `vouchsafe dataset save` or `vouchsafe purchase save`, and import that file.',
  });
}

export async function hasUnknownZone(folder: KeyedFolder): Promise<boolean> {
  return holdsTable(folder.path) && isZoneUnknown((await readTableDocument(folder)).columns);
}

export function zoneUnknown(data: { readonly datasetId?: Hex } = {}): AppError {
  const sentences = {
    what: 'The time zone of this dataset is unknown, because its file names none.',
    consequence: 'Nothing was sent, because others would get wrong times.',
    remedy: 'Give the dataset its time zone. In a command, add --zone, such as --zone Europe/Berlin or --zone UTC.',
  };
  return new AppError('DATASET_ZONE_UNKNOWN', sentences, { data });
}

/** The file from which a table was imported. */
export interface Original {
  readonly name: string;
  /** Whether the commitment and the payload hold the file. By default, it is only kept in the home. */
  readonly isSent?: boolean;
  /** A piece may be overwritten when the next one is requested. */
  pieces(): AsyncIterable<Uint8Array>;
}

type Filled = TableFacts & {
  readonly isInFileOrder?: boolean | undefined;
  /** Describes what the folder has taken over from an earlier version. */
  readonly shared?: Pick<TableDocument, 'segments' | 'original' | 'joined'>;
};

/**
 * Writes a table and its original file to a new folder. If an error occurs, this function deletes the folder.
 * `fill` may begin the file `cells` with an earlier table's blocks, and must then give their ends to `ends`.
 */
export async function writeTableFolder(
  folder: KeyedFolder,
  fill: (destination: TableDestination, cells: KeyedFile, ends: ColumnEnds) => Promise<Filled>,
  original: Original | null,
  signal: AbortSignal | undefined,
): Promise<TableDocument> {
  const { path } = folder;
  const ends: ColumnEnds = [];
  await rm(path, { recursive: true, force: true });
  try {
    await writing(path, () => mkdir(path, { recursive: true, mode: 0o700 }));
    const { columns, rows, isInFileOrder, shared } = await writeCells(folder, async (file) => {
      const scratch = await KeyedFile.create(join(path, scratchName), randomKey());
      try {
        return await writeFrames(file, (putFrames) => {
          const put = (block: readonly Cells[]) => {
            for (const [at, cells] of block.entries()) ends[at] = cells instanceof BigInt64Array ? extendEnds(ends[at] ?? [], cells) : [];
            putFrames(block);
          };
          return fill({ put, scratch: cancellable(scratch, signal) }, file, ends);
        });
      } finally {
        await scratch.close();
        await rm(join(path, scratchName));
      }
    });
    const kept = original && { name: truncateFileName(original.name), ...(await writeOriginal(folder, original.pieces(), signal)) };
    const document: TableDocument = { columns: [...columns], rows, original: kept, seed: null, ...shared };
    if (document.original !== null && !original?.isSent) document.isOriginalPrivate = true;
    if (isInFileOrder && isZoneUnknown(columns)) document.isInFileOrder = true;
    if (rows > BLOCK_ROWS) {
      await using table = await openCells(folder, document, signal);
      await writeNote(folder, offsetsName, table.offsets.join());
      await writeNote(folder, endsName, JSON.stringify(ends.map((each) => each.map(String))));
    }
    await writeTableDocument(folder, document);
    return document;
  } catch (error) {
    await rm(path, { recursive: true, force: true });
    throw error;
  }
}

export function readColumnEnds(folder: KeyedFolder): ColumnEnds | undefined {
  const ends: string[][] | null = JSON.parse(readNote(folder, endsName) ?? 'null');
  return ends?.map((each) => each.map(BigInt));
}

export function writeCells<Result>(folder: KeyedFolder, fill: (file: KeyedFile) => Promise<Result>): Promise<Result> {
  const { path, key } = fileIn(folder, tableName);
  return KeyedFile.write(path, key, fill);
}

export function writeOriginal(
  folder: KeyedFolder,
  pieces: AsyncIterable<Uint8Array>,
  signal?: AbortSignal,
): Promise<{ readonly size: number; readonly sha256: Hex }> {
  const { path, key } = fileIn(folder, originalName);
  return KeyedFile.write(path, key, async (file) => {
    const hash = createHash('sha256');
    for await (const piece of pieces) {
      signal?.throwIfAborted();
      hash.update(piece);
      file.append(piece);
    }
    return { size: file.size, sha256: toHex(hash.digest()) };
  });
}

/** Writes the description. Call this function last, because the description marks the folder as complete. */
export function writeTableDocument(folder: KeyedFolder, document: TableDocument): Promise<void> {
  return writeDescription(folder, documentName, JSON.stringify(documentShape.parse({ version: 2, ...document })));
}

/** Decides whether the commitment and the payload hold the original file. The dataset's root changes, so its record must be made to fit. */
export async function setOriginalSent(folder: KeyedFolder, isSent: boolean): Promise<void> {
  const { isOriginalPrivate: _, ...document } = await readTableDocument(folder);
  await writing(folder.path, async () => {
    await rm(join(folder.path, commitmentName), { force: true });
    // A restore stores the description read-only, and Windows refuses to replace such a file.
    await chmod(join(folder.path, documentName), 0o600);
  });
  await writeTableDocument(folder, isSent ? document : { ...document, isOriginalPrivate: true });
}

export function truncateFileName(given: string): string {
  let name = given.toWellFormed();
  while (utf8(name).length > nameBytesMax) name = name.slice(0, -1).toWellFormed();
  return name;
}

/** @throws AppError `FILE_NOT_READABLE`, `STORED_DATA_DAMAGED` */
export async function readTableDocument(folder: KeyedFolder): Promise<TableDocument> {
  const path = join(folder.path, documentName);
  const text = await storedText(path, say`the description of a dataset`).catch((error: unknown) => {
    const archived = archivedFile(folder.path, documentName);
    if (archived === undefined) throw isUnconverted(folder.path) ? notConverted(folder.path) : error;
    return Buffer.from(archived).toString();
  });
  const read = documentShape.safeParse(openDescription(folder, documentName, text));
  if (!read.success) throw damaged(path);
  const { version: _, ...document } = read.data;
  return document;
}

type Segmented = Pick<TableDocument, 'segments'>;

/** Opens the cells of a folder. Close the table when done. `signal` cancels all reading of the table. */
export async function openCells(folder: KeyedFolder, shape: TableShape & Segmented, signal?: AbortSignal): Promise<TableFile> {
  const offsets = shape.rows > BLOCK_ROWS ? readNote(folder, offsetsName)?.split(',').map(Number) : undefined;
  return TableFile.open(cellsFile(folder, shape), shape, signal, offsets);
}

/** Like {@link openCells}, for a caller that has not read the folder's description. */
export async function openStored(folder: KeyedFolder, signal?: AbortSignal): Promise<TableFile> {
  return openCells(folder, await readTableDocument(folder), signal);
}

/** Returns the file with a table's compressed frames. If the folder has been archived, the file is read from the archive. */
export function cellsFile(folder: KeyedFolder, { segments }: Segmented): KeyedPath {
  return { ...segmentedFile(folder, tableName, segments), fallback: () => archivedFile(folder.path, tableName) };
}

/** Opens a folder's table, calls `work`, and then closes the table. `signal` cancels all reading of the table. */
export async function withTable<Result>(
  folder: KeyedFolder,
  work: (table: TableFile, document: TableDocument) => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  const document = await readTableDocument(folder);
  await using table = await openCells(folder, document, signal);
  return await work(table, document);
}

/**
 * Returns a folder's payload, the content that is encrypted for buyers: its size, its manifest, and a function `source` that reads it.
 * You can call `source` more than once. Every table that is recorded or sent passes through here, so an unknown zone stops here too.
 * @throws AppError `DATASET_ZONE_UNKNOWN`
 */
export async function payloadOf(
  folder: KeyedFolder,
  seed: Hex,
): Promise<{ readonly bytes: number; readonly manifest: Manifest; source(): AsyncGenerator<Uint8Array> }> {
  const document = await readTableDocument(folder);
  const { columns, rows } = document;
  if (isZoneUnknown(columns)) throw zoneUnknown();
  const original = sentOriginal(document);
  const manifest: Manifest = { columns, rows, seed, original: original && { name: original.name, size: original.size } };
  const begin = encodeManifest(manifest);
  const cells = cellsFile(folder, document);
  const parts = original === null ? [cells] : [cells, fileIn(folder, originalName)];
  const file = await KeyedFile.open(cells);
  await file.close();
  return {
    bytes: begin.length + file.size + (original?.size ?? 0),
    manifest,
    source: async function* () {
      yield begin;
      for (const part of parts) yield* KeyedFile.pieces(part);
    },
  };
}

/** Returns the options for a long calculation on a table, which then pauses to let a cancellation arrive. */
export function pausing({ signal, onProgress }: TransferOptions): CommitWatch {
  return { signal, onProgress, pause: () => new Promise((resolve) => setImmediate(resolve)) };
}

/** Returns the original file if the commitment and the payload hold it, and otherwise null. */
export function sentOriginal({
  original,
  isOriginalPrivate,
}: Pick<TableDocument, 'original' | 'isOriginalPrivate'>): TableDocument['original'] {
  return isOriginalPrivate ? null : original;
}
