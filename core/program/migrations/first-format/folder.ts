/**
 * Turns a dataset folder of version 1 into a table's folder, in place. The original file stays as it is.
 * Invariant: `dataset.json` is removed last, so a folder is either converted, or can be converted again.
 */

import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ByteSource } from '../../../base/byte-source.ts';
import { equalBytes, fromBigEndian, type Hex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { say } from '../../../base/sentence.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { renameDurably, writing } from '../../../platform/system/atomic-file.ts';
import { type DecryptOptions, readDecrypted } from '../../../platform/system/encrypted-file.ts';
import { KeyedFile, sha256OfKeyed } from '../../../platform/system/keyed-file.ts';
import { copyToNewFile, saveOriginal } from '../../../platform/tables/copy-to-new-file.ts';
import { writeFrames } from '../../../platform/tables/frame-writer.ts';
import { fileIn, type KeyedFolder, openDescription } from '../../../platform/tables/keyed-folder.ts';
import { holdsTable, writeCells, writeOriginal, writeTableDocument } from '../../../platform/tables/table-folder.ts';
import { readFailure } from '../read-failure.ts';
import { type Description, descriptionShape, fillFromOriginal, notConvertible } from './table.ts';

const descriptionName = 'dataset.json';
/** The magic text, and the version as two bytes. */
const PAYLOAD_START = utf8('VOUCHSAFEPAYLOAD\x00\x01');
const MANIFEST_LENGTH_BYTES = 4;
const MANIFEST_BYTES_MAX = 1024 * 1024;
const manifestShape = descriptionShape.extend({ seed: hexOfLength(32) });

/** @throws AppError `DATASET_FOLDER_DAMAGED` */
async function readDescription(folder: KeyedFolder): Promise<Description> {
  const text = await readFile(join(folder.path, descriptionName), 'utf8');
  const description = descriptionShape.safeParse(openDescription(folder, descriptionName, text)).data;
  if (description === undefined) throw notConvertible(say`its description cannot be read`);
  return description;
}

/** Converts a folder that has `dataset.json`. After a failure, the folder still has its original file and its old cells. */
export async function convertFolder(folder: KeyedFolder): Promise<void> {
  try {
    if (!holdsTable(folder.path)) await addTable(folder, await readDescription(folder), null);
  } catch (error) {
    throw readFailure(folder.path, error);
  }
  await writing(folder.path, async () => {
    // Besides the old cells, this removes the notes that were computed from them.
    const kept = ['table', 'table.json', 'original', descriptionName];
    for (const name of await readdir(folder.path))
      if (!kept.includes(name)) await rm(join(folder.path, name), { recursive: true, force: true });
    await rm(join(folder.path, descriptionName), { force: true });
  });
}

/** Copies the original file of a folder that could not be converted. Its hash is checked unless the description is what is damaged. */
export async function saveUnconverted(folder: KeyedFolder, path: string, options: TransferOptions) {
  const [description] = await Promise.allSettled([readDescription(folder)]);
  if (description.status === 'rejected')
    return { ...(await copyToNewFile(KeyedFile.pieces(fileIn(folder, 'original')), path, 0, options)), name: 'original.csv' };
  const { file } = description.value;
  return { ...(await saveOriginal(folder, file, path, options)), name: file.name };
}

async function addTable(folder: KeyedFolder, description: Description, seed: Hex | null): Promise<void> {
  const original = fileIn(folder, 'original');
  if ((await sha256OfKeyed(original)) !== description.file.sha256) throw notConvertible(say`its original file has changed`);
  const removeCells = () => writing(folder.path, () => rm(fileIn(folder, 'table').path, { force: true }));
  await removeCells();
  try {
    const { columns, rows } = await writeCells(folder, (file) => writeFrames(file, (put) => fillFromOriginal(original, description, put)));
    await writeTableDocument(folder, { columns: [...columns], rows, original: description.file, seed, isConverted: true });
  } catch (error) {
    if (!holdsTable(folder.path)) await removeCells();
    throw error;
  }
}

/**
 * Makes the owner's lost folder from its encrypted payload. Returns false if the payload is not of version 1.
 * The old root is not recomputed, so the caller must have compared the encrypted file with the hash on the chain.
 */
export async function unpackPayload(encrypted: DecryptOptions, folder: KeyedFolder): Promise<boolean> {
  const partial = { ...folder, path: `${folder.path}.check` };
  try {
    const manifest = await readDecrypted(encrypted, (bytes) => extractOriginal(bytes, partial));
    if (manifest === undefined) return false;
    await addTable(partial, manifest, manifest.seed);
    await renameDurably(partial.path, folder.path);
    return true;
  } finally {
    await rm(partial.path, { recursive: true, force: true });
  }
}

/** Writes a payload's original file into `folder`, and returns the payload's manifest. */
async function extractOriginal(bytes: AsyncIterable<Uint8Array>, folder: KeyedFolder) {
  const source = new ByteSource(bytes, () => notConvertible(say`it ends early`));
  if (!equalBytes(await source.exactly(PAYLOAD_START.length), PAYLOAD_START)) return undefined;
  const length = Number(fromBigEndian(await source.exactly(MANIFEST_LENGTH_BYTES)));
  const text = length > MANIFEST_BYTES_MAX ? '' : Buffer.from(await source.exactly(length)).toString();
  const manifest = manifestShape.safeParse(tryParseJson(text)).data;
  if (manifest === undefined) throw notConvertible(say`its description cannot be read`);

  const rowBytes = manifest.schema.columns.reduce((sum, { width }) => sum + width / 8, 0);
  for await (const _cells of source.pieces(manifest.rows * rowBytes));
  await writing(folder.path, () => mkdir(folder.path, { recursive: true, mode: 0o700 }));
  await writeOriginal(folder, source.pieces(manifest.file.size));
  return manifest;
}
