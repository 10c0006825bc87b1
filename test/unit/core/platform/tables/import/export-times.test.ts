/** Reads exports whose times are easy to misread, and checks that no import option is ignored. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { readingLines } from '../../../../../../core/cli/datasets/import-flags.ts';
import { type ImportOptions, withExplicit } from '../../../../../../core/dataset/import/options.ts';
import { optionsForPreset } from '../../../../../../core/dataset/import/preset-options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'export-times-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function inspect(path: string, options: ImportOptions = {}) {
  const reading = await inspectTable(path, {}, { defaultsToUtc: true, ...options });
  expect(reading.questions.filter(({ choices }) => choices.length < 2)).toEqual([]);
  return { reading, found: { ...reading.time, asked: reading.questions.map(({ topic }) => topic[0]) } };
}

/** Writes a table with a further column of readings. */
function write(header: string, rows: readonly string[], name = 'export.csv'): string {
  const path = join(folder, name);
  writeFileSync(path, [`${header};Power`, ...rows.map((row, index) => `${row};${40 + (index % 7)}`), ''].join('\n'));
  return path;
}

async function read(header: string, rows: readonly string[], options: ImportOptions = {}) {
  return (await inspect(write(header, rows), options)).found;
}

/** Returns a local time, in hours since 14 April 2026. */
const at = (hours: number) => new Date(Date.UTC(2026, 3, 14) + hours * 3_600_000).toISOString().slice(0, 19);
const range = (first: number, last: number, step = 1) =>
  Array.from({ length: (last - first) / step + 1 }, (_, index) => first + index * step);
const morning = range(8, 11).map(at);

test.each([
  ['offset-with-h.csv', `${at(8)}+07:00`, `${at(8.25)}+07:00`, []],
  ['offset-column.csv', `${at(8)}+02:00`, `${at(11.75)}+02:00`, ['offset-column']],
  ['midnight-ends-day.csv', `${at(1)}Z`, `${at(48)}Z`, ['backward-steps']],
  ['bath-2026-04-14.csv', `${at(11)}Z`, `${at(13.5)}Z`, []],
])('%s gets its times', async (name, first, last, asked) => {
  const { found } = await inspect(join(import.meta.dirname, 'exports', name));
  expect(found).toMatchObject({ first, last, asked, order: 'ascending' });
});

describe('a zone', () => {
  test.each([
    ['Time (UTC + 7)', '+07:00'],
    ['Time [GMT−5 hrs]', '-05:00'],
    ['Zeit (UTC+5,5 Std.)', '+05:30'],
    ['Time UTC+5.75', '+05:45'],
    ['Heure (GMT+5h30)', '+05:30'],
    ['Time (UTC+120min)', '+02:00'],
    ['time_utc_plus_8', '+08:00'],
    ['时间（UTC＋8）', '+08:00'],
    ['Time (+2 GMT)', '+02:00'],
    ['Time (+07:00)', '+07:00'],
    ['Time (CET, UTC+1, no DST)', '+01:00'],
    ['Time zone: GMT+7h\nTime', '+07:00'],
    ['All times are in GMT+7h\nTime', '+07:00'],
    ['All times are in UTC + 5.5\nTime', '+05:30'],
    ['UTC-Time', 'Z'],
    ['Time UTC 15 min', 'Z'],
    ['Time (UTC 24h)', 'Z'],
    ['Time (UTC, ISO 8601)', 'Z'],
  ])('is understood in %j', async (header, offset) => {
    expect(await read(header, morning)).toMatchObject({ first: at(8) + offset, asked: [] });
  });

  test.each([
    'Time (GMT 7)',
    'Time (UTC+1/+2)',
    'Time (UTC+1 with DST)',
    'Time (GMT/BST)',
    'Time (UTC+25)',
    'Time (UTC+x)',
    'Time (UTC-x)',
    'Time (GMT+7x)',
    'Time (Etc/GMT+7)',
    'Time (UTC+01:00) Berlin',
    'Time (not UTC)',
    'Time (CET+1)',
    'Time (MEZ ohne Sommerzeit)',
    'Time (JST-1h)',
  ])('is a question in "%s", whose answer applies', async (header) => {
    expect((await read(header, morning)).asked).toEqual(['stated-zone']);
    expect(await read(header, morning, { zone: '+03:00' })).toMatchObject({ first: `${at(8)}+03:00`, asked: [] });
  });

  test.each([
    ['utc_offset', '-5', '-05:00'],
    ['gmtoffset', '19800', '+05:30'],
    ['TimeZoneOffset', '-300', '-05:00'],
    ['Zeitzone', '+0200', '+02:00'],
    ['Offset', '+02:00', '+02:00'],
    ['Abweichung von UTC (h)', '9,5', '+09:30'],
  ])('is suggested by a column "%s" with %s', async (name, cell, offset) => {
    const rows = morning.map((time) => `${cell};${time}`);
    expect(await read(`${name};Time`, rows)).toMatchObject({ first: at(8) + offset, asked: ['offset-column'] });
    expect(await read(`${name};Time`, rows, { zone: 'UTC' })).toMatchObject({ first: `${at(8)}Z`, asked: [] });
  });

  test('follows a column of offsets through the end of summer time', async () => {
    const rows = ['02:00;120', '02:30;', '02:00;60', '02:30;60'].map((row) => `2026-10-25 ${row}`);
    expect(await read('Time;UTC offset', rows)).toMatchObject({
      first: '2026-10-25T00:00:00Z',
      last: '2026-10-25T01:30:00Z',
      order: 'ascending',
    });
  });

  test.each(['Time;Offset', 'Time;Zone', 'Time;Tz (Nm)', 'Time (UTC);UTC offset'])(
    'does not come from the numbers in "%s"',
    async (header) => {
      expect(
        await read(
          header,
          morning.map((time) => `${time};2`),
        ),
      ).toMatchObject({ first: `${at(8)}Z`, asked: [] });
    },
  );
});

