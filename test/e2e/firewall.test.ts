/** A newcomer joins behind a firewall that drops every packet. The window shows nothing green until the network answers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type FirewalledNetwork, startFirewalledNetwork } from '../kit/networks/firewalled-network.ts';
import { cheapCost } from '../kit/runner/cheap-passphrase.ts';
import { newFolder, type RunningApp } from './app.ts';
import { handsAt } from './hands.ts';
import { expectGoodLayout, says, setUpProfile, start } from './installations.ts';
import { willChoose } from './system-dialogs.ts';

const folder = newFolder();
let net: FirewalledNetwork;
let running: RunningApp;

beforeAll(async () => {
  net = await startFirewalledNetwork(join(folder, 'network'), { passphrase: 'a passphrase of a test', cost: cheapCost });
  running = await start();
}, 600_000);
afterAll(async () => {
  await running.close();
  await net.end();
});

const dot = (words: string) => running.window.getByRole('banner').getByRole('button', { name: `Valley: ${words}` });
const go = (path: string) => running.window.evaluate((hash) => location.assign(hash), `#${path}`);

test('a newcomer learns which ports do not answer, and keeps the application', async () => {
  const { app, window } = running;
  const { press } = handsAt(window);
  const file = join(folder, 'valley.json');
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
  await window.getByText(`The key service does not answer at ${net.authority.place}.`).waitFor();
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

test('the application goes out by itself once the authority answers, and the dot turns green last', async () => {
  for (const firewall of [...net.chain, net.authority]) firewall.allow();
  await says(running, 'Awaiting approval', 120_000);
  await dot('Limited').click();
  await says(running, 'Too few storage nodes can be reached');
  await expectGoodLayout(running, 'firewall-storage');
  net.allowAll();
  await dot('Online').waitFor();
  await says(running, "The network's answers are verified.");
});
