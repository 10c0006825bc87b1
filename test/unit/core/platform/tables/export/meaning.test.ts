/** Tests the names, the conversions and the stated losses of exports. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { BLOCK_ROWS } from '../../../../../../core/dataset/table/constants.ts';
import type { ExportFormat } from '../../../../../../core/dataset/table/exported.ts';
import { type ExportTarget, exportTable } from '../../../../../../core/platform/tables/export/export-table.ts';
import type { RequirementSlot } from '../../../../../../core/proofs/conditions/requirement.ts';
import { exportedCells } from '../../../../../kit/tables/exported-cells.ts';
import { type FilledColumn, tableOf } from '../../../../../kit/tables/small-table.ts';

const folder = mkdtempSync(join(tmpdir(), 'export-'));
afterAll(() => rmSync(folder, { recursive: true }));

const number = (title: string, unit: string, decimals: number, ...cells: (bigint | null)[]): FilledColumn => ({
  kind: 'number',
  title,
  unit,
  decimals,
  rounded: false,
  cells,
});
const text = (title: string, ...cells: string[]): FilledColumn => ({ ...number(title, '', 0), kind: 'text', cells });
const times = (decimals: number, ...cells: bigint[]): FilledColumn => ({ ...number('Time', 's', decimals, ...cells), kind: 'time' });
const seconds = (iso: string) => BigInt(Date.parse(iso) / 1000);

async function saved(columns: readonly FilledColumn[], format: ExportFormat = 'csv', style: Partial<ExportTarget> = {}) {
  const path = join(mkdtempSync(join(folder, 'one-')), 'data');
  const { notes, description } = await exportTable(tableOf(columns), { path, format, replaces: false, ...style }, '', {});
  const { fields } = JSON.parse(readFileSync(description as string, 'utf8')).resources[0].schema;
  return { rows: await exportedCells(path, format), notes: notes.map(english), fields, file: readFileSync(path, 'utf8') };
}

/** Requests the last column under the name `asks`. */
function requested(columns: readonly FilledColumn[], asks: string, unit: string) {
  const slots: RequirementSlot[] = [{ asks, kind: 'number', unit, claims: [] }];
  return saved(columns, 'csv', {
    forPeople: true,
    asked: { requirement: { version: 2, slots, keywords: [] }, positions: [columns.length - 1] },
  });
}

describe('the names of the columns', () => {
  const columns = [number('Temp [°F]', '[degF]', 0, 1n), number('Temperature', 'Cel', 0, 1n), number('Flow', 'm3/h', 0, 1n)];

  test('have the codes of the units by default', async () => {
    expect((await saved(columns)).file).toBe('Temp [°F] ([degF]),Temperature (Cel),Flow (m3/h)\n1,1,1\n');
  });

  test('have each unit once and as people write it, if they are for people', async () => {
    expect((await saved(columns, 'xlsx', { forPeople: true })).rows[0]).toEqual(['Temp [°F]', 'Temperature (°C)', 'Flow (m³/h)']);
  });

  test.each(['csv', 'xlsx', 'parquet'] as const)('are plain text in %s and in its description', async (format) => {
    const { rows, fields } = await saved([{ ...number('a\u001b[2J\u202eb', '\u009bx', 0, 1n), rounded: true }], format);
    expect(rows[0]).toEqual(['a\ufffd[2J\ufffdb (\ufffdx)']);
    expect(JSON.stringify(fields)).not.toMatch(/u001b|[\u009b\u202e]/);
  });
});

describe('an export as requested', () => {
  test('gives a column the requested letter case without a note, but names a change of the unit’s case', async () => {
    const sameName = await requested([number('Other', '', 0, 1n), number('Power', 'W', 0, 1n)], 'power', 'W');
    expect([sameName.rows[0], sameName.notes]).toEqual([['Other', 'power (W)'], []]);
    const otherUnit = await requested([number('Other', '', 0, 1n), number('Power', 'MW', 0, 1n)], 'Power', 'mW');
    expect(otherUnit.notes[0]).toBe('"Power (mW)" is the owner\'s column "Power (MW)".');
  });

  test('converts the requested column, states how, and leaves the other columns alone', async () => {
    const { rows, notes, fields } = await requested(
      [number('Other', '[degF]', 0, 1n, 2n, 3n), number('Temp [°F]', '[degF]', 1, 713n, null, -400n)],
      'Temperature',
      'Cel',
    );
    expect(rows).toEqual([
      ['Other (°F)', 'Temperature (°C)'],
      ['1', '21.8333'],
      ['2', ''],
      ['3', '-40.0000'],
    ]);
    expect(notes).toEqual([
      '"Temperature (°C)" is the owner\'s column "Temp [°F]".',
      '"Temperature (°C)" is converted from °F to °C as x · 5/9 − 160/9, and rounded to the nearest 0.0001. Different values stay different.',
    ]);
    expect(fields[1]).toMatchObject({
      unit: 'Cel',
      converted: { from: '[degF]', factor: '5/9', offset: '-160/9', roundedToStep: '0.0001' },
      notes,
    });
  });

  test.each([
    ['W', 0, 1n, 'kW', '0.001'],
    ['kW', 1, 15n, 'W', '1500'],
    ['K', 0, 300n, 'Cel', '26.85'],
    ['[in_i]', 1, 15n, 'mm', '38.10'],
    ['mbar', 9, 78n, 'Pa', '0.0000078'],
    ['W', 0, 9_000_000_000_000_000_001n, 'mW', '9000000000000000001000'],
  ])('converts from %s without rounding', async (unit, decimals, cell, asked, expected) => {
    const { rows, fields } = await requested([number('x', unit, decimals, cell)], 'y', asked);
    expect([rows[1], fields[0].converted.roundedToStep]).toEqual([[expected], null]);
  });

  test.each([
    ['ppm against no unit', number('CO2 (ppm)', '[ppm]', 0, 2400n), '', 'CO2 (ppm),2400'],
    ['a difference in °C against kelvins', number('Delta T (°C)', 'Cel', 1, 75n), 'K', 'Delta T (°C),7.5'],
    ['values with too many digits', number('P', '[psi]', 0, 9_000_000_000_000_000_001n), 'bar', 'P (psi),9000000000000000001'],
  ])('does not convert %s, and says so', async (_, column, unit, expected) => {
    const { rows, notes } = await requested([column], 'Asked', unit);
    expect(rows.join()).toBe(expected);
    expect(notes[0]).toContain('is not converted and keeps its name');
  });

  test('gives the requested name to the proved column, even if another column has that name', async () => {
    const { rows, notes } = await requested([number('T', 'Cel', 0, 1n), number('Oil', 'Cel', 0, 2n)], 'T', 'Cel');
    expect(rows[0]).toEqual(['T (°C) 2', 'T (°C)']);
    expect(notes[0]).toContain('another column is called "T (°C)"');
  });
});

