/**
 * Invariant: a dataset that gets its zone later equals one that was imported with that zone, and nothing of it can be sent before.
 * The expected instants come from Temporal.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parquetMetadata } from 'hyparquet';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { english } from '../../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../../core/dataset/import/options.ts';
import { csvOf } from '../../../../../core/dataset/table/csv.ts';
import type { CutChoice } from '../../../../../core/dataset/table/cut-choice.ts';
import type { OpenHome } from '../../../../../core/platform/member/home/open-home.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { recordReader } from '../../../../../core/platform/rules/documents/documents.ts';
import { exportTable } from '../../../../../core/platform/tables/export/export-table.ts';
import { cleanUpFolders, datasetPaths } from '../../../../../core/platform/tables/home-folders.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { withTable } from '../../../../../core/platform/tables/table-folder.ts';
import { requireDataset, requireKnownZone } from '../../../../../core/trade/datasets/datasets.ts';
import { importDataset } from '../../../../../core/trade/datasets/import.ts';
import { importSettingsDocument } from '../../../../../core/trade/datasets/import-presets.ts';
import { lineageOf } from '../../../../../core/trade/datasets/lineage.ts';
import { overlapFinder } from '../../../../../core/trade/datasets/overlaps.ts';
import { makePart, planPart } from '../../../../../core/trade/datasets/parts.ts';
import { setDatasetZone } from '../../../../../core/trade/datasets/zone.ts';
import type { KnownRequest } from '../../../../../core/trade/market/requests/published-requests.ts';
import type { ImportRequest } from '../../../../../core/trade/operations/datasets.ts';
import { Matcher } from '../../../../../core/trade/owner/matcher.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';
import { MemoryDocuments } from '../../../../kit/services/services-scene.ts';

const BERLIN = 'Europe/Berlin';
const AUTUMN = '2026-10-24T22:00Z';
let folder = '';
let home = '';
let tables: HomeTables;
let openHome: OpenHome;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'vouchsafe-zone-'));
  home = join(folder, 'home');
  mkdirSync(home);
  tables = new HomeTables(home, loadPoseidon, testKeys);
  const documents = new MemoryDocuments();
  let nowMs = 0;
  openHome = {
    documents,
    clock: { nowMs: () => nowMs++ },
    random: { bytes: randomBytes },
    folders: tables,
    tables: Promise.resolve(tables),
    keysOf: () => ({ account: { address: `0x${'10'.repeat(20)}` } }),
    ...recordReader(documents, (error) => expect.fail(error.code)),
  } as unknown as OpenHome;
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Returns the times of a logger that writes for six hours. */
function timesFrom(start: string, zone = BERLIN, seconds = 300): Temporal.ZonedDateTime[] {
  const first = Temporal.Instant.from(start).toZonedDateTimeISO(zone);
  return Array.from({ length: (6 * 3600) / seconds }, (_, row) => first.add({ seconds: row * seconds }));
}
const rowsOf = (times: readonly Temporal.ZonedDateTime[]) => times.map((time, row) => `${time.toPlainDateTime()},${row}`);
const exportedRows = (times: readonly Temporal.ZonedDateTime[]) =>
  times.map((time, row) => `${time.toPlainDateTime()}${time.offset},${row}`);
const byTime = (rows: readonly string[]) => rows.toSorted((left, right) => left.slice(0, 19).localeCompare(right.slice(0, 19)));

async function imported(rows: readonly string[], answers: ImportOptions = {}, more: Partial<ImportRequest> = {}, header = 'time,count') {
  const path = join(folder, 'logger.csv');
  writeFileSync(path, [header, ...rows, ''].join('\n'));
  return (await importDataset(openHome, { path, columns: null, pseudonymIndex: 0, answers, ...more }, {})).work.datasetId;
}

async function stored(datasetId: Hex): Promise<string[]> {
  const pieces = await withTable(tables.ownFiles(datasetId), (table) => Array.fromAsync(csvOf(table)));
  return Buffer.concat(pieces).toString().trim().split('\n').slice(1);
}

