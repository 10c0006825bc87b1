/** An owner starts a feed, changes no setting and walks away. The app locks itself, and the feed goes on selling. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { delegateHome } from '../../../electron/main/profiles/delegate-key.ts';
import { type InfluxSource, sendLines, slowWrite } from '../../kit/sources/line-protocol.ts';
import { newFolder } from '../kit/app.ts';
import { killService, pidsOf } from '../kit/app-processes.ts';
import { ask } from '../kit/bridge.ts';
import { networkOf, patience } from '../kit/installations.ts';
import { hands, running } from '../kit/journey.ts';
import { quitFromMenu } from '../kit/message-boxes.ts';
import { willSaveTo } from '../kit/system-dialogs.ts';
import { check, shows, strip, tab } from './feed-screens.ts';

const HOUR = 3600;
const STEP = 10;
const ROWS = HOUR / STEP;
/** The start of the first of three hours that have ended. The machine sends the second one while the app is locked. */
const first = (Math.floor(Date.now() / 1000 / HOUR) - 4) * HOUR;
const csv = join(newFolder(), 'oven.csv');

const rowsInCsv = () => (existsSync(csv) ? readFileSync(csv, 'utf8').trim().split('\n').length - 1 : 0);
const lineAt = (seconds: number) => `oven heat=${200 + (seconds % 7)}.5 ${seconds}`;
const lineOfNow = () => lineAt(Math.floor(Date.now() / 1000 / STEP) * STEP);
const linesOf = (hour: number) => Array.from({ length: ROWS }, (_, row) => lineAt(first + hour * HOUR + row * STEP)).join('\n');
/** Electron numbers its blockers from 0. */
const isKeptAwake = () => running.app.evaluate(({ powerSaveBlocker }) => [0, 1, 2].some((id) => powerSaveBlocker.isStarted(id)));

/** Sets the time without input that the system reports. */
async function idleFor(minutes: number): Promise<void> {
  await running.app.evaluate(({ powerMonitor }, seconds) => Reflect.set(powerMonitor, 'getSystemIdleTime', () => seconds), minutes * 60);
}

async function unlock(): Promise<void> {
  await hands.press('Unlock');
  await running.window.getByRole('navigation').first().waitFor();
  // A switch of profiles opens Home only once that profile's vault runs, which would interrupt the next steps.
  const vaults = async () => (await ask(running.window, 'app.services', {})).filter(({ kind }) => kind === 'vault');
  await expect.poll(vaults, patience).toMatchObject([{ state: 'running' }, { state: 'running' }]);
}

let machine: InfluxSource;
let ticking: NodeJS.Timeout | undefined;
afterAll(() => clearInterval(ticking));

test('an owner starts a feed with all defaults, and the computer stays awake', async () => {
  const { window } = running;
  await idleFor(0);
  // `launch` turns the automatic lock off. This is its default.
  await ask(window, 'app.settings', { autoLockMinutes: 15 });
  expect(await isKeptAwake()).toBe(false);
  const [port = 0] = await freePorts(1);
  const source = await ask(window, 'source.add', { name: 'Oven', url: `influx://127.0.0.1:${port}` });
  machine = { port, token: source?.token ?? '' };
  await sendLines(machine, [linesOf(0), linesOf(2), lineOfNow()].join('\n'));
  ticking = setInterval(() => void sendLines(machine, lineOfNow()), STEP * 1000);
  await hands.button('Keep running while locked').waitFor();
  await check('home-warning');
  await window.getByRole('listitem').filter({ hasText: 'Oven' }).getByRole('link', { name: 'Show' }).click();
  await window.getByRole('region', { name: 'Viewer' }).waitFor();
  await hands.press('New feed');
  await window.getByText('oven.heat', { exact: true }).click();
  await hands.type({ Name: 'Oven heat', 'Price per period': '0.5' });
  await check('new-feed');
  await window.getByRole('main').getByText('Keep running while locked', { exact: true }).click();
  await hands.button('Start the feed').scrollIntoViewIfNeeded();
  await check('new-feed-plan');
  await hands.press('Start the feed');
  await window.getByRole('heading', { name: 'Oven heat' }).waitFor(patience);
  await expect.poll(() => ask(window, 'app.get', {}), patience).toMatchObject({ settings: { keepRunning: true } });
  expect(await isKeptAwake()).toBe(true);
});

