/** Finds the units that an older importer recorded wrongly. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { describeMisreadUnit, misreadUnits } from '../../../../../core/dataset/units/misread.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { writeTableDocument } from '../../../../../core/platform/tables/table-folder.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';

const home = mkdtempSync(join(tmpdir(), 'unit-check-'));
afterAll(() => rmSync(home, { recursive: true }));

const found = (title: string, unit: string) =>
  misreadUnits([{ kind: 'number', title, unit, decimals: 0, rounded: false }], () => []).map((each) => english(describeMisreadUnit(each)));

test.each([
  ['Flow (ML/d)', 'mL/d', 'in mL/d, but the file says "ML/d"'],
  ['stored_mWh', 'MW.h', 'in MWh, but the file says "mWh"'],
  ['Temp (degrees F)', 'deg.F', 'but the file says "degrees F"'],
  ['Temp (degrees C)', 'deg.Cel', 'but the file says "degrees C"'],
  ['Baro (mb)', 'MBy', 'in MB, but the file says "mb"'],
  ['Noise dB (A)', 'A', 'in A, but the file says "dB (A)"'],
  ['Acidity (pH)', 'pH', 'in picohenry'],
  ['Power (kVA)', 'kV.A', 'in kW'],
  ['X (g)', 'g', 'in gram, but the file\'s "g" can also mean something else'],
  ['Delta T (°C)', 'Cel', 'its name suggests differences'],
])('names "%s", recorded as %s', (title, unit, words) => {
  expect(found(title, unit)).toEqual([expect.stringContaining(words)]);
});

test.each([
  ['Temp (°C)', 'Cel'],
  ['Energy (kwh)', 'kW.h'],
  ['Volume (ml)', 'ml'],
  ['Baro (inHg)', '[in_i]{Hg}'],
  ['Count (cm-3)', '{cm-3}'],
  ['Level', 'm'],
  ['CO2 (ppm)', ''],
])('has no doubt about "%s", recorded as "%s"', (title, unit) => {
  expect(found(title, unit)).toEqual([]);
});

test('names a time zone with several meanings', () => {
  const time = (zone: string) => ({ kind: 'time', title: 'time', unit: 's', decimals: 0, rounded: false, zone }) as const;
  const args = misreadUnits([time('BST'), time('Europe/London')], () => []).map((each) => english(describeMisreadUnit(each)));
  expect(args).toEqual([expect.stringContaining('"BST" was read as Asia/Dhaka')]);
});

test('compares with the rows of the original file, until the owner confirms the units', async () => {
  const tables = new HomeTables(home, loadPoseidon, testKeys);
  const id = `0x${'11'.repeat(32)}` as const;
  const file = join(home, 'pump.csv');
  writeFileSync(file, 'time,P,Power (W)\n,psi,W\n2026-07-01T12:00:00Z,2.5,1.00 kW\n2026-07-01T12:10:00Z,2.6,2.00 kW\n');
  await tables.importTable(file, id, { units: new Map() }, {});
  await tables.finishImport(id);
  const document = await tables.document(id);
  expect(await tables.misreadUnits(id)).toEqual([]);

  // An older importer left these units, and no result of a check.
  const columns = document.columns.map((column, index) => ({ ...column, unit: ['s', 'bar', 'W'][index] as string }));
  await writeTableDocument(tables.ownFiles(id), { ...document, columns });
  rmSync(join(tables.ownFolder(id), 'misread-units.json'));
  expect(await tables.misreadUnits(id)).toEqual([
    { title: 'P', recorded: 'bar', inFile: 'psi' },
    { title: 'Power (W)', recorded: 'W', inFile: 'kW' },
  ]);
  await tables.confirmUnits(id);
  expect(await tables.misreadUnits(id)).toEqual([]);
});
