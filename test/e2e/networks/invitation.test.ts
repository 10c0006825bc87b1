/** Newcomers join a network while its operator is away. Firewalls count their connections. The tests run in order. */

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { networkInvitationText, readJoiningFile } from '../../../core/features/fleets/rules/joining-file.ts';
import { readNetworkFile, signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { signerCode } from '../../../core/platform/rules/network/signer-code.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { type FirewalledNetwork, startFirewalledNetwork } from '../../kit/networks/firewalled-network.ts';
import { operatorKey } from '../../kit/networks/network-file.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { clicksDuring } from '../kit/clicks.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, openOutside, patience, says, setUpProfile, start, startApp } from '../kit/installations.ts';
import { choosePassphrase, confirmNewPhrase, shownPhrase } from '../kit/secret-page.ts';
import { chooseFile, willChoose } from '../kit/system-dialogs.ts';

const CLICKS_MAX = 6;
const passphrase = 'seven pumps hum in the valley tonight';
const folder = newFolder();
const home = join(folder, 'network');
let net: FirewalledNetwork;
let running: RunningApp;
let acme: Awaited<ReturnType<typeof invite>>;

beforeAll(async () => {
  net = await startFirewalledNetwork(home, { passphrase, cost: cheapCost });
  acme = await invite('Acme Ltd');
}, 600_000);
afterAll(async () => {
  await running.close();
  await net.end();
});

/** Returns an invitation whose network file leads through the firewalls, which count the connections. */
async function invite(invitee: string) {
  const path = join(folder, `${invitee}.vouchsafe-invitation`);
  await memberAt(home, { passphrase }).cli('node', 'invite', '--for', invitee, '--sender', 'Maker GmbH', '--out', path);
  const { admission, from } = readJoiningFile(readFileSync(path, 'utf8'));
  if (admission === undefined) throw new Error('the invitation has no admission');
  writeFileSync(path, networkInvitationText({ admission, from, invitee, network: net.networkFile }));
  return { path, secret: admission.secret.slice(2) };
}

const identity = () => ask(running.window, 'identity.get', {});
const arrivals = () => [...net.chain, net.authority, ...net.storage].reduce((sum, firewall) => sum + firewall.arrivals(), 0);

