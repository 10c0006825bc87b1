/**
 * Tests the comparison of two tables. The comparison must detect a copy, even if columns were renamed, rows omitted or digits changed.
 * It must find no match in unrelated data.
 */
import { expect, test } from 'vitest';
import { compareTables } from '../../../../../core/dataset/table/compare.ts';
import { type Column, EMPTY, type Table } from '../../../../../core/dataset/table/table.ts';

const minute = 60n;
const column = (kind: Column['kind'], title: string, decimals = 0): Column => ({ kind, title, unit: '', decimals, rounded: false });

/** Builds a table whose rows all fit in one block. */
function table(columns: readonly (readonly [Column, readonly (bigint | string)[]])[]): Table {
  return {
    columns: columns.map(([described]) => described),
    rows: columns[0]?.[1].length ?? 0,
    async *integers(position) {
      yield BigInt64Array.from(columns[position]?.[1] as bigint[]);
    },
    async *texts(position) {
      yield columns[position]?.[1] as string[];
    },
  };
}

const rows = Array.from({ length: 1000 }, (_, row) => BigInt(row));
const reading = (row: bigint) => (row * 7919n) % 1009n;
const original = table([
  [column('time', 'time'), rows.map((row) => row * minute)],
  [column('number', 'pressure', 1), rows.map(reading)],
  [column('text', 'state'), rows.map((row) => (row % 3n === 0n ? 'on' : 'off'))],
]);

test('finds a copy that has other column titles, more decimals and missing values', async () => {
  const kept = rows.filter((row) => row % 5n !== 0n);
  const copy = table([
    [column('number', 'p', 2), kept.map((row) => (row % 100n === 1n ? EMPTY : reading(row) * 10n + (row % 10n === 2n ? 1n : 0n)))],
    [column('time', 'when', 3), kept.map((row) => row * minute * 1000n)],
  ]);
  const { common, columns } = await compareTables(original, copy);
  expect(common).toBe(800);
  expect(columns).toEqual([{ titles: ['pressure', 'p'], compared: 790, equal: 690 }]);
});

test('finds no match in different data with the same times', async () => {
  const other = table([
    [column('time', 'time'), rows.map((row) => row * minute)],
    [column('number', 'pressure', 1), rows.map((row) => reading(row + 1n))],
  ]);
  expect(await compareTables(original, other)).toEqual({ rows: [1000, 1000], common: 1000, columns: [] });
});

test('compares rows by position if one table has no times', async () => {
  const other = table([[column('number', 'x', 1), rows.slice(0, 500).map(reading)]]);
  expect(await compareTables(original, other)).toMatchObject({
    common: 500,
    columns: [{ titles: ['pressure', 'x'], compared: 500, equal: 500 }],
  });
});
