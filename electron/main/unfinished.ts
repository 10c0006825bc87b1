/**
 * Creates and removes the folders of profiles, networks and validators in a crash-safe way. During this work, a marker file exists beside
 * the folder. At its next start, the app removes a folder only if the folder has a marker and is not listed in the installation file.
 */
import { writeFileSync } from 'node:fs';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

const suffix = '.unfinished';

/** Runs `work`, which creates and registers `folder`. A failure removes the folder and its marker. */
export async function whileMaking<Result>(folder: string, work: () => Promise<Result>, undo: () => Promise<unknown>): Promise<Result> {
  const mark = `${folder}${suffix}`;
  await mkdir(dirname(folder), { recursive: true });
  await writeFile(mark, '');
  try {
    return await work();
  } catch (error) {
    await undo();
    await rm(folder, { recursive: true, force: true });
    throw error;
  } finally {
    await rm(mark, { force: true });
  }
}

/** Unregisters a folder with `forget` and removes it. After a crash, the next start finishes the removal. */
export async function whileForgetting(folder: string, forget: () => void): Promise<void> {
  const mark = `${folder}${suffix}`;
  await writeFile(mark, '');
  forget();
  await rm(folder, { recursive: true, force: true });
  await rm(mark, { force: true });
}

/** Marks an unregistered folder for removal by {@link clearUnfinished}. */
export function markUnfinished(folder: string): void {
  writeFileSync(`${folder}${suffix}`, '');
}

/**
 * Removes the marked folders in `parent`. A folder that is listed in `known` stays, and only its marker is removed. Call this function once
 * at startup.
 */
export async function clearUnfinished(parent: string, known: readonly string[]): Promise<void> {
  for (const mark of await readdir(parent).catch(noFolder)) {
    if (!mark.endsWith(suffix)) continue;
    const id = basename(mark, suffix);
    // Remove the marker last, so that after a crash the next start can finish the removal.
    if (!known.includes(id)) await rm(join(parent, id), { recursive: true, force: true });
    await rm(join(parent, mark), { force: true });
  }
}

function noFolder(error: unknown): string[] {
  if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []; // the parent folder does not exist yet
  throw error;
}
