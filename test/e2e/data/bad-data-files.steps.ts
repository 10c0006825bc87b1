/** Tests invalid data files. The app must explain the problem, store nothing from the file, and accept the next valid file. */

import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { newFolder, picture } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { running } from '../kit/journey.ts';
import { dropData, file, openImport } from './import-screen.ts';

/** Asserts that a valid file is still accepted, and that the number of datasets is unchanged. */
async function expectStillWorking(datasets: number): Promise<void> {
  const { window } = running;
  await openImport();
  await drop(window, dropData, file('good.csv', 'time,level\n2026-01-01 00:00:00,1.5\n2026-01-01 00:05:00,1.6\n'));
  await window.getByRole('heading', { name: /good\.csv/ }).waitFor();
  await window.getByRole('button', { name: 'Import 2 rows' }).waitFor();
  expect((await ask(window, 'dataset.list', {})).total).toBe(datasets);
}

test.each([
  ['an empty folder', newFolder, 'FILE_NO_DATA', /None of the dropped items is a data file/],
  [
    'a picture',
    () =>
      file(
        'picture.csv',
        new Uint8Array(4096).map((_, at) => at % 251),
      ),
    'DATASET_NOT_TEXT',
    /binary.*CSV/s,
  ],
  ['an empty file', () => file('empty.csv', ''), 'FILE_EMPTY', /empty/],
  ['a header without rows', () => file('names.csv', 'time,level\n'), 'DATASET_EMPTY', /no rows/],
  ['a row that is too long', () => file('longer.csv', 'a,b\n1,2\n3,4,5\n'), 'DATASET_CSV_MALFORMED', /Line 3 .* 3 cells, .* 2 columns/],
  ['a quote that is never closed', () => file('quote.csv', 'a,b\n1,2\n"3,4\n5,6\n'), 'DATASET_CSV_MALFORMED', /quote/],
])('refuses %s', async (_, make, code, words) => {
  const { window } = running;
  const before = (await ask(window, 'dataset.list', {})).total;
  await openImport();
  await drop(window, dropData, make());
  expect(await alertOf(window, code)).toMatch(words);
  await picture(running.app, `bad-${code.toLowerCase()}`);
  await expectStillWorking(before);
});

test('refuses a file that loses a column between the preview and the import', async () => {
  const { window } = running;
  const before = (await ask(window, 'dataset.list', {})).total;
  await openImport();
  const path = file('changing.csv', 'a,b\n1,2\n3,4\n');
  await drop(window, dropData, path);
  const start = window.getByRole('button', { name: 'Import 2 rows' });
  await start.waitFor();
  writeFileSync(path, 'a\n1\n3\n');
  await start.click();
  expect(await alertOf(window, 'DATASET_FILE_CHANGED')).toMatch(/fewer columns/);
  await picture(running.app, 'bad-missing-column');
  await expectStillWorking(before);
});
