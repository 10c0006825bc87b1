/** Tests how opened links and invitations wait on disk. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { PendingLinks } from '../../../../../electron/main/links/pending-links.ts';
import type { SystemKeychain } from '../../../../../electron/main/lock/sealing-key.ts';

function installation(available = true) {
  const folder = mkdtempSync(join(tmpdir(), 'links-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const keychain: SystemKeychain = {
    available,
    backend: 'test',
    seal: async (text) => Buffer.from(text).reverse(),
    open: async (sealed) => Buffer.from(sealed).reverse().toString(),
  };
  const logged: string[] = [];
  const start = () =>
    new PendingLinks(folder, { keychain: async () => keychain, changed: () => undefined, log: (line) => logged.push(line) });
  return { folder, file: join(folder, 'links.json'), logged, start };
}

test.each([true, false])('a link waits once across a restart, and then leaves no file (keychain: %s)', async (available) => {
  const { folder, file, start } = installation(available);
  await start().add('link', 'secret');
  await start().add('link', 'secret');
  expect(readFileSync(file, 'utf8').includes('secret')).toBe(!available);
  const links = await start().all();
  expect(links).toMatchObject([{ kind: 'link', text: 'secret' }]);
  await start().remove(links[0]?.id ?? '');
  expect(readdirSync(folder)).toEqual([]);
});

test('many links displace the oldest link, but no invitation', async () => {
  const links = installation().start();
  await links.add('invitation', 'file');
  await Promise.all([...'abcdefghijkl'].map((text) => links.add('link', text)));
  expect((await links.all()).map(({ text }) => text)).toEqual([...'lkjihgfedc', 'file']);
});

test('a damaged file is logged without its content, and new links still wait', async () => {
  const { file, logged, start } = installation();
  writeFileSync(file, 'secret');
  await start().add('link', 'new');
  expect(await start().all()).toMatchObject([{ text: 'new' }]);
  expect(logged).toEqual([expect.not.stringContaining('secret')]);
});
