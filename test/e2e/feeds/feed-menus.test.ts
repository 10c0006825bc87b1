/**
 * Uses the rarer controls of sources, feeds, subscriptions and delegates in the real window, and ends with the question when quitting.
 * feeds.test.ts follows the deliveries.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect as expectOfPage } from '@playwright/test';
import { Wallet } from 'ethers';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { delegateSeed, pseudonymKeys, seedOfPhrase } from '../../../core/crypto/key-derivation.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { issueCertificate, makeAuthority } from '../../../core/platform/http/certificates/certificate-authority.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { newFolder, picture, type RunningApp } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { quitFromMenu } from '../kit/message-boxes.ts';
import { launchSample } from '../kit/sample-app.ts';
import { enterPhrase, shownPhrase } from '../kit/secret-page.ts';
import { givePassphrase } from '../kit/secret-window.ts';
import { settled } from '../kit/settled.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture, checkWindow } from '../kit/window-checks.ts';

/** The timeout for transactions on a busy machine. */
const PATIENCE_MS = 60_000;
const patient = { timeout: PATIENCE_MS };
const HOUR_MS = 3_600_000;
const coin = 10n ** 18n;
const folder = newFolder();

let running: RunningApp;
let hands: ReturnType<typeof handsAt>;
const faults: string[] = [];

beforeAll(async () => {
  // The autostart file must not reach the desktop of the person who runs the test.
  running = await launchSample({ environment: { XDG_CONFIG_HOME: folder } });
  const { window } = running;
  window.setDefaultTimeout(PATIENCE_MS);
  hands = handsAt(window);
});
afterAll(() => running.close());

const check = async (name: string) => void faults.push(...(await checkWindow(running, `menus-${name}`)));
const snap = (name: string) => picture(running.app, `menus-${name}`);
const see = (text: string) => running.window.getByText(text, { exact: true }).filter({ visible: true }).first().waitFor();
const row = (name: RegExp) => running.window.getByRole('row', { name });
const waitFor = <Value>(what: string, read: () => Promise<Value>, wanted: (value: Value) => boolean) =>
  until(what, read, wanted, PATIENCE_MS);

/** Confirms the open dialog, and waits until it has closed. */
async function confirm(label: string): Promise<void> {
  await hands.agree(label);
  await running.window.getByRole('dialog').waitFor({ state: 'detached', ...patient });
}

async function openSettings(part: string): Promise<void> {
  await hands.open('Settings');
  await hands.press(part);
}

test('a source with TLS takes readings, and only with its newest token', async () => {
  const { app, window } = running;
  const authority = makeAuthority();
  const [port] = await freePorts(1);
  const pair = issueCertificate(authority, '127.0.0.1');
  const write = (token: string) =>
    new Promise<number | string | undefined>((resolve) => {
      const options = { method: 'POST', ca: authority.cert, headers: { authorization: `Token ${token}` } };
      request(`https://127.0.0.1:${port}/api/v2/write`, options, (response) => resolve(response.resume().statusCode))
        .on('error', ({ message }) => resolve(message))
        .end('press force=12.5');
    });
  const configuration = window.getByRole('article', { name: 'Telegraf configuration' });
  const shownToken = async () => /token = "(.*?)"/.exec(await configuration.innerText())?.[1] ?? '';
  await hands.open('Feeds');
  await hands.press('Add a source');
  await window.getByText('Telegraf or InfluxDB client').click();
  await hands.type({ Name: 'Press', Address: `0.0.0.0:${port}` });
  expect(await window.getByRole('dialog').getByRole('button', { name: 'Add the source' }).isDisabled()).toBe(true);
  for (const [name, text] of Object.entries({ certificate: pair.cert, key: pair.key })) {
    writeFileSync(join(folder, `${name}.pem`), text);
    await willChoose(app, join(folder, `${name}.pem`));
    await hands.press(`Choose the ${name}`);
    await window.getByText(`${name}.pem`).waitFor();
  }
  await check('add-tls');
  await confirm('Add the source');
  expect(await configuration.innerText()).toContain(`https://THIS-COMPUTER:${port}`);
  const first = await shownToken();
  await waitFor(
    'the source',
    () => write(first),
    (status) => status === 204,
  );
  await see('press.force');
  await hands.pick('More for this source', 'Replace the token');
  await snap('replace-token');
  await confirm('Replace the token');
  const second = await waitFor('the new token', shownToken, (token) => token !== first);
  expect([await write(first), await write(second)]).toEqual([401, 204]);
  await hands.pick('More for this source', 'Remove the source');
  await confirm('Remove the source');
  await row(/Press/).waitFor({ state: 'detached' });
  expect(await write(second)).toMatch(/ECONNREFUSED|ECONNRESET|hang up/);
});

