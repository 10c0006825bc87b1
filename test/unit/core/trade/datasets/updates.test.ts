/** Tests the updates of a dataset with real files and imports: what a version holds, what it reports, and which datasets it overlaps. */

import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { unmatchedColumns } from '../../../../../core/dataset/import/columns/matches.ts';
import { optionsOfPreset } from '../../../../../core/dataset/import/preset.ts';
import type { CutChoice } from '../../../../../core/dataset/table/cut-choice.ts';
import type { Link } from '../../../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../../../core/platform/member/home/open-home.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { recordReader } from '../../../../../core/platform/rules/documents/documents.ts';
import { KeyedFile } from '../../../../../core/platform/system/keyed-file.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { FileWorker } from '../../../../../core/program/table-worker/files.ts';
import { datasets, eraseDataset, removeDataset, requireDataset } from '../../../../../core/trade/datasets/datasets.ts';
import { importDataset, previewImport, proposeUpdate, similarFinder } from '../../../../../core/trade/datasets/import.ts';
import { importSettingsDocument } from '../../../../../core/trade/datasets/import-presets.ts';
import { lineageOf } from '../../../../../core/trade/datasets/lineage.ts';
import { overlapFinder } from '../../../../../core/trade/datasets/overlaps.ts';
import { makePart, planPart } from '../../../../../core/trade/datasets/parts.ts';
import { attachTerms, termsOfDataset } from '../../../../../core/trade/datasets/terms-of-use.ts';
import { requireNewest } from '../../../../../core/trade/datasets/updates.ts';
import { changesIn, histories } from '../../../../../core/trade/datasets/versions.ts';
import { describeDataset } from '../../../../../core/trade/market/catalogue/entries.ts';
import { datasetOperations, type ImportRequest } from '../../../../../core/trade/operations/datasets.ts';
import { lineageDocument } from '../../../../../core/trade/rules/datasets/dataset-record.ts';
import { haveSameReadings } from '../../../../../core/trade/rules/same-readings.ts';
import { remoteWorkers } from '../../../../../electron/processes/vault/workers.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';
import { MemoryDocuments } from '../../../../kit/services/services-scene.ts';
import { unzip, zipOf } from '../../../../kit/tables/zip.ts';

let folder = '';
let home = '';
let tables: HomeTables;
let openHome: OpenHome;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'vouchsafe-updates-'));
  home = join(folder, 'home');
  mkdirSync(home);
  tables = new HomeTables(home, loadPoseidon, testKeys);
  const documents = new MemoryDocuments();
  let nowMs = 0;
  openHome = {
    documents,
    clock: { nowMs: () => nowMs++ },
    outbox: { has: async () => false },
    random: { bytes: randomBytes },
    folders: tables,
    tables: Promise.resolve(tables),
    keysOf: (index: number) => ({ account: { address: `0x${`1${index}`.repeat(20)}` } }),
    ...recordReader(documents, (error) => expect.fail(error.code)),
  } as unknown as OpenHome;
});
afterEach(() => rmSync(folder, { recursive: true }));

const msOf = (hour: number) => Date.UTC(2026, 0, 1, hour);
const hours = (from: number, to: number) => ({ fromMs: msOf(from), toMs: msOf(to) });
const span = (effect: string, first: number, last: number) => ({ effect, firstMs: msOf(first), lastMs: msOf(last) });

/** Returns a file with the readings of the hours `from` to `to`, which is not included. `shift` moves their times. */
function csv(from: number, to: number, { header = 'time,flow,speed', shift = 0 } = {}): string {
  const rows = Array.from({ length: to - from }, (_, row) => from + row);
  return `${header}\n${rows.map((hour) => `${new Date(msOf(hour + shift)).toISOString()},${100 + hour}.5,${hour % 7}\n`).join('')}`;
}

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function imported(path: string, more: Partial<ImportRequest> = {}) {
  const result = await importDataset(openHome, { path, columns: null, pseudonymIndex: 0, ...more }, {});
  return { ...result, id: result.work.datasetId };
}
const add = (datasetId: Hex, path: string, more: Partial<ImportRequest> = {}, acceptsChanges = false) =>
  imported(path, { ...more, update: { datasetId, mode: 'add', acceptsChanges } });
const correct = (datasetId: Hex, path: string, more: Partial<ImportRequest> = {}, acceptsChanges = false) =>
  imported(path, { ...more, update: { datasetId, mode: 'correct', acceptsChanges } });
const replace = (datasetId: Hex, path: string, more: Partial<ImportRequest> = {}) =>
  imported(path, { ...more, update: { datasetId, mode: 'replace' } });

async function cut(datasetId: Hex, choice: CutChoice): Promise<Hex> {
  const planned = await planPart(openHome, await requireDataset(openHome, datasetId), choice);
  return (await makePart(openHome, planned, {})).work.datasetId;
}

async function originalsOf(datasetId: Hex): Promise<Record<string, Buffer>> {
  const path = join(folder, `${datasetId}.zip`);
  await tables.saveOwn(datasetId, path, {});
  return unzip(path);
}

