/**
 * Measures how responsive the app's window is during the import of a 1 GB CSV file, and while scrolling through the file's million rows.
 * A busy machine stalls every process, so each measurement has a baseline.
 * The baseline for the import is an idle window. The baseline for scrolling is the same table while it does not scroll.
 */
import { once } from 'node:events';
import { createWriteStream, statSync } from 'node:fs';
import { join } from 'node:path';
import { finished } from 'node:stream/promises';
import type { Page } from '@playwright/test';
import type { RunningApp } from '../../e2e/kit/app.ts';
import { ask } from '../../e2e/kit/bridge.ts';

const rows = 1_000_000;
const rowBytes = 1000;
const longMs = 100;

/** Writes the CSV file. Each row has a time, twenty numbers and a remark. The remark pads the row to 1,000 bytes. */
async function writeRows(path: string): Promise<void> {
  const file = createWriteStream(path);
  const figures = Array.from({ length: 20 }, (_, column) => column);
  file.write(`time,${figures.map((column) => `figure ${column + 1}`).join(',')},remark\n`);
  const begin = Date.UTC(2020, 0, 1);
  for (let row = 0; row < rows; row++) {
    const time = new Date(begin + row * 1000).toISOString().slice(0, 19).replace('T', ' ');
    const cells = figures.map((column) => (((row * 7919 + column * 104_729) % 1_000_000) / 1000).toFixed(3));
    const text = `${time},${cells.join(',')},`;
    if (!file.write(`${text}${'all is well at this machine; '.repeat(40).slice(0, rowBytes - 1 - text.length)}\n`))
      await once(file, 'drain');
  }
  file.end();
  await finished(file);
}

/** Starts recording how long the page's event loop is blocked. */
function watchStalls(page: Page): Promise<void> {
  return page.evaluate(() => {
    const stalls: number[] = [];
    let last = performance.now();
    Reflect.set(globalThis, 'stalls', stalls);
    const beat = () => {
      const now = performance.now();
      stalls.push(now - last);
      last = now;
      setTimeout(beat, 4);
    };
    setTimeout(beat, 4);
  });
}

const stallsOf = (page: Page) => page.evaluate(() => Reflect.get(globalThis, 'stalls') as number[]);

/** Records the frame intervals while `work` runs. */
async function framesDuring(page: Page, work: () => Promise<void>): Promise<number[]> {
  await page.evaluate(() => {
    const frames: number[] = [];
    const nextFrame = Reflect.get(globalThis, 'requestAnimationFrame') as (tick: (atMs: number) => void) => void;
    let last: number | undefined;
    Reflect.set(globalThis, 'frameIntervals', frames);
    const tick = (atMs: number) => {
      if (last !== undefined) frames.push(atMs - last);
      last = atMs;
      if (Reflect.get(globalThis, 'frameIntervals') === frames) nextFrame(tick);
    };
    nextFrame(tick);
  });
  await work();
  return page.evaluate(() => {
    const frames = Reflect.get(globalThis, 'frameIntervals') as number[];
    Reflect.set(globalThis, 'frameIntervals', []);
    return frames;
  });
}

const quantile = (values: readonly number[], share: number) =>
  [...values].sort((left, right) => left - right)[Math.min(values.length - 1, Math.floor(values.length * share))] ?? Number.NaN;
const row = (name: string, ...cells: readonly string[]) =>
  process.stdout.write(`${name.padEnd(34)}${cells.map((cell) => cell.padStart(16)).join('')}\n`);
const ms = (value: number) => `${value.toFixed(value < 100 ? 1 : 0)} ms`;
const report = (name: string, values: readonly number[]) =>
  row(
    name,
    ms(quantile(values, 0.5)),
    ms(quantile(values, 0.99)),
    ms(quantile(values, 1)),
    String(values.filter((value) => value > longMs).length),
  );

export async function measureLargeFile({ app, window }: RunningApp, folder: string): Promise<void> {
  const file = join(folder, 'machine.csv');
  await writeRows(file);
  // The baseline is a second window of the same app, with an empty page.
  const idleWindowOpened = app.waitForEvent('window');
  await app.evaluate(({ BrowserWindow }) => void new BrowserWindow({ width: 300, height: 200 }).loadURL('about:blank'));
  const idleWindow = await idleWindowOpened;
  await app.evaluate(({ dialog }, path) => {
    dialog.showOpenDialog = async () => ({ canceled: false, filePaths: [path] });
  }, file);
  await window.evaluate(() => Reflect.set(Reflect.get(globalThis, 'location'), 'hash', '/datasets/import'));
  await Promise.all([watchStalls(window), watchStalls(idleWindow)]);
  const begun = performance.now();
  await window.getByRole('button', { name: /^Choose/ }).click();
  await window.getByRole('button', { name: /^Import [\d,]+ rows/ }).click();
  await window.getByRole('tab', { name: 'Rows' }).waitFor();
  const seconds = (performance.now() - begun) / 1000;
  row('event loop stalls', 'median', 'p99', 'longest', `over ${longMs} ms`);
  const size = `${(statSync(file).size / 1e9).toFixed(2)} GB`;
  const stalls = await stallsOf(window);
  report(`importing ${size}`, stalls);
  report('  an idle window meanwhile', await stallsOf(idleWindow));
  process.stdout.write(`  the import took ${seconds.toFixed(0)} s, including the inspection of the file\n\n`);
  await idleWindow.close();

  await window.getByRole('tab', { name: 'Rows' }).click();
  await window.getByText('All columns').click();
  const table = window.getByRole('grid', { name: 'Rows of this view' });
  await table.getByText('all is well', { exact: false }).first().waitFor();
  const { datasetId } = (await ask(window, 'dataset.list', {})).items.find((each) => each.rows === rows) ?? { datasetId: '' };
  if (datasetId === '') throw new Error('the imported dataset is not in the list');
  const wheel = async () => {
    await table.hover();
    for (let step = 0; step < 200; step++) await window.mouse.wheel(0, 320);
  };
  const drag = () =>
    table.evaluate(async (element) => {
      const scroller = element as unknown as { scrollTop: number; scrollHeight: number };
      const nextFrame = Reflect.get(globalThis, 'requestAnimationFrame') as (tick: () => void) => void;
      for (let step = 0; step <= 200; step++) {
        scroller.scrollTop = (scroller.scrollHeight * step) / 200;
        await new Promise<void>((resolve) => nextFrame(resolve));
      }
    });
  row(`frames, ${rows} rows`, 'median', 'p99', 'longest', `over ${longMs} ms`);
  report('scrolling by the wheel', await framesDuring(window, wheel));
  report('dragging through all rows', await framesDuring(window, drag));
  report('  the table at rest, after that', await framesDuring(window, () => window.waitForTimeout(6000)));
  console.log(`Goal: no stall and no frame takes longer than ${longMs} ms.`);
}
