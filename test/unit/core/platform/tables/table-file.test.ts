/** Tests writing and reading table files, and refusing malformed ones. */

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { ByteSource } from '../../../../../core/base/byte-source.ts';
import { SPREAD_MAX } from '../../../../../core/dataset/table/constants.ts';
import { blocksOf } from '../../../../../core/dataset/table/exported.ts';
import { EMPTY, MalformedTable, type Table } from '../../../../../core/dataset/table/table.ts';
import { KeyedFile } from '../../../../../core/platform/system/keyed-file.ts';
import { writeFrames } from '../../../../../core/platform/tables/frame-writer.ts';
import { TableFile } from '../../../../../core/platform/tables/table-file.ts';
import { keyed } from '../../../../kit/crypto/folder-keys.ts';
import { type FilledColumn, tableOf } from '../../../../kit/tables/small-table.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-table-'));
let files = 0;
let path: string;
beforeEach(() => {
  path = join(folder, `table-${files++}`);
});
afterAll(() => rmSync(folder, { recursive: true }));

const head = { unit: '', decimals: 0, rounded: false };
const number = (cells: FilledColumn['cells']): FilledColumn => ({ ...head, kind: 'number', title: 'a', cells });
const text = (cells: FilledColumn['cells']): FilledColumn => ({ ...head, kind: 'text', title: 'b', cells });

const { key } = keyed(folder);

/** Writes a table in the same way as an import does, and returns its frames. */
async function writeTable(place: string, table: Table): Promise<Buffer> {
  rmSync(place, { force: true });
  await KeyedFile.write(place, key, (file) =>
    writeFrames(file, async (put) => {
      for await (const block of blocksOf(table)) put(block);
    }),
  );
  return buffer(KeyedFile.pieces({ path: place, key }));
}

/** Returns all cells of a table, column by column. */
async function cellsOf(table: Table): Promise<unknown[][]> {
  const columns: unknown[][] = [];
  for (const [position, { kind }] of table.columns.entries()) {
    const cells: unknown[] = [];
    for await (const block of kind === 'text' ? table.texts(position) : table.integers(position)) cells.push(...block);
    columns.push(cells);
  }
  return columns;
}

test('a table with random cells is unchanged after it is written and read again', async () => {
  const spread = BigInt(SPREAD_MAX);
  const least = fc.bigInt({ min: EMPTY + 1n, max: -EMPTY - 1n - spread });
  const distance = fc.option(fc.bigInt({ min: 0n, max: spread }), { freq: 5 });
  const rows = fc.array(fc.tuple(distance, fc.option(fc.string({ unit: 'binary' }))), { minLength: 1, maxLength: 50 });
  await fc.assert(
    fc.property(least, rows, async (from, cells) => {
      const numbers = cells.map(([value]) => (value === null ? null : from + value));
      const table = tableOf([number(numbers), text(cells.map(([, value]) => value))]);
      const place = join(folder, `table-${files++}`);
      await writeTable(place, table);
      const read = await TableFile.open({ path: place, key }, table);
      try {
        expect(await cellsOf(read)).toEqual(await cellsOf(table));
      } finally {
        await read.close();
      }
    }),
    // `examples` adds the smallest integer that a cell can hold. That integer is EMPTY + 1, because EMPTY marks an empty cell.
    { numRuns: 30, examples: [[EMPTY + 1n, [[0n, null]]]] },
  );
});

test('a table of several blocks is read from a stream whose chunks end in the middle of blocks', async () => {
  const table = tableOf([number(Array.from({ length: 40_000 }, (_, row) => (row % 9 === 4 ? null : BigInt(row * row))))]);
  const bytes = await writeTable(path, table);
  const pieces = async function* () {
    for (let at = 0; at < bytes.length; at += 1013) yield bytes.subarray(at, at + 1013);
  };
  const source = new ByteSource(pieces(), () => new MalformedTable('early end'));
  const received = { path: `${path}-received`, key };
  await KeyedFile.write(received.path, key, (file) => TableFile.receive(file, table, source));
  expect((await buffer(KeyedFile.pieces(received))).equals(bytes)).toBe(true);
  const read = await TableFile.open(received, table);
  expect(await cellsOf(read)).toEqual(await cellsOf(table));
  await read.close();
});

describe('refused files', () => {
  const table = tableOf([number([1n, 2n]), text(['x', 'y'])]);
  const damage: Record<string, (bytes: Buffer) => Buffer> = {
    'if it is truncated': (bytes) => bytes.subarray(0, -1),
    'if it has trailing bytes': (bytes) => Buffer.concat([bytes, Buffer.from([0])]),
    'if the length prefix of its first frame is too large': (bytes) => Buffer.from(bytes).fill(0x7f, 0, 1),
    'if a frame is corrupt': (bytes) => Buffer.from(bytes).fill(0, 6, 9),
  };
  test.each(Object.entries(damage))('a file is refused %s', async (_, damaged) => {
    writeFileSync(path, damaged(await writeTable(path, table)));
    const reading = TableFile.open({ path, key: null }, table).then(async (read) => {
      try {
        return await cellsOf(read);
      } finally {
        await read.close();
      }
    });
    await expect(reading).rejects.toThrow(MalformedTable);
  });
});

describe('writing frames', () => {
  test('keeps their order if there are more than the thread pool takes', async () => {
    const table = tableOf(Array.from({ length: 100 }, (_, index) => number([BigInt(index), 7n])));
    await writeTable(path, table);
    const stored = await TableFile.open({ path, key }, table);
    expect(await cellsOf(stored).finally(() => stored.close())).toEqual(await cellsOf(table));
  });

  test('fails if the last block cannot be written', async () => {
    const file = await KeyedFile.create(path, key);
    await file.close();
    const noise = [randomBytes(200_000).toString('hex')];
    await expect(writeFrames(file, async (put) => put([noise]))).rejects.toThrow();
  });
});
