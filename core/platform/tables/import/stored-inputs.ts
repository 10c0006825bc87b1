/**
 * Turns a dataset's original back into the files from which it was imported, so they can be packed together with new files.
 * The original of several files is a ZIP archive (input-file.ts). Its files are taken out, so that archives never nest deeper.
 */

import { join } from 'node:path';
import { KeyedFile, randomKey } from '../../system/keyed-file.ts';
import { entriesOf } from './archives.ts';
import type { InputFile } from './input-file.ts';

const JOINED_NAME = / \((\d+) files\)\.zip$/;

/** Copies the files of an archive into the temporary `folder`, encrypted with a key that exists only in memory. */
export async function storedFiles(original: InputFile, folder: string, signal?: AbortSignal): Promise<InputFile[]> {
  const count = JOINED_NAME.exec(original.name)?.[1];
  if (count === undefined) return [original];
  const entries = await entriesOf(original);
  // A user's own archive can have such a name too.
  if (entries.length !== Number(count)) return [original];

  const key = randomKey();
  const files: InputFile[] = [];
  for (const [index, { name, pieces }] of entries.entries()) {
    const path = join(folder, String(index));
    await KeyedFile.write(path, key, async (file) => {
      for await (const piece of pieces()) {
        signal?.throwIfAborted();
        file.append(piece);
      }
    });
    // The archive puts a file into a numbered folder if an earlier file has its name.
    const unnumbered = name.replace(new RegExp(`^${index + 1}/`), '');
    files.push({ path, key, name: files.some((file) => file.name === unnumbered) ? unnumbered : name });
  }
  return files;
}
