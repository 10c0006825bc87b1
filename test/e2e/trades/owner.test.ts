/**
 * Tests an owner's steps: importing data, finding requests and getting paid.
 * Each visited screen is checked for accessibility and layout (window-checks.ts).
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newFolder } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample, type SampleApp } from '../kit/sample-app.ts';
import { paid, type Sample } from '../kit/sample-trade.ts';
import { buy } from '../kit/small-trade.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { hearShell } from '../kit/system-words.ts';
import { checkWindow } from '../kit/window-checks.ts';

const PATIENCE_MS = 600_000;
const wanted = 'Water pressure for the winter maintenance forecast';

let running: SampleApp;
let window: Page;
let hands: ReturnType<typeof handsAt>;
let sample: Sample;
let coinsBefore: number;

beforeAll(async () => {
  running = await launchSample();
  window = running.window;
  window.setDefaultTimeout(60_000);
  hands = handsAt(window);
  sample = running.sample;
}, PATIENCE_MS);
afterAll(() => running.close());

const see = (text: string | RegExp) => window.getByText(text).filter({ visible: true }).first().waitFor();
const check = async (name: string) => expect.soft(await checkWindow(running, `owner-${name}`)).toEqual([]);
const toasts = () => window.getByRole('region', { name: 'Notices' }).getByRole('listitem');
const balance = async () => Number((await window.getByRole('link', { name: /^Balance \d/ }).innerText()).replaceAll(/[^\d.]/g, ''));

async function publish(title: string, asks: string, unit: string, atMost: string, terms = {}): Promise<void> {
  await ask(window, 'requirement.publish', {
    words: { version: 2, title, slots: [{ asks, kind: 'number', unit, claims: [{ fact: 'greatest', atMost }] }], keywords: [] },
    price: String(125n * 10n ** 17n),
    days: 7,
    exclusiveDays: 0,
    pseudonymIndex: 0,
    ...terms,
  });
}

async function search(text: string, found: RegExp): Promise<void> {
  await window.mouse.move(0, 0);
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('dialog').getByRole('searchbox').pressSequentially(text);
  await window.getByRole('menuitem', { name: found }).first().waitFor();
  await window.keyboard.press('Enter');
}

test('an imported file opens with its chart, statistics and coverage', async () => {
  const path = join(newFolder(), 'North pump.csv');
  const hours = Array.from({ length: 48 }, (_, hour) => hour).filter((hour) => hour < 20 || hour > 23);
  const rows = hours.map((hour) => `${new Date(Date.UTC(2026, 0, 1, hour)).toISOString()},${2 + (hour % 4) / 2}`);
  writeFileSync(path, ['time,outlet (bar)', ...rows].join('\n'));
  await hands.open('My data');
  await hands.press('Import');
  await willChoose(running.app, path);
  await hands.press('Choose files');
  await hands.press('Import 44 rows');
  await window.getByRole('img', { name: /^outlet.* lies between/ }).waitFor();
  const figures = await window.getByRole('table', { name: 'Statistics' }).locator('tbody td').allTextContents();
  expect(figures.slice(0, 5)).toEqual(['2', '2.75', '3.5', '44', expect.stringMatching(/^91\./)]);
});

test('the owner is notified only of matching requests, and Home and the navigation show how many match', async () => {
  const shell = await hearShell(running.app);
  await hands.become('Carl');
  await publish('Low pressure', 'outlet', 'bar', '3');
  await publish('Machine readings', 'Temperature', '', '110');
  await publish(wanted, 'pressure', 'kPa', '400');
  const notices = await until('the notices', shell.notices, (messages) => messages.length >= 2, 120_000);
  expect(notices.toSorted()).toEqual([expect.stringContaining('Machine temperature'), expect.stringContaining('North pump')]);
  await hands.become('Ada');
  await hands.button('Matching requests 2').waitFor();
  await window.getByTitle('Requests: 2 wait for you').waitFor();
  coinsBefore = await balance();
  await check('home');
});

test('the request screen shows why a dataset does not match, and one click accepts a column that lacks the requested name', async () => {
  await hands.open('Requests');
  await hands.choose(/Low pressure.*Does not fit/);
  await see('Yours: up to 3.5 bar');
  expect(await hands.button('Offer').count()).toBe(0);
  await hands.choose(/Water pressure.*Nearly fits/);
  await see('Does your column “outlet (bar)” hold “pressure”?');
  await check('nearly');
  await hands.press('Yes, use this column');
  await see(/^The proof for all readings takes about \d+ seconds?/);
});

test('the app keeps the chosen dataset as a filter while the owner goes from the list of requests to an offer', async () => {
  await search('north', /North pump/);
  await see('Asked for: at most 4 bar');
  await window.getByRole('button', { name: /Request shown in the chart/ }).click();
  await window.getByRole('option', { name: 'Low pressure' }).click();
  await see('Asked for: at most 3 bar');
  await hands.pick('More actions', 'See open requests');
  await hands.choose(/Water pressure/);
  await hands.press('Yes, use this column');
  expect(await window.getByRole('row', { name: /fit/ }).count()).toBe(1);
  expect(await window.getByRole('radio').count()).toBe(1);
  await check('fits');
  await hands.press('Offer');
  // The pointer keeps the notice for the next test. It would otherwise expire while the offer is being made.
  await toasts().filter({ hasText: /offer/i }).hover({ timeout: PATIENCE_MS });
  await window.getByText('The buyer decides. You need not be online.').waitFor({ timeout: PATIENCE_MS });
});

test('a notice disappears when the user switches profiles', async () => {
  expect(await toasts().count()).toBe(1);
  await ask(window, 'profile.switch', { profileId: sample.consumer });
  await hands.button('Profile Carl; switch').waitFor();
  await expect.poll(() => toasts().count(), { timeout: 30_000 }).toBe(0);
});

test('after a sale, the price arrives in the owner’s balance, and the checklist ends once the owner has seen its protection', async () => {
  const [offer] = await until(
    'the offer',
    async () => (await ask(window, 'offer.list', {})).items,
    (all) => all.length > 0,
    60_000,
  );
  await buy(window, sample.consumer, offer?.offerId ?? '');
  await hands.become('Ada');
  await hands.button('Earned this month 12.5 coins').waitFor();
  await expect.poll(balance, { timeout: 60_000 }).toBeCloseTo(coinsBefore + 12.5);
  await window.getByText('3 of 4 done').waitFor();
  await window.evaluate((id) => location.assign(`#/grants/${id}`), offer?.offerId);
  await hands.press('How it was protected');
  await window.getByText('Not recorded here').waitFor();
  await hands.press('Check now');
  await window.getByText('The data matches its record').waitFor({ timeout: 60_000 });
  await check('protection');
  await window.keyboard.press('Escape');
  await hands.open('Home');
  await hands.button('Earned this month 12.5 coins').waitFor();
  await window.getByText('Your first trade').waitFor({ state: 'detached' });
  expect(await window.getByRole('main').innerText()).not.toMatch(/0x|block/i);
  await see(/^Paid$/);
  await check('home-paid');
});

test('the search finds requests, settings and people, and the earnings statement shows the name given to the buyer', async () => {
  await search('winter', /Water pressure/);
  await see('Your offer of this dataset');
  await search('passphrase', /Passphrase/);
  await see('How the key is protected');
  await search('buyer', /Buyer [0-9A-F]{4}/);
  await window.getByRole('button', { name: /^Give Buyer/ }).click();
  await window.getByRole('textbox', { name: /^Name of/ }).fill('Waterworks');
  await hands.press('Save the name');
  await hands.open('Earnings');
  await window.getByRole('row', { name: /Waterworks/ }).waitFor();
  for (const [format, line] of [
    ['CSV for a spreadsheet', new RegExp(`North pump,${wanted},Waterworks,#\\d+,12.5\r\n$`)],
    ['Page to print', />Total<.*>12.5</],
  ] as const) {
    const path = join(newFolder(), 'statement');
    await willSaveTo(running.app, path);
    await hands.press('Sales list in coins');
    await window.getByRole('menuitem', { name: format }).click();
    await see(path);
    expect(readFileSync(path, 'utf8')).toMatch(line);
  }
});

test('the paid offer links to its buyer, and the price can be paid out', async () => {
  for (const notice of (await hands.button('Dismiss').all()).reverse()) await notice.waitFor({ state: 'detached' });
  await hands.open('My offers');
  await hands.choose(/North pump.*Paid/);
  await hands.button('See earnings').waitFor();
  await hands.press('Rename the buyer');
  await hands.button('Rename Waterworks').waitFor();
  await check('people');
  await search('pay out', /Pay out/);
  await hands.pick('More actions for pseudonym 1', 'Pay out to an address');
  await see('This balance includes 13.75 coins from trades');
  await hands.agree('Pay out');
  await see('The coins are paid out.');
  expect((await ask(window, 'identity.get', {})).pseudonyms[0]?.credit).toBe('0');
});

test('one click copies a dataset and adds the missing unit, and a buyer receives the copy', async () => {
  const source = (await ask(window, 'dataset.list', {})).items.find(({ name }) => name.startsWith('Machine'));
  await ask(window, 'terms.attach', { datasetId: source?.datasetId ?? '', text: 'For your own use.' });
  await hands.become('Carl');
  await publish('Heat for us alone', 'Temperature', '[degF]', '110', { price: String(10n ** 18n), exclusiveDays: 30 });
  await hands.become('Ada');
  await hands.open('Requests');
  await hands.choose(/Heat for us alone.*Nearly fits/);
  await see(/pays 1 coin\./);
  await see('Is your column “Temperature” measured in °F?');
  await check('no-unit');
  await hands.press('Yes, make a copy');
  await window.getByText('Add a preview or the original file').click();
  await window.getByText(/^Add the original file/).click();
  await hands.press('Offer');
  await window.getByText('The buyer decides. You need not be online.').waitFor({ timeout: PATIENCE_MS });
  const [copy, ...others] = (await ask(window, 'dataset.list', {})).items;
  expect(others).toContainEqual(source);
  expect(copy?.name).toBe(`${source?.name} (°F)`);
  await window.waitForURL(/\/grants\/\d+/);
  const offerId = /\/grants\/(\d+)/.exec(window.url())?.[1] ?? '';
  await hands.become('Carl');
  // The buyer can learn of the offer a moment later than the owner.
  const stated = await until(
    'the terms of the offer',
    () => ask(window, 'market.stated', { offerId }),
    ({ terms }) => terms !== null,
  );
  const hash = stated.terms?.hash ?? '';
  expect(await ask(window, 'terms.text', { hash })).toEqual({ text: 'For your own use.' });
  await ask(window, 'purchase.accept', { offerId, terms: hash });
  await paid(window, offerId);
  const received = (await ask(window, 'received.list', {})).items.find((each) => each.offerId === offerId);
  expect(received).toMatchObject({ rows: source?.rows, fileSha256: source?.fileSha256, columns: [{}, { unit: '[degF]' }] });
});

test('after an exclusive sale, datasets with the sold data cannot match another request', async () => {
  await hands.become('Ada');
  await hands.button('Import data').waitFor();
  await window.getByRole('link', { name: /^Matching requests/ }).waitFor({ state: 'detached' });
  await hands.open('Requests');
  await hands.choose(/Machine readings.*Does not fit/);
  await see('This data is reserved for one buyer.');
  expect(await hands.button('Offer').count()).toBe(0);
  await check('reserved');
});

test('a request without a unit does not fit a column in ppm unless the owner accepts that', async () => {
  const path = join(newFolder(), 'Office air.csv');
  writeFileSync(path, 'time,CO2 (ppm),Pressure [psi]\n2026-01-01T00:00Z,2400,30\n2026-01-01T01:00Z,800,31\n');
  await hands.open('My data');
  await hands.press('Import');
  await willChoose(running.app, path);
  await hands.press('Choose files');
  await hands.press('Import 2 rows');
  await hands.button('More actions').waitFor();
  await hands.become('Carl');
  await publish('Fresh air', 'CO2', '', '1000');
  await publish('As typed', 'Energy', 'kWh', '1000');
  await hands.become('Ada');
  await hands.open('Requests');
  await hands.choose(/As typed.*Does not fit/);
  await see(/spelling that proofs cannot read/);
  await check('misread');
  await hands.choose(/Fresh air/);
  await window.getByText('Office air').click();
  await see('at most 1,000 (1,000,000,000 ppm)');
  await see('Yours: up to 2,400 ppm');
  expect(await hands.button('Offer').count()).toBe(0);
  await check('doubt');
  await hands.press('The buyer means this');
  await hands.press('Offer');
  await window.getByText('The buyer decides. You need not be online.').waitFor({ timeout: PATIENCE_MS });
});

test('a new dataset matches a request for which another dataset was sold', async () => {
  await hands.open('Home');
  // The new dataset also nearly fits the request "Low pressure".
  await hands.button('Matching requests 2').waitFor();
  await hands.open('Requests');
  await hands.choose(/Water pressure.*Fits/);
  await window.locator('summary', { hasText: /^Conditions$/ }).click();
  await see('at most 400 kPa (58.02 psi)');
  await see('Already offered or sold for this request.');
});

/** Writes ten days of a plant's export, with a title line and 60 sensors. */
function writePlantFile(): string {
  const sensors = ['Flow (m3/h)', 'Level (m)', ...Array.from({ length: 58 }, (_, index) => `Tank ${index + 1} (°C)`)];
  const rows = Array.from({ length: 960 }, (_, row) => [
    new Date(Date.UTC(2026, 2, 1) + row * 900_000).toISOString(),
    ...sensors.map((_, sensor) => (50 + 20 * Math.sin(row / 15 + sensor)).toFixed(3)),
  ]);
  const path = join(newFolder(), 'Plant.csv');
  writeFileSync(path, ['Export of line 4', ...[['time', ...sensors], ...rows].map(String)].join('\n'));
  return path;
}

