/**
 * Reads and writes the encrypted files in a dataset's folder. Each file's key is derived from the folder's key and the file's name
 * (docs/spec/formats-files.md). The folder's "description" is its JSON metadata file.
 * Earlier releases did not encrypt folders in this way, and folder-sealing.ts converts their folders.
 * Such a folder stays readable before and during the conversion, so it can be used even if a full disk stops the conversion.
 * Invariant: the description is encrypted last. Once it is encrypted, only authenticated files are read.
 */

import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { fromHex, type Hex, isHex, toHex, utf8 } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import { clearPartialFiles, unlessMissing, writeFileAtomically, writing } from '../system/atomic-file.ts';
import { damaged, KeyedFile, type KeyedPath, openBytes, randomKey, sealBytes, subkey } from '../system/keyed-file.ts';

export interface KeyedFolder {
  readonly path: string;
  readonly key: Hex;
}

/** The names of a folder's description, for tables and for datasets of version 1. */
const descriptionNames = ['table.json', 'dataset.json'] as const;
type DescriptionName = (typeof descriptionNames)[number];

/**
 * The JSON field that holds the encrypted description.
 * Its name is a message to the user, because earlier releases quote the name when they refuse the file.
 */
const SEALED = 'Update Vouchsafe to open this encrypted data';
const SEALED_VERSION = 3;
const sealedShape = z.object({ version: z.literal(SEALED_VERSION), [SEALED]: z.string() });
const keyShape = z.custom<Hex>((value) => isHex(value) && value.length === 66).optional();
/** A description of an earlier release. It holds the keys of the files that are not plaintext. */
const plainShape = z.object({ version: z.literal([1, 2]), key: keyShape, original: z.object({ key: keyShape }).nullish() });

/** Returns a folder whose key exists only in memory. A crash leaves nothing readable in it. */
export function temporaryFolder(path: string): KeyedFolder {
  return { path, key: randomKey() };
}

/** Returns the path and the key for writing a file. */
export function fileIn({ path, key }: KeyedFolder, name: string): { readonly path: string; readonly key: Hex } {
  return { path: join(path, name), key: toHex(subkey(fromHex(key), `file:${name}`)) };
}

/** Returns the path and the key for reading a file. A file of an earlier release may have an old key, or none. */
export async function storedFile(folder: KeyedFolder, name: string): Promise<KeyedPath> {
  const file = fileIn(folder, name);
  const plain = plainDescription(folder.path);
  if (plain === undefined || (await isDecryptable(file))) return file;
  const key = name === 'table' ? plain.key : name === 'original' ? plain.original?.key : undefined;
  return key === undefined ? { path: file.path, key: null } : { path: file.path, key, isCounterMode: true };
}

async function isDecryptable(file: KeyedPath): Promise<boolean> {
  try {
    await (await KeyedFile.open(file)).close();
    return true;
  } catch (error) {
    if (isAppError(error, 'STORED_DATA_DAMAGED')) return false;
    throw error;
  }
}

/** Returns the description of a folder that still needs its conversion, and undefined for any other folder. */
export function plainDescription(path: string) {
  const name = descriptionNames.find((each) => existsSync(join(path, each)));
  if (name === undefined) return undefined;
  let text: string;
  try {
    text = readFileSync(join(path, name), 'utf8');
  } catch (error) {
    // Another process may just have archived the folder.
    return unlessMissing(error as NodeJS.ErrnoException);
  }
  const plain = text.includes(`\n  "${SEALED}"`) ? undefined : plainShape.safeParse(tryParseJson(text)).data;
  return plain && { ...plain, name, text };
}

/**
 * Concurrent writers of one file would delete each other's partial files. Another process needs no lock, because it deletes a partial
 * file only once for each of its own writes, and `writeFileAtomically` then begins again.
 */
const writeMutex = createKeyedQueue<string>();

/**
 * Writes a file in a dataset's folder atomically, and removes what an interrupted write of that file has left.
 * The clean-up at the start cannot do that, because searching each of a home's datasets would take too long.
 */
export function writeInDataset(path: string, bytes: Uint8Array): Promise<void> {
  return writeMutex(path, async () => {
    await writing(path, () => clearPartialFiles(dirname(path), basename(path)));
    await writeFileAtomically(path, bytes);
  });
}

/** Writes a folder's description. The file is JSON with a version, so an earlier release refuses it and changes nothing. */
export async function writeDescription(folder: KeyedFolder, name: DescriptionName, text: string): Promise<void> {
  const { path, key } = fileIn(folder, name);
  const sealed = Buffer.from(sealBytes(key, utf8(text))).toString('base64');
  await writeInDataset(path, utf8(`${JSON.stringify({ version: SEALED_VERSION, [SEALED]: sealed }, null, 2)}\n`));
}

/** Parses the text of a description's file. Returns undefined if it is not JSON. @throws AppError `STORED_DATA_DAMAGED` */
export function openDescription(folder: KeyedFolder, name: DescriptionName, text: string): unknown {
  const json = tryParseJson(text);
  const sealed = sealedShape.safeParse(json).data?.[SEALED];
  if (sealed === undefined) return json;
  const { path, key } = fileIn(folder, name);
  const plain = openBytes(key, Buffer.from(sealed, 'base64'));
  if (plain === undefined) throw damaged(path);
  return tryParseJson(Buffer.from(plain).toString());
}

/** Stores a note: a small cached result that can be computed again, such as the hash of the table. Backups omit notes. */
export function writeNote(folder: KeyedFolder, name: string, text: string): Promise<void> {
  const { path, key } = fileIn(folder, name);
  return writeInDataset(path, sealBytes(key, utf8(text)));
}

/** Returns undefined if the note is missing or damaged. Reads synchronously, which is several times cheaper for a small file. */
export function readNote(folder: KeyedFolder, name: string): string | undefined {
  if (!existsSync(join(folder.path, name))) return undefined;
  const { path, key } = fileIn(folder, name);
  const stored = readFileSync(path);
  const plain = openBytes(key, stored) ?? (plainDescription(folder.path) && stored);
  return plain && Buffer.from(plain).toString();
}