async function cut(datasetId: Hex, choice: CutChoice): Promise<Hex> {
  return (await makePart(openHome, await planPart(openHome, await requireDataset(openHome, datasetId), choice), {})).work.datasetId;
}

const setZone = (datasetId: Hex, zone = BERLIN, repeatedHour?: 'summer' | 'standard') =>
  setDatasetZone(openHome, datasetId, { zone, repeatedHour }, {});

const orders = {
  'as logged': (rows: string[]) => rows,
  'newest first': (rows: string[]) => rows.toReversed(),
  sorted: byTime,
  'sorted, newest first': (rows: string[]) => byTime(rows).toReversed(),
};
const changes = [
  [BERLIN, AUTUMN, 300],
  [BERLIN, AUTUMN, 3600],
  [BERLIN, '2026-03-28T22:00Z', 300],
  ['America/St_Johns', '2010-11-07T00:00Z', 300],
  ['America/St_Johns', '2010-03-14T00:00Z', 300],
  ['Australia/Lord_Howe', '2026-04-04T12:00Z', 300],
] as const;

test.each(changes.flatMap((change) => Object.keys(orders).map((order) => [...change, order as keyof typeof orders] as const)))(
  'finds the instants in %s from %s, every %i s, %s',
  async (zone, start, seconds, order) => {
    const times = timesFrom(start, zone, seconds);
    const rows = orders[order](rowsOf(times));
    expect(await stored(await imported(rows, { zone }))).toEqual(exportedRows(times));
    const later = await imported(rows, {}, { original: false });
    await setZone(later, zone);
    expect(await stored(later)).toEqual(exportedRows(times));
  },
);

test('moves rows from one block to another', async () => {
  const times = timesFrom('2026-10-24T20:30Z', BERLIN, 1);
  const datasetId = await imported(rowsOf(times));
  await setZone(datasetId);
  expect((await stored(datasetId)).join()).toBe(exportedRows(times).join());
});

test('pairs the sorted rows of each sensor', async () => {
  const times = timesFrom(AUTUMN);
  const rows = byTime(rowsOf(times).flatMap((row) => ['oven', 'kiln'].map((sensor) => row.replace(',', `,${sensor},`))));
  const expected = exportedRows(times).map((line, row) => `${line},${row}`);
  expect(await stored(await imported(rows, { zone: BERLIN }, {}, 'time,sensor,value'))).toEqual(expected);
  const later = await imported(rows, {}, {}, 'time,sensor,value');
  await setZone(later);
  expect(await stored(later)).toEqual(expected);
});

test('asks about an hour that is there only once, and changes nothing until the answer', async () => {
  const rows = ['01:30', '02:00', '02:30', '03:00', '03:30'].map((time, row) => `2026-10-25T${time}:00,${row}`);
  const datasetId = await imported(rows);
  await expect(setZone(datasetId)).rejects.toMatchObject({ code: 'DATASET_HOUR_UNCLEAR' });
  expect(await stored(datasetId)).toEqual(rows);
  await setZone(datasetId, BERLIN, 'standard');
  expect((await stored(datasetId))[1]).toBe('2026-10-25T02:00:00+01:00,1');
});

test('refuses a repeated hour whose two passes were sorted into each other', async () => {
  const datasetId = await imported(rowsOf(timesFrom(AUTUMN).map((time, row) => time.add({ seconds: row }))));
  await expect(setZone(datasetId, BERLIN, 'summer')).rejects.toMatchObject({ code: 'DATASET_ZONE_NOT_SET' });
});

const events = (times: string) => times.split(' ').map((time, row) => `2026-10-25T${time}:00,${row}`);

test('takes no answer for irregular times that step back, also in a part', async () => {
  const datasetId = await imported(events('01:05 01:20 01:41 02:13 02:48 02:07 02:31 03:02 03:30 03:55'));
  const part = await cut(datasetId, { fromMs: Date.parse('2026-10-25T01:10Z') });
  for (const id of [datasetId, part]) await expect(setZone(id, BERLIN, 'summer')).rejects.toMatchObject({ code: 'DATASET_ZONE_NOT_SET' });
});

