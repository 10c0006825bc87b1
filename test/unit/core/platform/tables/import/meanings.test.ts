/** Checks that an import changes no unit, value or time without a question or a stated loss. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { type ImportFlags, parseImportOptions, readingLines } from '../../../../../../core/cli/datasets/import-flags.ts';
import { type ImportOptions, withExpectedUnits, withOptions } from '../../../../../../core/dataset/import/options.ts';
import { optionsForPreset } from '../../../../../../core/dataset/import/preset-options.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { csvOf } from '../../../../../../core/dataset/table/csv.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'meanings-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Builds a file with a time column. `header` is the rest of the header, and may include a row of units. */
const fileOf = (header: string, rows: readonly (string | number)[]) =>
  [`time,${header}`, ...rows.map((row, second) => `${new Date(Date.UTC(2026, 6, 1, 12, 0, second)).toISOString()},${row}`)].join('\n');

async function imported(content: string, options: ImportFlags = {}, more: ImportOptions = {}) {
  const file = join(folder, 'file.csv');
  writeFileSync(file, content);
  const reading = await inspectTable(file, {}, withOptions(parseImportOptions(options), more));
  const table = await tableOf(reading);
  const [, ...rows] = (await text(Readable.from(csvOf(table)))).trim().split('\n');
  return {
    reading,
    units: table.columns.slice(1).map(({ unit }) => unit),
    kinds: table.columns.slice(1).map(({ kind }) => kind),
    times: rows.map((row) => row.split(',')[0]),
    values: rows.map((row) => row.split(',')[1]),
    asked: reading.questions.map(({ about }) => english(about)),
    messages: reading.decisions.map(english).join('\n'),
    losses: reading.losses.map(english),
  };
}

