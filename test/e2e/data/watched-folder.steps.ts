import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { newFolder, picture } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { running } from '../kit/journey.ts';
import { chooseFile, willChoose } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

test('new files in a watched folder are imported and recorded, but only while the app is unlocked', async () => {
  const { app, window } = running;
  const watched = newFolder();
  const write = (name: string, text = 'time,pressure\n2026-01-01 00:00,1.5\n2026-01-01 00:10,1.6\n') =>
    writeFileSync(join(watched, name), text);
  write('january.csv');
  const { token } = await chooseFile(app, window, 'data', join(watched, 'january.csv'));
  const settings = { columns: null, answers: { zone: 'UTC', units: { pressure: { unit: 'bar' } } }, savePreset: { name: 'Pressure' } };
  await ask(window, 'dataset.import', { file: token, name: 'January', pseudonymIndex: 0, ...settings });

  await window.evaluate(() => {
    location.hash = '#/datasets/watched';
  });
  await willChoose(app, watched);
  await window.getByRole('button', { name: 'Choose a folder' }).click();
  await window.getByRole('heading', { name: watched }).waitFor();
  await window.getByText('Also upload an encrypted copy of each new dataset').click();
  await ask(window, 'watch.change', { quietSeconds: 1 });
  const february = 'time,pressure\n2026-02-01 00:00,1.7\n2026-02-01 00:10,1.8\n';
  write('february.csv', february);
  write('notes.csv', 'a,b\n1,2\n');
  write('picture.csv', '\0\0\0');
  const entry = (name: string, state: string) =>
    window.getByRole('listitem').filter({ hasText: name }).getByText(state).waitFor({ timeout: 120_000 });
  await entry('february.csv', 'Imported');
  await entry('notes.csv', 'Waits for a preset');
  await entry('picture.csv', 'Not imported');
  expect(await checkWindow(running, 'watched-folder')).toEqual([]);

  await ask(window, 'lock.lock', {});
  await window.getByText('New files in watched folders are imported after you unlock.').waitFor();
  write('march.csv', 'time,pressure\n2026-03-01 00:00,1.9\n2026-03-01 00:10,2.0\n');
  await window.getByRole('button', { name: 'Unlock' }).click();
  await entry('march.csv', 'Imported');
  await entry('march.csv', 'The file arrived while Vouchsafe was locked or closed.');
  await until(
    'the records of both files',
    () => ask(window, 'dataset.list', {}),
    (all) => ['february', 'march'].every((name) => all.items.some((dataset) => dataset.name === name && dataset.state === 'ready')),
    300_000,
  );

  write('february.csv', `${february}2026-02-01 00:20,1.7\n`);
  write('march.csv', 'time,pressure\n03/04/2026 00:00,2.1\n03/04/2026 00:10,2.2\n');
  await entry('february.csv', 'This file has rows that the dataset "february" has too.');
  await entry('march.csv', 'The file needs your answer');
  expect(await checkWindow(running, 'watched-waiting')).toEqual([]);
  await window.getByRole('navigation').getByRole('link', { name: 'Home' }).click();
  await window.getByText('4 files are not imported.').waitFor();
  await picture(app, 'watched-home');
  await window.getByRole('link', { name: 'See why' }).click();
  await window.getByRole('button', { name: 'Import by hand: february.csv' }).click();
  await window.getByRole('button', { name: 'Import 3 rows' }).click();
  await window.getByRole('button', { name: 'Close details' }).click();
  await window.getByRole('link', { name: 'Watched folder' }).click();
  await entry('february.csv', 'The dataset “february” has some of the same rows.');
  await window.getByRole('button', { name: 'Tasks' }).click();
  await window.getByRole('complementary').getByText('Import from the watched folder').first().waitFor();
  expect(await checkWindow(running, 'watched-tasks')).toEqual([]);
  await window.getByRole('button', { name: 'Stop watching' }).click();
  await window.getByText('No folder is watched').waitFor();
});
