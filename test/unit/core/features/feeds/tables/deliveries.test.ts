import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { ExportFormat } from '../../../../../../core/dataset/table/exported.ts';
import { exportDeliveries } from '../../../../../../core/features/feeds/tables/deliveries.ts';
import { numbers, texts, times } from '../../../../../kit/tables/delivered-tables.ts';
import { type FilledColumn, tableOf } from '../../../../../kit/tables/small-table.ts';

const root = mkdtempSync(join(tmpdir(), 'stretch-'));
afterAll(() => rmSync(root, { recursive: true }));

async function exported(deliveries: FilledColumn[][], fromMs: number, untilMs: number, format: ExportFormat = 'csv') {
  const path = join(mkdtempSync(join(root, 'case-')), `stretch.${format}`);
  const open = async (offerId: string) => ({ ...tableOf(deliveries[Number(offerId)] ?? []), [Symbol.asyncDispose]: async () => undefined });
  const stretch = { source: 'A feed', columns: [numbers('heat', 'K', 0)], fromMs, untilMs };
  const { rows, notes } = await exportDeliveries(Object.keys(deliveries), stretch, { path, format, replaces: false }, open, {});
  const values = readFileSync(path, 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.replace(/^[^,]*,/, ''));
  return { path, rows, values, notes: notes.map(english) };
}

const changing = [
  [times(0, 1n, 2n), numbers('heat', 'K', 1, 15n, -25n)],
  [times(0, 3n), texts('heat', ''), texts('mode', 'idle')],
  [times(3, 4000n, 5000n), { ...numbers('heat', 'K', 2, 425n, 1n), rounded: true }],
];

test('joins periods with different decimals, empty series and added columns, including the start but not the end', async () => {
  expect(await exported(changing, 2000, 5000)).toMatchObject({
    rows: 3,
    values: ['heat (K),mode', '-2.50,', ',idle', '4.25,'],
    notes: [expect.stringContaining('rounded to the nearest 0.01')],
  });
  const { path } = await exported(changing, 4000, 5000, 'parquet');
  expect(await parquetReadObjects({ file: await asyncBufferFromFile(path) })).toMatchObject([{ time: new Date(4000) }]);
});

test.for(['csv', 'xlsx', 'parquet'] as const)('writes a stretch without rows as %s', async (format) => {
  expect(await exported(changing, 2100, 2200, format)).toMatchObject({ rows: 0 });
});

test('says so if periods of very different size force rounding', async () => {
  const tiny = [times(0, 1n), numbers('heat', 'K', 12, 1_600_000n)];
  const { values, notes } = await exported([tiny, [times(0, 2n), numbers('heat', 'K', 0, 10n ** 12n)]], 0, 9000);
  expect(values.slice(1)).toEqual(['0.000002', '1000000000000.000000']);
  expect(notes).toContainEqual(expect.stringContaining('This file rounds "heat"'));
});

test('does not save whole minutes as text in a workbook', async () => {
  const minutes = [times(0, 60n, 120n), numbers('heat', 'K', 0, 1n, 2n)];
  expect(await exported([minutes], 0, 180_000, 'xlsx')).toMatchObject({ rows: 2, notes: [] });
});
