/**
 * Reads the cells of a dataset of version 1. Numbers and times are decoded from the dataset's stored integers. Text is read from the
 * original file.
 */

import type { KeyedFolder } from '../adapters/datasets/keyed-folder.ts';
import type { OpenCells } from '../adapters/datasets/open-cells.ts';
import type { ColumnView } from '../operations/datasets.ts';
import type { TransferOptions } from '../sharing/service-ports.ts';
import { readStored, storedValues, viewOf } from './canonical-column.ts';
import { formatStored } from './cell.ts';
import { columnView } from './column-view.ts';
import { STORED_MIN } from './constants.ts';
import { CsvRowIndex } from './csv-row-index.ts';
import { DatasetFolder } from './dataset-folder.ts';
import { type PromisedColumn, promisedColumns } from './schema.ts';
import { storedOffset } from './stored-integer.ts';

export class FirstCells implements OpenCells {
  readonly #folder: DatasetFolder;
  #index: Promise<CsvRowIndex> | undefined;

  private constructor(folder: DatasetFolder) {
    this.#folder = folder;
  }

  static async open(folder: KeyedFolder): Promise<FirstCells> {
    return new FirstCells(await DatasetFolder.open(folder));
  }

  get totalRows(): number {
    return this.#folder.document.rows;
  }

  get columns(): readonly ColumnView[] {
    return this.#folder.document.schema.columns.map(columnView);
  }

  /** Returns rows as text. If the dataset has text columns, the first call is slow, because that call indexes the whole original file. */
  async texts(firstRow: number, count: number, options: TransferOptions): Promise<string[][]> {
    const { schema } = this.#folder.document;
    const promised = promisedColumns(schema);
    const rows: string[][] = Array.from({ length: count }, () => []);
    const needsFile = schema.columns.some(({ type }) => type === 'text' || type === 'category');
    const cells = needsFile ? await (await this.#rowIndex(options)).rows(firstRow, count) : [];
    for (const column of schema.columns) {
      if (column.type === 'text' || column.type === 'category') {
        for (const [index, row] of rows.entries()) row.push(cells[index]?.[column.source] ?? '');
        continue;
      }
      const view = viewOf(await this.#folder.read(promised.indexOf(column), firstRow, count));
      for (const [index, row] of rows.entries()) row.push(formatStored(column, readStored(view, column.width, index)));
    }
    return rows;
  }

  async numbers({ source }: ColumnView, firstRow: number, rows: number): Promise<(number | null)[]> {
    const promised = promisedColumns(this.#folder.document.schema);
    const position = promised.findIndex((column) => column.source === source);
    const column = promised[position] as PromisedColumn;
    const offset = storedOffset(column.width);
    const divisor = 10 ** column.scale;
    const bytes = await this.#folder.read(position, firstRow, rows);
    return storedValues(column.width, bytes).map((stored) => (stored < STORED_MIN ? null : Number(stored - offset) / divisor));
  }

  async close(): Promise<void> {
    await this.#folder.close();
  }

  #rowIndex({ signal, onProgress }: TransferOptions): Promise<CsvRowIndex> {
    const { reading, file } = this.#folder.document;
    const index =
      this.#index ??
      CsvRowIndex.build(this.#folder.source, reading, file.size, {
        signal,
        onProgress: ({ bytesRead, bytesTotal }) => onProgress?.(bytesRead, bytesTotal),
      });
    this.#index = index;
    // If building the index fails, the current caller gets the error. The next call builds the index again.
    index.catch(() => {
      if (this.#index === index) this.#index = undefined;
    });
    return index;
  }
}
