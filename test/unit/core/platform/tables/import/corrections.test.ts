/** The options with which an owner puts a misread file right: shifted names, a pattern for times, a sampling interval, damaged lines. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { type ImportOptions, importOptionsSchema } from '../../../../../../core/dataset/import/options.ts';
import { inspectTable, readHeader } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'corrections-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(lines: readonly string[], name = 'export.csv'): string {
  writeFileSync(join(folder, name), `${lines.join('\n')}\n`);
  return join(folder, name);
}

async function read(input: readonly string[] | { readonly files: readonly string[] }, options: ImportOptions) {
  const reading = await inspectTable('files' in input ? input.files : write(input), {}, { defaultsToUtc: true, ...options });
  const numbers = (reading.series.length > 0 ? reading.series : reading.columns).filter(({ kind }) => kind === 'number');
  return {
    rows: reading.rows,
    numbers: numbers.map(({ name, min, max, unit }) => `${name} ${min}..${max} ${unit ?? ''}`.trim()),
    times: [reading.time?.first, reading.time?.last],
    notes: reading.decisions.map(english).join('\n'),
    asked: reading.questions.map(({ topic }) => topic[0]),
  };
}

const rows = (count: number, line: (row: number) => string) => Array.from({ length: count }, (_, row) => line(row));
const at = (minute: number) => new Date(Date.UTC(2026, 3, 14, 8, minute)).toISOString();
const log = rows(10, (row) => `${at(row)},${row + 1},${row + 31}`);

describe('shifted names', () => {
  test.each([
    [-1, ['#Columns,Time,Pressure,Flow', '#Units,,bar,l/min']],
    [1, ['Pressure,Flow', 'bar,l/min']],
    [1, ['Pressure,Flow', ',bar,l/min']],
  ])('moves the names by %i, and the units of %j only if they stand below the names', async (shiftNames, header) => {
    const found = await read([...header, ...log], { shiftNames, headerLine: 1, unitsLine: 2 });
    expect(found).toMatchObject({ numbers: ['Pressure 1..10 bar', 'Flow 31..40 l/min'], asked: [] });
  });

  test('refuses a shift for a file without names', async () => {
    await expect(read(log, { shiftNames: 1, explicit: ['shiftNames'] })).rejects.toThrow('has no line of names');
  });
});

describe('a pattern for the time', () => {
  test.each([
    ['YYYY-MM-DD HH:mm:ss.SSS', '2026-04-03 08:00:0#.5', '2026-04-03T08:00:01.005000Z'],
    ['YYYY-MM-DD HH:mm:ss.fff', '2026-04-03 08:00:0#.5', '2026-04-03T08:00:01.500000Z'],
    ['MM/DD/YY hh:mm AM', '4/3/26 8:0# pm', '2026-04-03T20:01:00Z'],
    ['ddMMyyyy_HHmmss', '03042026_08000#', '2026-04-03T08:00:01Z'],
    ['YYMMDDHHmmss', '26040308000#', '2026-04-03T08:00:01Z'],
    ['[DD/MMM/YYYY:HH:mm:ss Z]', '[03/Apr/2026:08:00:0# +0200]', '2026-04-03T08:00:01+02:00'],
    ['DT(YYYY-MM-DD-HH:mm:ss)', 'DT(2026-04-03-08:00:0#)', '2026-04-03T08:00:01Z'],
    ['DD*MM*YYYY HHhmm', '03*04*2026,08h0#', '2026-04-03T08:01:00Z'],
    ['HH:mm:ss:SSS', '2026-04-03,08:00:0#:25', '2026-04-03T08:00:01.025000Z'],
  ])('reads %s', async (timePattern, text, first) => {
    const header = text.includes(',') ? 'Date,Time,Level' : 'Stamp,Level';
    const found = await read([header, ...rows(5, (row) => `${text.replace('#', String(row + 1))},${row}`)], { timePattern });
    expect(importOptionsSchema.safeParse({ timePattern }).success).toBe(true);
    expect(found).toMatchObject({ rows: 5, times: [first, expect.any(String)], numbers: ['Level 0..4'], asked: [] });
  });

  test('takes a time of another form as invalid, instead of guessing it', async () => {
    const lines = ['Time,Level', ...rows(30, (row) => `04/03/2026${row === 9 ? '' : ` 08:${row + 10}`},${row}`)];
    const { notes, times } = await read(lines, { timePattern: 'MM/DD/YYYY HH:mm' });
    expect(notes).toContain('Number of rows with an invalid time: 1. The first is in line 11');
    expect(times).toEqual(['2026-04-03T08:10:00Z', '2026-04-03T08:39:00Z']);
  });

  test('applies to each of several files', async () => {
    const files = [3, 4].map((day) => write(['When,Level', ...rows(5, (row) => `0${day}|04|26 8h${row},${row}`)], `part-${day}.txt`));
    const found = await read({ files }, { timePattern: 'DD|MM|YY HHhmm', delimiter: ',' });
    expect(found).toMatchObject({ rows: 10, times: ['2026-04-03T08:00:00Z', '2026-04-04T08:04:00Z'] });
  });

  test('refuses a pattern that fits no column', async () => {
    await expect(read(['Time,A,B', ...log], { timePattern: 'DD.MM.YYYY' })).rejects.toThrow('No column has times in the pattern');
  });

  test.each(['', 'time', 'YYYY-MM', 'YYYY-mm-DD', 'YYYY-MM-DD HH:MM', 'HH:mm.SSS', 'HH:mm:ss.SSS.fff', '%Y-%m-%d'])(
    'refuses the pattern "%s"',
    (timePattern) => expect(importOptionsSchema.safeParse({ timePattern }).success).toBe(false),
  );
});

describe('a sampling interval', () => {
  const start = '2026-04-14T08:00:00';
  const samples = ['Level (mm);Flow', ...rows(4, (row) => `${row},5;${row + 30}`)];

  test.each([
    ['1ms', '08:00:00.003000'],
    ['0.5 s', '08:00:01.500000'],
    ['15min', '08:45:00'],
    ['3Hz', '08:00:01'],
    ['2.5 MHz', '08:00:00.000001200'],
  ])('counts %s from the start', async (interval, last) => {
    const found = await read(samples, { start, interval, zone: 'Europe/Berlin' });
    expect(found).toMatchObject({ numbers: ['Level (mm) 0.5..3.5 mm', 'Flow 30..33'], asked: [] });
    expect(found.times).toEqual([`${start}+02:00`, `2026-04-14T${last}+02:00`]);
  });

  test('counts missing and damaged samples, but no remarks or totals', async () => {
    const lines = ['A,B', '1,2', ',', '# pause', '', '3,4,5,6', 'OVER,OVER', 'A,B', '7,8', '9,10', 'Total,20'];
    const found = await read(lines, { start, interval: '1s', skipDamaged: true, missing: ['OVER'] });
    expect(found).toMatchObject({ numbers: ['A 1..9', 'B 2..10'], times: [`${start}Z`, '2026-04-14T08:00:05Z'] });
  });

  test('takes the start from the titles, and leaves a column named Time as it is', async () => {
    const found = await read([`Start: ${start}`, 'Time,Level', ...rows(4, (row) => `7,${row}`)], { interval: '1h' });
    expect(found).toMatchObject({ numbers: ['Time 7..7', 'Level 0..3'], times: [`${start}Z`, '2026-04-14T11:00:00Z'] });
  });

  test('keeps the header by which a preset is found', async () => {
    const path = write(samples);
    expect((await inspectTable(path, {}, { start, interval: '1s' })).header).toEqual(await readHeader(path));
  });

  test('refuses an interval without a start, or with a time column', async () => {
    await expect(read(samples, { interval: '1s' })).rejects.toThrow('no start time');
    await expect(read(samples, { interval: '1s', start, time: ['Flow'] })).rejects.toThrow('Both a time column and a sampling interval');
  });

  test.each(['', '10', '0s', '-1s', '1,5s', '1 week', '0 Hz'])('refuses the interval "%s"', (interval) =>
    expect(importOptionsSchema.safeParse({ interval }).success).toBe(false),
  );
});

describe('damaged lines', () => {
  const numbers = ['A 1..10', 'B 31..40'];

  test.each([
    ['too many cells', `${at(4)},5${at(5)},600,700`],
    ['too few cells', `${at(4)},500`],
    ['an invalid time', '4T08:04:00.000Z,500,600'],
    ['an open quote', `${at(4)},"500,600`],
    ['a message', 'ERROR card removed'],
  ])('skips a line with %s on request, and names it', async (_, line) => {
    const found = await read(['Time,A,B', ...log.toSpliced(5, 0, line)], { skipDamaged: true });
    expect(found).toMatchObject({ rows: 10, numbers, asked: [] });
    expect(found.notes).toContain('Number of damaged lines that are skipped: 1. Line numbers: 7.');
  });

  test('skips lines with NUL bytes without being asked, also if a cut number stands before them', async () => {
    const found = await read(['Time,A,B', ...log.toSpliced(5, 0, `${at(4)},5,3${'\0'.repeat(5000)}`)], {});
    expect(found).toMatchObject({ rows: 10, numbers, notes: expect.stringContaining('Line numbers: 7.') });
  });

  test('names the line with NUL bytes in a format whose lines cannot be skipped', async () => {
    const points = rows(10, (row) => `tank level=${row}${row === 5 ? '\0\0' : ` 177615360${row}000000000`}`);
    await expect(read(points, {})).rejects.toThrow(/[Ll]ine 6/);
  });

  test('keeps remarks and a second table with other columns', async () => {
    const second = ['Time,A,C,B', ...rows(5, (row) => `${at(row + 20)},5,${row},35`)];
    const found = await read(['Time,A,B', ...log.toSpliced(5, 0, '# restart'), ...second], { skipDamaged: true, table: 'all' });
    expect(found.numbers).toEqual([...numbers, 'C 0..4']);
    expect(found.notes).not.toContain('damaged');
  });
});
