/** The window's store of drafts, connected to main's encrypted files. */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ChosenFiles } from '../../../../../electron/main/calls/file-tokens.ts';
import { Drafts } from '../../../../../electron/main/profiles/drafts.ts';
import { DraftStore } from '../../../../../renderer/model/draft-store.ts';

const root = mkdtempSync(join(tmpdir(), 'drafts-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

function newInstallation() {
  const folder = mkdtempSync(join(root, 'app-'));
  const sealingKey = randomBytes(32);
  const logged: string[] = [];
  const errors: unknown[] = [];
  const folderOf = (profile: string | null) => (profile === 'removed' ? undefined : join(folder, String(profile)));

  /** Starts the app, with nothing in memory. */
  async function start({ profile = 'ada', version = '1' } = {}) {
    const files = new ChosenFiles();
    const drafts = new Drafts({ folderOf, key: () => new Uint8Array(sealingKey), files, version, log: (line) => logged.push(line) });
    const store = new DraftStore({
      list: () => drafts.list(profile),
      save: (key, text) => drafts.save(profile, key, text),
      onError: (error) => errors.push(error),
    });
    await store.loading;
    // Main answers in order, so the list arrives after all changes are on disk.
    return { files, store, saved: () => drafts.list(profile) };
  }
  return { folder, logged, errors, start };
}

test('a draft comes back with its last value, only in its profile, and is not readable on disk', async () => {
  const { folder, start } = newInstallation();
  const { store, saved } = await start();
  const value = { title: 'Boiler secret', count: Number.NaN, picks: new Map([['a', { low: null }]]) };
  for (const each of ['B', 'Boi', value]) store.set('request title', each);
  store.set('request terms', undefined);
  await saved();
  for (const file of readdirSync(join(folder, 'ada')))
    expect(file + readFileSync(join(folder, 'ada', file), 'latin1')).not.toMatch(/Boiler|request/);
  const later = (await start()).store;
  expect(later.get('request title')).toEqual(value);
  expect([later.has('request terms'), later.get('request terms')]).toEqual([true, undefined]);
  expect((await start({ profile: 'carl' })).store.hasAny('')).toBe(false);
});

test('a finished form leaves no file, but a dialog that the lock closes keeps its draft', async () => {
  const { folder, start } = newInstallation();
  const { store, saved } = await start();
  for (const key of ['form a', 'form b', 'dialog']) store.set(key, 1);
  store.discardAll('form ');
  const close = store.open();
  close();
  store.discard('dialog');
  expect(Object.keys(await saved())).toEqual(['dialog']);
  expect(readdirSync(join(folder, 'ada'))).toHaveLength(1);
});

test('only the files that a draft names can be used again', async () => {
  const { folder, start } = newInstallation();
  const { store, files, saved } = await start();
  const path = join(folder, 'a.csv');
  writeFileSync(path, 'a\n1\n');
  const [named, other] = [await files.add(path), await files.add(path)];
  store.set('import', [{ ...named, path: '/another/file' }]);
  await saved();
  const later = (await start()).files;
  expect(later.get(named.token)).toEqual(named);
  expect(() => later.get(other.token)).toThrow('no longer selected');
});

test('a damaged draft is deleted, and the others survive an update', async () => {
  const { folder, logged, start } = newInstallation();
  const { store, saved } = await start();
  store.set('a', 1);
  await saved();
  writeFileSync(join(folder, 'ada', 'damaged'), 'x');
  expect((await start()).store.get('a')).toBe(1);
  expect(logged).toEqual(['an unreadable draft is deleted: SEALED_DAMAGED']);
  expect((await start({ version: '2' })).store.get('a')).toBe(1);
  expect(readdirSync(join(folder, 'ada'))).toHaveLength(1);
});

test('a removed profile gets no folder again', async () => {
  const { folder, start } = newInstallation();
  const { store, saved } = await start({ profile: 'removed' });
  store.set('a', 1);
  expect(await saved()).toEqual({});
  expect(existsSync(join(folder, 'removed'))).toBe(false);
});

test('a disk that refuses every change is reported once', async () => {
  const { folder, errors, start } = newInstallation();
  const { store, saved } = await start();
  writeFileSync(join(folder, 'ada'), 'a file in place of the folder');
  for (const key of ['a', 'b', 'c']) store.set(key, 1);
  await expect(saved()).rejects.toThrow();
  expect(errors).toMatchObject([{ code: 'DISK_NOT_WRITABLE' }]);
  expect(store.get('c')).toBe(1);
});

test("another version's import form keeps its files and entries, but not its options and answers", async () => {
  const { start } = newInstallation();
  const { store, saved } = await start();
  const group = { files: [], reading: { options: { earlierRules: true } }, entries: { name: 'Boiler', answered: [{ chosen: 1 }] } };
  store.set('import', { groups: [group] });
  await saved();
  expect((await start()).store.get('import')).toEqual({ groups: [group] });
  expect((await start({ version: '2' })).store.get('import')).toEqual({
    groups: [{ files: [], entries: { name: 'Boiler', answered: [] } }],
  });
});
