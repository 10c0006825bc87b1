/** Very many files or columns are refused before their rows are read, or are read with few accesses to the disk. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest';
import { loadPoseidon } from '../../../../../../core/platform/proving/poseidon.ts';
import { KeyedFile } from '../../../../../../core/platform/system/keyed-file.ts';
import type { ImportChoices } from '../../../../../../core/platform/tables/home-tables.ts';
import { HomeTables } from '../../../../../../core/platform/tables/home-tables.ts';
import { listInputs, originalOf } from '../../../../../../core/platform/tables/import/input-file.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { testKeys } from '../../../../../kit/crypto/folder-keys.ts';
import { zipOf } from '../../../../../kit/tables/zip.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-limits-'));
afterAll(() => rmSync(root, { recursive: true }));
afterEach(() => vi.restoreAllMocks());

const range = (count: number) => [...Array(count).keys()];
const minute = (count: number) => new Date(Date.UTC(2026, 0, 1, 0, count)).toISOString();
const logs = (count: number) => Object.fromEntries(range(count).map((file) => [`log${file}.csv`, `time,level\n${minute(file)},${file}\n`]));

function fileOf(name: string, content: string | Uint8Array): string {
  const path = join(mkdtempSync(join(root, 'file-')), name);
  writeFileSync(path, content);
  return path;
}

function folderOf(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(root, 'folder-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

function imported(path: string, choices: Partial<ImportChoices> = {}, onProgress?: (done: number, total: number) => void) {
  const tables = new HomeTables(mkdtempSync(join(root, 'home-')), loadPoseidon, testKeys);
  return tables.importTable(path, `0x${'01'.repeat(32)}`, { units: new Map(), ...choices }, onProgress ? { onProgress } : {});
}

describe('many files', () => {
  test('opens a ZIP archive a few times, however many files and passes there are', async () => {
    const path = fileOf('logs.zip', zipOf(logs(300)));
    const open = vi.spyOn(KeyedFile, 'open');
    expect((await inspectTable(path)).rows).toBe(300);
    expect(open.mock.calls.length).toBeLessThan(10);
  });

  test('an import opens each small file of a folder once, however many passes there are', async () => {
    const folder = folderOf(logs(50));
    const open = vi.spyOn(KeyedFile, 'open');
    expect((await imported(folder, { answers: { overlap: 'keep' } })).rows).toBe(50);
    expect(open.mock.calls.filter(([{ path }]) => path.startsWith(folder))).toHaveLength(50);
  });

  test('can be cancelled between files that are in memory', async () => {
    const cancelling = new AbortController();
    const onProgress = () => setImmediate(() => cancelling.abort());
    const inspecting = inspectTable(folderOf(logs(50)), { signal: cancelling.signal, onProgress });
    await expect(inspecting).rejects.toMatchObject({ name: 'AbortError' });
  });

  test('refuses a ZIP archive with too many files from its directory alone, without unpacking them', async () => {
    const zip = zipOf(Object.fromEntries(range(10_001).map((file) => [`${file}.csv`, ''])));
    const path = fileOf('logs.zip', zip.fill(0, 4, zip.readUInt32LE(zip.length - 6)));
    const read = vi.spyOn(KeyedFile.prototype, 'read');
    await expect(inspectTable(path)).rejects.toThrow('more than 10000 files');
    expect(read.mock.calls.length).toBeLessThan(20);
  });

  test('refuses too many files in a folder without opening one', async () => {
    const folder = folderOf(Object.fromEntries(range(10_001).map((file) => [`${file}.csv`, ''])));
    const open = vi.spyOn(KeyedFile, 'open');
    await expect(inspectTable(folder)).rejects.toThrow('more than 10000 files');
    expect(open).not.toHaveBeenCalled();
  });

  test.each(['parts.xlsx', 'logs.zip'])('refuses %s by the number of its entries, without a directory', async (name) => {
    const zip64 = Buffer.alloc(56);
    zip64.write('PK\x06\x06');
    zip64.writeBigUInt64LE(100_001n, 32);
    const locator = Buffer.alloc(20);
    locator.write('PK\x06\x07');
    locator.writeBigUInt64LE(4n, 8);
    const path = fileOf(name, Buffer.concat([Buffer.from('PK\x03\x04'), zip64, locator, zipOf({})]));
    await expect(inspectTable(path)).rejects.toThrow('holds more than 100000 files');
  });

  test('refuses a small file that unpacks to another size than the directory says', async () => {
    const zip = zipOf(logs(1));
    zip.writeUInt32LE(5, zip.readUInt32LE(zip.length - 6) + 24);
    await expect(inspectTable(fileOf('logs.zip', zip))).rejects.toMatchObject({ code: 'DATASET_FILE_DAMAGED' });
  });

  test('a correction replaces only the times that it shares with another file', async () => {
    const log = (level: number, minutes: readonly number[]) => `time,level\n${minutes.map((at) => `${minute(at)},${level}\n`).join('')}`;
    const folder = folderOf({
      'a.csv': log(1, range(10)),
      'b.csv': log(10, [1, 2, 3]),
      'c.csv': log(100, [2]),
      'd.csv': log(1000, [7, 11]),
    });
    const { rows, columns } = await inspectTable(folder, {}, { overlap: 'correction' });
    expect([rows, columns[1]?.sum]).toEqual([11, '2126']);
  });

  test('reports a file that is gone when the original is packed', async () => {
    const folder = folderOf(logs(2));
    const { files } = await listInputs(folder);
    rmSync(join(folder, 'log1.csv'));
    await expect(buffer(originalOf(files).pieces())).rejects.toMatchObject({ code: 'DATASET_SOURCE_UNREADABLE' });
  });

  test('the progress of an import reaches one half once the files are inspected, and not before', async () => {
    const fractions: number[] = [];
    await imported(folderOf(logs(5)), {}, (done, total) => fractions.push(done / total));
    expect(fractions.filter((fraction) => fraction >= 0.5)).toEqual([0.5, 0.6, 0.7, 0.8, 0.9, 1]);
  });
});

describe('many columns', () => {
  const wide = (values: number) =>
    `time,${range(values).map((column) => `T${column}`)}\n${range(3)
      .map((row) => `${minute(row)},${range(values).map((column) => column + row)}\n`)
      .join('')}`;

  test('refuses to record too many columns as soon as it reads the header, before it reaches a broken row', async () => {
    const path = fileOf('wide.csv', `${wide(1024)}"`);
    await expect(imported(path)).rejects.toThrow('The file has 1025 columns, more than 1024');
    await expect(imported(path, { columns: ['T1'] })).rejects.toMatchObject({ code: 'DATASET_CSV_MALFORMED' });
  });

  test('refuses far too many value and quality columns as soon as it reads the header', async () => {
    const row = (cells: (tag: number) => string) => range(3000).map(cells);
    const rows = range(3).map((at) => `${minute(at)},${row((tag) => `${tag + at},Good`)}\n`);
    const path = fileOf('wide.csv', `time,${row((tag) => `T${tag},T${tag}.Quality`)}\n${rows.join('')}"`);
    await expect(imported(path)).rejects.toThrow('The file has 6001 columns');
  });

  test('imports a choice of the columns of such a file', async () => {
    const { columns } = await imported(fileOf('wide.csv', wide(1100)), { columns: ['T1099'] });
    expect(columns.map(({ title }) => title)).toEqual(['time', 'T1099']);
  });

  test('does not count empty columns without a name', async () => {
    const path = fileOf('padded.csv', wide(1023).replaceAll('\n', ',,,\n'));
    expect((await inspectTable(path, { recordsAll: true })).columns).toHaveLength(1024);
  });

  test.each([
    ['wide.csv', `${'a,'.repeat(100_000)}a\n${'1,'.repeat(100_000)}1\n"`],
    ['wide.jsonl', `{"a":1}\n${JSON.stringify(Object.fromEntries(range(100_001).map((key) => [key, 1])))}\n{"`],
  ])('refuses to inspect %s, which has more columns than a file may have', async (name, text) => {
    await expect(inspectTable(fileOf(name, text))).rejects.toThrow('more than 100000 columns');
  });

  test('refuses JSON in which each of very many records has its own key', async () => {
    const records = range(15_000).map((key) => `{"k${key}":1}\n`);
    await expect(inspectTable(fileOf('keys.jsonl', records.join('')))).rejects.toThrow('different columns or keys');
  });
});
