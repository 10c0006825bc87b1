/** Reads files on which a guess would remove, merge or multiply readings. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'guesses-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** `ranges` has each column or series of numbers as `least..greatest`, followed by the number of its gaps. */
async function inspect(path: string, options: ImportOptions = {}) {
  const reading = await inspectTable(path, {}, { defaultsToUtc: true, ...options });
  expect(reading.questions.filter(({ choices }) => choices.length < 2)).toEqual([]);
  const numbers = (reading.series.length > 0 ? reading.series : reading.columns).filter(({ kind }) => kind === 'number');
  const ranges = numbers.map(({ min, max, missing }) => `${min}..${max}${missing > 0 ? ` -${missing}` : ''}`);
  return { ...reading, ranges, asked: reading.questions.map(({ topic }) => topic.join(' ')) };
}

const at = (seconds: number) => new Date(Date.UTC(2026, 2, 14, 8) + seconds * 1000).toISOString();

function read(header: string, count: number, line: (row: number) => string, options: ImportOptions = {}, name = 'export.csv') {
  const path = join(folder, name);
  writeFileSync(path, `${[header, ...Array.from({ length: count }, (_, row) => line(row))].join('\n')}\n`);
  return inspect(path, options);
}

/** Twelve rows from 70 to 81 with the code `good`. `odd` replaces the value and the code of some rows. */
function marked(header: string, good: string, odd: Readonly<Record<number, string>>, options: ImportOptions = {}) {
  return read(`time,${header}`, 12, (row) => `${at(60 * row)},${odd[row] ?? `${70 + row},${good}`}`, options);
}

test.each([
  ['late-decimal-comma.csv.gz', ['0..3.625'], []],
  ['status-braces.csv', ['18..19.5 -2'], []],
  ['is-reliable.json', ['60..61.1 -1'], []],
  ['staggered-series.json', ['180..181.1', '6..7.1'], ['split metric.instance']],
  ['turbines-some-repeated-rows.csv', ['4..5.1', '400..411', '9..10.1', '900..911'], []],
  ['cold-room-excursion.csv', ['3.5..11'], []],
  ['moulding-part-quality.csv', ['230..262', '31..32.5', '900..915'], ['quality-code Bad good']],
  ['pump-on-off.csv', ['0..1465', '0..1', '2..3.5'], []],
  ['position-error.csv', ['90..127.5', '0..2', '20..21.5'], []],
  ['sample-number.csv', ['1..4', '998.5..1013.5', '20.5..23.5'], []],
  ['path-beside-name.csv', ['68..68.5', '7500..7500.5'], ['date-order 14/03/26 08:00:00 day-first year-first']],
])('%s keeps its readings', async (name, ranges, asked) => {
  const reading = await inspect(join(import.meta.dirname, 'guesses', name));
  expect(reading).toMatchObject({ ranges, asked });
  expect(reading.series.filter(({ kind }) => kind !== 'number')).toEqual([]);
});

