/** Reads exports whose units or values make no sense at first sight. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { ColumnCells } from '../../../../../../core/dataset/import/columns/cells.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { EMPTY } from '../../../../../../core/dataset/table/table.ts';
import { unitForPeople } from '../../../../../../core/dataset/units/for-people.ts';
import { readUnit } from '../../../../../../core/dataset/units/spelling.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'exported-values-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function inspect(path: string, options: ImportOptions = {}) {
  const reading = await inspectTable(path, {}, { zone: 'UTC', ...options });
  const numbers = (reading.series.length > 0 ? reading.series : reading.columns).filter(({ kind }) => kind === 'number');
  return {
    reading,
    units: numbers.map(({ name, unit }) => unitForPeople(readUnit(unit ?? '', name).recorded)),
    gaps: numbers.map(({ missing }) => missing),
    asked: reading.questions.map(({ topic }) => topic[0]).filter((kind) => kind !== 'quality-code'),
  };
}

function read(header: string, rows: readonly (string | number)[] = [1.5, 2.5, 2], options: ImportOptions = {}) {
  const path = join(folder, 'export.csv');
  const lines = rows.map((row, index) => `${new Date(Date.UTC(2026, 3, 14, 8, index)).toISOString()};${row}\n`);
  writeFileSync(path, `time;${header}\n${lines.join('')}`);
  return inspect(path, options);
}

test.each([
  ['status-letter.csv', [''], [0], []],
  ['impossible-temperature.csv', ['°C', '°C'], [2, 1], ['implausible', 'implausible']],
  ['capital-millimetres.csv', ['mm'], [0], []],
  ['unit-endings.csv', ['kvarh', 'kWh', 'dB'], [0, 0, 0], []],
])('reads %s', async (name, units, gaps, asked) => {
  expect(await inspect(join(import.meta.dirname, 'exports', name))).toMatchObject({ units, gaps, asked });
});

describe('units', () => {
  const namesByUnit = {
    kWh: ['exportKwh', 'totalkWh', 'L1kWh', 'meter.kwh', 'Bezug-kWh', 'main_meter_kwh', 'phase_a_kwh', 'load_15_min_kwh'],
    kvarh: ['Q_KVARH', 'reactiveKVArh', 'Blindarbeit kVArh'],
    kVAh: ['apparent_kvah'],
    MWh: ['yieldMWh'],
    dB: ['soundLevelDb', 'Schallpegel dB'],
    dBA: ['noise_dba'],
    '°C': ['supplyDegC'],
    bar: ['linePressureBar'],
    mA: ['loop_current_mA'],
    mm: ['CUSHION [MM]', 'X POS (MM)', 'DICKE (MM)', 'STROKE_MM', 'strokeMm'],
    'mm/s': ['INJECTION SPEED (MM/S)', 'vibration_mm_s'],
    'µg/m³': ['pm25_ug_m3'],
    'm³/h': ['Flow (m3)/h', 'flow_m3_h', 'flow_m3_per_h'],
    mmHg: ['Vacuum (mm) Hg'],
    inH2O: ['DP (in. w.c.)', 'DP (inWG)', 'DP [iwc]', 'DP (inches of water)', 'DP (inH₂O)', 'DP ("WC)', 'static_inwc', 'Duct in. H2O'],
    '': ['temp_db', 'speed_var', 'Oxygen in water', 'Flow (min 5)', 'timestamps_seen', 'Power (meter 2)'],
  };
  test('progressBar has no unit until the owner confirms it', async () => {
    expect(await read('progressBar')).toMatchObject({ units: [''], asked: ['missed-unit'] });
  });
  test.each(Object.entries(namesByUnit).flatMap(([unit, names]) => names.map((name) => [name, unit])))(
    '%s is in "%s"',
    async (name, unit) => {
      expect(await read(name)).toMatchObject({ units: [unit], asked: [] });
    },
  );

  test('gives each series its own unit if the column of units splits the rows', async () => {
    const rows = ['5.5;kWh', '0.5;m³', '6.6;kWh', '0.6;m³'];
    expect(await read('Volume;Eenheid', rows, { split: ['Eenheid'] })).toMatchObject({ units: ['kWh', 'm³'], asked: [] });
  });

  test('asks about MM under a name that is no length', async () => {
    expect((await read('GLUCOSE (MM)')).asked).toEqual(['ambiguous-unit']);
  });

  test.each([
    ['Power (kW el)', 'kW'],
    ['Gas (1000 m3)', 'm³'],
    ['Energy (kWh/Stk)', 'kWh'],
    ['Energy (kWh)/part', 'kWh'],
    ['cost_per_kwh', 'kWh'],
    ['costPerKwh', 'kWh'],
    ['torque_kg_cm', 'cm'],
    ['Area sq km', 'km'],
  ])('asks about %s, and obeys each answer', async (name, part) => {
    const first = await read(name);
    expect(first).toMatchObject({ units: [''], asked: ['unit-in-part'] });
    const [asPart, asText, none] = first.reading.questions[0]?.answers ?? [];
    expect(await read(name, undefined, asPart)).toMatchObject({ units: [part], asked: [] });
    expect(await read(name, undefined, asText)).toMatchObject({ asked: [] });
    expect(await read(name, undefined, none)).toMatchObject({ units: [''], asked: [] });
  });

  test.each([
    ['Value;Flag', '#;V', ['']],
    ['Leistung;Kennung', '#;W', ['']],
    ['Current;Grade', '#;A', ['']],
    ['Wert;Art', '#;m', ['']],
    ['Wert;Status;Einheit', '#;W;kW', ['kW']],
    ['Wert;Einheit', '#;W', ['W']],
    ['Wert;Dim', '#;W', ['W']],
    ['Wert;Art', '#;kW', ['kW']],
    ['Tag;Value;Status', '@;#;W', ['', '']],
    ['Tag;Value (kW);Status', '@;#;W', ['kW', 'kW']],
    ['Pump (A);Pump (B)', '#;#', ['', '']],
    ['Winding (U);Winding (V);Winding (W)', '#;#;#', ['', '', '']],
  ])('%s with the cells %s has the units %j', async (header, row, units) => {
    const rows = [1, 2, 3, 4].map((index) => row.replaceAll('#', `${index}.5`).replace('@', `hall${index % 2}`));
    expect(await read(header, rows)).toMatchObject({ units, asked: [] });
  });
});

describe('values', () => {
  const around = (level: number, odd: readonly number[]) => [level, level + 1, ...odd, level + 2, level + 1, level];

  test.each([
    ['Oil (°F)', 150, [-500], 1],
    ['Temperature (K)', 290, [-1], 1],
    ['Oil (°C)', 70, [-273.15, -280, 3276.5, 6553.4, -3276.7], 5],
    ['Oil (0.1 °C)', 700, [-3000], 1],
    ['Humidity (%)', 50, [255], 1],
    ['Room (%RH)', 50, [-40], 1],
    ['pH', 7, [25.5], 1],
    ['Line (barg)', 6, [-25], 1],
    ['Level', 400, [32_766, 65_534], 2],
    ['Line (bar)', 6, [655.35], 1],
    ['Oven (°C)', 120, [327.66], 1],
    ['Power (W)', 90, [3276.5], 1],
    ['Power (W)', 9, [255], 0],
    ['Freezer (°C)', -350, [], 0],
  ])('asks about %s near %d with %j, and assumes %d gaps', async (name, level, odd, gaps) => {
    const rows = around(level, odd);
    const first = await read(name, rows);
    expect(first).toMatchObject({ gaps: [gaps], asked: ['implausible'] });
    const [missing, kept] = first.reading.questions[0]?.answers ?? [];
    expect(await read(name, rows, missing)).toMatchObject({ gaps: [odd.length || rows.length], asked: [] });
    expect(await read(name, rows, kept)).toMatchObject({ gaps: [0], asked: [] });
  });

  test.each([
    ['Delta T (°C)', 5, [-300]],
    ['Superheat (K)', 5, [-2]],
    ['Freezer (0.1 °C)', -250, [-300]],
    ['Humidity (%)', 97, [102]],
    ['Load (%)', 50, [180]],
    ['Meter (kWh)', 3270, [3276.6]],
    ['Counter', 3, [65_000, 65_534]],
    ['Alarm word', 0, [32_768]],
    ['Power (kW)', 20, [-300, 3000]],
  ])('keeps %s near %d with %j without a question', async (name, level, odd) => {
    expect(await read(name, around(level, odd))).toMatchObject({ gaps: [0], asked: [] });
  });

  test('leaves a gap only in the sensor for whose unit the value is impossible', async () => {
    const rows = around(30, [-300]).flatMap((value) => [`oil;${value};°C`, `grid;${value};kW`]);
    const { recipe } = (await read('tag;value;unit', rows)).reading;
    const stored = [...recipe.series.values()].map((column) => new ColumnCells(column, recipe.plan).integer(['', '-300', '-300']));
    expect(stored).toEqual([EMPTY, -300]);
  });

  test.each([
    ['Air (hPa)', 1003, 999],
    ['Nitrogen (°C)', -196, -200],
    ['Signal (dBm)', -90.5, -99],
  ])('assumes that %s near %d can be %d, unless the owner says otherwise', async (name, level, mark) => {
    const rows = around(level, [mark]);
    const first = await read(name, rows);
    expect(first).toMatchObject({ gaps: [0], asked: ['plausible-sentinel'] });
    expect(await read(name, rows, first.reading.questions[0]?.answers[0])).toMatchObject({ gaps: [1], asked: [] });
  });
});
