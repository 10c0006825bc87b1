/** Tests that versions which share files stay whole through deletions, crashes, copies and backups, and that they share no more than they hold. */
import { createHash, randomBytes } from 'node:crypto';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { link } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type Hex, toHex } from '../../../../../core/base/bytes.ts';
import { BLOCK_ROWS } from '../../../../../core/dataset/table/constants.ts';
import { HomeStore } from '../../../../../core/platform/home/home-store.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { KeyedFile } from '../../../../../core/platform/system/keyed-file.ts';
import { cleanUpFolders } from '../../../../../core/platform/tables/home-folders.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { fileIn } from '../../../../../core/platform/tables/keyed-folder.ts';
import { linkOrCopy, type Segment, segmentedFile, shareBeginning } from '../../../../../core/platform/tables/segments.ts';
import { copyTable } from '../../../../../core/platform/tables/table-copy.ts';
import { payloadOf, readColumnEnds } from '../../../../../core/platform/tables/table-folder.ts';
import { restoreBackup, saveBackup } from '../../../../../core/program/backup/backup.ts';
import { backUpIfDue, setSchedule } from '../../../../../core/program/backup/scheduled-backups.ts';
import { encodeTable } from '../../../../../core/program/evidence/table.ts';
import { keyed, testKeys } from '../../../../kit/crypto/folder-keys.ts';
import { cheapCost } from '../../../../kit/runner/cheap-passphrase.ts';
import { unzip } from '../../../../kit/tables/zip.ts';

vi.mock('node:fs/promises', async (importOriginal) => {
  const real = await importOriginal<typeof import('node:fs/promises')>();
  return { ...real, link: vi.fn(real.link) };
});

const seed = toHex(new Uint8Array(32));
const newId = () => toHex(randomBytes(32));
const tablesIn = (name: string) => new HomeTables(at(name), loadPoseidon, testKeys);
const at = (...names: string[]) => join(folder, ...names);
let folder: string;
let tables: HomeTables;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'vouchsafe-segments-'));
  tables = tablesIn('home');
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.mocked(link).mockReset();
  rmSync(folder, { recursive: true });
});

/** Writes a file with the readings of the minutes `from` to `to`, which is not included. */
function minutes(from: number, to: number, { offset = 0, zone = 'Z' } = {}): string {
  const row = (minute: number) =>
    `${new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString().slice(0, 19)}${zone},${((minute * minute) % 9973) + offset}\n`;
  const path = at(`${from}-${to}.csv`);
  writeFileSync(path, `time,flow\n${Array.from({ length: to - from }, (_, index) => row(from + index)).join('')}`);
  return path;
}

async function imported(path: string): Promise<Hex> {
  const id = newId();
  await tables.importTable(path, id, { units: new Map() }, {});
  await tables.finishImport(id);
  return id;
}

async function add(earlierId: Hex, path: string, answers = {}, id = newId()): Promise<Hex> {
  const earlier = { headings: [], names: {}, outliers: [], zone: undefined, sensor: 'pump' };
  await tables.importVersion(path, id, earlierId, earlier, { units: new Map(), answers }, {});
  await tables.finishImport(id);
  return id;
}

/** The ends of the files that {@link versions} imports. The third one completes a block. */
const ends = [BLOCK_ROWS + 100, BLOCK_ROWS + 200, 2 * BLOCK_ROWS + 50, 2 * BLOCK_ROWS + 90] as const;

async function versions(count: number): Promise<[Hex, Hex, ...Hex[]]> {
  const ids = [await imported(minutes(0, ends[0]))];
  for (let index = 1; index < count; index++)
    ids.push(await add(ids[index - 1] as Hex, minutes(ends[index - 1] as number, ends[index] as number)));
  return ids as [Hex, Hex];
}

const hashOf = (bytes: Uint8Array) => toHex(createHash('sha256').update(bytes).digest());
const payloadHash = async (id: Hex, home = tables) => hashOf(await buffer((await payloadOf(home.ownFiles(id), seed)).source()));

/** Returns the hashes of a version's payload and of its original. */
async function contentOf(id: Hex, home = tables): Promise<Hex[]> {
  return [await payloadHash(id, home), (await home.saveOwn(id, at(newId()), {})).sha256];
}
const contentsOf = (ids: readonly Hex[], home = tables) => Promise.all(ids.map((id) => contentOf(id, home)));

