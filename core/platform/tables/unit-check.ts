/**
 * Finds columns whose unit was misread when a dataset was imported, by comparing the stored units with the original file.
 * The check runs once, and its result is saved in the dataset's folder.
 * A new import skips the check by marking its units as right, because the owner has already seen every warning about them.
 */

import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { tryParseJson } from '../../base/json.ts';
import type { MisreadUnit } from '../../dataset/units/misread.ts';
import { ifWritable } from '../system/atomic-file.ts';
import { fileIn, type KeyedFolder, readNote, writeNote } from './keyed-folder.ts';

const resultName = 'misread-units.json';
const resultShape = z.array(z.strictObject({ title: z.string(), recorded: z.string(), inFile: z.string() }));

/** Returns the columns whose recorded unit disagrees with the file. The list is empty if the folder has no table. */
export async function misreadUnitsIn(folder: KeyedFolder): Promise<readonly MisreadUnit[]> {
  const kept = resultShape.safeParse(tryParseJson(readNote(folder, resultName))).data;
  if (kept !== undefined) return kept;
  // Most calls end above, so the importer is loaded only here.
  const { holdsTable, readTableDocument } = await import('./table-folder.ts');
  if (!holdsTable(folder.path)) return [];
  const [{ statedUnits }, { misreadUnits }] = await Promise.all([import('./import/inspect.ts'), import('../../dataset/units/misread.ts')]);
  const { columns, original } = await readTableDocument(folder);
  let stated: ReadonlyMap<string, readonly string[]> = new Map();
  try {
    if (original !== null) stated = await statedUnits({ ...fileIn(folder, 'original'), name: original.name });
  } catch (error) {
    // The original may be an archive of several files, or need options that were not kept. The titles are then the only evidence.
    if (!isAppError(error)) throw error;
  }
  const found = misreadUnits(columns, (title) => stated.get(title) ?? []);
  await ifWritable(() => saveMisreadUnits(folder, found));
  return found;
}

/** Records that the units of a dataset are right. */
export function confirmUnitsIn(folder: KeyedFolder): Promise<void> {
  return saveMisreadUnits(folder, []);
}

export function saveMisreadUnits(folder: KeyedFolder, found: readonly MisreadUnit[]): Promise<void> {
  return writeNote(folder, resultName, JSON.stringify(found));
}
