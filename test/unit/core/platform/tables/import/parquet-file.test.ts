/** Tests reading Parquet files. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parquetWriteBuffer, type SchemaElement } from 'hyparquet-writer';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { parquetRows } from '../../../../../../core/platform/tables/import/parquet-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-files-'));
const path = join(folder, 'file');
afterAll(() => rmSync(folder, { recursive: true }));

const sample = (name: string) => readFileSync(join(import.meta.dirname, 'files', name));
const what = (text: string) => ({ text: { what: expect.stringContaining(text) as string } });

function read(content: Uint8Array, importOptions: ImportOptions = {}): ReturnType<typeof inspectTable> {
  writeFileSync(path, content);
  return inspectTable(path, {}, importOptions);
}

/** Returns the rows as the reader passes them on, before any detection. */
async function cellsIn(content: Uint8Array) {
  writeFileSync(path, content);
  const source = await parquetRows({ path, key: null, onRead: () => undefined }, {});
  const rows: (readonly string[])[] = [];
  await source.rows((cells) => rows.push(cells));
  return { rows, header: source.header, decisions: source.decisions.map(english) };
}

/** Returns the first row, by column name. */
async function firstRowIn(content: Uint8Array): Promise<Record<string, string | undefined>> {
  const { rows, header } = await cellsIn(content);
  return Object.fromEntries(header?.names.map((name, column) => [name, rows[0]?.[column]]) ?? []);
}

describe('a Parquet file', () => {
  const file = Buffer.from(
    parquetWriteBuffer({
      columnData: [
        {
          name: 'time',
          data: [new Date('2024-01-30T08:00:00.25Z'), new Date('2024-01-30T09:00:00Z'), new Date('2024-01-30T10:00:00Z')],
          type: 'TIMESTAMP',
        },
        { name: 'small', data: [0.1, null, 2.7], type: 'FLOAT', nullable: true },
        { name: 'count', data: [9007199254740993n, 2n, 3n], type: 'INT64' },
        { name: 'state', data: ['on', 'on', 'off'], type: 'STRING' },
      ],
      rowGroupSize: 2,
    }),
  );

  test('keeps times and numbers exact across row groups', async () => {
    const reading = await read(file);
    expect(reading.time).toMatchObject({ first: '2024-01-30T08:00:00.250000Z', last: '2024-01-30T10:00:00Z' });
    expect(reading.columns.slice(1)).toMatchObject([{ sum: '2.8', missing: 1 }, {}, { kind: 'category' }]);
    expect((await cellsIn(file)).rows.map((cells) => cells[2])).toEqual(['9007199254740993', '2', '3']);
  });

  test('keeps decimals exact, and combines a date column with a time column', async () => {
    const content = parquetWriteBuffer({
      schema: [
        { name: 'root', num_children: 3 },
        { name: 'date', type: 'INT32', converted_type: 'DATE', repetition_type: 'REQUIRED' },
        {
          name: 'time',
          type: 'INT64',
          logical_type: { type: 'TIME', unit: 'MICROS', isAdjustedToUTC: false },
          repetition_type: 'REQUIRED',
        },
        { name: 'level (m)', type: 'INT32', converted_type: 'DECIMAL', scale: 1, precision: 5, repetition_type: 'REQUIRED' },
      ],
      columnData: [
        { name: 'date', data: [new Date('2024-01-30'), new Date('2024-01-31')] },
        { name: 'time', data: [28_800_000_000n, 0n] },
        { name: 'level (m)', data: [0.3, 0.7] },
      ],
    });
    expect(await read(Buffer.from(content))).toMatchObject({
      time: { first: '2024-01-30T08:00:00' },
      columns: [{}, {}, { unit: 'm', sum: '1' }],
    });
  });

  test.each(['codec-lz4', 'duck-interval', 'empty-first-group', 'spark-int96'])('%s has six temperatures', async (name) => {
    expect(await read(sample(`${name}.parquet`))).toMatchObject({
      rows: 6,
      columns: expect.arrayContaining([expect.objectContaining({ min: '19.5', max: '22' })]),
    });
  });

  test('from Spark has its times in UTC, even if the owner names another zone', async () => {
    const { time } = await read(sample('spark-int96.parquet'), { zone: 'Asia/Tokyo' });
    expect(time?.first).toBe('2026-07-01T12:00:00Z');
  });

  test('keeps its numbers if a text column has decimal commas', async () => {
    const columnData = [
      { name: 'a', data: [17.176, 987], type: 'DOUBLE' as const },
      { name: 'b', data: ['1,5', '2,5'], type: 'STRING' as const },
    ];
    expect((await read(Buffer.from(parquetWriteBuffer({ columnData })))).columns).toMatchObject([{ min: '17.176' }, { sum: '4' }]);
  });

  test('is refused if a page has a wrong checksum', async () => {
    await expect(read(sample('crc-flipped.parquet'))).rejects.toMatchObject(what('The checksum of a page in the column "temp" is wrong'));
  });

  test('is refused with the true cause if it is encrypted or has an unknown compression', async () => {
    await expect(read(Buffer.from('PARE secret PARE'))).rejects.toMatchObject(what('The Parquet file is encrypted.'));
    const packed = parquetWriteBuffer({ columnData: [{ name: 'a', data: [1] }], codec: 'LZO', compressors: { LZO: (bytes) => bytes } });
    await expect(read(Buffer.from(packed))).rejects.toMatchObject(what('a method that Vouchsafe cannot read (LZO)'));
  });

  test('is refused if it is damaged', async () => {
    await expect(read(file.subarray(0, -20))).rejects.toMatchObject({ code: 'DATASET_FILE_DAMAGED' });
  });
});

