/** Tests reading the JSON layouts that devices and services write. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { inspectTable } from '../../../../../core/adapters/import/inspect.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vouchsafe-json-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function read(content: string): Promise<Awaited<ReturnType<typeof inspectTable>>> {
  const file = join(folder, 'file');
  await writeFile(file, content);
  return inspectTable(file);
}

const records = [
  { time: '2024-01-30T08:00:00Z', temp: 1.5, where: { room: 'A' } },
  { time: '2024-01-30T09:00:00Z', temp: null, where: { room: 'B' } },
  { time: '2024-01-30T10:00:00Z', temp: 2.5, where: { room: 'A' }, note: 'a "late", {one}' },
];
const lists = records.map(({ time, temp }) => [time, temp]);

describe('JSON', () => {
  test.each([
    ['a list of objects', JSON.stringify(records), 'time temp=4 where.room note'],
    ['an indented list of objects', JSON.stringify(records, null, 2), 'time temp=4 where.room note'],
    ['JSON Lines', records.map((record) => `${JSON.stringify(record)}\n`).join('\n'), 'time temp=4 where.room note'],
    ['a list within objects', JSON.stringify({ site: { count: 3, rows: records } }), 'time temp=4 where.room note'],
    ['a list of lists with a header', JSON.stringify([['time', 'temp'], ...lists]), 'time temp=4'],
    ['a list of lists with separate column names', JSON.stringify({ columns: ['time', 'temp'], data: lists }), 'time temp=4'],
    ['a list for each column', JSON.stringify({ hourly: { time: lists.map(([time]) => time), temp: [1.5, null, 2.5] } }), 'time temp=4'],
  ])('%s', async (_, text, columns) => {
    const reading = await read(text);
    expect(reading.columns.map(({ name, sum }) => name + (sum === null ? '' : `=${sum}`)).join(' ')).toBe(columns);
    expect([reading.rows, reading.time?.first, reading.time?.last]).toEqual([3, '2024-01-30T08:00:00Z', '2024-01-30T10:00:00Z']);
  });

  test('reads a file that has a separate list of rows for each sensor', async () => {
    const sensor = (name: string, value: number) => ({ name, values: records.map(({ time }) => ({ time, value })) });
    const reading = await read(JSON.stringify({ sensors: [sensor('T1', 1), sensor('T2', 2)] }));
    expect([reading.rows, reading.columns.map(({ name }) => name)]).toEqual([6, ['name', 'time', 'value']]);
  });

  test('reads a history export from Home Assistant', async () => {
    const states = (name: string) =>
      records.map(({ time, temp }) => ({ entity_id: name, state: String(temp ?? 'unavailable'), last_changed: time }));
    const { series } = await read(JSON.stringify([states('sensor.a'), states('sensor.b')]));
    expect(series.map(({ name, sum, missing }) => [name, sum, missing])).toEqual([
      ['sensor.a', '4', 1],
      ['sensor.b', '4', 1],
    ]);
  });

  test('keeps all digits', async () => {
    const { columns } = await read('[{"t":"2024-01-30","x":0.12345678901234567890},{"t":"2024-01-31","x":9007199254740993}]');
    expect(columns[1]).toMatchObject({ min: '0.1234567890123456789', max: '9007199254740993' });
  });

  test.each([
    [
      'a file that ends too early',
      `${JSON.stringify(records, null, 2).slice(0, -20)}`,
      'The record that ends near line 16 of the file is not valid JSON.',
    ],
    ['a settings file without rows', '{"name":"pump","on":true}', 'The JSON file holds no list of rows.'],
  ])('refuses %s', async (_, text, what) => {
    await expect(read(text)).rejects.toMatchObject({ text: { what } });
  });
});