test('the description states the rounding of each column', async () => {
  const { fields } = await saved([
    { ...times(3, 0n), rounded: true },
    { ...number('E', 'kW.h', -8, 0n), rounded: true },
    text('State', 'on'),
  ]);
  expect(fields).toMatchObject([
    { rounded: { step: '0.001', unit: 's' }, notes: [expect.stringContaining('0.001 s')] },
    { rounded: { step: '100000000', unit: 'kW.h' }, notes: [expect.stringContaining('100000000 kWh')] },
    { name: 'State' },
  ]);
  expect(Object.keys(fields[2])).toEqual(['name', 'title', 'type']);
});

test('an export warns of a title that contradicts the recorded unit, and of a zone with several meanings', async () => {
  const { notes } = await saved([{ ...times(0, 0n), zone: 'BST' }, number('Flow (ML/d)', 'mL/d', 0, 5000n)]);
  expect(notes).toEqual([expect.stringContaining('Asia/Dhaka'), expect.stringContaining('says ML/d, but the column is recorded in mL/d')]);
});

describe('the limits of a format', () => {
  test.each([
    ['csv', 'spreadsheets keep only 15'],
    ['xlsx', 'is saved as text'],
    ['parquet', 'DECIMAL'],
  ] as const)('do not cut a number of 19 digits in %s', async (format, note) => {
    const { rows, notes } = await saved([number('Meter', '', 4, -1234567890123456789n, null), number('Short', '', 1, 15n, 25n)], format);
    expect(rows.slice(1)).toEqual([
      ['-123456789012345.6789', '1.5'],
      ['', '2.5'],
    ]);
    expect(notes).toEqual([expect.stringContaining(note)]);
  });

  test.each(['xlsx', 'parquet'] as const)('do not cut long numbers that first appear in later blocks of %s', async (format) => {
    const empty = new Array<null>(BLOCK_ROWS).fill(null);
    const first = number('First', '', 4, 15n, ...empty, 1234567890123456789n, ...empty);
    const { rows, notes } = await saved([first, number('Second', '', 4, 25n, ...empty, ...empty, 1234567890123456781n)], format);
    expect(rows.flat().filter(Boolean)).toEqual(['First', 'Second', '0.0015', '0.0025', '123456789012345.6789', '123456789012345.6781']);
    expect(notes).toHaveLength(2);
  });

  test('are Excel dates if a column of microseconds has only whole milliseconds', async () => {
    const ms = seconds('2026-01-01T00:00Z') * 1000n;
    const fine = await saved([times(6, ms * 1000n, (ms + 250n) * 1000n)], 'xlsx');
    expect(fine).toMatchObject({ rows: (await saved([times(3, ms, ms + 250n)], 'xlsx')).rows, notes: [] });
  });

  test('do not cut microseconds in Excel', async () => {
    const { rows, notes } = await saved([{ ...times(6, seconds('2026-01-01T00:00Z') * 1_000_000n + 1n), zone: '+01:00' }], 'xlsx');
    expect([rows[1], notes]).toEqual([['2026-01-01T01:00:00.000001+01:00'], [expect.stringContaining('only to the millisecond')]]);
  });

  test.each([
    ['csv', 0],
    ['parquet', 0],
    ['csv-comma', 1],
    ['xlsx', 1],
  ] as const)('include the repeated hour only for local times: %s', async (format, count) => {
    const cells = ['2026-10-24T23:30Z', '2026-10-25T00:30Z', '2026-10-25T01:30Z', '2026-10-25T02:30Z'].map(seconds);
    const { notes } = await saved([{ ...times(0, ...cells), zone: 'Europe/Berlin' }], format);
    expect(notes).toEqual(Array(count).fill(expect.stringContaining('repeats when summer time ends (rows: 2)')));
  });

  test('change texts only in CSV, with a note for each kind of change', async () => {
    const cells = ['=1+1', '\u001b[2J', '007', '1234567890123456789', ''];
    const { rows, notes, file } = await saved([text('Id', ...cells)]);
    expect(rows.flat().slice(1)).toEqual([' =1+1', '\ufffd[2J', '007', '1234567890123456789', '']);
    expect(file).not.toContain('\n\n');
    expect(notes).toEqual(['a space is put', 'control characters', 'Read "Id" as text'].map((part) => expect.stringContaining(part)));
    for (const format of ['xlsx', 'parquet'] as const)
      expect(await saved([text('Id', ...cells)], format)).toMatchObject({ rows: ['Id', ...cells].map((cell) => [cell]), notes: [] });
  });
});
