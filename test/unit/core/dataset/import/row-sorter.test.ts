/** Tests the external merge sort of rows. */
import { expect, test } from 'vitest';
import { RowSorter } from '../../../../../core/dataset/import/rows/row-sorter.ts';
import { memoryScratch } from '../../../../../core/dataset/import/rows/scratch.ts';

test.each([100, 50_000, 1e9])('sorts stably if each batch in memory is limited to %i characters', async (runLength) => {
  const rows = Array.from({ length: 3000 }, (_, row) => ({ id: String(row), seconds: (row * 7919) % 101 }));
  const sorter = new RowSorter(memoryScratch(), runLength);
  sorter.add(['no time'], null);
  for (const { id, seconds } of rows) sorter.add([id], { seconds, nanos: 0 });
  const sorted: string[] = [];
  await sorter.drain((cells) => sorted.push(...cells));
  expect(sorted).toEqual([...rows.toSorted((left, right) => left.seconds - right.seconds).map(({ id }) => id), 'no time']);
});
