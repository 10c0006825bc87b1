/** Tests what makes the window a desktop app: the first choices, back and forward, drops on any screen, and the secret window's limits. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { describe, expect, onTestFinished, test } from 'vitest';
import { newFolder, remove } from '../kit/app.ts';
import { drop } from '../kit/drop.ts';
import { fileNamed, pending, type Screen, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';
import { settled } from '../kit/settled.ts';
import { watchMenus } from '../kit/system-menus.ts';

const firstStart = { lock: 'first-start' as const, profiles: [], networks: [], activeProfile: null, hasValidators: false };
const routeOf = ({ window }: Screen) => new URL(window.url()).hash.slice(1);

test('the welcome screen offers the sample first', async () => {
  const screen = await show('/', { app: firstStart });
  await screen.sees('Welcome to Vouchsafe');
  const choices = await screen.window.getByRole('button').allInnerTexts();
  expect(choices.map((text) => text.split('\n')[0])).toEqual([
    'Try with sample data',
    'Start with my own files',
    'I got an invitation',
    'Other ways to start',
  ]);
});

test('My data follows Home, and the sidebar of a member with both roles fits the smallest window', async () => {
  const { profiles } = recorded('owner', 'app.get', {});
  const screen = await show('/', {
    app: { profiles: profiles.map((profile) => ({ ...profile, roles: ['owner', 'consumer'] })) },
    responses: { 'offer.earnings': recorded('owner', 'offer.earnings', {}), 'fleet.list': recorded('buyer', 'fleet.list', {}) },
  });
  const titles = await screen.window.getByRole('navigation').first().getByRole('link').locator('span:first-of-type').allTextContents();
  expect(titles).toHaveLength(13);
  expect(titles.slice(0, 2)).toEqual(['Home', 'My data']);
  await screen.check('both-roles');
});

test('Home leads to Feeds and Fleets, which the sidebar lists only while they are open or in use', async () => {
  const { profiles } = recorded('owner', 'app.get', {});
  const screen = await show('/', {
    app: { profiles: profiles.map((profile) => ({ ...profile, roles: ['owner', 'consumer'], delegate: null })) },
    responses: { 'offer.earnings': recorded('owner', 'offer.earnings', {}), 'supply.list': [], 'feed.list': [], 'health.list': [] },
  });
  const links = screen.window.getByRole('navigation').first().getByRole('link');
  expect(await links.count()).toBe(11);
  expect(await screen.window.getByText(/backup|recovery phrase/).count(), 'the sample needs no backup').toBe(0);
  await screen.check('home-without-feeds');
  await screen.press('Feeds');
  await links.filter({ hasText: 'Feeds' }).waitFor();
  await screen.open('Fleets');
  await links.filter({ hasText: 'Fleets' }).waitFor();
  expect(await links.count()).toBe(12);
});

describe('back and forward', () => {
  /** Presses the keys, and returns the route that is then open. */
  async function routeAfter(screen: Screen, ...keys: string[]): Promise<string> {
    for (const key of keys) {
      await screen.window.keyboard.press(key);
      await settled(screen.window);
    }
    return routeOf(screen);
  }
  async function pressSideButton({ window }: Screen, button: 'back' | 'forward'): Promise<void> {
    const session = await window.context().newCDPSession(window);
    for (const type of ['mousePressed', 'mouseReleased'] as const)
      await session.send('Input.dispatchMouseEvent', { type, button, x: 600, y: 4, clickCount: 1 });
    await session.detach();
    await settled(window);
  }
  const linux = { app: { platform: 'linux' } } as const;

  test('follow the keys, the mouse and the menu, but wait for an open dialog', async () => {
    const screen = await show('/', linux);
    for (const name of ['My data', 'Earnings', 'Earnings']) await screen.open(name);
    expect(await routeAfter(screen, 'Alt+ArrowLeft')).toBe('/datasets');
    await pressSideButton(screen, 'back');
    expect(routeOf(screen)).toBe('/');
    await pressSideButton(screen, 'forward');
    expect(await routeAfter(screen, 'Alt+ArrowRight')).toBe('/earnings');
    await screen.emit('app.help', {});
    await screen.window.getByRole('dialog').waitFor();
    expect(await routeAfter(screen, 'Alt+ArrowLeft', 'Escape')).toBe('/earnings');
    await screen.emit('app.command', { command: 'back' });
    await expect.poll(() => routeOf(screen)).toBe('/datasets');
  });

  test('leave the arrows to a text field on a Mac', async () => {
    const screen = await show('/', { app: { platform: 'darwin' } });
    await screen.open('My data');
    await screen.window.getByRole('searchbox').focus();
    expect(await routeAfter(screen, 'Alt+ArrowLeft', 'Meta+ArrowLeft')).toBe('/datasets');
    expect(await routeAfter(screen, 'Meta+[')).toBe('/');
    expect(await routeAfter(screen, 'Meta+ArrowRight')).toBe('/datasets');
  });

  test("reach neither another profile's screens nor those before the lock", async () => {
    // Home may draw Ada's feeds once more after the switch, and Carl's recording lacks their readings.
    const screen = await show('/', {
      ...linux,
      responses: { 'viewer.describe': { ...recorded('owner', 'viewer.describe', {}), extent: null } },
    });
    await screen.open('Settings');
    await screen.become('Carl');
    await expect.poll(() => routeOf(screen)).toBe('/');
    await screen.open('Purchases');
    expect(await routeAfter(screen, 'Alt+ArrowLeft', 'Alt+ArrowLeft')).toBe('/');
    await screen.open('Purchases');
    await screen.respond({ 'lock.unlock': pending }, { lock: 'locked' });
    await pressSideButton(screen, 'back');
    expect(await routeAfter(screen, 'Alt+ArrowLeft')).toBe('/received');
    await screen.respond({}, { lock: 'unlocked' });
    expect(await routeAfter(screen, 'Alt+ArrowLeft')).toBe('/received');
  });
});

