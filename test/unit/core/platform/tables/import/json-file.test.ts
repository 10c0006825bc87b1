/** Tests reading the JSON layouts that devices and services write. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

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

  test.each([
    ['only ids', { id: 1, siteId: 7, name: 'oven' }, []],
    ['other numbers', { id: 1, peak: 7 }, ['list']],
  ])('asks about a second list only if it may hold readings: %s', async (_, other, topics) => {
    const { questions } = await read(JSON.stringify({ sensors: [other], data: records }));
    expect(questions.map(({ topic }) => topic[0]).filter((kind) => kind === 'list')).toEqual(topics);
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
    ['a 19-digit identifier', '1234567890123456789', '1234567890123456789'],
    ['a long number in a list', '[1234567890123456789]', '[1234567890123456789]'],
    ['an exponent', '7.8E-8', '7.8e-8'],
    ['an exponent beyond the range of a float', '1e-400', '1e-400'],
    ["Python's infinity", '-Infinity', '-Infinity'],
    ["Python's missing number", 'NaN', ''],
  ])('keeps %s', async (_, value, cell) => {
    const { recipe } = await read(`[{"t":"2024-01-30","x":${value}},{"t":"2024-01-31","x":1}]`);
    expect(recipe.source.first[0]?.cells[1]).toBe(cell);
  });

  test.each(['[{"a":17.176,"b":"1,5"},{"a":987,"b":"2,5"}]', '{"a":[17.176,987],"b":["1,5","2,5"]}'])(
    'keeps the numbers of %s, although its texts have decimal commas',
    async (text) => {
      expect((await read(text)).columns).toMatchObject([{ min: '17.176' }, { sum: '4' }]);
    },
  );

  test('decodes the escapes in a unit', async () => {
    const { columns } = await read('{"unit":"\\u00b0C","values":[{"t":"2024-01-30","x":1},{"t":"2024-01-31","x":2}]}');
    expect(columns[1]?.unit).toBe('°C');
  });

  test('keeps a row that the first column lacks', async () => {
    const { rows, columns } = await read('{"a":{"2024-01-30":1},"b":{"2024-01-30":2,"2024-01-31":3}}');
    expect([rows, columns[2]?.sum]).toEqual([2, '5']);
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
