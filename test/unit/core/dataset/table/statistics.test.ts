/** Tests the statistics of a column and the detection of gaps. */
import { expect, test } from 'vitest';
import { type Readings, statisticsOf } from '../../../../../core/dataset/table/statistics.ts';

const of = (...batches: Readings[]) =>
  statisticsOf(async function* () {
    yield* batches;
  });

test('finds gaps at empty cells and at pauses between batches, but not at slightly late or repeated readings', async () => {
  expect(
    await of({ values: [1, 2, 3, 3, null, 4], times: [0, 10, 20, 20, 30, 40] }, { values: [-5, 6, 7, 6], times: [100, 110, 124, 134] }),
  ).toEqual({
    values: 9,
    missing: 1,
    range: { least: -5, mean: 3, greatest: 7 },
    time: {
      from: 0,
      to: 134,
      step: 10,
      gaps: 2,
      longest: [
        { from: 40, to: 100 },
        { from: 20, to: 40 },
      ],
    },
  });
});

test('computes the typical interval from the whole column, and lists only the five longest gaps', async () => {
  const times = Array.from({ length: 50_000 }, (_, row) => (row <= 10_000 ? row * 60 : 590_000 + row));
  const { time } = await of({ values: times, times });
  expect(time).toMatchObject({ step: 1, gaps: 10_000, longest: { length: 5 } });
});

test('a column without times has no gaps, and a column without values has no range', async () => {
  expect(await of({ values: [1, 2], times: [] })).toMatchObject({ values: 2, time: null });
  expect(await of({ values: [null], times: [5] })).toEqual({ values: 0, missing: 1, range: null, time: null });
});
