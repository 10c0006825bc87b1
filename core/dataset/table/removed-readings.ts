/**
 * An earlier import may have removed readings because of a status beside them.
 * To report these to the owner, this module compares the stored table with a new import of the same file, and counts the readings that only
 * the new import has. Both tables must have the same rows.
 */

import { z } from 'zod';
import { type Sentence, say } from '../../base/sentence.ts';
import { decimalText } from './facts.ts';
import { powerOfTen } from './integers.ts';
import { type Column, EMPTY, type Table } from './table.ts';

/** `example` is the removed reading that lies furthest from the stored ones. */
export const removedShape = z.strictObject({ title: z.string(), count: z.int(), example: z.string().nullable() });
export type RemovedReadings = z.infer<typeof removedShape>;

/** The positions of one number column in both tables. The stored table may lack it. */
export interface ColumnPair {
  readonly stored: number | null;
  readonly fresh: number;
}

/**
 * Counts the readings that the stored column lacks.
 * Returns null if nothing is missing, or if most other cells differ, because the two columns then do not hold the same data.
 */
export async function removedBetween(stored: Table, fresh: Table, pair: ColumnPair): Promise<RemovedReadings | null> {
  const column = fresh.columns[pair.fresh] as Column;
  const earlier = pair.stored === null ? column : (stored.columns[pair.stored] as Column);
  const storedFactor = powerOfTen(Math.max(0, column.decimals - earlier.decimals));
  const freshFactor = powerOfTen(Math.max(0, earlier.decimals - column.decimals));
  // A rounded cell may differ by one step of the coarser column.
  const step = storedFactor * freshFactor;
  const storedBlocks = pair.stored === null ? null : stored.integers(pair.stored)[Symbol.asyncIterator]();
  const kept = new Range();
  const removed = new Range();
  let equal = 0;
  for await (const block of fresh.integers(pair.fresh)) {
    const storedBlock: BigInt64Array | undefined = (await storedBlocks?.next())?.value;
    for (const [row, cell] of block.entries()) {
      if (cell === EMPTY) continue;
      const storedCell = storedBlock?.[row] ?? EMPTY;
      if (storedCell === EMPTY) removed.add(cell);
      else {
        kept.add(cell);
        const difference = storedCell * storedFactor - cell * freshFactor;
        if (difference < step && difference > -step) equal++;
      }
    }
  }
  if (removed.count === 0 || 2 * equal < kept.count) return null;
  const furthest = removed.greatest - kept.greatest >= kept.least - removed.least ? removed.greatest : removed.least;
  return { title: earlier.title, count: removed.count, example: decimalText(furthest, column.decimals) };
}

class Range {
  count = 0;
  least = 0n;
  greatest = 0n;

  add(value: bigint): void {
    if (this.count === 0 || value < this.least) this.least = value;
    if (this.count === 0 || value > this.greatest) this.greatest = value;
    this.count++;
  }
}

export function describeRemovedReadings({ title, count, example }: RemovedReadings): Sentence {
  return example === null
    ? say`Readings in "${title}" that an earlier import removed because of a status: ${count}.`
    : say`Readings in "${title}" that an earlier import removed because of a status: ${count}. One of them is ${example}.`;
}