/** Deletes a dataset's files and record as a deletion does, which keeps its lineage. */
const deleteDataset = (datasetId: Hex) => eraseDataset(openHome, datasetId, { isUnused: false });
const numbersOf = async (datasetId: Hex) => (await histories(openHome))(datasetId).existing.map(({ number }) => number);
const foldersInHome = () => readdirSync(join(home, 'datasets'));

describe('default names', () => {
  test.each([
    ['line1-2026-07.csv', 'line1-2026-08.csv', 'line1'],
    ['flow 1.csv', 'flow 2.csv', 'flow'],
    ['2026-07.csv', '2026-08.csv', '2026-07 +1'],
  ])('%s and %s make the dataset %s', async (first, second, name) => {
    const { work } = await imported(file(first, csv(0, 5)), { morePaths: [file(second, csv(5, 10))] });
    expect(work.name).toBe(name);
  });

  test.each([
    [{}, 'plant'],
    [{ name: 'Plant since 2026-07' }, 'Plant since 2026-07'],
  ])('adding a month drops the date only from a name that the file gave: %j', async (chosen, name) => {
    const { id } = await imported(file('plant-2026-07.csv', csv(0, 5)), chosen);
    expect((await add(id, file('plant-2026-08.csv', csv(5, 10)))).work.name).toBe(name);
  });

  test('a part is named after its source and days, differs from other parts, and keeps that name out of the catalogue', async () => {
    const { id } = await imported(file('plant.csv', csv(0, 72, { header: 'time,flow [l/s],speed' })));
    const nameOf = async (partId: Hex) => (await requireDataset(openHome, partId)).name;
    const days = await cut(id, hours(0, 48));
    expect(await nameOf(days)).toBe('plant (2026-01-01 – 2026-01-02)');
    expect(await nameOf(await cut(id, hours(1, 48)))).toBe('plant (2026-01-01 – 2026-01-02) 2');
    expect(await nameOf(await cut(days, { columns: [1], ...hours(0, 5) }))).toBe('plant, flow (2026-01-01)');
    expect((await describeDataset(openHome, await requireDataset(openHome, days), {})).title).toBe('flow, speed');
  });
});

