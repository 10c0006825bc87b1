/**
 * Tests a buyer's steps by mouse and keyboard, from searching the catalogue to saving the bought data.
 * Each test depends on the previous test.
 */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { newFolder } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { hands, running } from '../kit/journey.ts';
import { importFewRows, offered, record } from '../kit/small-trade.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { hearShell } from '../kit/system-words.ts';
import { checkWindow } from '../kit/window-checks.ts';

const PATIENCE_MS = 600_000;
const TERMS = 'For use inside your company only.\n<b>Do not</b> pass the data on.';

const datasets: string[] = [];
const check = async (name: string) => expect.soft(await checkWindow(running, `buyer-${name}`)).toEqual([]);
const sees = (text: string | RegExp, timeout = 60_000) =>
  running.window.getByText(text).filter({ visible: true }).first().waitFor({ timeout });
const field = (name: string) => running.window.getByRole('textbox', { name, exact: true }).inputValue();
const tab = (name: string) => running.window.getByRole('tab', { name }).click();

async function openTermsOfPress(): Promise<void> {
  await hands.become('Ada');
  await hands.open('My data');
  await hands.choose(/Press 4/);
  await tab('Who has this data?');
}

beforeAll(async () => {
  datasets.push(await importFewRows(running, 'Press 4', 600), await importFewRows(running, 'Press 5', 320));
  for (const datasetId of datasets) await record(running.window, datasetId);
}, PATIENCE_MS);

test('an owner attaches terms of use to a dataset, and adds the dataset to the catalogue', async () => {
  await openTermsOfPress();
  await hands.press('Set terms');
  await hands.type({ Text: TERMS });
  await check('terms');
  await hands.agree('Save');
  await hands.press('List in the catalogue');
  await hands.type({ Title: 'Oil temperature of a hydraulic press', Keywords: 'press, oil' });
  await check('listing');
  await hands.agree('List in the catalogue');
  await sees('Listed as');
  await check('listed');
  expect((await ask(running.window, 'catalogue.list', { search: 'hydraulic' })).items).toMatchObject([
    { rows: 600, period: ['2013-12-02', '2013-12-04'] },
  ]);
});

test('the app fills in the request form from an example file, and says whether that file would meet the request', async () => {
  const example = join(newFolder(), 'Our press.csv');
  writeFileSync(example, 'time,Oil (°C)\n2026-01-01 10:00,61.5\n2026-01-01 10:05,88.25\n2026-01-01 10:10,70\n');
  await hands.become('Carl');
  await hands.open('My requests');
  await hands.press('New request');
  await willChoose(running.app, example);
  await hands.press('Example file');
  await sees(/Would pass/);
  expect(await Promise.all(['Title', 'At least', 'At most', 'Unit'].map(field))).toEqual(['Our press', '61', '89', '°C']);
  await sees('Your example has too few readings');
  await hands.type({ 'At most': '80' });
  await sees('Found: 88.25 °C');
  await hands.pick('Add a condition', 'Few jumps');
  await hands.type({ 'Jumps, at most': '0', 'A jump is a step of more than': '20' });
  await sees(/no jump of more than 20 °C\. Found: 1 jump/);
  await check('example');
});

test('the buyer finds the dataset in the catalogue and asks for it', async () => {
  await hands.open('Catalogue');
  await running.window.getByRole('searchbox', { name: 'Search the catalogue' }).fill('oil');
  await hands.choose(/hydraulic press/);
  await sees('No paid sale yet');
  await check('entry');
  await hands.press('Ask for this data');
  expect(await Promise.all(['What it measures', 'Not before (UTC)'].map(field))).toEqual(['value', '2013-12-02']);
  await hands.type({ 'At least': '50', 'At most': '110', Price: '5' });
  await hands.pick('Add a condition', 'Live sensor');
  await hands.pick('Add a condition', 'Standard deviation');
  await hands.type({ 'Flat readings in a row, at most': '60', 'Deviation at least': '31' });
  await sees('The standard deviation cannot be more than half of the allowed range.');
  await hands.type({ 'Deviation at least': '0.5' });
  await running.window.getByRole('group', { name: 'Live sensor' }).getByText('Proved before payment').waitFor();
  await running.window.getByRole('group', { name: 'Standard deviation' }).scrollIntoViewIfNeeded();
  await check('conditions');
  await hands.press('Publish');
  await running.window.getByRole('dialog').getByText('never flat for more than 60 readings').waitFor();
  await check('publish');
  await hands.agree('Publish');
  await sees('No offer yet', PATIENCE_MS);
  await hands.open('Coins & history');
  await sees('Request published');
});

