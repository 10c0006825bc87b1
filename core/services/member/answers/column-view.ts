/** Converts dataset columns to the `ColumnView` form that windows receive. */

import type { Column as TableColumn } from '../../../dataset/table/table.ts';
import { type ColumnView, titleLengthMax, unitLengthMax } from '../../../operations/datasets.ts';
import { SCALE_MAX } from '../../../version-1/constants.ts';
import type { Column } from '../../../version-1/schema.ts';

/** The default length limit for text that is sent to a window, such as a cell or an error message. */
const CELL_LENGTH_MAX = 200;

export function clipped(text: string, lengthMax = CELL_LENGTH_MAX): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}

/** Converts a column of a version 1 dataset. */
export function columnView(column: Column): ColumnView {
  const { source, name, type } = column;
  if (type === 'text' || type === 'category') return { source, name, unit: '', type: 'text', scale: 0 };
  return { source, name, unit: column.unit, type, scale: column.scale };
}

/** Converts a column of a version 2 dataset. */
export function tableColumnView({ kind, title, unit, decimals }: TableColumn, source: number): ColumnView {
  const scale = kind === 'text' ? 0 : Math.min(Math.max(0, decimals), SCALE_MAX);
  return { source, name: clipped(title, titleLengthMax), unit: kind === 'number' ? clipped(unit, unitLengthMax) : '', type: kind, scale };
}