describe('adding readings', () => {
  test('works month after month, also with archives and equal names, and keeps each file as it was', async () => {
    const files = {
      'first.zip': zipOf({ 'a.csv': csv(0, 5), 'b.csv': csv(5, 10), 'README.txt': 'About' }),
      'second.csv.gz': gzipSync(csv(10, 20)),
    };
    const [path = '', ...morePaths] = Object.entries(files).map(([name, content]) => file(name, content));
    const first = await imported(path, { morePaths, name: 'Boiler', pseudonymIndex: 1 });
    const terms = await attachTerms(openHome, first.id, 'For your own use.');

    let newest = first;
    for (const from of [20, 30, 40]) {
      newest = await add(first.id, file('export.csv', csv(from, from + 10)));
      expect(newest.changes).toEqual({
        before: { rows: from, period: { firstMs: msOf(0), lastMs: msOf(from - 1) } },
        after: { rows: from + 10, period: { firstMs: msOf(0), lastMs: msOf(from + 9) } },
        addedColumns: [],
        removedColumns: [],
        units: [],
        readings: { added: 20, overlapping: 0, changed: 0, removed: 0 },
        altersEarlier: false,
        spans: [span('kept', 0, from - 1), span('added', from, from + 9)],
      });
    }
    expect(newest.work).toMatchObject({ name: 'Boiler', pseudonymIndex: 1 });
    expect([await numbersOf(newest.id), await termsOfDataset(openHome, newest.id)]).toEqual([[1, 2, 3, 4], terms]);
    const exports = { 'export.csv': csv(20, 30), '4/export.csv': csv(30, 40), '5/export.csv': csv(40, 50) };
    const expected = Object.entries({ ...files, ...exports }).map(([name, content]) => [name, Buffer.from(content)]);
    expect(await originalsOf(newest.id)).toEqual(Object.fromEntries(expected));
    expect(foldersInHome()).toHaveLength(4);
  });

  test('writes no plaintext while it packs the stored files', async () => {
    const header = 'time,Geheim,speed';
    const { id } = await imported(file('a.csv', csv(0, 5, { header })), { morePaths: [file('b.csv', csv(5, 10, { header }))] });
    const seen = new Map<string, Buffer>();
    const write = KeyedFile.write.bind(KeyedFile);
    const spy = vi.spyOn(KeyedFile, 'write').mockImplementation((...args) => {
      for (const entry of readdirSync(home, { recursive: true, withFileTypes: true }))
        if (entry.isFile()) seen.set(join(entry.parentPath, entry.name), readFileSync(join(entry.parentPath, entry.name)));
      return write(...args);
    });
    const update = { datasetId: id, mode: 'add' } as const;
    const path = file('c.csv', csv(10, 15, { header }));
    await previewImport(openHome, { path, columns: null, update }, {});
    expect([foldersInHome(), await datasets(openHome)]).toMatchObject([[id.slice(2)], [{ datasetId: id }]]);
    await add(id, path).finally(() => spy.mockRestore());
    expect([...seen.keys()].filter((path) => /\.inputs.table$/.test(path))).not.toEqual([]);
    expect([...seen.values()].filter((bytes) => bytes.includes('Geheim'))).toEqual([]);
  });

  test('reads the new file with the stored settings', async () => {
    const answers = { dateOrder: 'day-first', zone: '+01:00', names: { '2': 'depth' }, units: { level: { unit: 'm' } } } as const;
    const january = file('january.csv', 'time,level,flow\n01/02/2024 10:00,5,1\n01/02/2024 11:00,6,2\n');
    let { id } = await imported(january, { answers, columns: [0, 1] });
    for (const month of ['04', '05']) {
      const { settings } = (await openHome.documents.load(importSettingsDocument(id))) ?? expect.fail('no settings');
      const path = file(`${month}.csv`, `time,level,flow\n03/${month}/2024 10:00,7,1\n03/${month}/2024 11:00,8,2\n`);
      const next = await add(id, path, { answers: optionsOfPreset(settings), units: settings.units, columns: settings.columns });
      expect(next.changes?.after.period?.lastMs).toBe(Date.parse(`2024-${month}-03T10:00Z`));
      expect(next.report.columns).toMatchObject([{ kind: 'time' }, { title: 'depth', unit: 'm' }]);
      id = next.id;
    }
  });

  test('refuses rows that overlap, until the owner accepts the result, and asks again the next time', async () => {
    const { id } = await imported(file('logs.zip', zipOf({ 'log-final.csv': csv(0, 10) })));
    const grown = file('log.csv', csv(5, 15).replace('107.5', '170.5'));
    const update = { datasetId: id, mode: 'add' } as const;
    const kept = await previewImport(openHome, { path: grown, columns: null, answers: { overlap: 'keep' }, update }, {});
    expect(kept.changes).toMatchObject({ readings: { added: 20, overlapping: 10, changed: 0 }, altersEarlier: true });
    const { isCorrection: _, ...asked } = await previewImport(openHome, { path: grown, columns: null, update }, {});
    expect(
      datasetOperations['dataset.previewUpdate'].response.parse(asked).report.questions.flatMap(({ answers }) => answers),
    ).toContainEqual({ overlap: 'correction' });

    const correction = { answers: { overlap: 'correction' } } as const;
    for (const more of [{}, correction]) await expect(add(id, grown, more)).rejects.toMatchObject({ code: 'DATASET_READINGS_CONFLICT' });
    expect(foldersInHome()).toHaveLength(1);
    await expect(add(id, grown, {}, true)).rejects.toMatchObject({ code: 'IMPORT_NEEDS_OWNER' });
    // The new file wins, although the name of the stored one suggests a correction.
    expect((await add(id, grown, correction, true)).changes?.readings).toEqual({ added: 10, overlapping: 0, changed: 1, removed: 0 });

    const conflicting = file('next.csv', csv(12, 20).replace('113.5', '131.5'));
    await expect(add(id, conflicting, correction)).rejects.toMatchObject({ code: 'DATASET_READINGS_CONFLICT' });
    expect((await add(id, file('next.csv', csv(12, 20)), correction)).changes?.after.rows).toBe(20);
    await expect(add(id, file('next.csv', csv(12, 20)), correction)).rejects.toMatchObject({ code: 'DATASET_NOTHING_ADDED' });
  });

  test("reads a file without a zone in the dataset's zone, and moves no stored time", async () => {
    const local = (from: number, to: number) => file('local.csv', csv(from, to).replaceAll('Z', ''));
    const { id } = await imported(local(0, 10), { answers: { zone: '+01:00' } });
    const second = await add(id, local(24, 30));
    expect(second.changes).toMatchObject({ after: { period: { firstMs: msOf(-1), lastMs: msOf(28) } }, altersEarlier: false });
    const third = await add(id, local(48, 50), { answers: { zone: '+03:00' } });
    expect(third.changes).toMatchObject({ after: { period: { firstMs: msOf(-1), lastMs: msOf(46) } }, altersEarlier: false });

    const withoutSettings = (await imported(file('a.csv', csv(0, 10)))).id;
    await openHome.documents.remove(importSettingsDocument(withoutSettings));
    expect((await add(withoutSettings, local(24, 30))).changes?.after.period?.lastMs).toBe(msOf(29));
  });

  test('never joins times of an unknown zone with times of a known one', async () => {
    const [zoned, local] = [file('a.csv', csv(0, 10)), file('b.csv', csv(24, 30).replaceAll('Z', ''))];
    const refusal = { code: 'DATASET_ZONE_UNKNOWN', message: expect.stringContaining('--zone') };
    await expect(add((await imported(zoned)).id, local)).rejects.toMatchObject(refusal);
    const { id } = await imported(local);
    await expect(add(id, zoned)).rejects.toMatchObject(refusal);
    const next = await add(id, file('c.csv', csv(30, 35).replaceAll('Z', '')));
    expect((await tables.document(next.id)).columns[0]?.zone).toBe('unknown');
  });

  test('needs no original, keeps none of the later files as the original, and is refused for a part', async () => {
    const { id } = await imported(file('a.csv', csv(0, 10)), { original: false });
    const next = file('b.csv', csv(10, 20));
    const added = await add(id, next, { original: true });
    const corrected = await correct(id, file('c.csv', csv(3, 5).replace('103.5', '130.5')));
    expect([added.changes?.after.rows, corrected.changes?.readings.changed]).toEqual([20, 1]);
    await expect(replace(await cut(id, hours(0, 5)), next)).rejects.toMatchObject({ code: 'DATASET_NOT_UPDATABLE' });
    for (const version of [added, corrected, await replace(id, next)]) expect((await tables.document(version.id)).original).toBeNull();
  });

  test('takes a file that lacks a chosen and renamed column, and continues that column later', async () => {
    const { id } = await imported(file('a.csv', csv(0, 10)), { columns: ['flow', 'speed'], answers: { names: { speed: 'Fan' } } });
    const second = await add(id, file('b.csv', csv(10, 20).replace(/,\w+$/gm, '')), await storedSettings(id));
    const third = await add(id, file('c.csv', csv(20, 30)), await storedSettings(second.id));
    expect([second.changes, third.changes]).toMatchObject([
      { readings: { added: 10 }, altersEarlier: false },
      { readings: { added: 20 }, addedColumns: [] },
    ]);
  });

  test('reads a column as the dataset does, if the file alone would give it another kind', async () => {
    const rows = (from: number, ...cells: string[]) =>
      `time,flow,batch\n${cells.map((cell, row) => `${new Date(msOf(from + row)).toISOString()},${cell}\n`).join('')}`;
    const { id } = await imported(file('a.csv', rows(0, '1.5,north', '2.5,south')));
    const { changes, report } = await add(id, file('b.csv', rows(2, 'closed,7', 'closed,8')));
    expect(changes).toMatchObject({ readings: { added: 2 }, addedColumns: [], altersEarlier: false });
    expect(report.columns.map(({ kind }) => kind)).toEqual(['time', 'number', 'text']);
    expect(report.decisions).toContainEqual({ template: expect.stringContaining('count as missing'), values: ['flow', 2] });
  });

  test('refuses another unit, and a column that has lost its unit', async () => {
    const { id } = await imported(file('a.csv', csv(0, 10)), { units: { flow: 'l/s' } });
    for (const units of [{ flow: 'l/min' }, {}])
      await expect(add(id, file('b.csv', csv(10, 20)), { units })).rejects.toMatchObject({ code: 'DATASET_COLUMNS_DIFFER' });
  });

  test('appends to a table without times, if the columns are the same', async () => {
    const { id } = await imported(file('a.csv', 'part,size\nbolt,1\nnut,2\n'));
    expect((await add(id, file('b.csv', 'part,size\nbolt,1.5\n'))).changes).toMatchObject({ after: { rows: 3 }, altersEarlier: false });
    await expect(add(id, file('b.csv', 'part,mass\nbolt,1\n'))).rejects.toMatchObject({ code: 'DATASET_COLUMNS_DIFFER' });
  });

  test('continues a dataset with one file for each sensor, also with a single file', async () => {
    const { id } = await imported(file('press.csv', csv(0, 10)));
    const second = await add(id, file('kiln.csv', csv(0, 10)), { answers: { overlap: 'sensors' } }, true);
    const third = await add(id, file('press-2026-02.csv', csv(10, 20)), await storedSettings(second.id));
    expect(third.report.columns.map(({ title }) => title)).toEqual(['time', 'press flow', 'press speed', 'kiln flow', 'kiln speed']);
    expect(third.changes).toMatchObject({ after: { rows: 20 }, altersEarlier: false });
  });

  test("works in the app's data process, which gets only the keys that it needs", async () => {
    const worker = new FileWorker({ hash: await loadPoseidon(), closeTables: async () => undefined });
    const context = { signal: new AbortController().signal, onProgress: () => undefined };
    const call = async (_: string, value: unknown) =>
      structuredClone(await worker.handlers['tables.work'](structuredClone(value), context));
    const remote = await remoteWorkers(async () => ({ call }) as unknown as Link).openTables(home, testKeys);
    Object.assign(openHome, { tables: Promise.resolve(remote) });
    const { id } = await imported(file('a.csv', csv(0, 5)), { morePaths: [file('b.csv', csv(5, 10))] });
    await expect(add(id, file('c.csv', csv(8, 20)))).rejects.toMatchObject({ code: 'DATASET_READINGS_CONFLICT' });
    expect((await add(id, file('c.csv', csv(10, 20)))).changes?.after.rows).toBe(20);
    expect((await changesIn(openHome, (await requireNewest(openHome, id)).datasetId, {}))?.changes.readings.added).toBe(20);
    expect([foldersInHome().length, (await remote.identify(join(folder, 'c.csv'), {})).header]).toEqual([2, ['time', 'flow', 'speed']]);
  });

  test('continues the sensors of a file with one row for each reading', async () => {
    const rows = (day: number, sensors: string[]) =>
      [8, 9, 10].flatMap((hour) => sensors.map((sensor) => `2026-01-${day} ${hour}:00,${sensor},${hour}.${day}\n`)).join('');
    const { id } = await imported(file('a.csv', `time,sensor,value\n${rows(11, ['north', 'south'])}`));
    const { changes } = await add(id, file('b.csv', `time,sensor,value\n${rows(12, ['east', 'south', 'north'])}`));
    expect(changes).toMatchObject({ after: { rows: 6 }, addedColumns: ['east'], readings: { added: 9 }, altersEarlier: false });
    // A sensor that has no row for a time keeps its reading.
    const fixed = file('c.csv', 'time,sensor,value\n2026-01-11 8:00,north,1\n2026-01-11 9:00,south,2\n');
    expect((await correct(id, fixed)).changes?.readings).toMatchObject({ changed: 2, removed: 0 });
  });

  test('makes only one of two versions that follow the same one', async () => {
    const { id } = await imported(file('a.csv', csv(0, 10)));
    const results = await Promise.allSettled([add(id, file('b.csv', csv(10, 20))), add(id, file('c.csv', csv(20, 30)))]);
    expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: { code: 'DATASET_BUSY' } }]);
    expect([await numbersOf(id), foldersInHome().length]).toEqual([[1, 2], 2]);
  });
});

