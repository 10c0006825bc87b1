/**
 * Reads and writes the encrypted files in a dataset's folder. Each file's key is derived from the folder's key and the file's name
 * (docs/spec/formats-files.md). The folder's "description" is its JSON metadata file.
 */

import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { fromHex, type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import { clearPartialFiles, writeFileAtomically, writing } from '../system/atomic-file.ts';
import { damaged, openBytes, randomKey, sealBytes, subkey } from '../system/keyed-file.ts';

export interface KeyedFolder {
  readonly path: string;
  readonly key: Hex;
}

/** The names of a folder's description, for tables and for datasets of version 1. */
export const descriptionNames = ['table.json', 'dataset.json'] as const;
type DescriptionName = (typeof descriptionNames)[number];

/** The JSON field that holds the encrypted description. Its name is part of the stored format. */
const SEALED = 'Update Vouchsafe to open this encrypted data';
const SEALED_VERSION = 3;
const sealedShape = z.object({ version: z.literal(SEALED_VERSION), [SEALED]: z.string() });

/** Returns a folder whose key exists only in memory. A crash leaves nothing readable in it. */
export function temporaryFolder(path: string): KeyedFolder {
  return { path, key: randomKey() };
}

export function fileIn({ path, key }: KeyedFolder, name: string): { readonly path: string; readonly key: Hex } {
  return { path: join(path, name), key: toHex(subkey(fromHex(key), `file:${name}`)) };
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

export async function writeDescription(folder: KeyedFolder, name: DescriptionName, text: string): Promise<void> {
  const { path, key } = fileIn(folder, name);
  const sealed = Buffer.from(sealBytes(key, utf8(text))).toString('base64');
  await writeInDataset(path, utf8(`${JSON.stringify({ version: SEALED_VERSION, [SEALED]: sealed }, null, 2)}\n`));
}

/** Parses the text of a description's file. Returns undefined if it has another form. @throws AppError `STORED_DATA_DAMAGED` */
export function openDescription(folder: KeyedFolder, name: DescriptionName, text: string): unknown {
  const sealed = sealedShape.safeParse(tryParseJson(text)).data?.[SEALED];
  if (sealed === undefined) return undefined;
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
  const plain = openBytes(key, readFileSync(path));
  return plain && Buffer.from(plain).toString();
}
