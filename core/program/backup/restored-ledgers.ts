/**
 * A network's backup contains only one copy of the ledger, the validators' database of blocks. During a restore, this module decides which
 * validators' homes get a copy of each file, and links the rest into the other homes that need them (docs/spec/ledger.md#the-shared-ledger).
 */
import { join } from 'node:path';
import { groupParity } from '../../network/validator/ledger-sharing.ts';
import { type BackupManifest, isValidatorHome } from '../../platform/home/backup-manifest.ts';
import { linkOrCopy } from '../../platform/tables/segments.ts';

const groupsCache = new WeakMap<BackupManifest, string[][]>();

/**
 * Groups the validators' homes that get a ledger, by the ledger that they share. A node needs it in only one home.
 * Each of a sole operator's validators needs it, because each may be started on its own. Omits validators that have never run.
 */
function sharingHomes(manifest: BackupManifest): string[][] {
  return groupsCache.getOrInsertComputed(manifest, () => {
    const hasRun = (home: string) => isValidatorHome(home) && manifest.files.some(({ path }) => path === `${home}/genesis.json`);
    const homes = manifest.version === 3 ? Object.keys(manifest.homes) : [];
    const groups = Map.groupBy(homes.filter(hasRun), groupParity);
    return [...groups].map(([parity, group]) => (parity === undefined ? group.slice(0, 1) : group));
  });
}

/**
 * The database's table files never change, so the homes of one group share them through hard links.
 * Windows is skipped, because it may refuse to delete a link while another ledger has the file open.
 */
function isShared(path: string): boolean {
  return path.startsWith('ledger/') && path.endsWith('.ldb') && process.platform !== 'win32';
}

/** Returns the homes that get their own copy of the ledger's file `path`. */
export function homesWithCopy(manifest: BackupManifest, path: string): string[] {
  return sharingHomes(manifest).flatMap((homes) => (isShared(path) ? homes.slice(0, 1) : homes));
}

/** Gives the remaining homes the ledger's shared files. */
export async function linkLedgers(folder: string, manifest: BackupManifest): Promise<void> {
  const shared = manifest.files.filter(({ path }) => isShared(path));
  for (const [keeper = '', ...others] of sharingHomes(manifest))
    for (const home of others) for (const { path } of shared) await linkOrCopy(join(folder, keeper, path), join(folder, home, path));
}
