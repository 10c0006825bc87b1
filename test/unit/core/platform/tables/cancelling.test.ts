/** All work that reads a whole table stops when it is cancelled, and leaves no file behind. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import type { TableDestination } from '../../../../../core/dataset/import/rows/filled-table.ts';
import { csvOf } from '../../../../../core/dataset/table/csv.ts';
import { blocksOf } from '../../../../../core/dataset/table/exported.ts';
import { numberFacts, timeFacts } from '../../../../../core/dataset/table/facts.ts';
import type { PeriodPromise } from '../../../../../core/features/feeds/rules/coverage.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import type { Delivery } from '../../../../../core/platform/rules/market/delivery-claim.ts';
import { copyTable } from '../../../../../core/platform/tables/table-copy.ts';
import { writeTableFolder } from '../../../../../core/platform/tables/table-folder.ts';
import { openTables } from '../../../../../core/program/table-worker/table-datasets.ts';
import type { Requirement } from '../../../../../core/proofs/conditions/requirement.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';
import { type FilledColumn, tableOf } from '../../../../kit/tables/small-table.ts';

const home = mkdtempSync(join(tmpdir(), 'vouchsafe-cancelling-'));
afterAll(() => rmSync(home, { recursive: true }));

const head = { decimals: 0, rounded: false };
const table = tableOf([
  { ...head, kind: 'time', title: 'time', unit: 's', cells: [0n, 60n] },
  { ...head, kind: 'number', title: 'speed', unit: '', cells: [1n, 2n] },
  { ...head, kind: 'text', title: 'state', unit: '', cells: ['on', 'off'] },
]);
const tables = openTables(home, loadPoseidon, testKeys);
const dataset = { datasetId: '0x01', seed: `0x${'11'.repeat(32)}` } as const;
const { datasetId } = dataset;
const offerId = '1';
const fill = async ({ put }: TableDestination) => {
  for await (const block of blocksOf(table)) put(block);
  return { columns: table.columns, rows: table.rows };
};
for (const folder of [tables.ownFiles(datasetId), tables.receivedFiles(offerId)]) await writeTableFolder(folder, fill, null, undefined);

const slot = { asks: 'state', kind: 'text', unit: '', claims: [{ fact: 'mostFrequent', atLeast: 'on' }] };
const requirement = { version: 2, slots: [slot], keywords: [] } as unknown as Requirement;
const speed = { asks: 'speed', kind: 'number' as const, unit: '', claims: [], tests: [{ test: 'flat' as const, readings: 1 }] };
const tested = { ...requirement, slots: [speed] };
const promised = {} as PeriodPromise;
const sealing = { innerKey: new Uint8Array(32), salt: new Uint8Array(32), origin: '', owner: `0x${'22'.repeat(20)}` } as const;
const target = { path: join(home, 'export.csv'), format: 'csv', replaces: false } as const;
const files = () => readdirSync(home, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());

test.for<[string, (options: { signal: AbortSignal }) => Promise<unknown>]>([
  ['the commitment', (options) => tables.commitment(dataset, options)],
  ['the facts', (options) => tables.facts(dataset, options)],
  ['the cells of a proof', (options) => tables.cells(datasetId, 1, options)],
  ['the search for colliding texts', (options) => tables.hasTextOfSameNumber(datasetId, requirement, [2], options)],
  ['the quality tests', (options) => tables.evaluateTests(datasetId, tested, [1], null, options)],
  ['the quality tests of a part', (options) => tables.evaluateTests(datasetId, tested, [1], {}, options)],
  ['the quality tests of received data', (options) => tables.evaluateReceivedTests(offerId, tested, [1], options)],
  ['the dry run of quality tests', (options) => tables.tryTests(datasetId, tested, [1], {}, options)],
  ['the quality report', (options) => tables.qualityReport(datasetId, options)],
  ['the quality report of received data', (options) => tables.receivedQualityReport(offerId, options)],
  ['the count of findings', (options) => tables.countFindings(datasetId, options)],
  ['the extent', (options) => tables.extent(datasetId, options)],
  ['the plan of a part', (options) => tables.cutPlan(datasetId, {}, options)],
  ['the contents of a part', (options) => tables.cutContents(datasetId, {}, options)],
  ['the facts of a part', (options) => tables.cutFacts(datasetId, {}, options)],
  ['the count of empty cells', (options) => tables.emptyCells(datasetId, 1, 0, 2, options)],
  ['a cut', (options) => tables.cut(datasetId, '0x02', {}, false, options)],
  ['a copy', ({ signal }) => copyTable(tables.ownFiles(datasetId), tables.importedFiles('0x02'), table.columns, signal)],
  ['a preview', (options) => tables.preview(dataset, 'rows', options)],
  ['the preview of a part', (options) => tables.cutPreview(datasetId, {}, 'rows', options)],
  ['the check of received data', (options) => tables.recompute(offerId, datasetId, options)],
  ['the extent of received data', (options) => tables.receivedExtent(offerId, options)],
  ['the check of a period', (options) => tables.checkPeriod(datasetId, promised, 0, options)],
  ['the coverage of a delivery', (options) => tables.receivedCoverage(offerId, promised, 0, options)],
  ['the check of a delivery', (options) => tables.matchesDelivery(offerId, {} as Delivery, options)],
  ['the sealing of a message', (options) => tables.seal(dataset, sealing, options)],
  ['an export', (options) => tables.export(offerId, target, options)],
])('cancels %s', async ([, work]) => {
  const before = files().length;
  const cancel = new AbortController();
  const working = work({ signal: cancel.signal });
  cancel.abort(new Error('cancelled'));
  await expect(working).rejects.toThrow('cancelled');
  expect(files()).toHaveLength(before);
});

test('pauses within the facts of a long column, and counts across the pause', async () => {
  const rows = 2 ** 22 + 2;
  const column = { cells: new Uint32Array(rows).fill(3, 1), values: rows - 1, least: 0n, spread: 1, sum: BigInt(rows - 1) };
  const cancelled = { signal: AbortSignal.abort(new Error('cancelled')) };
  await expect(numberFacts(column, rows, cancelled)).rejects.toThrow('cancelled');
  await expect(timeFacts(column, rows, 0, cancelled)).rejects.toThrow('cancelled');
  column.cells[0] = 3;
  expect((await timeFacts(column, rows, 0, {})).slice(3, 5)).toEqual([BigInt(rows), BigInt(Math.ceil(rows / 3600))]);
});

test('writes a block of a wide table in several pieces, between which an export can be cancelled', async () => {
  const cells = Array.from({ length: 600 }, (_, row) => String(row));
  const column: FilledColumn = { ...head, kind: 'text', title: 'state', unit: '', cells };
  const [, ...pieces] = await Readable.from(csvOf(tableOf(new Array(1024).fill(column)))).toArray();
  expect(pieces).toHaveLength(2);
  expect(Buffer.concat(pieces).toString()).toBe(cells.map((cell) => `${new Array(1024).fill(cell).join()}\n`).join(''));
});
