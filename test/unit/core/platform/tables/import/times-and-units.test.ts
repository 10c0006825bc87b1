/** Finds times and units in unusual spellings and places, and asks if a column only looks like times. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { requireSettled } from '../../../../../../core/dataset/import/doubts.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import type { Reading } from '../../../../../../core/dataset/import/recipe.ts';
import { unitInName } from '../../../../../../core/dataset/units/titles.ts';
import { inspectTable, readHeader } from '../../../../../../core/platform/tables/import/inspect.ts';
import { folderJournal } from '../../../../../kit/sources/folder-journal.ts';

const root = mkdtempSync(join(tmpdir(), 'times-'));
afterAll(() => rmSync(root, { recursive: true }));

function folderOf(...files: readonly string[]): string {
  const folder = mkdtempSync(join(root, 'files-'));
  for (const [index, text] of files.entries()) writeFileSync(join(folder, `${'abc'[index]}.csv`), text);
  return folder;
}

const read = (text: string, options: ImportOptions = {}) => inspectTable(folderOf(text), {}, options);
const lines = (count: number, line: (row: number) => string) => Array.from({ length: count }, (_, row) => `${line(row)}\n`).join('');
/** Returns `header` and six copies of `row`, in which `§` counts from 1. */
const table = (header: string, row: string) => `${header}\n${lines(6, (index) => row.replaceAll('§', String(index + 1)))}`;
const asked = ({ questions }: Reading) => questions.map(({ topic }) => topic[0]).filter((kind) => kind !== 'zone');
const span = ({ time }: Reading) => time && `${time.first} ${time.last}`;
const sensors = ({ series, columns }: Reading) =>
  (series.length > 0 ? series : columns).filter(({ kind }) => kind === 'number').map(({ name, unit }) => `${name}: ${unit}`);

test.each([
  ['date-with-spaces.csv', '2026-03-13T00:10:00 2026-03-28T00:10:00', ['Power (kW): kW']],
  ['milliseconds-after-semicolon.csv', '2026-03-14T08:00:00.250000 2026-03-14T08:00:15.250000', ['Power (kW): kW']],
  ['start-in-title.txt', '2026-03-14T08:00:00 2026-03-14T08:00:15', ['U[V]: V', 'I[A]: A']],
  ['unit-after-slash.txt', '2026-03-14T08:00:00 2026-03-14T08:15:00', ['Ecell/V: V', 'I/mA: mA', 'Temperature/°C: °C']],
  ['unit-field.json', '2026-03-14T08:00:00Z 2026-03-14T08:11:00Z', ['Value: °F']],
  ['title-as-header.csv', '2026-03-14T08:00:00 2026-03-14T08:00:07.500000', ['Inlet: °C', 'Flow: m3/h']],
  ['time-names', '2026-03-14T08:00:00 2026-03-14T08:35:00', ['Flow (l/s): l/s', 'Zone (°C): °C']],
])('reads %s', async (name, times, units) => {
  const reading = await inspectTable(join(import.meta.dirname, 'guesses', name));
  expect([span(reading), sensors(reading), asked(reading)]).toEqual([times, units, []]);
});

describe('notations', () => {
  test.each([
    '13 03 2026',
    '2026 03 13',
    '13_03_2026',
    '2026_3_13',
    '13\\03\\2026',
    '13:03:2026',
    '13/03 2026',
    '13/3-2026',
    '13032026',
    '03 13 2026',
  ])('the date %s is read with its time of day, in one column or two', async (date) => {
    for (const text of [table('When,kW', `${date} 08:0§,§.5`), table('Date,Time,kW', `${date},08:0§,§.5`)])
      expect(span(await read(text))).toBe('2026-03-13T08:01:00 2026-03-13T08:06:00');
  });

  test('an ambiguous date with spaces raises a question', async () => {
    expect(asked(await read(table('When,Power', '01 03 2026 08:0§,§.5')))).toEqual(['date-order']);
  });

  test.each([';250', ' 250', '_250', "'250", ':250000', ' 250ms', ' (250)', '.250.000', ';250000000'])(
    '08:00:01%s has a fraction',
    async (end) => {
      for (const text of [table('When,kW', `2026-03-13 08:00:0§${end},§.5`), table('Date,Time,kW', `2026-03-13,08:00:0§${end},§.5`)])
        expect(span(await read(text))).toBe('2026-03-13T08:00:01.250000 2026-03-13T08:00:06.250000');
    },
  );

  test.each(['08-00-0§', '08_00_0§', '08h00m0§s'])('%s is a time of day', async (clock) => {
    expect(span(await read(table('Date,Time,kW', `2026-03-13,${clock},§.5`)))).toBe('2026-03-13T08:00:01 2026-03-13T08:00:06');
  });

  test('a number with a decimal comma after an aligned time is not read as a fraction of a second', async () => {
    expect((await read(table('Datum Zeit Wert', '13.03.2026 08:00:0§ 25§,5'))).columns.at(-1)).toMatchObject({ min: '251.5' });
  });
});

