/**
 * A network's backup contains only one copy of the ledger, the validators' database of blocks. During a restore, this module decides which
 * validators' homes get a full copy, and links the files into the other homes that need them (docs/spec/ledger.md#the-shared-ledger).
 */
import { createReadStream } from 'node:fs';
import { link, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { groupParity } from '../../network/validator/ledger-sharing.ts';
import { type BackupManifest, isValidatorHome } from '../../platform/home/backup-manifest.ts';
import { flushFolder, writing } from '../../platform/system/atomic-file.ts';
import type { FileWriter } from './many-files.ts';

const groupsCache = new WeakMap<BackupManifest, string[][]>();

/** Groups the validators' homes by the ledger that they share. Omits validators that have never run. */
function sharingHomes(manifest: BackupManifest): string[][] {
  const hasRun = (home: string) => isValidatorHome(home) && manifest.files.some(({ path }) => path === `${home}/genesis.json`);
  const homes = manifest.version === 3 ? Object.keys(manifest.homes) : [];
  return groupsCache.getOrInsertComputed(manifest, () => [...Map.groupBy(homes.filter(hasRun), groupParity).values()]);
}

/**
 * Returns the homes that get a full copy of the ledger: one among a node's validators, and two among the validators of an operator who runs
 * the network alone.
 */
export function ledgerKeepers(manifest: BackupManifest): string[] {
  return sharingHomes(manifest).flatMap((homes) => homes.slice(0, 1));
}

/**
 * Gives a sole operator's remaining validators a ledger too, because each may be started on its own.
 * The database's table files never change, so they are hard links where possible.
 */
export async function linkLedgers(folder: string, manifest: BackupManifest, writer: FileWriter): Promise<void> {
  const files = manifest.files.filter(({ path }) => path.startsWith('ledger/'));
  for (const [keeper = '', ...others] of sharingHomes(manifest)) {
    if (groupParity(keeper) === undefined) continue;
    for (const home of others) {
      const ledger = join(folder, home, 'ledger');
      await writing(ledger, () => mkdir(ledger, { recursive: true, mode: 0o700 }));
      for (const { path } of files) {
        const [from, to] = [join(folder, keeper, path), join(folder, home, path)];
        if (!path.endsWith('.ldb') || !(await tryHardLink(from, to))) await writer.write([to], 0o600, createReadStream(from));
      }
      await flushFolder(ledger);
    }
  }
}

/**
 * Tries to create a hard link, and returns whether that succeeded. Some file systems have no links.
 * Windows is skipped, because it may refuse to delete a link while another ledger has the file open.
 */
async function tryHardLink(from: string, to: string): Promise<boolean> {
  if (process.platform === 'win32') return false;
  return link(from, to).then(
    () => true,
    () => false,
  );
}
