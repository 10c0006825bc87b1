/** Uses the viewer with mouse and keyboard: on a wide file, on a feed with a period that was not sold, and as a subscriber. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { exportedCells } from '../../kit/tables/exported-cells.ts';
import { newFolder, picture, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample } from '../kit/sample-app.ts';
import { settled } from '../kit/settled.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture, checkWindow } from '../kit/window-checks.ts';

const patient = { timeout: 120_000 };
const HOUR_MS = 3_600_000;
const folder = newFolder();
/** The start of the first of the feed's eight closed periods. */
const firstMs = (Math.floor(Date.now() / HOUR_MS) - 9) * HOUR_MS;

let running: RunningApp;
let window: Page;
let hands: ReturnType<typeof handsAt>;
const faults: string[] = [];

beforeAll(async () => {
  running = await launchSample({ environment: { TZ: 'Europe/Berlin' } });
  window = running.window;
  window.setDefaultTimeout(60_000);
  hands = handsAt(window);
});
afterAll(() => running.close());

const check = async (name: string) => void faults.push(...(await checkWindow(running, `viewer-${name}`)));
const see = (text: string | RegExp) => window.getByText(text).first().waitFor();
const open = (route: string) => window.evaluate((hash) => Reflect.set(location, 'hash', hash), route);
const chart = () => window.getByRole('application', { name: 'Chart' });
const panels = () => window.getByRole('img', { name: /lies between/ });
const datasetOnSale = () => ask(window, 'dataset.get', { datasetId: window.url().split('/').at(-2) ?? '' });

/** Opens the protection of the newest period with this state, and checks it. The data must match, and the proof must give `result`. */
async function checkPeriod(state: RegExp, result: string, name: string): Promise<void> {
  await window.getByRole('button', { name: state }).click();
  await hands.press('How it was protected');
  await hands.press('Check now');
  await see('The data matches its record');
  await see(result);
  await window.getByRole('button', { name: /^Verification/ }).click();
  await check(name);
  expect(await window.getByRole('dialog').getByRole('alert').count()).toBe(0);
  await window.keyboard.press('Escape');
}

async function statisticsOf(name: RegExp) {
  const row = window.getByRole('table', { name: 'Statistics' }).getByRole('row', { name });
  await row.waitFor();
  await settled(window);
  const [least, mean, greatest, count, coverage] = (await row.getByRole('cell').allInnerTexts()).map((text) =>
    Number(text.replaceAll(/[^\d.]/g, '')),
  );
  return { least, mean, greatest, count, coverage };
}

/** Imports a week of minutes in 40 columns. The oil has one spike in the very middle, and half of the second day is missing. */
async function importPress(name: string, oil: number): Promise<string> {
  const tanks = Array.from({ length: 35 }, (_, tank) => `Tank ${tank} (bar)`);
  const minutes = [...Array(7 * 1440).keys()].filter((minute) => minute < 1440 || minute >= 2160);
  const rows = minutes.map((minute) => {
    const wave = (level: number) => (level + 4 * Math.sin(minute / (4 * level)) + Math.sin(minute ** 2)).toFixed(1);
    const time = new Date(Date.UTC(2026, 2, 2, 0, minute)).toISOString();
    return [time, minute === 5040 ? oil + 35 : wave(oil), wave(40), wave(22), 'running', ...tanks.map((_, tank) => wave(30 + 9 * tank))];
  });
  const path = join(folder, `${name}.csv`);
  writeFileSync(path, [['time', 'Oil (°C)', 'Water (°C)', 'Power (kW)', 'State', ...tanks], ...rows].join('\n'));
  const { token } = await chooseFile(running.app, window, 'data', path);
  return (await ask(window, 'dataset.import', { file: token, name, columns: null, answers: {}, pseudonymIndex: 0 })).datasetId;
}

test('a wide file opens at full width, with one panel for each unit', async () => {
  await open(`/datasets/${await importPress('Press 1', 60)}`);
  expect(await statisticsOf(/^Oil/)).toMatchObject({ greatest: 95, count: 9360, coverage: expect.closeTo(92.8, 0) });
  expect(await panels().count()).toBe(3);
  const [main, surface] = await Promise.all([window.getByRole('main').boundingBox(), chart().boundingBox()]);
  expect(surface?.width).toBeGreaterThan(0.8 * (main?.width ?? 0));
  await chart().hover({ position: { x: (surface?.width ?? 0) * (1.25 / 7), y: 60 } });
  await see('No reading');
  await chart().hover();
  await see(/to 95 °C/);
  await picture(running.app, 'viewer-cursor');
  await check('wide');
});

