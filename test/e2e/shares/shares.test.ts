/**
 * A plant hosts a network in its app, and shares data with its machine maker, who uses a second installation.
 * The tests build on each other.
 */

import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { moveTo, networkOf, openOutside, patience, says, startApp } from '../kit/installations.ts';
import { steps } from '../kit/journey.ts';
import { choosePassphrase, confirmNewPhrase } from '../kit/secret-page.ts';
import { givePassphrase } from '../kit/secret-window.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture } from '../kit/window-checks.ts';
import { fileOf, folder, scene } from './scene.ts';

beforeAll(async () => {
  scene.owner = await startApp();
});
afterAll(() => Promise.all([scene.owner.close(), scene.partner?.close()]));

steps('a new host', () => import('./hosting.steps.ts'));
steps('free shares', () => import('./free-shares.steps.ts'));
steps('shares with a price', () => import('./priced-shares.steps.ts'));

test('the owner sees the attempt with a forwarded invitation', async () => {
  const { owner } = scene;
  const { window, app } = owner;
  const { agree, become, open, choose, profile } = handsAt(window);
  const { networkId } = await networkOf(owner);
  const eve = { name: 'Eve', realName: 'Eve Ltd', contact: 'eve@example.org', network: { own: networkId }, restore: false };
  await Promise.all([ask(window, 'profile.create', { ...eve, roles: ['consumer'] }), confirmNewPhrase(app)]);
  await profile('Eve').waitFor();
  await openOutside(owner, fileOf('pump'));
  await agree('Accept');
  await says(owner, /^The owner has confirmed somebody else/);
  await become('Ada');
  await open('Shares');
  await choose(/Pump 7.*Free/);
  await says(owner, 'Attempts by others');
});

test('the address changes, and the partner follows', async () => {
  const { owner, partner } = scene;
  await handsAt(owner.window).become('Operator');
  await moveTo(owner, '127.0.0.3');
  await expect.poll(async () => (await ask(partner.window, 'network.file', {})).reach?.host, patience).toBe('127.0.0.3');
  await expect.poll(() => ask(partner.window, 'network.status', {}), patience).toMatchObject({ online: true, pkg: 'reachable' });
  await handsAt(owner.window).become('Ada');
});

test('after a restore, the owner confirms a share again', async () => {
  const { owner, partner } = scene;
  const backup = join(folder, 'ada.vouchsafe-backup');
  const passphrase = 'seven pumps hum in the valley tonight';
  await willSaveTo(owner.app, backup);
  await Promise.all([ask(owner.window, 'backup.save', {}), choosePassphrase(owner.app, passphrase)]);
  await ask(owner.window, 'app.settings', { keepRunning: false });
  await ask(owner.window, 'lock.lock', {});
  // The second installation stands for the owner's new computer.
  const { app, window } = partner;
  const { token } = await chooseFile(app, window, 'backup', backup);
  await Promise.all([ask(window, 'backup.restore', { file: token }), givePassphrase(app, passphrase)]);
  const { open, choose, press } = handsAt(window);
  await open('Home');
  await says(partner, '4 shares wait for you.');
  await bilingualPicture(partner, 'share-home');
  await open('Shares');
  await choose(/Pump 7.*Free.*To confirm again/);
  await bilingualPicture(partner, 'share-restored');
  await press('Confirm again');
  await says(partner, 'Active');
});
