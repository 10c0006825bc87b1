/**
 * An import can treat *outliers* as missing: values that lie far from all others, or codes such as -9999.
 * For each column, it records how many cells were emptied, and in which range of rows.
 * This module defines that record, and narrows it to a *part* of the table, which has only some columns and rows.
 */
import { z } from 'zod';
import { ROWS_MAX } from './constants.ts';
import type { CutPlan } from './cut-plan.ts';

export const columnOutliersShape = z.strictObject({
  position: z.int().min(0),
  cells: z.int().min(1),
  /** If false, `cells` is an upper bound. */
  isExact: z.boolean(),
  /** No such cell lies outside these rows. */
  firstRow: z.int().min(0),
  lastRow: z.int().min(0),
});
export type ColumnOutliers = z.infer<typeof columnOutliersShape>;

export function outliersInPart(
  outliers: readonly ColumnOutliers[],
  plan: Pick<CutPlan, 'columns' | 'firstRow' | 'endRow' | 'every'>,
): ColumnOutliers[] {
  const lastOfPart = plan.endRow - plan.firstRow - 1;
  return outliers.flatMap((found) => {
    const position = plan.columns.findIndex(({ source }) => source === found.position);
    if (position < 0) return [];
    // Thinning the part to one row per interval renumbers the rows, and its first and last interval may reach beyond the planned rows.
    // So the outliers may be in any row.
    if (plan.every !== null) return { ...found, position, isExact: false, firstRow: 0, lastRow: ROWS_MAX };
    const first = found.firstRow - plan.firstRow;
    const last = found.lastRow - plan.firstRow;
    if (last < 0 || first > lastOfPart) return [];
    const isExact = found.isExact && first >= 0 && last <= lastOfPart;
    return { ...found, position, isExact, firstRow: Math.max(0, first), lastRow: Math.min(last, lastOfPart) };
  });
}

type Rows = Pick<CutPlan, 'firstRow' | 'endRow'>;

/**
 * Counts the outliers in a range of rows of a table that is not thinned. Each outlier became an empty cell, so the number of empty cells is
 * an upper bound. The count is exact if no other empty cell lies between the column's outliers.
 */
export async function outliersInRows(
  outliers: readonly ColumnOutliers[],
  rows: Rows,
  countEmpty: (position: number, rows: Rows) => Promise<number>,
): Promise<ColumnOutliers[]> {
  const counted: ColumnOutliers[] = [];
  for (const found of outliers) {
    const all = { firstRow: found.firstRow, endRow: found.lastRow + 1 };
    const firstRow = Math.max(all.firstRow, rows.firstRow);
    const endRow = Math.min(all.endRow, rows.endRow);
    if (firstRow >= endRow) continue;
    const cells = Math.min(found.cells, await countEmpty(found.position, { firstRow, endRow }));
    const hasAll = firstRow === all.firstRow && endRow === all.endRow;
    const isExact = found.isExact && (hasAll || (await countEmpty(found.position, all)) === found.cells);
    if (cells > 0) counted.push({ ...found, cells, isExact, firstRow, lastRow: endRow - 1 });
  }
  return counted;
}