test('a folder source reads a file', async () => {
  const { app, window } = running;
  const files = newFolder();
  const lines = Array.from({ length: 10 }, (_, at) => `${new Date(Date.now() - (10 - at) * 60_000).toISOString()},${200 + at}.5,${at}`);
  writeFileSync(join(files, 'oven.csv'), `time,heat,fan\n${lines.join('\n')}\n`);
  await hands.open('Feeds');
  await hands.press('Add a source');
  await window.getByText('Reads new files, and rows added to existing files.').click();
  await hands.type({ Name: 'Oven' });
  await snap('add-folder');
  await willChoose(app, files);
  await confirm('Choose the folder');
  await see('209.5');
  await snap('folder');
  expect(await ask(window, 'source.get', { name: 'Oven' })).toMatchObject({ kind: 'folder', series: 2, readings: 20 });
});

test("a source's readings become a dataset", async () => {
  const { window } = running;
  await hands.press('Make a dataset');
  await hands.type({ Name: 'Oven readings' });
  await snap('make-dataset');
  await confirm('Make the dataset');
  await window.getByRole('heading', { name: 'Oven readings' }).waitFor();
  await snap('dataset');
  expect((await ask(window, 'dataset.list', {})).items).toContainEqual(expect.objectContaining({ name: 'Oven readings', rows: 10 }));
});

test('an owner changes, extends, pauses and resumes a feed', async () => {
  const { window } = running;
  const name = 'Oven heat';
  const choice = { name, source: 'Oven', price: String(coin), columns: [{ series: 'heat' }], periodSeconds: 3600, between: [] };
  await ask(window, 'feed.add', { ...choice, checkOnDelivery: true, chart: false, admits: 'all' });
  await hands.open('Feeds');
  await hands.choose(/Oven heat/, 'Feeds');
  await hands.pick('More for this feed', 'Change the feed');
  await hands.type({ 'Price per period': '0.25' });
  await snap('change-feed');
  await confirm('Publish');
  await see('0.25 coins per hour');
  await hands.pick('More for this feed', 'Add series');
  await window.getByRole('dialog').getByText('fan', { exact: true }).click();
  await snap('add-series');
  await confirm('Publish');
  await see('heat, fan');
  await hands.pick('More for this feed', 'Pause');
  await hands.button('Resume').waitFor();
  await snap('paused');
  await hands.press('Resume');
  await hands.button('Resume').waitFor({ state: 'detached' });
  expect(await ask(window, 'feed.get', { name })).toMatchObject({ state: 'running', version: 3, price: String(coin / 4n) });
});

