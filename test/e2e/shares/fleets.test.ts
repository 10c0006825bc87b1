/** A buyer collects an owner's presses in one table, in the real window. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, patience, says } from '../kit/installations.ts';
import { launchSample } from '../kit/sample-app.ts';
import { PRICE, sellPresses, subscribe } from '../kit/sample-presses.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture } from '../kit/window-checks.ts';

const MENU = 'More for this fleet';
const partnerCode = /^[0-9A-F]{4}(-[0-9A-F]{4}){5}$/;
const files = newFolder();
const table = newFolder();
const template = join(files, 'presses.json');
const invitation = join(files, 'press.vouchsafe-share');
let running: RunningApp;
let hands: ReturnType<typeof handsAt>;
let links: string[];

const linkOf = (press: number) => links[press - 1] as string;
const pasteLink = (press: number) => running.window.getByRole('textbox', { name: 'Link' }).fill(linkOf(press));
const dialogsGone = () => expect.poll(() => running.window.getByRole('dialog').count(), patience).toBe(0);
const titlesIn = (list: string) => running.window.getByRole('grid', { name: list }).locator('strong').allInnerTexts();
const openTab = (name: string) => running.window.getByRole('tab', { name }).click();
const parquetFiles = (folder: string) => readdirSync(folder, { recursive: true }).filter((name) => String(name).endsWith('.parquet'));

beforeAll(async () => {
  running = await launchSample();
  const { app, window } = running;
  window.setDefaultTimeout(120_000);
  hands = handsAt(window);
  links = await sellPresses(window, ['Cel', 'Cel', 'Cel', '[degF]']);
  await willSaveTo(app, invitation);
  await ask(window, 'share.add', { inDelegate: true, feed: 'Press 3', with: 'Carl', price: String(PRICE) });
  await hands.become('Carl');
}, 600_000);
afterAll(() => running.close());

test('a buyer reads what the chain reveals, creates a fleet and saves its template', async () => {
  await hands.open('Fleets');
  await hands.press('New fleet');
  await says(running, /^Every member can see on the chain/);
  await hands.type({ Name: 'Presses 50/60' });
  await hands.select('Columns and conditions from', 'A feed’s link');
  await pasteLink(1);
  await expectGoodLayout(running, 'fleet-new');
  await willChoose(running.app, table);
  await hands.press('Choose the folder');
  await says(running, /^Invite your customers/);
  await bilingualPicture(running, 'fleet-empty');
  await willSaveTo(running.app, template);
  await hands.pick(MENU, 'Save the template');
  await says(running, /^The template is saved/);
  expect(readFileSync(template, 'utf8')).toContain('"Oil"');
});

test('refuses another unit before subscribing, and subscribes to a feed that fits', async () => {
  await hands.press('Add a machine');
  await hands.type({ Name: 'SN-1' });
  await pasteLink(4);
  await hands.agree('Check the feed');
  await says(running, /°F/);
  expect(await ask(running.window, 'subscription.list', {})).toEqual([]);
  await expectGoodLayout(running, 'fleet-refused');
  await pasteLink(1);
  await hands.agree('Check the feed');
  await hands.select('From', 'The beginning');
  // The suggested budget depends on the time of day.
  await hands.type({ Budget: '5' });
  await hands.agree('Subscribe');
  await hands.row(/SN-1.*0\.2 coins/).waitFor(patience);
});

test('takes over a subscription, and lists it first once its budget is used up', async () => {
  await subscribe(running.window, linkOf(2), 1n);
  await hands.press('Add a machine');
  await hands.type({ Name: 'SN-2' });
  await hands.select('Data from', 'One of your subscriptions');
  await running.window.getByRole('button', { name: / Subscription$/ }).click();
  await running.window.getByRole('option', { name: /Press 2/ }).click();
  await hands.agree('Check the feed');
  await hands.agree('Add');
  await hands.row(/SN-2.*budget.*0\.1 coins/).waitFor(patience);
  expect(await titlesIn('Machines')).toEqual(['SN-2', 'SN-1']);
  await expect.poll(() => parquetFiles(table).length, patience).toBeGreaterThanOrEqual(3);
});

test('an invitation waits for consent to its price, and its row then shows the code', async () => {
  const { app, window } = running;
  await hands.press('Add a machine');
  await hands.type({ Name: 'SN-3' });
  await hands.select('Data from', 'An invitation');
  await willChoose(app, invitation);
  await hands.press('Choose the file');
  await hands.agree('Check the feed');
  await hands.agree('Add');
  await says(running, /^This share costs 0.1 coins/);
  await hands.agree('Close');
  await hands.choose(/SN-3/);
  await hands.type({ Budget: '2' });
  await says(running, /budgets add up to 7\.1 coins/);
  await expectGoodLayout(running, 'fleet-consent');
  await hands.agree('Accept the price');
  const code = await window.getByRole('dialog').getByText(partnerCode).innerText(patience);
  await hands.agree('Close');
  await hands.row(new RegExp(`SN-3.*${code}.*Also the operator`)).waitFor();
  await expectGoodLayout(running, 'fleet-machines');
});

test('the viewer lays one series of the chosen machines over each other, and exports them', async () => {
  const { app, window } = running;
  const chart = (name: string) => window.getByRole('img', { name, exact: true }).waitFor();
  await openTab('Readings');
  await chart('SN-1 lies between 50.5 and 53.5. SN-2 lies between 55.5 and 58.5.');
  await expectGoodLayout(running, 'fleet-viewer');
  await hands.press('2 of 3 machines');
  for (const machine of ['SN-1', 'SN-3 (no delivery yet)']) await window.getByRole('dialog').getByText(machine).click();
  await bilingualPicture(running, 'fleet-viewer-machines');
  await hands.agree('Show');
  await hands.select('Series', 'Force (kN)');
  await chart('SN-2 lies between 100 and 105. SN-3 shows no readings.');
  const exported = join(files, 'view.csv');
  await willSaveTo(app, exported);
  await hands.press('Export this view');
  await window.getByRole('menuitem', { name: /^CSV/ }).first().click();
  await says(running, /view\.csv/);
  expect(readFileSync(exported, 'utf8').match(/SN-\d/g)).toEqual(Array(6).fill('SN-2'));
  await openTab('Rows');
  await says(running, '6 rows');
  await bilingualPicture(running, 'fleet-viewer-rows');
  await openTab('Machines');
});

test('Fleets and Home list only the fleet, Shares and Purchases nothing, and the search also finds its machines', async () => {
  const { window } = running;
  for (const name of ['Shares', 'Purchases']) {
    await hands.open(name);
    await window.getByRole('heading', { name, level: 1 }).waitFor();
    await window.locator('[data-empty-state]').waitFor();
  }
  await hands.open('Fleets');
  await hands.row(/3 machines/).waitFor();
  expect(await titlesIn('Fleets')).toEqual(['Presses 50/60']);
  await bilingualPicture(running, 'fleet-list');
  await hands.open('Home');
  await expect.poll(() => window.getByRole('region', { name: 'Data flow' }).getByRole('listitem').count(), patience).toBe(1);
  await bilingualPicture(running, 'fleet-home');
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('dialog').locator('input').fill('Press');
  const found = window.getByRole('group', { name: 'Fleets' }).getByText('Presses 50/60');
  await found.waitFor();
  expect(await window.getByRole('dialog').getByText('Subscriptions', { exact: true }).count()).toBe(0);
  await found.click();
  await hands.row(/SN-2/).waitFor();
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('dialog').locator('input').fill('sn-2');
  await window.getByRole('group', { name: 'Machines' }).getByText('SN-2').click();
  await hands.press('Machine “SN-2” of the fleet “Presses 50/60”');
});

test('a machine’s subscription names the fleet, and has no table of its own', async () => {
  const { window } = running;
  await hands.choose(/SN-2/);
  await hands.button('Raise the budget').waitFor();
  await bilingualPicture(running, 'fleet-subscription');
  await hands.press('More for this subscription');
  await window.getByRole('menuitem', { name: /^Export once/ }).waitFor();
  expect(await window.getByText(/^(Change the destination|Saved to|Save to a folder)$/).count()).toBe(0);
  await window.keyboard.press('Escape');
  await hands.press('Machine “SN-2” of the fleet “Presses 50/60”');
});

test('exports all machines, shows the folder, and moves the table', async () => {
  const { app } = running;
  const exported = join(files, 'all.csv');
  await willSaveTo(app, exported);
  const shown = await app.evaluateHandle(({ shell }) => {
    const paths: string[] = [];
    shell.showItemInFolder = (path) => paths.push(path);
    return paths;
  });
  await hands.press('Show in folder');
  await expect.poll(() => shown.jsonValue(), patience).toEqual([table]);
  await hands.pick(MENU, 'Export once');
  await hands.agree('Choose the file');
  await says(running, /all\.csv/);
  expect(readFileSync(exported, 'utf8').match(/SN-\d/g)).toHaveLength(18);
  const moved = newFolder();
  await willChoose(app, moved);
  await hands.pick(MENU, 'Change the destination');
  await hands.agree('Choose the folder');
  await expect.poll(() => parquetFiles(moved).length, patience).toBeGreaterThanOrEqual(3);
  await openTab('Table and template');
  await says(running, moved);
  await says(running, 'Has every delivery');
  await expectGoodLayout(running, 'fleet-table');
});

test('forgets a removed machine without deliveries, and gives another one a new feed', async () => {
  await openTab('Machines');
  for (const machine of ['SN-3', 'SN-2']) {
    await hands.pick(`More for ${machine}`, 'Remove the machine');
    await hands.agree('Remove the machine');
    await dialogsGone();
  }
  await expect.poll(() => titlesIn('Machines'), patience).toEqual(['SN-1', 'SN-2']);
  await hands.pick('More for SN-2', 'Replace the feed');
  await pasteLink(3);
  await hands.agree('Check the feed');
  await says(running, /^The table already has this machine’s data until/);
  await hands.select('From', 'The beginning');
  await hands.agree('Subscribe');
  await hands.row(/SN-2.*0\.2 coins/).waitFor(patience);
});

test('dissolving a fleet keeps its subscriptions, and its template can create a new fleet', async () => {
  const { app, window } = running;
  await hands.pick(MENU, 'Dissolve the fleet');
  await hands.agree('Dissolve the fleet');
  await says(running, 'No fleets yet');
  await hands.open('Purchases');
  await hands.row(/Press 1 Subscription/).waitFor();
  await hands.open('Fleets');
  await hands.press('New fleet');
  await hands.type({ Name: 'Again' });
  await hands.select('Columns and conditions from', 'A template’s file');
  const foreign = join(files, 'foreign.json');
  writeFileSync(foreign, '{}');
  await willChoose(app, foreign);
  await hands.press('Choose the file');
  await window.getByRole('main').getByRole('alert').waitFor();
  await willChoose(app, template);
  await hands.press('Choose the file');
  await window.getByRole('main').getByText('Presses 50/60').waitFor();
  await willChoose(app, newFolder());
  await hands.press('Choose the folder');
  await openTab('Table and template');
  await says(running, /^Oil.*°C.*: 0 to 120$/);
});

test('a free share of a template’s feed needs consent to its conditions, and arrives sealed', async () => {
  const { app, window } = running;
  const sealed = join(files, 'sealed.vouchsafe-share');
  await hands.become('Ada');
  await hands.open('Feeds');
  await hands.choose(/Press 2/, 'Feeds');
  await hands.press('Share');
  await hands.type({ Partner: 'Carl' });
  await says(running, /^Conditions are not sealed.*Oil/);
  expect(await hands.button('Save the invitation').isDisabled()).toBe(true);
  await window.getByText('Allow public conditions').click();
  await bilingualPicture(running, 'fleet-public-conditions');
  await willSaveTo(app, sealed);
  await hands.agree('Save the invitation');
  await says(running, 'Send the invitation');

  await hands.become('Carl');
  await hands.open('Fleets');
  await hands.choose(/Again/);
  await hands.press('Add a machine');
  await hands.type({ Name: 'SN-4' });
  await hands.select('Data from', 'An invitation');
  await willChoose(app, sealed);
  await hands.press('Choose the file');
  await hands.agree('Check the feed');
  await says(running, /^The invitation says that this share is sealed/);
  await expectGoodLayout(running, 'fleet-sealed-add');
  await hands.agree('Add');
  const code = await window.getByRole('dialog').getByText(partnerCode).innerText(patience);
  await hands.agree('Close');

  await hands.become('Ada');
  await hands.open('Shares');
  await hands.choose(/Press 2/);
  await hands.type({ 'Partner’s code': code });
  await hands.press('Confirm');
  // The other feeds sell the same series of force.
  await says(running, /^Only you and Carl can read this\. But the operator can read the readings that you also upload .*"Press 1"/);

  await hands.become('Carl');
  await hands.open('Fleets');
  await hands.choose(/Again/);
  await hands.row(/SN-4.*Only the partners/).waitFor(patience);
  await expectGoodLayout(running, 'fleet-sealed');
  await hands.choose(/SN-4/);
  await openTab('Details');
  await says(running, /^Only you, .* and the partners whom it confirms can read this/);
  await bilingualPicture(running, 'fleet-sealed-subscription');
});
