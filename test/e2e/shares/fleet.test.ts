/**
 * A machine maker goes from an empty app to its first invitation, and a customer joins from another installation.
 * Both accept what the forms suggest, and readings keep arriving after both apps restart.
 * The customer then moves its machine to a gateway. The tests build on each other.
 */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import { readFleetInvitation } from '../../../core/features/fleets/rules/invitation.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { serve } from '../../kit/commands/command-line.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { newFolder, picture, type RunningApp } from '../kit/app.ts';
import { pidsOf } from '../kit/app-processes.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, listedAt, moveTo, patience, says, startApp } from '../kit/installations.ts';
import { choosePassphrase, confirmNewPhrase } from '../kit/secret-page.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { createFleetAsOwner, inviteFromEmptyApp } from './first-fleet.ts';

const HOUR_MS = 3_600_000;
const CONTINUES = 'Sending continues after a restart, once you log in to this computer';
const template: Template = {
  name: 'Presses',
  columns: [{ title: 'Oil', unit: 'Cel', kind: 'number' }],
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};
const firstMs = (Math.floor(Date.now() / HOUR_MS) - 20) * HOUR_MS;
const folder = newFolder();
const environment = { XDG_CONFIG_HOME: folder };
const autostartFile = join(folder, 'autostart', 'vouchsafe.desktop');
const invitation = join(folder, 'Acme.vouchsafe-invitation');
let code: string;
let maker: RunningApp;
let customer: RunningApp;
let source: InfluxSource;

const deliveries = async () => (await ask(maker.window, 'fleet.get', { name: template.name })).paid;

/** Sends the readings of one past hour, which become one delivery. */
function sendHour(to: InfluxSource, hour: number): Promise<void> {
  const steps = Array.from({ length: 6 }, (_, step) => hour * 6 + step);
  return sendLines(to, steps.map((step) => `press1 oil=${60 + step} ${firstMs / 1000 + step * 600}`).join('\n'));
}

beforeAll(async () => {
  maker = await startApp();
});
afterAll(() => Promise.all([maker.close(), customer?.close()]));

test('a maker gets from an empty app to its first invitation in at most 15 clicks', () => inviteFromEmptyApp(maker));

test("a fleet from a template's file goes on receiving after a restart, and its maker invites a customer", async () => {
  const { app, window } = maker;
  const { open, choose, press, type, agree } = handsAt(window);
  await willChoose(app, newFolder());
  await ask(window, 'fleet.create', { name: template.name, template: templateText(template), into: 'table' });
  await open('Fleets');
  await choose(/Presses/);
  await window.getByRole('tab', { name: 'Table and template' }).click();
  await says(maker, /^Receiving continues after a restart/);
  await picture(app, 'restart-maker');
  await press('Invite customers');
  await type({ Customers: 'Acme' });
  await window.getByText('Let each customer join the network with its file').click();
  await willChoose(app, folder);
  await agree('Choose the folder');
  code = await window
    .getByRole('dialog')
    .getByText(/^[0-9A-F]{4}(-[0-9A-F]{4}){5}$/)
    .innerText();
  await agree('Done');
});

test('after the network has moved, saving the invitation again gives it and its letter the new address', async () => {
  const { app, window } = maker;
  const { become, open, type, agree, choose, pick } = handsAt(window);
  await become('Operator');
  await moveTo(maker, '127.0.0.3');
  await become('Max');
  await open('Fleets');
  await choose(/Presses/);
  await window.getByRole('tab', { name: 'Customers' }).click();
  await pick('More for Acme', 'Save the same invitation');
  await says(maker, /^127.0.0.3 is a loopback address/);
  await window.getByText('Also write a letter for each customer').click();
  await type({ 'Where customers download Vouchsafe': 'maker.example' });
  await says(maker, /^Enter an address that begins with https/);
  await type({ 'Where customers download Vouchsafe': 'https://maker.example/get' });
  await expectGoodLayout(maker, 'first-fleet-letter');
  await willChoose(app, folder);
  await agree('Choose the folder');
  await says(maker, /^Send each invitation with the letter/);
  await expectGoodLayout(maker, 'first-fleet-letter-saved');
  await agree('Done');
  expect(readFleetInvitation(readFileSync(invitation, 'utf8')).network).toContain('127.0.0.3');
  expect(readFileSync(join(folder, 'Acme.letter.txt'), 'utf8')).toMatch(/https:\/\/maker.example\/get.*connections to 127.0.0.3:/s);
});

test('a customer joins with the invitation, finds the fleet under Fleets, and adds a source', async () => {
  customer = await startApp({ environment });
  const { app, window } = customer;
  const { press, type, agree } = handsAt(window);
  await willChoose(app, invitation);
  await window.getByRole('button', { name: /^I got an invitation/ }).click();
  await press('Choose a file');
  await type({ 'Maker’s code': code });
  await press('Compare the code');
  await press('Join this network');
  await type({ 'Name on this computer': 'Ada', 'How to reach you': 'ada@example.org' });
  await press('Set up the profile');
  await confirmNewPhrase(app);
  await says(customer, 'Connect your machines first');
  await says(customer, 'Set up a gateway');
  expect(await window.title()).toBe('Fleets · Vouchsafe');
  await expect.poll(() => ask(maker.window, 'customer.refresh', { name: template.name }), patience).toMatchObject([{ state: 'bound' }]);
  await picture(app, 'restart-joined');
  await press('Add a source');
  await window.getByText('Telegraf or InfluxDB client').click();
  const [port = 0] = await freePorts(1);
  await type({ Name: 'Hall', Address: `127.0.0.1:${port}` });
  await expectGoodLayout(customer, 'add-source');
  await agree('Add the source');
  const configuration = await window.getByRole('article', { name: 'Telegraf configuration' }).innerText();
  await expectGoodLayout(customer, 'source-configuration');
  source = { port, token: /token = "(.*?)"/.exec(configuration)?.[1] ?? '' };
});