test('the buyer is notified of two offers, compares them, and can buy only after agreeing to the terms', async () => {
  const { window } = running;
  const requestId = (await ask(window, 'requirement.mine', {})).items[0]?.requestId ?? '';
  await hands.become('Ada');
  const shell = await hearShell(running.app);
  await ask(window, 'app.settings', { language: 'de' });
  for (const datasetId of datasets)
    await offered(
      window,
      (await ask(window, 'offer.make', { requestId, datasetId, columns: null, preview: datasetId === datasets[0] ? 'rows' : 'chart' }))
        .offerId,
    );
  await expect
    .poll(async () => (await shell.notices()).at(-1))
    .toBe('Ein Angebot ist eingegangen: Der Nachweis des Angebots wurde geprüft. Sie können die Daten kaufen.');
  await ask(window, 'app.settings', { language: 'en' });
  // The notification opens the offer in the buyer's profile.
  await shell.followNotice();
  await hands.profile('Carl').waitFor();
  await hands.button('Buy').first().waitFor();
  await hands.open('My requests');
  await hands.choose(/hydraulic press/);
  const cells = (row: RegExp) => window.getByRole('region', { name: 'Offers' }).getByRole('row', { name: row }).locator('> td');
  await expect.poll(() => hands.button('Buy').count(), { timeout: 60_000 }).toBe(2);
  await hands.press('Show equal rows');
  for (const condition of [/between 50 and 110/, /never flat for more than 60 readings/])
    await expect.poll(() => cells(condition).allInnerTexts(), { timeout: 60_000 }).toEqual(Array(2).fill('Proved before payment'));
  expect(await cells(/^Rows \(owner’s claim\)/).allInnerTexts()).toEqual(['600', '320']);
  for (const cell of await cells(/^Preview/).all())
    await cell.getByRole('img', { name: /least, mean and greatest values of value/ }).waitFor();
  await hands.press('See sample rows');
  await window.getByRole('dialog').getByText('Checked preview').waitFor();
  expect(await window.getByRole('region', { name: '20 sample rows' }).getByRole('row').count()).toBe(21);
  await check('preview');
  await window.keyboard.press('Escape');
  await check('offers');
  expect(await window.locator('main button[class*="primary"]').allInnerTexts()).toEqual([]);
  await hands.press('Buy');
  await sees('<b>Do not</b> pass the data on.');
  expect(await window.getByRole('dialog').getByRole('button', { name: 'Buy' }).isDisabled()).toBe(true);
  await window.getByText('I agree to these terms of use').click();
  await check('buy');
  await hands.agree('Buy');
  await window.getByRole('heading', { name: 'Oil temperature of a hydraulic press' }).waitFor({ timeout: PATIENCE_MS });
});

test('the chart shades the requested range, and zooms in and out', async () => {
  const described = () => running.window.getByRole('table', { name: 'Statistics' }).innerText();
  await running.window.getByRole('img', { name: /lies between/ }).waitFor();
  await sees('Promised: 50 to 110');
  const whole = await described();
  await hands.press('Zoom in');
  await until('a part of the chart', described, (text) => text !== whole, 60_000);
  await check('chart');
  await hands.press('Zoom out');
  await expect.poll(described, { timeout: 60_000 }).toBe(whole);
});

