/**
 * Copies a stored table, and the original file from which the table was imported.
 * The commitment and the proofs are not copied, because they depend on the units of the columns. The copy may have different units.
 */
import { copyFile, mkdir, open, rm } from 'node:fs/promises';
import type { Column } from '../../dataset/table/table.ts';
import { writing } from '../system/atomic-file.ts';
import { describeFolder, readTableDocument, tablePaths } from './table-folder.ts';
import { confirmUnitsIn, misreadUnitsIn } from './unit-check.ts';

/** `columns` may differ from the stored columns only in their units. If the copy fails, this function deletes the folder `target`. */
export async function copyTable(source: string, target: string, columns: readonly Column[]): Promise<void> {
  const document = await readTableDocument(source);
  try {
    await writing(target, async () => {
      await mkdir(target, { recursive: true, mode: 0o700 });
      await copyDurably(tablePaths.cells(source), tablePaths.cells(target));
      if (document.original !== null) await copyDurably(tablePaths.original(source), tablePaths.original(target));
    });
    await describeFolder(target, { ...document, columns: [...columns], seed: null });
    if ((await misreadUnitsIn(source)).length === 0) await confirmUnitsIn(target);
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