describe('units', () => {
  test('keeps prefixes and quantities apart', async () => {
    const titles = {
      'Flow (ML/d)': 'ML/d',
      'Dose (mJ/cm2)': 'mJ/cm2',
      'Force (MN)': 'MN',
      'Rate (Mb/s)': 'Mbit/s',
      stored_mWh: 'mW.h',
      'Temp (degrees F)': '[degF]',
      'Baro (mb)': 'mbar',
      'Baro2 (inHg)': '[in_i].m[Hg]/m',
      'Speed (KM/H)': 'km/h',
      'Noise dB (A)': 'dBA',
      'Line (bar g)': 'barg',
      'Accel (g)': '[g]',
      'Nitrate (µM)': 'umol/L',
      'Acidity (pH)': '[pH]',
      'Power (kVA)': 'kVA',
      'Delta T (°C)': 'K',
    };
    const row = Object.keys(titles).fill('1.5').join();
    const { units, asked, messages } = await imported(fileOf(Object.keys(titles).join(), [row, row]));
    expect([units, asked]).toEqual([Object.values(titles), []]);
    expect(messages).toContain('"Delta T (°C)" are read as differences between temperatures, in K');
  });

  test('leaves an ambiguous unit unconverted, and names the options that answer the question', async () => {
    const { units, reading } = await imported(fileOf('X (g),Y (g)', ['1,2', '3,4']));
    expect(units).toEqual(['{g}', '{g}']);
    expect(readingLines(reading).slice(-4)).toEqual([
      '- The unit "g" of "X (g)", "Y (g)" has several meanings. Which one is right? Assumed: do not convert.',
      "    gram: --unit 'X (g)=gram' --unit 'Y (g)=gram'",
      "    standard gravity: --unit 'X (g)=g₀' --unit 'Y (g)=g₀'",
      "    do not convert: --unit 'X (g)={g}' --unit 'Y (g)={g}'",
    ]);
  });

  test.each([
    ['an ambiguous spelling', fileOf('Volume (Mm3)', [1, 2]), ['hm3', 'mm3', '{Mm3}']],
    ['a fraction of an ambiguous spelling', fileOf('x (0.1 g)', [1, 2]), ['g', '[g]', '{g}']],
    ['a title that may name a difference', fileOf('Superheat (°C)', [1, 2]), ['Cel', 'K', '{°C}']],
    ['cells against the title', fileOf('Power (W)', ['1.00 kW', '2.00 kW']), ['W', 'kW', '{W or kW}']],
    ['a row of units against the title', fileOf('P (bar),T\n,psi,°C', ['1,2', '3,4']), ['[psi]', 'bar', '{psi or bar}']],
    ['a column of units against the title', fileOf('Power (W),Unit', ['1,kW', '2,kW']), ['W', 'kW', '{W or kW}']],
  ])('asks about %s, and each answer settles the question', async (_, content, recorded) => {
    const { reading } = await imported(content);
    expect(reading.questions).toHaveLength(1);
    const answered = [];
    for (const option of reading.questions[0]?.answers ?? []) answered.push(await imported(content, {}, option));
    expect(answered.map(({ units, asked }) => [units[0], asked])).toEqual(recorded.map((unit) => [unit, []]));
  });

  test('does not ask if two spellings agree', async () => {
    const { units, asked } = await imported(fileOf('x (g),T (degC)', ['1 gram,2 °C', '3 gram,4 °C']));
    expect([units, asked]).toEqual([['g', 'Cel'], []]);
  });

  test('says if values are too large to convert', async () => {
    const { units, messages } = await imported(fileOf('Energy (TWh)', [50_000, 60_000]));
    expect([units, messages]).toEqual([['{TW.h}'], expect.stringContaining('Proofs cannot convert the unit of "Energy (TWh)"')]);
  });

  test('asks if only some cells have a unit', async () => {
    expect((await imported(fileOf('Humidity', ['0.45', '50 %']))).asked).toEqual([expect.stringContaining('Only some cells')]);
  });

  test('keeps a reading that stays the same all day as a number', async () => {
    expect((await imported(fileOf('Valve', ['100 %', '100 %']))).units).toEqual(['%']);
  });

  const inPsi = fileOf('P,T,Level\n,psi,°C,', ['2.5,1,1', '2.6,2,2']);

  test("takes a request's unit only where the file gives none", async () => {
    const { units, asked, messages } = await imported(
      inPsi,
      {},
      withExpectedUnits({}, Object.entries({ P: 'bar', T: 'degC', Level: 'm' })),
    );
    expect(units).toEqual(['[psi]', 'Cel', 'm']);
    expect(asked).toEqual(['The file gives the unit psi for "P", but the request or preset has bar. In which unit are the numbers?']);
    expect(messages).toContain('The file gives no unit for "Level". The numbers are recorded in m.');
  });

  test("says so if the owner replaces the file's unit, and asks again if a later file gives another", async () => {
    const { units, messages, reading } = await imported(inPsi, { unit: ['P=bar'] });
    expect([units[0], messages]).toEqual(['bar', expect.stringContaining('The file gives the unit psi for "P", but you chose bar.')]);
    const saved = optionsForPreset(reading, parseImportOptions({ unit: ['P=bar'] }));
    expect(await imported(inPsi, {}, saved)).toMatchObject({ units: ['bar', 'Cel', ''], asked: [] });
    expect(await imported(inPsi.replace('psi', 'kPa'), {}, saved)).toMatchObject({
      units: ['kPa', 'Cel', ''],
      asked: [expect.any(String)],
    });
  });

  test('refuses a unit for a column that does not exist', async () => {
    await expect(imported(inPsi, { unit: ['Q=bar'] })).rejects.toMatchObject({ code: 'ARGUMENT_INVALID' });
  });
});

