/** Finds the readings that an older importer removed. An answer of the owner stands in for the older rules. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ImportOptions } from '../../../../../core/dataset/import/options.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import type { EarlierImport } from '../../../../../core/platform/tables/gap-check.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { writeTableDocument } from '../../../../../core/platform/tables/table-folder.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';

const id = `0x${'11'.repeat(32)}` as const;
const csv = (header: string, ...minutes: string[]) =>
  `time,${header}\n${minutes.flatMap((rows, at) => rows.split(' ').map((row) => `2026-07-01T12:${10 + at}:00Z,${row}\n`)).join('')}`;
const moulding = csv('heat,quality', '230.5,Good', '261.5,Bad', '231.5,Good', '0,Bad', '255,Bad', '240,Stale');
const bad = { codes: { Bad: 'bad' } } as const;

async function imported(text: string, answers: ImportOptions, isNew = false) {
  const home = mkdtempSync(join(tmpdir(), 'gap-check-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const tables = new HomeTables(home, loadPoseidon, testKeys);
  writeFileSync(join(home, 'a.csv'), text);
  const { source } = (await tables.importTable(join(home, 'a.csv'), id, { units: new Map(), answers }, {})).report;
  await tables.finishImport(id);
  const { areGapsChecked: _, ...document } = await tables.document(id);
  if (!isNew) await writeTableDocument(tables.ownFiles(id), document);
  const known = { answers: {}, presets: [], outliers: source.outliers ?? [], leftOut: source.beyond.columns };
  return { home, tables, check: (more: Partial<EarlierImport> = {}) => tables.removedReadings(id, { ...known, ...more }, {}) };
}

test('counts once the gaps that a new import would keep as readings, and reports them until the owner confirms', async () => {
  const { home, tables, check } = await imported(moulding, bad);
  const found = [{ title: 'heat', count: 2, example: '261.5' }];
  expect(await Promise.all([check(), check()])).toEqual([found, found]);
  expect(readdirSync(dirname(tables.ownFolder(id)))).toHaveLength(1);
  await tables.saveOwn(id, join(home, 'copy.csv'), {});
  expect(readFileSync(join(home, 'copy.csv'), 'utf8')).toBe(moulding);

  rmSync(join(tables.ownFolder(id), 'original'));
  expect(await check()).toEqual(found);
  await tables.confirmGaps(id);
  expect(await check()).toEqual([]);
});

test('finds a machine that lost all its readings, and machines that shared a column', async () => {
  const text = csv('machine,heat,quality', 'A,70,Good B,20,Bad', 'A,71,Good B,21,Bad');
  expect(await (await imported(text, bad)).check()).toMatchObject([{ title: 'B heat', count: 2 }]);
  expect(await (await imported(text, { ...bad, split: [] })).check()).toMatchObject([{ title: 'heat', count: 2 }]);
});

test('raises no alarm for a new import, or for gaps that are still gaps', async () => {
  expect(await (await imported(moulding, bad, true)).check()).toEqual([]);
  expect(await (await imported(moulding, {})).check()).toEqual([]);
});

test("does not report gaps that the owner's preset or import options explain", async () => {
  const presets = [{ header: ['time', 'heat', 'quality'], answers: bad }];
  expect(await (await imported(moulding, bad)).check({ presets })).toEqual([]);
  expect(await (await imported(moulding, { missing: ['231.5'] })).check()).toEqual([]);
});

test('raises no alarm for an outlier, also if the lineage is lost', async () => {
  const text = csv('heat,quality', ...Array.from({ length: 40 }, (_, row) => `${row === 9 ? 765_432_198_765 : 20 + row / 10},Good`));
  const { tables, check } = await imported(text, { outliers: { heat: 'missing' } });
  expect(await tables.emptyCells(id, 1, 0, 40, {})).toBe(1);
  expect(await check({ outliers: [], leftOut: null })).toEqual([]);
});