test('takes no answer if an added file steps back', async () => {
  const first = await imported(events('01:05 01:20 01:41 02:13 02:48'));
  const update = { datasetId: first, mode: 'add', acceptsChanges: true } as const;
  const second = await imported(events('02:07 02:31 03:02 03:30 03:55'), {}, { update });
  await expect(setZone(second, BERLIN, 'summer')).rejects.toMatchObject({ code: 'DATASET_ZONE_NOT_SET' });
});

test('takes the answer for irregular times that never step back, also in a part and a later version', async () => {
  const first = await imported(events('01:05 01:20 01:41 02:13 02:48 03:02'));
  await cut(first, { fromMs: Date.parse('2026-10-25T01:10Z') });
  const second = await imported(events('03:30 03:55'), {}, { update: { datasetId: first, mode: 'add' } });
  expect((await setZone(second, BERLIN, 'standard')).changed).toHaveLength(3);
  expect((await stored(second))[3]).toBe('2026-10-25T02:13:00+01:00,3');
});

test('refuses a zone whose skipped hour has rows, and then takes an offset', async () => {
  const rows = ['01:40', '02:10', '02:40', '03:00', '03:20', '04:00'].map((time, row) => `2026-03-29T${time}:00,${row}`);
  const datasetId = await imported(rows);
  await expect(setZone(datasetId)).rejects.toThrow('rows in that hour: 2');
  await setZone(datasetId, '+01:00');
  expect(await stored(datasetId)).toEqual(await stored(await imported(rows, { zone: '+01:00' })));
});

test('marks another column of times without a zone, and converts only that column', async () => {
  const rows = [1, 2, 3].map((day) => `2026-07-0${day}T10:00:00Z,2026-06-1${day} 08:00:00,${day}`);
  const datasetId = await imported(rows, {}, { acceptsAssumed: true }, 'time,serviced,count');
  await expect(requireKnownZone(openHome, datasetId)).rejects.toMatchObject({ code: 'DATASET_ZONE_UNKNOWN' });
  await setZone(datasetId);
  expect((await stored(datasetId))[0]).toBe(`2026-07-01T12:00:00+02:00,${Date.parse('2026-06-11T06:00Z') / 1000},1`);
});

test('stops at a column in which only some times have a zone', async () => {
  const rows = ['2026-07-01T10:00:00Z,1', '2026-07-01T11:00:00,2', '2026-07-01T12:00:00Z,3'];
  await expect(imported(rows, {}, { acceptsAssumed: true })).rejects.toMatchObject({ code: 'IMPORT_NEEDS_OWNER' });
});

test('makes no payload until the zone is given, and keeps the first zone', async () => {
  const datasetId = await imported(['2026-07-01 10:00,1', '2026-07-01 11:00,2']);
  const work = await requireDataset(openHome, datasetId);
  await expect(tables.commit(work, {})).rejects.toMatchObject({ code: 'DATASET_ZONE_UNKNOWN' });
  await setZone(datasetId);
  expect((await tables.commit(work, {})).datasetRoot).toBe(await tables.recomputeOwn(work, {}));
  expect((await setZone(datasetId)).notes).toEqual([]);
  expect((await setZone(datasetId, 'UTC')).notes.map(english)).toEqual([expect.stringContaining(`already has the time zone ${BERLIN}`)]);
  expect((await stored(datasetId))[0]).toBe('2026-07-01T10:00:00+02:00,1');
  await tables.saveOwn(datasetId, join(folder, 'saved.csv'), {});
  expect(readFileSync(join(folder, 'saved.csv'))).toEqual(readFileSync(join(folder, 'logger.csv')));
});

test('exports times of an unknown zone as written', async () => {
  const datasetId = await imported(['2026-07-01 10:00,1', '2026-07-01 11:00,2']);
  for (const format of ['csv-comma', 'parquet'] as const)
    await withTable(tables.ownFiles(datasetId), (table) =>
      exportTable(table, { path: join(folder, format), format, replaces: false }, '', {}),
    );
  expect(readFileSync(join(folder, 'csv-comma'), 'utf8')).toContain('time;count\n2026-07-01 10:00:00;1');
  expect(readFileSync(join(folder, 'datapackage.json'), 'utf8')).not.toMatch(/UTC|timeZone/);
  const { schema } = parquetMetadata(new Uint8Array(readFileSync(join(folder, 'parquet'))).buffer);
  expect(schema[1]?.logical_type).toMatchObject({ type: 'TIMESTAMP', isAdjustedToUTC: false });
});

