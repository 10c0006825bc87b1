/** Carl starts the sample machine, subscribes to its feed, and buys the sample dataset. */

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { datasetPaths } from '../../../core/platform/tables/home-folders.ts';
import { delegateHome } from '../../../electron/main/profiles/delegate-key.ts';
import { newFolder } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { patience } from '../kit/installations.ts';
import { hands, running } from '../kit/journey.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { check, strip, tab } from './feed-screens.ts';

test('a buyer subscribes to the sample machine, and its deliveries fill a folder', async () => {
  const { app, window } = running;
  const begun = performance.now();
  await hands.open('Catalogue');
  await hands.press('Start the sample machine');
  await window.getByRole('row', { name: /Sample machine \(replay\)/ }).click(patience);
  await hands.press('Subscribe');
  await hands.agree('Subscribe');
  await strip(/Delivered: [1-9]/);
  process.stdout.write(`from the catalogue to the first delivery: ${Math.round((performance.now() - begun) / 1000)} s\n`);
  await strip(/Delivered: [3-9]/);
  const table = newFolder();
  await willChoose(app, table);
  await hands.press('Save to a folder');
  await hands.button('Show in folder').waitFor(patience);
  await expect.poll(() => readdirSync(table), patience).toContain('_delta_log');
  await tab('Periods');
  await check('subscription-periods');
});

test('a paid period that the table lacks is marked, with its reason', async () => {
  const { app, window, userData } = running;
  const subscriptionId = window.url().split('/').at(-1) ?? '';
  await ask(window, 'subscription.stop', { subscriptionId });
  const subscription = await ask(window, 'subscription.get', { subscriptionId });
  const home = delegateHome(join(userData, 'profiles', (await ask(window, 'app.get', {})).activeProfile ?? ''));
  const offerId = subscription.recent.find(({ state }) => state === 'paid')?.offerId ?? '';
  rmSync(datasetPaths.received(home, offerId), { recursive: true });
  await willSaveTo(app, join(newFolder(), 'sample.csv'));
  await hands.pick('More for this subscription', 'Change the destination');
  await hands.select('Destination', 'CSV file');
  await hands.agree('Choose the file');
  await window
    .getByText('Your table lacks 1 of the delivered periods. The data of this purchase is deleted')
    .filter({ visible: true })
    .first()
    .waitFor();
  await window.getByText('Delivered, not in the table', { exact: true }).scrollIntoViewIfNeeded();
  await check('gap-periods');
  await tab('Overview');
  await strip(/Delivered, not in the table: 1/);
  await check('gap');
});

test('a buyer buys the sample dataset at its price', async () => {
  const { window } = running;
  await hands.open('Catalogue');
  await window.getByRole('row', { name: /Machine temperature/ }).waitFor(patience);
  await hands.choose(/Sample machine/);
  await window.getByText(/^[1-9]\d* of \d+ delivered$/).waitFor(patience);
  await hands.press('Subscribe');
  await check('subscribe');
  await window.keyboard.press('Escape');
  await hands.open('Catalogue');
  await hands.choose(/Machine temperature/);
  await hands.press('Buy');
  await check('buy');
  await hands.agree('Buy');
  await window.getByText('Ordered and delivered').first().waitFor(patience);
  expect((await ask(window, 'received.list', {})).items).toHaveLength(1);
});

test('a buyer finds all data in one list, which the routes of subscriptions and orders open too', async () => {
  const { window } = running;
  for (const route of ['/subscriptions', '/catalogue/orders']) {
    await hands.open('Home');
    await window.evaluate((target) => Reflect.set(location, 'hash', target), route);
    await hands.row(/Sample machine.*Subscription/, 'Purchases').waitFor();
    await hands.row(/Machine temperature.*Order.*2,000 rows/, 'Purchases').waitFor();
  }
  await expect.poll(() => hands.row(/Machine temperature/).count(), patience).toBe(1);
});

test('an owner sees feeds and sources on one page, and the search finds them before the help', async () => {
  const { window } = running;
  await hands.become('Ada');
  await window
    .getByRole('navigation')
    .getByRole('link', { name: /^Feeds/ })
    .click();
  for (const list of ['Feeds', 'Sources']) await hands.row(/Sample machine/, list).waitFor();
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('dialog').getByRole('searchbox').pressSequentially('machine');
  await window.getByRole('group', { name: 'Sources' }).waitFor();
  await window.getByRole('group', { name: 'Help' }).waitFor();
  await window.keyboard.press('Enter');
  await window.getByRole('region', { name: 'Feed', exact: true }).waitFor();
});

test('Home draws the readings of a feed', async () => {
  await hands.open('Home');
  await running.window
    .getByRole('figure')
    .filter({ hasText: /Temperature, latest day[\d.]+ to [\d.]+/ })
    .waitFor();
});

test('the owner sees the price of the dataset, and the coins that are set aside', async () => {
  const { window } = running;
  await hands.open('My data');
  await hands.choose(/Machine temperature/);
  await tab('Who has this data?');
  await hands.button('Stop selling').waitFor();
  await check('priced-dataset');
  await hands.press('Change the sale');
  await window.getByRole('region', { name: 'What buyers see' }).getByText('2 coins').waitFor();
  await check('price');
  await window.evaluate(() => Reflect.set(location, 'hash', '/settings/identity'));
  await window.getByText('Set aside for automatic trades').scrollIntoViewIfNeeded();
  await check('set-aside');
  expect(await ask(window, 'delegate.list', {})).toHaveLength(1);
});
