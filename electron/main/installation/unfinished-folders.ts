/**
 * Creates and removes the folders of profiles, networks and validators in a crash-safe way.
 * While a folder is being created or removed, a marker file exists next to the folder.
 * At startup, the app removes each folder that still has a marker, unless the installation file lists that folder.
 */
import { writeFileSync } from 'node:fs';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { unlessMissing } from '../../../core/platform/system/atomic-file.ts';

const suffix = '.unfinished';

/**
 * Runs `work`, which creates `folder` and adds it to the installation file.
 * If `work` fails, this function calls `undo`, and then removes the folder and its marker.
 * If this clean-up fails too, the marker stays, and the app removes the folder at its next start.
 */
export async function whileMaking<Result>(folder: string, work: () => Promise<Result>, undo: () => Promise<unknown>): Promise<Result> {
  const mark = `${folder}${suffix}`;
  await mkdir(dirname(folder), { recursive: true });
  await writeFile(mark, '');
  const result = await work().catch(async (error: unknown) => {
    await undo();
    await rm(folder, { recursive: true, force: true });
    await rm(mark, { force: true });
    throw error;
  });
  await rm(mark, { force: true });
  return result;
}

/**
 * Calls `forget`, which removes `folder` from the installation file. Then deletes the folder.
 * If the app crashes in between, it finishes the deletion at its next start.
 */
export async function whileForgetting(folder: string, forget: () => void): Promise<void> {
  const mark = `${folder}${suffix}`;
  await writeFile(mark, '');
  forget();
  await rm(folder, { recursive: true, force: true });
  await rm(mark, { force: true });
}

/** Marks a folder so that {@link clearUnfinished} removes it. The caller must also remove the folder from the installation file. */
export function markUnfinished(folder: string): void {
  writeFileSync(`${folder}${suffix}`, '');
}

/**
 * Removes the marked folders in `parent`. If a folder is listed in `known`, the folder stays, and only its marker is removed.
 * Call this function once at startup.
 */
export async function clearUnfinished(parent: string, known: readonly string[]): Promise<void> {
  for (const mark of (await readdir(parent).catch(unlessMissing)) ?? []) {
    if (!mark.endsWith(suffix)) continue;
    const id = basename(mark, suffix);
    // Remove the marker last. If the app crashes before that, it finishes the removal at its next start.
    if (!known.includes(id)) await rm(join(parent, id), { recursive: true, force: true });
    await rm(join(parent, mark), { force: true });
  }
}
