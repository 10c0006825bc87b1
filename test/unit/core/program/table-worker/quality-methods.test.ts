/** Tests the quality report on stored tables. The test `healthy` itself has its own tests. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import type { TableDestination } from '../../../../../core/dataset/import/rows/filled-table.ts';
import { BLOCK_ROWS } from '../../../../../core/dataset/table/constants.ts';
import { blocksOf } from '../../../../../core/dataset/table/exported.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { writeNote } from '../../../../../core/platform/tables/keyed-folder.ts';
import { writeTableFolder } from '../../../../../core/platform/tables/table-folder.ts';
import { storedFindings } from '../../../../../core/program/table-worker/quality-methods.ts';
import { openTables } from '../../../../../core/program/table-worker/table-datasets.ts';
import { summarize } from '../../../../../core/proofs/quality-report/summary.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';
import { type FilledColumn, tableOf } from '../../../../kit/tables/small-table.ts';

const home = mkdtempSync(join(tmpdir(), 'vouchsafe-quality-'));
afterAll(() => rmSync(home, { recursive: true }));
const tables = openTables(home, loadPoseidon, testKeys);

type Cell = (row: number) => number | null;
const sensor = (row: number) => 5000 + Math.round(1000 * Math.sin(row / 50)) + ((row * row) % 97);
const except = (firstRow: number, endRow: number, value: number | null) => (row: number) =>
  row >= firstRow && row < endRow ? value : sensor(row);
/** The times are milliseconds, so a table has 100 rows a second. */
const steady = (row: number) => 10 * row;
let count = 0;

async function store(rows: number, time: Cell | null, ...numbers: Cell[]): Promise<Hex> {
  const cellsOf = (cell: Cell) =>
    Array.from({ length: rows }, (_, row) => cell(row)).map((value) => (value === null ? null : BigInt(value)));
  const columns: FilledColumn[] = numbers.map((cell, index) => {
    return { kind: 'number', title: `sensor ${index}`, unit: '', decimals: 0, rounded: false, cells: cellsOf(cell) };
  });
  if (time !== null) columns.unshift({ kind: 'time', title: 'time', unit: 's', decimals: 3, rounded: false, cells: cellsOf(time) });
  const table = tableOf(columns);
  const fill = async ({ put }: TableDestination) => {
    for await (const block of blocksOf(table)) put(block);
    return table;
  };
  const datasetId: Hex = `0x${++count}`;
  await writeTableFolder(tables.ownFiles(datasetId), fill, null, undefined);
  return datasetId;
}

const reportOn = async (...table: Parameters<typeof store>) => tables.qualityReport(await store(...table), {});
const kindsOf = ({ columns }: Awaited<ReturnType<typeof reportOn>>) => columns.map(({ findings }) => findings.map(({ kind }) => kind));

test('locates the faults, and finds a shorter period and a choice of columns without them', async () => {
  const report = await reportOn(2000, steady, sensor, except(500, 600, 5000), () => 7);
  expect(kindsOf(report)).toEqual([[], ['frozen'], ['dead']]);
  expect(report.columns[1]?.findings[0]?.faults).toEqual([{ firstRow: 501, lastRow: 600, period: { firstMs: 5000, lastMs: 5990 } }]);
  expect(report.parts).toEqual([
    { columns: [1, 2], fromMs: 6000, toMs: null, rows: 1400 },
    { columns: [1], fromMs: null, toMs: null, rows: 2000 },
  ]);
});

test('checks a part again, because a shorter period has stricter thresholds', async () => {
  // The whole column may have three spikes, but its last 2,400 rows only two.
  const spiky = (row: number) => ([2500, 2600, 2700].includes(row) ? 50_000 : sensor(row));
  const report = await reportOn(3000, steady, except(500, 600, 5000), spiky);
  expect(kindsOf(report)).toEqual([['frozen'], []]);
  expect(report.parts[0]).toEqual({ columns: [1, 2], fromMs: 6000, toMs: 25_000, rows: 1900 });
});

test('offers no period of a table without times, or if too few rows remain', async () => {
  const untimed = await reportOn(2000, null, except(500, 600, 5000));
  expect(untimed).toMatchObject({ columns: [{ findings: [{ faults: [{ firstRow: 501, period: null }] }] }], parts: [] });
  expect((await reportOn(400, steady, except(150, 250, null))).parts).toEqual([]);
});