/** The options with which the app and the commands read the next file. */
async function storedSettings(datasetId: Hex) {
  const { settings } = (await openHome.documents.load(importSettingsDocument(datasetId))) ?? expect.fail('no settings');
  return { answers: optionsOfPreset(settings), units: settings.units, columns: settings.columns };
}

describe('correcting a period', () => {
  const fixed = csv(0, 10).replace('103.5', '130.5');

  test('keeps the other periods, also in later updates, and is undone by deleting its version', async () => {
    const first = (await imported(file('october.csv', csv(0, 10)))).id;
    const second = (await add(first, file('november.csv', csv(10, 20)))).id;
    const path = file('october.csv', fixed);
    const replacing = await previewImport(openHome, { path, columns: null, update: { datasetId: first, mode: 'replace' } }, {});
    expect(replacing.changes.spans).toEqual([span('kept', 0, 2), span('changed', 3, 3), span('kept', 4, 9), span('removed', 10, 19)]);

    const third = await correct(first, path);
    expect(third.changes).toMatchObject({ after: { rows: 20 }, readings: { added: 0, changed: 1, removed: 0 } });
    expect(await changesIn(openHome, third.id, {})).toEqual({ since: 2, changes: third.changes });
    expect(await changesIn(openHome, first, {})).toBeNull();
    const fourth = await add(first, file('december.csv', csv(20, 30)), await storedSettings(third.id));
    expect(fourth.changes).toMatchObject({ after: { rows: 30 }, altersEarlier: false });

    for (const id of [fourth.id, third.id]) await deleteDataset(id);
    expect((await requireNewest(openHome, first)).datasetId).toBe(second);
    const adding = { path: file('december.csv', csv(20, 30)), columns: null, update: { datasetId: first, mode: 'add' } } as const;
    expect(await previewImport(openHome, adding, {})).toMatchObject({ changes: { altersEarlier: false }, isCorrection: true });
  });

  test.each([
    [20, 5, 15],
    [11, 0, 6],
    [48, 24, 48],
  ])('takes no step between the files for a fault of the clock: %i hours, corrected from %i to %i', async (end, from, to) => {
    const { id } = await imported(file('a.csv', csv(0, end)));
    const { changes } = await correct(id, file('b.csv', csv(from, to).replace(`${101 + from}.5`, '1.5')));
    expect(changes?.readings).toEqual({ added: 0, overlapping: 0, changed: 1, removed: 0 });
  });

  test.each([
    ['keeps its dates, although their other order would continue the dataset', 90, 63],
    ['reaches dates that have changed their order', 80, 75],
  ])('%s', async (_, monthFirstFrom, end) => {
    const days = (from: number, to: number) => csv(0, 0) + [...Array(to).keys()].slice(from).map(day).join('');
    const day = (row: number) => {
      const date = new Date(msOf(24 * row)).toISOString().replace(/(\d+)-(\d+)-(\d+)T.*/, row < monthFirstFrom ? '$3/$2/$1' : '$2/$3/$1');
      return `${date} 08:00,${100 + row}.5,1\n`;
    };
    const { id } = await imported(file('a.csv', days(0, 90)), { acceptsAssumed: true });
    const { changes } = await correct(id, file('b.csv', days(62, end).replace('162.5', '1.5')), {
      ...(await storedSettings(id)),
      acceptsAssumed: true,
    });
    expect(changes?.readings).toEqual({ added: 0, overlapping: 0, changed: 1, removed: 0 });
  });

  test('is refused if each file holds other sensors', async () => {
    const { id } = await imported(file('press.csv', csv(0, 30)), { morePaths: [file('kiln.csv', csv(0, 30))], acceptsAssumed: true });
    await expect(correct(id, file('press.csv', fixed), {}, true)).rejects.toMatchObject({ code: 'DATASET_NOT_UPDATABLE' });
  });

  test('needs an answer before a wider range rounds the stored readings', async () => {
    const { id } = await imported(file('a.csv', csv(0, 10).replaceAll('.5', '.12345')));
    const large = file('b.csv', csv(8, 10).replace(/10(\d)\.5/g, '90000$1'));
    await expect(correct(id, large)).rejects.toMatchObject({ code: 'IMPORT_NEEDS_OWNER', message: expect.stringContaining('100.12345') });
    expect((await correct(id, large, {}, true)).report.columns[1]).toMatchObject({ decimals: 3, rounded: true });
  });

  test('needs consent for a loss, a difference, and times', async () => {
    const { id } = await imported(file('a.csv', csv(0, 20)));
    const emptied = file('b.csv', csv(0, 10).replace('103.5', ''));
    await expect(correct(id, emptied)).rejects.toMatchObject({ code: 'DATASET_READINGS_CONFLICT' });
    await expect(correct(id, file('c.csv', csv(0, 10)))).rejects.toMatchObject({ code: 'DATASET_NOTHING_ADDED' });
    expect((await correct(id, emptied, {}, true)).changes?.readings.removed).toBe(1);
    const untimed = await imported(file('d.csv', 'part,size\nbolt,1\nnut,2\n'));
    await expect(correct(untimed.id, emptied)).rejects.toMatchObject({ code: 'DATASET_NOT_UPDATABLE' });
  });
});