test('the keyboard zooms down to the single reading of a spike', async () => {
  await chart().press('0');
  for (let step = 0; step < 8; step++) await window.keyboard.press('+');
  const { greatest, count } = await statisticsOf(/^Oil/);
  expect(greatest).toBe(95);
  expect(count).toBeLessThan(50);
  await window.keyboard.press('Home');
  for (let step = 0; step < 50 && !(await chart().innerText()).includes('\n95 °C'); step++) await window.keyboard.press('ArrowRight');
  expect(await chart().innerText()).toContain('5 Mar 2026, 12:00:00');
  await picture(running.app, 'viewer-readings');
  await window.keyboard.press('0');
  expect(await statisticsOf(/^Oil/)).toMatchObject({ count: 9360 });
});

test('dragging and Ctrl with the wheel zoom, another tab keeps the zoom, and a double click shows all', async () => {
  const day = ((await chart().boundingBox())?.width ?? 0) / 7;
  await chart().dragTo(chart(), { sourcePosition: { x: 3 * day, y: 50 }, targetPosition: { x: 4 * day, y: 50 }, steps: 4 });
  expect(await statisticsOf(/^Oil/)).toMatchObject({ greatest: 95, count: expect.closeTo(1440, -2) });
  await window.keyboard.down('Control');
  await window.mouse.wheel(0, -240);
  await window.keyboard.up('Control');
  await expect.poll(async () => (await statisticsOf(/^Oil/)).count, patient).toBeLessThan(1300);
  for (const name of ['Details', 'Overview']) await window.getByRole('tab', { name }).click();
  expect((await statisticsOf(/^Oil/)).count).toBeLessThan(1300);
  await chart().dblclick();
  expect(await statisticsOf(/^Oil/)).toMatchObject({ count: 9360 });
});

test('the rows and the export hold the chosen series of a typed day', async () => {
  await hands.press('6 of 38 series');
  await check('series');
  await hands.agree('Choose none');
  await window.getByRole('dialog').getByText('Oil (°C)').click();
  await hands.agree('Show');
  await hands.pick('Time range: All data', 'Enter dates');
  await hands.type({ From: '2026-03-05', To: '2026-03-05' });
  await hands.agree('Show');
  await window.getByRole('tab', { name: 'Rows' }).click();
  await see('1,440 rows');
  for (const [format, name] of [
    ['csv', /^CSV/],
    ['xlsx', /^Excel/],
    ['parquet', /^Parquet/],
  ] as const) {
    const path = join(folder, `view.${format}`);
    await willSaveTo(running.app, path);
    await hands.press('Export this view');
    await window.getByRole('menuitem', { name }).first().click();
    await see(`Saved as view.${format}`);
    const [header, ...rows] = await exportedCells(path, format);
    expect([header?.length, rows.length, Number(rows[720]?.[1])]).toEqual([2, 1440, 95]);
  }
  await window.getByText('All columns').click();
  await window.getByRole('gridcell', { name: 'running' }).first().scrollIntoViewIfNeeded();
  await check('rows');
  await window.getByRole('tab', { name: 'Statistics' }).click();
});

test('a comparison shows which press ran hotter, and is saved as a picture', async () => {
  await importPress('Press 2', 71);
  await hands.press('Compare');
  await check('compare');
  await hands.choose(/Press 2/);
  await hands.agree('Show');
  await hands.press('Hide Press 2: Water (°C)');
  expect((await statisticsOf(/^Press 1: Oil/)).mean).toBeLessThan(65);
  expect((await statisticsOf(/^Press 2: Oil/)).mean).toBeGreaterThan(65);
  expect(await panels().count()).toBe(1);
  const path = join(folder, 'view.png');
  await willSaveTo(running.app, path);
  await hands.pick('Export this view', 'Picture');
  await see('Saved as view.png');
  const { width } = await running.app.evaluate(({ nativeImage }, file) => nativeImage.createFromPath(file).getSize(), path);
  expect(width).toBeGreaterThan(700);
  await picture(running.app, 'viewer-comparison');
});

test('selling the present view makes a part without the compared data', async () => {
  await hands.pick('Sell', 'The present view');
  await hands.agree('Continue to the price');
  await window.waitForURL(/\/sell$/);
  expect(await datasetOnSale()).toMatchObject({ rows: 1440, columns: [{ type: 'time' }, { unit: 'Cel' }] });
});

