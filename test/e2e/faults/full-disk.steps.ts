/** Tests a full disk. The app must report the problem, keep its data, and work again once there is space. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { picture } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { running } from '../kit/journey.ts';
import { fill, makeRoom } from './small-disk.ts';

test('an import shows an error and leaves no files behind, and succeeds once there is space', async () => {
  const { window, app } = running;
  const before = await ask(window, 'dataset.list', {});
  const profile = (await ask(window, 'app.get', {})).activeProfile ?? '';
  const datasets = join(running.userData, 'profiles', profile, 'datasets');
  const folders = readdirSync(datasets);
  fill(100_000);
  await window.reload();
  await window.evaluate(() => {
    location.hash = '#/datasets/import';
  });
  await window.getByRole('button', { name: 'Use the sample data' }).click();
  const start = window.getByRole('button', { name: /^Import [\d,]+ rows/ });
  await start.click();
  expect(await alertOf(window, 'DISK_FULL')).toMatch(/no room on the disk.*Free space/s);
  await picture(app, 'disk-full-import');
  expect(await ask(window, 'dataset.list', {})).toEqual(before);
  makeRoom();
  await start.click();
  await until(
    'the import',
    () => ask(window, 'dataset.list', {}),
    (all) => all.total === before.total + 1,
  );
  expect(readdirSync(datasets).length).toBe(folders.length + 1);
});

test('changing a setting fails and leaves the settings unchanged, and succeeds once there is space', async () => {
  const { window } = running;
  const path = join(running.userData, 'installation.json');
  const kept = readFileSync(path, 'utf8');
  fill(0);
  await window.evaluate(() => {
    location.hash = '#/settings';
  });
  const notify = window.getByRole('switch').first();
  await notify.click({ force: true });
  expect(await alertOf(window, 'DISK_FULL')).toMatch(/cannot write.*unchanged.*Free some disk space/s);
  await picture(running.app, 'disk-full-settings');
  expect(readFileSync(path, 'utf8')).toBe(kept);
  expect((await ask(window, 'app.get', {})).settings.notifications).toBe(true);
  expect(await notify.isChecked()).toBe(true);
  makeRoom();
  await notify.click({ force: true });
  await until(
    'the setting',
    async () => (await ask(window, 'app.get', {})).settings.notifications,
    (isOn) => !isOn,
  );
});