describe('the proposal', () => {
  const untimed = (from: number, to: number) => csv(from, to).replace(/^[^,\n]*,/gm, '');
  const proposed = async (datasetId: Hex, content: string) =>
    (await proposeUpdate(openHome, { datasetId, path: file('new.csv', content), columns: null }, {})).mode;

  test.each([
    ['add', 'the next period', csv(0, 20), csv(20, 30)],
    ['add', 'the next period with repeated rows', csv(0, 20), csv(15, 30)],
    ['add', 'other columns', csv(0, 20), csv(0, 20, { header: 'time,level,heat' })],
    ['add', 'the same file', csv(0, 20), csv(0, 20)],
    ['correct', 'one period with another value', csv(0, 20), csv(0, 10).replace('103.5', '130.5')],
    ['correct', 'one period with an emptied cell', csv(0, 20), csv(0, 10).replace('103.5', '')],
    ['correct', 'only one column', csv(0, 20), csv(0, 20).replace(/,\w+$/gm, '').replace('103.5', '130.5')],
    ['replace', 'a log that has grown', csv(0, 20), csv(0, 30)],
    ['replace', 'the whole period with another value', csv(0, 20), csv(0, 20).replace('103.5', '130.5')],
    ['add', 'further rows without times', untimed(0, 10), untimed(10, 20)],
    ['replace', 'corrected rows without times', untimed(0, 10), untimed(0, 10).replace('103.5', '130.5')],
  ])('is to %s for %s', async (mode, _, before, after) => {
    expect(await proposed((await imported(file('a.csv', before))).id, after)).toBe(mode);
    expect(foldersInHome()).toHaveLength(1);
  });

  test('is to add even if the dataset lacks its original file', async () => {
    expect(await proposed((await imported(file('a.csv', csv(0, 10)), { original: false })).id, csv(10, 20))).toBe('add');
  });
});

