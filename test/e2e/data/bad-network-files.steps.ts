/** Tests invalid network files. The app must explain the problem, make no profile, and accept the next valid file. */

import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { picture } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { running } from '../kit/journey.ts';
import { file, reopen } from './import-screen.ts';

const dropNetwork = 'Drop the invitation here';

/** Returns the valid network file. */
const good = (): Record<string, unknown> => JSON.parse(readFileSync(path, 'utf8'));
let path = '';
beforeAll(async () => {
  const [network] = (await ask(running.window, 'app.get', {})).networks;
  path = join(running.userData, 'networks', network?.id ?? '', 'network.json');
});
const otherKey = () => {
  const { publicKey } = generateKeyPairSync('ed25519');
  return `0x${publicKey.export({ type: 'spki', format: 'der' }).subarray(-32).toString('hex')}`;
};

test.each<[string, () => string, string, RegExp]>([
  ['plain text', () => 'this is a letter, not a network\n', 'NETWORK_FILE_MALFORMED', /network/],
  ['unrelated JSON', () => '{"name":"a","version":"1.0.0"}', 'NETWORK_FILE_MALFORMED', /network/],
  ['a file whose name field was changed after signing', () => changed(good(), 'name'), 'NETWORK_FILE_SIGNATURE_INVALID', /sign/],
  ['a replaced signer', () => withSigner(good(), otherKey()), 'NETWORK_FILE_SIGNATURE_INVALID', /sign/],
  ['an oversized file', () => JSON.stringify({ ...good(), more: 'x'.repeat(1 << 20) }), 'NETWORK_FILE_MALFORMED', /far larger/],
])('refuses %s', async (name, make, code, words) => {
  const { window } = running;
  const before = (await ask(window, 'app.get', {})).profiles.length;
  await reopen('/welcome');
  await window.getByRole('button', { name: /^I got an invitation/ }).click();
  await drop(window, dropNetwork, file(`${name.replaceAll(/\W/g, '-')}.json`, make()));
  expect(await alertOf(window, code)).toMatch(words);
  await picture(running.app, `bad-network-${code.toLowerCase()}`);
  expect(await window.getByRole('button', { name: 'Join this network' }).count()).toBe(0);
  await window.getByRole('button', { name: 'Choose another file' }).click();
  await drop(window, dropNetwork, file('good.json', JSON.stringify(good())));
  await window.getByRole('button', { name: 'Join this network' }).waitFor();
  expect((await ask(window, 'app.get', {})).profiles.length).toBe(before);
});

test('refuses two files where one is expected', async () => {
  const { window } = running;
  await reopen('/welcome');
  await window.getByRole('button', { name: /^I got an invitation/ }).click();
  await drop(window, dropNetwork, file('one.json', '{}'), file('two.json', '{}'));
  expect(await alertOf(window, 'FILE_NOT_ONE')).toMatch(/several files/);
});

function changed(document: Record<string, unknown>, field: string): string {
  const text = JSON.stringify(document);
  const inner = (document.network ?? document) as Record<string, unknown>;
  return text.replace(JSON.stringify(inner[field]), JSON.stringify(`${inner[field]}!`));
}

function withSigner(document: Record<string, unknown>, signer: string): string {
  return JSON.stringify(document).replace(/"signer":"0x[0-9a-f]{64}"/, `"signer":"${signer}"`);
}
