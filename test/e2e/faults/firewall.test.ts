/**
 * A newcomer joins behind a firewall that drops every packet. The window shows nothing green until the network answers.
 * Later the network moves, and the member opens the new file once, for its profile and its delegate. The tests run in order.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { openNetworkOperator } from '../../../core/program/operator/operator.ts';
import { type FirewalledNetwork, startFirewalledNetwork } from '../../kit/networks/firewalled-network.ts';
import { operatorKey } from '../../kit/networks/network-file.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, patience, says, setUpProfile, start } from '../kit/installations.ts';
import { willChoose } from '../kit/system-dialogs.ts';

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

const dot = (text: string) => running.window.getByRole('banner').getByRole('button', { name: `Valley: ${text}` });
const go = (path: string) => running.window.evaluate((hash) => location.assign(hash), `#${path}`);

test('a newcomer learns which ports do not answer, and keeps the application', async () => {
  const { app, window } = running;
  const { press } = handsAt(window);
  writeFileSync(file, net.networkFile);
  net.dropAll();
  await window.getByRole('button', { name: /^I got an invitation/ }).click();
  await willChoose(app, file);
  await press('Choose a file');
  await press('Join this network');
  await says(running, 'The server’s port cannot be reached');
  expect(await window.getByRole('textbox').count()).toBe(0);
  await expectGoodLayout(running, 'firewall-test');
  await press('Copy the sentence');
  await says(running, 'Copied');
  expect(await app.evaluate(({ clipboard }) => clipboard.readText())).toMatch(/^Please allow outgoing TCP connections .* to \[::1\]:\d+/);
  await press('Continue offline');
  await setUpProfile(running, 'Ada', 'Ada Pumps Ltd');
  await press('Connection details');
  await window.getByText(`The operator's service does not answer at ${net.authority.place}.`).waitFor();
  await press('Copy for your IT department');
  await says(running, 'Copied');
  expect(await app.evaluate(({ clipboard }) => clipboard.readText())).toContain(net.authority.place);
  await expectGoodLayout(running, 'firewall-details');
  await window.keyboard.press('Escape');
  await says(running, /^Your application is saved/);
  await expectGoodLayout(running, 'firewall-home');
  await dot('Offline').click();
  await says(running, 'No answer of the network has been verified recently.');
  await says(running, /^The chain does not answer at \[::1\]:\d+/);
  await expectGoodLayout(running, 'firewall-connection');
  await go('/settings/identity');
  await says(running, 'Being sent');
  await press('See the application');
  expect(await window.getByLabel('Your real name').inputValue()).toBe('Ada Pumps Ltd');
  await expectGoodLayout(running, 'firewall-application');
  await press('Cancel');
});

test('the application is sent automatically once the authority is reachable, and Online shows once all services are', async () => {
  for (const firewall of [...net.chain, net.authority]) firewall.allow();
  await says(running, 'Awaiting approval', 120_000);
  await dot('Limited').click();
  await says(running, 'Too few storage nodes can be reached');
  await expectGoodLayout(running, 'firewall-storage');
  net.allowAll();
  await dot('Online').waitFor();
  await says(running, "The network's answers are verified.");
});

/** Approves the waiting application, and adds a source, which gives the profile a delegate. */
async function admitWithSource(): Promise<void> {
  const { window } = running;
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

test('after a network moves, the app says what to do, and profile and delegate accept only the genuine network file', async () => {
  const { window } = running;
  await admitWithSource();
  net.dropAll();
  await go('/settings/network');
  await says(running, /If the network has moved, members open/);
  await window.getByText('Has the network moved?').click();
  await openMovedFile(new Uint8Array(32).fill(8));
  await says(running, /It may be forged/);
  await expectGoodLayout(running, 'moved-forged');
  expect(heldFiles()).toEqual([net.networkFile, net.networkFile]);

  const text = await openMovedFile(operatorKey);
  await says(running, 'Your network file is up to date');
  expect(heldFiles()).toEqual([text, text]);
  await dot('Online').waitFor();
  await expectGoodLayout(running, 'moved-done');
  expect(await ask(window, 'source.list', {})).toMatchObject([{ name: 'Kiln' }]);
});