test('a source can be removed only after its feed has ended', async () => {
  const { window } = running;
  const askToRemove = async () => {
    await hands.open('Feeds');
    await hands.choose(/Oven/, 'Sources');
    await hands.pick('More for this source', 'Remove the source');
  };
  await askToRemove();
  await hands.agree('Remove the source');
  await window.getByRole('dialog').getByText('A feed uses this source.').waitFor();
  await snap('source-in-use');
  await confirm('Cancel');
  await hands.open('Feeds');
  await hands.choose(/Oven heat/, 'Feeds');
  await hands.pick('More for this feed', 'End the feed');
  await snap('end-feed');
  await confirm('End the feed');
  await hands.press('Close details');
  await row(/Oven heat.*Ended/).waitFor();
  await askToRemove();
  await confirm('Remove the source');
  await hands.row(/Oven/, 'Sources').waitFor({ state: 'detached' });
  await hands.open('Feeds');
  await hands.choose(/Oven heat/, 'Feeds');
  await settled(window);
  await snap('ended-feed');
  expect(await window.getByRole('alert').allInnerTexts()).toEqual([]);
});

test('a subscriber changes the budget and the end, and stops the subscription', async () => {
  const { window } = running;
  const isSample = ({ name }: { readonly name: string }) => name.startsWith('Sample machine');
  // The earlier tests have opened the feeds, which must not start the sample machine.
  expect((await ask(window, 'feed.list', {})).filter(isSample)).toEqual([]);
  await ask(window, 'profile.startSampleMachine', {});
  const feeds = await ask(window, 'feed.list', {});
  await hands.become('Carl');
  // It begins in an hour, so nothing is bought during the test.
  const time = { fromMs: Date.now() + HOUR_MS, untilMs: Date.now() + 24 * HOUR_MS };
  await ask(window, 'subscription.add', { listing: feeds.find(isSample)?.link ?? '', budget: String(coin), ...time });
  await hands.open('Purchases');
  await hands.choose(/Sample machine/);
  await hands.pick('More for this subscription', 'Change budget or end');
  await hands.type({ Budget: '3', Until: new Date(Date.now() + 120 * HOUR_MS).toISOString().slice(0, 10) });
  await snap('change-subscription');
  await confirm('Save');
  const [changed] = await ask(window, 'subscription.list', {});
  expect(changed?.budget).toBe(String(3n * coin));
  expect(changed?.untilMs).toBeGreaterThan(time.untilMs + 48 * HOUR_MS);
  expect(await ask(window, 'delegate.list', {})).toMatchObject([{ workingBalance: String(4n * coin) }]);
  await hands.pick('More for this subscription', 'Stop the subscription');
  await snap('stop-subscription');
  await confirm('Stop the subscription');
  await hands.press('Close details');
  await row(/Sample machine.*Ended/).waitFor();
  expect(await ask(window, 'delegate.list', {})).toMatchObject([{ workingBalance: String(coin) }]);
});

/** Pays most coins of the active profile's delegate to that profile, as if the delegate had spent them. */
async function emptyDelegate(phrase: string): Promise<void> {
  const { window, userData } = running;
  const { network } = await networkIn(join(userData, 'profiles', (await ask(window, 'app.get', {})).activeProfile ?? ''));
  const [delegate] = await ask(window, 'delegate.list', {});
  const { account } = pseudonymKeys(delegateSeed(await seedOfPhrase(phrase), 0), 0);
  const provider = providerOf(network);
  try {
    const payment = { to: delegate?.payout ?? '', value: (BigInt(delegate?.balance ?? 0) * 9n) / 10n };
    await (await new Wallet(toHex(account.privateKey), provider).sendTransaction(payment)).wait();
  } finally {
    provider.destroy();
  }
}

test('a delegate that has used its top-ups is filled up', async () => {
  const { window } = running;
  const phrase = await shownPhrase(running.app, window);
  const delegate = async () => (await ask(window, 'delegate.list', {}))[0];
  // The limit is one coin, which two top-ups use up. A vault looks at its delegate when it starts.
  for (const left of [coin / 2n, 0n]) {
    await emptyDelegate(phrase);
    await hands.press('Lock now');
    await hands.press('Unlock');
    await window.getByRole('navigation').first().waitFor();
    await waitFor('a top-up', delegate, (now) => BigInt(now?.topUpsLeft ?? coin) <= left);
  }
  await openSettings('Identity and coins');
  const fillUp = window.getByRole('button', { name: /^Fill up to 1\scoin/ });
  await fillUp.scrollIntoViewIfNeeded();
  await check('fill-up');
  await fillUp.click();
  await fillUp.waitFor({ state: 'detached', ...patient });
  expect(await delegate()).toMatchObject({ balance: String(coin), obstacle: null });
});