describe('the types of Parquet', () => {
  test('are exact as pyarrow writes them, with each codec', async () => {
    expect(await firstRowIn(sample('arrow-types.parquet'))).toEqual({
      local: '2026-07-01T12:00:00.123456789',
      India: '2026-07-01T17:30:00+05:30',
      Berlin: '2026-07-01T12:00:00.000001Z',
      clock: '12:34:56.789000',
      duration: '-90.5',
      u32: '4294967295',
      u64: '18446744073709551615',
      half: '21.3',
      decimal: '-123456789012345678.90123456789',
      bytes: '0x00ff',
      nested: '{"id":"9223372036854775807","list":[1.5,null]}',
      nothing: '',
      level: '-1',
    });
    const { rows, header } = await cellsIn(sample('arrow-types.parquet'));
    expect([rows[1]?.join(''), header?.units.filter(Boolean)]).toEqual(['2', ['s', 'cm']]);
  });

  test('are exact as DuckDB writes them, and a column of an unreadable type is left out with a note', async () => {
    expect(await firstRowIn(sample('duckdb-types.parquet'))).toEqual({
      counter: '4000000000',
      months: 'P1M0DT90S',
      hours: '129600',
      id: '00112233-4455-6677-8899-aabbccddeeff',
      json: '{"a":12345678901234567890}',
      utc: '12:00:00Z',
      far: '10000-01-01',
    });
    expect((await cellsIn(sample('duckdb-types.parquet'))).decisions).toContain(
      'The column "variant" has a type that Vouchsafe cannot read (VARIANT). It is left out.',
    );
  });

  const pandas = (pandas_type: string, numpy_type: string) => JSON.stringify({ columns: [{ name: 'a', pandas_type, numpy_type }] });
  test.each<[string, Omit<SchemaElement, 'name'>, stored: number | bigint, pandas?: string]>([
    ['-12.34', { type: 'INT32', logical_type: { type: 'DECIMAL', scale: 2, precision: 9 } }, -1234],
    ['1234567890123456.78', { type: 'INT64', converted_type: 'DECIMAL', scale: 2, precision: 18 }, 123456789012345678n],
    ['-0.001', { type: 'BYTE_ARRAY', converted_type: 'DECIMAL', scale: 3, precision: 30 }, -1n],
    ['1969-12-31', { type: 'INT32', logical_type: { type: 'DATE' } }, -1],
    ['08:00:00', { type: 'INT32', converted_type: 'TIME_MILLIS' }, 28_800_000],
    ['1969-12-31T23:59:59.999000Z', { type: 'INT64', converted_type: 'TIMESTAMP_MILLIS' }, -1n],
    ['1970-01-01T00:00:01', { type: 'INT64', converted_type: 'TIMESTAMP_MICROS' }, 1_000_000n, pandas('datetime', 'datetime64[ns]')],
    ['90000', { type: 'INT64', converted_type: 'TIME_MICROS' }, 90_000_000_000n, pandas('timedelta', 'timedelta64[ns]')],
  ])('give %s for %j', async (expected, element, stored, value = '{}') => {
    const content = parquetWriteBuffer({
      schema: [
        { name: 'root', num_children: 1 },
        { name: 'a', repetition_type: 'REQUIRED', ...element },
      ],
      columnData: [{ name: 'a', data: [stored] }],
      kvMetadata: [{ key: 'pandas', value }],
    });
    expect(await firstRowIn(Buffer.from(content))).toEqual({ a: expected });
  });
});
