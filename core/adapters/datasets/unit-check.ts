/**
 * Compares the units of an owner's dataset with its original file, once. The result is kept in the dataset's folder.
 * An import marks its units as right, because the owner has seen every doubt about them.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { utf8 } from '../../base/bytes.ts';
import type { MisreadUnit } from '../../dataset/units/misread.ts';
import { ifWritable, writeFileAtomically } from '../system/atomic-file.ts';

const resultName = 'misread-units.json';
const resultShape = z.array(z.strictObject({ title: z.string(), recorded: z.string(), inFile: z.string() }));

/** Returns the columns whose recorded unit disagrees with the file. The list is empty if the folder has no table. */
export async function misreadUnitsIn(folder: string): Promise<readonly MisreadUnit[]> {
  const kept = keptResult(join(folder, resultName));
  if (kept !== undefined) return kept;
  // Most calls end above, so the importer is loaded only here.
  const { holdsTable, readTableDocument, tablePaths } = await import('./table-folder.ts');
  if (!holdsTable(folder)) return [];
  const [{ statedUnits }, { misreadUnits }] = await Promise.all([import('../import/inspect.ts'), import('../../dataset/units/misread.ts')]);
  const { columns, original } = await readTableDocument(folder);
  let stated: ReadonlyMap<string, readonly string[]> = new Map();
  try {
    if (original !== null)
      stated = await statedUnits({ path: tablePaths.original(folder), key: original.key ?? null, name: original.name });
  } catch (error) {
    // The original may be an archive of several files, or need answers that were not kept. The titles are then the only evidence.
    if (!isAppError(error)) throw error;
  }
  const found = misreadUnits(columns, (title) => stated.get(title) ?? []);
  await ifWritable(() => keepMisreadUnits(folder, found));
  return found;
}

/** Records that the units of a dataset are right. */
export function confirmUnitsIn(folder: string): Promise<void> {
  return keepMisreadUnits(folder, []);
}

export function keepMisreadUnits(folder: string, found: readonly MisreadUnit[]): Promise<void> {
  return writeFileAtomically(join(folder, resultName), utf8(JSON.stringify(found)));
}

/** Reads synchronously, which is several times cheaper for such a small file. `dataset list` reads one for each dataset. */
function keptResult(path: string): readonly MisreadUnit[] | undefined {
  if (!existsSync(path)) return undefined;
  try {
    return resultShape.safeParse(JSON.parse(readFileSync(path, 'utf8'))).data;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