test('the owner makes a part of a wide file with the mouse, and its buyer gets only what was chosen', async () => {
  await hands.become('Carl');
  await publish('Flow of a plant', 'Flow', 'm3/h', '100', { checkOnDelivery: true });
  await publish('Flow once more', 'Flow', 'm3/h', '99');
  await hands.become('Ada');
  await hands.open('My data');
  await hands.press('Import');
  await willChoose(running.app, writePlantFile());
  await hands.press('Choose files');
  await hands.press('Import 960 rows');

  await hands.pick('More actions', 'Make a part');
  const dialog = window.getByRole('dialog');
  const tick = (name: string) => dialog.getByRole('listitem').getByText(name, { exact: true }).click();
  await hands.agree('None');
  await see('Choose at least one column.');
  await tick('Flow (m3/h)');
  await dialog.getByRole('searchbox').fill('tank 58');
  await hands.agree('All');
  await hands.agree('Rename or round Tank 58 (°C)');
  await hands.type({ 'New name': 'Temperature' });
  await dialog.getByRole('button', { name: /Round to/ }).click();
  await window.getByRole('option', { name: '0.1', exact: true }).click();
  await dialog.getByRole('img', { name: /^Tank 58/ }).waitFor();
  const plot = dialog.locator('.u-over');
  const width = (await plot.boundingBox())?.width ?? 0;
  await plot.dragTo(plot, { sourcePosition: { x: width * 0.2, y: 30 }, targetPosition: { x: width * 0.7, y: 30 }, steps: 5 });
  await expect.poll(() => dialog.getByRole('textbox', { name: 'From' }).inputValue()).toMatch(/^2026-03-0[23] \d\d:00$/);
  await hands.type({ From: '2026-03-03', 'Until (not included)': '2026-03-02' });
  await see('The end must be after the start.');
  await hands.type({ 'Until (not included)': '2026-03-08', 'Name of the part': 'Five days' });
  await dialog.getByRole('button', { name: /Thin out/ }).click();
  await window.getByRole('option', { name: 'Rows 1 hour apart' }).click();
  await see('Columns: 3 · Rows: 120');
  await dialog.getByRole('searchbox').scrollIntoViewIfNeeded();
  await check('part-dialog');
  await hands.agree('Make the part');
  await see('Part of “Plant”');
  await hands.press('Close details');
  await window.getByRole('row', { name: /Five days Part .* 120 / }).waitFor();
  await check('part');
  const boxes = await window
    .getByRole('grid')
    .getByRole('row')
    .evaluateAll((all) => all.map((row) => row.getBoundingClientRect().toJSON() as DOMRect));
  expect(boxes.slice(1).filter(({ top }, index) => Math.abs(top - (boxes[index]?.bottom ?? 0)) > 1.5)).toEqual([]);

  await hands.choose(/^Plant/);
  await hands.pick('More actions', 'See open requests');
  await hands.choose(/Flow of a plant/);
  await see('2 of 61 columns: time, Flow (m3/h)');
  await window.getByText('Add a preview or the original file').click();
  await window.getByText(/^Add the original file/).click();
  await see(/Level/);
  await check('original');

  await search('five', /Five days/);
  await hands.pick('More actions', 'See open requests');
  await hands.choose(/Flow of a plant/);
  await hands.press('Change the part');
  await tick('Temperature (°C)');
  await hands.type({ 'Until (not included)': '2026-03-05' });
  await see('Columns: 3 · Rows: 48');
  await hands.agree('Use this part');
  await window.getByRole('region', { name: 'Your offer' }).getByText('48 of 120 rows').waitFor();
  await check('buyer-gets');
  const choosePreview = async (level: string) => {
    await window.getByText(/^Add a preview/).click();
    await window.getByText(level, { exact: true }).click();
    await see('The buyer sees this before paying');
  };
  await choosePreview('Chart and sample rows');
  await window.getByRole('region', { name: '2 sample rows' }).scrollIntoViewIfNeeded();
  await check('preview');
  await hands.press('Offer');
  await window.getByText('The buyer decides. You need not be online.').waitFor({ timeout: PATIENCE_MS });
  await window.waitForURL(/\/grants\/\d+/);
  const offerId = /\/grants\/(\d+)/.exec(window.url())?.[1] ?? '';
  await hands.open('My data');
  await hands.choose(/^Plant/);
  await hands.pick('More actions', 'See open requests');
  await hands.choose(/Flow once more/);
  await choosePreview('Chart');
  await see('You have sent another preview that may show the same readings');
  await window.getByRole('region', { name: '2 sample rows' }).scrollIntoViewIfNeeded();
  await check('previews-together');
  await buy(window, sample.consumer, offerId);
  const received = (await ask(window, 'received.list', {})).items.find((each) => each.offerId === offerId);
  expect(received).toMatchObject({ rows: 48, columns: [{ name: 'time' }, { name: 'Flow (m3/h)' }, { name: 'Temperature', scale: 1 }] });
  await hands.open('My requests');
  await hands.choose(/Flow of a plant/);
  await window.getByRole('cell', { name: 'Checked on delivery' }).first().waitFor();
  expect(await window.getByText('Proved before payment').count()).toBe(0);
  await check('on-delivery');
  await hands.open('Purchases');
  await hands.choose(/Flow/);
  await check('received-part');
});

