/** Converts a dataset's columns to `ColumnView`, the form in which the desktop app's windows receive them. */

import { clipped } from '../../base/visible-text.ts';
import type { Column as TableColumn } from '../../dataset/table/table.ts';
import { type ColumnView, scaleMax, titleLengthMax, unitLengthMax } from '../operations/datasets.ts';

/** Converts a column of a dataset. */
export function tableColumnView({ kind, title, unit, decimals }: TableColumn, source: number): ColumnView {
  const scale = kind === 'text' ? 0 : Math.min(Math.max(0, decimals), scaleMax);
  return { source, name: clipped(title, titleLengthMax), unit: kind === 'number' ? clipped(unit, unitLengthMax) : '', type: kind, scale };
}
