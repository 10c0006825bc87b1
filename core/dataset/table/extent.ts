/**
 * Computes a table's *extent*: its number of rows, its first and last day, and how much of that period has rows.
 * Buyers see the extent in offers and in the catalogue, but no proof checks it.
 */
import { z } from 'zod';
import { ROWS_MAX } from './constants.ts';
import { floorDivide, powerOfTen } from './integers.ts';
import { EMPTY, type Table } from './table.ts';

const day = z.iso.date();

export const extentShape = z.object({
  rows: z.int().min(1).max(ROWS_MAX),
  /** The first and last day, in UTC. Null if the table has no times, or if a year has more than four digits. */
  period: z.tuple([day, day]).nullable(),
  /** The share of the period that lies outside holes, rounded down (docs/spec/catalogue.md). */
  coveredPercent: z.int().min(0).max(100).exactOptional(),
});
export type Extent = z.infer<typeof extentShape>;

export async function extentOf(table: Table): Promise<Extent> {
  const { rows, columns } = table;
  const position = columns.findIndex(({ kind }) => kind === 'time');
  const column = columns[position];
  if (column === undefined) return { rows, period: null };
  const { first, last, steps, sum: span } = await sumSteps(table, position);
  const period = periodOf(first, last, column.decimals);
  if (steps === 0) return { rows, period };
  // A hole is longer than four mean steps, and than a thousandth of the period.
  const { sum: covered } = await sumSteps(table, position, (4n * span) / BigInt(Math.min(steps, 4000)));
  return { rows, period, coveredPercent: Number((100n * covered) / span) };
}

/** Counts and sums the steps between different times, except those above `longest`. Rows are sorted by time. */
async function sumSteps(table: Table, position: number, longest: bigint | number = Infinity) {
  const found: { first?: bigint; last?: bigint; steps: number; sum: bigint } = { steps: 0, sum: 0n };
  for await (const block of table.integers(position))
    for (const time of block) {
      if (time === EMPTY) continue;
      const step = time - (found.last ?? time);
      found.first ??= time;
      found.last = time;
      if (step <= 0n || step > longest) continue;
      found.steps++;
      found.sum += step;
    }
  return found;
}

/** Returns the days of two cells of a time column. */
export function periodOf(first: bigint | undefined, last: bigint | undefined, decimals: number): Extent['period'] {
  const days = [first, last].map((time) =>
    time === undefined ? null : new Date(Number(floorDivide(time, powerOfTen(decimals))) * 1000).toJSON()?.slice(0, 10),
  );
  return extentShape.shape.period.safeParse(days).data ?? null;
}

export function isSameExtent(left: Extent, right: Extent): boolean {
  const isSameShare = (left.coveredPercent ?? right.coveredPercent) === (right.coveredPercent ?? left.coveredPercent);
  return isSameShare && left.rows === right.rows && left.period?.join() === right.period?.join();
}

type Days = NonNullable<Extent['period']>;

/**
 * Returns the days that two periods have in common, or null.
 * Local months or days that follow each other share one day in UTC, so periods that only touch do not overlap.
 */
export function commonDays(left: Days, right: Days): Days | null {
  const [, first = ''] = [left[0], right[0]].sort();
  const [last = ''] = [left[1], right[1]].sort();
  const hasSingleDay = left[0] === left[1] || right[0] === right[1];
  return first < last || (first === last && hasSingleDay) ? [first, last] : null;
}
