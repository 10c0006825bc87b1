/**
 * Follows feeds, subscriptions, listings and a fleet through the real window, all in one sample.
 * The tests build on each other.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newFolder } from '../kit/app.ts';
import { pidsOf } from '../kit/app-processes.ts';
import { ask } from '../kit/bridge.ts';
import { networkOf, patience } from '../kit/installations.ts';
import { continueWith, hands, running, steps } from '../kit/journey.ts';
import { launchSample } from '../kit/sample-app.ts';
import { answered, choosePassphrase, enterPhrase, secretPage, shownPhrase, typePassphrase } from '../kit/secret-page.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';
import { check } from './feed-screens.ts';

let fleetTable: string;

beforeAll(async () => continueWith(await launchSample(), 120_000), 600_000);
afterAll(() => running.close());

test('the sample starts no delegate by itself', async () => {
  expect(await pidsOf(running.app, 'delegate')).toEqual([]);
});

steps('a feed that is left alone', () => import('./left-alone.steps.ts'));
steps("the sample's market", () => import('./sample-market.steps.ts'));
steps("the sample's fleet", () => import('./sample-fleet.steps.ts'));

test("a profile's backup brings back its subscriptions", async () => {
  const { app, window } = running;
  const backup = join(newFolder(), 'Carl.vouchsafe-backup');
  const passphrase = 'a passphrase for the backup';
  fleetTable = (await ask(window, 'fleet.get', { name: 'Sample presses' })).into;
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
  await window.getByText('Pay for these periods again').waitFor(patience);
  await check('subscribe-restored');
  await window.keyboard.press('Escape');
});

test("removing the network removes its profiles with their feeds and subscriptions, and the fleet's table", async () => {
  const { app, window, userData } = running;
  expect(existsSync(fleetTable)).toBe(true);
  await ask(window, 'ownNetwork.remove', await networkOf(running));
  expect(existsSync(fleetTable)).toBe(false);
  expect(await pidsOf(app, 'delegate')).toEqual([]);
  expect(readdirSync(join(userData, 'profiles'))).toEqual([]);
});