test('the buyer saves the data with a note on its origin, and opens the folder of the saved file', async () => {
  const { app, window } = running;
  const path = join(newFolder(), 'press.csv');
  await tab('Origin & terms');
  await willSaveTo(app, path);
  await hands.press('Save…');
  await window.getByRole('menuitem', { name: /^CSV/ }).first().click();
  await sees('Saved as press.csv');
  await check('saved');
  expect(readFileSync(path, 'utf8').trim().split('\n')).toHaveLength(601);
  const note = readFileSync(`${path}.about.txt`, 'utf8');
  expect(note).toContain(TERMS.replace(/^/gm, '    '));
  for (const part of ['Price in coins: 5', 'Every value between 50 and 110', 'as the offer stated']) expect(note).toContain(part);
  // A test cannot drive the system's file manager, so record the call instead.
  const shown = await app.evaluateHandle(({ shell }) => {
    const paths: string[] = [];
    shell.showItemInFolder = (item) => void paths.push(item);
    return paths;
  });
  await hands.press('Show in folder');
  await expect.poll(() => shown.jsonValue(), { timeout: 60_000 }).toEqual([path]);
  await expect(ask(window, 'file.show', { path: running.userData })).rejects.toThrow('FILE_MISSING');
  rmSync(path);
  await hands.press('Show in folder');
  await sees('The saved file was moved or deleted.');
});

test('the buyer saves all purchases of the request as one table', async () => {
  const path = join(newFolder(), 'all.csv');
  await hands.open('My requests');
  await hands.choose(/hydraulic press/);
  await willSaveTo(running.app, path);
  await hands.press('Save all…');
  await running.window.getByRole('menuitem', { name: /^CSV/ }).first().click();
  await sees('Saved as all.csv');
  await check('saved-all');
  const lines = readFileSync(path, 'utf8').trim().split('\n');
  expect([lines.length, lines[0]]).toEqual([601, expect.stringMatching(/^seller,purchase,/)]);
  expect(readFileSync(`${path}.about.txt`, 'utf8')).toContain('<b>Do not</b> pass the data on.');
});

test('the history shows the payment, and a copy of the request shows the price of the earlier sale', async () => {
  await hands.open('Coins & history');
  await sees('The locked price of 5 coins went to the owner.');
  await hands.open('My requests');
  await hands.choose(/hydraulic press/);
  await hands.press('Duplicate');
  await sees('This is a copy.');
  await sees('Similar data was sold once, for 5 coins.');
  await hands.type({ 'At most': '99' });
  await hands.press('Published request');
  await check('published');
  await hands.choose(/hydraulic press/);
  expect(await Promise.all(['At most', 'Flat readings in a row, at most', 'Price'].map(field))).toEqual(['110', '60', '5']);
});

test('if the buyer closes the request, the unsold offer ends, and the request is hidden from owners', async () => {
  const { window } = running;
  await hands.open('My requests');
  await hands.choose(/hydraulic press/);
  await hands.pick('More for this request', 'Close the request');
  await check('close');
  await hands.agree('Close the request');
  await sees('The request is closed.');
  await hands.button('Buy').waitFor({ state: 'detached' });
  await hands.button('More for this request').waitFor({ state: 'detached' });
  await window.getByTitle(/^My requests: /).waitFor({ state: 'detached' });
  await check('closed');
  await hands.open('Coins & history');
  await sees('Request closed');
  await hands.become('Ada');
  expect((await ask(window, 'requirement.open', {})).items).toEqual([]);
  const states = async () => (await ask(window, 'offer.list', {})).items.map(({ chainState }) => chainState).toSorted();
  await expect.poll(states, { timeout: PATIENCE_MS, interval: 1000 }).toEqual(['paid', 'unsold']);
});

test('a catalogue entry disappears when the owner takes it back', async () => {
  await openTermsOfPress();
  await hands.press('More for this entry');
  await running.window.getByRole('menuitem', { name: 'Take the entry back' }).click();
  await hands.agree('Take the entry back');
  await sees('Not listed.');
  await hands.become('Carl');
  await hands.open('Catalogue');
  await running.window.getByRole('searchbox', { name: 'Search the catalogue' }).fill('hydraulic');
  await sees('Nothing found');
  expect((await ask(running.window, 'catalogue.list', { search: 'hydraulic' })).items).toEqual([]);
});

