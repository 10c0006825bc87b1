/**
 * When an owner imports a file, outliers and error codes can be treated as missing values, which no proof covers. An offer or a listing
 * discloses this in its field `outliers`. This file builds that field, and the notes that the buyer sees (docs/spec/catalogue.md). An offer
 * is public, so the field has only positions and counts, and no titles or values.
 */
import { z } from 'zod';
import { type Sentence, say } from '../../../base/sentence.ts';
import { COLUMNS_MAX, ROWS_MAX } from '../../../dataset/table/constants.ts';
import type { ColumnOutliers } from '../../../dataset/table/outliers.ts';
import { SLOTS_MAX } from '../../../proofs/conditions/requirement.ts';

const shape = z.object({
  /** The number of affected columns. `columns` may list fewer. */
  count: z.int().min(1).max(COLUMNS_MAX),
  columns: z
    .array(z.object({ position: z.int().min(0).lt(COLUMNS_MAX), cells: z.int().min(1).max(ROWS_MAX), exact: z.boolean() }))
    .max(SLOTS_MAX),
});
export type StatedOutliers = z.infer<typeof shape>;
export const outliersField = shape.optional().catch(undefined);

/**
 * Builds the field, or returns undefined if there are no outliers. `proved` has the positions of the columns with conditions.
 * They are listed first, so the size limit never cuts them off.
 */
export function statedOutliers(outliers: readonly ColumnOutliers[] | undefined, proved: readonly number[]): StatedOutliers | undefined {
  if (outliers === undefined || outliers.length === 0) return undefined;
  const rank = ({ position }: ColumnOutliers) => (proved.includes(position) ? position : COLUMNS_MAX + position);
  const listed = outliers.toSorted((left, right) => rank(left) - rank(right)).slice(0, SLOTS_MAX);
  return { count: outliers.length, columns: listed.map(({ position, cells, isExact }) => ({ position, cells, exact: isExact })) };
}

/** Describes the field for the buyer. `titleAt` returns undefined for a column whose title the buyer does not know yet. */
export function outlierNotes(stated: StatedOutliers | undefined, titleAt: (position: number) => string | undefined): Sentence[] {
  if (stated === undefined) return [];
  const notes = stated.columns.map(({ position, cells, exact }) => {
    const title = titleAt(position);
    const column = title === undefined ? position + 1 : say`"${title}"`;
    return exact
      ? say`The owner counted outliers or error codes as missing in column ${column} (cells: ${cells}).`
      : say`The owner counted outliers or error codes as missing in column ${column} (cells in this data: at most ${cells}).`;
  });
  if (stated.count > notes.length)
    notes.push(say`Number of columns in which the owner counted outliers or error codes as missing: ${stated.count}.`);
  return [...notes, say`The proof does not cover values that count as missing.`];
}
