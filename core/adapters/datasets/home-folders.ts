/** Where the files of a home's datasets are, and how they get there or go. */

import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Hex } from '../../base/bytes.ts';
import { clearPartialFiles, ifWritable, renameDurably } from '../system/atomic-file.ts';

export const datasetPaths = {
  own: (home: string, datasetId: Hex): string => join(home, 'datasets', datasetId.slice(2)),
  /** Folder into which a dataset is imported; {@link finishImport} follows once its document is saved. */
  imported: (home: string, datasetId: Hex): string => `${datasetPaths.own(home, datasetId)}.import`,
  received: (home: string, offerId: string): string => join(home, 'received', offerId),
  ciphertext: (home: string, datasetId: Hex): string => join(home, 'ciphertexts', datasetId.slice(2)),
} as const;

/**
 * Settles what a crash left in a home that nobody else uses: an import whose document was saved is finished, any other is removed, and so are parts of
 * files and decrypted payloads. `datasetIds` are those that have a document.
 */
export async function settleFolders(home: string, datasetIds: readonly Hex[]): Promise<void> {
  await ifWritable(async () => {
    for (const folder of ['datasets', 'ciphertexts', 'received']) await mkdir(join(home, folder), { recursive: true, mode: 0o700 });
    for (const datasetId of datasetIds) if (existsSync(datasetPaths.imported(home, datasetId))) await finishImport(home, datasetId);
    // Settled folders have no dot in their name: datasets are named by hexadecimal digits, received ones by decimal ones.
    for (const folder of ['datasets', 'received'])
      for (const name of await readdir(join(home, folder)))
        if (name.includes('.')) await rm(join(home, folder, name), { recursive: true, force: true });
    await clearPartialFiles(join(home, 'ciphertexts'));
  });
}

/** Puts an imported dataset in its place. */
export async function finishImport(home: string, datasetId: Hex): Promise<void> {
  await renameDurably(datasetPaths.imported(home, datasetId), datasetPaths.own(home, datasetId));
}

/** Deletes the files of an own dataset. */
export async function removeDatasetFiles(home: string, datasetId: Hex): Promise<void> {
  await rm(datasetPaths.own(home, datasetId), { recursive: true, force: true });
  await rm(datasetPaths.ciphertext(home, datasetId), { force: true });
}
