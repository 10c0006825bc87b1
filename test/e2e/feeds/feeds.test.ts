/**
 * Follows listings, feeds and subscriptions through the real window: first the sample's, then a feed from the test's own machine.
 * That feed goes on selling while the app is locked.
 */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { datasetPaths } from '../../../core/platform/tables/home-folders.ts';
import { delegateHome } from '../../../electron/main/profiles/delegate-key.ts';
import { newFolder, type RunningApp } from '../kit/app.ts';
import { killService, pidsOf } from '../kit/app-processes.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample } from '../kit/sample-app.ts';
import { answered, choosePassphrase, enterPhrase, secretPage, shownPhrase, typePassphrase } from '../kit/secret-page.ts';
import { chooseFile, willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

/** The timeout for transactions and proofs on a busy machine. */
const PATIENCE_MS = 240_000;
const patient = { timeout: PATIENCE_MS };
const PERIOD_MS = 3_600_000;
const coin = 10n ** 18n;
const folder = newFolder();
const csv = join(folder, 'oven.csv');
/** The start of the first of three periods that have ended. The test's machine fills the middle one late. */
const firstMs = (Math.floor(Date.now() / PERIOD_MS) - 3) * PERIOD_MS;

let running: RunningApp;
let hands: ReturnType<typeof handsAt>;
let machine: { readonly url: string; readonly token: string };
const faults: string[] = [];

beforeAll(async () => {
  running = await launchSample();
  const { window } = running;
  window.setDefaultTimeout(30_000);
  hands = handsAt(window);
});
afterAll(() => running.close());

const check = async (name: string) => void faults.push(...(await checkWindow(running, `feeds-${name}`)));
const tab = (name: string) => running.window.getByRole('tab', { name }).click();
const strip = (name: RegExp) => running.window.getByRole('img', { name }).first().waitFor(patient);
const waitFor = <Value>(what: string, read: () => Value | Promise<Value>, wanted: (value: Value) => boolean) =>
  until(what, async () => read(), wanted, PATIENCE_MS);
const rowsInCsv = () => (existsSync(csv) ? readFileSync(csv, 'utf8').trim().split('\n').length - 1 : 0);

/** Sends ten readings of the period with this number, as the test's machine. */
async function write(period: number): Promise<void> {
  const lines = Array.from({ length: 10 }, (_, row) => `oven heat=${200 + row}.5 ${firstMs + period * PERIOD_MS + row * 1000}`);
  const request = { method: 'POST', headers: { authorization: `Token ${machine.token}` }, body: lines.join('\n') };
  // The source refuses connections while its process starts.
  const send = () => fetch(`${machine.url}/api/v2/write?precision=ms`, request).then(({ status }) => status, String);
  await until('the source', send, (status) => status === 204, 60_000);
}

async function lock(): Promise<void> {
  await hands.press('Lock now');
  await waitFor(
    'the end of the vaults',
    () => pidsOf(running.app, 'vault'),
    (pids) => pids.length === 0,
  );
}

async function unlock(): Promise<void> {
  await hands.press('Unlock');
  await running.window.getByRole('navigation').first().waitFor();
  // A switch of profiles opens Home only once that profile's vault runs, which would interrupt the next steps.
  const services = () => ask(running.window, 'app.services', {});
  await waitFor('the vaults', services, (all) => all.filter(({ kind, state }) => kind === 'vault' && state === 'running').length === 2);
}

test('a newcomer subscribes to the sample machine, and its deliveries fill a folder', async () => {
  const { app, window } = running;
  await hands.become('Carl');
  expect(await pidsOf(app, 'delegate')).toEqual([]);
  const begun = performance.now();
  await hands.open('Catalogue');
  await hands.press('Start the sample machine');
  await window.getByRole('row', { name: /Sample machine \(replay\)/ }).click(patient);
  await hands.press('Subscribe');
  await hands.agree('Subscribe');
  await strip(/Delivered: [1-9]/);
  process.stdout.write(`from the catalogue to the first delivery: ${Math.round((performance.now() - begun) / 1000)} s\n`);
  await strip(/Delivered: [3-9]/);
  const table = newFolder();
  await willChoose(app, table);
  await hands.press('Save to a folder');
  await hands.button('Show in folder').waitFor(patient);
  await expect.poll(() => readdirSync(table), patient).toContain('_delta_log');
  await check('subscription');
  await tab('Periods');
  await check('subscription-periods');
});

test('stopping a subscription returns the rest of its budget', async () => {
  const { window } = running;
  const [subscription] = await ask(window, 'subscription.list', {});
  await ask(window, 'subscription.stop', { subscriptionId: subscription?.subscriptionId ?? '' });
  const [delegate] = await ask(window, 'delegate.list', {});
  expect(delegate?.workingBalance).toBe(String(coin));
  expect(BigInt(delegate?.balance ?? 0)).toBeLessThan(2n * coin);
});

test('a paid period that the table lacks is marked, with its reason', async () => {
  const { app, window, userData } = running;
  const [subscription] = await ask(window, 'subscription.list', {});
  const home = delegateHome(join(userData, 'profiles', (await ask(window, 'app.get', {})).activeProfile ?? ''));
  const offerId = subscription?.recent.find(({ state }) => state === 'paid')?.offerId ?? '';
  rmSync(datasetPaths.received(home, offerId), { recursive: true });
  await willSaveTo(app, join(folder, 'sample.csv'));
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
  await window.getByRole('row', { name: /Machine temperature/ }).waitFor(patient);
  await hands.choose(/Sample machine/);
  await window.getByText(/^[1-9]\d* of \d+ delivered$/).waitFor(patient);
  await check('feed-entry');
  await hands.press('Subscribe');
  await check('subscribe');
  await window.keyboard.press('Escape');
  await hands.open('Catalogue');
  await check('catalogue');
  await hands.choose(/Machine temperature/);
  await check('dataset-entry');
  await hands.press('Buy');
  await check('buy');
  await hands.agree('Buy');
  await window.getByText('Ordered and delivered').first().waitFor(patient);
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
  await expect.poll(() => hands.row(/Machine temperature/).count(), patient).toBe(1);
  await check('purchases');
});

test('an owner sees feeds and sources on one page, and the search finds them before the help', async () => {
  const { window } = running;
  await hands.become('Ada');
  await hands.open('Feeds');
  for (const list of ['Feeds', 'Sources']) await hands.row(/Sample machine/, list).waitFor();
  await check('overview');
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
  await check('home');
});

test('an owner adds a source, and starts a feed', async () => {
  const { window } = running;
  await hands.become('Ada');
  await hands.open('Feeds');
  await hands.press('Add a source');
  await window.getByText('Telegraf or InfluxDB client').click();
  await hands.type({ Name: 'Oven', Address: `127.0.0.1:${(await freePorts(1))[0]}` });
  await check('add-source');
  await hands.agree('Add the source');
  const configuration = await window.getByRole('article', { name: 'Telegraf configuration' }).innerText();
  machine = { url: /urls = \["(.*?)"/.exec(configuration)?.[1] ?? '', token: /token = "(.*?)"/.exec(configuration)?.[1] ?? '' };
  // A period closes only after a later reading, so the current period gets readings too.
  for (const period of [0, 2, 3]) await write(period);
  await hands.button('New feed').first().waitFor();
  await check('source');
  await hands.press('New feed');
  await window.getByText('oven.heat', { exact: true }).click();
  await hands.type({ Name: 'Oven heat', 'Price per period': '0.5' });
  await check('new-feed');
  await hands.button('Start the feed').scrollIntoViewIfNeeded();
  await check('new-feed-plan');
  await hands.press('Start the feed');
  await window.getByRole('heading', { name: 'Oven heat' }).waitFor(patient);
  await waitFor(
    'the setting',
    () => ask(window, 'app.get', {}),
    ({ settings }) => settings.keepRunning,
  );
  expect((await ask(window, 'feed.list', {})).map(({ name }) => name)).toContain('Oven heat');
});

test('a period is taken, sold and delivered while the app is locked, also after a crash', async () => {
  const { app, window } = running;
  const { link } = await ask(window, 'feed.get', { name: 'Oven heat' });
  await hands.become('Carl');
  await app.evaluate(({ app: main }, url) => main.emit('open-url', { preventDefault: () => undefined }, url), link);
  await hands.agree('Open it');
  await window.getByRole('heading', { name: 'Oven heat' }).waitFor();
  await willSaveTo(app, csv);
  const time = { fromMs: firstMs, untilMs: firstMs + 86_400_000 };
  await ask(window, 'subscription.add', { listing: link, budget: String(5n * coin), ...time, into: 'csv' });
  await waitFor('two deliveries', rowsInCsv, (rows) => rows === 20);
  await lock();
  await killService(app, 'delegate');
  await write(1);
  await waitFor('the third delivery', rowsInCsv, (rows) => rows === 30);
  expect(await pidsOf(app, 'vault')).toEqual([]);
  await expect(ask(window, 'subscription.list', {})).rejects.toThrow('LOCKED');
  await unlock();
});

test('the owner sees the sales', async () => {
  const { window } = running;
  await hands.become('Ada');
  await hands.open('Feeds');
  await hands.choose(/Oven heat/, 'Feeds');
  await strip(/Sold: 3/);
  expect((await ask(window, 'feed.get', { name: 'Oven heat' })).earned).toBe(String((3n * coin) / 2n));
  await check('feed');
  await hands.press('Suggest ranges');
  const range = window.getByRole('dialog').getByRole('group', { name: 'Heat', exact: true });
  expect(await range.getByRole('textbox', { name: 'At most' }).inputValue()).toMatch(/^\d+$/);
  await check('suggested-ranges');
  await hands.agree('Cancel');
  for (const name of ['Subscribers', 'Periods']) {
    await tab(name);
    await check(`feed-${name.toLowerCase()}`);
  }
});

test('the owner sees the price of the dataset, and the coins that are set aside', async () => {
  const { window } = running;
  await hands.become('Ada');
  await hands.open('My data');
  await hands.choose(/Machine temperature/);
  await tab('Who has this data?');
  await hands.button('Stop selling').waitFor();
  await check('priced-dataset');
  await hands.press('Change the sale');
  await window.getByRole('region', { name: 'What buyers see' }).getByText('2 coins').waitFor();
  await check('price');
  await window.evaluate(() => Reflect.set(location, 'hash', '/settings/identity'));
  await window.getByText('Set aside for feeds and subscriptions').scrollIntoViewIfNeeded();
  await check('set-aside');
  expect(await ask(window, 'delegate.list', {})).toHaveLength(1);
});

test('without "Keep running while locked", the lock stops feeds and subscriptions', async () => {
  const { app, window } = running;
  await ask(window, 'app.settings', { keepRunning: false });
  await lock();
  expect(
    await waitFor(
      'the end of the delegates',
      () => pidsOf(app, 'delegate'),
      (pids) => pids.length === 0,
    ),
  ).toEqual([]);
  await unlock();
  await waitFor(
    'the delegates',
    () => pidsOf(app, 'delegate'),
    (pids) => pids.length === 2,
  );
});

test("a profile's backup brings back its subscriptions", async () => {
  const { app, window } = running;
  const backup = join(folder, 'Carl.vouchsafe-backup');
  const passphrase = 'a passphrase for the backup';
  await hands.become('Carl');
  const before = await ask(window, 'subscription.list', {});
  await willSaveTo(app, backup);
  await Promise.all([ask(window, 'backup.save', {}), choosePassphrase(app, passphrase)]);
  const { token } = await chooseFile(app, window, 'backup', backup);
  const restoring = ask(window, 'backup.restore', { file: token });
  const page = await secretPage(app);
  await answered(page, () => typePassphrase(page, passphrase));
  expect(await restoring).toEqual({ profileId: (await ask(window, 'app.get', {})).activeProfile });
  const after = await ask(window, 'subscription.list', {});
  expect(after.map(({ subscriptionId }) => subscriptionId)).toEqual(before.map(({ subscriptionId }) => subscriptionId));
  expect(after).not.toEqual([]);
});

test('a profile from the recovery phrase is asked before it pays for past periods again', async () => {
  const { app, window } = running;
  const phrase = await shownPhrase(app, window);
  const own = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
  const profile = { name: 'Restored', realName: 'Carl', contact: 'another contact', network: { own }, restore: true };
  await Promise.all([ask(window, 'profile.create', { ...profile, roles: ['consumer'] }), enterPhrase(app, phrase)]);
  await hands.profile('Restored').waitFor();
  await hands.open('Catalogue');
  await hands.choose(/Sample machine/);
  await hands.press('Subscribe');
  await hands.agree('Subscribe');
  await window.getByText('Pay for these periods again').waitFor(patient);
  await check('subscribe-restored');
  await window.keyboard.press('Escape');
});

test('removing the network removes its profiles with their feeds and subscriptions', async () => {
  const { app, window, userData } = running;
  await ask(window, 'ownNetwork.remove', { networkId: (await ask(window, 'app.get', {})).networks[0]?.id ?? '' });
  expect(await pidsOf(app, 'delegate')).toEqual([]);
  expect(readdirSync(join(userData, 'profiles'))).toEqual([]);
});

test('the screens are accessible, and nothing overflows', () => {
  expect(faults).toEqual([]);
});
