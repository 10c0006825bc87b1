/** Tests that the window stays in place when the user works far down a page, and that it shows each number whole. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newFolder, picture, remove } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample, type SampleApp } from '../kit/sample-app.ts';
import type { Sample } from '../kit/sample-trade.ts';
import { settled } from '../kit/settled.ts';
import { chooseFile } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

let running: SampleApp;
let sample: Sample;
const folder = newFolder();
beforeAll(async () => {
  running = await launchSample();
  running.window.setDefaultTimeout(30_000);
  sample = running.sample;
});
afterAll(async () => {
  await running.close();
  remove(folder);
});

async function show(profileId: string, route: string): Promise<void> {
  await ask(running.window, 'profile.switch', { profileId });
  await settled(running.window);
  await running.window.evaluate((target) => {
    location.hash = target;
  }, route);
  await settled(running.window);
}

function fileOf(name: string, header: string, rows: number, row: (index: number) => string): string {
  const path = join(folder, name);
  writeFileSync(path, `${header}\n${Array.from({ length: rows }, (_, index) => row(index)).join('\n')}\n`);
  return path;
}

/** Clicks each checkbox, switch and radio button with the mouse, at its visible label. */
async function clickToggles(): Promise<void> {
  const labels = await running.window.locator('main label:has(input:is([type="checkbox"], [type="radio"]):enabled)').all();
  expect(labels.length).toBeGreaterThan(0);
  for (const label of labels) await label.click();
  await settled(running.window);
}

test('a click on a checkbox far down the import form leaves the window in place', async () => {
  const { app, window } = running;
  await show(sample.owner, '/datasets/import');
  const path = fileOf('valve.csv', 'time,Pressure,Current', 50, (row) => `2026-01-01 00:00:${10 + row},${row},${row % 7}`);
  await drop(window, 'Drop files or a folder here', path);
  await window.getByRole('checkbox', { name: 'Current' }).waitFor({ state: 'attached' });
  await clickToggles();
  await picture(app, 'unticked');
  expect(await window.getByRole('checkbox', { name: 'Current' }).isChecked()).toBe(false);
});

test('clicks on the switches of a new request leave the window in place', async () => {
  await show(sample.consumer, '/requirements/new');
  await running.window.getByText('More options', { exact: true }).click();
  await clickToggles();
});

test('clicks on the switches of the settings leave the window in place', async () => {
  await show(sample.owner, '/settings');
  await clickToggles();
});

/** Returns a function that reads the texts on all canvases. A text that does not fit on its canvas is marked as cut. */
async function watchCanvases(): Promise<() => Promise<string[]>> {
  const drawn = await running.window.evaluateHandle(() => {
    const texts = new Map<HTMLCanvasElement, string[]>();
    const { prototype } = CanvasRenderingContext2D;
    const { fillText, clearRect } = prototype;
    prototype.clearRect = function (...area) {
      texts.set(this.canvas, []);
      clearRect.apply(this, area);
    };
    prototype.fillText = function (text, x, y) {
      const { actualBoundingBoxLeft: left, actualBoundingBoxRight: right } = this.measureText(text);
      texts.get(this.canvas)?.push(x - left < 0 || x + right > this.canvas.width ? `cut: ${text}` : text);
      fillText.call(this, text, x, y);
    };
    return texts;
  });
  return () => drawn.evaluate((all) => [...all].flatMap(([canvas, texts]) => (canvas.isConnected ? texts : [])));
}

test('charts, figures and tables show large, tiny, negative and nearly equal numbers whole', async () => {
  const { app, window } = running;
  await show(sample.owner, '/datasets');
  const path = fileOf('meter.csv', 'late,energy,debt,vacuum,counter', 401, (row) =>
    [
      row < 400 ? '1.234' : '-1234567.125',
      42_400_000 + 1000 * row,
      -42_400_000_000 - row,
      `${780 + row}e-10`,
      `1000000.${1000 + row}`,
    ].join(),
  );
  const { token } = await chooseFile(app, window, 'data', path);
  const importOptions = { decimalMark: '.', readings: ['-1234567.125'] } as const;
  const { datasetId } = await ask(window, 'dataset.import', {
    file: token,
    name: 'Meter',
    columns: null,
    answers: importOptions,
    pseudonymIndex: 0,
  });
  const drawnTexts = await watchCanvases();
  await show(sample.owner, `/datasets/${datasetId}`);
  for (const [column, tick, least] of [
    ['energy', '42,400,000', '42,400,000'],
    ['debt', '−42,400,000,200', '−42,400,000,400'],
    ['vacuum', '0.0000001', '0.000000078'],
    ['counter', '1,000,000.12', '1,000,000.1'],
  ] as const) {
    await window.getByRole('button', { name: /of 5 series/ }).click();
    await handsAt(window).agree('Choose none');
    await window.getByRole('dialog').getByText(column).click();
    await handsAt(window).agree('Show');
    await settled(window);
    const drawn = await drawnTexts();
    await picture(app, `chart-${column}`);
    expect.soft(drawn).toContain(tick);
    expect.soft(drawn.filter((text, index) => text.startsWith('cut') || drawn.indexOf(text) < index)).toEqual([]);
    expect.soft(await window.getByRole('table', { name: 'Statistics' }).innerText()).toContain(least);
  }
  expect.soft(await checkWindow(running, 'chart')).toEqual([]);

  await window.getByRole('tab', { name: 'Rows' }).click();
  await window.getByText('All columns').click();
  await window.getByRole('gridcell', { name: '1.234' }).first().waitFor();
  await window.getByRole('grid').last().press('End');
  await window.getByRole('gridcell', { name: '−1,234,567.125' }).waitFor();
  expect.soft(await checkWindow(running, 'long-numbers')).toEqual([]);
  await ask(window, 'app.settings', { language: 'de' });
  await window.getByRole('gridcell', { name: '−1.234.567,125' }).waitFor();
});