test('a changed rate leaves the source connected', async () => {
  const { app, window, userData } = running;
  const before = await pidsOf(app, 'delegate');
  const finish = await slowWrite(machine);
  const { networkId } = await networkOf(running);
  const { activeProfile } = await ask(window, 'app.get', {});
  await ask(window, 'ownNetwork.changeRate', { networkId, change: { from: '2026-03-01', to: { value: '1.25', currency: 'CHF' } } });
  // A member asks for a new network file after the next block.
  await ask(window, 'feed.change', { name: 'Oven heat', price: String(10n ** 18n) });
  const file = join(delegateHome(join(userData, 'profiles', activeProfile ?? '')), 'network.json');
  await expect.poll(() => readFileSync(file, 'utf8'), patience).toContain('"CHF"');
  await ask(window, 'source.list', {});
  expect(await finish(lineOfNow())).toBe(204);
  expect(await pidsOf(app, 'delegate')).toEqual(before);
});

test('the app locks itself, and the next period still reaches the table, also after a crash', async () => {
  const { app, window } = running;
  const { link } = await ask(window, 'feed.get', { name: 'Oven heat' });
  await hands.become('Carl');
  await app.evaluate(({ app: main }, url) => main.emit('open-url', { preventDefault: () => undefined }, url), link);
  await hands.agree('Open it');
  await window.getByRole('heading', { name: 'Oven heat' }).waitFor();
  await willSaveTo(app, csv);
  const time = { fromMs: first * 1000, untilMs: (first + 24 * HOUR) * 1000 };
  await ask(window, 'subscription.add', { listing: link, budget: String(5n * 10n ** 18n), ...time, into: 'csv' });
  await expect.poll(rowsInCsv, patience).toBe(2 * ROWS);
  await idleFor(15);
  await shows(/The lock does not stop your .* and 1 subscription/);
  await expect.poll(() => pidsOf(app, 'vault'), patience).toEqual([]);
  clearInterval(ticking);
  await killService(app, 'delegate');
  await sendLines(machine, linesOf(1));
  await expect.poll(rowsInCsv, patience).toBe(3 * ROWS);
  expect(await pidsOf(app, 'vault')).toEqual([]);
  await expect(ask(window, 'subscription.list', {})).rejects.toThrow('LOCKED');
  expect(await isKeptAwake()).toBe(true);
});

test('quitting warns the user which work would stop', async () => {
  const question = await quitFromMenu(running.app, 'Keep running');
  expect(question).toMatch(/stops for all members.*Sources that stop: \d.*Feeds that stop: \d.*Subscriptions that stop: 1/s);
});

test('the lock screen, Home and the sidebar show a dead machine', async () => {
  const { window } = running;
  await shows(/subscriptions? needs? you/);
  expect(await window.locator('body').innerText()).not.toContain('Oven');
  await check('locked');
  await idleFor(0);
  await unlock();
  await hands.become('Ada');
  await window
    .getByRole('listitem')
    .filter({ hasText: /Oven\s*Source\s*(Late|Stopped)\s*since/ })
    .waitFor(patience);
  await window.getByTitle('Feeds: 1 waits for you').waitFor();
  await check('dead-machine');
});

test('the owner sees the sales, and their total in money', async () => {
  const { window } = running;
  await window
    .getByRole('navigation')
    .getByRole('link', { name: /^Feeds/ })
    .click();
  await window.getByRole('row', { name: /Oven heat.*CHF\s[1-9]/ }).waitFor(patience);
  await check('money');
  await hands.choose(/Oven heat/, 'Feeds');
  await strip(/Sold: 3/);
  expect((await ask(window, 'feed.get', { name: 'Oven heat' })).earned).toBe(String(3n * 10n ** 18n));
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

test('the subscription shows its total in money', async () => {
  const { window } = running;
  await hands.become('Carl');
  const spentInMoney = async () => {
    const [subscription] = await ask(window, 'subscription.list', {});
    return ask(window, 'statement.worth', { side: 'consumer', wei: subscription?.spent ?? '0', of: subscription?.subscriptionId });
  };
  await expect.poll(spentInMoney, patience).toEqual({ money: expect.stringMatching(/^[1-9]/) });
});

test('without the setting, the lock screen says what has stopped, and the computer may sleep', async () => {
  await ask(running.window, 'app.settings', { keepRunning: false });
  await hands.press('Lock now');
  await shows(/Stopped: \d sources?, \d feeds?,? and 1 subscription/);
  await expect.poll(() => pidsOf(running.app, 'delegate'), patience).toEqual([]);
  expect(await isKeptAwake()).toBe(false);
  await check('locked-stopped');
  await unlock();
  await expect.poll(() => pidsOf(running.app, 'delegate'), patience).toHaveLength(2);
});

test('stopping a subscription returns the rest of its budget', async () => {
  const { window } = running;
  await ask(window, 'subscription.stop', { subscriptionId: (await ask(window, 'subscription.list', {}))[0]?.subscriptionId ?? '' });
  const [delegate] = await ask(window, 'delegate.list', {});
  expect(delegate?.workingBalance).toBe(String(10n ** 18n));
  expect(BigInt(delegate?.balance ?? 0)).toBeLessThan(2n * 10n ** 18n);
});
