/** Exports tables, imports the files again and compares the results. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type ExportFormat, exportFormats } from '../../../../../../core/dataset/table/exported.ts';
import { type Column, EMPTY, type Table } from '../../../../../../core/dataset/table/table.ts';
import { copyToNewFile } from '../../../../../../core/platform/tables/copy-to-new-file.ts';
import { PACKAGE_BYTES_MAX } from '../../../../../../core/platform/tables/export/data-package.ts';
import { exportFormatOf, exportTable } from '../../../../../../core/platform/tables/export/export-table.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const start = BigInt(Date.UTC(2026, 0, 31, 23, 59, 58)) / 1000n;
const column = (kind: Column['kind'], title: string, unit: string, decimals: number): Column => ({
  kind,
  title,
  unit,
  decimals,
  rounded: false,
});
const columns = [
  column('time', 'Measured', 's', 1),
  column('number', 'Pressure', 'kPa', 2),
  column('number', 'Pressure', 'kPa', 0),
  column('text', 'State', '', 0),
];
const texts = ['running', '=1+1', 'a "b"; c,\nd', '', 'line\u0007 & <b>'];
const cells = [
  BigInt64Array.from([0n, 15n, 20n, 30n, 40n], (tenths) => start * 10n + tenths),
  BigInt64Array.from([-1234n, 5n, EMPTY, 100000n, 7n]),
  BigInt64Array.from([1n, 2n, 3n, 4n, EMPTY]),
];
const table: Table = {
  columns,
  rows: 5,
  async *integers(position) {
    yield cells[position] as BigInt64Array;
  },
  async *texts() {
    yield texts;
  },
};

const profile = JSON.parse(readFileSync(new URL('../../../../../vectors/data-package/datapackage.json', import.meta.url), 'utf8'));
// Strict mode is off because the public schema has extra keywords and formats for editors.
const isDataPackage = new Ajv({ strict: false, validateFormats: false }).compile(profile);

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'export-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const endings: Record<ExportFormat, string> = { csv: 'csv', 'csv-comma': 'csv', xlsx: 'xlsx', parquet: 'parquet' };
const write = (format: ExportFormat, name = `data.${endings[format]}`, replaces = false) =>
  exportTable(table, { path: join(folder, name), format, replaces }, 'Offer 1', {});

describe.each(exportFormats)('a table exported as %s', (format) => {
  test('is imported with the same rows, times, numbers and texts', async () => {
    await write(format);
    const { rows, columns: found, time } = await inspectTable(join(folder, `data.${endings[format]}`));
    expect(rows).toBe(5);
    expect(found.map(({ kind }) => (kind === 'category' ? 'text' : kind))).toEqual(['time', 'number', 'number', 'text']);
    expect(time?.first).toMatch(/^2026-01-31T23:59:58/);
    expect(time?.last).toMatch(/^2026-02-01T00:00:02/);
    expect(found.slice(1, 3)).toMatchObject([
      { missing: 1, min: '-12.34', max: '1000' },
      { missing: 1, min: '1', max: '4', sum: '10' },
    ]);
    expect(found[3]).toMatchObject({ missing: 1 });
  });

  test.each([
    ['Europe/Berlin', 'Europe/Berlin'],
    ['+01:00', 'UTC+01:00'],
  ])('keeps the time zone %s, and its datapackage.json matches the public schema', async (zone, timeZone) => {
    const path = join(folder, 'zoned');
    const zoned = { ...table, columns: columns.with(0, { ...(columns[0] as Column), zone }) };
    const { description } = await exportTable(zoned, { path, format, replaces: false }, 'Offer 1', {});
    const { time } = await inspectTable(path, {}, { zone });
    expect(time?.first).toBe(format === 'parquet' ? '2026-01-31T23:59:58Z' : '2026-02-01T00:59:58+01:00');
    const described = JSON.parse(readFileSync(description as string, 'utf8'));
    const [field] = described.resources[0].schema.fields;
    expect(field).toMatchObject({ timeZone });
    expect(isDataPackage(described) ? [] : isDataPackage.errors).toEqual([]);
    field.type = 'moment';
    expect(isDataPackage(described)).toBe(false);
  });

  test('comes with a datapackage.json that describes its columns', async () => {
    const { description, sha256, bytes } = await write(format);
    expect(description).toBe(join(folder, 'datapackage.json'));
    const { $schema, resources } = JSON.parse(readFileSync(description as string, 'utf8'));
    expect($schema).toBe('https://datapackage.org/profiles/2.0/datapackage.json');
    expect(resources).toHaveLength(1);
    expect(resources[0]).toMatchObject({
      path: `data.${endings[format]}`,
      bytes,
      hash: `sha256:${sha256.slice(2)}`,
      sources: [{ title: 'Offer 1' }],
    });
    expect(resources[0].schema.fields).toMatchObject([
      { type: 'datetime', title: 'Measured' },
      { type: 'number', unit: 'kPa' },
      { type: 'integer', unit: 'kPa' },
      { type: 'string', title: 'State' },
    ]);
    expect(new Set(resources[0].schema.fields.map(({ name }: { name: string }) => name)).size).toBe(4);
  });
});

test('texts that look like formulas stay text, and get a leading space in CSV', async () => {
  await write('csv');
  expect(readFileSync(join(folder, 'data.csv'), 'utf8').split('\n').slice(0, 3)).toEqual([
    'Measured,Pressure (kPa),Pressure (kPa) 2,State',
    '2026-01-31T23:59:58.0Z,-12.34,1,running',
    '2026-01-31T23:59:59.5Z,0.05,2," =1+1"',
  ]);
  await write('csv-comma', 'comma.csv');
  expect(readFileSync(join(folder, 'comma.csv'), 'utf8').split('\n')[1]).toBe('2026-01-31 23:59:58,0;-12,34;1;running');
});

test('writes one datapackage.json for all exports to a folder, and keeps the datapackage.json of another program', async () => {
  await write('csv');
  await write('parquet');
  await write('csv', 'data.csv', true);
  const described = () => JSON.parse(readFileSync(join(folder, 'datapackage.json'), 'utf8'));
  expect(described().resources.map(({ path }: { path: string }) => path)).toEqual(['data.parquet', 'data.csv']);
  writeFileSync(join(folder, 'datapackage.json'), '{"name":"mine","resources":[]}');
  expect((await write('xlsx')).description).toBe(join(folder, 'data.xlsx.datapackage.json'));
  expect(described().name).toBe('mine');
});

test('does not read a datapackage.json that is too large', async () => {
  writeFileSync(join(folder, 'datapackage.json'), '{"name":"vouchsafe-exports","resources":[]}'.padEnd(PACKAGE_BYTES_MAX + 1));
  expect((await write('csv')).description).toBe(join(folder, 'data.csv.datapackage.json'));
});

test('gives each file of a folder its own resource name, and keeps that name when the file is replaced', async () => {
  for (const name of ['温度.csv', 'Давление.csv', 'a b.csv', 'a+b.csv', '温度.csv']) await write('csv', name, true);
  const { resources } = JSON.parse(readFileSync(join(folder, 'datapackage.json'), 'utf8'));
  expect(resources).toMatchObject([
    { path: 'Давление.csv', name: 'table.csv-2' },
    { path: 'a b.csv', name: 'a-b.csv' },
    { path: 'a+b.csv', name: 'a-b.csv-2' },
    { path: '温度.csv', name: 'table.csv' },
  ]);
});

test('replaces an existing file only on request, and takes the format from the extension', async () => {
  writeFileSync(join(folder, 'data.csv'), 'mine');
  await expect(write('csv')).rejects.toMatchObject({ code: 'FILE_EXISTS' });
  expect(readFileSync(join(folder, 'data.csv'), 'utf8')).toBe('mine');
  expect(exportFormatOf('a/b.CSV', true)).toBe('csv-comma');
  expect(exportFormatOf('b.parquet', false)).toBe('parquet');
  expect(() => exportFormatOf('b.txt', false)).toThrow(expect.objectContaining({ code: 'EXPORT_FORMAT_UNKNOWN' }));
});

test("refuses a table that exceeds Excel's limits, and leaves no file", async () => {
  const long: Table = {
    ...table,
    texts: async function* () {
      yield ['x'.repeat(40_000), '', '', '', ''];
    },
  };
  const path = join(folder, 'long.xlsx');
  const target = { path, format: 'xlsx', replaces: false } as const;
  await expect(exportTable(long, target, '', {})).rejects.toMatchObject({ code: 'EXPORT_NOT_POSSIBLE' });
  await expect(exportTable({ ...table, rows: 2_000_000 }, target, '', {})).rejects.toMatchObject({ code: 'EXPORT_NOT_POSSIBLE' });
  expect(() => readFileSync(path)).toThrow();
});

test('leaves no file if the data fails before the file is open', async () => {
  const failing = { [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error('no data')) }) };
  const path = join(folder, 'early.csv');
  // A file that was left behind would make a later attempt fail with FILE_EXISTS.
  for (let attempt = 0; attempt < 20; attempt++)
    await expect(copyToNewFile(failing, path, 0, {})).rejects.toMatchObject({ code: 'FILE_NOT_WRITABLE' });
  expect(() => readFileSync(path)).toThrow();
});
