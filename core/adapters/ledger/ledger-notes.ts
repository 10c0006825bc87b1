/** Shows other processes a ledger's upgrade and damage. Only the names of files count, so this works on a full disk. */
import { globSync } from 'node:fs';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ifWritable } from '../system/atomic-file.ts';

const upgradePrefix = 'UPGRADE-';
const validatorHomes = '{.,validators}/validator-*';

/** Null ends the upgrade. */
export function noteUpgrade(ledger: string, percent: number | null): Promise<void> {
  return ifWritable(async () => {
    for (const name of await readdir(ledger)) if (name.startsWith(upgradePrefix)) await rm(join(ledger, name), { force: true });
    if (percent !== null) await writeFile(join(ledger, `${upgradePrefix}${percent}`), '');
  });
}

/** `folder` is that of a node or a network. The percentage is that of its slowest upgrade. */
export function ledgerNotesIn(folder: string): { readonly upgradePercent: number | null; readonly damaged: string[] } {
  const find = (pattern: string) => globSync(`${validatorHomes}/${pattern}`, { cwd: folder });
  const percents = find(`ledger/${upgradePrefix}[0-9]*`).map((path) => Number.parseInt(basename(path).slice(upgradePrefix.length), 10));
  return { upgradePercent: percents.length === 0 ? null : Math.min(...percents), damaged: find('ledger-damaged').sort() };
}
