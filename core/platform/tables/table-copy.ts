/**
 * Copies a stored table, and the original file from which the table was imported. The copy keeps that file, but never sends it.
 * The commitment and the proofs are not copied, because they depend on the units of the columns. The copy may have different units.
 */

import { mkdir, rm } from 'node:fs/promises';
import type { Column } from '../../dataset/table/table.ts';
import { writing } from '../system/atomic-file.ts';
import { KeyedFile } from '../system/keyed-file.ts';
import { fileIn, type KeyedFolder } from './keyed-folder.ts';
import { readTableDocument, writeTableDocument } from './table-folder.ts';

/**
 * Copies the table to the new folder `target`, and deletes that folder if the copy fails.
 * `columns` may differ from the stored columns only in their units.
 */
export async function copyTable(source: KeyedFolder, target: KeyedFolder, columns: readonly Column[], signal?: AbortSignal): Promise<void> {
  const { seal: _, isConverted: __, ...document } = await readTableDocument(source);
  try {
    await writing(target.path, () => mkdir(target.path, { recursive: true, mode: 0o700 }));
    for (const name of document.original === null ? ['table'] : ['table', 'original']) {
      const { path, key } = fileIn(target, name);
      await KeyedFile.write(path, key, async (file) => {
        for await (const piece of KeyedFile.pieces(fileIn(source, name))) {
          signal?.throwIfAborted();
          file.append(piece);
        }
      });
    }
    if (document.original !== null) document.isOriginalPrivate = true;
    await writeTableDocument(target, { ...document, columns: [...columns], seed: null });
  } catch (error) {
    await rm(target.path, { recursive: true, force: true });
    throw error;
  }
}
