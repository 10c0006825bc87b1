/** Reads tables from text files. Each test writes a small file and checks the result. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { english, type LocalizedText } from '../../../../../../core/base/sentence.ts';
import { type ImportOptions, withOptions } from '../../../../../../core/dataset/import/options.ts';
import type { Reading } from '../../../../../../core/dataset/import/recipe.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vouchsafe-import-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function read(content: string | Uint8Array, importOptions?: ImportOptions): Promise<Reading> {
  const file = join(folder, 'file');
  await writeFile(file, content);
  return inspectTable(file, undefined, importOptions);
}

/** Formats each column as `name[unit]:kind=sum`. */
function columns(reading: Reading): string {
  return reading.columns
    .map(({ name, unit, kind, sum }) => `${name}${unit ? `[${unit}]` : ''}:${kind}${sum === null ? '' : `=${sum}`}`)
    .join(' ');
}

const plain = 'time,flow,state\n2024-01-30 08:00,1.5,on\n2024-01-30 09:00,2.25,on\n2024-01-31 10:00,3,off\n';
const asRead = 'time:time flow:number=6.75 state:category';

describe('the answers of the user', () => {
  const open = 'time,flow\n03/04/2026 10:00,"1,234"\n03/04/2026 11:00,-200\n03/04/2026 12:00,"2,345"\n03/04/2026 13:00,-200\n';

  test('change how the file is read if they differ from the suggested answers', async () => {
    const reading = await read(open);
    expect(columns(reading)).toBe('time:time flow:number=3579');
    expect(reading.time?.first).toBe('2026-03-04T10:00:00');
    const messages = reading.questions.map(({ about, choices, answers }) => [english(about), choices.length, answers.length]);
    expect(messages).toEqual([
      ['Is -200 a reading? It is far from all other values in its column.', 2, 2],
      ['Is "1,234" a number with three decimals, or a number above a thousand?', 2, 2],
      ['Is "03/04/2026 10:00" written with the month first or the day first?', 2, 2],
      ['In which time zone are the times?', 2, 0],
    ]);
    const importOptions = reading.questions.reduce((known, question) => withOptions(known, otherOption(question)), {});
    const other = await read(open, importOptions);
    expect(columns(other)).toBe('time:time flow:number=-396.421');
    expect(other.time?.first).toBe('2026-04-03T10:00:00');
    expect(other.questions).toHaveLength(1);
  });

  test('can turn a stray text in a column of numbers into a missing value', async () => {
    const file = `time,flow\n${plain.split('\n').slice(1, 3).join('\n').replaceAll(',on', '')}\n2024-01-31 10:00,see note 4\n`;
    const { questions, columns: found } = await read(file);
    expect(found[1]?.kind).toBe('text');
    const question = questions.find(({ about }) => english(about) === 'Does "see note 4" stand for a missing number?');
    expect(columns(await read(file, question?.answers[0]))).toBe('time:time flow:number=3.75');
  });

  const otherOption = ({ answers, choices, suggested }: Reading['questions'][number]): ImportOptions =>
    answers.find((_, index) => english(choices[index] as LocalizedText) !== english(suggested)) ?? {};
});

