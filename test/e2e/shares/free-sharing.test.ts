/** Two profiles share a dataset and a source for free. They see each other by name, and nothing about money. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { newFolder, picture, type RunningApp } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, patience, says, start } from '../kit/installations.ts';
import { confirmNewPhrase } from '../kit/secret-page.ts';
import { settled } from '../kit/settled.ts';
import { importFewRows } from '../kit/small-trade.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';

const HOUR = 3600;
const COIN = 10n ** 18n;
const unwanted = /.*(coin|deposit|pseudonym|balance|\bearn|\bpaid\b|\bpay|\bowe\b|(Owner|Buyer|Member) [0-9A-F]{4}\b).*/gi;
const sender = '“Ada Pumps Ltd” (unconfirmed)';
const folder = newFolder();
let running: RunningApp;
let networkId: string;
let ada: string;
let max: string;
let datasetId: string;

const become = (name: string) => handsAt(running.window).become(name);

async function addMember(name: string, realName: string): Promise<string> {
  const { app, window } = running;
  const member = { name, realName, contact: 'none', network: { own: networkId }, restore: false };
  const [{ profileId }] = await Promise.all([
    ask(window, 'profile.create', { ...member, roles: ['owner', 'consumer'] }),
    confirmNewPhrase(app),
  ]);
  const identity = () => ask(window, 'identity.get', {});
  await until('the enrolment', identity, ({ state }) => state === 'enrolled');
  await says(running, `Hello, ${name}`);
  return profileId;
}

/** Begins as Ada, and returns Max's invitation once data has arrived. */
async function share(choice: Omit<RequestOf<'share.add'>, 'with'>, name: string) {
  const { app, window } = running;
  const path = join(folder, `${name}.vouchsafe-share`);
  await willSaveTo(app, path);
  const { appliedName } = await ask(window, 'person.me', {});
  const added = await ask(window, 'share.add', { ...choice, with: 'Maker', from: appliedName ?? '' });
  const ref = { shareId: added?.shareId ?? '', inDelegate: choice.inDelegate ?? false };
  await ask(window, 'link.openFile', { file: (await chooseFile(app, window, 'invitation', path)).token });
  const [pending] = (await ask(window, 'app.links', {})).invitations;
  await ask(window, 'link.accept', { id: pending?.id ?? '', profileId: max });
  const invitation = async () => (await ask(window, 'invitation.list', ref))[0];
  const asked = await until('the code', invitation, (view) => Boolean(view?.code));
  await ask(window, 'profile.switch', { profileId: ada });
  await expect.poll(() => ask(window, 'share.list', { inDelegate: ref.inDelegate }), patience).toMatchObject([{ state: 'asking' }]);
  await ask(window, 'share.confirm', { ...ref, code: asked?.code ?? '' });
  await expect
    .poll(() => ask(window, 'share.list', { inDelegate: ref.inDelegate }), patience)
    .toMatchObject([{ delivery: { state: 'working' } }]);
}

/** Reads the whole window, and then each tab of the open item. */
async function read(name: string): Promise<void> {
  const { app, window } = running;
  const check = async (title: string) => {
    await settled(window);
    expect.soft((await window.locator('body').innerText()).match(unwanted), title).toBeNull();
    await picture(app, `free-${title}`);
  };
  await check(name);
  for (const [index, tab] of (await window.getByRole('tablist').first().getByRole('tab').all()).slice(1).entries()) {
    await tab.click();
    await check(`${name}-tab-${index + 2}`);
  }
}

/** Reads each screen in the sidebar, and each row of its lists. Settings has the coins for everybody. */
async function readAll(who: string): Promise<string[]> {
  const { window } = running;
  const { open } = handsAt(window);
  const screens = await window.getByRole('navigation').getByRole('link').locator('span:first-of-type').allTextContents();
  for (const screen of screens.filter((title) => title !== 'Settings')) {
    const link = window.getByRole('navigation').getByRole('link', { name: screen });
    const name = `${who}-${screen.toLowerCase().replace(' ', '-')}`;
    await link.first().click();
    await read(name);
    const rows = window
      .getByRole('main')
      .getByRole('row')
      .filter({ has: window.getByRole('gridcell') });
    for (let index = 0, count = await rows.count(); index < count; index++) {
      await rows.nth(index).click();
      await read(`${name}-${index + 1}`);
      await link.first().click();
      await settled(window);
    }
  }
  await open('History');
  await window.getByText('Details').first().click();
  await read(`${who}-details`);
  return screens;
}

beforeAll(async () => {
  running = await start();
  const { window } = running;
  ({ networkId } = await ask(window, 'ownNetwork.create', { name: 'Valley Works', proxies: 1, threshold: 1 }));
  max = await addMember('Max', 'Maker GmbH');
  ada = await addMember('Ada', 'Ada Pumps Ltd');
  const [own] = (await ask(window, 'identity.get', {})).pseudonyms;
  await ask(window, 'ownNetwork.fund', { networkId, address: own?.address ?? '', amount: String(10n * COIN) });
  datasetId = await importFewRows(running, 'Pump 7');
}, 600_000);
afterAll(() => running.close());

