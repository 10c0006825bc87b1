/** Reads files from loggers, meters and databases, with and without command-line options. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { type ImportFlags, parseImportOptions } from '../../../../../../core/cli/datasets/import-flags.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { csvOf } from '../../../../../../core/dataset/table/csv.ts';
import { UNKNOWN_ZONE } from '../../../../../../core/dataset/table/exported.ts';
import { inspectTable, readHeader } from '../../../../../../core/platform/tables/import/inspect.ts';
import { workbookOf } from '../../../../../kit/tables/zip.ts';

const folder = mkdtempSync(join(tmpdir(), 'answers-'));
const file = join(folder, 'file');
afterAll(() => rmSync(folder, { recursive: true }));

async function read(content: string | Uint8Array, options: ImportFlags = {}) {
  writeFileSync(file, content);
  return inspectTable(file, {}, parseImportOptions(options));
}

/** Imports `content` and returns the resulting table as CSV, in which times without a zone count as UTC. */
async function recorded(content: string | Uint8Array, options?: ImportFlags): Promise<string> {
  const table = await tableOf(await read(content, options));
  const columns = table.columns.map((column) => (column.zone === UNKNOWN_ZONE ? { ...column, zone: 'UTC' } : column));
  return (await text(Readable.from(csvOf({ ...table, columns })))).trim();
}

const one = '2024-01-30T13:00:00Z';
const two = '2024-01-30T14:00:00Z';
const rows = `${one},1.5\n${two},2.5`;

test.each([
  ['date and hour as one ten-digit number', 'MESS_DATUM;T\n2024013013;1.5\n2024013014;2.5'],
  ['PM in a column of its own', 'Date,Time,Half,T\n1/30/2024,1:00,PM,1.5\n1/30/2024,2:00,PM,2.5'],
  ['p for PM', 'Date,Time,T\n1/30/2024,1:00 p,1.5\n1/30/2024,2:00 p,2.5'],
  ['the day before the year', 'Day,Month,Year,Hour,T\n30,1,2024,13,1.5\n30,1,2024,14,2.5'],
  ['hour and minute beside a date', 'Date,Hour,Minute,T\n2024-01-30,13,0,1.5\n2024-01-30,14,0,2.5'],
  ['a time of day in six digits', 'Date,Time,T\n20240130,130000,1.5\n20240130,140000,2.5'],
  ['a date with 00:00, and the real time in the next column', 'Date,Time,T\n2024-01-30 00:00,13:00,1.5\n2024-01-30 00:00,14:00,2.5'],
  ['a date that appears only in the first row', 'Date,Time,T\n2024-01-30,13:00,1.5\n,14:00,2.5'],
  ['elapsed minutes, with the start time in a title line', 'Start time: 2024-01-30 13:00\nTime (min),T\n0,1.5\n60,2.5'],
  ['ISO 8601 intervals', `period,T\n${one}/${two},1.5\n${two}/2024-01-30T15:00:00Z,2.5`],
  ['summary rows below the header', `time,T\nMin,1.5\nMax,2.5\n${rows}`],
  ['a row of column types below the header', `datetime,T\n20d,14n\n${rows}`],
  ['a title before the repeated header', `time,T\n${one},1.5\n\nPage 2\ntime,T\n${two},2.5`],
  ['the line protocol of InfluxDB', '# DML\nhome,room=a\\ b T=1.5 1706619600000000000\nhome,room=a\\ b T=2.5 1706623200000000000'],
])('reads %s', async (_, content) => {
  expect((await recorded(content)).replace(/^[^,]*/, 'time')).toBe(`time,T\n${rows}`);
});

test('computes the times in each LabVIEW segment from the start time of that segment', async () => {
  const segment = (clock: string) =>
    `Channels\t1\nDate\t2024/01/30\nTime\t${clock}\nY_Unit_Label\tN\nX0\t0,0E+0\nDelta_X\t2,0\n***End_of_Header***\nX_Value\tF\tComment\n\t1,5\n\t2,5\n\t\n`;
  expect(await recorded(`LabVIEW Measurement\t\nSeparator\tTab\n${segment('13:00:00')}${segment('14:00:00')}`)).toBe(
    `X_Value,F (N),Comment\n${one},1.5,\n2024-01-30T13:00:02Z,2.5,\n${two},1.5,\n2024-01-30T14:00:02Z,2.5,`,
  );
});

