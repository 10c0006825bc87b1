/** Describes the columns and the original file of a version 1 dataset, in the form of version 2. */

import type { ColumnView } from '../operations/datasets.ts';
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
