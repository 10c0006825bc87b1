/** A preset reads later files by the decisions about its first file, and stops a file that does not fit them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { readingKey } from '../../../../../../core/dataset/import/beyond-table.ts';
import { openDoubts } from '../../../../../../core/dataset/import/doubts.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { optionsOfPreset } from '../../../../../../core/dataset/import/preset.ts';
import { optionsForPreset } from '../../../../../../core/dataset/import/preset-options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'presets-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Buffer, options: ImportOptions = {}) {
  const path = join(folder, 'plant.csv');
  writeFileSync(path, content);
  return inspectTable(path, {}, options);
}

async function readAfter(first: string | Buffer, second: string | Buffer, flags: ImportOptions = {}) {
  const reading = await read(second, { ...optionsForPreset(await read(first), {}), ...flags });
  const columns = reading.series.length > 0 ? reading.series : reading.columns.filter(({ kind }) => kind !== 'time');
  return {
    shown: [reading.time?.first, ...columns.map(({ name, max }) => `${name} ${max ?? 'text'}`)].join(', '),
    doubts: openDoubts(reading, {}).map(({ about }) => english(about)),
  };
}

const table = (header: string, date: string, ...rows: string[]) =>
  `${header}\n${rows.map((row, index) => `${date} 08:${10 + index};${row}\n`).join('')}`;
const iso = (header: string, ...rows: string[]) => table(`time;${header}`, '2026-03-04', ...rows);
const first = table('time;flow [l/min]', '27/02/2026', '1,5', '2,5');
const long = (...sensors: string[]) =>
  `time;sensor;value\n${[10, 11, 12].flatMap((minute) => sensors.map((sensor) => `2026-03-04 08:${minute};${sensor};${minute}\n`)).join('')}`;
const heat = iso('Kühlwasser [°C]', '1', '2');

test.each([
  ['an ambiguous date and number', first, table('time;flow [l/min]', '04/03/2026', '1,125', '2,125'), 'flow [l/min] 2.125'],
  ['title lines', first, `Plant 4\nExport\n\n${iso('flow [l/min]', '1', '2')}`, 'flow [l/min] 2'],
  ['a further column', first, iso('heat;flow [l/min]', '7;1', '8;2'), 'heat 8, flow [l/min] 2'],
  ['another delimiter and a clear decimal point', first, iso('flow [l/min]', '1.5', '2.5').replaceAll(';', ','), 'flow [l/min] 2.5'],
  ['other sensors', long('a', 'b'), long('c'), 'c 12'],
  ['UTF-8', Buffer.from(heat, 'latin1'), heat, 'Kühlwasser [°C] 2'],
  ['digits in a column of texts', iso('lot;n', 'A1;1', 'B2;2'), iso('lot;n', '11;1', '12;2'), 'lot text, n 2'],
  ['numbers in a column that was empty', iso('a;b', '1;', '2;'), iso('a;b', '1;3', '2;4'), 'a 2, b 4'],
  ['only thousands', iso('kWh', '1.100,5', '1.200,5'), iso('kWh', '1.300', '1.400'), 'kWh 1400'],
  ['an earlier mark among the readings', iso('n', '1', '2', '999', '3', '2'), iso('n', '998', '999', '1000'), 'n 1000'],
])('reads a later file with %s, and asks nothing', async (_, earlier, later, columns) => {
  expect(await readAfter(earlier, later)).toEqual({ shown: `2026-03-04T08:10:00, ${columns}`, doubts: [] });
});

test.each([
  ['another heading', iso('heat', '1', '2'), /had "flow \[l\/min\]", but this file has the columns "time", "heat"/],
  ['no times', 'flow [l/min]\n1\n2\n', /had "time"/],
  ['the month first', table('time;flow [l/min]', '02/28/2026', '1', '2'), /"02\/28\/2026 08:10", day and month/],
  ['steps that show the month first', 'time;flow [l/min]\n03/01/2026;1\n03/02/2026;2\n03/03/2026;3\n', /"03\/01\/2026"/],
  ['an ambiguous decimal point', iso('flow [l/min]', '1.5', '2.125'), /"2.125" would be read with another decimal mark/],
  ['texts', iso('flow [l/min]', 'open', 'shut'), /holds texts, but it held numbers/],
])('stops a later file with %s', async (_, later, doubt) => {
  expect((await readAfter(first, later)).doubts.join()).toMatch(doubt);
});

test('stops at another unit, unless the owner chooses one', async () => {
  const [bar, psi] = [iso('p', '1 bar', '2 bar'), iso('p', '1 psi', '2 psi')];
  expect((await readAfter(bar, psi)).doubts).toEqual([expect.stringContaining('has psi, but it had bar')]);
  expect((await readAfter(bar, psi, { units: { p: { unit: 'psi' } } })).doubts).toEqual([]);
});

test('an option overrides a decision', async () => {
  const { shown, doubts } = await readAfter(first, table('time;flow [l/min]', '03/04/2026', '1', '2'), { dateOrder: 'month-first' });
  expect([shown, doubts]).toEqual(['2026-03-04T08:10:00, flow [l/min] 2', []]);
});

test('whole numbers, and dates that are equal in both orders, decide nothing', async () => {
  const { decided } = optionsForPreset(await read(table('time;n', '04/04/2026', '1', '2')), {});
  expect(decided).toEqual({ delimiter: ';', time: ['time'], columns: [{ title: 'n', unit: '', kind: 'number' }] });
});

test('two imports of a file have the same key only if they read its times in the same way', async () => {
  const text = table('time;n', '04/03/2026', '1', '2');
  const keyOf = async (options: ImportOptions) => readingKey(optionsForPreset(await read(text, options), options));
  expect(await keyOf({ decided: { dateOrder: 'day-first' } })).toBe(await keyOf({ dateOrder: 'day-first' }));
  expect(await keyOf({ decided: { dateOrder: 'day-first' } })).not.toBe(await keyOf({ decided: { dateOrder: 'month-first' } }));
});

test("stops at a zone in the titles that differs from the preset's, unless the owner has overruled that zone", async () => {
  const berlin = { zone: 'Europe/Berlin' };
  const titled = `Time zone: America/New_York\n${iso('flow [l/min]', '1', '2')}`;
  expect(await readAfter(first, titled, berlin)).toEqual({
    shown: '2026-03-04T08:10:00-05:00, flow [l/min] 2',
    doubts: ['The file gives the time zone America/New_York, but the earlier files had another one.'],
  });
  const overruled = await read(titled, optionsForPreset(await read(titled, berlin), berlin));
  expect([overruled.recipe.zone, openDoubts(overruled, {})]).toEqual(['Europe/Berlin', []]);
});

test('says so if the chosen order of day and month cannot read the times', async () => {
  const { doubts } = await readAfter(first, table('time;flow [l/min]', '13/03/2026', '1', '2'), { dateOrder: 'month-first' });
  expect(doubts).toContain('The times in "time" are not written as in the earlier files. Check the order of day and month.');
});

test('a renamed column of dates still lacks its zone', async () => {
  const { recipe } = await read(iso('due;n', '2026-05-01 10:00;1', '2026-05-02 10:00;2'), { names: { due: 'deadline' } });
  expect(recipe.bareDates).toEqual(['deadline']);
});

test.each([
  ['oil\n1\n2\n', { interval: '1s' }],
  ['Time [s],oil\n0,1\n1,2\n2,4\n', {}],
  ['Time [s],oil\n0,1\n1,2\n2,4\n', { time: ['Time [s]'] }],
])('a later file like %j needs its own start time (%j)', async (text, more) => {
  const given = { start: '2026-01-30T08:00:00Z', ...more };
  const options = optionsOfPreset({ answers: optionsForPreset(await read(text, given), given) });
  await expect(read(text, options)).rejects.toThrow('start time');
  expect((await read(text, { ...options, start: '2026-02-01T08:00:00Z' })).time?.first).toContain('2026-02-01');
});
