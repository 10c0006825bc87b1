/** Invariant: a value becomes a gap only with a sign beside its distance, and an import stops only if it could store a wrong number. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { doubtsAbout } from '../../../../../../core/dataset/import/columns/renaming.ts';
import { openDoubts } from '../../../../../../core/dataset/import/doubts.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { csvOf } from '../../../../../../core/dataset/table/csv.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'faulty-values-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Rows = readonly (string | number)[];

async function readText(content: string, options: ImportOptions = {}) {
  const path = join(folder, 'log.csv');
  writeFileSync(path, content);
  const reading = await inspectTable(path, {}, options);
  const numbers = (reading.series.length > 0 ? reading.series : reading.columns).filter(({ kind }) => kind === 'number');
  return {
    reading,
    units: numbers.map(({ unit }) => unit),
    gaps: numbers.map(({ missing }) => missing),
    asked: reading.questions.map(({ topic }) => topic[0]),
    stops: openDoubts(reading, {}).map(({ topic }) => topic[0]),
  };
}

function read(header: string, rows: Rows, options?: ImportOptions) {
  const lines = rows.map((row, minute) => `${new Date(Date.UTC(2026, 1, 16, 6, minute)).toISOString()},${row}\n`);
  return readText(`time,${header}\n${lines.join('')}`, options);
}

const series = (count: number, valueAt: (row: number) => string | number) => Array.from({ length: count }, (_, row) => valueAt(row));
const roomWith = (value: string | number) => series(30, (row) => (row === 9 || row === 10 ? value : (20 + row / 7).toFixed(2)));

describe('a far value', () => {
  test.each([888.8, 8888, -888.88, 9999.99, -127, 85, 255, 655.35, 3276.7, 65_535, 429_496_729.5])(
    'that is the mark %d becomes a counted gap, which an option undoes',
    async (mark) => {
      const { reading, ...found } = await read('Room (°C)', roomWith(mark));
      expect(found).toMatchObject({ gaps: [2], stops: [] });
      expect(reading.decisions.map(english).join()).toContain('(cells: 2)');
      const [missing, kept] = reading.questions[0]?.answers ?? [];
      expect(await read('Room (°C)', roomWith(mark), missing)).toMatchObject({ gaps: [2], asked: [] });
      expect(await read('Room (°C)', roomWith(mark), kept)).toMatchObject({ gaps: [0], asked: [] });
    },
  );

  test.each([
    ['Oil (°C)', roomWith(310.4)],
    ['Power (kW)', roomWith(620.15)],
    ['Power (kW)', roomWith(5_000_000)],
    ['Boiler (°C)', series(60, (row) => 70 + row / 2)],
    ['Duty', series(30, (row) => 255 * (row % 2))],
    ['Mains (V)', series(30, (row) => (row < 5 ? 0 : 224 + row))],
    ['Counter', series(60, (row) => (65_500 + row) % 65_536)],
  ])('without a second sign stays in %s, case %#', async (name, rows) => {
    expect(await read(name, rows)).toMatchObject({ gaps: [0], stops: [] });
  });

  test('needs an answer if it would round the other readings', async () => {
    expect((await read('Power (kW)', roomWith(1.7e9))).stops).toContain('rounding-outlier');
    expect((await read('Power (kW)', roomWith(1.7e9), { outliers: { 'Power (kW)': 'reading' } })).stops).toEqual(['rounded-to-steps']);
  });
});

test.each([
  [8, 1],
  [16, 1],
  [16, 10],
  [16, 100],
  [32, 10],
])('leaves gaps for temperatures below zero in an unsigned integer of %d bits, divided by %d', async (bits, scale) => {
  const rows = series(40, (row) => ((2 ** bits + 24 - row) % 2 ** bits) / scale);
  expect(await read('Outdoor (°C)', rows)).toMatchObject({ gaps: [15], stops: [] });
});

test('stores gaps for a column that has only a mark', async () => {
  const { reading } = await read('Flow (°C),Pressure (bar)', ['24.0,-999.9', '24.1,-999.9']);
  expect(await text(Readable.from(csvOf(await tableOf(reading))))).not.toContain('999');
});

describe('units', () => {
  test.each([
    ['sensor,value,unit', 'heater,'],
    ['Power,Unit', ''],
  ])('that change in %s need an answer, and the suggestion is a series for each', async (header, start) => {
    const rows = ['1500,W', '1510,W', '1.52,kW', '1.53,kW'].map((row) => start + row);
    const { reading, ...found } = await read(header, rows);
    expect(found).toMatchObject({ units: ['W', 'kW'], stops: ['several-units'] });
    expect(await read(header, rows, reading.questions[0]?.answers[0])).toMatchObject({ units: ['W', 'kW'], asked: [] });
  });

  test('that change inside the cells are named in the question', async () => {
    expect((await read('Power', ['1500 W', '1.5 kW'])).reading.questions.map(({ about }) => english(about))).toEqual([
      expect.stringContaining('W, kW'),
    ]);
  });

  test('are found before a statistic, unless that may be a minute or a deviation', async () => {
    const { units } = await read('Temp_C_Avg,Rain_mm_Tot,Temp_F_Min,Feed_mm_min,Temp_C_Std', ['1,1,1,1,1', '2,2,2,2,2']);
    expect(units).toEqual(['°C', 'mm', '°F', null, null]);
  });

  test('are not suggested for an ending that names a place', async () => {
    expect((await read('Temp_ns,Cond_ns', ['11.0,840.0', '11.1,840.1'])).asked).toEqual([]);
  });
});

test.each([
  ['noise near 0', series(40, (row) => 100 * Math.sin((row * Math.PI) / 2)), false],
  ['noise while a machine is idle', series(40, (row) => Math.fround(row < 25 ? Math.sin(row + 1) / 1e6 : row * 71.3)), false],
  ['large floating-point numbers', series(40, (row) => (row + 1) * Math.PI * 1e5), false],
  ['a meter that starts at 0', series(40, (row) => row && 5_000_000_123 + row), true],
  ['a vacuum', series(44, (row) => (1013 / 10 ** (row / 4)).toExponential(2)), true],
])('decides whether the rounding of %s needs an answer', async (_, rows, needsAnswer) => {
  expect((await read('x', rows)).reading.losses).toMatchObject([{ needsAnswer }]);
});

test('asks about three decimals only if commas do not separate the cells', async () => {
  const content = 'time;energy\n2026-10-05T06:00:00Z;1.100\n2026-10-05T06:01:00Z;2.107\n';
  expect((await readText(content)).stops).toEqual(['decimal-mark']);
  expect((await readText(content.replaceAll(';', ','))).asked).toEqual([]);
});

test('an unknown quality code needs an answer only if it sets some values apart', async () => {
  const rows = series(12, (row) => `${140 + row},W`);
  expect(await read('Value,Status', rows)).toMatchObject({ asked: ['quality-code'], stops: [] });
  expect((await read('Value,Status', [...rows, '150,E'])).stops).toEqual(['quality-code']);
});

test('a bad quality needs no answer if it judges a part, whose values are all new', async () => {
  const rows = ['230,31.0,Good', '231,31.1,Good', '262,31.4,Bad', '230,31.2,Good'];
  expect(await read('Melt (°C),Cycle time (s),Quality', rows)).toMatchObject({ gaps: [0, 0], asked: ['quality-code'], stops: [] });
  expect((await read('Melt (°C),Cycle time (s),Quality', rows.with(2, '231,31.1,Bad'))).stops).toEqual(['quality-code']);
  expect((await read('Melt (°C),Level (m),Quality', rows)).stops).toEqual(['quality-code']);
});

test('a doubt about a column that is left out does not stop the import', async () => {
  const { reading } = await read('Level,Humidity,Meter', ['1,0.45,0', '2,50 %,5000000123', '3,51 %,5000000124']);
  const stopsWith = (...chosen: number[]) => openDoubts(doubtsAbout(reading, chosen), {}).map(({ topic }) => topic[0]);
  expect([stopsWith(1), stopsWith(1, 2), stopsWith(3)]).toEqual([[], ['partial-unit'], ['rounded-to-steps']]);
});

test.each([
  ['the end of 12 bits', roomWith(4095), 2],
  ['frost in 12 bits', series(30, (row) => (row < 25 ? 2.4 - row / 10 : 412 - row / 10).toFixed(1)), 5],
  ['frost in sixteenths of a degree', series(30, (row) => (row < 25 ? 1.5 - row / 16 : 4097.5 - row / 16)), 5],
])('a thermometer that reports %s gets gaps', async (_, rows, gaps) => {
  expect(await read('Room (°C)', rows)).toMatchObject({ gaps: [gaps], stops: [] });
});

test('keeps and asks about values that rise through an overflow, because they may be a counter', async () => {
  const rows = series(120, (row) => (65_000 + 11 * row) % 2 ** 16);
  expect(await read('ch2', rows)).toMatchObject({ gaps: [0], stops: ['implausible'] });
});

test('stops at another unit among the numbers, but not at a letter that marks a gap', async () => {
  expect(await read('Room (°C)', roomWith('°F'))).toMatchObject({ stops: ['unit-among-numbers'] });
  expect(await read('Rain (mm)', roomWith('M'))).toMatchObject({ gaps: [2], stops: [] });
});

test('does not take the column of times for that of the sensors', async () => {
  const { reading } = await readText('tag,value\n2026-02-16 06:00,1\n2026-02-16 06:01,2\n2026-02-16 06:02,3\n');
  expect(reading).toMatchObject({ series: [], time: { columns: ['tag'] } });
});

const switching = (off: number, on: number) => series(40, (row) => (row % 10 < 5 ? off + row : on + 3 * row));

test.each([
  ['Brightness', series(30, (row) => [0, 64, 100, 255][row % 4] ?? 0)],
  ['RSSI (dBm)', series(30, (row) => (row % 9 === 0 ? -99 : -70 - (row % 5)))],
  ['Current (A)', series(30, (row) => (row === 4 ? 255 : 30 + (row % 4)))],
  ['Pressure (hPa)', series(30, (row) => (row < 20 ? 999 : 1000))],
  ['Power (W)', switching(150, 64_900)],
  ['PWM', [0, 1, 2, 40, 90, 130, 200, 254, 255, 0]],
  ['Fridge (°C)', [2.1, 3.4, 2.2, 24.9, 25.3]],
  ['Outdoor (K)', [251, 252, 254]],
])('keeps the possible readings of %s without a question', async (name, rows) => {
  expect(await read(name, rows)).toMatchObject({ gaps: [0], stops: [] });
});

test.each([
  ['Speed (rpm)', series(30, (row) => (row < 20 ? 0 : 999)), 'plausible-sentinel'],
  ['Feed (rpm)', series(30, (row) => [0, 300, 600, 999][row % 4] ?? 0), 'plausible-sentinel'],
  ['Power (W)', switching(2400, 63_700), 'implausible'],
  ['Battery (W)', switching(150, 64_900), 'implausible'],
  ['Freezer (°C)', series(30, (row) => (637 + row / 100).toFixed(2)), 'implausible'],
  ['Freezer (°C)', [238, 237, 236], 'implausible'],
  ['Room (°C)', [0.2, 0.1, 0, 25.5, 25.4], 'implausible'],
  ['Power (W)', [5, 6, 65_400, 65_220, 4], 'implausible'],
  ['Oven (°C)', [0, 0, 654.12, 653.85], 'implausible'],
  ['ch1', [6535.1, 6535.4, 6534.2], 'implausible'],
  ['Spindle (rpm)', series(30, (row) => ((31_000 + 130 * row) << 16) >> 16), 'implausible'],
])('keeps the doubtful numbers of %s, and asks', async (name, rows, topic) => {
  expect(await read(name, rows)).toMatchObject({ gaps: [0], stops: [topic] });
});

test.each([
  ['one repeated digit', roomWith(777.7)],
  ['a sign bit', [1.2, 0.8, 0.4, 0.1, 3276.9, 3277.3, 0.2]],
  ['a remark', roomWith('Power failure')],
])('leaves gaps for %s among temperatures', async (_, rows) => {
  expect(await read('Room (°C)', rows)).toMatchObject({ gaps: [2], stops: [] });
});

test.each([
  ['Offset,-40,0', '600', ['offsets']],
  ['Decimals,1,2', '600', ['offsets']],
  ['Offset,0,0', '600', []],
  ['Decimals,1,0', '60.5', []],
])('asks about the row %s above %s only if it could change a number', async (row, value, stops) => {
  const content = `time,T,p\n${row}\n${series(9, (hour) => `2026-02-16T0${hour}:00:00Z,${value},400`).join('\n')}\n`;
  expect((await readText(content)).stops).toEqual(stops);
  expect((await readText(content, { factors: 'ignore' })).stops).toEqual([]);
});

describe('a short row never puts a number into a column that it does not fit', () => {
  const header = 'T (°C),p (bar),flow (l/min)';
  const endingIn = (short: string) => series(20, (row) => (row < 15 ? `60.1,4.1,${300 + row}` : short));

  test('by an answer that was given for an earlier file', async () => {
    const options = { shortRows: ['p (bar)'], decided: {} };
    expect(await read(header, endingIn('60.1,321'), options)).toMatchObject({ gaps: [0, 5, 0], stops: [] });
    expect(await read(header, endingIn('60.1,4.1'), options)).toMatchObject({ stops: ['misfit'] });
    expect(await read(header, endingIn('60.1,321'), { shortRows: 'last', decided: {} })).toMatchObject({ stops: ['misfit'] });
  });

  test.each([
    [['p (bar)'], '60.1,4.1', ['skip', 'last', ['T (°C)']]],
    ['last' as const, '60.1,321', ['skip', ['T (°C)'], ['p (bar)']]],
  ])('by offering the answer %s again', async (shortRows, row, offered) => {
    const { reading } = await read(header, endingIn(row), { shortRows, decided: {} });
    expect(reading.questions[0]?.answers.map((answer) => answer.shortRows)).toEqual(offered);
  });

  test('among columns of similar size', async () => {
    const rowsWith = (short: string) => series(20, (row) => (row < 15 ? `60.${row % 3},65.${row % 3},70.${row % 3}` : short));
    expect((await read('a,b,c', rowsWith('60.1,70.1,'))).stops).toEqual(['short-rows']);
    expect((await read('a,b,c', rowsWith('60.1,70.1'), { shortRows: 'last', decided: {} })).stops).toEqual(['misfit']);
    expect(await read('a,b,c', rowsWith('60.1,66.4,'))).toMatchObject({ gaps: [0, 0, 5], stops: [] });
  });

  test('because a spreadsheet has padded it', async () => {
    expect(await read(header, endingIn('60.1,321,'))).toMatchObject({ stops: ['short-rows'] });
    expect(await read(header, endingIn('60.1,321,'), { shortRows: ['p (bar)'] })).toMatchObject({ gaps: [0, 5, 0], stops: [] });
    expect(await read(header, endingIn('60.1,4.2,'))).toMatchObject({ gaps: [0, 0, 5], stops: [] });
  });
});
