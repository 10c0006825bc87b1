/**
 * Tests how dataset folders recover from a crash. When a home is opened, an unfinished import is completed if the dataset's document was
 * already saved. All other unfinished imports are removed.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { HomeStore } from '../../../../../core/platform/home/home-store.ts';
import { cleanUpFolders } from '../../../../../core/platform/tables/home-folders.ts';
import { unlockMemberHome } from '../../../../../core/program/home/home-opening.ts';

const datasetId = (digit: string): Hex => `0x00${digit.repeat(62)}`;
const lock = { passphrase: 'a passphrase for tests' };

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'vouchsafe-dataset-files-'));
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

function createFolders(...names: string[]): void {
  for (const name of names) {
    mkdirSync(join(home, name), { recursive: true });
    writeFileSync(join(home, name, 'content'), 'x');
  }
}

describe('opening the dataset folders of a home', () => {
  it('finishes an import whose document was saved, and removes other unfinished imports', async () => {
    const saved = datasetId('1');
    const unsaved = datasetId('2');
    const whole = datasetId('3');
    const name = (id: Hex) => id.slice(2);
    createFolders(`datasets/${name(saved)}.import`, `datasets/${name(unsaved)}.import`, `datasets/${name(unsaved)}.import.partial`);
    createFolders(`datasets/${name(whole)}`);
    await cleanUpFolders(home, [saved, whole]);
    expect(readdirSync(join(home, 'datasets')).sort()).toEqual([name(saved), name(whole)]);
    expect(readdirSync(join(home, 'datasets', name(saved)))).toEqual(['content']);
  });

  it('never removes a complete dataset, even if no document refers to it', async () => {
    const whole = datasetId('4').slice(2);
    createFolders(`datasets/${whole}`);
    await cleanUpFolders(home, []);
    expect(readdirSync(join(home, 'datasets'))).toEqual([whole]);
  });

  it('removes decrypted payloads and partial files, but keeps a resumable download', async () => {
    createFolders('received/7', 'received/8.partial');
    writeFileSync(join(home, 'received', '7.payload'), 'plaintext');
    mkdirSync(join(home, 'ciphertexts'));
    writeFileSync(join(home, 'ciphertexts', '.abc.0011.partial'), 'x');
    writeFileSync(join(home, 'ciphertexts', 'abc.download'), 'x');
    await cleanUpFolders(home, []);
    expect(readdirSync(join(home, 'received'))).toEqual(['7']);
    expect(readdirSync(join(home, 'ciphertexts'))).toEqual(['abc.download']);
  });
});

it('opening a home fails if joining the network was interrupted', async () => {
  await (await HomeStore.create(home, lock)).close();
  await expect(unlockMemberHome({ home, lock })).rejects.toMatchObject({ code: 'HOME_NOT_A_PARTICIPANT' });
});

it('opening a home fails if its network file is missing', async () => {
  const store = await HomeStore.create(home, lock);
  const identity = {
    version: 1,
    phrase: 'of no account',
    networkSigner: `0x${'11'.repeat(32)}`,
    applicationId: null,
    roles: 0,
    pseudonyms: [],
  };
  await store.write('identity', identity);
  await store.close();
  await expect(unlockMemberHome({ home, lock })).rejects.toMatchObject({ code: 'FILE_NOT_READABLE' });
});