describe('a feed that promises completeness', () => {
  const firstMs = (Math.floor(Date.now() / HOUR_MS) - 7) * HOUR_MS;
  const table = newFolder();
  const tab = (name: string) => running.window.getByRole('tab', { name }).click();
  const strip = (name: RegExp) =>
    running.window
      .getByRole('img', { name })
      .last()
      .waitFor({ timeout: 4 * PATIENCE_MS });
  const subscription = async () => (await ask(running.window, 'subscription.list', {})).find(({ title }) => title.startsWith('Kiln'));

  /** Two series arrive a millisecond apart, once a minute. The fifth hour lacks 20 minutes. The machine is silent now. */
  async function addKiln(): Promise<void> {
    const [port] = await freePorts(1);
    const source = await ask(running.window, 'source.add', { name: 'Kiln', url: `influx://127.0.0.1:${port}` });
    const minutes = [...Array(421).keys()].filter((minute) => minute < 250 || minute >= 270);
    const lines = minutes.map((minute) => firstMs + 60_000 * minute).map((ms) => `kiln heat=900.5 ${ms}\nkiln fan=3 ${ms + 1}`);
    const write = { method: 'POST', headers: { authorization: `Token ${source?.token}` } };
    const send = (part: string[]) =>
      fetch(`http://127.0.0.1:${port}/api/v2/write?precision=ms`, { ...write, body: part.join('\n') }).then(({ status }) => status, String);
    await expect.poll(() => send(lines.slice(0, -1)), patient).toBe(204);
    // One burst shows no pace, and a source without a pace is late only after 15 minutes.
    await delay(6000);
    expect(await send(lines.slice(-1))).toBe(204);
  }

  test('the feed form suggests a minimum coverage and one row per minute, and a period with a gap is not for sale', async () => {
    const { window } = running;
    await hands.become('Ada');
    await addKiln();
    await hands.open('Feeds');
    await hands.choose(/Kiln/, 'Sources');
    await hands.button('Close details').waitFor();
    await hands.press('New feed');
    for (const series of ['kiln.heat', 'kiln.fan']) await window.getByText(series, { exact: true }).click();
    await hands.type({ 'Price per period': '0.5' });
    await window.getByText('Suggested: 95%').scrollIntoViewIfNeeded();
    await snap('completeness');
    await hands.button('Use one row per 1 minute').scrollIntoViewIfNeeded();
    await check('split-rows');
    await hands.press('Use one row per 1 minute');
    await hands.press('Start the feed');
    await window.getByRole('region', { name: 'Feed', exact: true }).waitFor(patient);
    await strip(/For sale: 6, Outside the conditions/);
    await snap('feed');
    expect(await ask(window, 'feed.get', { name: 'Kiln' })).toMatchObject({
      promise: { coverage: 95, maxGapSeconds: 300 },
      cadence: { every: { ms: 60_000 } },
    });
    await tab('Periods');
    const outside = window.getByRole('listitem').filter({ hasText: '66.6% coverage' });
    await outside.waitFor();
    await snap('periods');
    await outside.getByRole('button').click();
    await row(/Heat.*40 of 60.*21 minutes/).waitFor();
    await check('coverage');
    await window.keyboard.press('Escape');
  });

  test('a subscriber gets a compacted table, and keeps it after an export and a bucket that refuses', async () => {
    const { app, window } = running;
    const { link } = await ask(window, 'feed.get', { name: 'Kiln' });
    await hands.become('Carl');
    const time = { fromMs: firstMs + 3 * HOUR_MS, untilMs: firstMs + 48 * HOUR_MS };
    await ask(window, 'subscription.add', { listing: link, budget: String(5n * coin), ...time });
    await hands.open('Purchases');
    await hands.choose(/Kiln/);
    await strip(/Delivered: 3/);
    await willChoose(app, table);
    await hands.press('Save to a folder');
    await see('Has every delivery');
    expect(await subscription()).toMatchObject({ compact: true });
    await window.getByText('Compact the table').click();
    await expect.poll(subscription, patient).toMatchObject({ compact: false });
    await hands.press('Set days to keep');
    await window.getByRole('textbox', { name: 'Days to keep' }).fill('30');
    await expectOfPage(window.getByText('Older periods stay only in the table.')).toBeVisible(patient);
    await check('keep-days');
    await confirm('Save');
    await see('Kept for 30 days');
    await snap('table');
    await willSaveTo(app, join(folder, 'kiln.csv'));
    await hands.pick('More for this subscription', 'Export once');
    await snap('export');
    await confirm('Choose the file');
    await expectOfPage(window.getByText('Saved as kiln.csv')).toBeInViewport(patient);
    expect(readFileSync(join(folder, 'kiln.csv'), 'utf8').trim().split('\n')).toHaveLength(181);
    await tab('Periods');
    await window.getByText('100% coverage').first().waitFor();
    await snap('exported');
    await window
      .getByRole('button', { name: /^Coverage/ })
      .first()
      .click();
    await row(/Rows.*60 of 60.*Gap: checked on delivery/).waitFor();
    await window.keyboard.press('Escape');
    const bucket = createServer((_, response) => response.writeHead(403).end()).listen(0, '127.0.0.1');
    onTestFinished(() => void bucket.close());
    await hands.pick('More for this subscription', 'Change the destination');
    await hands.select('Destination', 'S3 bucket');
    await hands.type({
      Address: 's3://plant/kiln',
      Endpoint: `http://127.0.0.1:${(bucket.address() as AddressInfo).port}`,
      'Access key ID': 'carl',
    });
    await check('bucket');
    await Promise.all([hands.agree('Enter the credentials'), givePassphrase(app, 'a-wrong-secret-key')]);
    await window.getByText('TABLE_BUCKET_FAILED').waitFor(patient);
    await snap('bucket-refused');
    await confirm('Cancel');
    expect(await subscription()).toMatchObject({ into: table, bucket: null });
  });

  test('the owner relaxes the conditions, and the subscriber gets the period with the gap after accepting them', async () => {
    const { window } = running;
    await hands.become('Ada');
    await hands.open('Feeds');
    await hands.choose(/Kiln/, 'Feeds');
    await hands.pick('More for this feed', 'Change the conditions');
    await hands.select('Minimum coverage', '50%');
    await hands.select('Longest gap', '30 minutes');
    await window.getByRole('textbox', { name: 'At least' }).first().fill('800');
    await window.getByRole('textbox', { name: 'At most' }).first().fill('950');
    await strip(/For sale: 7/);
    await check('conditions');
    await confirm('Publish');
    await hands.pick('More for this feed', 'Change the feed');
    await hands.type({ Name: 'Kiln 2', 'Price per period': '0.25' });
    await hands.select('Days to keep a period', '30 days');
    await snap('rename');
    await confirm('Publish');
    await window.getByRole('heading', { name: 'Kiln 2' }).waitFor();
    await hands.become('Carl');
    await hands.open('Purchases');
    await hands.choose(/Kiln/);
    await hands.button('Review the change').waitFor();
    await snap('new-version');
    await hands.press('Review the change');
    await see('So far: 0.5 coins per hour');
    await check('accept');
    expect(await subscription()).toMatchObject({ paid: 3 });
    await confirm('Accept the change');
    await strip(/Delivered: 4/);
    expect(await subscription()).toMatchObject({ title: 'Kiln 2', spent: String((7n * coin) / 4n), into: table });
  });

  test('the source and the feed both show that the machine has stopped sending', async () => {
    await hands.become('Ada');
    await hands.open('Feeds');
    await hands.row(/Kiln.*(Late|Stopped)/, 'Sources').click({ timeout: 4 * PATIENCE_MS });
    await snap('silent-source');
    await hands.open('Feeds');
    await hands.choose(/Kiln.*(Late|Stopped)/, 'Feeds');
    await running.window.getByText(/^(Late|Stopped) since/).waitFor();
    await check('silent-feed');
  });
});

