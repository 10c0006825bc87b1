/**
 * Undoes "Start over", with which a user who cannot unlock the app begins an empty installation.
 * Starting over only renames the old installation file, which holds the list of profiles and their encrypted key.
 * This module finds those renamed files, and restores one of them.
 */
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import { unreadable } from '../calls/file-tokens.ts';
import type { Lock } from '../lock/lock.ts';
import { stateIn } from './installation.ts';

/** Returns the times at which the user started over, newest first. */
export async function earlierInstallations(userData: string): Promise<number[]> {
  const times = (await readdir(userData)).flatMap((name) => /^installation\.locked-(\d{1,15})\.json$/.exec(name)?.[1] ?? []);
  return times.map(Number).sort((one, other) => other - one);
}

/** Restores the installation that was set aside at `atMs`. Its renamed file is removed last, so a crash cannot lose the key in it. */
export async function goBackTo(userData: string, atMs: number, lock: Pick<Lock, 'goBack'>): Promise<void> {
  const file = join(userData, `installation.locked-${atMs}.json`);
  const text = await readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => {
    throw unreadable(file, error);
  });
  const state = stateIn(text);
  if (state === undefined)
    throw new AppError('INSTALLATION_DAMAGED', {
      what: say`The file ${file} is damaged, or a newer version wrote it.`,
      consequence: 'Nothing was changed.',
      remedy: 'Update Vouchsafe, or restore your profiles from their 24 words or from backups.',
    });
  await lock.goBack(state);
  await rm(file);
}
