/**
 * Sets up the sample against a full disk, a cancellation and a kill, each of which must leave nothing behind.
 * The sample then meets deep links and a full disk, and is removed.
 */

import { once } from 'node:events';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { launch, newFolder, picture, remove } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { continueWith, hands, running, steps } from '../kit/journey.ts';
import { checkWindow } from '../kit/window-checks.ts';
import { openLink, question } from './open-link.ts';
import { fill, makeRoom, smallDisk } from './small-disk.ts';

/** The timeout for creating a network and two profiles on a busy machine. */
const PATIENCE_MS = 280_000;

beforeAll(async () => {
  const userData = smallDisk === undefined ? newFolder() : join(smallDisk, 'user-data');
  continueWith(await launch({ userData, words: [`vouchsafe://network?signer=0x${'ab'.repeat(32)}&name=Harbour%20data`] }));
});
afterAll(async () => {
  await running.close();
  remove(running.userData);
});

/** Asserts that no network or profile remains, in the app or on disk. */
async function expectNothingLeft(): Promise<void> {
  const { networks, profiles, activeProfile } = await ask(running.window, 'app.get', {});
  expect({ networks, profiles, activeProfile }).toEqual({ networks: [], profiles: [], activeProfile: null });
  // Wait for the folders to disappear. The app first removes a network or profile from its list, and deletes the folder afterwards.
  await until(
    'the deletion of the folders',
    async () => ['networks', 'profiles'].flatMap((folder) => globSync(`${folder}/*`, { cwd: running.userData })),
    (left) => left.length === 0,
  );
}

test('asks before following the link that started the app, and opens the join screen for an invitation', async () => {
  await question().waitFor();
  expect(await question().textContent()).toMatch(/Harbour data.*changes nothing/);
  await picture(running.app, 'link-invitation');
  await question().getByRole('button', { name: 'Open it' }).click();
  await running.window.getByRole('heading', { name: 'Join a network' }).waitFor();
  await hands.press('Back');
});

test('on a full disk, the sample set-up fails and leaves no files behind', async () => {
  const { app, window } = running;
  await window.getByRole('button', { name: /^Try with sample data/ }).click();
  await ask(window, 'lock.begin', { withPassphrase: false });
  fill(300_000);
  onTestFinished(makeRoom);
  await hands.press('Set it up');
  expect(await alertOf(window, 'DISK_FULL')).toMatch(/disk is full|cannot write|no room/i);
  await picture(app, 'disk-full-network');
  await expectNothingLeft();
});

test('the sample set-up cannot run twice at once, and leaves nothing behind if it is cancelled after creating a profile', async () => {
  const { window } = running;
  const { press, button } = hands;
  await press('Set it up');
  await until(
    'the first profile',
    () => ask(window, 'app.get', {}),
    ({ profiles }) => profiles.length > 0,
  );
  expect(await button('Back').isDisabled()).toBe(true);
  await press('Cancel');
  await button('Set it up').waitFor({ timeout: PATIENCE_MS });
  await expectNothingLeft();
});

test('if the app is killed while the sample set-up creates profiles, the next start removes the leftovers', async () => {
  const { app, window, userData } = running;
  await hands.press('Set it up');
  await until(
    'the first profile',
    () => ask(window, 'app.get', {}),
    ({ profiles }) => profiles.length > 0,
  );
  const ended = once(app.process(), 'exit');
  app.process().kill('SIGKILL');
  await ended;
  continueWith(await launch({ userData }));
  await hands.press('Unlock');
  await running.window.getByRole('button', { name: /^Try with sample data/ }).waitFor();
  await expectNothingLeft();
});

test('a link to an offer waits until the set-up has made a profile', async () => {
  const { window } = running;
  await openLink('vouchsafe://offer/17');
  await window.getByText('To open your link, first join the network that it belongs to.').waitFor();
  expect(await question().count()).toBe(0);
  await window.getByRole('button', { name: /^Try with sample data/ }).click();
  await hands.press('Set it up');
  await question().getByRole('button', { name: 'Cancel' }).click({ timeout: PATIENCE_MS });
  await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor();
});

steps('deep links', () => import('./links.steps.ts'));
steps('a full disk', () => import('./full-disk.steps.ts'));

test('removing a network removes its profiles, and shows the first-start screen again', async () => {
  const { window } = running;
  const { become, pick, agree } = hands;
  await become('Operator');
  await pick('Actions for this network', 'Stop');
  await agree('Stop');
  await pick('Actions for this network', 'Remove permanently');
  await window.getByText('These profiles and their data are removed too: Carl, Ada.').waitFor();
  expect(await checkWindow(running, 'ask-remove-network')).toEqual([]);
  await agree('Remove permanently');
  await window.getByRole('heading', { name: 'Welcome to Vouchsafe' }).waitFor();
  await expectNothingLeft();
});