test('a profile that is restored from its phrase ends the lost computer’s delegate, and continues its subscription', async () => {
  const { app, window } = running;
  await hands.become('Carl');
  const phrase = await shownPhrase(running.app, window);
  const own = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
  const profile = { name: 'Restored', realName: 'Carl', contact: 'another contact', network: { own }, restore: true };
  await Promise.all([ask(window, 'profile.create', { ...profile, roles: ['consumer'] }), enterPhrase(app, phrase)]);
  await hands.profile('Restored').waitFor();
  await openSettings('Identity and coins');
  await hands.button('Revoke key').scrollIntoViewIfNeeded();
  await snap('elsewhere');
  await hands.open('Purchases');
  await hands.choose(/Kiln.*Not here/);
  await snap('found');
  await hands.press('Continue');
  await hands.button('Revoke key').waitFor();
  await snap('end-delegate');
  await hands.agree('Revoke key');
  await hands.button('Subscribe').waitFor(patient);
  expect(await ask(window, 'delegate.list', {})).toMatchObject([{ state: 'ended' }]);
  const found = (await ask(window, 'subscription.found', {})).find(({ title }) => title === 'Kiln 2');
  await check('continue');
  await confirm('Subscribe');
  await hands.button('Save to a folder').waitFor(patient);
  await row(/Kiln.*Not here/).waitFor({ state: 'detached' });
  expect(await ask(window, 'subscription.list', {})).toMatchObject([{ fromMs: found?.nextMs, budget: String((13n * coin) / 4n), paid: 0 }]);
  await hands.become('Carl');
  await openSettings('Identity and coins');
  await window
    .getByText(/was ended or revoked/)
    .first()
    .scrollIntoViewIfNeeded();
  await settled(window);
  await snap('ended-delegate');
  expect(await window.getByRole('button', { name: /^Fill up/ }).count()).toBe(0);
});