test('"Agree and send" makes the app start at login', async () => {
  const { press, type, agree } = handsAt(customer.window);
  await sendHour(source, 0);
  await press('Go to the fleet');
  await press('Add a machine');
  await type({ 'Name of the machine': 'press1' });
  await customer.window.getByText('The series "press1.oil" has numbers in °C.').click();
  await customer.window.getByText('Also send the past hours that the source has').click();
  await picture(customer.app, 'restart-agree');
  expect(existsSync(autostartFile)).toBe(false);
  await agree('Agree and send');
  await says(customer, CONTINUES);
  expect(readFileSync(autostartFile, 'utf8')).toContain(`"--user-data-dir=${customer.userData}"`);
  // Spare the test the minute for which each hour waits for late readings.
  const [supply] = await ask(customer.window, 'supply.refresh', {});
  await ask(customer.window, 'feed.change', { name: supply?.machines[0]?.feed ?? '', graceSeconds: 1 });
  await expect.poll(deliveries, patience).toBe(1);
  await picture(customer.app, 'restart-continues');
});

test("after a restart, the locked app collects and sends, even if it starts before the maker's network", async () => {
  await Promise.all([customer.close(), maker.close()]);
  customer = await startApp({ environment, userData: customer.userData });
  await sendHour(source, 1);
  maker = await startApp({ userData: maker.userData });
  await expect.poll(() => ask(maker.window, 'app.get', {}), patience).toMatchObject({ lock: 'locked', networks: [{ state: 'running' }] });
  await ask(maker.window, 'lock.unlock', {});
  await listedAt(maker, '127.0.0.3');
  await expect.poll(deliveries, patience).toBe(2);
  await says(customer, /^The lock does not stop your 1 source/);
  expect(await pidsOf(customer.app, 'vault')).toEqual([]);
  expect(customer.app.windows()).toHaveLength(1);
  await picture(customer.app, 'restart-locked');
});

test("the fleet's page notices that the desktop has disabled the start, and turns it on again", async () => {
  const { open, choose, press } = handsAt(customer.window);
  appendFileSync(autostartFile, 'Hidden=true\n');
  await press('Unlock');
  await open('Fleets');
  await choose(/Presses/);
  await says(customer, 'Sending stops when this computer restarts');
  await expectGoodLayout(customer, 'restart-stops');
  await press('Continue after a restart');
  await says(customer, CONTINUES);
});

test('with a passphrase, the page says that sending waits for it', async () => {
  await Promise.all([ask(customer.window, 'lock.changePassphrase', {}), choosePassphrase(customer.app, 'seven pumps hum in the valley')]);
  await says(customer, 'After a restart, sending waits for your passphrase');
});

test('a customer without coins sets up a gateway, which continues the machine with the signed invitation', async () => {
  const { press, pick, type, agree, row } = handsAt(customer.window);
  const home = join(folder, 'gateway');
  const passphrase = 'four words for a gateway';
  await press('Set up a gateway');
  await type({ Name: 'Hall 2' });
  await picture(customer.app, 'restart-gateway');
  await willSaveTo(customer.app, home);
  await agree('Save the folder');
  await choosePassphrase(customer.app, passphrase);
  await says(customer, 'vouchsafe service install --home .');
  await expectGoodLayout(customer, 'restart-gateway-steps');
  await agree('Done');
  await pick('More for press1', 'End');
  await agree('End');
  await row(/press1.*Ended/).waitFor();

  const gateway = memberAt(home, { passphrase });
  const running = await serve(['run', '--home', home], 1, { passphrase });
  onTestFinished(() => running.stop());
  const [port = 0] = await freePorts(1);
  const { token } = await gateway.cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`);
  await sendHour({ port, token }, 2);
  const supplyId = /fleet supply (\S+)/.exec(readFileSync(join(home, 'README.txt'), 'utf8'))?.[1] ?? '';
  const answers = ['--machine', 'press1', '--columns', 'press1.oil=Oil', '--unit', 'Oil=°C', '--past', '--yes'];
  await gateway.cli('fleet', 'supply', supplyId, '--source', 'hall', ...answers);
  await expect.poll(deliveries, patience).toBe(3);
  await says(customer, /^One machine has joined from a gateway\./);
  await customer.window.getByText('On a gateway', { exact: true }).filter({ visible: true }).first().waitFor();
  await expectGoodLayout(customer, 'restart-on-gateway');
});

test('a profile with the default role is led to the role that it lacks, and starts from an example CSV', async () => {
  await customer.close();
  await createFleetAsOwner(maker);
});
