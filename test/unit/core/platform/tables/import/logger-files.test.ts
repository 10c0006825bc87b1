/** Tests the file layouts of loggers, process historians (databases of plant data), weather services and spreadsheets. */
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { withScratchFile } from '../../../../../../core/platform/tables/import/scratch-file.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vouchsafe-loggers-'));
  for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, folder);
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

async function read(text: string, importOptions?: ImportOptions) {
  const file = join(folder, 'file');
  await writeFile(file, text);
  const reading = await inspectTable(file, {}, importOptions);
  return { ...reading, messages: [...reading.decisions, ...reading.questions.map(({ about }) => about)].map(english).join(' ') };
}

/** Returns `header` and six copies of `row`. Each `§` is replaced by the row number, 1 to 6. */
const table = (header: string, row: string) => `${header}\n${[...'123456'].map((digit) => `${row.replaceAll('§', digit)}\n`).join('')}`;
const time = '2024-01-30 08:0§:00';
const first = '2024-01-30T08:01:00';

describe('a first row of numbers', () => {
  test.each([
    ['400,410,420', '0.1§,0.2§,0.3§'],
    ['0,1,2', '0.1§,5.2§,7.3§'],
    [',10,20', `${time},1.§,2.§`],
    ['depth,10,20', '§,1.§,2.§'],
  ])('%s is suggested as the header, but the user can mark it as data', async (header, row) => {
    const reading = await read(table(header, row));
    expect(reading).toMatchObject({ rows: 6, header: header.split(',') });
    expect(reading.messages).toContain('Is it the header or a row of data?');
    expect((await read(table(header, row), reading.questions[0]?.answers[1])).rows).toBe(7);
  });

  test.each(['0,0,0', '0,85,900', '0,20.5,41'])('%s is read as data, not as the header', async (row) => {
    expect(await read(table(row, '§,20.§,4§'))).toMatchObject({ rows: 7, questions: [] });
  });
});

describe('a file from a Sea-Bird ocean sensor', () => {
  const file = (column: string, count: string) =>
    [
      '* Sea-Bird SBE 9 Data File:',
      `# name 0 = ${column}`,
      '# name 1 = prdM: Pressure, Strain Gauge [db]',
      '# name 2 = t090C: Temperature [ITS-90, deg C]',
      '# interval = seconds: 60',
      '# start_time = Jan 30 2024 06:00:00 [System UTC, header]',
      '# bad_flag = -9.990e-29',
      '*END*',
      `${count.padStart(11)}      3.250 -9.990e-29`,
      `${count.padStart(11)}10000.00000    10.5000`,
    ].join('\r\n');

  test.each([
    ['timeS: Time, Elapsed [seconds]', '60.000', '06:01'],
    ['timeJ: Julian Days', '30.500000', '12:00'],
    ['timeK: Time, Instrument [seconds]', '759916800', '08:00'],
    ['scan: Scan Count', '1', '06:01'],
  ])('has names, units and times if its first column is %s', async (column, count, clock) => {
    const reading = await read(file(column, count));
    expect(reading.time?.last).toBe(`2024-01-30T${clock}:00Z`);
    expect(reading.columns.slice(-2)).toMatchObject([
      { name: 'prdM', unit: 'dbar', sum: '10003.25' },
      { name: 't090C', unit: 'deg C', sum: '10.5', missing: 1 },
    ]);
  });
});