describe('times that step backwards', () => {
  const datedAt = (shift: number) => (hours: number) => `${at(hours + shift).slice(0, 10)} ${at(hours).slice(11)}`;
  const endOfDay = datedAt(-0.01);
  const twelve = (hours: number) => at(hours).replace(/T(\d\d)/, (_, hour) => ` ${hour % 12 || 12}`);
  const swapped = (hours: number) => at(hours).replace(/-(\d\d)-(0\d|1[0-2])T/, '-$2-$1T');

  test.each([
    ['midnight-ends-day', range(0.25, 24, 0.25), endOfDay],
    ['midnight-ends-day', range(72, 1, -1), endOfDay],
    ['midnight-ends-day', range(8, 96, 8), endOfDay],
    ['midnight-ends-day', range(4, 480, 4), endOfDay],
    ['late-date', range(6, 77), datedAt(-6)],
    ['early-date', range(8, 80), datedAt(2)],
    ['twelve-hour', range(8, 17, 0.5), twelve],
    ['twelve-hour', range(0, 71), twelve],
    ['twelve-hour', range(15, 40), twelve],
    ['swapped-date', range(-240, 240, 24), swapped],
  ] as const)('are corrected as %s, with a question (%#)', async (clock, hours, format) => {
    const path = write('Time', hours.map(format));
    const span = { first: `${at(Math.min(...hours))}+02:00`, last: `${at(Math.max(...hours))}+02:00`, duplicates: 0 };
    const { reading, found } = await inspect(path, { zone: 'Europe/Berlin' });
    expect(found).toMatchObject({ ...span, asked: ['backward-steps'] });
    expect(optionsForPreset(reading, {}).decided?.clock).toBe(clock);
    expect((await inspect(path, { zone: 'Europe/Berlin', clock })).found).toMatchObject({ ...span, asked: [] });
    expect((await inspect(path, { clock: 'as-written' })).found).toMatchObject({ order: 'unsorted', asked: [] });
  });

  test('are corrected for each machine', async () => {
    const rows = ['press', 'oven'].flatMap((machine) => range(1, 24).map((hours) => `${endOfDay(hours).replace(' ', ';')};${machine}`));
    expect(await read('Date;Time;Machine', rows)).toMatchObject({ first: `${at(1)}Z`, last: `${at(24)}Z`, asked: ['backward-steps'] });
  });

  test('are a question if they are regular and no correction fits', async () => {
    const rows = range(0.25, 8, 0.25).map((hours) => at(Number.isInteger(hours) ? hours - 1 : hours));
    expect(await read('Time', rows)).toMatchObject({ order: 'unsorted', asked: ['backward-steps'] });
  });

  test.each([
    ['a day', range(0, 23)],
    ['a shift', range(6, 16)],
  ])('are not corrected for %s that is listed twice', async (_, hours) => {
    expect((await read('Time', [...hours, ...hours].map(at))).asked).toEqual([]);
  });

  test.each([
    ['the end of summer time', [...range(0, 2.75, 0.25), ...range(2, 6, 0.25)]],
    ['a row that arrived late', [...range(12, 30), 9]],
    ['days with the newest first', [4, 3, 2, 1, 0].flatMap((day) => range(24 * day, 24 * day + 23))],
    ['months in another order', [...range(720, 760), ...range(0, 40)]],
  ])('are no question for %s', async (_, hours) => {
    expect((await read('Time', hours.map(at))).asked).toEqual([]);
  });
});

