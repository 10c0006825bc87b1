/** Tests that the import screen promises what the table then holds: its number of rows, and its numbers. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { contentView } from '../../../../../../core/trade/datasets/inspection.ts';

const folder = mkdtempSync(join(tmpdir(), 'inspection-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, lines: readonly string[]): string {
  const path = join(folder, name);
  writeFileSync(path, `${lines.join('\n')}\n`);
  return path;
}

/** Returns the rows that the screen states, and those that the import writes. */
async function rowCounts(paths: readonly string[], options: ImportOptions = {}) {
  const { rows: stated } = await contentView(await inspectTable(paths, {}, options));
  const { rows: written } = await tableOf(await inspectTable(paths, {}, { defaultsToUtc: true, ...options }));
  return { stated, written };
}

const minute = (number: number) => new Date(Date.UTC(2026, 9, 1, 0, number)).toISOString();
const lines = (count: number, line: (index: number) => string) => Array.from({ length: count }, (_, index) => line(index));
const tagged = lines(2000, (index) => `${minute(Math.floor(index / 47))},TI${100 + (index % 47)},${index / 10}`);

test.each<[string, readonly (readonly string[])[], number, ImportOptions?]>([
  ['one row for each sensor and time', [['time,tag,value', ...tagged]], 43],
  ['sensors that are not sorted by time', [['time,tag,value', ...tagged.toReversed()]], 43],
  ['a sensor that repeats a time', [['time,tag,value', ...tagged, `${minute(0)},TI100,7`]], 44],
  ['sensors that stay in their rows', [['time,tag,value', ...tagged]], 2000, { sensor: [], split: [] }],
  [
    'several machines',
    [['time,machine,speed,load', ...lines(60, (row) => `${minute(Math.floor(row / 3))},M${row % 3},${row},${2 * row}`)]],
    20,
    { split: ['machine'] },
  ],
  [
    'tables side by side',
    [['time,flow,time,level', ...lines(30, (row) => `${minute(2 * row)},${row},${minute(2 * row + 1)},${row}`)]],
    60,
    { sideBySide: 'all' },
  ],
  [
    'one file for each sensor',
    [0, 1].map(() => ['time,value', ...lines(30, (row) => `${minute(row)},${row}`)]),
    30,
    { overlap: 'sensors' },
  ],
])('states the rows of the table for %s', async (title, files, rows, options) => {
  const paths = files.map((content, index) => write(`${title} ${['flow', 'level'][index]}.csv`, content));
  expect(await rowCounts(paths, options)).toEqual({ stated: rows, written: rows });
});

const exports = join(import.meta.dirname, 'exports');
test.each(readdirSync(exports))('states the rows of the table for the export %s', async (name) => {
  const { stated, written } = await rowCounts([join(exports, name)]);
  expect(stated).toBe(written);
});

test('shows the range, the first rows and the rounding without the noise of floating point', async () => {
  const values = ['2.0847212059999998', '74.93588199999998', '108.51054280000001', '80.50'];
  const path = write('noise.csv', ['time,value', ...values.map((value, row) => `${minute(row)},${value}`)]);
  const { columns, preview, losses } = await contentView(await inspectTable(path));
  expect(columns[1]).toMatchObject({ least: '2.0847212', greatest: '108.5105428' });
  expect(preview.first.map(({ cells }) => cells[1]?.text)).toEqual(['2.0847212', '74.935882', '108.5105428', '80.50']);
  expect(losses.map(({ about }) => english(about))).toEqual([
    expect.stringMatching(/2\.084721206 becomes 2\.0847212\. .* from 2\.084721206 to 108\.5105428\.$/),
  ]);
});

test("rounds each sensor's numbers in the preview like its own column", async () => {
  const readings = ['fine;0,1234567891', 'wide;0,1234567891', 'fine;0,1234567892', 'wide;1000,5', 'fine;0,1234567893', 'wide;500'];
  const path = write('sensors.csv', ['time;tag;value', ...readings.map((reading, row) => `${minute(Math.floor(row / 2))};${reading}`)]);
  const { preview } = await contentView(await inspectTable(path, {}, { sensor: ['tag'], outliers: { wide: 'reading' } }));
  expect(preview.first.slice(0, 2).map(({ cells }) => cells[2]?.text)).toEqual(['0,1234567891', '0,123457']);
});