test('the app connects to a private address only after the member has allowed it', async () => {
  const { network } = JSON.parse(net.networkFile);
  network.contracts.markets[0].proxies[2].url = 'https://storage.test';
  const file = join(folder, 'valley.json');
  writeFileSync(file, signNetworkFile(network, operatorKey));
  // This web proxy refuses every tunnel, so the app never looks up the public name.
  const proxy = createServer();
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  running = await startApp({ environment: { https_proxy: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` } });
  const { app, window } = running;
  const { press, agree } = handsAt(window);

  await ask(window, 'lock.begin', { withPassphrase: false });
  await window.getByRole('button', { name: /^I got an invitation/ }).click();
  await willChoose(app, file);
  await press('Choose a file');
  await press('Join this network');
  await press('Continue offline');
  await setUpProfile(running, 'Ada', 'Ada Pumps Ltd');
  await press('Review the address');
  await window.getByRole('dialog').getByText(net.authority.place).waitFor();
  await expectGoodLayout(running, 'address-consent');
  expect(net.authority.arrivals()).toBe(0);

  await agree('Allow');
  await expect.poll(() => ask(window, 'network.status', {}), patience).toMatchObject({ pkg: 'reachable' });
});

test('a customer needs one file, one code and at most 6 clicks from an empty app to its membership', async () => {
  await running.close();
  running = await startApp();
  const arrivalsBefore = arrivals();
  const { app, window } = running;
  const { press, type } = handsAt(window);
  await says(running, 'I got an invitation');
  await handsAt(window).begin('Share data with a partner');
  await says(running, /^One of your two companies needs a server that both can reach/);
  await press('Back');
  await willChoose(app, acme.path);
  const clicks = await clicksDuring(running, async () => {
    await window.getByRole('button', { name: /^I got an invitation/ }).click();
    await press('Choose a file');
    await says(running, '“Maker GmbH” (unconfirmed)');
    await says(running, signerCode(readNetworkFile(net.networkFile).signer));
    await expectGoodLayout(running, 'invitation-file');
    expect(JSON.stringify(await ask(window, 'app.links', {}))).not.toContain(acme.secret);
    expect(arrivals()).toBe(arrivalsBefore);
    await press('Join this network');
    expect(await window.getByLabel('Your real name').inputValue()).toBe('Acme Ltd');
    expect(arrivals()).toBeGreaterThan(arrivalsBefore);
    await expectGoodLayout(running, 'invitation-profile');
    await type({ 'Name on this computer': 'Ada', 'How to reach you': 'ada@example.org' });
    await press('Set up the profile');
    await confirmNewPhrase(app);
    await says(running, 'Hello, Ada');
  });
  expect(clicks).toBe(CLICKS_MAX);
  expect(await identity()).toMatchObject({ state: 'enrolled', roles: ['owner', 'consumer'] });
  expect(await ask(window, 'app.links', {})).toMatchObject({ networkInvitations: [] });
  const logs = JSON.stringify([running.output(), await ask(window, 'app.logs', { service: null }), await ask(window, 'app.tasks', {})]);
  expect(logs).not.toContain(acme.secret);
});

test('a forwarded invitation opens by a double click, and its second user is told that it is used', async () => {
  await running.close();
  running = await startApp({ words: [acme.path] });
  const { app, window } = running;
  const { press, type } = handsAt(window);
  await press('Join this network');
  await type({ 'Name on this computer': 'Bea', 'Your real name': 'Bea Valves', 'How to reach you': 'bea@example.org' });
  await window.getByText('Also protect my keys with a passphrase').click();
  await press('Set up the profile');
  await choosePassphrase(app, passphrase);
  await confirmNewPhrase(app);
  await says(running, /^This invitation has been used already/);
  expect(await identity()).toMatchObject({ state: 'pending' });
  await expectGoodLayout(running, 'invitation-used');
  expect((await ask(window, 'app.get', {})).keychain.mode).toBe('keychain-and-passphrase');
});

test('a new invitation admits the waiting application', async () => {
  const { path } = await invite('Bea Valves');
  await openOutside(running, path);
  await says(running, /^Bea has applied to join, and is still waiting/);
  await expectGoodLayout(running, 'invitation-again');
  await handsAt(running.window).agree('Use the invitation');
  await expect.poll(identity, patience).toMatchObject({ state: 'enrolled' });
  await running.window.getByText('This invitation has been used already').waitFor({ state: 'detached' });
  expect((await ask(running.window, 'app.get', {})).profiles).toHaveLength(1);
});

test('a profile that began without a network joins with its phrase and dataset, and is told that its watched folder uploads', async () => {
  await running.close();
  running = await start();
  const { app, window } = running;
  const { press, type, agree } = handsAt(window);
  const [, phrase] = await Promise.all([ask(window, 'profile.createStandalone', { name: 'Cleo' }), confirmNewPhrase(app)]);
  const inbox = newFolder();
  const writeReadings = (path: string, month: number) =>
    writeFileSync(path, `time,outlet (bar)\n2026-0${month}-01T00:00Z,2.5\n2026-0${month}-01T01:00Z,3.5\n`);
  writeReadings(join(folder, 'january.csv'), 1);
  const { token } = await chooseFile(app, window, 'data', join(folder, 'january.csv'));
  const settings = { name: 'January', columns: null, pseudonymIndex: 0, savePreset: { name: 'Boiler' } };
  const { datasetId } = await ask(window, 'dataset.import', { file: token, ...settings });
  await willChoose(app, inbox);
  await ask(window, 'watch.begin', {});
  await ask(window, 'watch.change', { quietSeconds: 1, uploads: true });

  await openOutside(running, (await invite('Cleo Boilers')).path);
  await agree('Join the network');
  await press('Join this network');
  await type({ 'How to reach you': 'cleo@example.org' });
  await press('Join');
  await says(running, 'Hello, Cleo');
  expect((await ask(window, 'app.get', {})).profiles).toMatchObject([{ name: 'Cleo', networkName: 'Valley' }]);
  expect(await identity()).toMatchObject({ state: 'enrolled' });
  expect(await shownPhrase(app, window)).toBe(phrase);

  writeReadings(join(inbox, 'february.csv'), 2);
  const datasets = async () => (await ask(window, 'dataset.list', {})).items;
  await expect.poll(datasets, patience).toMatchObject([{ state: 'ready' }, { datasetId, rows: 2, state: 'imported' }]);
});
