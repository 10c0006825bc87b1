/** Uses the viewer on a feed with a period that was not sold, and as a subscriber. The last test stops the network. */

import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { beforeAll, expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { newFolder, picture } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { hands, running } from '../kit/journey.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';
import { chart, check, datasetOnSale, importPress, open, see, statisticsOf } from './viewer-screen.ts';

const patient = { timeout: 120_000 };
const HOUR_MS = 3_600_000;
const folder = newFolder();
/** The start of the first of the feed's eight closed periods. */
const firstMs = (Math.floor(Date.now() / HOUR_MS) - 9) * HOUR_MS;
let window: Page;

beforeAll(async () => {
  ({ window } = running);
  await hands.become('Ada');
});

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
  await window.getByRole('img', { name: /Ready to deliver: [7-9], Outside the conditions: 1/ }).waitFor(patient);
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
