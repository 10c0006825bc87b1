/**
 * A unit belongs only to the column for which the file gives it, and every question has a real choice with a plausible suggestion.
 * What Vouchsafe 0.6.0 has stored keeps its values. test/property/import-places.test.ts moves oddities through a file.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { zipOf } from '../../../../../kit/tables/zip.ts';

const folder = mkdtempSync(join(tmpdir(), 'surprises-'));
afterAll(() => rmSync(folder, { recursive: true }));

const sample = (name: string) => join(import.meta.dirname, 'surprises', name);
const at = (row: number) => new Date(Date.UTC(2026, 3, 14, 8, row)).toISOString();

function write(files: Readonly<Record<string, string | Buffer>>): string {
  const path = mkdtempSync(join(folder, 'files-'));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(path, name), content);
  return path;
}

/** Writes 16 rows, each with a time and the same cells. */
function table(header: string, cells: string): string {
  return write({ 'log.csv': [header, ...Array.from({ length: 16 }, (_, row) => `${at(row)},${cells}`), ''].join('\n') });
}

/** Returns the columns of numbers with their ranges and units, and the kinds of the questions. */
async function read(path: string, options: ImportOptions = {}): Promise<[string, string[]]> {
  const { columns, series, questions } = await inspectTable(path, {}, { zone: 'UTC', ...options });
  expect(questions.filter(({ choices }) => choices.length < 2)).toEqual([]);
  const numbers = (series.length > 0 ? series : columns).filter(({ min }) => min !== null);
  const shown = numbers.map(({ name, min, max, unit }) => `${name} ${min === max ? min : `${min}..${max}`}${unit ?? ''}`);
  return [shown.join(', '), questions.map(({ topic }) => topic[0])];
}

test.each([
  ['decimal-mark-changes.csv', 'Druck (bar) 2..3.5bar', []],
  ['keyed-by-seconds.json', 'Temp 60..67.5°C, Pressure 2..3.5bar', []],
  ['lone-thousands.csv', 'Leistung (kW) 2..3.5kW', ['decimal-mark']],
  ['padded-text.csv', 'Temp (°C) 60..67.5°C', []],
  ['plus-sign-quality.csv', 'Temp (°C) 60..67.5°C, Q 0.97..0.975', []],
  ['question-without-choice.csv', 'Temp (°C) 60..67.5°C', []],
  ['setting-as-header.txt', '(column 1) 30..45, (column 2) 60..67.5, (column 3) 2..3.5', []],
  ['split-by-counter.csv', 'Record 1..64, Temp (°C) 60..67.5°C', []],
  ['title-unit-spreads.csv', 'Sensor 1 60..67.5°C, Sensor 2 2..3.5bar', []],
  ['unit-to-wrong-neighbour.csv', 'AVG_FLOW 30..45, AVG_OIL_TEMP_T 60..67.5°C, AVG_PRESSURE 2..3.5', []],
  ['wild-value-kept.csv', 'Spindle temp (°C) 30..45°C', ['implausible']],
])('reads %s', async (name, numbers, asked) => {
  expect(await read(sample(name))).toEqual([numbers, asked]);
});

test.each([
  ['# A: Oil [°C]\n# B: Line [bar]\nTime,A,B', '60,2', 'A 60°C, B 2bar', []],
  [',Temperature (°C),,Pressure (bar)\nTime,In,Out,Line', '60,50,2', 'In 60°C, Out 50°C, Line 2bar', []],
  [',Temperature (°C),,\nTime,In,Out,Humidity', '60,50,40', 'In 60°C, Out 50°C, Humidity 40', ['missed-unit']],
  ['Test,Burst pressure (bar)\nTime,CH1,CH2', '60,2', 'CH1 60, CH2 2', ['missed-unit']],
  ['Plant,North,Limit (bar),\nTime,CH1,CH2,CH3', '60,2,5', 'CH1 60, CH2 2, CH3 5', ['missed-unit']],
  ['Pressure unit,bar\nTime,Temp,Pressure', '60,2', 'Temp 60, Pressure 2', ['skipped-units']],
  ['CH1,Oil,°C\nCH2,Line,bar\nTime,CH1,CH2', '60,2', 'CH1 60, CH2 2', ['missed-unit', 'missed-unit']],
  ['A:,Oil (°C)\nB:,Line (bar)\nTime,A,B', '60,2', 'A 60°C, B 2bar', []],
  [',Burst test (bar),\n\nTime,Oil,Line', '60,2', 'Oil 60, Line 2', ['missed-unit']],
  ['Ambient pressure,hPa\nTime,Temp', '60', 'Temp 60', ['skipped-units']],
  ['Time,No,Unit,Weight', '1,kg,2', 'No 1, Weight 2kg', []],
  ['Time,Temp,Unit,Pressure', '60,bar,2', 'Temp 60, Pressure 2bar', []],
  ['Time,Unit,In,Unit,Out', '°C,60,bar,2', 'In 60°C, Out 2bar', []],
  ['Time,Count,Unit,A,Unit,Length', '7,kg,60,m,2', 'Count 7, A 60, Length 2m', []],
  ['Time,Flow,OilUnit,Oil', '30,°C,60', 'Flow 30, Oil 60°C', []],
])('gives units only to their own columns under %j', async (header, cells, numbers, asked) => {
  expect(await read(table(header, cells))).toEqual([numbers, asked]);
});