test('a newcomer who has coins is not shown them, and can ask how to trade', async () => {
  await says(running, 'The market');
  await read('new-home');
  await handsAt(running.window).press('Show me how');
  await says(running, 'Get paid');
});

test("the owner of free shares sees no text about money, and sees the partner's name", async () => {
  const { window } = running;
  await share({ datasetId }, 'pump');
  const [port = 0] = await freePorts(1);
  const source = await ask(window, 'source.add', { name: 'Kiln', url: `influx://127.0.0.1:${port}` });
  const first = (Math.floor(Date.now() / 1000 / HOUR) - 2) * HOUR;
  const lines = Array.from({ length: 13 }, (_, row) => `kiln heat=${200 + row}.5 ${first + row * 600}`);
  await sendLines({ port, token: source?.token ?? '' }, lines.join('\n'));
  await expect.poll(() => ask(window, 'source.list', {}), patience).toMatchObject([{ series: 1 }]);
  await share({ source: 'Kiln', inDelegate: true }, 'kiln');
  const screens = await readAll('owner');
  expect(screens).toEqual([
    'Home',
    'My data',
    'Shares',
    'Fleets',
    'Feeds',
    'Requests',
    'Catalogue',
    'My requests',
    'Purchases',
    'History',
    'Settings',
  ]);
  await says(running, /^Maker$|· Maker$/);
}, 600_000);

test('the partner sees the sender as unconfirmed, and its own name for it afterwards', async () => {
  const { open, choose, press } = handsAt(running.window);
  await become('Max');
  await readAll('partner');
  await open('Shares');
  await choose(/Pump 7/);
  await says(running, sender);
  await expectGoodLayout(running, 'free-sender');
  await press(`Give ${sender} a name`);
  const field = running.window.getByRole('textbox', { name: `Name of ${sender}` });
  expect(await field.inputValue()).toBe('Ada Pumps Ltd');
  await picture(running.app, 'free-naming');
  await field.fill('Ada’s plant');
  await press('Save the name');
  await open('Purchases');
  await handsAt(running.window)
    .row(/Ada’s plant/)
    .waitFor();
}, 600_000);

test('the app shows coins once the user first sets a price', async () => {
  const { app, window } = running;
  await become('Ada');
  await willSaveTo(app, join(folder, 'priced.vouchsafe-share'));
  await ask(window, 'share.add', { datasetId, with: 'Lab', price: String(COIN), acceptUnsealed: true });
  await window.getByRole('link', { name: /^Balance \d/ }).waitFor();
  await handsAt(window).open('Earnings');
});

test('readings that the delegate has sealed leave the vault only if the owner agrees', async () => {
  const { app, window } = running;
  const { open, choose, press, agree, type } = handsAt(window);
  const [port = 0] = await freePorts(1);
  const source = await ask(window, 'source.add', { name: 'Dryer', url: `influx://127.0.0.1:${port}` });
  const first = (Math.floor(Date.now() / 1000 / HOUR) - 2) * HOUR;
  await sendLines({ port, token: source?.token ?? '' }, `dryer heat=1 ${first}\ndryer heat=2 ${first + 600}`);
  await expect.poll(() => ask(window, 'source.get', { name: 'Dryer' }), patience).toMatchObject({ series: 1 });
  await willSaveTo(app, join(folder, 'dryer.vouchsafe-share'));
  await ask(window, 'share.add', { source: 'Dryer', with: 'Lab', inDelegate: true });
  const stretch = { name: 'Dryer', datasetName: 'Drying', fromMs: 1000 * first, toMs: 1000 * (first + HOUR), pseudonymIndex: 0 };
  const drying = { datasetId: (await ask(window, 'source.import', stretch)).datasetId };
  const question = window.getByRole('dialog', { name: 'Send sealed readings without a seal?' });

  await open('My data');
  await choose(/Drying/);
  await press('Sell');
  await type({ Price: '2' });
  await press('Publish');
  await question.getByText('in a sealed share: "Dryer".').waitFor();
  await expectGoodLayout(running, 'unsealed-question');
  await agree('Cancel');
  await says(running, /Nothing was sent/);
  await picture(app, 'unsealed-refused');
  expect(await ask(window, 'listing.mine', drying)).toMatchObject({ total: 0 });

  await open('My data');
  await choose(/Drying/);
  await window.getByRole('tab', { name: 'Who has this data?' }).click();
  await press('Upload encrypted copy');
  await agree('Send without a seal');
  await expect.poll(() => ask(window, 'dataset.get', drying), patience).toMatchObject({ state: 'ready' });
  await expect.poll(async () => JSON.stringify((await ask(window, 'share.list', { inDelegate: true }))[0]), patience).toContain('Drying');

  await press('Share');
  await type({ Partner: 'Lab' });
  await says(running, /uploaded without a seal too: "Drying"/);
  await picture(app, 'unsealed-plan');
  await window.getByRole('dialog').getByText('Time, price and more').click();
  await type({ Price: '1' });
  await says(running, /in a sealed share: "Dryer"/);
  await press('Save the invitation');
  await question.waitFor();
  await picture(app, 'unsealed-share');
  await willSaveTo(app, join(folder, 'drying.vouchsafe-share'));
  await agree('Send without a seal');
  await says(running, 'Send the invitation');
}, 600_000);
