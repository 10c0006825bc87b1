/** Detects the unlabelled row of sums that spreadsheets often have below a table. */

import { parseNumber, toNumber } from '../columns/numbers.ts';
import type { Plan } from '../plan.ts';
import { TimeReader } from '../time/reader.ts';

/**
 * Returns a function that takes a row without a time, and tests whether that row contains the sums of the columns.
 * Only a sample of the rows has been read, so the exact sums are not known yet.
 * The function therefore treats a number as a sum if the number is at least as large as the sum of the column's sampled values.
 */
export function sumTest({ layout, time, mark }: Plan): (cells: readonly string[]) => boolean {
  if (time === null) return () => false;
  const reader = new TimeReader(time, mark);
  const rows = layout.sample.filter((cells) => reader.read(cells) === 'time');
  const numberIn = (cell = '') => toNumber(parseNumber(cell.trim(), mark)?.value ?? { digits: 0n, exponent: 0 });
  const limitOf = (column: number): number => {
    const values = rows.map((cells) => numberIn(cells[column]));
    const sum = values.reduce((total, value) => total + value, 0);
    // Ignore a column if its sum is so small that a single reading could be mistaken for the sum. The factor 0.99 allows for rounding.
    return values.every((value) => Math.abs(value) * 2 < sum) ? sum * 0.99 : Number.POSITIVE_INFINITY;
  };
  const limits = new Map<number, number>();
  return (cells) => layout.names.some((_, column) => numberIn(cells[column]) >= limits.getOrInsertComputed(column, limitOf));
}
