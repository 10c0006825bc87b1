/** Pins the cells that a dataset of version 1 gets. Buyers have paid for them, so no later release may change these values. */
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { BLOCK_ROWS } from '../../../../../core/dataset/table/constants.ts';
import { checkColumns, EMPTY } from '../../../../../core/dataset/table/table.ts';
import { type KeyedFolder, writeDescription } from '../../../../../core/platform/tables/keyed-folder.ts';
import { withTable, writeOriginal } from '../../../../../core/platform/tables/table-folder.ts';
import { convertFolder, saveUnconverted } from '../../../../../core/program/migrations/first-format/folder.ts';
import { keyed } from '../../../../kit/crypto/folder-keys.ts';

const root = mkdtempSync(join(tmpdir(), 'first-format-'));
afterAll(() => rmSync(root, { recursive: true }));

const time = { name: 'time', type: 'time', unit: 'ms' };
const level = { name: 'level', type: 'number', unit: 'bar' };
const usual = { delimiter: ',', header: false, decimalMark: '.', time: { format: 'calendar', zoneOffsetMinutes: 0 } };

async function oldFolder(csv: string, rows: number, columns: readonly object[], reading: object = {}): Promise<KeyedFolder> {
  const folder = keyed(mkdtempSync(join(root, 'dataset-')));
  const file = { name: 'readings.csv', ...(await writeOriginal(folder, Readable.from([Buffer.from(csv)]))) };
  const schema = { columns: columns.map((column, source) => ({ source, ...column })) };
  await writeDescription(folder, 'dataset.json', JSON.stringify({ version: 1, schema, reading: { ...usual, ...reading }, rows, file }));
  writeFileSync(join(folder.path, 'column-0'), 'old cells');
  return folder;
}

async function convert(folder: KeyedFolder) {
  await convertFolder(folder);
  return withTable(folder, async (table) => {
    checkColumns(table.columns);
    const columns = [];
    for (const [position, column] of table.columns.entries()) {
      const blocks = await Array.fromAsync<Iterable<string | bigint>>(
        column.kind === 'text' ? table.texts(position) : table.integers(position),
      );
      columns.push({ ...column, cells: blocks.flatMap((block) => [...block]) });
    }
    return columns;
  });
}

const seconds = (iso: string) => BigInt(Date.parse(iso) / 1000);

test('uses the stored zone, decimal mark, delimiter, header, names and units', async () => {
  const csv =
    '\uFEFFZeit;T;Zustand;Notiz\r\n2026-03-01 12:00;1,234; an ;"a;""b"""\r\n\r\n2026-03-01T12:00:00Z;;007;\r2026-03-02;-2e1;an;NaN\n';
  const columns = [time, { name: 'heat', type: 'number', unit: '°C' }, { name: 'state', type: 'category' }, { name: 'note', type: 'text' }];
  const reading = { delimiter: ';', header: true, decimalMark: ',', time: { format: 'calendar', zoneOffsetMinutes: 60 } };
  const times = ['2026-03-01T11:00Z', '2026-03-01T12:00Z', '2026-03-01T23:00Z'].map(seconds);
  expect(await convert(await oldFolder(csv, 3, columns, reading))).toEqual([
    { kind: 'time', title: 'time', unit: 's', decimals: 0, rounded: false, zone: '+01:00', cells: times },
    { kind: 'number', title: 'heat', unit: 'Cel', decimals: 3, rounded: false, cells: [1234n, EMPTY, -20_000n] },
    { kind: 'text', title: 'state', unit: '', decimals: 0, rounded: false, cells: ['an', '007', 'an'] },
    { kind: 'text', title: 'note', unit: '', decimals: 0, rounded: false, cells: ['a;"b"', '', 'NaN'] },
  ]);
});

test.each([
  ['epoch-seconds', '5\n6.5\n', { decimals: 1, rounded: false, cells: [50n, 65n] }],
  ['epoch-milliseconds', '5\n1772366400\n', { decimals: 3, rounded: false, cells: [5n, 1_772_366_400n] }],
  // A gap of 100 days does not fit in milliseconds.
  ['epoch-milliseconds', '16\n8640000001\n', { decimals: 2, rounded: true, cells: [2n, 864_000_000n] }],
])('reads times in %s as stored, whatever their size: %j', async (format, csv, column) => {
  expect(await convert(await oldFolder(csv, 2, [time], { time: { format, zoneOffsetMinutes: 0 } }))).toMatchObject([column]);
});

test('takes no number for a missing value or an outlier, and rounds only what does not fit', async () => {
  const folder = await oldFolder('-999,0.123456789\n9999,1000\n1,1\n', 3, [level, level]);
  expect(await convert(folder)).toMatchObject([
    { decimals: 0, rounded: false, cells: [-999n, 9999n, 1n] },
    { decimals: 6, rounded: true, cells: [123_457n, 1_000_000_000n, 1_000_000n] },
  ]);
});

test('converts several blocks, also after an interrupted attempt, and keeps only the table and the original', async () => {
  const values = Array.from({ length: BLOCK_ROWS + 2 }, (_, row) => BigInt(row));
  const csv = values.join('\n');
  const folder = await oldFolder(csv, values.length, [level]);
  writeFileSync(join(folder.path, 'table'), 'half a table');
  expect((await convert(folder))[0]?.cells).toEqual(values);
  expect(readdirSync(folder.path).sort()).toEqual(['original', 'table', 'table.json']);
  const sha256 = `0x${createHash('sha256').update(csv).digest('hex')}`;
  expect(await withTable(folder, async (_, { original }) => original)).toEqual({ name: 'readings.csv', size: csv.length, sha256 });
});

test.each([
  ['1\n2\n', 'has 2 rows instead of 3'],
  ['1\nx\n3\n', 'a cell of the column "level" cannot be read'],
  ['1\n"2\n3\n', 'Quote Not Closed'],
])('leaves the folder as it is if the file %j contradicts its description', async (csv, reason) => {
  const folder = await oldFolder(csv, 3, [level]);
  await expect(convertFolder(folder)).rejects.toMatchObject({
    code: 'DATASET_FOLDER_DAMAGED',
    text: { what: expect.stringContaining(reason) },
  });
  expect(readdirSync(folder.path).sort()).toEqual(['column-0', 'dataset.json', 'original']);
});

test('saves the original file of a folder whose description is damaged', async () => {
  const folder = await oldFolder('1\n', 1, [level]);
  writeFileSync(join(folder.path, 'dataset.json'), '{');
  await expect(convertFolder(folder)).rejects.toMatchObject({ code: 'DATASET_FOLDER_DAMAGED' });
  await saveUnconverted(folder, join(root, 'saved.csv'), {});
  expect(readFileSync(join(root, 'saved.csv'), 'utf8')).toBe('1\n');
});
