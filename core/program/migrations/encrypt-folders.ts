/**
 * The two previews stored dataset folders as plaintext, or in AES-256-CTR with the keys in the folder's JSON description.
 * This step encrypts those folders. Each file is replaced atomically, after its encrypted copy was read back.
 * The description comes last, because it holds the old keys, and because it tells the next start that the folder is unfinished.
 * A damaged file is reported and kept as it is, and the other files of its folder are still encrypted.
 */
import { createDecipheriv, createHash } from 'node:crypto';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { tryParseJson } from '../../base/json.ts';
import { clearPartialFiles, replacing, writing } from '../../platform/system/atomic-file.ts';
import { damaged, KeyedFile, type KeyedPath, sha256OfKeyed } from '../../platform/system/keyed-file.ts';
import { descriptionNames, fileIn, type KeyedFolder, writeDescription } from '../../platform/tables/keyed-folder.ts';
import { dataFolders } from './data-folders.ts';
import { readFailure } from './read-failure.ts';
import type { MigrationContext } from './step.ts';

/** The files that reveal something about the readings. Proofs are public, so they are not encrypted. */
const sensitiveFileNames = /^(?:table|original|column-\d+|commitment\.json|misread-units\.json)$/;

const keyShape = hexOfLength(32).optional();
const plainShape = z.object({ version: z.literal([1, 2]), key: keyShape, original: z.object({ key: keyShape }).nullish() });

type PlainFolder = NonNullable<Awaited<ReturnType<typeof readPlainFolder>>>;

export async function migrate({ store, onProgress, warn }: MigrationContext): Promise<void> {
  const reportDamage = (error: unknown): undefined => {
    if (!isAppError(error, 'DATASET_FOLDER_DAMAGED')) throw error;
    warn(error);
  };
  const folders: PlainFolder[] = [];
  for (const name of dataFolders(store.folder)) {
    const folder = { path: join(store.folder, name), key: store.folderKey(name) };
    const plain = await readPlainFolder(folder).catch((error: unknown) => reportDamage(readFailure(folder.path, error)));
    if (plain !== undefined) folders.push(plain);
  }
  const total = folders.reduce((sum, { bytes }) => sum + bytes, 0);
  let done = 0;
  const onBytes = (count: number) => {
    done += count;
    onProgress(done, total);
  };
  for (const plain of folders) {
    const end = done + plain.bytes;
    await writing(plain.folder.path, () => encryptFolder(plain, onBytes, reportDamage));
    onBytes(end - done);
  }
}

/** Returns undefined for a folder that is encrypted. Also for a table whose description is damaged, which is reported when it is used. */
async function readPlainFolder(folder: KeyedFolder) {
  const name = descriptionNames.find((each) => existsSync(join(folder.path, each)));
  if (name === undefined) return undefined;
  const text = await readFile(join(folder.path, name), 'utf8');
  // Version 1 stored no keys, so its files are encrypted even if its description is damaged. The original file can then still be saved.
  const plain = plainShape.safeParse(tryParseJson(text) ?? (name === 'dataset.json' && { version: 1 })).data;
  if (plain === undefined) return undefined;

  const oldKeys: Record<string, Hex | undefined> = { table: plain.key, original: plain.original?.key };
  const files = readdirSync(folder.path).filter((file) => sensitiveFileNames.test(file));
  // The description counts as one byte, so the progress is complete only after it is written.
  const bytes = files.reduce((sum, file) => sum + statSync(join(folder.path, file)).size, 1);
  return { folder, description: { name, text }, files, oldKeys, bytes };
}

async function encryptFolder(
  { folder, description, files, oldKeys }: PlainFolder,
  onBytes: (count: number) => void,
  reportDamage: (error: unknown) => void,
): Promise<void> {
  await clearPartialFiles(folder.path);
  for (const name of files) await encryptFile(fileIn(folder, name), oldKeys[name], onBytes).catch(reportDamage);
  await makeReplaceable(join(folder.path, description.name));
  await writeDescription(folder, description.name, description.text);
}

async function encryptFile({ path, key }: ReturnType<typeof fileIn>, oldKey: Hex | undefined, onBytes: (count: number) => void) {
  if (await isEncrypted({ path, key })) return;
  await makeReplaceable(path);
  await replacing(path, async (partial) => {
    const decipher = oldKey && createDecipheriv('aes-256-ctr', fromHex(oldKey), new Uint8Array(16));
    const hash = createHash('sha256');
    await KeyedFile.write(partial, key, async (file) => {
      for await (const stored of storedPieces(path)) {
        const piece = decipher?.update(stored) ?? stored;
        hash.update(piece);
        file.append(piece);
        onBytes(piece.length);
      }
    });
    if ((await sha256OfKeyed({ path: partial, key })) !== toHex(hash.digest())) throw damaged(partial);
  });
}

async function* storedPieces(path: string): AsyncGenerator<Uint8Array> {
  try {
    yield* KeyedFile.transientPieces({ path, key: null });
  } catch (error) {
    throw readFailure(path, error);
  }
}

async function isEncrypted(file: KeyedPath): Promise<boolean> {
  try {
    await (await KeyedFile.open(file)).close();
    return true;
  } catch (error) {
    if (isAppError(error, 'STORED_DATA_DAMAGED')) return false;
    throw readFailure(file.path, error);
  }
}

/** The first preview and a restore store these files read-only, and Windows refuses to replace such a file. */
async function makeReplaceable(path: string): Promise<void> {
  if (process.platform === 'win32') await chmod(path, 0o600);
}
