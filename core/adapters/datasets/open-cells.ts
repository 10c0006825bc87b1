/** The interface through which the app's tables and charts read a dataset of either version. */
import type { ColumnView } from '../../operations/datasets.ts';
import type { TransferOptions } from '../../sharing/service-ports.ts';

/** The cells of an open dataset. Rows are sorted by time, and rows without a time come last. */
export interface OpenCells {
  readonly totalRows: number;
  readonly columns: readonly ColumnView[];
  /** Returns the cells of these rows as text. */
  texts(firstRow: number, rows: number, options: TransferOptions): Promise<string[][]>;
  /** Returns a column's numbers, or its times in milliseconds. An empty cell is null. */
  numbers(column: ColumnView, firstRow: number, rows: number): Promise<(number | null)[]>;
  close(): Promise<void>;
}