describe('each answer gives its own result', () => {
  const resultsOf = async (name: string) => {
    const [question] = (await inspectTable(sample(name), {}, { zone: 'UTC' })).questions;
    return Promise.all((question?.answers ?? []).map((answer) => inspectTable(sample(name), {}, { zone: 'UTC', ...answer })));
  };

  test('for a number that may be thousands', async () => {
    const results = await resultsOf('lone-thousands.csv');
    expect(results.map(({ columns, questions }) => `${columns[1]?.max} ${questions.length}`)).toEqual(['3.5 0', '2125 0']);
  });

  test('for dates that change their order', async () => {
    const results = await resultsOf('date-order-changes.csv');
    expect(results.map(({ time, questions }) => `${time?.first} ${questions.length}`)).toEqual([
      '2026-04-29T16:00:00Z 0',
      '2026-02-05T04:00:00Z 0',
    ]);
  });

  test('for a unit before the letter of a phase', async () => {
    const results = await resultsOf('unit-then-letter.csv');
    expect(results.map(({ columns }) => columns.map(({ unit }) => unit).join())).toEqual([',kW,kW', ',,']);
  });
});

test.each([
  ['Time,T', 'E01', 'UTC', 'no-numbers', ['as text', 'as error codes, which count as missing']],
  ['Time (JST-1h),T', '1', undefined, 'stated-zone', ['UTC+09:00 all year', 'UTC all year']],
  ['Time zone: GMT 7\nTime,T', '1', undefined, 'stated-zone', ['UTC all year', 'UTC+07:00 all year', 'UTC-07:00 all year']],
  ['Time zone: plant\nTime,T', '1', undefined, 'stated-zone', ['UTC', 'another zone']],
  ['Time,T', '1', 'ECT', 'chosen-zone', ['Europe/Paris', 'UTC']],
])('offers a real choice under %j with %s in the zone %s', async (header, cell, zone, kind, choices) => {
  const path = write({ 'log.csv': `${header}\n2026-04-14 08:00,${cell}\n2026-04-14 08:01,${cell}\n` });
  const { questions } = await inspectTable(path, {}, { defaultsToUtc: true, ...(zone && { zone }) });
  expect(questions.map((question) => [question.topic[0], question.choices.map(english)])).toEqual([[kind, choices]]);
});

describe.each([0, 7, 15])('in row %d of 16', (place) => {
  const log = (header: string, usual: string, odd: string) => {
    const rows = Array.from({ length: 16 }, (_, row) => (row === place ? odd : usual).replace('§', at(row)));
    return inspectTable(write({ 'log.csv': [header, ...rows].join('\n') }));
  };

  test.each([
    ['a lone padded text is kept', '§,PA666', '§,PA6\0\0', 16, `They are kept. The first is in line ${place + 2}.`],
    ['a text with other padding is kept', '§,PA6\0\0', '§,P\0\0\0\0\0\0', 16, `They are kept. The first is in line ${place + 2}.`],
    ['a number with other padding is skipped', '§,61\0\0', '§,6\0\0\0\0\0\0', 15, `skipped: 1. Line numbers: ${place + 2}.`],
  ])('%s, with a note', async (_, usual, odd, count, note) => {
    const { rows, decisions } = await log('Time,A', usual, odd);
    expect([rows, decisions.map(english).join()]).toEqual([count, expect.stringContaining(note)]);
  });

  test.each([
    ['Time,T', '§,60'],
    ['T', '60'],
  ])('a further cell under %s refuses the file', async (header, usual) => {
    await expect(log(header, usual, `${usual},7`)).rejects.toThrow(new RegExp(`Line ${place + 2} .*skip damaged lines`));
  });
});

test.each(['BeginData', '[Daten]'])('takes no setting above %s for the names of two columns', async (mark) => {
  const path = write({ 'log.csv': `Operator,Ann\nMethod,slow\n${mark}\n${'30,60\n'.repeat(16)}` });
  expect(await read(path)).toEqual(['(column 1) 30, (column 2) 60', []]);
});

test('offers to split repeated times by a column that tells the rows apart', async () => {
  const line = (row: number, step: number) => `${step % 2 ? 'charge' : 'rest'},${at(row - step)},${30 + (row % 16)}\n`;
  const rows = Array.from({ length: 64 }, (_, row) => line(row, Math.floor(row / 10)));
  expect(await read(write({ 'log.csv': `Mode,Time,T\n${rows.join('')}` }))).toEqual(['T 30..45', ['repeated-times']]);
});