test('a column that the owner chooses by hand gets its missing unit', async () => {
  const path = join(newFolder(), 'Spindle.csv');
  writeFileSync(path, 'time,AI1,AI2\n2026-01-01T00:00Z,900,30\n2026-01-01T01:00Z,800,31\n');
  await hands.become('Carl');
  await publish('Gentle cuts', 'torque', 'N.m', '50');
  await hands.become('Ada');
  await hands.open('My data');
  await hands.press('Import');
  await willChoose(running.app, path);
  await hands.press('Choose files');
  await hands.press('Import 2 rows');
  await hands.button('More actions').waitFor();
  await hands.open('Requests');
  await hands.choose(/Gentle cuts/);
  // The datasets of the earlier tests come first in the list.
  await window.getByRole('button', { name: /^Show all \d/ }).click();
  await window.getByText('Spindle', { exact: true }).click();
  await window.getByRole('button', { name: /Your column for “torque”/ }).click();
  await window.getByRole('option', { name: 'AI2' }).click();
  await see(/Is your column “AI2” measured in N.m\?/);
  await check('chosen-column');
  await hands.press('Yes, make a copy');
  await window.getByText(/Yours: up to 31 N.m/).waitFor({ state: 'attached' });
  await check('chosen-column-copy');
  const [copy] = (await ask(window, 'dataset.list', {})).items;
  const { columns } = await ask(window, 'dataset.get', { datasetId: copy?.datasetId ?? '' });
  expect(columns.slice(1).map(({ unit }) => unit)).toEqual(['', 'N.m']);
});

