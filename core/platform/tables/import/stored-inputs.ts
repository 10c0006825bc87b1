/**
 * Turns a dataset's original back into the files from which it was imported, so they can be imported again together with new files.
 * The original of several files is a ZIP archive (input-file.ts). Its files can be archives themselves, which cannot be read as a stream.
 * They are therefore copied into a temporary folder, encrypted with a key that exists only in memory.
 */

import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isNamedAsArchive, isNamedAsRevision } from '../../../dataset/import/formats/file-names.ts';
import { writing } from '../../system/atomic-file.ts';
import { KeyedFile, randomKey } from '../../system/keyed-file.ts';
import { entriesOf, unpacked } from './archives.ts';
import { type InputFile, type Inputs, listInputs } from './input-file.ts';

const JOINED_NAME = / \((\d+) files\)\.zip$/;

/** Calls `work` with the files in `original`, followed by `added`. `folder` is removed afterwards. */
export async function withStoredInputs<Result>(
  { original, added, folder }: { readonly original: InputFile; readonly added: Inputs; readonly folder: string },
  work: (inputs: Inputs) => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  try {
    const stored = await filesIn(original, folder, signal);
    // In a correction, a file with a name such as `log-final.csv` wins over later files, unless they have such a name too.
    const hasRevision = (await namesIn(stored)).some(isNamedAsRevision);
    return await work([...stored, ...(hasRevision ? (await listInputs(added)).files.map(namedAsRevision) : [added].flat())]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Lists the names of the files, and those of the files in their archives. */
async function namesIn(files: readonly InputFile[]): Promise<string[]> {
  const members: InputFile[] = [];
  for (const file of files.filter(({ name }) => isNamedAsArchive(name))) members.push(...(await unpacked(file)).files);
  return [...files, ...members].map(({ name }) => name);
}

function namedAsRevision(file: InputFile): InputFile {
  return isNamedAsRevision(file.name) ? file : { ...file, name: file.name.replace(/(\.\w+)?(\.gz)?$/, ' (update)$&') };
}

async function filesIn(original: InputFile, folder: string, signal?: AbortSignal): Promise<InputFile[]> {
  const count = JOINED_NAME.exec(original.name)?.[1];
  if (count === undefined) return [original];
  const entries = await entriesOf(original);
  // A user's own archive can have such a name too.
  if (entries.length !== Number(count)) return [original];

  await writing(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }));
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