describe('values', () => {
  const readings = Array.from({ length: 39 }, (_, row) => (859 + row / 100).toFixed(2));
  const withError = fileOf('Energy (kWh)', readings.toSpliced(20, 0, '-1.8e17'));

  test('asks about a bus error, and keeps the other readings', async () => {
    const { values, asked, losses } = await imported(withError);
    expect([values, losses]).toEqual([readings.toSpliced(20, 0, ''), []]);
    expect(asked).toEqual([expect.stringContaining('Is -180000000000000000 in "Energy (kWh)" a reading?')]);
  });

  test.each([{ outliers: ['Energy (kWh)=reading'] }, { reading: ['-1.8e17'] }])(
    'states the loss if the error is kept with %j',
    async (options) => {
      const { values, asked, losses } = await imported(withError, options);
      expect([values[0], asked]).toEqual(['0', []]);
      expect(losses).toEqual([expect.stringContaining('rounded to the nearest 100000000: 859 becomes 0.')]);
    },
  );

  test('finds many different errors, and the errors of one sensor among several', async () => {
    const rows = readings.flatMap((value, row) => [`a,${row % 4 === 0 ? `${row + 1}e15` : value}`, `b,${row}e15`]);
    const { values, asked } = await imported(fileOf('sensor,value', rows));
    expect(values.filter(Boolean)).toEqual(readings.filter((_, row) => row % 4 !== 0));
    expect(asked).toEqual([expect.stringContaining('cells like it: 10')]);
  });

  test('asks about an error that fills most rows', async () => {
    const { values, asked } = await imported(fileOf('Energy (kWh)', [...readings.slice(0, 3), ...new Array(9).fill('-1.8e17')]));
    expect([values.filter(Boolean), asked.length]).toEqual([readings.slice(0, 3), 1]);
  });

  test('states that a small reading becomes 0', async () => {
    const { losses } = await imported(fileOf('Vacuum (mbar)', [1013, 900, 12.5, 0.003, '7.8e-8']));
    expect(losses).toEqual([expect.stringContaining('0.000000078 becomes 0.')]);
  });

  test('states no loss if large numbers are stored exactly', async () => {
    expect(await imported(fileOf('Count', ['1e12', '2e13', '3e13']))).toMatchObject({ losses: [], asked: [], kinds: ['number'] });
  });

  test('says why very large numbers become text', async () => {
    const { losses, kinds } = await imported(fileOf('Particles', ['1e21', '2e21']));
    expect([kinds, losses]).toEqual([['text'], [expect.stringContaining('is stored as text')]]);
  });

  test.each([
    ['Batch', ['1234567890123456789', '9223372036854775807', '77777777777777777']],
    ['Batch', ['1234567890123456789', '1234567890123456790']],
    ['Article', ['4006381333931', '7612345678900']],
    ['order_id', ['17', '90000000001', '123456']],
  ])('keeps the identifiers in %s as text: %j', async (title, identifiers) => {
    const { values, kinds, messages } = await imported(fileOf(title, identifiers));
    expect([values, kinds, messages]).toEqual([identifiers, ['text'], expect.stringContaining('look like identifiers')]);
  });

  test('asks about a text that may mark a missing value', async () => {
    const content = fileOf('Alarm', ['none', 'high']);
    expect(await imported(content)).toMatchObject({ values: ['', 'high'], asked: [expect.stringContaining('"none"')] });
    expect(await imported(content, { reading: ['none'] })).toMatchObject({ values: ['none', 'high'], asked: [] });
  });

  test('says how many empty records are left out', async () => {
    const { messages } = await imported('[{"a":1,"b":2},{"a":null,"b":null},{"a":3,"b":4}]');
    expect(messages).toContain('Number of rows without any value that are left out: 1.');
  });

  test('does not read a power as digits', async () => {
    expect((await imported(fileOf('Count', ['10²', '10³']))).values).toEqual(['10²', '10³']);
  });
});

describe('times', () => {
  const times = Array.from({ length: 20 }, (_, row) => new Date(Date.UTC(2026, 6, 1) + 250 * row).toISOString());
  const withTimes = (all: readonly string[]) => ['time,x', ...all.map((time, row) => `${time},${row}`)].join('\n');
  const reset = '1970-01-01T00:00:00.000Z';

  test.each([
    ['first', [reset, ...times]],
    ['last, after falling times', [...times.toReversed(), reset]],
    ['in the middle', times.toSpliced(7, 0, reset)],
  ])('asks about a clock that was reset, %s, and keeps the other times', async (_, all) => {
    const found = await imported(withTimes(all));
    expect([new Set(found.times).size, found.times.at(-1), found.losses]).toEqual([21, '', []]);
    expect(found.asked).toEqual([expect.stringContaining('Is 1970-01-01T00:00:00')]);
  });

  test('reports the lost time precision if the owner keeps an outlying time as a real reading', async () => {
    const { losses } = await imported(withTimes([reset, ...times]), { outliers: ['time=reading'] });
    expect(losses).toEqual([expect.stringMatching(/the nearest 1 s.*00:00:00\.25\d*Z becomes 2026-07-01T00:00:00Z/)]);
  });
});
