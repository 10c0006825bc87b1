/**
 * Lists the files in a folder that may hold readings.
 * Both ways of importing from a folder (a folder source and a watched folder) use this list, so they see the same files.
 */

import type { Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isNamedAsArchive, isNamedAsData, withoutEnding } from '../../../dataset/import/formats/file-names.ts';
import { isNamedAsMeasurement } from '../../../dataset/import/formats/unread-formats.ts';

/** Excel's lock files begin with `~$`, and other programs' temporary files with `~`. */
const HIDDEN = /^[.~]/;

export interface ListedFile {
  readonly name: string;
  readonly stats: Stats;
}

export const isReadable = (name: string) => isNamedAsData(name) || isNamedAsArchive(name);

/**
 * Returns the sorted names of the readable files. It also includes files in a measurement program's own format, unless a readable export
 * has the same name. We cannot read those, but the resulting error tells the owner how to export them.
 */
export async function dataNamesIn(folder: string): Promise<string[]> {
  const visible = (await readdir(folder)).filter((name) => !HIDDEN.test(name)).sort();
  const exported = new Set(visible.filter(isReadable).map(withoutEnding));
  return visible.filter((name) => isReadable(name) || (isNamedAsMeasurement(name) && !exported.has(name.replace(/\.[^.]+$/, ''))));
}

/** Returns the files among these names, oldest first. It follows links, and leaves out subfolders. */
export async function filesNamed(folder: string, names: readonly string[]): Promise<ListedFile[]> {
  const files: ListedFile[] = [];
  for (const name of names) {
    const stats = await stat(join(folder, name)).catch(() => undefined); // the file has just been removed, or is a broken link
    if (stats?.isFile()) files.push({ name, stats });
  }
  return files.sort((left, right) => left.stats.mtimeMs - right.stats.mtimeMs);
}
