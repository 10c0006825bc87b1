/** The check after all guesses: each of its cases is a question, and one of the answers gives the right table. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { type ImportOptions, withOptions } from '../../../../../../core/dataset/import/options.ts';
import type { Reading } from '../../../../../../core/dataset/import/recipe.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'check-'));
afterAll(() => rmSync(folder, { recursive: true }));

const sample = (name: string) => join(import.meta.dirname, 'layouts', name);
const at = (row: number) => `2026-04-14 08:${10 + row}:00`;
const read = (path: string, options: ImportOptions = {}) => inspectTable(path, {}, { defaultsToUtc: true, ...options });

function write(header: string, lines: (row: number) => string | string[], count = 8): string {
  const path = join(mkdtempSync(join(folder, 'file-')), 'export.csv');
  writeFileSync(
    path,
    `${header}\n${Array.from({ length: count }, (_, row) => lines(row))
      .flat()
      .join('\n')}\n`,
  );
  return path;
}

function numbersOf({ columns, series }: Reading): string {
  const measured = (series.length > 0 ? series : columns).filter(({ min }) => min !== null);
  return measured.map(({ name, min, max, unit }) => `${name} ${min}..${max} ${unit ?? ''}`.trim()).join(', ');
}

/** Picks the choices that begin with these texts, one after the other. */
async function answered(path: string, ...texts: string[]): Promise<Reading> {
  let options: ImportOptions = {};
  for (const text of texts) {
    const { questions } = await read(path, options);
    const offered = questions.flatMap(({ choices, answers }) =>
      answers.filter((_, index) => english(choices[index] ?? '').startsWith(text)),
    );
    expect(offered, text).not.toEqual([]);
    options = withOptions(options, offered.at(-1) ?? {});
  }
  return read(path, options);
}

test.each([
  ['counter-and-extra-cell.csv', ['Record = 1,'], 'Record 1..16, Pressure 2..3.5, Flow 30..45'],
  ['label-before-names.csv', ['Time = 2026'], 'Pressure 2..3.5, Flow 30..45'],
  ['two-meters-mixed.csv', ['split them by "Adr"'], '1 1 500..515 kWh, 1 2 60..67.5 °C, 1 3 2..3.5 bar, 2 1 600..615 kWh'],
  ['unit-column-dropped.csv', ['kWh', '°C', 'bar'], /500..515 kWh.*60..67.5 °C.*2..3.5 bar/],
  ['day-numbers.csv', ['yes'], 'A71X Power (kW) 30..45 kW, B22K Power (kW) 130..145 kW'],
  ['header-changes.csv', [], 'Temp (°C) 60..67.5 °C, Pressure (bar) 2..3.5 bar, Flow (l/min) 32..45 l/min'],
  ['unit-row-with-settings.csv', ['Volt, with the names'], 'IN1 2..3.5 Volt, IN2 60..67.5 Volt'],
  ['units-in-names.csv', ['m/s', 'Deg C', 'min'], /2..3.5 m\/s.*60..67.5 Deg C.*30..45 min/],
])('%s is right after the answers %j', async (name, answers, numbers) => {
  expect(numbersOf(await answered(sample(name), ...answers))).toMatch(numbers);
});

test('asks about milliseconds without leading zeros, and changes the times only after the answer', async () => {
  const path = sample('unpadded-milliseconds.csv');
  expect((await read(path)).time?.first).toBe('2026-04-14T08:00:00.105000Z');
  expect((await answered(path, 'milliseconds')).time).toMatchObject({ first: '2026-04-14T08:00:00.005000Z', order: 'ascending' });
});

test('asks about remarks between the rows, and skips them after the answer', async () => {
  const path = write('Time,Heat,Flow', (row) => [...(row % 2 ? ['Zero'] : []), `${at(row)},${row},2`]);
  expect((await read(path)).rows).toBe(12);
  expect((await answered(path, 'skip these lines')).rows).toBe(8);
});

test('asks about times that it cannot read, and reads them with a pattern', async () => {
  const path = write('Time,Heat', (row) => `2026-04-14 8:0:${Math.floor(row / 10)}:${5 + (row % 10) * 100},${row}`, 40);
  expect((await read(path)).questions.map(({ topic }) => topic[0])).toContain('invalid-times');
  expect((await read(path, { timePattern: 'YYYY-MM-DD HH:mm:ss:SSS' })).time?.first).toBe('2026-04-14T08:00:00.005000Z');
});

test('says how to get times if the rows have only a time of day', async () => {
  const path = write('Time,Heat', (row) => `08:00:0${row},${row}`);
  expect((await read(path)).decisions.map(english).join()).toContain('sampling interval');
  expect((await read(path, { start: '2026-04-14 08:00:00', interval: '1 s' })).time?.last).toBe('2026-04-14T08:00:07Z');
});

