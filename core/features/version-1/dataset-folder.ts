/**
 * Writes and reads the encrypted folder of a legacy (version 1) dataset. It holds the original file, `dataset.json`, and one file for each
 * *committed* column, whose cells are hashed into the dataset's root (canonical-column.ts). The folder is written under a temporary name,
 * flushed and renamed. A folder with its final name is therefore complete.
 */

import { createHash, type Hash } from 'node:crypto';
import { mkdir, readFile, rm, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { z } from 'zod';
import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { renameDurably, unlessMissing } from '../../platform/system/atomic-file.ts';
import { KeyedFile, type KeyedPath } from '../../platform/system/keyed-file.ts';
import { fileIn, type KeyedFolder, openDescription, writeDescription } from '../../platform/tables/keyed-folder.ts';
import { type ColumnReader, columnLength, storedBytes } from './canonical-column.ts';
import { type DatasetDescription, descriptionMembers, hexOf } from './description.ts';
import { committedColumns } from './schema.ts';

const FOLDER_VERSION = 1;
const DOCUMENT_NAME = 'dataset.json';
const SOURCE_NAME = 'original';
const PARTIAL_SUFFIX = '.partial';

const storedText = z
  .string()
  .regex(/^(?:0|[1-9]\d{0,19})$/)
  .nullable();

const documentShape = z.strictObject({
  version: z.literal(FOLDER_VERSION),
  ...descriptionMembers,
  columnHashes: z.array(hexOf(32)),
  statistics: z.array(z.strictObject({ missing: z.int().min(0), minimum: storedText, maximum: storedText })),
  rounding: z.array(z.strictObject({ rounded: z.int().min(0), largestError: z.string() })).nullable(),
  received: z.strictObject({ seed: hexOf(32), keywords: z.array(z.string()) }).nullable(),
});

/** The content of `dataset.json`: a dataset's description, with hashes and statistics. */
export interface DatasetDocument extends DatasetDescription {
  /** For each committed column, the SHA-256 of the column's file. */
  readonly columnHashes: readonly Hex[];
  /** One entry per committed column. Minimum and maximum are encoded as in cell.ts, and written as decimal strings. */
  readonly statistics: readonly { readonly missing: number; readonly minimum: string | null; readonly maximum: string | null }[];
  /** One entry per committed column. Null for a received dataset. */
  readonly rounding: readonly { readonly rounded: number; readonly largestError: string }[] | null;
  /** The inputs for recomputing the root of a received dataset. Null for an imported dataset. */
  readonly received: { readonly seed: Hex; readonly keywords: readonly string[] } | null;
}

/** A dataset folder being written. */
export class DatasetFolderWriter {
  readonly #folder: string;
  readonly #partial: KeyedFolder;
  readonly #source: HashedFile;
  readonly #columns: readonly HashedFile[];

  private constructor(folder: string, partial: KeyedFolder, source: HashedFile, columns: readonly HashedFile[]) {
    this.#folder = folder;
    this.#partial = partial;
    this.#source = source;
    this.#columns = columns;
  }

  /**
   * Creates the temporary folder, after removing any files from an earlier attempt.
   * @throws AppError `DATASET_FOLDER_EXISTS`, `DATASET_STORAGE_FAILED`
   */
  static async create(folder: KeyedFolder, columnCount: number): Promise<DatasetFolderWriter> {
    const finalPath = resolve(folder.path);
    const partial = { ...folder, path: finalPath + PARTIAL_SUFFIX };
    return withStorageErrors(finalPath, async () => {
      if (await exists(finalPath)) throw folderExists(finalPath);
      await rm(partial.path, { recursive: true, force: true });
      await mkdir(partial.path, { recursive: true, mode: 0o700 });
      const source = await createHashedFile(fileIn(partial, SOURCE_NAME));
      const columns: HashedFile[] = [];
      for (let position = 0; position < columnCount; position++)
        columns.push(await createHashedFile(fileIn(partial, columnName(position))));
      return new DatasetFolderWriter(finalPath, partial, source, columns);
    });
  }

  /** Appends to the original file. */
  async writeSource(bytes: Uint8Array): Promise<void> {
    await withStorageErrors(this.#folder, () => append(this.#source, bytes));
  }

  /** Appends stored values to the file of a committed column. `bytes` must be in the canonical form (canonical-column.ts). */
  async writeColumn(position: number, bytes: Uint8Array): Promise<void> {
    await withStorageErrors(this.#folder, () => append(this.#column(position), bytes));
  }

  /** Reads back a byte range of a column. */
  async readColumn(position: number, offset: number, length: number): Promise<Uint8Array> {
    return withStorageErrors(this.#folder, () => this.#column(position).file.read(offset, length));
  }

  /** The original file. It can be read after {@link finishSource}. */
  get source(): KeyedPath {
    return fileIn(this.#partial, SOURCE_NAME);
  }

  /** Ends the original file, and returns its size and SHA-256. */
  async finishSource(): Promise<{ readonly size: number; readonly sha256: Hex }> {
    const { file, hash } = this.#source;
    await file.finish();
    return { size: file.size, sha256: toHex(hash.digest()) };
  }

  /** Flushes all files and gives the folder its final name. Returns the complete document. */
  async finish(content: Omit<DatasetDocument, 'columnHashes'>): Promise<DatasetDocument> {
    const document = { ...content, columnHashes: this.#columns.map(({ hash }) => toHex(hash.digest())) };
    return withStorageErrors(this.#folder, async () => {
      for (const { file } of this.#columns) await file.finish();
      for (const { file } of [this.#source, ...this.#columns]) await file.close();
      await writeDescription(this.#partial, DOCUMENT_NAME, JSON.stringify({ version: FOLDER_VERSION, ...document }));
      if (await exists(this.#folder)) throw folderExists(this.#folder);
      await renameDurably(this.#partial.path, this.#folder);
      return document;
    });
  }

  /** Deletes the unfinished folder. */
  async abandon(): Promise<void> {
    for (const { file } of [this.#source, ...this.#columns]) await file.close();
    await rm(this.#partial.path, { recursive: true, force: true });
  }

  #column(position: number): HashedFile {
    const column = this.#columns[position];
    assert(column !== undefined, 'the column must exist');
    return column;
  }
}

/** A file that is hashed as it is written. */
interface HashedFile {
  readonly file: KeyedFile;
  readonly hash: Hash;
}

async function createHashedFile({ path, key }: ReturnType<typeof fileIn>): Promise<HashedFile> {
  return { file: await KeyedFile.create(path, key), hash: createHash('sha256') };
}

async function append({ file, hash }: HashedFile, bytes: Uint8Array): Promise<void> {
  file.append(bytes);
  hash.update(bytes);
}

/** Reads a dataset folder that has been written completely. */
export class DatasetFolder implements ColumnReader {
  readonly path: string;
  readonly document: DatasetDocument;
  /** The original file. */
  readonly source: KeyedPath;
  readonly #columns: readonly KeyedFile[];

  private constructor(folder: KeyedFolder, document: DatasetDocument, source: KeyedPath, columns: readonly KeyedFile[]) {
    this.path = resolve(folder.path);
    this.document = document;
    this.source = source;
    this.#columns = columns;
  }

  /**
   * Opens a folder and checks the sizes of its files against `dataset.json`.
   * @throws AppError `DATASET_FOLDER_NEWER`, `DATASET_FOLDER_DAMAGED`, `DATASET_STORAGE_FAILED`
   */
  static async open(folder: KeyedFolder): Promise<DatasetFolder> {
    const path = resolve(folder.path);
    const document = await readDocument({ ...folder, path });
    const columns: KeyedFile[] = [];
    try {
      return await withStorageErrors(path, async () => {
        for (const [position, column] of committedColumns(document.schema).entries()) {
          const file = await KeyedFile.open(fileIn(folder, columnName(position)));
          columns.push(file);
          if (file.size !== columnLength(column.width, document.rows))
            throw damaged(path, say`the column "${column.name}" has the wrong length`);
        }
        const source = fileIn(folder, SOURCE_NAME);
        const original = await KeyedFile.open(source);
        await original.close();
        if (original.size !== document.file.size) throw damaged(path, say`the original file has the wrong length`);
        return new DatasetFolder(folder, document, source, columns);
      });
    } catch (error) {
      for (const file of columns) await file.close();
      throw error;
    }
  }

  async read(position: number, firstRow: number, rows: number): Promise<Uint8Array> {
    const column = committedColumns(this.document.schema)[position];
    const file = this.#columns[position];
    assert(column !== undefined && file !== undefined, 'the column must exist');
    const length = columnLength(column.width, rows);
    const bytes = await withStorageErrors(this.path, () => file.read(firstRow * storedBytes(column.width), length));
    if (bytes.length !== length) throw damaged(this.path, say`the column "${column.name}" ends early`);
    return bytes;
  }

  async close(): Promise<void> {
    for (const file of this.#columns) await file.close();
  }
}

/** Reads a folder's `dataset.json`. Throws like {@link DatasetFolder.open}. */
export async function readDocument(folder: KeyedFolder): Promise<DatasetDocument> {
  const { path } = folder;
  const json = await withStorageErrors(path, async () =>
    openDescription(folder, DOCUMENT_NAME, await readFile(join(path, DOCUMENT_NAME), 'utf8')),
  );
  if (json === undefined) throw damaged(path, say`dataset.json is not JSON`);
  const version = z.looseObject({ version: z.int() }).safeParse(json);
  if (version.success && version.data.version > FOLDER_VERSION) {
    throw new AppError('DATASET_FOLDER_NEWER', {
      what: say`The dataset in ${path} was written by a newer version of Vouchsafe.`,
      consequence: 'It is intact but cannot be read by this version.',
      remedy: 'Update Vouchsafe.',
    });
  }
  const result = documentShape.safeParse(json);
  if (!result.success) throw damaged(path, say`dataset.json is malformed: ${z.prettifyError(result.error)}`, result.error);
  const { statistics, rounding, columnHashes } = result.data;
  const columnCount = committedColumns(result.data.schema).length;
  if (statistics.length !== columnCount || columnHashes.length !== columnCount || (rounding !== null && rounding.length !== columnCount))
    throw damaged(path, say`dataset.json does not describe every column`);
  const { version: _, ...content } = result.data;
  return content;
}

function columnName(position: number): string {
  return `column-${position}`;
}

async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(unlessMissing)) !== undefined;
}

/** Runs a file operation and converts system errors to an AppError with the path. */
async function withStorageErrors<Result>(path: string, operation: () => Promise<Result>): Promise<Result> {
  try {
    return await operation();
  } catch (error) {
    if (isAppError(error, 'STORED_DATA_DAMAGED'))
      throw damaged(path, say`the file "${basename(String(error.data.path))}" was changed`, error);
    if (isAppError(error) || !(error instanceof Error) || !('code' in error)) throw error;
    throw new AppError(
      'DATASET_STORAGE_FAILED',
      {
        what:
          error.code === 'ENOSPC'
            ? say`The disk is full: the dataset in ${path} cannot be written.`
            : say`The dataset in ${path} cannot be read or written (${String(error.code)}).`,
        consequence: 'Your existing datasets are unchanged.',
        remedy:
          error.code === 'ENOSPC'
            ? 'Free some space and try again.'
            : 'Check that the folder exists and that you have permission to use it, then try again.',
      },
      { cause: error },
    );
  }
}

function folderExists(path: string): AppError {
  return new AppError('DATASET_FOLDER_EXISTS', {
    what: say`There is already something at ${path}.`,
    consequence: 'It was left as it is; nothing was written.',
    remedy: 'Choose another folder.',
  });
}

function damaged(path: string, reason: Sentence, cause?: unknown): AppError {
  return new AppError(
    'DATASET_FOLDER_DAMAGED',
    {
      what: say`The dataset in ${path} is damaged: ${reason}.`,
      consequence: 'It can no longer be proved or shared from this folder.',
      remedy: 'Remove the folder. Then import the original file again, or receive the dataset again.',
    },
    { cause },
  );
}
