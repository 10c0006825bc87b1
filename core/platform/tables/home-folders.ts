/**
 * Locates, moves and deletes the dataset folders in a *home*, the folder with one member's keys and data.
 * The member's own datasets are in `datasets`, purchased data is in `received` under the id of its offer, and the encrypted files that are
 * uploaded or downloaded are in `ciphertexts`. Each dataset folder is encrypted with its own key.
 */

import { existsSync, readdirSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join, parse } from 'node:path';
import type { Hex } from '../../base/bytes.ts';
import { clearPartialFiles, ifWritable, renameDurably, writing } from '../system/atomic-file.ts';
import type { KeyedFolder } from './keyed-folder.ts';

export type StoredTableRef = { readonly kind: 'own'; readonly datasetId: string } | { readonly kind: 'received'; readonly offerId: string };

/** Returns the key of a folder, by its name in {@link folderName}. */
export type FolderKeys = (name: string) => Hex;

export const folderName = {
  own: (datasetId: string): string => `datasets/${datasetId.slice(2)}`,
  received: (offerId: string): string => `received/${offerId}`,
  at: (location: StoredTableRef): string =>
    location.kind === 'own' ? folderName.own(location.datasetId) : folderName.received(location.offerId),
} as const;

export const datasetPaths = {
  own: (home: string, datasetId: Hex): string => join(home, folderName.own(datasetId)),
  /**
   * Returns the temporary folder of an import.
   * To complete the import, first save the dataset's document (its metadata in the home), then call {@link finishImport}.
   */
  imported: (home: string, datasetId: Hex): string => `${datasetPaths.own(home, datasetId)}.import`,
  /** Returns the folder in which a replacement of the dataset's table is written. Once it is complete, it is renamed to `next`. */
  draft: (home: string, datasetId: Hex): string => `${datasetPaths.own(home, datasetId)}.draft`,
  next: (home: string, datasetId: Hex): string => `${datasetPaths.own(home, datasetId)}.next`,
  received: (home: string, offerId: string): string => join(home, folderName.received(offerId)),
  ciphertext: (home: string, datasetId: Hex): string => join(home, 'ciphertexts', datasetId.slice(2)),
} as const;

/** The paths of a home's data. The methods that end in `Files` return the folder's encryption key with its path. */
export class HomeFolders {
  protected readonly home: string;
  readonly keyOf: FolderKeys;

  constructor(home: string, keys: FolderKeys) {
    this.home = home;
    this.keyOf = keys;
  }

  ownFolder(datasetId: Hex): string {
    return datasetPaths.own(this.home, datasetId);
  }

  receivedFolder(offerId: string): string {
    return datasetPaths.received(this.home, offerId);
  }

  ciphertextPath(datasetId: Hex): string {
    return datasetPaths.ciphertext(this.home, datasetId);
  }

  filesAt(location: StoredTableRef): KeyedFolder {
    return { path: join(this.home, folderName.at(location)), key: this.keyOf(folderName.at(location)) };
  }

  ownFiles(datasetId: Hex): KeyedFolder {
    return this.filesAt({ kind: 'own', datasetId });
  }

  importedFiles(datasetId: Hex): KeyedFolder {
    return { ...this.ownFiles(datasetId), path: datasetPaths.imported(this.home, datasetId) };
  }

  receivedFiles(offerId: string): KeyedFolder {
    return this.filesAt({ kind: 'received', offerId });
  }

  /**
   * Returns the folder in which the data viewer caches its statistics for a feed, a machine's readings that are sold period by period.
   * `side` says whether this member sells the feed or receives it.
   */
  periodSummaries(side: StoredTableRef['kind'], listingId: string): KeyedFolder {
    const name = `summaries-${side}-${listingId.slice(2)}`;
    return { path: join(this.home, name), key: this.keyOf(name) };
  }

  ownPeriodSummaries(): KeyedFolder[] {
    const names = readdirSync(this.home).filter((name) => name.startsWith('summaries-own-'));
    return names.map((name) => ({ path: join(this.home, name), key: this.keyOf(name) }));
  }
}

/**
 * Cleans up after a crash. No other process may use the home during this call.
 * `datasetIds` lists the datasets whose documents were saved. This function finishes the imports and replacements of these datasets.
 * It deletes all other unfinished imports, partial files and temporary decrypted payloads, but does not look into finished datasets.
 */
export async function cleanUpFolders(home: string, datasetIds: readonly Hex[]): Promise<void> {
  await ifWritable(async () => {
    for (const folder of ['datasets', 'ciphertexts', 'received']) await mkdir(join(home, folder), { recursive: true, mode: 0o700 });
    // Only temporary entries have a dot in their name. A final name is a hexadecimal dataset id or a decimal offer id.
    for (const folder of ['datasets', 'received'])
      for (const name of (await readdir(join(home, folder))).filter((each) => each.includes('.'))) {
        const path = join(home, folder, name);
        const datasetId: Hex = `0x${parse(name).name}`;
        if (path === datasetPaths.imported(home, datasetId) && datasetIds.includes(datasetId)) await finishImport(home, datasetId);
        else if (path === datasetPaths.next(home, datasetId) && datasetIds.includes(datasetId)) await finishReplacing(home, datasetId);
        else await rm(path, { recursive: true, force: true });
      }
    await clearPartialFiles(join(home, 'ciphertexts'));
  });
}

export async function finishImport(home: string, datasetId: Hex): Promise<void> {
  await renameDurably(datasetPaths.imported(home, datasetId), datasetPaths.own(home, datasetId));
}

/** Replaces a dataset's folder with its draft. After a crash and the cleanup, the dataset has either the old folder or the new one. */
export async function replaceWithDraft(home: string, datasetId: Hex): Promise<void> {
  await renameDurably(datasetPaths.draft(home, datasetId), datasetPaths.next(home, datasetId));
  await finishReplacing(home, datasetId);
}

async function finishReplacing(home: string, datasetId: Hex): Promise<void> {
  await removeFiles(home, datasetPaths.own(home, datasetId), null);
  await renameDurably(datasetPaths.next(home, datasetId), datasetPaths.own(home, datasetId));
}

/** Deletes a folder, and the ciphertext of `datasetId` if that is given. After a crash, the folder is either whole or gone. */
export async function removeFiles(home: string, folder: string, datasetId: Hex | null): Promise<void> {
  await writing(folder, async () => {
    if (datasetId !== null) await rm(datasetPaths.ciphertext(home, datasetId), { force: true });
    if (existsSync(folder)) await renameDurably(folder, `${folder}.deleted`);
    await rm(`${folder}.deleted`, { recursive: true, force: true });
  });
}
