/** Tests the small charts on Home. */
import { expect, test } from 'vitest';
import { sparkRanges } from '../../../../renderer/features/home/spark-ranges.ts';

test('keeps a spike and the length of a gap, and makes no gap of a slow series', () => {
  const values = [1, 90, 2, null, 3];
  const ranges = sparkRanges({ at: [100, 120, 125, 126, 150], least: values, greatest: values }, 10);
  expect(ranges).toEqual([[1, 1], [1, 1], [2, 90], null, null, [3, 3]]);
});