test('leaves dates as they are after a real pause of two months', async () => {
  const days = ['27/02', '28/02', '01/03', '02/03', '03/03', '04/03', '03/05', '04/05', '05/05', '06/05'];
  const path = write({ 'log.csv': `Date,Level\n${days.map((day) => `${day}/2026,1\n`).join('')}` });
  expect(await read(path)).toEqual(['Level 1', []]);
});

test('counts the rows of joined tables, and not their values', async () => {
  expect(await inspectTable(sample('joined-row-count.csv'))).toMatchObject({ rows: 16, time: { duplicates: 0 } });
});

test('counts the keys of each device from its own start', async () => {
  const device = (Start: string) => ({ Start, Data: { Power: { Unit: 'W', Values: { 0: 1, 300: 2 } } } });
  const path = write({
    'log.json': JSON.stringify({ one: device('2026-04-14T08:00:00+02:00'), two: device('2026-04-14T08:05:00+02:00') }),
  });
  expect(await read(path, { zone: '+02:00' })).toEqual(['one Power 1..2W, two Power 1..2W', []]);
  expect(await inspectTable(path)).toMatchObject({
    rows: 3,
    time: { first: '2026-04-14T08:00:00+02:00', last: '2026-04-14T08:10:00+02:00' },
  });
});

describe('JSON whose keys are seconds', () => {
  const start = '2026-04-14T08:00:00Z';
  const values = { 0: 1, 60: 2 };
  const json = (content: object) => write({ 'log.json': JSON.stringify(content) });

  test.each([
    ['in a head', { Head: { Query: { StartDate: start }, Timestamp: '2026-05-01T00:00:00Z' }, Body: { T: values } }],
    ['with the day first', { Beginn: '14.04.2026 08:00', T: values }],
    ['named timestamp', { timestamp: start, T: values }],
    ['and an object for each second', { start, data: { 0: { T: 1 }, 1: { T: 2 } } }],
    ['and a list of channels', { start, channels: [{ name: 'T', values }] }],
  ])('is read with a start %s', async (_, content) => {
    expect(await read(json(content))).toEqual(['T 1..2', []]);
    expect((await inspectTable(json(content), {}, { zone: 'UTC' })).time?.first).toBe(start);
  });

  test('follows another unit of time that the file gives', async () => {
    const lastWith = async (timeUnit: string) => (await inspectTable(json({ start, timeUnit, T: values }), {}, { zone: 'UTC' })).time?.last;
    expect([await lastWith('minutes'), await lastWith('ms')]).toEqual(['2026-04-14T09:00:00Z', '2026-04-14T08:00:00.060000Z']);
    await expect(lastWith('ticks')).rejects.toThrow(/no list of rows/);
  });

  test('asks about a start whose day could be its month', async () => {
    const path = json({ start: '03/04/2026 08:00', T: values });
    expect(await read(path)).toEqual(['T 1..2', ['date-order']]);
    expect((await inspectTable(path, {}, { dateOrder: 'day-first' })).time?.first).toBe('2026-04-03T08:00:00');
  });

  test('is refused as a list without a start', async () => {
    const path = json([{ name: 'T', values }]);
    await expect(inspectTable(path)).rejects.toThrow(/start time is missing/);
  });
});

test('takes no step between two overlapping files for a 12-hour clock', async () => {
  const text = `Time,T\n${Array.from({ length: 11 }, (_, hour) => `${at((hour - 7) * 60)},${hour}\n`).join('')}`;
  expect(await read(write({ 'a.csv': text, 'b.csv': text }))).toEqual(['a T 0..10, b T 0..10', ['overlap']]);
});

test('reads a column that only the last two rows have', async () => {
  const rows = Array.from({ length: 16 }, (_, row) => `${at(row)},60${row < 14 ? '' : ',2'}\n`);
  expect(await read(write({ 'log.csv': `Time,T\n${rows.join('')}` }))).toEqual(['T 60, (column 3) 2', []]);
});

test('refuses the counts of COMTRADE by name, but not any .dat beside a .cfg', async () => {
  const files = { 'R1.CFG': 'Station,Recorder,1999\n2,2A,0D\n', 'R1.DAT': '1,0,7,3\n2,1000,14,6\n3,2000,21,9\n' };
  for (const path of [write(files), join(write(files), 'R1.DAT'), join(write({ 'fault.zip': zipOf(files) }), 'fault.zip')])
    await expect(inspectTable(path)).rejects.toThrow(/COMTRADE/);
  expect(await inspectTable(write({ ...files, 'R1.CFG': 'rate=1000\n' }))).toMatchObject({ rows: 3 });
});
