/**
 * Copies a stored table, and the original file from which the table was imported. The copy keeps that file, but never sends it.
 * The commitment and the proofs are not copied, because they depend on the units of the columns. The copy may have different units.
 */

import { mkdir, rm } from 'node:fs/promises';
import type { Column } from '../../dataset/table/table.ts';
import { writing } from '../system/atomic-file.ts';
import { KeyedFile } from '../system/keyed-file.ts';
import type { KeyedFolder } from './keyed-folder.ts';
import { originalPieces } from './original-files.ts';
import { cellsFile, readTableDocument, writeCells, writeOriginal, writeTableDocument } from './table-folder.ts';

/**
 * Copies the table to the new folder `target`, and deletes that folder if the copy fails.
 * `columns` may differ from the stored columns only in their units.
 */
export async function copyTable(source: KeyedFolder, target: KeyedFolder, columns: readonly Column[], signal?: AbortSignal): Promise<void> {
  const stored = await readTableDocument(source);
  const { seal: _, isConverted: __, segments: ___, joined: ____, ...document } = stored;
  try {
    await writing(target.path, () => mkdir(target.path, { recursive: true, mode: 0o700 }));
    await writeCells(target, async (file) => {
      for await (const piece of KeyedFile.pieces(cellsFile(source, stored))) {
        signal?.throwIfAborted();
        file.append(piece);
      }
    });
    if (document.original !== null) {
      document.original = { name: document.original.name, ...(await writeOriginal(target, originalPieces(source, stored), signal)) };
      document.isOriginalPrivate = true;
    }
    await writeTableDocument(target, { ...document, columns: [...columns], seed: null });
  } catch (error) {
    await rm(target.path, { recursive: true, force: true });
    throw error;
  }
}