describe('times', () => {
  test.each([
    '2024-01-30_08-0§-00',
    'DT#2024-01-30-08:0§:00',
    '2024/1/30 8:§:0',
    '2024:01:30 08:0§:00',
    'January 30th 2024 at 8:0§ AM',
    '08:0§:00 30.01.2024',
    '20240130_080§00',
    '2024013008:0§',
    '2024/1/30 上午 08:0§:00',
    `[${time}]`,
    '3789446460',
    '638421984600000000',
  ])('reads %s', async (cell) => {
    expect((await read(table('time;a', `${cell};1.§`))).time?.first).toBe(first);
  });

  test.each([
    ['94255;2024;1000', '30;80§;1', first],
    ['Date;Time;a', '45321;08:0§;1', first],
    ['Date;Time;a', '45321;0.§;1', '2024-01-30T02:24:00'],
    ['Datum;Zeit;a', '30.01.2024;08:0§ - 08:15;1', first],
    ['Date;Hour Ending;a', '01/30/2024;§;1', '2024-01-30T01:00:00'],
    ['year;month;day;hour;minute;second;a', '2024;1;30;8;§;0.5;1', `${first}.500000`],
    ['Date&Time;ms;a', '2024/01/30 08:01:00;§00;1', `${first}.100000`],
    ['Start: 2024-01-30 08:00:00\nElapsed;a', '00:0§:00;1', first],
    ['Time zone: Europe/Berlin\ntime;a', `${time};1`, `${first}+01:00`],
    ['Time zone: (UTC+01:00) Berlin\ntime;a', `${time};1`, first],
    ['time;a\nUTC;degC', `${time};1`, `${first}Z`],
    ['time;utc_offset;a', `${time};-05:00;1`, `${first}-05:00`],
    ['time;a', `${time} +0100 CET;1`, `${first}+01:00`],
  ])('reads the header %j with the row %s', async (header, row, expected) => {
    expect((await read(table(header, row))).time?.first).toBe(expected);
  });

  test.each([
    ['time', 'Jan 30 08:0§:00'],
    ['runtime', '4500§'],
    ['Time (ms)', '4500§'],
  ])('does not invent a date if the column "%s" contains %s', async (name, cell) => {
    expect((await read(table(`${name};a`, `${cell};1`))).time).toBeNull();
  });

  test.each([[`{"columns":["a"],"index":["${first}"],"data":[[1]]}`], [`{"${first}":{"a":1}}`]])(
    'reads times from the pandas index in %s',
    async (text) => {
      expect(await read(text)).toMatchObject({ time: { first }, columns: [{}, { name: 'a', sum: '1' }] });
    },
  );
});

test.each([
  ['with the month first or the day first?', table('Start: 03/04/2026 08:00:00\nTime (s),a', '§,1')],
  ['Only some of the times have a time zone', table(`time,a\n${first}+02:00,1`, `${time},1`)],
  ['Number of rows with an empty time: 1', `${table('time,a', `${time},§`)},7\n`],
  ['tables stand side by side', table('A Time,A,B Time,B', `${time},1,2024-01-30 09:0§:00,2`)],
  ['Is "52.121" a number with three decimals', table('time;a;lat', `${time};1,§;52.12§`)],
])('reports: %s', async (words, text) => {
  expect((await read(text)).messages).toContain(words);
});

test.each([
  ['an unlabelled sum', ',21\n'],
  ['a subtotal', `Total,21\n${first},0\n`],
  ['NUL bytes at the end', '\0'.repeat(50)],
  ['the error value of a sensor', `${first},-127\n`],
  ['an overflow', `${first},3.4028235E+38\n`],
  ['a value that the file declares as missing', `${first},-1\n`],
])('does not count %s as a reading', async (_name, end) => {
  expect((await read(table('# missing_value = -1\ntime,a', `${time},+ §`) + end)).columns[1]?.sum).toBe('21');
});

test.each([
  ['Temp (F)', '[degF]'],
  ['Capacitance (F)', 'F'],
  ['E [mWh]', 'mW.h'],
  ['R (mΩ)', 'mOhm'],
  ['CO2 (g/kWh)', 'g/kW/h'],
  ['Wind (ms-1)', 'm/s'],
  ['RH(%)', '%'],
  ['Druck in bar', 'bar'],
])('records the unit of "%s" as %s', async (name, unit) => {
  expect((await tableOf(await read(table(`time;${name}`, `${time};§`)))).columns[1]?.unit).toBe(unit);
});

test('reads a table in which one column has a decimal comma and another has a decimal point', async () => {
  const filled = await tableOf(await read(table('a;b', '1,§;1.§')));
  const cells: bigint[] = [];
  for (const column of [0, 1]) for await (const block of filled.integers(column)) cells.push(...block.slice(0, 2));
  expect(cells).toEqual([11n, 12n, 11n, 12n]);
});

test('keeps single spaces in the names of aligned columns', async () => {
  expect((await read(table('Date        Air Temp  Rel Hum', '2024-01-0§      21.§     40.0'))).header).toEqual([
    'Date',
    'Air Temp',
    'Rel Hum',
  ]);
});

test('counts the repeated times of each sensor in an unsorted table', async () => {
  const { series } = await read(table('time,sensor,level', `${time},A,1\n${time},B,1`) + table('', `${time},A,2`));
  expect(series).toMatchObject([
    { name: 'A', duplicates: 6 },
    { name: 'B', duplicates: 0 },
  ]);
});

test('a cancelled sort stops and leaves no file', async () => {
  const before = await readdir(folder);
  const sorting = withScratchFile(async (scratch) => {
    scratch.append(new Uint8Array(10));
    await scratch.read(0, 10);
  }, AbortSignal.abort());
  await expect(sorting).rejects.toMatchObject({ name: 'AbortError' });
  expect(await readdir(folder)).toEqual(before);
});