describe('a renamed heading', () => {
  const single = (from: number, to: number, heading: string) => csv(from, to, { header: `time,${heading},speed` }).replace(/,\w+$/gm, '');

  test('continues its column once it is matched, with the stored name and unit, also in later updates', async () => {
    const answers = { names: { flow: 'Inflow' }, units: { flow: { unit: 'l/s' } }, kinds: { flow: 'number' } } as const;
    const { id } = await imported(file('a.csv', single(0, 10, 'flow')), { answers });
    const stored = await storedSettings(id);
    // The header is repeated inside the file, as after a logger's restart.
    const path = file('b.csv', single(10, 15, 'rate') + single(15, 20, 'rate'));
    await expect(add(id, path)).rejects.toMatchObject({
      code: 'DATASET_COLUMNS_DIFFER',
      sentences: { remedy: { template: expect.stringContaining('--match') } },
    });
    const second = await add(id, path, { ...stored, answers: { ...stored.answers, matches: { rate: 'flow' } } });
    const third = await correct(id, file('c.csv', single(15, 30, 'rate').replace('116.5', '1.5')), await storedSettings(second.id));
    const fourth = await replace(id, file('d.csv', single(0, 40, 'rate')), await storedSettings(third.id));
    for (const { changes, report } of [second, third, fourth]) {
      expect(changes).toMatchObject({ addedColumns: [], removedColumns: [], units: [], readings: { added: 10, removed: 0 } });
      expect(report.columns).toMatchObject([{ kind: 'time' }, { title: 'Inflow' }]);
    }
  });

  test('may gain or lose its unit, but not have another one', async () => {
    const matched = async (earlier: string, heading: string) => {
      const { id } = await imported(file('a.csv', single(0, 10, earlier)));
      return (await add(id, file('b.csv', single(10, 20, heading)), { answers: { matches: { [heading]: earlier } } }, true)).changes;
    };
    expect(await matched('p [bar]', 'pressure')).toMatchObject({ addedColumns: [], altersEarlier: false });
    expect(await matched('p', 'pressure [bar]')).toMatchObject({ addedColumns: [], units: [{ before: '', after: 'bar' }] });
    await expect(matched('p [bar]', 'p [psi]')).rejects.toMatchObject({ code: 'DATASET_COLUMNS_DIFFER' });
  });

  test('is looked for among the columns that only one side has', async () => {
    const { id, report } = await imported(file('a.csv', csv(0, 10, { header: 'time,p [bar],speed' })), { columns: [0, 1] });
    const { settings } = (await openHome.documents.load(importSettingsDocument(id))) ?? expect.fail('no settings');
    const titles = report.columns.slice(1).map(({ title }) => title);
    const { added, missing } = unmatchedColumns(['pressure', 'speed'], titles, { ...settings, name: '' });
    expect([added, missing.map(({ heading }) => heading)]).toEqual([['pressure'], ['p [bar]']]);
  });
});