test('does not mistake the settings of a logger for column names or units', async () => {
  expect(await recorded('% Density (s, t) [kg/m3]\n%\na,b,c,d\n1,2,3,4\n5,6,7,8')).toMatch(/^a,b,c,d\n/);
  expect(await recorded('##\tAxis\t3\n#end\n1\t2\t3\n4\t5\t6')).toMatch(/^\(column 1\)/);
});

test('does not mistake a reading such as 12.30 for a time of day', async () => {
  expect((await read('Date,T\n2024-01-30,12.30\n2024-01-31,13.45')).columns[1]).toMatchObject({ sum: '25.75' });
});

test('asks whether the day or the month comes first, if the dates could be consecutive days or consecutive months', async () => {
  const { questions } = await read('Date,T\n01/01/2024,1\n01/02/2024,2\n01/03/2024,3');
  expect(questions[0]?.answers).toContainEqual({ dateOrder: 'day-first' });
});

test('treats "off" as missing in a numeric column, but keeps it in a text column', async () => {
  expect(await recorded('a,b\n1,on\n2,on\noff,off\n3,on\n4,on')).toBe('a,b\n1,on\n2,on\n,off\n3,on\n4,on');
});

test('treats -9.999E+03 as a missing value, but treats 99 as a missing value only if 999 also occurs', async () => {
  expect(await recorded('a,b\n1,2\n-9.999E+03,99\n2,3')).toBe('a,b\n1,2\n,99\n2,3');
  expect(await recorded('a,b\n1,2\n999,99\n2,3')).toBe('a,b\n1,2\n,\n2,3');
});

test('reads a file that starts as ASCII and has a character of a code page much later', async () => {
  const filler = `1,${'x'.repeat(500)}\n`;
  const content = Buffer.from(`a,b\n${filler.repeat(2200)}2,Süd\n${filler.repeat(200)}`, 'latin1');
  expect(await recorded(content, {})).toMatch(/2,Süd$/m);
  expect(await recorded(content, { encoding: 'latin1' })).toMatch(/2,Süd$/m);
});

describe('a table with one row per sensor and time', () => {
  test('gets a separate column for each InfluxDB tag', async () => {
    const header =
      '#datatype,string,long,dateTime:RFC3339,double,string,string,string\n,result,table,_time,_value,_field,_measurement,room';
    const block = (room: string, value: number) =>
      `${header}\n,,0,${one},${value},T,home,${room}\n,,0,${two},${value + 1},T,home,${room}\n`;
    expect(await recorded(`${block('a', 1)}\n${block('b', 5)}`)).toBe(`_time,T a,T b\n${one},1,5\n${two},2,6`);
    const series = ['a', 'b'].map((room, value) => ({
      tags: { room },
      columns: ['time', 'value'],
      values: [one, two, '2024-01-31T00:00:00Z'].map((time) => [time, value]),
    }));
    expect(await recorded(JSON.stringify({ results: [{ series }] }))).toContain(`time,a,b\n${one},0,1\n`);
  });

  test('has a unit and a kind for each sensor', async () => {
    const content = `time,sensor,value,unit\n${one},p,1,bar\n${one},l,2,m\n${one},s,on,\n${two},p,3,bar\n${two},l,4,m`;
    expect(await recorded(content)).toBe(`time,p (bar),l (m),s\n${one},1,2,on\n${two},3,4,`);
  });
});

describe('two tables in a file', () => {
  test.each([3, 1500])('are kept apart if the first has %i rows', async (count) => {
    const content = `time,T\n${`${one},7\n`.repeat(count)}\nEvents\nstamp,p\n${rows}`;
    const reading = await read(content);
    expect(reading.series.map(({ rows }) => rows)).toEqual([count, 2]);
    expect(reading.questions.map(({ about }) => english(about))).toContain('Which table holds the data?');
    expect(await recorded(content, { table: '2' })).toBe(`stamp,p\n${rows}`);
  });
});

