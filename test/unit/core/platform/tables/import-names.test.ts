/** An import gives columns the names that the owner chose, and tells equal names apart. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { parseImportOptions } from '../../../../../core/cli/datasets/import-flags.ts';
import { withOptions } from '../../../../../core/dataset/import/options.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import type { ImportChoices } from '../../../../../core/platform/tables/home-tables.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';

const wide = 'time,Power (kW),Power (kW),state\n2026-01-30T00:10Z,1.5,20.25,on\n2026-01-30T00:20Z,2.5,21.25,off\n';
const long = 'time,sensor,value\n2026-01-30T00:10Z,a,1\n2026-01-30T00:10Z,b,2\n2026-01-30T00:20Z,a,3\n2026-01-30T00:20Z,b,4\n';

async function imported(text: string, choices: Partial<ImportChoices>) {
  const home = mkdtempSync(join(tmpdir(), 'vouchsafe-names-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const file = join(home, 'readings.csv');
  writeFileSync(file, text);
  const tables = new HomeTables(home, loadPoseidon, testKeys);
  const { columns, report } = await tables.importTable(file, `0x${'01'.repeat(32)}`, { units: new Map(), ...choices }, {});
  return { columns, titles: columns.map(({ title }) => title), report };
}

test('renames columns by name or number, and keeps their units', async () => {
  const { columns, titles } = await imported(wide, { answers: parseImportOptions({ rename: ['3= West ', 'time=When', 'state=Mode'] }) });
  expect(titles).toEqual(['When', 'Power (kW)', 'West', 'Mode']);
  expect(columns[2]).toMatchObject({ unit: 'kW', decimals: 2 });
});

test('a preset repeats the choice of one of two equal names, and a later option overrides its new name', async () => {
  const { report } = await imported(wide, { picked: [0, 2], answers: { names: { 3: 'West' } } });
  const preset = { columns: report.chosen ?? [], answers: report.answers };
  expect((await imported(wide, preset)).columns).toMatchObject([{ title: 'time' }, { title: 'West', decimals: 2 }]);
  expect((await imported(wide, { ...preset, answers: withOptions(report.answers, { names: { 3: 'East' } }) })).titles).toEqual([
    'time',
    'East',
  ]);
  expect((await imported(wide, { columns: ['Power (kW)'] })).titles).toEqual(['time', 'Power (kW)', 'Power (kW)']);
});

test('a renamed import does not count as having other columns than the same file without new names', async () => {
  const plain = await imported(wide, {});
  const renamed = await imported(wide, { answers: { names: { 2: 'East' } } });
  expect(renamed.report.source.reading).not.toBe(plain.report.source.reading);
});

test('renames a sensor, and reports one that the file lacks', async () => {
  const { titles, report } = await imported(long, { answers: { sensor: ['sensor'], names: { b: 'Boiler', c: 'Cellar' } } });
  expect(titles).toEqual(['time', 'a', 'Boiler']);
  expect(report.decisions.map(english)).toContain('The file has no sensor "c", so its new name is not used.');
});

test.each([
  [{ 'Power (kW)': 'West' }, 'The columns 2 and 3 both have the name'],
  [{ 2: 'state' }, 'Two columns would have the name "state"'],
  [{ 2: ' ' }, 'is empty, too long'],
  [{ 2: 'ä'.repeat(150) }, 'is empty, too long'],
  [{ 2: 'a\u202eb' }, 'invisible characters'],
  [{ 5: 'West' }, 'The file has no column "5"'],
])('refuses the new names of case %#', async (names, message) => {
  await expect(imported(wide, { answers: { names } })).rejects.toThrow(message);
});