describe('a start in the titles', () => {
  test.each([
    ['% Start: 14.03.2026 08:00:00', '% Time[s]'],
    ['// Test started on 14.03.2026 at 08:00:00', '// Time (s)'],
    ['; Start of Test (local): 14.03.2026 08:00:00', 'Time/s'],
    ['* Messbeginn = 14.03.2026 08:00:00', 't/s'],
    ['Acquisition started on : 03/14/2026 08:00:00.000', 'time/s'],
    ['!Start=2026-03-14T08:00:00', '!Time [s]'],
    ['Started 14 March 2026 08:00 by Ann', 'Test time (s)'],
    ['Start Time\t2026/03/14\t08:00:00\t0.000', 'Time (s)'],
  ])('%s counts for %s', async (title, name) => {
    const reading = await read(
      `Exported: 20.03.2026 10:00:00\n${title}\n${name}\tU[V]\tI[A]\tT[K]\n${lines(9, (row) => `${row}\t3.5\t0.${row}\t29${row}`)}`,
    );
    expect([span(reading), asked(reading)]).toEqual(['2026-03-14T08:00:00 2026-03-14T08:00:08', []]);
  });

  test('an unknown label raises a question, and the answer also applies to the next file', async () => {
    const file = (day: number) => table(`Exported: 20.03.2026 10:00:00\nRun of ${day}.03.2026 08:00:00\nTime (s),U (V)`, '§,3.§');
    const reading = await read(file(14));
    expect([span(reading), asked(reading)]).toEqual([null, ['no-time']]);
    expect(() => requireSettled(reading, {})).not.toThrow();
    expect(span(await read(file(15), reading.questions[0]?.answers[1]))).toBe('2026-03-15T08:00:01 2026-03-15T08:00:06');
  });

  test('a column of cycle times is not read as the time elapsed since the start', async () => {
    const reading = await read(`Start: 14.03.2026 08:00:00\nPart,Mass (kg),Cycle time (s)\n${lines(6, (row) => `${row},2.5,3${row}`)}`);
    expect([span(reading), asked(reading)]).toEqual([null, []]);
  });
});

