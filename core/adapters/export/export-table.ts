/** Exports a table to a file that other programs can read. A second file in the same folder describes the columns. */
import { extname } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { csvOf } from '../../dataset/table/csv.ts';
import { planExport } from '../../dataset/table/export-plan.ts';
import type { ExportedTable, ExportFormat } from '../../dataset/table/exported.ts';
import type { Table } from '../../dataset/table/table.ts';
import type { TransferOptions } from '../../sharing/service-ports.ts';
import { askedColumns, type Offered } from '../../sharing/trade/as-requested.ts';
import { copyToNewFile } from '../datasets/copy-to-new-file.ts';
import { replacing } from '../system/atomic-file.ts';
import { describeExport } from './data-package.ts';
import { parquetOf } from './parquet.ts';
import { workbookOf } from './workbook.ts';

export interface Exported {
  readonly sha256: Hex;
  readonly bytes: number;
  /** The path of the file that describes the columns, or null if no such file was written. */
  readonly description: string | null;
  /** Says in words how the file differs from the received table, and what a reader of the file could lose. */
  readonly notes: readonly Sentence[];
}

/** Chooses the format by the file extension. @throws AppError `EXPORT_FORMAT_UNKNOWN` */
export function exportFormatOf(path: string, decimalComma: boolean): ExportFormat {
  const ending = extname(path).slice(1).toLowerCase();
  if (ending === 'csv') return decimalComma ? 'csv-comma' : 'csv';
  if (ending === 'xlsx' || ending === 'parquet') return ending;
  throw new AppError('EXPORT_FORMAT_UNKNOWN', {
    what: say`The file name ${path} does not have a supported extension.`,
    consequence: 'No file was written.',
    remedy: 'End the name with .csv, .xlsx or .parquet.',
  });
}

export interface ExportTarget {
  readonly path: string;
  readonly format: ExportFormat;
  /** Whether to replace an existing file at `path`. The old file is replaced only after the new file is complete. */
  readonly replaces: boolean;
  /** Whether the names of the columns have units as people write them. By default, the names have the units' codes. */
  readonly forPeople?: boolean;
  /** If set, the requested columns get the names and units of the request. */
  readonly asked?: Offered;
}

/**
 * Writes the exported file, and a second file that describes its columns. `source` states where the data came from.
 * @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `EXPORT_NOT_POSSIBLE`
 */
export async function exportTable(
  table: Table,
  { path, format, replaces, forPeople = false, asked }: ExportTarget,
  source: string,
  options: TransferOptions,
): Promise<Exported> {
  const decimalComma = format === 'csv-comma';
  const plan = await planExport(table, { format, forPeople, asked: asked === undefined ? [] : askedColumns(asked, table.columns) });
  const write = (place: string) => copyToNewFile(bytesOf(plan, format), place, 0, options);
  const copied = await (replaces ? replacing(path, write) : write(path));
  const file = { ...copied, path, decimalComma, plan, source, format: decimalComma ? 'csv' : format } as const;
  return { ...copied, description: await describeExport(file), notes: plan.planned.flatMap(({ notes }) => notes) };
}

function bytesOf(table: ExportedTable, format: ExportFormat): AsyncIterable<Uint8Array> {
  if (format === 'xlsx') return workbookOf(table);
  return format === 'parquet' ? parquetOf(table) : csvOf(table, { decimalComma: format === 'csv-comma', names: table.names });
}