test('gives the zone of a part to its source and versions, so that their overlaps stay known', async () => {
  const rows = rowsOf(timesFrom('2026-07-01T00:00Z'));
  const direct = await imported(rows, { zone: BERLIN });
  const first = await imported(rows);
  const part = await cut(first, { toMs: Date.parse('2026-07-01T03:00Z') });
  const second = await imported(rowsOf(timesFrom('2026-07-02T00:00Z')), {}, { update: { datasetId: first, mode: 'replace' } });
  await setZone(part);
  expect(await stored(first)).toEqual(await stored(direct));
  expect((await stored(second))[0]).toBe('2026-07-02T02:00:00+02:00,0');
  expect((await openHome.documents.load(importSettingsDocument(second)))?.settings.answers.zone).toBe(BERLIN);
  const lineage = await lineageOf(openHome, part);
  expect(lineage.period).toEqual({ firstMs: Date.parse('2026-07-01T00:00Z'), lastMs: Date.parse('2026-07-01T00:55Z') });
  expect((await overlapFinder(openHome))(lineage).yes).toEqual(expect.arrayContaining([direct, first]));
});

test('converts a daily part, but not one whose rows mix the repeated hour', async () => {
  const datasetId = await imported(rowsOf(timesFrom(AUTUMN)));
  const hourly = { every: { ms: 3_600_000, take: 'max' } } as const;
  const mixed = await cut(datasetId, hourly);
  const daily = await cut(datasetId, { every: { ms: 86_400_000, take: 'max' } });
  await expect(setZone(mixed)).rejects.toMatchObject({ code: 'DATASET_ZONE_NOT_SET' });
  expect((await setZone(datasetId)).changed.toSorted()).toEqual([datasetId, daily].toSorted());
  expect(await stored(daily)).toEqual(['2026-10-25T00:00:00+02:00,71']);
  await expect(requireKnownZone(openHome, mixed)).rejects.toMatchObject({ code: 'DATASET_ZONE_UNKNOWN' });
  expect(await stored(await cut(datasetId, hourly))).toHaveLength(6);
});

test('goes on with the first zone after a crash between two tables', async () => {
  const source = await imported(rowsOf(timesFrom('2026-07-01T00:00Z')));
  const ids = [source, await cut(source, { toMs: Date.parse('2026-07-01T03:00Z') })];
  let [, left] = ids as [Hex, Hex];
  vi.spyOn(tables, 'finishZone').mockImplementationOnce(async (datasetId) => {
    left = ids.find((id) => id !== datasetId) as Hex;
    await rename(datasetPaths.draft(home, datasetId), datasetPaths.next(home, datasetId));
    throw new Error('crash');
  });
  await expect(setZone(source)).rejects.toThrow('crash');
  await cleanUpFolders(home, ids);
  await setZone(left, 'Asia/Tokyo');
  for (const id of ids) expect((await stored(id))[0]).toBe('2026-07-01T02:00:00+02:00,0');
  expect(readdirSync(join(home, 'datasets'))).toHaveLength(2);
});

test('matches a requested period only once the zone is known', async () => {
  const datasetId = await imported(['2026-07-01 10:00,1', '2026-07-01 11:00,2']);
  const slots = [{ kind: 'time', asks: 'time', claims: [{ fact: 'latest', atMost: '2026-07-01T09:30:00Z' }] }];
  const request = { request: { requestId: '0x01' }, requirement: { version: 2, slots, keywords: [] } } as unknown as KnownRequest;
  const matcher = new Matcher(openHome, new AbortController().signal);
  const verdicts = async () => {
    const candidates = await matcher.candidates();
    return candidates.map(await matcher.matches(request)).map(({ verdict }) => verdict);
  };
  expect(await verdicts()).toEqual(['zone-unknown']);
  matcher.forget((await setZone(datasetId)).changed);
  expect(await verdicts()).toEqual(['meets']);
});
