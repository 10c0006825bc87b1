/**
 * Opens a dataset of the legacy format (version 1) through the current table interface, which reads columns in blocks of rows.
 * Numbers and times come from the dataset's stored integers, and texts from its original CSV file.
 */

import { BLOCK_ROWS } from '../../dataset/table/constants.ts';
import { blockRows } from '../../dataset/table/payload.ts';
import { EMPTY } from '../../dataset/table/table.ts';
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import type { TableBlocks } from '../../platform/tables/table-file.ts';
import { storedValues } from './canonical-column.ts';
import { columnView } from './column-view.ts';
import { STORED_MIN } from './constants.ts';
import { CsvRowIndex } from './csv-row-index.ts';
import { DatasetFolder } from './dataset-folder.ts';
import { type Column, committedColumns } from './schema.ts';
import { storedOffset } from './stored-integer.ts';

/** Version 1 stores times in milliseconds, which are seconds with three decimal places. */
const TIME_DECIMALS = 3;

export async function openBlocks(keyedFolder: KeyedFolder): Promise<TableBlocks> {
  const folder = await DatasetFolder.open(keyedFolder);
  const { schema, rows, reading, file } = folder.document;
  let index: CsvRowIndex | undefined;
  return {
    rows,
    columns: schema.columns.map(columnView).map(({ type: kind, name: title, unit, scale }) => {
      return { kind, title, unit, decimals: kind === 'time' ? TIME_DECIMALS : scale, rounded: false };
    }),
    async block(position, number) {
      const column = schema.columns[position] as Column;
      const firstRow = number * BLOCK_ROWS;
      if (column.type === 'text' || column.type === 'category') {
        index ??= await CsvRowIndex.build(folder.source, reading, file.size, {});
        return (await index.rows(firstRow, blockRows(rows, number))).map((cells) => cells[column.source] ?? '');
      }
      const bytes = await folder.read(committedColumns(schema).indexOf(column), firstRow, blockRows(rows, number));
      const offset = storedOffset(column.width);
      return BigInt64Array.from(storedValues(column.width, bytes), (stored) => (stored < STORED_MIN ? EMPTY : stored - offset));
    },
    close: () => folder.close(),
  };
}