test('the chart marks where a sensor was stuck, and one click offers the part without that stretch', async () => {
  const path = join(newFolder(), 'Mixer.csv');
  const speed = (minute: number) => (minute >= 60 && minute < 150 ? 12.1 : 10 + (minute % 17) / 4);
  const rows = Array.from({ length: 400 }, (_, minute) => `${new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString()},${speed(minute)}`);
  writeFileSync(path, ['time,stirring (Hz)', ...rows].join('\n'));
  await hands.become('Carl');
  const tests = [{ test: 'flat', readings: 60 } as const];
  const slots = [{ asks: 'stirring', kind: 'number' as const, unit: 'Hz', claims: [], tests }];
  await publish('A live mixer', '', '', '', { words: { version: 2, title: 'A live mixer', slots, keywords: [] } });
  await hands.become('Ada');
  await hands.open('My data');
  await hands.press('Import');
  await willChoose(running.app, path);
  await hands.press('Choose files');
  await hands.press('Import 400 rows');
  await hands.button('More actions').waitFor();
  await hands.open('Requests');
  await hands.choose(/A live mixer.*Does not fit/);
  await see('Yours: flat for 90 readings');
  await see(/1:00:00.*2:29:00.*: 12\.1 Hz/);
  const chart = window.getByRole('img', { name: /^Chart of stirring.*, with 1 marked place$/ });
  // The line and the grid are never red, so the red pixels of the canvas are the mark.
  const marked = () =>
    chart.locator('canvas').evaluate((canvas: HTMLCanvasElement) => {
      const pixels = canvas.getContext('2d')?.getImageData(0, Math.floor(canvas.height / 8), canvas.width, 1).data ?? [];
      const isRed = (x: number) => (pixels[4 * x] ?? 0) > 1.5 * (pixels[4 * x + 1] ?? 0);
      return Array.from({ length: canvas.width }, (_, x) => x).filter(isRed).length / canvas.width;
    });
  await expect.poll(marked, { timeout: 60_000 }).toBeCloseTo(0.2, 1);
  await check('stuck-sensor');
  await hands.press('Use the part that passes');
  await see('250 of 400 rows');
  await see('Fits: the requested part meets every condition.');
  await hands.button('Offer').waitFor();
  await check('passing-part');
});