test('nine panels keep their axis in sight, scrolling keeps the zoom, and another year begins at the same place', async () => {
  const names = ['Oil', 'Water', 'Air', 'Steam', 'Gas', 'Dust', 'Noise', 'Load', 'Wear'];
  const importYear = async (year: number) => {
    const rows = Array.from({ length: 240 }, (_, hour) => [
      new Date(Date.UTC(year, 2, 2, hour)).toISOString(),
      ...names.map((_name, index) => (hour % 20 === 7 ? -9999 : year - 2000 + ((hour + index) % 24))),
    ]);
    const path = join(folder, `${year}.csv`);
    writeFileSync(path, [['time', ...names], ...rows].join('\n'));
    const { token } = await chooseFile(running.app, window, 'data', path);
    return (await ask(window, 'dataset.import', { file: token, name: `Mill ${year}`, columns: null, pseudonymIndex: 0 })).datasetId;
  };
  await importYear(2019);
  const datasetId = await importYear(2025);
  await open(`/datasets/${datasetId}`);
  await hands.press('4 of 9 series');
  for (const name of names.slice(4)) await window.getByRole('dialog').getByText(name, { exact: true }).click();
  await hands.agree('Show');
  await hands.press('Compare');
  await hands.choose(/Mill 2019/);
  await hands.agree('Show');
  await hands.press('Zoom in');
  const { count } = await statisticsOf(/^Mill 2025: Oil/);
  expect(count).toBeCloseTo(114, -1);
  expect(await statisticsOf(/^Mill 2019: Oil, shifted/)).toMatchObject({ count, least: 19 });
  const bottomOf = (part: Locator) => part.evaluate((element) => element.getBoundingClientRect().bottom - innerHeight);
  const hidden = await bottomOf(panels().nth(8));
  expect(hidden).toBeGreaterThan(0);
  expect(await bottomOf(window.locator('canvas').last())).toBeLessThanOrEqual(1);
  const { x = 0, y = 0 } = (await chart().boundingBox()) ?? {};
  await window.mouse.move(x + 200, y + 100);
  await window.mouse.wheel(0, 120);
  await expect.poll(() => bottomOf(panels().nth(8)), patient).toBeLessThan(hidden);
  expect(await statisticsOf(/^Mill 2025: Oil/)).toMatchObject({ count });
  await picture(running.app, 'viewer-nine-cursor');
  expect(await checkWindow(running, 'viewer-nine')).toEqual([]);
  await window.getByText('Align the starts').click();
  await see(/2019.*–.*2025/);

  const part = await ask(window, 'dataset.cut', { datasetId, cut: { columns: [1], toMs: Date.UTC(2025, 2, 4) } });
  expect((await ask(window, 'dataset.list', { search: 'Mill 2025' })).items).toMatchObject([{ datasetId }, { datasetId: part.datasetId }]);
  await open(`/datasets/${part.datasetId}/sell`);
  await see('(cells: 3)');
  await window.getByText('(cells: 3)').first().scrollIntoViewIfNeeded();
  await bilingualPicture(running, 'viewer-part');
});