test('refuses COMTRADE by name, under any file name', async () => {
  await expect(read(sample('comtrade.cff'))).rejects.toThrow('COMTRADE');
  await expect(read(write('Yard,R1,1999\n4,4A,0D', (row) => `${row},IL1,,,A,0.05,0`))).rejects.toThrow('COMTRADE');
});

const units = ['kWh', '°C', 'V'];
test.each<[string, string, (row: number) => string | string[], string[], string | RegExp]>([
  [
    'an unused column',
    'Time,Tag,Value,Peak',
    (row) => [`${at(row)},a,1,${row}.5`, `${at(row)},b,2,9.5`],
    ['all columns'],
    'a Peak 0.5..7.5',
  ],
  ['a label before the names', '#Columns,Time,P', (row) => `${at(row)},${row},`, ['Time = 2026'], 'P 0..7'],
  ['a label before as many names as cells', '#Columns,Time,P', (row) => `${at(row)},${row},0`, ['Time = 2026'], 'P 0..7'],
  [
    'rows above a header that moves the time',
    'Time,P',
    (row) => (row < 3 ? `${at(row)},${row}` : row === 3 ? 'P,Time' : `${row},${at(row)}`),
    ['all tables'],
    'P 0..7',
  ],
  ['day numbers with a thousands separator', 'Stamp;P', (row) => `46.126,${3125 + row * 625};${row},5`, ['yes'], /^P 0.5..7.5$/],
  [
    'other spellings of units',
    'Time,Wind_mps,Flow l/Std,CO2ppm',
    (row) => `${at(row)},1,2,3`,
    ['m/s', 'l/h', 'ppm'],
    'Wind_mps 1..1 m/s, Flow l/Std 2..2 l/h, CO2ppm 3..3 ppm',
  ],
  ['a header that was not found', 'X;A;B;Start;Step\nSeq;mV;kW;0;0,001', (row) => `${row};2,5;3`, ['line 1', 'mV, kW'], 'A 2.5..2.5 mV'],
  ['units in titles', 'Unit: kW\nP: bar\nTime,P,Q', (row) => `${at(row)},${row},5`, ['bar', 'kW'], 'P 0..7 bar, Q 5..5 kW'],
  [
    'a column with the unit of each series',
    'Time,Ch,Val,Dim,Mem',
    (row) => units.map((unit, index) => `${at(row)},${index + 1},${index * 100 + row},${unit},${index % 2}`),
    units,
    /Val 0..7 kWh,.*Val 100..107 °C,.*Val 200..207 V,/,
  ],
])('asks about %s', async (_, header, lines, answers, numbers) => {
  expect(numbersOf(await answered(write(header, lines), ...answers))).toMatch(numbers);
});

test.each<[string, string, (row: number) => string | string[], string[]]>([
  ['times that are too coarse', 'Time,Heat', (row) => [`${at(row)},1`, `${at(row)},2`], []],
  ['small steps back', 'Time,Heat', (row) => `${at(row % 4 === 3 ? row - 2 : row).replace(/00$/, `0${row % 4}`)},1`, ['small-steps']],
  ['one repeated row', 'Time,Heat', (row) => `${at(row === 3 ? 2 : row)},1`, []],
  ['rows of one time that fill different columns', 'Time,Heat,Flow', (row) => [`${at(row)},${row}.5,`, `${at(row)},,${row}.2`], []],
  ['a column that describes another', 'Time,Snow (cm),Snow (cm) grade', (row) => `${at(row)},${row},8`, []],
  ['a name that is only a unit', 'Time,kW', (row) => `${at(row)},${row}`, ['unit-as-name']],
  ['full-width units', 'Time,湿度(％)', (row) => `${at(row)},${row}`, ['missed-unit']],
  ['names that only resemble units', 'Time,Temp min,Temp max,Pump A,Zone 1 C,Flow in,Gas meter', (row) => `${at(row)},1,2,3,4,5,6`, []],
])('asks only what is open about %s', async (_, header, lines, kinds) => {
  const { questions } = await read(write(header, lines, 20));
  expect(questions.map(({ topic }) => topic[0]).filter((kind) => kind !== 'zone')).toEqual(kinds);
});

test.each<[string, (row: number) => string, string]>([
  ['MJD,Heat', (row) => `${(61144 + row / 96).toFixed(5)},1`, 'enter the start time.'],
  ['Time (s),Heat', (row) => `${row},1`, 'enter the start time.'],
  ['Start Time 21:35:00\nHeat,Flow', () => '1,2', 'enter the start time and the sampling interval.'],
  ['When,Heat', (row) => `Mar 14 08:00:${10 + row},1`, 'enter their pattern'],
  ['Stamp,Heat', (row) => `14 Brumaire 2026 08:${10 + row},1`, 'enter their pattern'],
])('says how to get times under %j, because no choice could give them', async (header, lines, advice) => {
  const { questions, decisions } = await read(write(header, lines, 20));
  expect(questions).toEqual([]);
  expect(decisions.map(english).join()).toContain(`To get times, ${advice}`);
});