/** Maps each different file in a home's datasets to its size. */
function filesOf(home: string): Map<bigint, number> {
  const entries = readdirSync(at(home, 'datasets'), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const stats = entries.map(({ parentPath, name }) => statSync(join(parentPath, name), { bigint: true }));
  return new Map(stats.map(({ ino, size }) => [ino, Number(size)]));
}
const bytesOf = (home: string) => [...filesOf(home).values()].reduce((sum, size) => sum + size, 0);

test('a version takes little room, and reads like one import of all its files', async () => {
  const [first] = await versions(1);
  const bytes = bytesOf('home');
  let id = await add(first, minutes(ends[0], ends[1]));
  expect(bytesOf('home') - bytes).toBeLessThan(10_000);
  id = await add(await add(id, minutes(ends[1], ends[2])), minutes(ends[2], ends[3]));
  const whole = await imported(minutes(0, ends[3]));
  const evidenceOf = async (each: Hex) => hashOf(await buffer(encodeTable(tables.ownFiles(each), seed)));
  expect([await payloadHash(id), await evidenceOf(id)]).toEqual([await payloadHash(whole), await evidenceOf(whole)]);
  expect(readColumnEnds(tables.ownFiles(id))).toEqual(readColumnEnds(tables.ownFiles(whole)) ?? 'a note');

  const { original, columns } = await tables.document(id);
  const { bytes: size, ...saved } = await tables.saveOwn(id, at('saved.zip'), {});
  expect({ ...saved, size }).toEqual(original);
  const names = ends.map((end, index) => `${ends[index - 1] ?? 0}-${end}.csv`);
  expect(await unzip(at('saved.zip'))).toEqual(Object.fromEntries(names.map((name) => [name, readFileSync(at(name))])));

  const [copy, part] = [newId(), newId()];
  await copyTable(tables.ownFiles(id), tables.ownFiles(copy), columns);
  await tables.cut(id, part, {}, true, {});
  await tables.finishImport(part);
  expect([await contentOf(copy), (await tables.document(part)).original]).toEqual([await contentOf(id), original]);
});

test.each([true, false])('deleting any version keeps the others whole (hard links: %s)', async (hasLinks) => {
  if (!hasLinks) vi.mocked(link).mockRejectedValue(Object.assign(new Error('no links'), { code: 'EPERM' }));
  const ids = await versions(4);
  expect(statSync(join(tables.ownFolder(ids[0]), 'original')).nlink).toBe(hasLinks ? 4 : 1);
  const contents = await contentsOf(ids);
  cpSync(at('home'), at('copy'), { recursive: true });
  expect(await contentsOf(ids, tablesIn('copy'))).toEqual(contents);
  for (const index of [1, 0, 1]) {
    contents.splice(index, 1);
    await tables.remove(ids.splice(index, 1)[0] as Hex);
    expect(await contentsOf(ids)).toEqual(contents);
  }
});

test('a correction keeps no file that holds a replaced reading', async () => {
  const ids = await versions(3);
  const tableFiles = ids.map((id) => statSync(join(tables.ownFolder(id), 'table'), { bigint: true }).ino);
  const correct = (id: Hex, row: number) => add(id, minutes(row, row + 5, { offset: 1 }), { overlap: 'correction' });
  // The third version's file also holds the rows of the last block, and the first version's file those of the second block.
  const late = await correct(ids[2] as Hex, 2 * BLOCK_ROWS + 10);
  const early = await correct(late, BLOCK_ROWS + 10);
  for (const id of ids) await tables.remove(id);
  expect(tableFiles.map((ino) => filesOf('home').has(ino))).toEqual([true, false, false]);
  await tables.remove(late);
  expect(tableFiles.map((ino) => filesOf('home').has(ino))).toEqual([false, false, false]);
  expect((await tables.compare(await imported(minutes(0, ends[2])), early, {})).changes.readings).toMatchObject({
    changed: 10,
    removed: 0,
  });
});

test('a crash during an addition or a deletion keeps the other versions whole', async () => {
  const ids = await versions(2);
  const contents = await contentsOf(ids);
  const crashes: string[] = [];
  const crash = () => {
    crashes.push(`crash-${crashes.length}`);
    cpSync(at('home'), at(crashes.at(-1) as string), { recursive: true });
  };
  const { finish } = KeyedFile.prototype;
  vi.spyOn(KeyedFile.prototype, 'finish').mockImplementation(function (this: KeyedFile) {
    crash();
    return finish.call(this);
  });
  const id = await add(ids[1], minutes(ends[1], ends[2]));
  expect(crashes.length).toBeGreaterThan(2);
  // The home itself still has its links, and a deletion that has only renamed the folder.
  renameSync(tables.ownFolder(id), `${tables.ownFolder(id)}.deleted`);
  for (const home of [...crashes, 'home']) {
    await cleanUpFolders(at(home), ids);
    expect(readdirSync(at(home, 'datasets'))).toHaveLength(2);
    expect(await contentsOf(ids, tablesIn(home))).toEqual(contents);
  }
});

test('a backup holds each shared file once, and a restore works with and without hard links', async () => {
  const lock = { key: new Uint8Array(32) };
  const passphrase = 'correct horse battery';
  const home = await HomeStore.create(at('home'), lock);
  await home.write('identity', { networkSigner: null });
  const ids = await versions(4);
  const contents = await contentsOf(ids);
  const cost = { memoryKibibytes: 64, passes: 1, lanes: 1 };
  const { summary } = await saveBackup(home, at('backup'), passphrase, { cost }).finally(() => home.close());
  expect(summary.datasets).toBe(4);
  expect(summary.bytes).toBeLessThan(bytesOf('home') + 1000);

  await restoreBackup(at('backup'), passphrase, at('linked'), lock);
  expect(bytesOf('linked')).toBeLessThanOrEqual(bytesOf('home'));
  vi.mocked(link).mockRejectedValue(Object.assign(new Error('no links'), { code: 'EPERM' }));
  await restoreBackup(at('backup'), passphrase, at('copied'), lock);
  for (const name of ['linked', 'copied']) {
    tables = tablesIn(name);
    await tables.remove(ids[0]);
    expect(await contentsOf(ids.slice(1))).toEqual(contents.slice(1));
    expect((await tables.document(await add(ids[3] as Hex, minutes(ends[3], ends[3] + 9)))).rows).toBe(ends[3] + 9);
  }
});

test('a scheduled backup restores the later versions after the first is deleted', async () => {
  const lock = { key: new Uint8Array(32) };
  const passphrase = 'correct horse battery';
  const home = await HomeStore.create(at('home'), lock);
  await home.write('identity', { networkSigner: null });
  const [first, ...later] = await versions(3);
  const contents = await contentsOf(later);
  mkdirSync(at('backups'));
  await setSchedule(home, { folder: at('backups'), everyHours: 24, keep: 1, passphrase });
  await tables.remove(first);
  const signal = new AbortController().signal;
  await backUpIfDue({ home: home.folder, open: async () => home, log: () => undefined, signal, cost: cheapCost });
  await home.close();

  const name = readdirSync(at('backups')).find((file) => file.endsWith('.vouchsafe-backup')) as string;
  await restoreBackup(at('backups', name), passphrase, at('restored'), lock);
  expect(bytesOf('restored')).toBeLessThanOrEqual(bytesOf('home'));
  expect(await contentsOf(later, tablesIn('restored'))).toEqual(contents);
});

test('giving a version its zone keeps its original files shared, and leaves the version before as it is', async () => {
  const first = await imported(minutes(0, ends[0], { zone: '' }));
  const second = await add(first, minutes(ends[0], ends[1], { zone: '' }));
  const id = await add(second, minutes(ends[1], ends[1] + 9, { zone: '' }));
  const { original } = await tables.document(id);
  await tables.prepareZone(id, { zone: '+01:00' }, {});
  await tables.finishZone(id);
  expect((await contentOf(id))[1]).toBe(original?.sha256);
  expect(['original', 'added-0'].map((name) => statSync(join(tables.ownFolder(id), name)).nlink)).toEqual([3, 2]);
  expect((await tables.extent(first, {})).period?.[0]).toBe('2026-01-01');
  expect((await tables.extent(id, {})).period?.[0]).toBe('2025-12-31');
});

test('a file that was deleted meanwhile gives an error, and never an uncaught one', async () => {
  // An uncaught error depends on which of the two files is opened first.
  for (let attempt = 0; attempt < 100; attempt++)
    await expect(linkOrCopy(at('gone'), at(`${attempt}`))).rejects.toMatchObject({ code: 'DISK_NOT_WRITABLE' });
});

test('a damaged segment is noticed', async () => {
  const [, id] = await versions(2);
  truncateSync(join(tables.ownFolder(id), 'table-0'), 1000);
  await expect(payloadHash(id)).rejects.toMatchObject({ code: 'STORED_DATA_DAMAGED' });
});

test('a year of daily additions needs few segments, and writes each byte only a few times', async () => {
  const days = Array.from({ length: 365 }, () => randomBytes(100));
  let segments: Segment[] = [];
  let written = 0;
  for (const [day, bytes] of days.entries()) {
    mkdirSync(at(`${day}`));
    const { path, key } = fileIn(keyed(at(`${day}`)), 'added');
    await using file = await KeyedFile.create(path, key);
    if (day > 0) segments = await shareBeginning(segmentedFile(keyed(at(`${day - 1}`)), 'added', segments), file);
    file.append(bytes);
    file.finishTemporary();
    written += file.size;
    expect(segments.length).toBeLessThan(32);
  }
  expect(written).toBeLessThan(3 * 36_500);
  expect(await buffer(KeyedFile.pieces(segmentedFile(keyed(at('364')), 'added', segments), 777))).toEqual(Buffer.concat(days));
});
