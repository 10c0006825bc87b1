/** Tests a home on disk: encryption, locking, damaged files, and a process that is killed during a save. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { HomeStore } from '../../../../../core/platform/home/home-store.ts';
import { shownMode } from '../../../../kit/runner/file-mode.ts';

const cost = { memoryKibibytes: 64, passes: 1, lanes: 1 };
const lock = { passphrase: 'a test passphrase', cost };
let parent = '';
let folder = '';
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'vouchsafe-'));
  folder = join(parent, 'home');
});
afterEach(() => rm(parent, { recursive: true }));

const person = z.object({ phrase: z.string() });

/** Starts the child process, and kills it once it has reported the given number of saves. Returns the last reported count. */
async function killAfter(saves: number): Promise<number> {
  const child = spawn(process.execPath, [fileURLToPath(new URL('./home-store-child.ts', import.meta.url)), folder], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.setEncoding('utf8');
  child.stdout.on('data', (text: string) => {
    output += text;
    if (output.split('\n').length > saves) child.kill('SIGKILL');
  });
  await once(child, 'close');
  return Number(output.trimEnd().split('\n').at(-1));
}

describe('a home', () => {
  test('returns its documents after reopening, and stores no plaintext', async () => {
    const store = await HomeStore.create(folder, lock);
    await store.write('person', { phrase: 'a very secret phrase' });
    await store.write('dataset-12', { n: 1 });
    await store.remove('dataset-12');
    await store.remove('never-there');
    await store.close();
    const again = await HomeStore.open(folder, lock);
    expect(await again.read('person', person)).toEqual({ phrase: 'a very secret phrase' });
    expect(await again.read('dataset-12', z.unknown())).toBeNull();
    expect(await again.list()).toEqual(['person']);
    await again.close();
    for (const file of await readdir(folder)) {
      expect((await readFile(join(folder, file))).includes('secret')).toBe(false);
      if (file.endsWith('.sealed')) expect((await stat(join(folder, file))).mode & 0o777).toBe(shownMode(0o600));
    }
    expect((await stat(folder)).mode & 0o777).toBe(shownMode(0o700));
  });

  test('keeps the last of several concurrent saves', async () => {
    const store = await HomeStore.create(folder, lock);
    const value = { phrase: '' };
    const saves = Array.from({ length: 20 }, (_, index) => {
      value.phrase = String(index);
      return store.write('person', value);
    });
    await Promise.all(saves);
    expect(await store.read('person', person)).toEqual({ phrase: '19' });
    await store.close();
  });

  test("says that a node's folder is not a member's home", async () => {
    await (await HomeStore.create(join(folder, 'operator'), lock)).close();
    await expect(HomeStore.open(folder, lock)).rejects.toMatchObject({
      code: 'HOME_MISSING',
      text: { remedy: expect.stringContaining('vouchsafe node status') },
    });
  });

  test('refuses to be created twice, opened twice, opened when missing, or given a short passphrase', async () => {
    await expect(HomeStore.open(folder, lock)).rejects.toMatchObject({ code: 'HOME_MISSING' });
    await expect(HomeStore.create(folder, { passphrase: 'short' })).rejects.toMatchObject({ code: 'PASSPHRASE_TOO_SHORT' });
    const store = await HomeStore.create(folder, lock);
    await expect(HomeStore.open(folder, lock)).rejects.toMatchObject({
      code: 'HOME_IN_USE',
      text: { remedy: expect.stringMatching(/^Wait /) },
    });
    await expect(HomeStore.create(folder, lock)).rejects.toMatchObject({ code: 'HOME_IN_USE' });
    await store.close();
    await expect(HomeStore.create(folder, lock)).rejects.toMatchObject({ code: 'HOME_EXISTS' });
    await (await HomeStore.open(folder, lock)).close();
  });

  test('fails if its path is a file instead of a folder', async () => {
    await writeFile(folder, '');
    await expect(HomeStore.create(folder, lock)).rejects.toMatchObject({ code: 'DISK_NOT_WRITABLE' });
  });

  test('refuses a wrong passphrase and can be opened afterwards', async () => {
    const store = await HomeStore.create(folder, lock);
    await store.write('person', { phrase: 'p' });
    await store.close();
    await expect(HomeStore.open(folder, { passphrase: 'not the passphrase' })).rejects.toMatchObject({ code: 'SEALED_WRONG_PASSPHRASE' });
    const again = await HomeStore.open(folder, lock);
    expect(await again.read('person', person)).toEqual({ phrase: 'p' });
    await again.close();
  });

  test('opens with a key from a keychain', async () => {
    const key = new Uint8Array(32).fill(3);
    const store = await HomeStore.create(folder, { key });
    await store.write('person', { phrase: 'p' });
    await store.close();
    await expect(HomeStore.open(folder, lock)).rejects.toMatchObject({ code: 'SEALED_OTHER_LOCK' });
    await expect(HomeStore.open(folder, { key: new Uint8Array(32) })).rejects.toMatchObject({ code: 'SEALED_WRONG_KEY' });
    await (await HomeStore.open(folder, { key })).close();
  });

  test('refuses damaged or swapped documents, and still opens the others', async () => {
    const store = await HomeStore.create(folder, lock);
    await store.write('person', { phrase: 'p' });
    await store.write('other', { phrase: 'o' });
    const sealed = await readFile(join(folder, 'person.sealed'));
    sealed[sealed.length - 1] = (sealed.at(-1) ?? 0) ^ 1;
    await writeFile(join(folder, 'person.sealed'), sealed);
    await expect(store.read('person', person)).rejects.toMatchObject({ code: 'SEALED_DAMAGED', data: { name: 'person' } });
    expect(await store.read('other', person)).toEqual({ phrase: 'o' });
    await writeFile(join(folder, 'person.sealed'), await readFile(join(folder, 'other.sealed')));
    await expect(store.read('person', person)).rejects.toMatchObject({ code: 'SEALED_DAMAGED' });
    await store.close();
  });

  test('reports which field of a document is invalid, but does not reveal the value', async () => {
    const store = await HomeStore.create(folder, lock);
    await store.write('person', { phrase: ['top', 'secret'] });
    const failure = await store.read('person', person).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: 'HOME_DOCUMENT_INVALID', data: { name: 'person', places: 'phrase' } });
    expect(JSON.stringify(failure) + String(failure)).not.toContain('secret');
    await store.close();
  });

  test('keeps every completed save if the process is killed, and leaves no partial document or stale lock', async () => {
    await (await HomeStore.create(folder, lock)).close();
    for (const saves of [1, 7, 20]) {
      const acknowledged = await killAfter(saves);
      expect(acknowledged).toBeGreaterThanOrEqual(saves);
      const store = await HomeStore.open(folder, lock);
      const counter = await store.read('counter', z.object({ count: z.number() }));
      expect([acknowledged, acknowledged + 1]).toContain(counter?.count);
      expect((await readdir(folder)).filter((name) => name.endsWith('.partial'))).toEqual([]);
      await store.close();
    }
  });
});