test('"Start when I log in" writes the autostart file, and removes it again', async () => {
  const file = join(folder, 'autostart', 'vouchsafe.desktop');
  const toggle = async (isOn: boolean) => {
    await running.window.getByText('Start when I log in', { exact: true }).click();
    await running.window.getByRole('switch', { name: /^Start when I log in/, checked: isOn }).waitFor({ state: 'attached' });
  };
  await openSettings('Lock');
  await toggle(true);
  expect(readFileSync(file, 'utf8')).toMatch(/^Exec=".*electron" "/m);
  await bilingualPicture(running, 'menus-at-login');
  await toggle(false);
  expect(existsSync(file)).toBe(false);
});

test('quitting asks first while feeds keep running', async () => {
  const { app, window } = running;
  await openSettings('Lock');
  // Adding the first source has turned it on.
  await window.getByRole('switch', { name: /^Keep running while locked/, checked: true }).waitFor({ state: 'attached' });
  const question = /^Quit Vouchsafe\?\nThe network .* stops for all members\..*Feeds that stop: \d/s;
  expect(await quitFromMenu(app, 'Keep running')).toMatch(question);
  await hands.become('Ada');
  expect(await ask(window, 'feed.list', {})).not.toEqual([]);
  const closed = app.waitForEvent('close', patient);
  expect(await quitFromMenu(app, 'Quit')).toMatch(question);
  await closed;
});

test('the screens are accessible, and nothing overflows', () => {
  expect(faults).toEqual([]);
});