test('a replacement keeps only the corrected file, and reports its columns, units and readings', async () => {
  const { id } = await imported(file('a.csv', csv(0, 10)), { units: { flow: 'l/s' } });
  const corrected = csv(2, 11, { header: 'time,flow,rpm' }).replace('105.5', '105.51');
  const next = await replace(id, file('b.csv', corrected), { units: { flow: 'l/min' } });
  expect(next.changes).toMatchObject({
    addedColumns: ['rpm'],
    removedColumns: ['speed'],
    units: [{ title: 'flow', after: expect.stringContaining('min') }],
    readings: { added: 10, overlapping: 8, changed: 1, removed: 12 },
  });
  expect((await tables.document(next.id)).original).toMatchObject({ name: 'b.csv', size: corrected.length });
});

test('a history stays in order when its first, middle or newest version goes', async () => {
  const first = (await imported(file('a.csv', csv(0, 10)))).id;
  const ids = [first];
  for (const from of [10, 20, 30]) ids.push((await add(first, file(`${from}.csv`, csv(from, from + 10)))).id);
  await removeDataset(openHome, first);
  await deleteDataset(ids[1] as Hex);
  await deleteDataset(ids[3] as Hex);
  expect(await numbersOf(first)).toEqual([3]);
  const next = await add(first, file('again.csv', csv(30, 35)));
  expect([await numbersOf(next.id), next.changes?.before.rows]).toEqual([[3, 5], 30]);
  expect((await histories(openHome))(next.id).firstId).toBe(first);
});

describe('two versions', () => {
  /** Returns what the rules for exclusive sales and for sealed readings say, each in both directions. */
  async function overlapOf(left: Hex, right: Hex): Promise<boolean[]> {
    const find = await overlapFinder(openHome);
    const [one, other] = [await lineageOf(openHome, left), await lineageOf(openHome, right)];
    expect([...find(one).unknown, ...find(other).unknown]).toEqual([]);
    return [find(one).yes.includes(right), find(other).yes.includes(left), haveSameReadings(one, other), haveSameReadings(other, one)];
  }
  const yes = [true, true, true, true];
  const no = [false, false, false, false];

  test.each([
    ['renames a column', csv(0, 10, { header: 'time,throughput,speed' }), { columns: [1] }],
    ['swaps two columns', csv(0, 10, { header: 'time,speed,flow' }), { columns: [1] }],
    ['shifts the times', csv(0, 10, { shift: 240 }), { columns: [1] }],
    ['drops the times', csv(0, 10).replace(/^[^,\n]*,/gm, ''), { columns: [0] }],
    [
      'keeps a column, and repeats it under another name',
      csv(0, 10)
        .replace(/^(.*,(.*),.*)$/gm, '$1,$2')
        .replace(/flow$/m, 'copy'),
      { columns: [3] },
    ],
  ])('overlap in their parts if a correction %s', async (_, corrected, choice) => {
    const first = (await imported(file('a.csv', csv(0, 10)), { original: false })).id;
    const second = (await replace(first, file('b.csv', corrected))).id;
    expect(await overlapOf(first, second)).toEqual(yes);
    expect(await overlapOf(await cut(first, { columns: [1] }), await cut(second, choice))).toEqual(yes);
  });

  test('overlap if an import option shifts the times, also after more readings are added and the versions between are gone', async () => {
    const local = (from: number, to: number) => csv(from, to).replaceAll('Z', '');
    const first = (await imported(file('a.csv', local(0, 5)), { answers: { zone: 'UTC' } })).id;
    const sold = await cut(first, { columns: [1] });
    const shifted = { answers: { zone: '-10:00' } };
    const second = (await replace(first, file('b.csv', local(0, 10)), shifted)).id;
    const third = (await add(first, file('c.csv', local(10, 15)), shifted)).id;
    await removeDataset(openHome, second);
    await deleteDataset(first);
    expect(await overlapOf(sold, await cut(third, { columns: [1], ...hours(10, 15) }))).toEqual(yes);
  });

  test('overlap only in their common readings if one continues the other', async () => {
    const first = (await imported(file('a.csv', csv(0, 10)))).id;
    const second = (await add(first, file('b.csv', csv(10, 20)))).id;
    const third = (await replace(first, file('c.csv', csv(0, 30)))).id;
    expect(await overlapOf(first, third)).toEqual(yes);
    expect(await overlapOf(first, await cut(third, hours(9, 30)))).toEqual(yes);
    expect(await overlapOf(first, await cut(third, hours(10, 30)))).toEqual(no);
    expect(await overlapOf(await cut(second, { columns: [1] }), await cut(third, { columns: [2] }))).toEqual(no);
    const { files } = await lineageOf(openHome, third);
    expect(files).toEqual(expect.arrayContaining([...(await lineageOf(openHome, second)).files]));
  });

  test('overlap if a deleted version is made again with other times', async () => {
    const first = (await imported(file('a.csv', csv(0, 10)))).id;
    const second = (await add(first, file('b.csv', csv(10, 20)))).id;
    const sold = await cut(second, hours(10, 20));
    await deleteDataset(second);
    const again = (await add(first, file('b.csv', csv(10, 20, { shift: 240 })))).id;
    expect(await overlapOf(sold, await cut(again, hours(250, 260)))).toEqual(yes);
  });

  test('overlap if the first was restored from the recovery phrase, and stay unknown beside other datasets', async () => {
    const first = (await imported(file('a.csv', csv(0, 10)), { original: false })).id;
    for (const document of [lineageDocument(first), importSettingsDocument(first)]) await openHome.documents.remove(document);
    const second = (await add(first, file('b.csv', csv(10, 20)))).id;
    const third = (await replace(first, file('c.csv', csv(0, 10, { header: 'time,level,heat', shift: 240 })))).id;
    expect(await overlapOf(first, second)).toEqual(yes);
    expect(await overlapOf(await cut(second, hours(10, 20)), await cut(third, { columns: [1] }))).toEqual(yes);
    const other = (await imported(file('d.csv', csv(0, 5)))).id;
    expect((await overlapFinder(openHome))(await lineageOf(openHome, third)).unknown).toEqual([other]);
  });

  test('overlap if the first comes from a release that stored neither lineage nor settings', async () => {
    const first = (await imported(file('a.csv', csv(0, 10)))).id;
    for (const document of [lineageDocument(first), importSettingsDocument(first)]) await openHome.documents.remove(document);
    const second = (await replace(first, file('b.csv', csv(0, 10, { shift: 240 })))).id;
    expect(await overlapOf(await cut(first, { columns: [1] }), await cut(second, { columns: [1] }))).toEqual(yes);
  });
});

