import { expect, test } from 'vitest';
import { extentOf, isSameExtent } from '../../../../../core/dataset/table/extent.ts';
import { times } from '../../../../kit/tables/delivered-tables.ts';
import { tableOf } from '../../../../kit/tables/small-table.ts';

const JULY = Date.UTC(2025, 6, 1) / 1000;
const HOUR = 3600;
const DAY = 24 * HOUR;
/** Returns the times from 1 July to 30 November. */
const every = (seconds: number) => Array.from({ length: (153 * DAY) / seconds }, (_, row) => JULY + row * seconds);
const isOutsideOctober = (time: number) => new Date(time * 1000).getUTCMonth() !== 9;
const extentAt = (seconds: number[]) => extentOf(tableOf([{ ...times(0), cells: seconds.map(BigInt) }]));

test.for([
  ['every hour', every(HOUR), 100],
  ['every hour, without October', every(HOUR).filter(isOutsideOctober), 79],
  ['every day, without October', every(DAY).filter(isOutsideOctober), 78],
  ['many rows with the same day', every(DAY).flatMap((time) => new Array<number>(50).fill(time)), 100],
  ['a logger that is faster on its first day', [...Array.from({ length: DAY }, (_, row) => JULY + row), ...every(HOUR).slice(24)], 100],
  ['a single time', [JULY], undefined],
] as const)('gives the covered share of %s', async ([, seconds, percent]) => {
  expect((await extentAt([...seconds])).coveredPercent).toBe(percent);
});

test('notices a misstated share, and accepts an offer that states none', async () => {
  const delivered = await extentAt(every(HOUR).filter(isOutsideOctober));
  const { coveredPercent: _, ...plain } = delivered;
  expect([delivered, plain, { ...plain, coveredPercent: 100 }].map((stated) => isSameExtent(stated, delivered))).toEqual([
    true,
    true,
    false,
  ]);
});
