/** Uses the viewer with mouse and keyboard on datasets: a wide file, a comparison, and two years. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { beforeAll, expect, test } from 'vitest';
import { exportedCells } from '../../kit/tables/exported-cells.ts';
import { newFolder, picture } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { hands, running } from '../kit/journey.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture, checkWindow } from '../kit/window-checks.ts';
import { chart, check, datasetOnSale, importPress, open, see, statisticsOf } from './viewer-screen.ts';

const folder = newFolder();
let window: Page;

beforeAll(() => {
  ({ window } = running);
});

const panels = () => window.getByRole('img', { name: /lies between/ });

test('a wide file opens at full width, with one panel for each unit', async () => {
  await open(`/datasets/${await importPress('Press 1', 60)}`);
  expect(await statisticsOf(/^Oil/)).toMatchObject({ greatest: 95, count: 9360, coverage: expect.closeTo(92.8, 0) });
  expect(await panels().count()).toBe(3);
  const [main, surface] = await Promise.all([window.getByRole('main').boundingBox(), chart().boundingBox()]);
  expect(surface?.width).toBeGreaterThan(0.8 * (main?.width ?? 0));
  await chart().hover({ position: { x: (surface?.width ?? 0) * (1.25 / 7), y: 60 } });
  await see('No reading');
  await chart().hover();
  await see(/to 95 °C/);
  await picture(running.app, 'viewer-cursor');
  await check('wide');
});

test('the keyboard zooms down to the single reading of a spike', async () => {
  await chart().press('0');
  for (let step = 0; step < 8; step++) await window.keyboard.press('+');
  const { greatest, count } = await statisticsOf(/^Oil/);
  expect(greatest).toBe(95);
  expect(count).toBeLessThan(50);
  await window.keyboard.press('Home');
  for (let step = 0; step < 50 && !(await chart().innerText()).includes('\n95 °C'); step++) await window.keyboard.press('ArrowRight');
  expect(await chart().innerText()).toContain('5 Mar 2026, 12:00:00');
  await picture(running.app, 'viewer-readings');
  await window.keyboard.press('0');
  expect(await statisticsOf(/^Oil/)).toMatchObject({ count: 9360 });
});

test('dragging and Ctrl with the wheel zoom, another tab keeps the zoom, and a double click shows all', async () => {
  const day = ((await chart().boundingBox())?.width ?? 0) / 7;
  await chart().dragTo(chart(), { sourcePosition: { x: 3 * day, y: 50 }, targetPosition: { x: 4 * day, y: 50 }, steps: 4 });
  expect(await statisticsOf(/^Oil/)).toMatchObject({ greatest: 95, count: expect.closeTo(1440, -2) });
  await window.keyboard.down('Control');
  await window.mouse.wheel(0, -240);
  await window.keyboard.up('Control');
  await expect.poll(async () => (await statisticsOf(/^Oil/)).count).toBeLessThan(1300);
  for (const name of ['Details', 'Overview']) await window.getByRole('tab', { name }).click();
  expect((await statisticsOf(/^Oil/)).count).toBeLessThan(1300);
  await chart().dblclick();
  expect(await statisticsOf(/^Oil/)).toMatchObject({ count: 9360 });
});

test('the rows and the export hold the chosen series of a typed day', async () => {
  await hands.press('6 of 38 series');
  await check('series');
  await hands.agree('Choose none');
  await window.getByRole('dialog').getByText('Oil (°C)').click();
  await hands.agree('Show');
  await hands.pick('Time range: All data', 'Enter dates');
  await hands.type({ From: '2026-03-05', To: '2026-03-05' });
  await hands.agree('Show');
  await window.getByRole('tab', { name: 'Rows' }).click();
  await see('1,440 rows');
  for (const [format, name] of [
    ['csv', /^CSV/],
    ['xlsx', /^Excel/],
    ['parquet', /^Parquet/],
  ] as const) {
    const path = join(folder, `view.${format}`);
    await willSaveTo(running.app, path);
    await hands.press('Export this view');
    await window.getByRole('menuitem', { name }).first().click();
    await see(`Saved as view.${format}`);
    const [header, ...rows] = await exportedCells(path, format);
    expect([header?.length, rows.length, Number(rows[720]?.[1])]).toEqual([2, 1440, 95]);
  }
  await window.getByText('All columns').click();
  await window.getByRole('gridcell', { name: 'running' }).first().scrollIntoViewIfNeeded();
  await check('rows');
  await window.getByRole('tab', { name: 'Statistics' }).click();
});

test('the distribution, the filter and the jump to the maximum each find the spike', async () => {
  await window.getByRole('tab', { name: 'Distribution' }).click();
  await window.getByRole('img', { name: '95 to below 96: 1 reading' }).waitFor();
  await check('distribution');
  await window.getByRole('tab', { name: 'Rows' }).click();
  await hands.press('Go to the maximum');
  await window.getByRole('gridcell', { name: /^95/, selected: true }).waitFor();
  await hands.type({ 'At least': '90' });
  await see(/^One row$/);
  await window.getByRole('gridcell', { name: /^95/ }).waitFor();
});

test('the tab Quality finds the missing half of a day, and zooms to it', async () => {
  await window.getByRole('tab', { name: 'Quality' }).click();
  await see('Several columns lack readings at the same time');
  await check('quality');
  await hands.press('Show in the chart');
  await hands.button('Time range: All data').waitFor({ state: 'detached' });
  await window.getByRole('tab', { name: 'Overview' }).click();
});

test('a comparison shows which press ran hotter, and is saved as a picture', async () => {
  await importPress('Press 2', 71);
  await hands.press('Compare');
  await check('compare');
  await hands.choose(/Press 2/);
  await hands.agree('Show');
  await hands.press('Hide Press 2: Water (°C)');
  expect((await statisticsOf(/^Press 1: Oil/)).mean).toBeLessThan(65);
  expect((await statisticsOf(/^Press 2: Oil/)).mean).toBeGreaterThan(65);
  expect(await panels().count()).toBe(1);
  const path = join(folder, 'view.png');
  await willSaveTo(running.app, path);
  await hands.pick('Export this view', 'Picture');
  await see('Saved as view.png');
  const { width } = await running.app.evaluate(({ nativeImage }, file) => nativeImage.createFromPath(file).getSize(), path);
  expect(width).toBeGreaterThan(700);
  await picture(running.app, 'viewer-comparison');
});

test('selling the present view makes a part without the compared data', async () => {
  await hands.pick('Sell', 'The present view');
  await hands.agree('Continue to the price');
  await window.waitForURL(/\/sell$/);
  expect(await datasetOnSale()).toMatchObject({ rows: 1440, columns: [{ type: 'time' }, { unit: 'Cel' }] });
});

test('nine panels keep their axis in sight, scrolling keeps the zoom, and another year begins at the same place', async () => {
  const names = ['Oil', 'Water', 'Air', 'Steam', 'Gas', 'Dust', 'Noise', 'Load', 'Wear'];
  const importYear = async (year: number) => {
    const rows = Array.from({ length: 240 }, (_, hour) => [
      new Date(Date.UTC(year, 2, 2, hour)).toISOString(),
      ...names.map((_name, index) => (hour % 20 === 7 ? -9999 : year - 2000 + ((hour + index) % 24))),
    ]);
    const path = join(folder, `${year}.csv`);
    writeFileSync(path, [['time', ...names], ...rows].join('\n'));
    const { token } = await chooseFile(running.app, window, 'data', path);
    return (await ask(window, 'dataset.import', { file: token, name: `Mill ${year}`, columns: null, pseudonymIndex: 0 })).datasetId;
  };
  await importYear(2019);
  const datasetId = await importYear(2025);
  await open(`/datasets/${datasetId}`);
  await hands.press('4 of 9 series');
  for (const name of names.slice(4)) await window.getByRole('dialog').getByText(name, { exact: true }).click();
  await hands.agree('Show');
  await hands.press('Compare');
  await hands.choose(/Mill 2019/);
  await hands.agree('Show');
  await hands.press('Zoom in');
  const { count } = await statisticsOf(/^Mill 2025: Oil/);
  expect(count).toBeCloseTo(114, -1);
  expect(await statisticsOf(/^Mill 2019: Oil, shifted/)).toMatchObject({ count, least: 19 });
  const bottomOf = (part: Locator) => part.evaluate((element) => element.getBoundingClientRect().bottom - innerHeight);
  const hidden = await bottomOf(panels().nth(8));
  expect(hidden).toBeGreaterThan(0);
  expect(await bottomOf(window.locator('canvas').last())).toBeLessThanOrEqual(1);
  const { x = 0, y = 0 } = (await chart().boundingBox()) ?? {};
  await window.mouse.move(x + 200, y + 100);
  await window.mouse.wheel(0, 120);
  await expect.poll(() => bottomOf(panels().nth(8))).toBeLessThan(hidden);
  expect(await statisticsOf(/^Mill 2025: Oil/)).toMatchObject({ count });
  await picture(running.app, 'viewer-nine-cursor');
  expect(await checkWindow(running, 'viewer-nine')).toEqual([]);
  await window.getByText('Align the starts').click();
  await see(/2019.*–.*2025/);

  const part = await ask(window, 'dataset.cut', { datasetId, cut: { columns: [1], toMs: Date.UTC(2025, 2, 4) } });
  expect((await ask(window, 'dataset.list', { search: 'Mill 2025' })).items).toMatchObject([{ datasetId }, { datasetId: part.datasetId }]);
  await open(`/datasets/${part.datasetId}/sell`);
  await see('(cells: 3)');
  await window.getByText('(cells: 3)').first().scrollIntoViewIfNeeded();
  await bilingualPicture(running, 'viewer-part');
});