test('a click on an unsold period shows the reading that caused it, right above that period', async () => {
  const [port] = await freePorts(1);
  const source = await ask(window, 'source.add', { name: 'Kiln', url: `influx://127.0.0.1:${port}` });
  const lines = Array.from({ length: 8 * 60 + 5 }, (_, minute) => {
    const heat = minute === 150 ? 987.5 : Math.round(900 + 20 * Math.sin(minute / 20));
    return `kiln heat=${heat},fan=${1200 + (minute % 45)} ${firstMs + minute * 60_000}`;
  });
  const write = { method: 'POST', headers: { authorization: `Token ${source?.token}` }, body: lines.join('\n') };
  const send = () => fetch(`http://127.0.0.1:${port}/api/v2/write?precision=ms`, write).then(({ status }) => status, String);
  await expect.poll(send, patient).toBe(204);
  await ask(window, 'feed.add', {
    name: 'Firing',
    source: 'Kiln',
    columns: [
      { series: 'kiln.heat', title: 'Heat', unit: '°C' },
      { series: 'kiln.fan', title: 'Fan' },
    ],
    between: [{ title: 'Heat', low: '850', high: '950' }],
    periodSeconds: 3600,
    fromMs: firstMs,
    graceSeconds: 0,
    price: '0',
    checkOnDelivery: true,
    admits: 'all',
  });
  await open('/feeds/feed/Firing');
  await see('Promised: 850 °C to 950 °C');
  await window.getByRole('img', { name: /Ready: [7-9], Outside the conditions: 1/ }).waitFor(patient);
  const failed = window.getByTitle('Outside the conditions');
  await failed.click();
  await see(/^Heat was 987.5 °C on .*:30:00. The feed promises at most 950 °C/);
  const [period, surface] = await Promise.all([failed.boundingBox(), chart().boundingBox()]);
  await chart().hover({ position: { x: (period?.x ?? 0) + (period?.width ?? 0) / 2 - (surface?.x ?? 0), y: 50 } });
  await chart()
    .getByText(/:(2[7-9]|3[0-3]):00/)
    .waitFor();
  await picture(running.app, 'viewer-cause');
  await check('feed');
  await hands.press('Close the explanation');
  await hands.button('Outside the conditions: 1').press('Enter');
  await hands.button('Zoom to the reading').press('Enter');
  expect(await statisticsOf(/^Heat/)).toMatchObject({ greatest: 987.5, count: 10 });
});

test("the views of a feed and a source are sold without the machine's own names", async () => {
  for (const [route, rows] of [
    ['/feeds/feed/Firing', 10],
    ['/feeds/sources/Kiln', 485],
  ] as const) {
    await open(route);
    await statisticsOf(/heat/i);
    await picture(running.app, `viewer-${rows}-rows`);
    await hands.press('Sell this view');
    await hands.agree('Continue to the price');
    await window.waitForURL(/\/sell$/);
    const dataset = await datasetOnSale();
    expect(dataset.rows).toBe(rows);
    expect(dataset.columns.map(({ name }) => name).join()).not.toContain('kiln.');
  }
});

test('a subscriber sees the readings of the delivered periods, and cannot sell them', async () => {
  const { link } = await ask(window, 'feed.get', { name: 'Firing' });
  await hands.become('Carl');
  await ask(window, 'subscription.add', { listing: link, budget: '0', fromMs: firstMs + HOUR_MS, untilMs: firstMs + 4 * HOUR_MS });
  await open(`/subscriptions/${(await ask(window, 'subscription.list', {}))[0]?.subscriptionId}`);
  await expect.poll(() => statisticsOf(/^Heat/), patient).toMatchObject({ count: 120, greatest: 908 });
  expect(await hands.button('Sell this view').count()).toBe(0);
  await check('subscription');
  await checkPeriod(/^Delivered: /, 'The proof is valid', 'protection');
});

test("the subscriber saves a delivery's evidence with the data, which its delegate holds", async () => {
  await hands.press('How it was protected');
  await hands.press('Save evidence');
  await see('The file has no reading');
  await window.getByText('Include the data').click();
  await see('Every reading of the table, without encryption');
  await check('evidence');
  const path = join(folder, 'evidence.zip');
  await willSaveTo(running.app, path);
  await hands.press('Save the file');
  await hands.press('Done');
  await window.keyboard.press('Escape');

  // A member needs no network file.
  const file = await chooseFile(running.app, window, 'evidence', path);
  const result = await ask(window, 'evidence.verify', { file: file.token });
  expect(result).toMatchObject({ outcome: 'paid', rows: expect.any(Number) });
});

test('a subscription, a feed and a dataset open without the network', async () => {
  const subscription = new URL(window.url()).hash;
  await ask(window, 'ownNetwork.stop', { networkId: (await ask(window, 'app.get', {})).networks[0]?.id ?? '' });
  await open('/');
  await window.reload();
  await open(subscription);
  expect(await statisticsOf(/^Heat/)).toMatchObject({ count: 120 });
  await picture(running.app, 'viewer-offline');
  await hands.become('Ada');
  await open('/feeds/feed/Firing');
  expect(await statisticsOf(/^Heat/)).toMatchObject({ greatest: 987.5 });
  await checkPeriod(/^(Sold|Delivered): /, 'The proof was not checked', 'protection-offline');
  await open(`/datasets/${await importPress('Press 3', 50)}`);
  expect(await statisticsOf(/^Oil/)).toMatchObject({ greatest: 85 });
});

test('the screens are accessible, and nothing overflows', () => {
  expect(faults).toEqual([]);
});