test('a file is recognised by its content, its name or its columns', async () => {
  const similarTo = async (name: string, content: string | Buffer) => {
    const identity = await tables.identify(file(name, content), {});
    return (await similarFinder(openHome))(identity).map(({ datasetId, reason }) => [datasetId, reason]);
  };
  const first = (await imported(file('boiler.csv', csv(0, 10)), { name: 'boiler' })).id;
  const second = (await replace(first, file('fixed.csv', csv(0, 11)))).id;
  const third = (await add(first, file('more.csv', csv(11, 20)))).id;
  expect(await similarTo('copy.csv', csv(0, 10))).toEqual([[first, 'file']]);
  expect(await similarTo('copy.csv', csv(0, 11))).toEqual([[third, 'file']]);
  expect(await similarTo('boiler.txt', 'a,b\n1,2\n')).toEqual([[third, 'name']]);
  expect(await similarTo('other.csv', csv(50, 60))).toEqual([[third, 'columns']]);
  expect(await similarTo('other.csv', csv(50, 60, { header: 'time,level,speed' }))).toEqual([]);
  expect(await similarTo('broken.zip', Buffer.from('PK\x03\x04'))).toEqual([]);
  expect(await tables.identify(join(folder, 'missing.csv'), {})).toEqual({ name: 'missing.csv', hashes: [], header: [] });

  // The file of a deleted version is no longer there, and a dataset of an earlier release is compared by its titles.
  await deleteDataset(first);
  await deleteDataset(third);
  expect(await similarTo('copy.csv', csv(0, 10))).toEqual([[second, 'columns']]);
  await openHome.documents.remove(importSettingsDocument(second));
  expect((await imported(file('other.csv', csv(50, 60)))).similar).toMatchObject([{ datasetId: second, reason: 'columns' }]);
});

describe('the comparison', () => {
  const readingsAfter = async (before: string, after: string) => {
    const update = { datasetId: (await imported(file('a.csv', before))).id, mode: 'replace' } as const;
    return (await previewImport(openHome, { path: file('b.csv', after), columns: null, update }, {})).changes.readings;
  };

  test('matches rows across blocks, and numbers with other decimals', async () => {
    const after = csv(3, 17_000).replace(',16500.5,', ',16500.25,').replace(',16600.5,', ',,');
    expect(await readingsAfter(csv(0, 16_990), after)).toEqual({ added: 20, overlapping: 0, changed: 1, removed: 7 });
  });

  test('matches the rows of tables without times by their numbers, and compares texts', async () => {
    const readings = await readingsAfter('part,size\nbolt,1\nnut,2\n', 'part,size\nbolt,1\nscrew,2\nwasher,3\n');
    expect(readings).toEqual({ added: 2, overlapping: 0, changed: 1, removed: 0 });
  });

  test('counts a repeated last time as overlapping, and earlier rows as new', async () => {
    const after = csv(0, 10) + csv(9, 12).replace(/.*\n/, '');
    expect(await readingsAfter(csv(2, 10), after)).toEqual({ added: 10, overlapping: 2, changed: 0, removed: 0 });
  });
});
