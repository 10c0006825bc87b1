/** Reads files that are large enough for the worker thread. test/property/import-blocks.test.ts covers the content of the blocks. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { importResult } from '../../../../../kit/tables/import-result.ts';

const ROWS = 45_000;
const REMARK = 'in order '.repeat(18);
const threads: Worker[] = [];
let folder = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vouchsafe-import-'));
  process.on('worker', (thread) => threads.push(thread));
});
afterEach(() => {
  // A thread that has ended has the id -1.
  expect(new Set(threads.splice(0).map(({ threadId }) => threadId))).toEqual(new Set([-1]));
});
afterAll(() => rm(folder, { recursive: true }));

/** Writes a file in which some rows have the given text after their time. */
async function largeFile(odd: Readonly<Record<number, string>> = {}): Promise<string> {
  const line = (row: number) =>
    `${new Date(Date.UTC(2026, 0, 1, 0, 0, row)).toISOString()},${odd[row] ?? `${(row % 977) / 4},${REMARK}`}\r\n`;
  const path = join(folder, 'plant.csv');
  await writeFile(path, `\ufefftime,flow (l/min),remark\r\n${Array.from({ length: ROWS }, (_, row) => line(row)).join('')}`);
  return path;
}

test('gives the same result as reading row by row', async () => {
  // In Latin-1, the letter Ĭ would become a comma, and ĵ a 5.
  const path = await largeFile({ 9000: '1,geöffnet', 15000: '2Ĭ€', 20000: 'ĵ,a', 25000: '3,"two\r\nlines"', 30000: 'ERR,b' });
  const { source } = (await inspectTable(path)).recipe;
  const fast = await importResult(source);
  expect(fast.table.rows).toBe(ROWS);
  expect(fast).toEqual(await importResult({ ...source, rows: (sink) => source.rows(sink) }));
});

test('refuses a malformed row, and names its line', async () => {
  await expect(inspectTable(await largeFile({ 30000: '1,a,b' }))).rejects.toMatchObject({
    code: 'DATASET_CSV_MALFORMED',
    message: expect.stringMatching(/30,?002/),
  });
});

test('can be cancelled', async () => {
  const path = await largeFile();
  const cancel = new AbortController();
  process.once('worker', (thread) => thread.once('message', () => cancel.abort()));
  await expect(inspectTable(path, { signal: cancel.signal })).rejects.toMatchObject({ name: 'AbortError' });
});

test('fails if the thread fails', async () => {
  const path = await largeFile();
  process.once('worker', (thread) => thread.postMessage(null));
  await expect(inspectTable(path)).rejects.toThrow(/null/);
});
