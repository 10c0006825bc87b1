/**
 * Copies a stored table and the original file that it was imported from. The commitment and the proofs are not copied.
 * They depend on the units of the columns, and the copy may have other units.
 */
import { copyFile, mkdir, open, rm } from 'node:fs/promises';
import type { Column } from '../../dataset/table/table.ts';
import { writing } from '../system/atomic-file.ts';
import { describeFolder, readTableDocument, tablePaths } from './table-folder.ts';

/** `columns` may differ from the stored columns only in their units. After a failure, the folder `target` is deleted. */
export async function copyTable(source: string, target: string, columns: readonly Column[]): Promise<void> {
  const document = await readTableDocument(source);
  try {
    await writing(target, async () => {
      await mkdir(target, { recursive: true, mode: 0o700 });
      await copyDurably(tablePaths.cells(source), tablePaths.cells(target));
      if (document.original !== null) await copyDurably(tablePaths.original(source), tablePaths.original(target));
    });
    await describeFolder(target, { ...document, columns: [...columns], seed: null });
  } catch (error) {
    await rm(target, { recursive: true, force: true });
    throw error;
  }
}

async function copyDurably(source: string, target: string): Promise<void> {
  await copyFile(source, target);
  const file = await open(target, 'r+');
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}