test.each([
  ['上午11:00:00', '下午1:30:00'],
  ['午前11時00分', '午後1時30分'],
  ['11:00 오전', '1:30 오후'],
  ['AM 11:00', 'PM 01:30'],
  ['a. m. 11:00', 'p. m. 1:30'],
  ['11:00:00 SA', '1:30:00 CH'],
  ['11:00 π.μ.', '1:30 μ.μ.'],
  ['ÖÖ 11:00', 'ÖS 1:30'],
  ['11:00 ص', '1:30 م'],
  ['11:00 vorm.', '1:30 nachm.'],
])('reads "%s" and "%s" wherever the date stands', async (...clocks) => {
  const expected = { first: `${at(11)}Z`, last: `${at(13.5)}Z`, asked: [] };
  expect(
    await read(
      'Time',
      clocks.map((clock) => `2026-04-14 ${clock}`),
    ),
  ).toMatchObject(expected);
  expect(
    await read(
      'Date;Time',
      clocks.map((clock) => `2026-04-14;${clock}`),
    ),
  ).toMatchObject(expected);
  expect((await inspect(write('Time', clocks, 'bath-2026-04-14.csv'))).found).toMatchObject(expected);
});

test('reads a.m. and p.m. from a column before the time', async () => {
  expect(await read('Date;Half;Time', ['2026-04-14;오전;11:00', '2026-04-14;오후;1:30'])).toMatchObject({ last: `${at(13.5)}Z` });
});

describe('large numbers', () => {
  const start = Date.parse(`${at(8)}Z`) / 1000;
  const minutes = range(start, start + 600, 60);

  test.each([
    ['clock', 1],
    ['Aika', 1000],
    ['x', 1e6],
  ])('under "%s" are Unix times, with a question', async (name, factor) => {
    const rows = minutes.map((seconds) => String(seconds * factor));
    expect(await read(name, rows)).toMatchObject({ first: `${at(8)}Z`, asked: ['unix-time'] });
    expect(await read(name, rows, { time: [name] })).toMatchObject({ first: `${at(8)}Z`, asked: [] });
  });

  test.each(['Serial', 'partId', 'Zählerstand', 'Import (Wh)'])('under "%s" are data', async (name) => {
    expect(await read(name, minutes.map(String))).toEqual({ asked: [] });
  });

  test('stay data until the answer if they rise unevenly', async () => {
    expect(
      await read(
        'x',
        range(1, 9).map((row) => String(start + row ** 3)),
      ),
    ).toEqual({ asked: ['no-time'] });
  });
});

test.each<[ImportOptions, string?]>([
  [{ zone: '+02:00' }],
  [{ sideBySide: 2 }],
  [{ cellValues: 'stored' }],
  [{ codes: { E: 'bad' } }],
  [{ kinds: { 1: 'text' } }],
  [{ outliers: { Powr: 'missing' } }],
  [{ time: [], start: '2026-04-14' }],
  [{ time: [], clock: 'late-date' }],
  [{ encoding: 'big5' }, 'cr.xlsx'],
  [{ delimiter: ';' }, 'arrow-types.parquet'],
  [{ dataLine: 2 }, 'arrow-types.parquet'],
])('%j is refused if it cannot apply, and only noted if a preset has it', async (options, name) => {
  const path = name === undefined ? write('Time (GMT+7)', morning) : join(import.meta.dirname, 'files', name);
  const explicit = withExplicit(options, options);
  await expect(inspect(path, explicit)).rejects.toMatchObject({ code: 'DATASET_ANSWER_UNFIT' });
  const { reading } = await inspect(path, options);
  expect(reading.decisions.map(english).at(-1)).toContain('This choice does not change how the file is read.');
  expect(optionsForPreset(reading, explicit)).toEqual({ ...options, decided: expect.anything() });
});

test.each<[ImportOptions, string]>([
  [{ sheet: 'Data' }, '--sheet Data'],
  [{ dateOrder: 'day-first' }, '--dates day-first'],
  [{ decimalMark: '.' }, '--decimal-mark .'],
  [{ headerLine: 0 }, '--header-line none'],
  [{ readings: ['-999'] }, '--reading=-999'],
  [{ clock: 'late-date' }, '--clock late-date'],
])('the command line prints the answer %j as %s', (answer, flag) => {
  const question = { about: 'Which?', needsAnswer: true, choices: ['this'], suggested: 'this', answers: [answer] };
  expect(readingLines({ decisions: [], losses: [], questions: [question] }).at(-1)).toBe(`    this: ${flag}`);
});