describe('a mark', () => {
  test.each([
    ['Quality', 'Good', 'Stale'],
    ['Quality', 'Good', 'Bad_NotConnected'],
    ['Quality', '192', '24'],
    ['qc', '3', '0'],
    ['Quality', '201', '-1073741056'],
    ['Quality', '192', '-2147483136'],
    ['StatusCode', '1152', '2156658688'],
    ['StatusCode', '0x002F0500', '0x40900000'],
  ])('with a known code makes a gap beside a plausible value: %s (%s, %s)', async (name, good, bad) => {
    expect(await marked(`Value,${name}`, good, { 5: `75,${bad}` })).toMatchObject({ asked: [], columns: [{}, { missing: 1 }, {}] });
  });

  test.each(['Bad', 'fault', 'NOK', 'Error', 'Bad part', 'Bad - porosity', 'Timeout', 'xyz', '7'])(
    '%s keeps a plausible value, and is a question',
    async (code) => {
      const reading = await marked('Value,Quality', 'Good', { 5: `262,${code}` });
      expect([reading.ranges[0], ...reading.asked]).toEqual(['70..262', `quality-code ${code} good`]);
      expect((await marked('Value,Quality', 'Good', { 5: `262,${code}` }, reading.questions[0]?.answers[0])).ranges[0]).toBe('70..81 -1');
    },
  );

  test.each(['Out of range', 'High Alarm', 'HH', 'too low', 'Warning', 'Idle'])('%s is data, and leaves the guard on', async (word) => {
    expect(await marked('Temp (°C),Temp Status', 'OK', { 2: '0,Fault', 5: `95,${word}` })).toMatchObject({
      ranges: ['70..95 -1'],
      asked: [],
    });
  });

  test('drops only placeholder values, such as 0 and -9999, until the owner says what the code means', async () => {
    const odd = { 2: '0,Bad', 3: '-9999,Bad', 5: '95,Bad' };
    const { ranges, asked, questions } = await marked('Value,Quality', 'Good', odd);
    expect([...ranges, ...asked]).toEqual(['70..95 -2', 'quality-code Bad placeholders']);
    const answered = [];
    for (const answer of questions[0]?.answers ?? []) answered.push((await marked('Value,Quality', 'Good', odd, answer)).columns[1]?.min);
    expect(answered).toEqual(['70', '0', '0', '70']);
  });

  test.each(['Zu kalt', 'Fail'])('%s keeps the 0 of an excursion', async (code) => {
    const odd = { 4: `30,${code}`, 5: `0,${code}`, 6: `12,${code}` };
    expect(await marked('Temp (°C),Temp Status', 'OK', odd)).toMatchObject({ ranges: ['0..81'], asked: [`quality-code ${code} good`] });
  });

  test("keeps a freezer's reading of 0 °C that has an unknown quality code", async () => {
    const { ranges } = await read('time,Temp (°C),Temp Status', 12, (row) => `${at(row)},${row === 5 ? '0,Defrost' : `-18.${row},OK`}`);
    expect(ranges).toEqual(['-18.9..0']);
  });

  test('that reports a fault for a whole row turns the implausible zeros of that row into gaps', async () => {
    const line = (row: number) => `${at(row)},${row === 5 ? '0,0,0,Fault' : `2${row % 3},101${row % 3},${row},Running`}`;
    expect(await read('time,temp,pressure,speed,Status', 12, line)).toMatchObject({
      ranges: ['20..22 -1', '1010..1012 -1', '0..11'],
      asked: [],
    });
  });

  test('keeps a zero if good rows have zeros too, for each tag alone', async () => {
    const line = (row: number) => `${at(row >> 1)},${row % 2 ? 'flow' : 'temp'},${row < 2 ? '0,Bad' : `${row % 2 ? row - 3 : 70},Good`}`;
    expect(await read('time,tag,value,quality', 12, line)).toMatchObject({
      ranges: ['70..70 -1', '0..8'],
      asked: ['quality-code Bad placeholders'],
    });
  });

  test.each([
    ['Temp (°C),trusted', 'true', 'false', '70..81 -1', ['quality-code false placeholders']],
    ['Temp (°C),Temp Status', 'Online', 'Offline', '70..81 -1', []],
    ['Temp (°C),Temp Status', 'OK', 'défaut', '70..81 -1', ['quality-code défaut placeholders']],
    ['Value,trusted', 'true', 'false', '0..81', ['quality-code false good']],
    ['Value,mode', 'running', 'stopped', '0..81', []],
    ['Speed (rpm),enabled', 'true', 'false', '0..81', []],
    ['Speed (rpm),Speed Status', '1', '0', '0..81', []],
  ])('is found by its zeros under %s (%s, %s)', async (header, usual, rare, range, asked) => {
    const reading = await marked(header, usual, { 5: `0,${rare}` });
    expect([reading.ranges[0], ...reading.asked]).toEqual([range, ...asked]);
    for (const { answers } of reading.questions)
      expect(await marked(header, usual, { 5: `0,${rare}` }, answers[0])).toMatchObject({ ranges: ['70..81 -1'], asked: [] });
  });
});

describe('a choice from the first rows', () => {
  const late = (early: string, later: string) => (row: number) => `${at(row)};${row < 1200 ? early : later}`;

  test.each([
    ['0', '3,25', ['0..3.25'], []],
    ['0', '1.234,5', ['0..1234.5'], []],
    ['1,125', '2,5', ['1.125..2.5'], []],
    ['2.5;0', '2.5;3,25', ['2.5..2.5', '0..3.25'], []],
    ['2.5;0', '2.5;3,125', ['2.5..2.5', '0..3125'], ['decimal-mark 3,125']],
    ['120', '3,125', ['3.125..120'], ['decimal-mark 3,125']],
    ['2.5;120', '2.5;3,125', ['2.5..2.5', '120..3125'], ['decimal-mark 3,125']],
    ['987.5', '1,234', ['987.5..1234'], []],
  ])('about the decimal mark holds for %s and a later %s', async (early, later, ranges, asked) => {
    expect(await read(early.includes(';') ? 'time;a;b' : 'time;a', 1300, late(early, later))).toMatchObject({ ranges, asked });
  });

  test("about a column's type still allows numbers with a unit in later rows", async () => {
    expect((await read('time;a', 1300, late('I/O Timeout', '21.5 °C'))).ranges).toEqual(['21.5..21.5 -1200']);
  });

  test('about the value columns still includes a column whose values begin later', async () => {
    const line = (row: number) => `${at(row >> 1)},m${row % 2},5,${row < 1200 ? '' : 7}`;
    expect((await read('time,machine,Messwert (bar),power', 1300, line, { split: ['machine'] })).series).toHaveLength(4);
  });

  test('about the order of day and month raises a question if later rows contradict it', async () => {
    const line = (row: number) => `${row < 1200 ? '13/03' : '03/14'}/2026 ${at(row).slice(11, 19)},1`;
    const inOneOrder = { clock: 'as-written' } as const;
    expect((await read('time,a', 1300, line)).asked).toEqual(['changing-order']);
    expect((await read('time,a', 1300, line, inOneOrder)).asked).toEqual(['date-order 03/14/2026 08:20:00 day-first month-first']);
    expect((await read('time,a', 1300, line, { ...inOneOrder, dateOrder: 'day-first' })).asked).toEqual([]);
  });

  test('about the order of day and month raises a question if the file contradicts the preset', async () => {
    const { asked } = await read('time,a', 14, (row) => `03/${row + 1}/2026 08:00,1`, { dateOrder: 'day-first' });
    expect(asked).toEqual(['date-order 03/13/2026 08:00 day-first month-first']);
  });
});