test('the buyer checks the quality of the purchase, names and tags it, and finds it by its tag', async () => {
  const { window } = running;
  await hands.open('Purchases');
  await hands.choose(/hydraulic press/);
  await tab('Quality');
  await hands.row(/^value/, 'Results by column').waitFor({ timeout: 60_000 });
  await window.getByRole('img', { name: /lies between/ }).waitFor();
  await check('quality');
  await hands.pick('More actions', 'Rename');
  await hands.type({ Name: 'Oil in December' });
  await hands.agree('Rename');
  await window.getByRole('heading', { name: 'Oil in December' }).waitFor();
  await hands.pick('More actions', 'Tags');
  await hands.type({ 'New tags': 'winter' });
  await hands.agree('Save');
  await hands.open('Purchases');
  await hands.row(/Oil in December.*winter/).waitFor();
  expect((await ask(window, 'received.list', { search: 'winter' })).items).toMatchObject([{ title: 'Oil in December' }]);
});

test('the buyer deletes received data', async () => {
  const count = async () => (await ask(running.window, 'received.list', {})).total;
  const before = await count();
  await hands.open('Purchases');
  await hands.choose(/Oil in December/);
  await hands.pick('More actions', 'Delete from this computer');
  await check('delete-received');
  await hands.agree('Delete');
  await sees('is deleted from this computer.');
  expect(await count()).toBe(before - 1);
});

test('the owner renames, archives and deletes datasets, and sees what each storage node has confirmed', async () => {
  const { window } = running;
  const shelf = async (name: string) => {
    await window.getByRole('button', { name: /Which datasets/ }).click();
    await window.getByRole('option', { name }).click();
  };
  await hands.become('Ada');
  await hands.open('My data');
  await hands.choose(/Press 5/);
  await hands.pick('More actions', 'Rename');
  await hands.type({ Name: 'Old press' });
  await hands.agree('Rename');
  await hands.pick('More actions', 'Archive');
  await sees('is archived.');
  await hands.open('My data');
  await window.getByRole('row', { name: /press 5|Old press/i }).waitFor({ state: 'detached' });
  await shelf('Archived');
  await hands.choose(/Old press/);
  await check('archived');
  await hands.pick('More actions', 'Delete');
  await hands.agree('Delete');
  await sees('Storage node 1');
  await shelf('Current');
  await hands.choose(/Press 4/);
  await hands.pick('More actions', 'Delete');
  await sees('They keep sold data for its buyer until');
  await check('delete');
  await hands.agree('Delete');
  await sees('Kept for a buyer until');
  await sees('You need not do anything.');
  await check('deleting');
  await shelf('Deleted');
  await hands.choose(/Old press/);
  await sees(/^(\d) of \1 storage nodes have confirmed/);
  await check('deleted');
});

test("the operator saves the buyer's statement with a letterhead, as a page and as PDF", async () => {
  const { app, window } = running;
  const networkId = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
  const members = await ask(window, 'ownNetwork.applications', { networkId });
  const recipients = { [members.find(({ name }) => name === 'Carl')?.applicationId ?? '']: 'Carl <b>GmbH</b>\nKöln' };
  const letterhead = { issuer: 'Alder Ltd\n1 Mill Road', closing: 'Payable within 30 days.', recipients };
  await ask(window, 'ownNetwork.setLetterhead', { networkId, ...letterhead });
  await hands.become('Operator');
  await hands.open('Settlement');
  await hands.choose(/Carl.*Owes/);
  const saved = async (format: string) => {
    const path = join(newFolder(), 'statement');
    await willSaveTo(app, path);
    await hands.pick('Save statement', format);
    await sees(path);
    return readFileSync(path, 'utf8');
  };
  expect(await saved('Page to print')).toMatch(/Alder Ltd<br>1 Mill Road.*Köln.*Payable within 30 days/s);
  expect(await saved('PDF')).toMatch(/^%PDF-.*\/Title \(Statement/s);
});
