/** The network's old addresses fall silent. The member opens the new file once, for its profile and its delegate. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../core/base/bytes.ts';
import { networkIn } from '../../core/services/network/renewal.ts';
import { openNetworkOperator } from '../../core/services/operator/operator.ts';
import { signNetworkFile } from '../../core/sharing/network-file.ts';
import { type FirewalledNetwork, startFirewalledNetwork } from '../kit/networks/firewalled-network.ts';
import { operatorKey } from '../kit/networks/network-file.ts';
import { freePortsInARow } from '../kit/networks/story-network.ts';
import { cheapCost } from '../kit/runner/cheap-passphrase.ts';
import { newFolder, type RunningApp } from './app.ts';
import { ask } from './bridge.ts';
import { handsAt } from './hands.ts';
import { expectGoodLayout, patience, says, start } from './installations.ts';
import { confirmNewPhrase } from './secret-page.ts';
import { willChoose } from './system-dialogs.ts';

const folder = newFolder();
const home = join(folder, 'network');
const file = join(folder, 'valley.json');
const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };
let net: FirewalledNetwork;
let running: RunningApp;

beforeAll(async () => {
  net = await startFirewalledNetwork(home, lock);
  running = await start();
}, 600_000);
afterAll(async () => {
  await running.close();
  await net.end();
});

/** A source gives the profile a delegate. */
async function joinWithSource(): Promise<void> {
  const { app, window } = running;
  writeFileSync(file, net.networkFile);
  await willChoose(app, file);
  const [chosen] = await ask(window, 'file.choose', { kind: 'network' });
  const profile = { name: 'Ada', realName: 'Ada', contact: 'ada@example.org', network: { file: chosen?.token ?? '' }, restore: false };
  await Promise.all([ask(window, 'profile.create', { ...profile, roles: ['owner'] }), confirmNewPhrase(app)]);
  const operator = await openNetworkOperator(home, (await networkIn(home)).network, lock);
  try {
    await expect.poll(operator.applications, patience).toHaveLength(1);
    for (const { applicationId } of await operator.applications()) await operator.decide(applicationId, 'approve', '');
    await expect.poll(async () => (await ask(window, 'identity.get', {})).pseudonyms, patience).not.toEqual([]);
    for (const { address } of (await ask(window, 'identity.get', {})).pseudonyms) await operator.fund(address as Hex, 10n ** 19n);
  } finally {
    await operator.close();
  }
  await ask(window, 'source.add', { name: 'Kiln', url: `influx://127.0.0.1:${await freePortsInARow(1)}` });
}

const heldFiles = () => globSync(join(running.userData, 'profiles/**/network.json')).map((path) => readFileSync(path, 'utf8'));

/** Opens a file that lists the services themselves, in place of their firewalls. */
async function openMovedFile(key: Uint8Array): Promise<string> {
  const { network } = JSON.parse((await networkIn(home)).text);
  const text = signNetworkFile({ ...network, serial: network.serial + 1 }, key);
  writeFileSync(file, text);
  await willChoose(running.app, file);
  await handsAt(running.window).press('Choose a file');
  return text;
}

test('a member is told the remedy, and only the genuine file reaches the profile and its delegate', async () => {
  const { window } = running;
  await joinWithSource();
  net.dropAll();
  await window.evaluate(() => location.assign('#/settings/network'));
  await says(running, /If the network has moved, members open/);
  await window.getByText('Has the network moved?').click();
  await openMovedFile(new Uint8Array(32).fill(8));
  await says(running, /It may be forged/);
  await expectGoodLayout(running, 'moved-forged');
  expect(heldFiles()).toEqual([net.networkFile, net.networkFile]);

  const text = await openMovedFile(operatorKey);
  await says(running, 'Your network file is up to date');
  expect(heldFiles()).toEqual([text, text]);
  await window.getByRole('banner').getByRole('button', { name: 'Valley: Online' }).waitFor();
  await expectGoodLayout(running, 'moved-done');
  expect(await ask(window, 'source.list', {})).toMatchObject([{ name: 'Kiln' }]);
});