test('measures holes by the interval of each column, also across blocks and at the ends', async () => {
  const rows = BLOCK_ROWS + 100;
  const slow = (row: number) => (row % 10 === 0 ? sensor(row / 10) : null);
  const withUntimedEnd = (row: number) => (row < rows - 5 ? steady(row) : null);
  const cells = [
    slow,
    except(50, 52, null),
    except(BLOCK_ROWS - 1, BLOCK_ROWS + 2, null),
    except(0, 4, null),
    except(rows - 9, rows, null),
  ];
  const { columns } = await reportOn(rows, withUntimedEnd, ...cells);
  const holes = columns.map(({ findings }) => findings.flatMap(({ faults }) => faults.map(({ firstRow, lastRow }) => [firstRow, lastRow])));
  expect(holes).toEqual([[], [], [[BLOCK_ROWS - 1, BLOCK_ROWS + 3]], [[1, 5]], [[rows - 9, rows - 5]]]);
});

test('lists only the first faults of a kind', async () => {
  const { columns } = await reportOn(2000, (row) => steady(row) + 100 * Math.floor(row / 10), sensor);
  expect(columns[0]?.findings).toMatchObject([{ kind: 'hole', faults: { length: 100 }, hasMore: true }]);
});

test('does not call a counter, a switch or a short column broken', async () => {
  const counter = (row: number) => 100 * row;
  const onOff = (row: number) => Math.floor(row / 300) % 2;
  expect((await reportOn(2000, steady, counter, onOff)).columns).toMatchObject([
    { unsuited: 'counter', findings: [] },
    { unsuited: 'on-off', findings: [] },
  ]);
  for (const rows of [1, 200]) expect((await reportOn(rows, steady, sensor)).columns).toMatchObject([{ isShort: true, findings: [] }]);
});

test('keeps the results, so that neither a list nor the report reads the table twice', async () => {
  const datasetId = await store(2000, steady, sensor, except(500, 600, 5000));
  const folder = tables.ownFiles(datasetId);
  expect(storedFindings(folder)).toBeUndefined();
  expect(await tables.countFindings(datasetId, {})).toEqual({ state: 'checked', columns: 1 });
  expect(storedFindings(folder)).toEqual({ state: 'checked', columns: 1 });
  const report = await tables.qualityReport(datasetId, {});
  rmSync(join(folder.path, 'table'));
  expect(await tables.qualityReport(datasetId, {})).toEqual(report);
});

test("ignores the results of the test's first edition", async () => {
  const datasetId = await store(2000, steady, except(500, 600, 5000));
  const folder = tables.ownFiles(datasetId);
  await writeNote(folder, 'quality-count.json', '0');
  await writeNote(folder, 'quality-report.json', JSON.stringify({ rows: 2000, columns: [], parts: [] }));
  expect(storedFindings(folder)).toBeUndefined();
  expect(kindsOf(await tables.qualityReport(datasetId, {}))).toEqual([['frozen']]);
});

/** The logger stops for a third of the period. */
const withOutage = (row: number) => steady(row) + (row < 3000 ? 0 : 20_000);

test('sums up each hole once, and puts faulty sensors before holes and long faults before short ones', async () => {
  const slow = (row: number) => (row % 4 === 0 ? sensor(row / 4) : null);
  const unplugged = except(1000, 1100, null);
  const cells = [sensor, slow, except(200, 220, null), unplugged, unplugged, except(500, 600, 5000), except(500, 700, 5000)];
  const { entries, faulty } = summarize((await reportOn(4000, withOutage, ...cells)).columns);
  const lines = entries.map((entry) => [
    (entry.sharedBy ?? [entry]).map(({ position }) => position).join(),
    ...entry.findings.flatMap(({ faults }) => faults.map(({ lastRow }) => lastRow)),
  ]);
  expect(lines).toEqual([['7', 700], ['6', 600], ['1,2,3,4,5,6,7', 3001], ['4,5', 1101], ['3', 221], ['1'], ['2'], ['4'], ['5']]);
  expect(faulty).toBe(3);
});

test('sums up a long outage of one column once', async () => {
  const report = await reportOn(2000, steady, except(500, 1500, null));
  expect(kindsOf(report)).toEqual([['gone', 'hole']]);
  expect(summarize(report.columns).entries).toMatchObject([{ findings: [{ kind: 'gone', faults: { length: 1 } }] }]);
});

test("a list does not count a logger's outage as findings in each column", async () => {
  const count = async (...cells: Cell[]) => tables.countFindings(await store(4000, withOutage, ...cells), {});
  expect(await count(sensor, sensor)).toEqual({ state: 'holes', columns: 0 });
  expect(await count(sensor, except(500, 600, 5000))).toEqual({ state: 'checked', columns: 1 });
});