describe('units', () => {
  test.each(
    'P/kW=kW flow/(m3/h)=m3/h flow/m3/h=m3/h U/V=V Ibat/A=A T/K=K p/bar=bar time/s=s v/m/s=m/s Mass/kg=kg <I>/mA=mA RH/%=% n/rpm=rpm Energy/kWh=kWh f/Hz=Hz'
      .split(' ')
      .map((pair) => pair.split('=')),
  )('%s is in %s', (name = '', unit) => {
    expect(unitInName(name)).toBe(unit);
  });

  test.each(
    'I/O Date/Time on/off N/A S/N P/N A/C T/C Pump/A Inlet/A Current/V Parts/min Cost/kWh EUR/MWh mg/L km/h m/s V/Hz mV/°C Temp/min line/motor/A'.split(
      ' ',
    ),
  )('%s has no unit', (name) => {
    expect(unitInName(name)).toBeNull();
  });

  test.each([
    ['Value,Dim', '§.5,°F', ['Value: °F']],
    ['x,Level', 'mm,§.5', ['Level: mm']],
    ['Value,EngUnits', '§.5,A', ['Value: A']],
    ['temp,flow,temp_unit,flowUnit', '§.5,§.1,°C,l/s', ['temp: °C', 'flow: l/s']],
    ['p,e1,q,e2', '§.5,bar,§.1,l/s', ['p: bar', 'q: l/s']],
    ['e1,p,e2,q', 'bar,§.5,l/s,§.1', ['p: bar', 'q: l/s']],
    ['temp,humidity,scale', '§.5,§.1,°C', ['temp: null', 'humidity: null']],
    ['Value,Phase', '§.5,A', ['Value: null']],
    ['Count,Interval', '§,min', ['Count: null']],
    ['Tag,Value,Dim', 'heat,§.5,°C\n2026-03-14 08:0§,flow,§.1,l/s', ['heat: °C', 'flow: l/s']],
  ])('%s with %s gives %s', async (header, row, units) => {
    expect(sensors(await read(table(`time,${header}`, `2026-03-14 08:0§,${row}`)))).toEqual(units);
  });

  test.each([
    ['P/kW', ''],
    ['Value,Dim', ',kW'],
  ])('a source goes on with its series %s that has no unit', async (header, unit) => {
    const [name = '', ...others] = header.split(',');
    const ms = Date.UTC(2025, 2, 16, 8);
    const folder = folderJournal();
    // A source stores the column of units too, as a series of texts.
    const stored = [[name, ms, 1] as const, ...others.map((other) => [other, ms, 'kW'] as const)];
    await folder.inherit({ 'a.csv': `time,${header}\n2025-03-16T08:00:00Z,1${unit}\n` }, stored);
    const { values, open } = await folder.add({ 'a.csv': `2025-03-16T08:01:00Z,2${unit}\n` });
    expect([values[name], open]).toEqual([[1, 2], []]);
  });
});

describe("a recorder's header", () => {
  const title = 'Model,R1\nStart Time,2026/03/14,08:00:00,0.000\n\n';
  const rows = (fraction: (row: number) => string) =>
    lines(8, (row) => `2026/03/14,08:00:0${row >> 1}${fraction(row % 2)},2${row}.5,3.${row}`);
  const halves = rows((half) => `,0.${half * 5}00`);
  test.each([
    [`${title}Ch.,,,CH1,CH2\nTag,,,Inlet,Flow\nUnit,,,°C,m3/h\nDate,Time,sec,,\n`, halves],
    [',,Ch.,CH1,CH2\n,,Tag,Inlet,Flow\n,,Unit,°C,m3/h\nDate,Time,sec,,\n', halves],
    [`${title},,Messstelle,Inlet,Flow\n,,Dim.,°C,m3/h\nDatum,Zeit,Bruchteil,,\n`, halves],
    [`${title},,Tag,Inlet,Flow\nDate,Time,sec,°C,m3/h\n`, halves],
    [`${title},,Tag,Inlet,Flow\n,,No.,1,2\n,,Unit,[°C],[m3/h]\nDate,Time,1/1000,,\n`, rows((half) => `,${half * 500}`)],
    [`${title},Tag,Inlet,Flow\n,Unit,°C,m3/h\nDate,Time,,\n`, rows((half) => `.${half * 5}`)],
  ])('%j names the channels', async (header, body) => {
    const reading = await read(header + body);
    expect([span(reading), sensors(reading), asked(reading)]).toEqual([
      '2026-03-14T08:00:00 2026-03-14T08:00:03.500000',
      ['Inlet: °C', 'Flow: m3/h'],
      [],
    ]);
  });

  test('small readings beside repeated times are not read as fractions of a second', async () => {
    const reading = await read(`Date,Time,Gap,A,B\n${rows((half) => `,0.${half + 1}`)}`);
    expect(reading.time?.columns).toEqual(['Date', 'Time']);
  });
});

