/** A visitor adds the sample's fleet, and follows its alarm as the maker. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startWebhookServer } from '../../kit/services/webhook-server.ts';
import { launch, newFolder } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { expectGoodLayout, patience, says } from '../kit/installations.ts';
import { continueWith, hands, running } from '../kit/journey.ts';
import { unlockSample } from '../kit/sample-app.ts';
import { answered, secretPage } from '../kit/secret-page.ts';
import { willSaveTo } from '../kit/system-dialogs.ts';
import { hearShell } from '../kit/system-words.ts';
import { bilingualPicture } from '../kit/window-checks.ts';
import { tab } from './feed-screens.ts';

let shell: Awaited<ReturnType<typeof hearShell>>;

const readFleet = () => ask(running.window, 'fleet.get', { name: 'Sample presses' });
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

test('the fleet shows values and trends, and then the alarm of the press that overheats', async () => {
  shell = await hearShell(running.app);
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
  await tab('Alarms');
  await hands.row(/Oil above 90 °C.*Worst value.*Open.*Acknowledged/).waitFor();
  await expectGoodLayout(running, 'sample-fleet-alarms');
  await tab('Details');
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
  await tab('Readings');
  await running.window.getByRole('img', { name: /^Big press lies between/ }).waitFor();
  expect(await exportView('fleet.csv')).toContain('Leeds plant/press2');
  await tab('Machines');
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
  continueWith(await launch({ userData: running.userData }), 120_000);
  shell = await hearShell(running.app);
  await unlockSample(running);
  const lastReadingMs = async () => Math.max(...(await readFleet()).machines.map(({ latest }) => latest[0]?.atMs ?? 0));
  await hands.open('Fleets');
  await hands.press('Try a sample fleet');
  await hands.row(/Big press.*Oil above 90 °C/).waitFor(patience);
  expect(await readFleet()).toMatchObject({ machineCount: 3, openAlarms: 1 });
  await expect.poll(lastReadingMs, patience).toBeGreaterThan(closedAtMs);
  expect(await alarmNotices()).toEqual([]);
});
