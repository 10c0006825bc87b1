/**
 * Describes the columns and the original file of a legacy (version 1) dataset for the app and the command line.
 * The result has the same shape as for current (version 2) datasets, so the same code can display both.
 */

import type { ColumnView } from '../../trade/operations/datasets.ts';
import type { DatasetDocument } from './dataset-folder.ts';
import type { Column } from './schema.ts';

export function columnView(column: Column): ColumnView {
  const { source, name, type } = column;
  if (type === 'text' || type === 'category') return { source, name, unit: '', type: 'text', scale: 0 };
  return { source, name, unit: column.unit, type, scale: column.scale };
}

export function fileView({ file, rows, schema }: DatasetDocument) {
  return { fileName: file.name, fileBytes: file.size, fileSha256: file.sha256, rows, columns: schema.columns.map(columnView) };
}