describe('a dropped file', () => {
  function fileOnDisk(name: string): string {
    const folder = newFolder();
    onTestFinished(() => remove(folder));
    writeFileSync(join(folder, name), 'a,b\n1,2\n');
    return join(folder, name);
  }
  const dropOnText = ({ window }: Screen, name: string) => drop(window, '', fileOnDisk(name));

  test('opens the import from any screen', async () => {
    const screen = await show('/settings', { responses: { 'file.inspect': pending } });
    await dropOnText(screen, 'boiler.csv');
    await expect.poll(() => routeOf(screen)).toBe('/datasets/import');
    await screen.sees(/boiler\.csv/);
  });

  test('is opened as an invitation if it is one', async () => {
    const screen = await show('/', { app: firstStart, responses: { 'link.openFile': {} } });
    await dropOnText(screen, 'plant.vouchsafe-invitation');
    await expect.poll(() => screen.calls('link.openFile')).toEqual([{ file: fileNamed('plant.vouchsafe-invitation').token }]);
  });

  test("goes only to the screen's own drop zone", async () => {
    const screen = await show('/welcome', { responses: { 'link.openFile': pending } });
    await screen.window.getByRole('button', { name: /I got an invitation/ }).click();
    await drop(screen.window, 'Drop the invitation here', fileOnDisk('network.json'));
    await expect.poll(() => screen.calls('link.openFile')).toHaveLength(1);
    expect(screen.calls('file.dropped')).toHaveLength(1);
    expect(routeOf(screen)).toBe('/welcome');
  });

  test('is refused with a reason where it cannot be imported', async () => {
    const screen = await show('/settings', { as: 'buyer', responses: { 'lock.unlock': pending } });
    for (const [app, reason] of [
      [{ activeProfile: ids.buyer }, /is only a buyer/],
      [{ lock: 'locked' }, /Unlock it, and drop the file again/],
      [firstStart, /data belongs to a profile/],
    ] as const) {
      await screen.respond({}, app);
      await dropOnText(screen, 'boiler.csv');
      await screen.sees(reason);
    }
    expect(screen.calls('file.dropped')).toEqual([]);
    expect(routeOf(screen)).toBe('/settings');
  });
});

describe('the secret window', () => {
  /** The title bar takes a part of the window's height. */
  const titleBarHeight = 30;
  async function expectToFit(page: Page): Promise<void> {
    await settled(page);
    const neededHeight = await page.locator('form').evaluate((form) => {
      form.style.minHeight = '0';
      return form.clientHeight;
    });
    expect.soft(neededHeight).toBeLessThanOrEqual(560 - titleBarHeight);
    expect(await page.evaluate(() => outerHeight)).toBeLessThanOrEqual(560);
  }

  test('shows a phrase that fits the smallest screen, and that cannot be copied', async () => {
    const screen = await show('/settings', { language: 'de' });
    const menus = await watchMenus(screen.app);
    const page = await screen.openSecret({ kind: 'new-phrase', phrase: Array(24).fill('mushroom').join(' '), confirm: [0, 1, 2] });
    await expectToFit(page);
    await page.keyboard.press('ControlOrMeta+a');
    await page.getByRole('listitem').first().click({ button: 'right' });
    expect(await page.evaluate(() => String(getSelection()))).not.toContain('mushroom');

    await page.locator('[type="submit"]').click();
    const field = page.getByRole('textbox').first();
    await field.fill('mushroom');
    await field.selectText();
    await field.click({ button: 'right' });
    await expect.poll(menus).toEqual([['Einfügen']]);
  });

  test('takes a phrase within the smallest screen', async () => {
    const screen = await show('/settings', { language: 'de' });
    await expectToFit(await screen.openSecret({ kind: 'enter-phrase' }));
  });
});
