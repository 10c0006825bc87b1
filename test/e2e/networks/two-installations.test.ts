/**
 * An operator runs a network of single services, as released versions made it.
 * A buyer joins from a second installation over 127.0.0.2 and buys data.
 * The operator then settles the debt, moves to a new installation, and converts the network to one port. The tests build on each other.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, listedAt, moved, moveTo, patience, says, setUpProfile, start } from '../kit/installations.ts';
import { paid } from '../kit/sample-trade.ts';
import { confirmNewPhrase } from '../kit/secret-page.ts';
import { importFewRows, offered, record, requireFewRows } from '../kit/small-trade.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { hearShell } from '../kit/system-words.ts';

const folder = newFolder();
const networkFile = join(folder, 'network.json');
let operator: RunningApp;
let buyer: RunningApp;
let code: string;
let offerId: string;

const identity = () => ask(buyer.window, 'identity.get', {});
const balance = async () => (await identity()).pseudonyms[0]?.balance;
const coins = (count: bigint) => String(count * 10n ** 18n);

beforeAll(async () => {
  operator = await start();
  buyer = await start();
});
afterAll(() => Promise.all([operator.close(), buyer.close()]));

test('the operator of single services for other computers gets a profile', async () => {
  const { app, window } = operator;
  const plan = { name: 'Valley Works', proxies: 3, threshold: 2, open: true };
  await expect(ask(window, 'ownNetwork.create', { ...plan, host: 'not a name' })).rejects.toThrow('NETWORK_PLAN_INVALID');
  const { networkId } = await ask(window, 'ownNetwork.create', { ...plan, host: '127.0.0.2' });
  const person = { name: 'Ada', realName: 'Ada Pumps Ltd', contact: 'ada@example.org', restore: false };
  await Promise.all([ask(window, 'profile.create', { ...person, roles: ['owner'], network: { own: networkId } }), confirmNewPhrase(app)]);
});

test('the invitation has a message, a fingerprint to compare, and a network file that lists the certificate authority', async () => {
  const { app, window } = operator;
  const { become, press } = handsAt(window);
  await become('Operator');
  await says(operator, 'Network is working');
  await press('Invite');
  await willSaveTo(app, networkFile);
  await press('Save the network file');
  await says(operator, `Saved as ${networkFile}`);
  await press('Copy the message');
  await says(operator, 'Copied');
  const { network, signer } = readNetworkFile(readFileSync(networkFile, 'utf8'));
  expect(await app.evaluate(({ clipboard }) => clipboard.readText())).toContain(`vouchsafe://network?signer=${signer}`);
  expect(network.authority?.host).toBe('127.0.0.2');
  await expect(fetch(`${network.pkg.url}/v1/info`)).rejects.toMatchObject({ cause: { message: expect.stringMatching(/certificate/) } });
  code = await window.getByText(/^[0-9A-F]{4}(-[0-9A-F]{4}){4}$/).innerText();
  await expectGoodLayout(operator, 'joining-invite');
  await window.keyboard.press('Escape');
});

test('the buyer compares the fingerprint and applies for membership, and the operator is notified', async () => {
  const shell = await hearShell(operator.app);
  const { app, window } = buyer;
  const { press } = handsAt(window);
  await window.getByRole('button', { name: /^I got an invitation/ }).click();
  await willChoose(app, networkFile);
  await press('Choose a file');
  await says(buyer, code);
  await expectGoodLayout(buyer, 'joining-code');
  await press('Join this network');
  for (const role of ['I need data', 'I have data to share']) await window.getByText(role).click();
  await setUpProfile(buyer, 'Carl', 'Carl Analytics GmbH');
  await says(operator, 'One application waits for you');
  await expectGoodLayout(operator, 'joining-overview');
  expect(await shell.notices()).toEqual(['Somebody wants to join: An application to Valley Works waits for your decision.']);
  await shell.followNotice();
  await says(operator, 'Carl Analytics GmbH');
});

test('after the approval, the buyer is enrolled and gets the starting coins, even if each app is locked for a while', async () => {
  const { open, choose, type, press } = handsAt(operator.window);
  await ask(buyer.window, 'lock.lock', {});
  await open('Members');
  await choose(/Carl Analytics/);
  await type({ 'Starting coins': '40' });
  await expectGoodLayout(operator, 'joining-application');
  await press('Approve');
  await says(operator, /^The member’s program finishes joining/);
  await ask(operator.window, 'lock.lock', {});
  await ask(buyer.window, 'lock.unlock', {});
  await expect.poll(async () => (await identity()).pseudonyms.length, patience).toBe(4);
  expect(await balance()).toBe('0');
  await ask(operator.window, 'lock.unlock', {});
  await expect.poll(balance, patience).toBe(coins(40n));
});

test('the buyer buys data from the other installation', async () => {
  const requestId = await requireFewRows(buyer.window);
  const datasetId = await importFewRows(operator, 'Pump 7');
  await record(operator.window, datasetId);
  ({ offerId } = await ask(operator.window, 'offer.make', { requestId, datasetId, columns: null }));
  await offered(operator.window, offerId);
  await ask(buyer.window, 'purchase.accept', { offerId });
  await paid(buyer.window, offerId);
  await expect.poll(balance, patience).toBe(coins(35n));
});

test("the operator sees the buyer's coins, and finds the blocks of the trade and of the buyer's pseudonym", async () => {
  const { window } = operator;
  const { become, open, choose } = handsAt(window);
  const row = (list: string, hasText: RegExp) => window.getByRole('grid', { name: list }).getByRole('row').filter({ hasText });
  await become('Operator');
  await open('Members');
  await choose(/Carl Analytics/);
  await says(operator, '35 coins');
  await row('Coins sent', /40\scoins$/).waitFor();

  await window.evaluate(() => location.assign('#/advanced/blocks'));
  const search = window.getByRole('searchbox', { name: /^Search by block/ });
  const recorded = row('Blocks', /Dataset recorded/);
  await recorded.first().waitFor();
  await search.fill(`#${offerId.slice(0, 12)}`);
  await recorded.first().waitFor({ state: 'detached' });
  await row('Blocks', /Offer bought, 5\scoins/).waitFor();
  await search.fill((await identity()).pseudonyms[0]?.address ?? '');
  await row('Blocks', /Coins sent.*, 40\scoins/).waitFor();
  expect(await row('Blocks', /Pseudonym registered/).count()).toBe(1);
});

test('the operator sees who owes what, marks a debt as paid and saves the settlement statement', async () => {
  const { app, window } = operator;
  const { become, open, choose, type, press, pick } = handsAt(window);
  await become('Operator');
  await open('Settlement');
  await window.getByRole('row', { name: /Ada Pumps Ltd Is owed 5 coins/ }).waitFor();
  await press('Set rate…');
  await type({ 'One coin is worth': '2.50', 'First day': '2020-01-01' });
  await press('Set rate');
  await choose(/Carl Analytics GmbH Owes €12.50/);
  await press('Mark as paid…');
  await type({ Note: 'Invoice 17' });
  await press('Mark as paid');
  await says(operator, /^You marked €12.50 as paid/);
  await window.getByRole('row', { name: /Carl Analytics GmbH Paid €12.50/ }).waitFor();
  const path = join(folder, 'statement.csv');
  await willSaveTo(app, path);
  await pick('Save statement', 'CSV');
  await window.getByText(path).waitFor();
  expect(readFileSync(path, 'utf8')).toMatch(/,Purchase,.*,-5,2\.5,-12\.50,EUR/);
  await expect.poll(() => ask(buyer.window, 'statement.list', {}).catch(String), patience).toMatchObject([{ money: { owed: '-12.50' } }]);
});

test('in a new installation, a backup restores the network’s TLS certificates and the record of paid debts', async () => {
  operator = await moved(operator);
  await expect.poll(() => ask(buyer.window, 'network.status', {}), patience).toMatchObject({ online: true, pkg: 'reachable' });
  await handsAt(operator.window).open('Overview');
  await says(operator, 'Repeat your revocations in Valley Works');
  await expectGoodLayout(operator, 'restore-operator');
  await handsAt(operator.window).open('Settlement');
  await operator.window.getByRole('row', { name: /Carl Analytics GmbH.*Settled/ }).waitFor();
  await expect.poll(balance, patience).toBe(coins(35n));
});

test('the operator replaces the certificates, and the buyer follows', async () => {
  const { window } = operator;
  await window.evaluate(() => location.assign('#/advanced/services'));
  await handsAt(window).press('Replace the certificates');
  await handsAt(window).agree('Replace the certificates');
  await says(operator, /^The certificates are replaced/, 120_000);
  await expectGoodLayout(operator, 'certificates');
  await ask(buyer.window, 'lock.lock', {});
  await ask(buyer.window, 'lock.unlock', {});
  await expect.poll(() => ask(buyer.window, 'network.status', {}), patience).toMatchObject({ online: true, pkg: 'reachable' });
});

test('the network moves to one port, and then to a public name', async () => {
  const { become, open, press, agree, button } = handsAt(operator.window);
  await become('Operator');
  await open('Authorities');
  await press('Move to one port');
  expect(await button('Make the change').isDisabled()).toBe(true);
  await operator.window.getByText(/^Hand over control of the network’s coins/).click();
  await expectGoodLayout(operator, 'host-one-port');
  await agree('Make the change');
  await says(operator, 'The change has started.');
  await listedAt(operator, '127.0.0.2');
  await moveTo(operator, 'data.maker.example');
});

test('the operator adds a profile to its own network, without a file or an approval, although this computer cannot reach that name', async () => {
  const { window } = operator;
  await window.evaluate(() => {
    location.hash = '/welcome';
  });
  await window.getByRole('button', { name: /^I got an invitation/ }).click();
  await expectGoodLayout(operator, 'joining-own');
  await handsAt(window).press('Join “Valley Works” on this computer');
  await setUpProfile(operator, 'Bea', 'Bea Valves Ltd');
  await expect.poll(async () => (await ask(window, 'identity.get', {})).pseudonyms.length, patience).toBe(4);
  expect(await ask(window, 'identity.get', {})).toMatchObject({ state: 'enrolled' });
});
