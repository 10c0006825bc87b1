/** An auditor verifies evidence in a newly installed app, without a profile, a key or a network. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { largeEvidence } from '../../kit/tables/large-evidence.ts';
import { unzip, zipOf } from '../../kit/tables/zip.ts';
import { newFolder } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { running } from '../kit/journey.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

const folder = newFolder();
const vector = (name: string) => join(import.meta.dirname, '../../vectors/evidence', name);

afterAll(() => running.window.keyboard.press('Escape'));

const press = (name: string) => handsAt(running.window).press(name);
const see = (text: string) => running.window.getByText(text).first().waitFor();

async function choose(button: string, path: string, name: string): Promise<void> {
  await willChoose(running.app, path);
  await press(button);
  await see(name);
}

test('shows the trade and what is not proved, and saves the table', async () => {
  await handsAt(running.window).begin('Verify evidence');
  await choose('Choose the evidence', vector('paid.zip'), 'paid.zip');
  await choose('Choose the network file', vector('network.json'), 'network.json');
  await press('Verify');
  for (const text of ['The evidence is valid', '5 coins', 'One company hosts this network']) await see(text);
  expect(await checkWindow(running, 'evidence-valid')).toEqual([]);

  await willSaveTo(running.app, join(folder, 'table.csv'));
  await press('Save the table');
  await running.window.getByRole('menuitem', { name: /^CSV/ }).first().click();
  await see('Its times are in UTC');
  expect(readFileSync(join(folder, 'table.csv'), 'utf8').trim().split('\n')).toHaveLength(3101);
  await choose('Compare with other evidence', vector('paid.zip'), 'Both files prove the same trade');
  await choose('Compare with other evidence', vector('refunded.zip'), 'Neither trade was exclusive');
  expect(await checkWindow(running, 'evidence-compared')).toEqual([]);
  expect((await ask(running.window, 'app.get', {})).lock).toBe('first-start');
});

test('opens from the menu, and shows nothing of a file whose report was changed', async () => {
  const { app, window } = running;
  await window.keyboard.press('Escape');
  await window.getByRole('dialog').waitFor({ state: 'detached' });
  await app.evaluate(({ Menu }) => {
    const items = Menu.getApplicationMenu()?.items.flatMap(({ submenu }) => submenu?.items ?? []);
    items?.find(({ label }) => label === 'Verify evidence')?.click();
  });
  writeFileSync(join(folder, 'changed.zip'), zipOf({ ...(await unzip(vector('refunded.zip'))), 'report.txt': 'Completed.' }));
  await choose('Choose the evidence', join(folder, 'changed.zip'), 'changed.zip');
  await choose('Choose the network file', vector('network.json'), 'network.json');
  await press('Verify');
  await see('the file report.txt was changed');
  expect(await window.getByText('What was checked').count()).toBe(0);
  expect(await checkWindow(running, 'evidence-false')).toEqual([]);
});

test('names the quality test that the table of a refunded trade fails', async () => {
  const { window } = running;
  await window.keyboard.press('Escape');
  await window.getByRole('dialog').waitFor({ state: 'detached' });
  await handsAt(running.window).begin('Verify evidence');
  await choose('Choose the evidence', vector('version-2/failed.zip'), 'failed.zip');
  await choose('Choose the network file', vector('version-2/network.json'), 'network.json');
  await press('Verify');
  for (const text of ['The evidence is valid', 'temperature: a standard deviation of at least 5', 'only promised']) await see(text);
  expect(await checkWindow(running, 'evidence-failed-test')).toEqual([]);
});

test('asks before it checks a very large table, and cancels that check', async () => {
  const { window } = running;
  writeFileSync(join(folder, 'large.zip'), await largeEvidence({ rows: 2 ** 21, textColumns: 1000, text: '' }));
  await window.keyboard.press('Escape');
  await window.getByRole('dialog').waitFor({ state: 'detached' });
  await handsAt(running.window).begin('Verify evidence');
  await choose('Choose the evidence', join(folder, 'large.zip'), 'large.zip');
  await choose('Choose the network file', vector('network.json'), 'network.json');
  await press('Verify');
  await see('This table is very large');
  expect(await checkWindow(running, 'evidence-large')).toEqual([]);
  await press('Verify anyway');
  await window.getByRole('dialog').getByRole('progressbar').waitFor();
  await press('Cancel');
  await window.getByRole('dialog').getByRole('progressbar').waitFor({ state: 'detached' });
  await window.getByRole('button', { name: 'Verify', exact: true }).waitFor();
});
