/** An import must store the same times that the user saw when inspecting the file. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';

test.each([
  ['the time zone from a title line of the file', 'Time zone: Asia/Tokyo\n', {}, '2026-01-29'],
  ["the user's time zone instead of the zone in the title line", 'Time zone: Asia/Tokyo\n', { zone: 'UTC' }, '2026-01-30'],
  ['the written times if no zone is given', '', {}, '2026-01-30'],
])('uses %s', async (_, title, importOptions, dayInUtc) => {
  const home = mkdtempSync(join(tmpdir(), 'vouchsafe-zone-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const file = join(home, 'readings.csv');
  writeFileSync(file, `${title}time,value\n2026-01-30 00:10,1.5\n2026-01-30 00:20,2.5\n`);
  const tables = new HomeTables(home, loadPoseidon, testKeys);
  const datasetId = `0x${'01'.repeat(32)}` as const;
  await tables.importTable(file, datasetId, { units: new Map(), answers: importOptions }, {});
  await tables.finishImport(datasetId);
  expect((await tables.extent(datasetId, {})).period).toEqual([dayInUtc, dayInUtc]);
});