describe('files with other time columns', () => {
  const first = table('Timestamp (UTC),heat', '2026-03-14 08:0§:00,2§.5');
  test.each([
    ['Zeit (UTC),heat', '15.03.2026 08:0§,3§.5'],
    ['Date,Time (UTC),heat', '03/15/2026,8:0§ AM,3§.5'],
    ['heat,Date,Time', '3§.5,2026-03-15,08:0§:00Z'],
    [',heat', '2026-03-15T09:0§+01:00,3§.5'],
  ])('%s continues Timestamp, and a preset finds the header', async (header, row) => {
    for (const folder of [folderOf(first, table(header, row)), folderOf(table(header, row), first)]) {
      const reading = await inspectTable(folder);
      expect([span(reading), sensors(reading), reading.rows]).toEqual(['2026-03-14T08:01:00Z 2026-03-15T08:06:00Z', ['heat: null'], 12]);
      expect(reading.header).toEqual(await readHeader(folder));
    }
  });

  test('an ambiguous date in one of them raises a question', async () => {
    const folder = folderOf(table('Timestamp,heat', '2026-03-14 08:0§,2§.5'), table('Date,Time,heat', '04/05/2026,08:0§,3§.5'));
    expect(asked(await inspectTable(folder))).toEqual(['date-order']);
    expect((await inspectTable(folder, {}, { dateOrder: 'day-first' })).time?.last).toBe('2026-05-04T08:06:00');
  });
});

describe('a time that is not found', () => {
  test.each([
    ['Date,Time,Power', '2026-03-14,08:00:0§;25,§.5'],
    ['Date,Clock,Power', '2026-03-14,08:0§ o’clock,§.5'],
    ['Date,Time,Power', '2026-03-14,2880§9,§.5'],
  ])('%s with %s is a question that a choice of the time settles', async (header, row) => {
    const reading = await read(table(header, row));
    expect(asked(reading)).toEqual(['no-time']);
    const { answers = [] } = reading.questions.find(({ topic }) => topic[0] === 'no-time') ?? {};
    for (const answer of [...answers.filter((each) => 'time' in each), { time: [] }])
      expect(asked(await read(table(header, row), answer))).not.toContain('no-time');
    expect(() => requireSettled(reading, {})).toThrow('cannot be read as a time of day');
  });

  test.each([
    ['Part,Duration,Power', '§,0:1§:00,§.5'],
    ['Device,Power', '00:1a:22:33:44:5§,§.5'],
    ['Date,Sunrise,Power', '2026-03-1§,06:1§,§.5'],
  ])('%s with %s is no question', async (header, row) => {
    expect(asked(await read(table(header, row)))).not.toContain('no-time');
  });

  const timeAt = (row: number) => new Date(Date.UTC(2026, 2, 14, 8, 0, row)).toISOString();
  test.each(['', 'not set', '0000-00-00 00:00:00', '0'])('times after 1,100 cells "%s" are found or asked about', async (blank) => {
    const records = Array.from({ length: 1300 }, (_, row) => ({ time: row < 1100 ? blank : timeAt(row), kW: row / 4 }));
    const text = `time,kW\n${records.map(({ time, kW }) => `${time},${kW}\n`).join('')}`;
    for (const file of [text, JSON.stringify(records)]) {
      const found = await read(file);
      const answer = found.questions.find(({ topic }) => topic[0] === 'no-time')?.answers[1];
      const reading = answer === undefined ? found : await read(file, answer);
      expect([span(reading), reading.rows]).toEqual(['2026-03-14T08:18:20Z 2026-03-14T08:21:39Z', 1300]);
    }
  });

  test.each([3, 600])('%d rows without a time at the top are rows, as they are further down', async (count) => {
    const reading = await read(`time,kW\n${lines(1300, (row) => `${row < count ? 'not set' : timeAt(row)},${row}.5`)}`);
    expect([reading.rows, sensors(reading), reading.time?.first]).toEqual([1300, ['kW: null'], timeAt(count).replace('.000', '')]);
  });

  test('a time of day that begins after 1,100 rows is found', async () => {
    const records = Array.from({ length: 1300 }, (_, row) => ({
      date: '2026-03-14',
      time: row < 1100 ? '' : timeAt(row).slice(11, 19),
      kW: row,
    }));
    expect(span(await read(JSON.stringify(records)))).toBe('2026-03-14T08:18:20 2026-03-14T08:21:39');
  });
});