describe('a workbook', () => {
  const cell = (value: string | number) =>
    typeof value === 'number' ? `<c><v>${value}</v></c>` : `<c t="inlineStr"><is><t>${value}</t></is></c>`;
  const sheet = (...lines: (string | number)[][]) => lines.map((cells) => `<row>${cells.map(cell).join('')}</row>`).join('');

  test('reads the number cell 17.176 correctly, even if text cells use a decimal comma', async () => {
    expect(await read(workbookOf({ A: sheet(['a'], [17.176], [987]) }))).toMatchObject({ columns: [{ min: '17.176' }], questions: [] });
    expect(await recorded(workbookOf({ A: sheet(['a', 'b'], [17.176, '1,5'], [987, '2,5']) }))).toBe('a,b\n17.176,1.5\n987.000,2.5');
  });

  test('reads column names from cells that are merged over two rows', async () => {
    const book = workbookOf({ A: sheet(['Date', 'Energy [kWh]', ''], ['', 'in', 'out'], ['30.01.2024', 1, 2], ['31.01.2024', 3, 4]) });
    expect((await read(book)).columns).toMatchObject([{ name: 'Date' }, { name: 'in', unit: 'kWh' }, { name: 'out', unit: 'kWh' }]);
  });

  test("reads the chosen sheet and range, but reports the default sheet's header, which is used to find saved import options", async () => {
    const book = workbookOf({
      Large: sheet(['x'.repeat(900)], [1]),
      Small: sheet(['title'], ['a', 'b', 'c'], [1, 2, 3], [4, 5, 6], [7, 8, 9]),
    });
    expect(await recorded(book, { sheet: 'Small', range: 'B2:C4' })).toBe('b,c\n2,3\n5,6');
    expect((await read(book, { sheet: '2' })).header).toEqual(await readHeader(file));
    await expect(read(book, { sheet: 'Other' })).rejects.toMatchObject({ text: { what: expect.stringContaining('Large, Small') } });
  });
});

test.each<[ImportFlags, string | Uint8Array, string]>([
  [{ encoding: 'windows-1251' }, Buffer.from('\xd2\xee\xea\n1', 'latin1'), 'Ток\n1'],
  [{ delimiter: '!' }, 'a!b\n1!2', 'a,b\n1,2'],
  [{ headerLine: '1' }, '10,20\n1,2', '10,20\n1,2'],
  [{ headerLine: 'none' }, 'a,b\nc,d', '(column 1),(column 2)\na,b\nc,d'],
  [{ unitsLine: '2' }, 'a,b\nticks,drops\n1,2', 'a (ticks),b (drops)\n1,2'],
  [{ time: ['when'] }, 'when,T\n1706619600,1.5\n1706623200,2.5', `when,T\n${rows}`],
  [{ time: ['1', '2'] }, 'x,y,T\n20240130,13,1.5\n20240130,14,2.5', `x y,T\n${rows}`],
  [{ time: ['none'] }, 'time,T\n1706619600,1', 'time,T\n1706619600,1'],
  [{ time: ['x'], start: '2024-01-30T13:00' }, 'x,T\n0,1.5\n3600,2.5', `x,T\n${rows}`],
  [{ kind: ['a=number', '2=text'] }, 'a,b\n007,1.50\nsee 4,2\n8,3', 'a,b\n7,1.50\n,2\n8,3'],
  [{ missing: ['-127'] }, 'a,b\n1,2\n-127.0,3', 'a,b\n1,2\n,3'],
  [{ sensor: ['k'], value: 'v' }, `time,k,v,w\n${one},a,1,0\n${one},b,2,0`, `time,a,b\n${one},1,2`],
  [{ sensor: ['none'] }, `time,sensor,value\n${one},a,1`, `time,sensor,value\n${one},a,1`],
  [
    { zone: 'Europe/Berlin' },
    'time,T\n2024-01-30 13:00,1\n2024-07-30 13:00,2',
    'time,T\n2024-01-30T13:00:00+01:00,1\n2024-07-30T13:00:00+02:00,2',
  ],
])('applies the options %j', async (options, content, table) => {
  expect(await recorded(content, options)).toBe(table);
});

test.each<[ImportFlags, string]>([
  [{ range: 'F9:A1' }, '--range takes'],
  [{ kind: ['T'] }, '--kind takes'],
  [{ kind: ['U=text'] }, 'no column "U"'],
  [{ sheet: 'A' }, 'Only workbooks have sheets'],
  [{ table: '2' }, 'no table 2'],
  [{ headerLine: '9' }, 'Line 9 is empty'],
  [{ time: ['T'] }, 'do not form a time'],
  [{ start: '2024-01-30' }, 'no column holds elapsed time'],
  [{ sensor: ['T'] }, 'three different columns'],
])('refuses %j', async (options, what) => {
  await expect(read(`time,T\n${rows}`, options)).rejects.toMatchObject({ text: { what: expect.stringContaining(what) } });
});
