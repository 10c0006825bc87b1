/** Places the one ledger of a backup in the homes of the restored validators (docs/spec/shared-ledger.md). */
import { createReadStream } from 'node:fs';
import { link, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type BackupManifest, isValidatorHome } from '../../adapters/home/backup-manifest.ts';
import { flushFolder, writing } from '../../adapters/system/atomic-file.ts';
import { groupParity } from '../validator/ledger-sharing.ts';
import type { FileWriter } from './many-files.ts';

const known = new WeakMap<BackupManifest, string[][]>();

/** Groups the validators that have run by the ledger that they share. */
function sharingHomes(manifest: BackupManifest): string[][] {
  const hasRun = (home: string) => isValidatorHome(home) && manifest.files.some(({ path }) => path === `${home}/genesis.json`);
  const homes = manifest.version === 3 ? Object.keys(manifest.homes) : [];
  const groups = known.get(manifest) ?? [...Map.groupBy(homes.filter(hasRun), groupParity).values()];
  known.set(manifest, groups);
  return groups;
}

/** Returns the homes that get a full copy: one of a node's, and two of a sole operator's. */
export function ledgerKeepers(manifest: BackupManifest): string[] {
  return sharingHomes(manifest).flatMap((homes) => homes.slice(0, 1));
}

/** A sole operator's other validators may run alone, so they need a ledger too. Its tables are hard links, because they never change. */
export async function linkLedgers(folder: string, manifest: BackupManifest, writer: FileWriter): Promise<void> {
  const files = manifest.files.filter(({ path }) => path.startsWith('ledger/'));
  for (const [keeper = '', ...others] of sharingHomes(manifest)) {
    if (groupParity(keeper) === undefined) continue;
    for (const home of others) {
      const ledger = join(folder, home, 'ledger');
      await writing(ledger, () => mkdir(ledger, { recursive: true, mode: 0o700 }));
      for (const { path } of files) {
        const [from, to] = [join(folder, keeper, path), join(folder, home, path)];
        if (!path.endsWith('.ldb') || !(await isLinked(from, to))) await writer.write([to], 0o600, createReadStream(from));
      }
      await flushFolder(ledger);
    }
  }
}

/** Some file systems have no links. Windows may refuse to delete a link while another ledger has the file open. */
async function isLinked(from: string, to: string): Promise<boolean> {
  if (process.platform === 'win32') return false;
  return link(from, to).then(
    () => true,
    () => false,
  );
}
