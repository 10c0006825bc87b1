import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { BackupManifest } from '../../../../../core/platform/home/backup-manifest.ts';
import { homesWithCopy, linkLedgers } from '../../../../../core/program/backup/restored-ledgers.ts';
import { withFolder } from '../../../../kit/ledger/ledger-network.ts';

test("stores a sole operator's tables twice and a node's once, and shares no file that changes", () =>
  withFolder(async (folder) => {
    const sole = [1, 2, 3, 4].flatMap((group) => [1, 2, 3].map((member) => `validator-${group}-${member}`));
    const homes = [...sole, 'validators/validator-1', 'validators/validator-2'];
    const [table, journal] = ['ledger/000005.ldb', 'ledger/000006.log'];
    const files = [...homes.map((home) => `${home}/genesis.json`), table, journal].map((path) => ({ path }));
    const manifest = { version: 3, homes: Object.fromEntries(homes.map((home) => [home, '0x'])), files } as unknown as BackupManifest;
    // The check of free space counts these copies.
    const everyHome = [...sole, 'validators/validator-1'];
    const keepers = process.platform === 'win32' ? everyHome : ['validator-1-1', 'validator-2-1', 'validators/validator-1'];
    expect(new Set(homesWithCopy(manifest, table))).toEqual(new Set(keepers));
    expect(new Set(homesWithCopy(manifest, journal))).toEqual(new Set(everyHome));
    for (const path of [table, journal])
      for (const home of homesWithCopy(manifest, path)) {
        mkdirSync(join(folder, home, 'ledger'), { recursive: true });
        writeFileSync(join(folder, home, path), path);
      }
    await linkLedgers(folder, manifest);
    for (const home of sole) for (const path of [table, journal]) expect(readFileSync(join(folder, home, path), 'utf8')).toBe(path);
    const copiesOf = (path: string) => new Set(sole.map((home) => statSync(join(folder, home, path), { bigint: true }).ino)).size;
    expect([copiesOf(table), copiesOf(journal)]).toEqual([process.platform === 'win32' ? 12 : 2, 12]);
    expect(existsSync(join(folder, 'validators/validator-2'))).toBe(false);
  }));
