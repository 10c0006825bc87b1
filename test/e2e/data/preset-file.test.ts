/** An owner puts a misread file right in the real app, and exchanges the preset as a file. No network is needed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { layoutPath } from '../../kit/tables/layouts.ts';
import { launch, newFolder, type RunningApp, remove } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { confirmNewPhrase } from '../kit/secret-page.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';

const folder = newFolder();
let running: RunningApp;
beforeAll(async () => {
  running = await launch();
  running.window.setDefaultTimeout(40_000);
});
afterAll(async () => {
  await running.close();
  remove(folder);
});

test('a preset keeps the chosen lines when it is saved as a file, removed and loaded again', async () => {
  const { app, window } = running;
  const { pick, press, select } = handsAt(window);
  const name = 'unit-row-with-settings';
  const openFile = async (tab: string) => {
    await willChoose(app, layoutPath(`${name}.csv`));
    await press('Choose files');
    await window.getByRole('tab', { name: tab }).click();
  };
  await window.getByRole('button', { name: /^Start with my own files/ }).click();
  await press('Continue');
  await press('Set up the profile');
  await confirmNewPhrase(app);

  await openFile('Preview');
  await pick('Line 1', 'This is the header');
  await window.getByRole('row', { name: /^Line 1 Header N,IN1,IN2/ }).waitFor();
  await pick('Line 2', 'These are the units');
  await select('Which name belongs to which value\\?', 'N = 0, IN1 = 2.0, IN2 = 60.0, Origin = –, Step = –');
  await press('Import 16 rows');
  await window.getByRole('heading', { name, exact: true }).waitFor();

  await window.evaluate(() => {
    location.hash = '#/datasets/import';
  });
  await openFile('Preset');
  const path = join(folder, 'preset.json');
  await willSaveTo(app, path);
  await pick(`Actions for the preset ${name}`, 'Save as a file');
  await window.getByText('The preset is saved.').waitFor();
  expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({ name, answers: { headerLine: 1, unitsLine: 2 } });
  await pick(`Actions for the preset ${name}`, 'Remove the preset');
  await window.getByText('There is no preset yet.').waitFor();
  await willChoose(app, path);
  await press('Load a preset from a file');
  await window.getByRole('button', { name: `Actions for the preset ${name}` }).waitFor();
  expect(await ask(window, 'preset.list', {})).toMatchObject([{ name, answers: { headerLine: 1, unitsLine: 2 } }]);
});
