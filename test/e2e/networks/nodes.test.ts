/** The operator of an existing network invites a company's node. Both then run nodes, and one changes its address. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RunningApp } from '../kit/app.ts';
import { killService, restarted } from '../kit/app-processes.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { approveProposal, expectGoodLayout, patience, runAuthority, says, start } from '../kit/installations.ts';

const host = '127.0.0.2';
let alder: RunningApp;
let birch: RunningApp;
let address: string;
let networkId: string;

const status = () => ask(alder.window, 'ownNetwork.status', { networkId });

beforeAll(async () => {
  alder = await start();
  birch = await start();
});
afterAll(() => Promise.all([alder, birch].map((running) => running.close())));

test('a new node refuses to found a network with an invalid address', async () => {
  const { press, type, agree } = handsAt(birch.window);
  await press('Run an authority for your company');
  await expectGoodLayout(birch, 'node-form');
  await press('Back');
  address = await runAuthority(birch, 'Birch', '127.0.0.4');
  await press('Found a network');
  await type({ 'Name of the network': 'Valley Works', 'Addresses of the other companies': 'Alder' });
  await agree('Propose the founding');
  await says(birch, /is not the address of a node/);
  await expectGoodLayout(birch, 'node-found');
  await agree('Cancel');
});

test('a role of the node restarts while the app is locked', async () => {
  await ask(birch.window, 'lock.lock', {});
  await killService(birch.app, 'pkg');
  await restarted(birch, 'pkg');
  await ask(birch.window, 'lock.unlock', {});
  await says(birch, address);
});

test("a network's only operator invites the node, and becomes a node too", async () => {
  ({ networkId } = await ask(alder.window, 'ownNetwork.create', { name: 'Valley Works', host, proxies: 3, threshold: 2 }));
  const { open, press, type, agree } = handsAt(alder.window);
  await open('Authorities');
  await press('Invite a company');
  await type({ 'Name of your company': 'Alder', 'Addresses of the other companies': address });
  await agree('Continue');
  await says(alder, /^With two companies, trading stops/);
  expect(await alder.window.getByRole('button', { name: 'Propose the change' }).isDisabled()).toBe(true);
  await alder.window.getByText(/^Hand over control of the network’s coins/).click();
  await expectGoodLayout(alder, 'node-invite');
  await agree('Propose the change');
  await approveProposal(birch, /Birch/);
  for (const company of [alder, birch]) await says(company, '2 of 2 authorities work, and 2 are needed');
  const companies = ['Alder', 'Birch'].map((name) => ({ name, state: 'working', missingCopies: 0 }));
  await expect.poll(status, patience).toMatchObject({ membership: 'listed', changes: [], companies });
  const storage = await ask(alder.window, 'ownNetwork.proxies', { networkId });
  expect(storage.filter(({ freeBytes }) => freeBytes > 0).map(({ index }) => index)).toEqual([1, 2, 3]);
});

test('a ceremony begins after one approval, and the other company gives it up', async () => {
  const { press, agree } = handsAt(alder.window);
  await press('Begin a ceremony');
  await expectGoodLayout(alder, 'node-ceremony-propose');
  await alder.window.getByText('No file', { exact: true }).click();
  await agree('Propose the ceremony');
  await alder.window.getByRole('button', { name: 'Give up the ceremony' }).scrollIntoViewIfNeeded();
  await expectGoodLayout(alder, 'node-ceremony-waiting');
  await approveProposal(birch, /Every node contributes to both phases/);
  await says(birch, /^Phase 1 of the ceremony waits for these nodes/);
  await handsAt(birch.window).press('Give up the ceremony');
  await handsAt(birch.window).agree('Give up the ceremony');
  await expect.poll(status, patience).toMatchObject({ changes: [] });
  await alder.window.getByRole('button', { name: 'Begin a ceremony' }).waitFor();
});

test('the app warns before it stops a node that the network needs', async () => {
  const { open, pick, agree } = handsAt(birch.window);
  await open('Overview');
  await says(birch, 'Network is working');
  await says(birch, 'The failure of a single company could now stop trading.');
  await says(birch, 'The node must run for three days to estimate when the disk will be full.');
  await expectGoodLayout(birch, 'node-overview');
  await pick('Actions for this network', 'Stop');
  await birch.window.getByRole('dialog').getByText('Can we switch off now? No').waitFor();
  await expectGoodLayout(birch, 'node-stop');
  await agree('Cancel');
});

test('the founder changes its address, after confirming that this locks out older members', async () => {
  const { press, type, agree } = handsAt(alder.window);
  await press('Change the address');
  await type({ 'New name or address of this computer': '127.0.0.3' });
  await agree('Propose the change');
  await alder.window.getByText('Lock out members who have not updated').click();
  await expectGoodLayout(alder, 'node-move');
  await agree('Propose the change');
  await approveProposal(birch, /127\.0\.0\.3/);
  const companies = [{ url: expect.stringContaining('127.0.0.3'), state: 'working' }, { state: 'working' }];
  await expect.poll(status, patience).toMatchObject({ membership: 'listed', changes: [], companies });
});
