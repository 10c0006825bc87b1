/** Three companies create a shared network in the app. A buyer joins, and buys data while one company is offline. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { approveProposal, expectGoodLayout, patience, runAuthority, says, setUpProfile, start } from '../kit/installations.ts';
import { paid } from '../kit/sample-trade.ts';
import { importFewRows, offered, record, requireFewRows } from '../kit/small-trade.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';

const host = '127.0.0.2';
const judges =
  /^If bought data fails its check, Vouchsafe complains by itself, and 2 of these companies check the data and decide: Alder, Birch, Cedar\./;
let alder: RunningApp;
let birch: RunningApp;
let cedar: RunningApp;
let buyer: RunningApp;
let code: string;

const balanceAt = async ({ window }: RunningApp) => (await ask(window, 'identity.get', {})).pseudonyms[0]?.balance;
const hasCoins = (running: RunningApp, count: bigint) => expect.poll(() => balanceAt(running), patience).toBe(String(count * 10n ** 18n));

async function admit(company: RunningApp, name: string): Promise<void> {
  const { open, choose, press, button } = handsAt(company.window);
  await open('Members');
  await choose(new RegExp(name));
  await press('Approve');
  await button('Approve').waitFor({ state: 'detached' });
  await open('Authorities');
}

beforeAll(async () => {
  alder = await start();
  birch = await start();
  cedar = await start();
  buyer = await start();
});
afterAll(() => Promise.all([alder, birch, cedar, buyer].map((running) => running.close())));

test('the app refuses an invalid company address, and uses valid addresses to invite two companies to found a network', async () => {
  const addresses = await Promise.all([runAuthority(birch, 'Birch', host), runAuthority(cedar, 'Cedar', host)]);
  const { window } = alder;
  const { type, press } = handsAt(window);
  await handsAt(window).begin('Share data with a partner');
  await window.getByRole('button', { name: /^Run a network here/ }).click();
  await window.getByText('Share control with other companies').click();
  await type({ 'Name of the network': 'Valley Works', 'Name or address of this computer': host, 'Name of your company': 'Alder' });
  await type({ 'Addresses of the other companies': 'Birch' });
  await press('Make the network');
  await says(alder, 'NODE_ADDRESS_INVALID');
  expect((await ask(window, 'app.get', {})).networks).toEqual([]);
  await type({ 'Addresses of the other companies': addresses.join('\n') });
  await expectGoodLayout(alder, 'founding-form');
  await press('Make the network');
  const waiting = await window.getByText(/^Compare this code by phone/).innerText(patience);
  code = waiting.slice(waiting.lastIndexOf(': ') + 2);
  await expectGoodLayout(alder, 'founding-waiting');
  await says(birch, 'Proposal by Alder');
  await expectGoodLayout(birch, 'founding-invitation');
});

test("the founding finishes while the founder's app is locked, once both invitees have checked the code and approved", async () => {
  await approveProposal(birch, code);
  await says(alder, 'Waiting for the approval of Cedar.');
  await ask(alder.window, 'lock.lock', {});
  await approveProposal(cedar, code);
  for (const company of [birch, cedar]) await says(company, '3 of 3 authorities work, and 2 are needed');
  await ask(alder.window, 'lock.unlock', {});
  await says(birch, 'The network keeps working if one authority fails.');
  await expectGoodLayout(birch, 'authorities-three');
});

test('Overview shows every company, and says that one may switch off', async () => {
  const { open, row } = handsAt(birch.window);
  await open('Overview');
  await says(birch, 'Network is working');
  await says(birch, 'Can we switch off now? Yes, for a while');
  await row(/^Cedar Working \d+\.\d+\.\d+ /).scrollIntoViewIfNeeded();
  await expectGoodLayout(birch, 'overview-companies');
});

test('members join and get their coins once two companies have approved them', async () => {
  const file = join(newFolder(), 'network.json');
  await handsAt(birch.window).press('Invite');
  await willSaveTo(birch.app, file);
  await handsAt(birch.window).press('Save the network file');
  await says(birch, `Saved as ${file}`);
  await birch.window.keyboard.press('Escape');
  await handsAt(cedar.window).pick('Profile Operator; switch', 'Add a profile');
  for (const member of [buyer, cedar]) {
    await member.window.getByRole('button', { name: /^I got an invitation/ }).click();
    await willChoose(member.app, file);
    await handsAt(member.window).press('Choose a file');
    await says(member, judges);
    await handsAt(member.window).press('Join this network');
  }
  await buyer.window.getByText('I need data').click();
  await setUpProfile(buyer, 'Carl', 'Carl Analytics');
  await setUpProfile(cedar, 'Ada', 'Ada Pumps');
  for (const name of ['Carl Analytics', 'Ada Pumps']) await admit(alder, name);
  await says(buyer, 'Your request to join needs the approval of a majority of the operator’s companies.');
  expect(await ask(buyer.window, 'identity.get', {})).toMatchObject({ state: 'pending', undecided: ['Birch', 'Cedar'] });
  for (const name of ['Carl Analytics', 'Ada Pumps']) await admit(birch, name);
  for (const member of [buyer, cedar]) await hasCoins(member, 100n);
});

test('the buyer sees which companies may check the data, and buys while one company is offline', async () => {
  const requestId = await requireFewRows(buyer.window);
  const datasetId = await importFewRows(cedar, 'Pump 7');
  await record(cedar.window, datasetId);
  const { offerId } = await ask(cedar.window, 'offer.make', { requestId, datasetId, columns: null });
  await offered(cedar.window, offerId);
  await cedar.close();
  const { open, choose, press, agree } = handsAt(buyer.window);
  await open('My requests');
  await choose(/5 coins/);
  await press('Buy');
  await says(buyer, judges);
  await says(buyer, /^This network uses development keys/);
  await expectGoodLayout(buyer, 'first-trade-judges');
  await agree('Buy');
  await paid(buyer.window, offerId);
  await hasCoins(buyer, 95n);
  await open('Home');
  await says(buyer, /^Cedar did not send its part of a key/);
  await expectGoodLayout(buyer, 'authority-warning');
  await press('Dismiss');
  await buyer.window.getByText(/^Cedar did not send/).waitFor({ state: 'detached' });
});
