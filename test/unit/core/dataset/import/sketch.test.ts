/** Tests the data for a column's sparkline (a tiny chart). Rows are grouped into buckets. Each bucket stores a minimum and a maximum. */
import { expect, test } from 'vitest';
import { Sketch } from '../../../../../core/dataset/import/columns/sketch.ts';

test('keeps the minimum and maximum of each bucket as rows are added', () => {
  const sketch = new Sketch();
  for (let row = 0; row < 64 * 1000; row++) if (row < 20_000 || row >= 30_000) sketch.add(row, row === 5 ? -7 : row % 10);
  const { ranges } = sketch;
  expect(ranges.length).toBeGreaterThan(31);
  expect(ranges.length).toBeLessThan(65);
  expect(ranges[0]).toEqual([-7, 9]);
  expect(ranges.at(-1)).toEqual([0, 9]);
  expect(ranges).toContain(null);
});

test('has one bucket per row in a short column', () => {
  const sketch = new Sketch();
  for (const [row, value] of [3, 1, 2].entries()) sketch.add(row, value);
  expect(sketch.ranges).toEqual([
    [3, 3],
    [1, 1],
    [2, 2],
  ]);
});
