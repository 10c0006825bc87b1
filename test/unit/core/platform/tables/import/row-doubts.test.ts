/** A doubt about rows, the header or times stops an import exactly if the suggestion could store a wrong number or time, or lose readings. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { openDoubts } from '../../../../../../core/dataset/import/doubts.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'row-doubts-'));
afterAll(() => rmSync(folder, { recursive: true }));

const range = (count: number, line: (row: number) => string) => Array.from({ length: count }, (_, row) => line(row));
const at = (row: number, start = '2026-02-16T06:00') => new Date(Date.parse(`${start}Z`) + row * 600_000).toISOString().slice(0, 19);

function write(lines: readonly string[]): string {
  const path = join(mkdtempSync(join(folder, 'file-')), 'log.csv');
  writeFileSync(path, `${lines.join('\n')}\n`);
  return path;
}

async function read(lines: readonly string[], options: ImportOptions = {}, ...more: (readonly string[])[]) {
  const reading = await inspectTable([lines, ...more].map(write), {}, options);
  const open = openDoubts(reading, {});
  const columns = reading.series.length > 0 ? reading.series : reading.columns;
  return {
    ...reading,
    open,
    stops: open.map(({ topic }) => topic[0]),
    notes: reading.decisions.map(english).join(' '),
    ranges: columns.flatMap(({ name, min, max }) => (min === null ? [] : `${name} ${min}..${max}`)).join(', '),
  };
}

describe('rows with too few cells', () => {
  const header = 'time,temp,pressure,flow';
  const full = (count: number) => range(count, (row) => `${at(row)},60,4,300`);
  const short = (from: number, count = 3) => range(count, (row) => `${at(from + row)},61,301`);

  test.each([
    ['in the middle', [header, ...full(5), ...short(5), `${at(8)},60,4,300`], []],
    ['at the end', [header, ...full(5), ...short(5)], []],
    ['that are the most', [header, ...full(2), ...short(2, 40)], []],
    ['after many blocks of full rows', [header, ...full(30_000), ...short(30_000)], []],
    ['in one of several files', [header, ...full(5), ...short(5)], [[`${header},level`, `${at(20)},60,4,300,`, `${at(21)},60,4,300,`]]],
    ['in one of several tables', [header, ...full(5), ...short(5), '', 'time,temp', `${at(20)},60`, `${at(21)},60`], []],
  ])('store no value %s until the owner says which cells they lack', async (_, lines, more) => {
    const unanswered = await read(lines, {}, ...more);
    expect([unanswered.stops, unanswered.ranges]).toEqual([['short-rows'], 'temp 60..60, pressure 4..4, flow 300..300']);
    expect(english(unanswered.open[0]?.about ?? '')).toContain('| 61 | 301');
    const answers = unanswered.open[0]?.answers ?? [];
    const results = await Promise.all(answers.map((answer) => read(lines, answer, ...more)));
    expect(results.flatMap(({ stops }) => stops)).toEqual([]);
    expect(results.map(({ ranges }) => ranges)).toEqual([
      'temp 60..60, pressure 4..4, flow 300..300',
      'temp 60..61, pressure 4..301, flow 300..300',
      'temp 60..60, pressure 4..61, flow 300..301',
      'temp 60..61, pressure 4..4, flow 300..301',
    ]);
  });

  test('are asked about in a file with a sampling interval', async () => {
    const found = await read(['a,b,c', '1,2,3', '1,3', '1,2,3', '1,2,3'], { start: '2026-02-16T06:00:00', interval: '1s' });
    expect([found.stops, found.ranges, found.rows]).toEqual([['short-rows'], 'a 1..1, b 2..2, c 3..3', 4]);
  });

  test.each([
    ['has only its time', [header, ...full(3), at(3), `${at(4)},60,4,300`], 5],
    ['is a cut-off last line', [header, ...full(4), `${at(4)},60,4`], 4],
    ['lacks only a remark', ['time,temp,flow,remark', `${at(0)},60,300,start`, ...short(1)], 4],
  ])('need no answer if a row %s', async (_, lines, rows) => {
    expect(await read(lines)).toMatchObject({ stops: [], rows, notes: expect.stringMatching(/Number of rows/) });
  });
});

describe('times without separators', () => {
  const written = (pattern: string, row: number) => {
    const [YYYY = '', MM, DD, HH, mm, ss] = at(row).split(/\D/);
    const fields: Record<string, string | undefined> = { YYYY, YY: YYYY.slice(2), MM, DD, HH, mm, ss };
    return pattern.replaceAll(/YYYY|\w\w/g, (field) => fields[field] ?? '');
  };
  const log = (pattern: string, rows: number) => ['time,temp', ...range(rows, (row) => `${written(pattern, row)},3.5`)];

  test.each(['YYMMDDHHmm', 'DDMMYYHHmm', 'MMDDYYHHmm', 'YYMMDDHHmmss', 'DDMMYYYYHHmm', 'YYYYMMDDHHmm', 'DDMMYYYYHHmmss'])(
    'are read as %s if the change of the day shows that',
    async (pattern) => {
      expect(await read(log(pattern, 200))).toMatchObject({ stops: [], time: { first: at(0), last: at(199) } });
    },
  );

  const days = (pattern: string) => range(30, (day) => `${written(pattern, 144 * day)},3.5`);

  test.each([
    ['date', days('YYMMDD'), [], '2026-02-16T00:00:00'],
    ['date,time', days('YYMMDD,HH:mm'), [], '2026-02-16T06:00:00'],
    ['time', days('YYYYMMDDHHmmss').map((row) => row.replace(',', '123,')), [], '2026-02-16T06:00:00.123000'],
    ['time', days('YYMMDD'), ['compact-time'], '2026-02-16T00:00:00'],
    ['x', days('YYYYMMDD'), ['compact-time'], '2026-02-16T00:00:00'],
    ['x', days('YYMMDD'), [], undefined],
    ['serial', days('YYYYMMDD'), [], undefined],
  ])('of 6, 8 or 17 digits count only with a second sign: case %# under "%s"', async (names, rows, stops, first) => {
    const reading = await read([`${names},temp`, ...rows]);
    expect([reading.stops, reading.time?.first]).toEqual([stops, first]);
  });

  test('need an answer if the year and the day could change places', async () => {
    const { open } = await read(log('YYMMDDHHmm', 30));
    expect(open.map(({ answers }) => answers)).toEqual([[{ timePattern: 'YYMMDDHHmm' }, { timePattern: 'DDMMYYHHmm' }]]);
  });

  test('stay Unix times if their steps or the owner say so', async () => {
    const unix = (rows: number) => ['time,temp', ...range(rows, (row) => `${1_602_260_600 + row * 10},3.5`)];
    const right = { stops: [], time: { first: '2020-10-09T16:23:20Z' } };
    expect(await read(unix(30))).toMatchObject(right);
    expect((await read(unix(5))).stops).toEqual(['compact-time']);
    expect(await read(unix(5), { timePattern: 'unix' })).toMatchObject(right);
  });
});

describe('a wrong clock', () => {
  const log = (...runs: [start: string, rows: number][]) => [
    'time,level',
    ...runs.flatMap(([start, rows]) => range(rows, (row) => `${at(row, start)},2.5`)),
  ];
  const [early, late] = ['2026-02-16T06:00', '2026-02-17T06:00'];

  test.each(['1900-01-01', '1970-01-01', '1980-01-06', '2000-01-01', '2001-01-01'])('that starts at %s gives no time', async (day) => {
    const reset = `${day}T00:00`;
    const right = { time: { first: at(0), last: at(19, late) } };
    expect(await read(log([reset, 3], [early, 20], [late, 20]))).toMatchObject({ ...right, stops: [], rows: 43 });
    const twice = await read(log([early, 20], [reset, 5], [late, 20], [reset, 6]));
    expect(twice).toMatchObject({ ...right, stops: [], notes: expect.stringContaining('(rows: 11)') });
    expect(await read(log([early, 20], [reset, 500], [late, 20]))).toMatchObject({ ...right, stops: ['clock-reset'] });
  });

  test.each([
    ['another new year', '2015-01-01T00:00', 9],
    ['a single step backwards', '2016-02-16T09:00', 1],
    ['the future', '2106-02-07T06:00', 9],
  ])('is known by %s', async (_, start, rows) => {
    expect((await read(log([early, 20], [start, rows], [late, 20]))).time).toMatchObject({ first: at(0), last: at(19, late) });
  });

  test.each([
    ['was never set', log(['1970-01-01T00:00', 20])],
    ['starts with the year 2000', log(['2000-01-01T00:00', 20])],
    ['is years ahead', log([`${new Date().getUTCFullYear() + 3}-05-04T08:00`, 20])],
    ['counts seconds from 2000', ['time,level', ...range(20, (row) => `${824_536_800 + 600 * row},2.5`)]],
  ])('that %s needs an answer', async (_, lines) => {
    expect(await read(lines)).toMatchObject({ stops: ['clock-reset'], time: null });
    expect(await read(lines, { outliers: { time: 'reading' } })).toMatchObject({ stops: [], time: { duplicates: 0 } });
  });

  test.each(['2026-01-01T00:00', '2025-11-03T14:22'])('that fills a hole with times from %s gives no time', async (start) => {
    const { time } = await read(log([early, 20], [start, 6], [at(26), 20]));
    expect(time).toMatchObject({ first: at(0), last: at(45) });
  });

  test.each([
    ['an earlier campaign', log(['2009-05-04T08:00', 1], [early, 40]), '2009-05-04T08:00:00'],
    [
      'hourly figures of the year 2000',
      ['time,level', ...range(40, (row) => `${at(6 * row, '2000-01-01T00:00')},2.5`)],
      '2000-01-01T00:00:00',
    ],
    ['days that are joined out of order', log([early, 144], ['2026-02-10T06:00', 144], ['2026-02-18T06:00', 144]), '2026-02-10T06:00:00'],
    ['yearly figures', ['date,level', '1970-01-01,1.5', ...range(20, (row) => `${1975 + row}-01-01,2.5`)], '1970-01-01T00:00:00'],
  ])('is not seen in %s', async (_, lines, first) => {
    expect(await read(lines)).toMatchObject({ stops: [], time: { first } });
  });
});

test.each([
  [['Variables,supply', 'Tags,raw', 'time,'], 'supply'],
  [['Variables,supply', 'Tags,raw'], 'supply'],
  [[',supply', ',mean', 'time,'], 'supply'],
  [['Site,Berlin', 'Variable,supply', 'Unit,bar', 'time,'], 'Berlin supply'],
])('a header of the levels %j names its column %s', async (header, name) => {
  expect((await read([...header, ...range(8, (row) => `${at(row)},2.5`)])).ranges).toBe(`${name} 2.5..2.5`);
});

test.each([
  ['the same in both orders', range(9, (row) => `04/04/2026 0${row}:00,1.5`), []],
  ['the same in both orders, with a short year', range(9, (row) => `4-4-26 0${row}:00,1.5`), []],
  ['the same in each month', range(9, (row) => `0${row + 1}/0${row + 1}/2026,1.5`), []],
  ['repeated as Excel dates', range(9, (row) => `03/04/2026 0${row}:00,46115.${row}`), []],
  ['ambiguous', range(9, (row) => `03/04/2026 0${row}:00,1.5`), ['date-order']],
  ['perhaps seconds of the day', range(9, (row) => `${28_800 + row},1.5`), ['unix-time']],
])('asks about dates that are %s only if the file does not settle them', async (_, rows, stops) => {
  expect((await read(['time,level', ...rows])).stops).toEqual(stops);
});

test('repeated times stop an import only if the column that tells the sensors apart is lost', async () => {
  const rows = (cells: string) => range(16, (row) => `${at(row >> 1)},${cells}${7 + 5 * (row % 2)},${500 + row}.5`);
  expect((await read(['time,Adr,value', ...rows('')], { sensor: [] })).stops).toEqual([]);
  expect((await read(['time,tag,Adr,value', ...rows('flow,')], { sensor: ['tag'], value: 'value' })).stops).toEqual(['repeated-times']);
});

test.each([
  ['is set back and stays there', (row: number) => at(row, row < 40 ? '2026-02-16T06:00' : '2006-07-03T06:00')],
  ['begins with the first minute of an earlier year', (row: number) => at(row, row < 15 ? '2016-01-01T00:00' : '2026-02-16T06:00')],
])('asks about a clock that %s', async (_, time) => {
  expect((await read(['time,temp', ...range(100, (row) => `${time(row)},60`)])).stops).toEqual(['clock-reset']);
});

test.each([
  [['01:30', '02:00', '02:30', '03:00'], ['skipped-hour']],
  [['01:00', '02:00', '03:00', '04:00'], ['skipped-hour']],
  [['04:00', '03:00', '02:00', '01:00'], ['skipped-hour']],
  [['01:30', '01:45', '02:00', '03:15'], []],
])('the times %j on the day that clocks skip an hour stop for %j', async (clocks, stops) => {
  const { open } = await read(['time,level', ...clocks.map((clock) => `2026-03-29 ${clock},2.5`)], { zone: 'Europe/Berlin' });
  expect(open).toMatchObject(stops.map((kind) => ({ topic: [kind, 'Europe/Berlin'], answers: [{ zone: '+01:00' }, {}] })));
});

test.each([
  ['Europe/Berlin', ['overruled-zone']],
  ['America/Toronto', []],
  ['-05:00', []],
])('the chosen zone %s under a title that names New York stops for %j', async (zone, stops) => {
  const lines = ['Time zone: America/New_York', 'time,level', ...range(9, (row) => `${at(row)},2.5`)];
  expect((await read(lines, { zone, explicit: ['zone'] })).stops).toEqual(stops);
});

test.each([
  ['time', ' '],
  ['time', '_'],
  ['date,time', ','],
])('asks for the pattern of six digits each under "%s", with "%s" between them', async (names, separator) => {
  const lines = [`${names},level`, ...range(9, (row) => `260216${separator}0${row}0000,2.5`)];
  const { stops, open } = await read(lines);
  expect(stops).toEqual(['compact-time']);
  expect(await read(lines, open[0]?.answers[0])).toMatchObject({ stops: [], time: { last: '2026-02-16T08:00:00' } });
});

test('names a single column by its tag, and not by the kind of its values', async () => {
  expect((await read(['tag,supply_temp', 'timestamp,avg', ...range(9, (row) => `${at(row)},60`)])).ranges).toBe('supply_temp 60..60');
});
