/** The owner hosts a network in a new installation, and shares data with a customer who has never seen Vouchsafe. */

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readInvitation } from '../../../core/features/listings/rules/invitation.ts';
import { readNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { ask } from '../kit/bridge.ts';
import { clicksDuring } from '../kit/clicks.ts';
import { handsAt } from '../kit/hands.ts';
import { beginValidator, expectGoodLayout, networkOf, patience, says, setUpProfile, startApp } from '../kit/installations.ts';
import { confirmNewPhrase } from '../kit/secret-page.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { hearShell } from '../kit/system-words.ts';
import { bilingualPicture } from '../kit/window-checks.ts';
import { expectNoMoney } from './money-words.ts';
import { fileOf, folder, scene } from './scene.ts';

const networkCode = /^[0-9A-F]{4}(-[0-9A-F]{4}){4}$/;
const partnerCode = /^[0-9A-F]{4}(-[0-9A-F]{4}){5}$/;

const invitation = fileOf('boiler');
let port = 0;
let clicks = 0;

const counted = async (work: () => Promise<unknown>) => {
  clicks += await clicksDuring(scene.owner, work);
};
const admissions = async () => ask(scene.owner.window, 'ownNetwork.admissions', await networkOf(scene.owner));

test('the form refuses an invalid address and a taken port, and creates nothing', async () => {
  const { owner } = scene;
  [port = 0] = await freePorts(1);
  const { window } = owner;
  const { press, type } = handsAt(window);
  await counted(async () => {
    await handsAt(window).begin('Run a network here');
    await press('Continue');
  });
  await type({ 'Name of the network': 'Valley Works', 'Name or address of this computer': 'not a name', Port: String(port) });
  await press('Make the network');
  await says(owner, 'Enter the name or address under which other computers reach this one.');
  await type({ 'Name or address of this computer': '127.0.0.2' });
  await says(owner, /^127.0.0.2 is a loopback address/);
  await expectGoodLayout(owner, 'host-form');
  const other = createServer().listen(port, '127.0.0.2');
  await once(other, 'listening');
  await press('Make the network');
  await says(owner, `Another program uses port ${port}.`);
  await once(other.close(), 'close');
  expect((await ask(window, 'app.get', {})).networks).toEqual([]);
});

test('the host is a member of its network without an approval', async () => {
  const { owner } = scene;
  const shell = await hearShell(owner.app);
  await counted(() => handsAt(owner.window).press('Make the network'));
  await says(owner, 'Valley Works is running');
  // Sharing needs no second role, but the search for money words should cover the buyer's screens too.
  await owner.window.getByText('I need data').click();
  await counted(() => setUpProfile(owner, 'Ada', 'Ada Pumps Ltd'));
  expect(await ask(owner.window, 'identity.get', {})).toMatchObject({ state: 'enrolled' });
  expect((await shell.notices()).join()).not.toMatch(/proposal|application/i);
  await bilingualPicture(owner, 'host-home');
});

test('a newcomer who has coins is not shown them, and can ask how to trade', async () => {
  const { owner } = scene;
  const [own] = (await ask(owner.window, 'identity.get', {})).pseudonyms;
  await ask(owner.window, 'ownNetwork.fund', { ...(await networkOf(owner)), address: own?.address ?? '', amount: String(10n ** 19n) });
  await says(owner, 'The market');
  await expectNoMoney(owner, 'new-home');
  await handsAt(owner.window).press('Show me how');
  await says(owner, 'Get paid');
});

test('Home leads to an invitation that names one port and carries an admission', async () => {
  const { owner } = scene;
  const { press, type } = handsAt(owner.window);
  const readings = join(folder, 'Boiler.csv');
  const rows = Array.from({ length: 12 }, (_, hour) => `${new Date(Date.UTC(2026, 0, 1, hour)).toISOString()},${hour % 4}.5`);
  writeFileSync(readings, ['time,outlet (bar)', ...rows].join('\n'));
  await willChoose(owner.app, readings);
  await willSaveTo(owner.app, invitation);
  await counted(async () => {
    await press('Share data');
    await press('Choose files');
    await press('Import 12 rows');
    await says(owner, 'What others can see');
    await says(owner, /^127.0.0.2 is a loopback address/);
    await type({ Partner: 'Acme' });
    await owner.window.getByText('Let the partner join the network with this file').click();
    await bilingualPicture(owner, 'host-share');
    await press('Save the invitation');
    await press('Copy the mail');
  });
  await bilingualPicture(owner, 'host-invited');
  const { network, admission } = readInvitation(readFileSync(invitation, 'utf8'));
  const { pkg, proxies, chain } = readNetworkFile(network).network;
  const urls = [pkg.url, ...proxies.map(({ url }) => url), ...chain.rpcUrls];
  expect([...new Set(urls.map((url) => new URL(url).host))]).toEqual([`127.0.0.2:${port}`]);
  expect(admission).toBeDefined();
  expect(await admissions()).toMatchObject([{ invitee: 'Acme', state: 'open' }]);
});

test('one call with one code for each side confirms the share, after at most 14 clicks of the host', async () => {
  const { owner } = scene;
  // The page must still show the code after the lock has cleared the window.
  const [share] = await ask(owner.window, 'share.list', {});
  await ask(owner.window, 'lock.lock', {});
  await ask(owner.window, 'lock.unlock', {});
  await willSaveTo(owner.app, join(folder, 'spare.vouchsafe-share'));
  await ask(owner.window, 'share.save', { shareId: share?.shareId ?? '' });
  const customer = await startApp({ words: [invitation] });
  onTestFinished(() => customer.close());
  const { press, type } = handsAt(customer.window);
  await says(customer, await owner.window.getByText(networkCode).innerText());
  await press('Join this network');
  await type({ 'Name on this computer': 'Ann', 'Your real name': 'Acme Ltd', 'How to reach you': 'ann@example.org' });
  await press('Set up the profile');
  await confirmNewPhrase(customer.app);
  const typed = await customer.window.getByText(partnerCode).innerText(patience);
  await says(owner, 'Who has asked');
  await expectGoodLayout(owner, 'host-call');
  await counted(async () => {
    await owner.window.getByRole('textbox', { name: 'Partner’s code' }).and(owner.window.locator(':focus')).fill(typed);
    await handsAt(owner.window).press('Confirm');
  });
  await customer.window.locator('canvas').first().waitFor(patience);
  expect(clicks).toBe(14);
  expect(await admissions()).toMatchObject([{ state: 'withdrawn' }, { state: 'used', usedBy: { name: 'Acme Ltd' } }]);
});

test('the operator’s screens describe the network as one computer with one port', async () => {
  const { owner } = scene;
  const { window } = owner;
  const { become, open, pick, press, agree } = handsAt(window);
  await become('Operator');
  await says(owner, 'Network is working');
  await says(owner, `TCP port ${port}`);
  expect(await window.getByRole('main').innerText()).not.toMatch(/single company|switch off|Companies/);
  await expectGoodLayout(owner, 'host-overview');
  await pick('Actions for this network', 'Stop');
  await says(owner, 'Stop this network?');
  await agree('Cancel');
  await open('Validators');
  await says(owner, /^The whole network runs on this computer/);
  const validators = window.getByRole('row', { name: /^Validator \d\.\d .*Running/ });
  await expect.poll(() => validators.count(), patience).toBe(12);
  await bilingualPicture(owner, 'host-validators');
  await validators.first().click();
  await window.getByRole('dialog', { name: 'Validator 1.1' }).getByText('11 of 11').waitFor();
  await window.keyboard.press('Escape');
  await press('Actions for group 1');
  await says(owner, /^Here, all groups stop together/);
  await window.keyboard.press('Escape');
  await window.getByRole('link', { name: 'Run a validator' }).click();
  await says(owner, /^This network is closed/);
  await bilingualPicture(owner, 'host-own-validator');
  await open('Storage');
  await bilingualPicture(owner, 'host-storage');
  await open('Authorities');
  await says(owner, `TCP port ${port}`);
  await bilingualPicture(owner, 'host-authorities');
  await become('Ada');
});

test('a newcomer who wants to run a validator in this closed network gets a node', async () => {
  const { owner } = scene;
  const newcomer = await beginValidator(owner);
  onTestFinished(() => newcomer.close());
  const { press, type } = handsAt(newcomer.window);
  await says(newcomer, /^Valley Works is a closed network/);
  await type({ 'Name of your company': 'Birch', 'Name or address of this computer': '127.0.0.1' });
  await expectGoodLayout(newcomer, 'host-validator-node');
  await press('Start the authority');
  await says(newcomer, 'Found a network');
  expect((await ask(newcomer.window, 'app.get', {})).networks).toMatchObject([{ isNode: true, stage: 'unjoined' }]);
});