describe('encodings', () => {
  test.each([
    ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${plain}`)],
    ['UTF-16 with a byte-order mark', Buffer.from(`\ufeff${plain}`, 'utf16le')],
    ['UTF-16 without a byte-order mark', Buffer.from(plain, 'utf16le')],
    ['big-endian UTF-16', Buffer.from(`\ufeff${plain}`, 'utf16le').swap16()],
    ['CR line endings', Buffer.from(plain.replaceAll('\n', '\r'))],
    ['no final newline', Buffer.from(plain.trimEnd())],
  ])('%s', async (_, bytes) => {
    const reading = await read(bytes);
    expect([reading.rows, columns(reading)]).toEqual([3, asRead]);
  });

  test('detects and reports Windows-1252', async () => {
    const reading = await read(Buffer.from('Zeit;T (°C)\n30.01.2024 08:00;1,5\n31.01.2024 08:00;2,5\n', 'latin1'));
    expect(columns(reading)).toBe('Zeit:time T (°C)[°C]:number=4');
    const said = [...reading.decisions, ...reading.questions.map(({ about }) => about)].map(english);
    expect(said.filter((text) => text.includes('read as Windows-1252'))).toHaveLength(1);
  });
});

describe('structure', () => {
  test.each([
    ['semicolons', plain.replaceAll(',', ';')],
    ['tabs', plain.replaceAll(',', '\t')],
    ['columns aligned with bars', plain.replaceAll(',', ' | ')],
    ['a sep= line that declares the delimiter', `sep=;\n${plain.replaceAll(',', ';')}`],
    ['quotes', plain.replaceAll(/[^,\n]+/g, '"$&"')],
    ['title lines', `Pump 7, hall 2\nExported,2024-02-01\n\n${plain}`],
    ['empty lines and a delimiter at the end', plain.replaceAll('\n', ',\n,,,\n')],
    ['totals and a remark at the end', `${plain}Total,6.75,\nEnd of file\n`],
    ['a repeated header', `${plain}${plain.split('\n')[0]}\n`],
  ])('%s', async (_, text) => {
    const reading = await read(text);
    expect([reading.rows, columns(reading)]).toEqual([3, asRead]);
  });

  test('reads an InfluxDB export that repeats its header for each sensor', async () => {
    const remarks =
      '#datatype,string,long,dateTime:RFC3339,dateTime:RFC3339,double,string\n#group,false,false,true,false,false,true\n#default,_result,,,,,\n';
    const sensor = (name: string, value: number) =>
      `${remarks},result,table,_start,_time,_value,_field\n,,0,2024-01-30T00:00:00Z,2024-01-30T08:00:00Z,${value},${name}\n,,0,2024-01-30T00:00:00Z,2024-01-30T09:00:00Z,${value},${name}\n\n`;
    const reading = await read(sensor('temp', 1.5) + sensor('hum', 40));
    expect([reading.rows, reading.time?.columns]).toEqual([4, ['_time']]);
    expect(reading.series.map(({ name, sum }) => `${name} ${sum}`)).toEqual(['temp 3', 'hum 80']);
  });

  test('finds titles, footers and a row of units in brackets', async () => {
    const reading = await read(
      'Latitude (degrees):\t45.0\nDatabase:\tA\n\ntime,P,T\n,(W),(°C)\n20240130:0810,0.5,1\n20240130:0910,1.5,1\n\nP: power, of the system, at noon (W)\nT: temperature\n',
    );
    expect(columns(reading)).toBe('time:time P[W]:number=2 T[°C]:number=2');
    expect(reading.time?.first).toBe('2024-01-30T08:10:00');
  });

  test('accepts years as column names', async () => {
    expect(columns(await read('month,2023,2024\nMarch,1,2\nApril,3,4\n'))).toBe('month:category 2023:number=4 2024:number=6');
  });

  test('reads a logger file with four header lines', async () => {
    const reading = await read(
      '"TOA5","Station","CR1000","1","Std","CPU:a.cr1","1","Table"\n"TIMESTAMP","RECORD","Temp","Wind"\n"TS","RN","C","m/s"\n"","","Avg","Avg"\n' +
        '"2024-01-30 08:00:00.2",1,1.5,2\n"2024-01-30 08:00:01",2,2.5,3\n',
    );
    expect(columns(reading)).toBe('TIMESTAMP:time RECORD:number=3 Temp[C]:number=4 Wind[m/s]:number=5');
    expect(reading.time).toMatchObject({ first: '2024-01-30T08:00:00.200000', last: '2024-01-30T08:00:01' });
    expect(reading.decisions.map(english)).toContain('The header is in line 2, the units are in line 3.');
  });

  test('reads a single column whose title has spaces', async () => {
    expect(columns(await read('Room 3 (°C)\n21.5\n22.5\n'))).toBe('Room 3 (°C)[°C]:number=44');
  });

  test('reads aligned text with the newest row first and the time in five columns', async () => {
    const reading = await read(
      '#YY  MM DD hh mm  WDIR WSPD\n#yr  mo dy hr mn  degT m/s\n2024 01 30 08 10   280  3.0\n2024 01 30 08 00    MM  4.5\n2024 01 30 07 50   270  2.0\n' +
        '2024 01 30 07 40   260  2.0\n2024 01 30 07 30   260  2.0\n',
    );
    expect(columns(reading)).toBe('YY:time MM:time DD:time hh:time mm:time WDIR[degT]:number=1070 WSPD[m/s]:number=13.5');
    expect(reading.time).toEqual({
      columns: ['YY', 'MM', 'DD', 'hh', 'mm'],
      first: '2024-01-30T07:30:00',
      last: '2024-01-30T08:10:00',
      order: 'descending',
      duplicates: 0,
    });
  });

  test('adds elapsed seconds to the start time in the header', async () => {
    const reading = await read(
      'LabVIEW Measurement\t\nSeparator\tTab\nDate\t2024/01/30\nTime\t08:00:00.2500000000000000000\n***End_of_Header***\t\n\t\nChannels\t1\t\t\nSamples\t1\t\t\n' +
        '***End_of_Header***\t\t\nX_Value\tPressure (MPa)\tComment\n0.000000\t1.5\tOK\n1.500000\t2.5\tOK\n2.000000\t2.5\tlost\n',
    );
    expect(columns(reading)).toBe('X_Value[s]:time Pressure (MPa)[MPa]:number=6.5 Comment:category');
    expect(reading.time).toMatchObject({ first: '2024-01-30T08:00:00.250000', last: '2024-01-30T08:00:02.250000' });
  });

  test('finds the columns for the year, the day of the year and the time in a file without a header', async () => {
    const reading = await read('101,2024,60,2330,1.5\n101,2024,60,2400,.25\n101,2024,61,30,-.5\n');
    expect(columns(reading)).toBe('(column 1):number=303 (column 2):time (column 3):time (column 4):time (column 5):number=1.25');
    expect(reading.time).toMatchObject({ first: '2024-02-29T23:30:00', last: '2024-03-01T00:30:00' });
  });

  test('reads a table with one row for each sensor and time', async () => {
    const reading = await read(
      'VarName;TimeString;VarValue\n"T1";"30.01.2024 8:00:00";1,5\n"T2";"30.01.2024 8:00:00";-4,5E-03\n"T1";"30.01.2024 9:00:00";2,5\n',
    );
    expect([reading.rows, reading.time?.duplicates]).toEqual([3, 1]);
    expect(reading.series).toMatchObject([
      { name: 'T1', rows: 2, min: '1.5', max: '2.5', sum: '4', last: '2024-01-30T09:00:00', duplicates: 0 },
      { name: 'T2', rows: 1, sum: '-0.0045' },
    ]);
  });
});

test('reads a meter file that has one line per day', async () => {
  const day = (date: string, values: readonly number[]) => `300,${date},${values.join()},V,,\n400,1,2,A,,\n400,3,4,F14,,\n`;
  const channel = (name: string) => `200,1,E1B1,${name},${name},,7,KWH,360,\n`;
  const reading = await read(`${channel('E1')}${day('20240130', [1, 2, 3, 4])}${channel('B1')}${day('20240130', [5, 6, 7, 8])}900\n`);
  expect(columns(reading)).toBe('channel:category time:time value[KWH]:number=36 quality:category');
  expect(reading.time).toMatchObject({ first: '2024-01-30T00:00:00', last: '2024-01-30T18:00:00', order: 'unsorted', duplicates: 4 });
  expect(reading.series.map(({ name, sum }) => `${name} ${sum}`)).toEqual(['E1 10', 'B1 26']);
});

describe('numbers', () => {
  const rows = (cells: readonly string[], delimiter = ';') =>
    `time${delimiter}x\n${cells.map((cell, day) => `2024-01-${10 + day}${delimiter}${cell}\n`).join('')}`;
  test.each([
    ['a decimal comma', ['1,5', '-0,25', '2'], '3.25'],
    ['thousands with points', ['1.234,5', '12', '1.000.000'], '1001246.5'],
    ['thousands with commas', ['1,234.5', '12', '1,000,000'], '1001246.5'],
    ['thousands with narrow spaces', ['1\u202f234,5', '12,5'], '1247'],
    ['thousands separators in a column that also has numbers below 1000', ['987', '1.234', '2.345'], '4566'],
    ['exponents', ['1.5E-03', '2e2', '+.5'], '200.5015'],
    ['minus signs of all kinds', ['-1.5', '−1.5', '(1.5)', '1.5-'], '-6'],
    ['more digits than a double can hold', ['0.1234567890123456789', '0.0000000000000000001'], '0.123456789012345679'],
    ['a unit after each number', ['1.5 °C', '2.5 °C'], '4'],
    ['placeholders for missing values', ['1.5', 'NaN', '-', 'n/a', '', 'NULL', '2.5'], '4'],
    ['the sentinel value -999', ['1.5', '-999', '2', '2.5'], '6'],
  ])('%s', async (_, cells, sum) => {
    expect(columns(await read(rows(cells)))).toMatch(new RegExp(`^time:time x(\\[°C\\])?:number=${sum.replace('.', '\\.')}$`));
  });

  test('a column that holds only markers for missing values has no readings', async () => {
    expect((await read(rows(['-999', '-999']))).columns[1]).toMatchObject({ kind: 'number', missing: 2, sum: null });
  });

  test('a column is read as text if it contains a remark, or codes with leading zeros', async () => {
    expect(columns(await read(rows(['007', '012'])))).toBe('time:time x:text');
    const reading = await read(rows(['1.5', '2.5', 'about 3', '4']));
    expect(columns(reading)).toBe('time:time x:text');
    expect(reading.decisions.map(english)).toContain('The column "x" is text because of line 4: "about 3".');
  });

  test('asks what 1,234 means if the comma could be a decimal mark or a thousands separator', async () => {
    const { questions } = await read(rows(['1,234', '2,345']));
    expect(questions.map(({ about }) => english(about))).toContain(
      'Is "1,234" a number with three decimals, or a number above a thousand?',
    );
  });
});

describe('times', () => {
  const rows = (times: readonly string[], header = 'time;x') => `${header}\n${times.map((time, index) => `${time};${index}\n`).join('')}`;
  test.each([
    ['ISO 8601 with a zone', ['2024-01-30T08:00:00+01:00', '2024-01-31T08:00:00+01:00'], '2024-01-30T08:00:00+01:00'],
    ['zones that differ', ['2024-10-27 02:00 CEST+0200', '2024-10-27 02:00 CET+0100'], '2024-10-27T00:00:00Z'],
    ['day first, as a later row shows', ['03/04/2024 08:00', '13/04/2024 08:00'], '2024-04-03T08:00:00'],
    ['month first', ['03/04/2024 08:00', '03/14/2024 08:00'], '2024-03-04T08:00:00'],
    ['a 12-hour clock', ['01/30/24 12:30:00 AM', '01/30/24 12:30:00 PM'], '2024-01-30T00:30:00'],
    ['the name of the month', ['30 Jan 2024 08:00', '1 Feb 2024 08:00'], '2024-01-30T08:00:00'],
    ['a German month', ['30. März 2024 08:00', '1. Mai 2024 08:00'], '2024-03-30T08:00:00'],
    ['the name of the month between dashes', ['30-Jan-2024 08:00', '01-Feb-2024 08:00'], '2024-01-30T08:00:00'],
    ['the beginning of an interval', ['30.01.2024 08:00 - 30.01.2024 09:00', '30.01.2024 09:00 - 30.01.2024 10:00'], '2024-01-30T08:00:00'],
    ['months', ['2024-01', '2024-02'], '2024-01-01T00:00:00'],
    ['ISO 8601 without separators', ['20240130T080000Z', '20240131T080000Z'], '2024-01-30T08:00:00Z'],
    ['seconds since 1970', ['1706601600', '1706605200'], '2024-01-30T08:00:00Z'],
    ['milliseconds since 1970', ['1706601600250', '1706605200250'], '2024-01-30T08:00:00.250000Z'],
    ['nanoseconds since 1970', ['1706601600000000001', '1706605200250000000'], '2024-01-30T08:00:00.000000001Z'],
    ['spreadsheet serial dates', ['45321.3333333333', '45321.375'], '2024-01-30T08:00:00'],
  ])('%s', async (_, times, first) => {
    const reading = await read(rows(times));
    expect(reading.time?.first).toBe(first);
    expect(reading.questions.filter(({ choices }) => !choices.includes('UTC'))).toEqual([]);
  });

  test('reads separate date and time columns, hours from 1 to 24, and a time zone in the column name', async () => {
    expect((await read('Date;Time;x\n30/01/2024;18.00.00;1\n31/01/2024;19.00.00;2\n')).time).toMatchObject({
      columns: ['Date', 'Time'],
      first: '2024-01-30T18:00:00',
    });
    expect((await read('Date;Heure;x\n30/01/2024;08h15;1\n31/01/2024;08h30;2\n')).time?.last).toBe('2024-01-31T08:30:00');
    expect((await read('Year,Month,x\n2023,12,1\n2024,1,2\n')).time?.last).toBe('2024-01-01T00:00:00');
    expect((await read('YYYYMMDD,HH,x\n20240130,23,1\n20240130,24,2\n')).time?.last).toBe('2024-01-31T00:00:00');
    expect((await read(rows(['01/30/24 08:00', '01/31/24 08:00'], 'Date Time, GMT-08:00;x'))).time?.first).toBe(
      '2024-01-30T08:00:00-08:00',
    );
  });

  test('asks for the order of day and month if all dates are ambiguous', async () => {
    const { questions } = await read(rows(['03/04/2024 08:00', '03/04/2024 09:00']));
    expect(questions.map(({ suggested }) => english(suggested))).toEqual(['day first', 'local']);
  });

  test('reports a possible end of summer time', async () => {
    const { decisions } = await read(rows(['2024-10-27 02:30', '2024-10-27 02:45', '2024-10-27 02:00', '2024-10-27 02:15']));
    expect(decisions.map(english)).toContain(
      'The times jump back by up to an hour, perhaps because summer time ended. Number of such jumps: 1.',
    );
  });

  test('counts repeated times even if the rows are unsorted', async () => {
    const reading = await read(rows(['2024-01-30', '2024-01-31', '2024-01-30', '2024-01-29']));
    expect(reading.time).toMatchObject({ order: 'unsorted', duplicates: 1, first: '2024-01-29T00:00:00', last: '2024-01-31T00:00:00' });
  });
});

describe('refuses', () => {
  test.each([
    ['an empty file', '', 'The file holds no rows of data.'],
    ['a header alone', 'time,x\n', 'The file holds no rows of data.'],
    ['a PDF', '%PDF-1.7\n', 'The file is a PDF document, not a table in text form.'],
    ['a binary file', Buffer.from([1, 2, 0, 3, 0, 0, 4, 5, 0]), 'The file is binary: it contains NUL bytes, which do not occur in text.'],
    [
      'a quote that is never closed',
      `${plain}2024-02-01 10:00,"3,off\n2024-02-02 10:00,3,off\n`,
      'A quote is opened in line 5 and never closed.',
    ],
    ['a last row with too many cells', 'x;y\n1;2\n3;4;5\n', 'Line 3 of the file has 3 cells, but the table has 2 columns.'],
    ['a row with too many cells', plain.replace('2.25', '2,25'), 'Line 3 of the file has 4 cells, but the table has 3 columns.'],
    ['an oversized line', 'x'.repeat(5_000_000), 'Line 1 of the file is longer than 1048576 characters.'],
    ['an oversized quoted cell', `time,x\n"${'x'.repeat(2_000_000)}`, 'Line 2 of the file is longer than 1048576 characters.'],
  ])('%s', async (_, content, what) => {
    await expect(read(content)).rejects.toMatchObject({ text: { what } });
  });

  test('a folder without tables', async () => {
    await expect(inspectTable(folder)).rejects.toMatchObject({
      text: { what: `${folder} holds no file with a known extension for tables, such as .csv or .xlsx.` },
    });
  });
});
