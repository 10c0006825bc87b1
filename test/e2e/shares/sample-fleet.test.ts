/** A visitor adds the sample's fleet, and follows its alarm as the maker. The tests build on each other. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startWebhookServer } from '../../kit/services/webhook-server.ts';
import { launch, newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, patience, says } from '../kit/installations.ts';
import { launchSample, unlockSample } from '../kit/sample-app.ts';
import { answered, secretPage } from '../kit/secret-page.ts';
import { willSaveTo } from '../kit/system-dialogs.ts';
import { hearShell } from '../kit/system-words.ts';
import { bilingualPicture } from '../kit/window-checks.ts';

let running: RunningApp;
let hands: ReturnType<typeof handsAt>;
let shell: Awaited<ReturnType<typeof hearShell>>;

const readFleet = () => ask(running.window, 'fleet.get', { name: 'Sample presses' });
const openTab = (name: string) => running.window.getByRole('tab', { name }).click();
const dialogGone = () => running.window.getByRole('dialog').waitFor({ state: 'detached' });
const alarmNotices = async () => (await shell.notices()).filter((notice) => notice.includes('Oil'));
const backToFleet = () => hands.press('Machine “Leeds plant/press2” of the fleet “Sample presses”');

async function exportView(name: string): Promise<string> {
  const path = join(newFolder(), name);
  await willSaveTo(running.app, path);
  await hands.press('Export this view');
  await running.window.getByRole('menuitem', { name: /^CSV/ }).first().click();
  await says(running, new RegExp(name));
  return readFileSync(path, 'utf8');
}

async function attach(app: RunningApp): Promise<void> {
  running = app;
  running.window.setDefaultTimeout(60_000);
  hands = handsAt(running.window);
  shell = await hearShell(running.app);
}

beforeAll(async () => attach(await launchSample()), 600_000);
afterAll(() => running.close());

test('the fleet shows values and trends, and then the alarm of the press that overheats', async () => {
  await hands.open('Fleets');
  await bilingualPicture(running, 'sample-fleet-offer');
  await hands.press('Try a sample fleet');
  await hands.profile('Carl').waitFor();
  for (const press of ['press1', 'press3']) {
    const row = hands.row(new RegExp(`${press}.*Working.*\\d °C.*(ago|now).*\\d bar`));
    await row.locator('[data-trend]').first().waitFor(patience);
  }
  await hands.row(/press2.*Out of range.*Oil above 90 °C.*Above its limit/).waitFor(patience);
  await bilingualPicture(running, 'sample-fleet');
  await expect
    .poll(async () => (await readFleet()).machines.map(({ status }) => status?.state), patience)
    .toEqual(Array(3).fill('running'));
});

test('Home shows the alarm, and its notification opens the machine', async () => {
  await hands.open('Home');
  await running.window.getByRole('region', { name: 'Alarms' }).getByText('Oil above 90 °C').waitFor();
  await expectGoodLayout(running, 'sample-fleet-home');
  await expect.poll(alarmNotices, patience).toEqual([expect.stringContaining('Leeds plant/press2')]);
  await shell.followNotice();
  await running.window.getByRole('heading', { name: 'Leeds plant/press2' }).waitFor();
  await running.window.getByRole('img', { name: /^Oil.* lies between/ }).waitFor();
  await says(running, 'Limits: 20 °C to 90 °C');
  await expectGoodLayout(running, 'sample-fleet-machine');
});

test('the maker acknowledges the alarm, changes a limit, and names the machine', async () => {
  await hands.press('Acknowledge');
  await hands.press('Change the limits');
  await hands.type({ 'Pressure: upper limit': '100' });
  await says(running, 'This is below the lower limit.');
  await expectGoodLayout(running, 'sample-fleet-limits');
  await hands.type({ 'Pressure: upper limit': '195.5', 'Pressure: lower limit': ' ' });
  await hands.agree('Save');
  await dialogGone();
  await says(running, 'Limits: at most 195.5 bar');
  await hands.press('Name and model');
  await hands.type({ 'Display name': 'Big press', Model: 'HP 400', 'Serial number': 'SN-0042' });
  await bilingualPicture(running, 'sample-fleet-name');
  await hands.agree('Save');
  await dialogGone();
  await openTab('Alarms');
  await hands.row(/Oil above 90 °C.*Worst value.*Open.*Acknowledged/).waitFor();
  await expectGoodLayout(running, 'sample-fleet-alarms');
  await openTab('Details');
  await says(running, 'SN-0042');
  await bilingualPicture(running, 'sample-fleet-details');
});

test('the fleet is grouped by customer, and its limits leave a machine’s own alone', async () => {
  const { window } = running;
  await backToFleet();
  await window.getByText('Group by customer').click();
  const titles = window.getByRole('grid', { name: 'Machines' }).locator('[role=rowheader], strong');
  await expect
    .poll(() => titles.allInnerTexts())
    .toEqual(['Leeds plant', 'Big press', 'Leeds plant/press1', 'York plant', 'York plant/press3']);
  await expectGoodLayout(running, 'sample-fleet-grouped');
  await hands.pick('More for this fleet', 'Change the limits');
  await hands.type({ 'Pressure: upper limit': '220' });
  await hands.agree('Save');
  await dialogGone();
  expect((await readFleet()).machines.map(({ limits }) => limits[1]?.high)).toEqual([195.5, 220, 220]);
});

test('a renamed machine is exported under its key, and can follow the fleet’s limits again', async () => {
  await openTab('Readings');
  await running.window.getByRole('img', { name: /^Big press lies between/ }).waitFor();
  expect(await exportView('fleet.csv')).toContain('Leeds plant/press2');
  await openTab('Machines');
  await hands.choose(/Big press/);
  await hands.press('Change the limits');
  await hands.press('Use the fleet’s limits for Pressure');
  await hands.agree('Save');
  await dialogGone();
  await says(running, 'Limits: 150 bar to 220 bar');
  expect(await exportView('machine.csv')).toMatch(/Oil.*Pressure/);
  await backToFleet();
});

test('the maker sets a webhook, and lets it have the readings', async () => {
  const { app, window } = running;
  const hook = await startWebhookServer();
  await hands.pick('More for this fleet', 'Send alarms to a webhook');
  await hands.press('Set a webhook…');
  const secret = await secretPage(app);
  await secret.getByLabel('URL', { exact: true }).fill(hook.url);
  await answered(secret, () => secret.getByRole('button', { name: 'Test and save' }).click());
  await window.getByRole('switch', { checked: false }).waitFor();
  await window.getByText('Include readings in alarms').click();
  await window.getByRole('switch', { checked: true }).waitFor();
  await bilingualPicture(running, 'sample-fleet-webhook');
  expect(await ask(window, 'health.webhook', {})).toMatchObject({ withValues: true });
});

test('the presses go on after a restart, and a second request adds nothing', async () => {
  await running.close();
  const closedAtMs = Date.now();
  await attach(await launch({ userData: running.userData }));
  await unlockSample(running);
  const lastReadingMs = async () => Math.max(...(await readFleet()).machines.map(({ latest }) => latest[0]?.atMs ?? 0));
  await hands.open('Fleets');
  await hands.press('Try a sample fleet');
  await hands.row(/Big press.*Oil above 90 °C/).waitFor(patience);
  expect(await readFleet()).toMatchObject({ machineCount: 3, openAlarms: 1 });
  await expect.poll(lastReadingMs, patience).toBeGreaterThan(closedAtMs);
  expect(await alarmNotices()).toEqual([]);
});

test('removing the sample removes the fleet’s table', async () => {
  const { into } = await readFleet();
  const [network] = (await ask(running.window, 'app.get', {})).networks;
  expect(existsSync(into)).toBe(true);
  await ask(running.window, 'ownNetwork.remove', { networkId: network?.id ?? '' });
  expect(existsSync(into)).toBe(false);
});