test('a date such as 14.08.21 is not also read as a time of day', async () => {
  const { time, asked } = await read('Date,Time,a', 4, (row) => `14.08.21,11:0${row}:00 late,1`);
  expect([time?.first, ...asked]).toEqual(['2021-08-14T00:00:00Z', 'no-time Time']);
});

describe('series with their own levels', () => {
  const level = (machine: number, row: number) => (machine === 0 ? 180 : -20) + (row % 3) / 2;
  const both = ['180..181', '-20..-19'];

  test.each([
    ['job', 'oven', 'freezer'],
    ['Objekt', 'Ofen', 'Kühlung'],
    ['state', 'TX', 'AK'],
    ['x', '17', '42'],
  ])('are asked about under %s, with staggered times', async (name, ...labels) => {
    const line = (row: number) => `${at(30 * row + (row % 2) * 7)},${level(row % 2, row)},${labels[row % 2]}`;
    expect(await read(`time,temp,${name}`, 24, line)).toMatchObject({ ranges: both, asked: [`split ${name}`] });
  });

  test('are found at different paces, and with coarse times', async () => {
    const paced = (row: number) => `${at(row)},${row % 10 ? 'oven' : 'freezer'},${level(row % 10 ? 0 : 1, row)}`;
    expect((await read('time,what,temp', 100, paced)).ranges.toSorted()).toEqual(both.toSorted());
    const coarse = (row: number) => `${at(60 * Math.floor(row / 12))},${row % 2 ? 'freezer' : 'oven'},${level(row % 2, row) + row / 1e3}`;
    expect((await read('time,what,temp', 120, coarse)).series).toHaveLength(2);
  });

  test('are found if two columns together identify them, or if their rows come in blocks under a device name', async () => {
    const paired = (row: number) =>
      `${at(row)},${row % 4 < 2 ? 'north' : 'south'},${row % 2 ? 'a' : 'b'},${[1, 200, 210, 9][row % 4]}.${row % 3}`;
    expect(await read('time,where,what,x', 48, paired)).toMatchObject({ series: { length: 4 }, asked: ['split where what'] });
    const blocks = (row: number) => `${at(row)},n${Math.floor(row / 5) % 2},${level(Math.floor(row / 5) % 2, row)}`;
    expect(await read('time,node,temp', 60, blocks)).toMatchObject({ ranges: both, asked: ['split node'] });
  });

  test('are found if one joins after the first rows', async () => {
    const line = (row: number) => `${at(row)},${row > 3000 && row % 2 ? 'freezer' : 'oven'},${level(row > 3000 ? row % 2 : 0, row)}`;
    expect(await read('time,what,temp', 3400, line)).toMatchObject({ ranges: both, asked: ['split what'] });
  });

  test.each(['ProbeNr', 'phase_id', 'Messpunkt', 'step', 'what'])('are not the phases that follow each other under %s', async (name) => {
    const line = (row: number) => `${at(row)},${1 + (Math.floor(row / 5) % 3)},${100 * (Math.floor(row / 5) % 3) + row / 100}`;
    expect(await read(`time,${name},temp`, 60, line)).toMatchObject({ series: [], asked: [] });
  });

  test('are not the rows of an irregular event', async () => {
    const isJam = (row: number) => [3, 11, 14, 40, 47].includes(row);
    const line = (row: number) => `${at(row)},${isJam(row) ? 'jam' : 'fine'},${level(Number(isJam(row)), row)}`;
    expect(await read('time,what,temp', 60, line)).toMatchObject({ series: [], asked: [] });
  });
});
