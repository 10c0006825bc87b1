/**
 * Records where backups of the PKG (private key generator, the network's key service) were saved.
 * While one company runs the PKG alone, each backup holds the whole master secret.
 * The operator must therefore destroy the backups once the secret is split among several companies' authorities.
 */

import { existsSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { say } from '../../../base/sentence.ts';
import { networkFileName } from '../../../platform/network-file/folders.ts';
import { networkIn } from '../../../platform/network-file/renewal.ts';
import { ifWritable } from '../../../platform/system/atomic-file.ts';
import { storedText } from '../../../platform/system/text-file.ts';

export interface KnownBackup {
  readonly path: string;
  readonly savedAtMs: number;
}

const listIn = (pkgHome: string): string => join(pkgHome, 'backups.txt');

/** Adds a backup to the list of known backups, but only if the PKG is the only authority of its network. */
export async function noteBackup(pkgHome: string, { path, savedAtMs }: KnownBackup): Promise<void> {
  if (!existsSync(join(pkgHome, networkFileName))) return;
  if (((await networkIn(pkgHome)).network.authorities?.members.length ?? 1) > 1) return;
  // Ignore a failure to write the list. The backup must succeed even if the home's disk is full or read-only.
  await ifWritable(() => appendFile(listIn(pkgHome), `${savedAtMs} ${resolve(path)}\n`, { mode: 0o600 }));
}

/** Returns the known backups. Each path appears once, with the time of the latest backup to that path. */
export async function knownBackups(pkgHome: string): Promise<KnownBackup[]> {
  if (!existsSync(listIn(pkgHome))) return [];
  const lines = (await storedText(listIn(pkgHome), say`the list of backups`)).matchAll(/^(\d{1,15}) (.+)$/gm);
  const times = new Map([...lines].map(([, time, path]) => [String(path), Number(time)]));
  return [...times].map(([path, savedAtMs]) => ({ path, savedAtMs }));
}
