/** Customers join with an invitation while the operator is away. The tests run in order. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { networkInvitationText, readJoiningFile } from '../../../core/features/fleets/rules/joining-file.ts';
import { readNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { signerCode } from '../../../core/platform/rules/network/signer-code.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { type FirewalledNetwork, startFirewalledNetwork } from '../../kit/networks/firewalled-network.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { launch, newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { clicksDuring } from '../kit/clicks.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, patience, says } from '../kit/installations.ts';
import { choosePassphrase, confirmNewPhrase } from '../kit/secret-page.ts';
import { willChoose } from '../kit/system-dialogs.ts';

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

test('a customer needs one file, one code and at most 6 clicks from an empty app to its membership', async () => {
  running = await launch();
  const { app, window } = running;
  window.setDefaultTimeout(120_000);
  const { press, type } = handsAt(window);
  await says(running, 'I got an invitation');
  await window.getByRole('button', { name: /^Share data with a partner/ }).click();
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
    expect(arrivals()).toBe(0);
    await press('Join this network');
    expect(await window.getByLabel('Your real name').inputValue()).toBe('Acme Ltd');
    expect(arrivals()).toBeGreaterThan(0);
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
  running = await launch({ words: [acme.path] });
  const { app, window } = running;
  window.setDefaultTimeout(120_000);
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
  await running.app.evaluate(({ app }, argv) => app.emit('second-instance', {}, argv, '/'), ['vouchsafe', path]);
  await says(running, /^Bea has applied to join, and is still waiting/);
  await expectGoodLayout(running, 'invitation-again');
  await handsAt(running.window).agree('Use the invitation');
  await expect.poll(identity, patience).toMatchObject({ state: 'enrolled' });
  await running.window.getByText('This invitation has been used already').waitFor({ state: 'detached' });
  expect((await ask(running.window, 'app.get', {})).profiles).toHaveLength(1);
});
