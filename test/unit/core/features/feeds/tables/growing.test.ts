/** Tests a subscription's Delta table and growing CSV file. deliveries.long.test.ts reads them with other programs. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parquetReadObjects } from 'hyparquet';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { commitPath } from '../../../../../../core/features/feeds/tables/delta-log.ts';
import { chooseTable, deliveriesHeld } from '../../../../../../core/features/feeds/tables/growing-table.ts';
import {
  deliver,
  deliverChanging,
  FIRST,
  hourOf,
  id,
  machineOf,
  numbers,
  rowsInTable,
  targetAt,
} from '../../../../../kit/tables/delivered-tables.ts';
import { exportedCells } from '../../../../../kit/tables/exported-cells.ts';

vi.mock('node:fs/promises', { spy: true });

const root = mkdtempSync(join(tmpdir(), 'growing-'));
afterAll(() => rmSync(root, { recursive: true }));
const fresh = (name: string) => targetAt(join(mkdtempSync(join(root, 'case-')), name));
const hours = [FIRST, FIRST + 1, FIRST + 2];
const rowsOf = (path: string) => parquetReadObjects({ file: new Uint8Array(readFileSync(path)).buffer });
const actionsOf = (folder: string, version: number) =>
  Object.assign(
    {},
    ...readFileSync(commitPath(folder, version), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  );

describe.each(['table', 'table.csv'])('%s', (name) => {
  test('takes each period once, in any order', async () => {
    const target = fresh(name);
    expect(await deliveriesHeld(target, hours)).toMatchObject({ held: 0, missing: hours });
    await deliver(target, [FIRST + 2, FIRST + 2]);
    await deliver(target, [FIRST, FIRST + 2]);
    expect(await deliveriesHeld(target, hours)).toMatchObject({ held: 2, missing: [FIRST + 1] });
  });

  test('is written again after it was deleted', async () => {
    const target = fresh(name);
    await deliver(target, hours);
    rmSync(target.path, { recursive: true });
    expect(await deliveriesHeld(target, hours)).toMatchObject({ held: 0, missing: hours });
    await deliver(target, hours);
    expect(await deliveriesHeld(target, hours)).toMatchObject({ held: 3, missing: [] });
  });

  test('keeps nothing of a delivery that cannot be read to its end', async () => {
    const target = fresh(name);
    await deliver(target, [FIRST]);
    const damaged = (period: number) => ({ ...hourOf(period), integers: () => expect.unreachable('damaged') });
    await expect(deliver(target, [FIRST + 1], damaged)).rejects.toThrow('damaged');
    expect(await deliveriesHeld(target, hours)).toMatchObject({ held: 1, missing: hours.slice(1) });
    expect(readdirSync(join(target.path, '..'), { recursive: true }).join()).not.toContain('partial');
  });

  test('refuses the table of another feed, a file or folder of the user, and a place that cannot exist', async () => {
    const ofFeed = fresh(name);
    const file = fresh(name);
    const folder = fresh(name);
    await deliver({ ...ofFeed, listingId: id('44') }, [FIRST]);
    writeFileSync(file.path, 'mine');
    mkdirSync(join(folder.path, 'mine'), { recursive: true });
    for (const target of [ofFeed, file, folder])
      await expect(deliver(target, hours)).rejects.toMatchObject({ code: 'FOLDER_HOLDS_OTHER_DATA' });
    expect([readFileSync(file.path, 'utf8'), readdirSync(folder.path)]).toEqual(['mine', ['mine']]);
    await expect(deliveriesHeld(targetAt(join(file.path, name)), [])).rejects.toMatchObject({ code: 'DISK_NOT_WRITABLE' });
  });
});

describe('a Delta table', () => {
  test('names the origin of each commit, and only adds columns', async () => {
    const target = fresh('table');
    await deliverChanging(target);
    const [first, second, third] = [0, 1, 2].map((version) => actionsOf(target.path, version));
    expect(second.commitInfo).toMatchObject({ offer: String(FIRST + 1), root: id('22'), terms: id('33') });
    expect([second.metaData, third.metaData.id]).toEqual([undefined, first.metaData.id]);
    expect(JSON.parse(third.metaData.schemaString).fields).toMatchObject([
      { name: 'time', type: 'timestamp' },
      { name: 'oil_in_C', type: 'double', metadata: { title: 'oil (in), °C', unit: 'Cel' } },
      { name: 'Time_2', type: 'string' },
      { name: 'power', type: 'double', metadata: { title: '=power', unit: 'kW' } },
    ]);
    expect(await rowsOf(join(target.path, first.add.path))).toEqual([{ time: new Date('2026-01-01'), oil_in_C: null, Time_2: 'idle' }]);
    expect(await rowsOf(join(target.path, second.add.path))).toMatchObject([{ oil_in_C: 1, Time_2: '=1+1' }, { oil_in_C: null }]);
  });

  test.each([0, 1])('finishes or drops commit %i if a crash has left it staged', async (version) => {
    for (const hasFile of [true, false]) {
      const target = fresh('table');
      await deliver(target, hours.slice(0, version + 1));
      if (!hasFile) rmSync(join(target.path, actionsOf(target.path, version).add.path));
      renameSync(commitPath(target.path, version), join(target.path, '.vouchsafe-commit'));
      if (version === 0) rmSync(join(target.path, '_delta_log'), { recursive: true });
      const held = version + Number(hasFile);
      expect(await deliveriesHeld(target, hours)).toMatchObject({ held, missing: hours.slice(held) });
      await deliver(target, hours);
      expect([0, 1, 2].map((each) => actionsOf(target.path, each).commitInfo.period)).toEqual(hours);
    }
  });

  test.each([null, 'press'])('repeats a column as text once a double would round it (machine: %s)', async (machine) => {
    const plain = fresh('table');
    const further = ['count', 'level'].map((title) => ({ kind: 'number', title, unit: '' }) as const);
    const feed = { ...plain, columns: [...plain.columns, ...further] };
    const counts = [1n, 2n ** 53n + 1n, -5n];
    const level = numbers('level', '', 15, 21_299_999_237_060_547n, null);
    const tableAt = (period: number) => hourOf(period, numbers('count', '', 0, counts[period - FIRST] ?? null, null), level);
    await deliver(machine === null ? feed : machineOf(feed, machine), hours, tableAt);
    const rows = await rowsInTable(feed.path);
    expect(rows.map((row) => row.count_exact ?? null)).toEqual([null, null, '9007199254740993', null, '-5', null]);
    expect(rows[4]).toMatchObject({ count: -5, level: 21.299999237060547 });
    expect(rows[4]).not.toHaveProperty('level_exact');
  });

  test('stops after another program has changed rows', async () => {
    const target = fresh('table');
    await deliver(target, [FIRST]);
    writeFileSync(commitPath(target.path, 1), '{"remove":{"path":"period-0000490896.parquet","dataChange":true}}\n');
    await expect(deliver(target, hours)).rejects.toMatchObject({ code: 'FOLDER_CHANGED' });
  });
});

describe('a CSV file', () => {
  test('gains a column in all its rows, and keeps formulas as text', async () => {
    const target = fresh('table.csv');
    await deliverChanging(target);
    expect(await exportedCells(target.path, 'csv')).toEqual([
      ['time', 'oil (in), °C (Cel)', 'Time', ' =power (kW)'],
      ['2026-01-01T00:00:00.000000Z', '', 'idle', ''],
      ['2026-01-01T01:00:00.000000Z', '1', ' =1+1', ''],
      ['2026-01-01T01:00:01.000000Z', '', 'a "b",\nc', ''],
      ['2026-01-01T02:00:00.123456Z', '-21.30', '', '1.5'],
    ]);
  });

  test('takes a delivery again if a crash came between its note and the file', async () => {
    const target = fresh('table.csv');
    await deliver(target, [FIRST]);
    const before = readFileSync(target.path);
    await deliver(target, hours);
    const after = readFileSync(target.path);
    writeFileSync(target.path, before);
    await deliver(target, hours);
    expect(readFileSync(target.path)).toEqual(after);
  });

  test.each([
    ['longer', (text: string) => `${text}sum\n`],
    ['shorter', (text: string) => text.slice(0, -9)],
    ['as long', (text: string) => text.replace('2026', '2027')],
  ])('is written again beside a changed file that is %s', async (_, change) => {
    const target = fresh('table.csv');
    await deliver(target, hours);
    const text = readFileSync(target.path, 'utf8');
    writeFileSync(target.path, change(text));
    utimesSync(target.path, 1, 1);
    await expect(chooseTable(target, null)).rejects.toMatchObject({ code: 'FOLDER_CHANGED' });
    expect(await deliveriesHeld(target, hours)).toMatchObject({ missing: hours, damaged: ['table.csv'] });
    await deliver(target, hours);
    expect(readFileSync(target.path, 'utf8')).toBe(text);
    expect(readFileSync(`${target.path}.changed-1`, 'utf8')).toBe(change(text));
  });

  test('says that another program has it open, and catches up afterwards', async () => {
    const target = fresh('table.csv');
    await deliver(target, [FIRST]);
    // Only Windows locks an open file.
    vi.mocked(rename).mockImplementation(async (from, to) => {
      if (to === target.path) throw Object.assign(new Error('locked'), { code: 'EBUSY', syscall: 'rename' });
      renameSync(from, to);
    });
    await expect(deliver(target, hours)).rejects.toThrow('Close the file');
    vi.mocked(rename).mockReset();
    expect(await deliveriesHeld(target, hours)).toMatchObject({ missing: hours.slice(1), damaged: [] });
    await deliver(target, hours);
    expect(await exportedCells(target.path, 'csv')).toHaveLength(7);
  });
});
