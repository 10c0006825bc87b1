/** Compares the commitment with a reference implementation. */

import { beforeAll, describe, expect, test } from 'vitest';
import type { FieldHash } from '../../../../../core/dataset/field.ts';
import {
  type ColumnReader,
  columnLength,
  dataViewOf,
  storedValues,
  writeStored,
} from '../../../../../core/features/version-1/canonical-column.ts';
import { type Commitment, commitDataset, type DatasetFacts } from '../../../../../core/features/version-1/commitment.ts';
import { SEGMENT_ROWS } from '../../../../../core/features/version-1/constants.ts';
import { type CommittedColumn, committedColumns } from '../../../../../core/features/version-1/schema.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { plainRoot } from '../../../../vectors/plain-commitment.ts';

const seed = new Uint8Array(32).map((_, index) => index);
const seedHex = `0x${Buffer.from(seed).toString('hex')}`;
const rows = 2 * SEGMENT_ROWS + 5;
const columns: readonly CommittedColumn[] = [
  { source: 0, name: 'time', unit: 'ms', type: 'time', scale: 0, width: 64 },
  { source: 1, name: 'temperature', unit: '°C', type: 'number', scale: 3, width: 32 },
  { source: 3, name: 'level', unit: '', type: 'number', scale: 0, width: 16 },
];
const facts: DatasetFacts = {
  schema: { columns },
  totalRows: rows,
  keywords: ['machine', 'temperature'],
  fileHash: `0x${'a1'.repeat(32)}`,
  owner: `0x${'b2'.repeat(20)}`,
  datasetId: `0x00${'c3'.repeat(31)}`,
};
/** If a column is B bits wide, its cells hold values from 1 to 2^B - 1. */
const cells = columns.map(({ width }) =>
  Array.from({ length: rows }, (_, row) => 1n + ((BigInt(row) * 0x9e3779b97f4a7c15n) % (2n ** BigInt(width) - 1n))),
);

function readerOf(stored: readonly (readonly bigint[])[]): ColumnReader & { reads: [number, number, number][] } {
  const bytes = stored.map((values, position) => {
    const width = (columns[position] as CommittedColumn).width;
    const column = new Uint8Array(columnLength(width, values.length));
    for (const [index, value] of values.entries()) writeStored(dataViewOf(column), width, index, value);
    return column;
  });
  const reads: [number, number, number][] = [];
  return {
    reads,
    async read(position, firstRow, count) {
      reads.push([position, firstRow, count]);
      const width = (columns[position] as CommittedColumn).width;
      return (bytes[position] as Uint8Array).subarray(columnLength(width, firstRow), columnLength(width, firstRow + count));
    },
  };
}

let hash: FieldHash;
let commitment: Commitment;
beforeAll(async () => {
  hash = await loadPoseidon();
  commitment = await commitDataset(facts, seed, readerOf(cells), hash);
});

describe('the root', () => {
  test('matches the reference implementation', () => {
    const plain = columns.map((column, position) => ({ ...column, stored: cells[position] as bigint[] }));
    expect(commitment.datasetRoot).toBe(plainRoot({ ...facts, columns: plain, seed: seedHex, keywords: facts.keywords }));
    expect(commitment).toMatchObject({ segmentCount: 3, totalRows: rows });
  });

  test('depends on every property of the dataset, but not on the letter case, order or repetition of keywords', async () => {
    const one = { ...facts, schema: { columns: columns.slice(2) } };
    const reader: ColumnReader = { read: (_, firstRow, count) => readerOf(cells).read(2, firstRow, count) };
    const rootOf = async (change: Partial<DatasetFacts>, otherSeed = seed) =>
      (await commitDataset({ ...one, ...change }, otherSeed, reader, hash)).datasetRoot;
    const roots = await Promise.all([
      rootOf({}),
      rootOf({ keywords: ['machine'] }),
      rootOf({ fileHash: `0x${'a2'.repeat(32)}` }),
      rootOf({ owner: `0x${'b3'.repeat(20)}` }),
      rootOf({ datasetId: `0x00${'c4'.repeat(31)}` }),
      rootOf({ totalRows: rows - 1 }),
      rootOf({}, new Uint8Array(32)),
      rootOf({ schema: { columns: [{ ...(columns[2] as CommittedColumn), unit: '%' }] } }),
    ]);
    expect(new Set(roots).size).toBe(roots.length);
    expect(await rootOf({ keywords: ['Temperature ', 'MACHINE', 'machine'] })).toBe(roots[0]);
  });

  test('is computed with a progress report after each segment, and the computation can be cancelled', async () => {
    const controller = new AbortController();
    const seen: number[] = [];
    const stopped = commitDataset(facts, seed, readerOf(cells), hash, {
      signal: controller.signal,
      onProgress: ({ segmentsDone }) => {
        seen.push(segmentsDone);
        if (segmentsDone === 2) controller.abort();
      },
    });
    await expect(stopped).rejects.toMatchObject({ name: 'AbortError' });
    expect(seen).toEqual([1, 2]);
  });
});

test('the stored integers of a column are read back unchanged', () => {
  for (const [position, column] of committedColumns(facts.schema).entries()) {
    const values = (cells[position] as bigint[]).slice(0, 20);
    const bytes = new Uint8Array(columnLength(column.width, 20));
    for (const [index, value] of values.entries()) writeStored(dataViewOf(bytes), column.width, index, value);
    expect(storedValues(column.width, bytes)).toEqual(values);
  }
});
