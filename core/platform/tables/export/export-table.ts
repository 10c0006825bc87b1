/** Exports a table to a file that other programs can read. A second file in the same folder describes the columns. */
import { existsSync } from 'node:fs';
import { extname } from 'node:path';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { csvOf } from '../../../dataset/table/csv.ts';
import { type Purchase, planJoined } from '../../../dataset/table/export-joined.ts';
import { LimitCounter } from '../../../dataset/table/export-limits.ts';
import { type ExportPlan, planExport } from '../../../dataset/table/export-plan.ts';
import type { ExportedTable, ExportFormat } from '../../../dataset/table/exported.ts';
import type { Table } from '../../../dataset/table/table.ts';
import { askedColumns, type Offered } from '../../../proofs/conditions/as-requested.ts';
import type { Requirement } from '../../../proofs/conditions/requirement.ts';
import type { TransferOptions } from '../../rules/messages/service-ports.ts';
import { replacing } from '../../system/atomic-file.ts';
import { copyToNewFile, notWritten } from '../copy-to-new-file.ts';
import { describeExport } from './data-package.ts';
import { parquetOfValues, valuesOf } from './parquet.ts';
import { requireSheetRows, workbookOf } from './workbook.ts';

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

export interface ExportFile {
  readonly path: string;
  readonly format: ExportFormat;
  /** Whether to replace an existing file at `path`. The old file is replaced only after the new file is complete. */
  readonly replaces: boolean;
}

export interface ExportTarget extends ExportFile {
  /** Whether the names of the columns have units as people write them. By default, the names have the units' codes. */
  readonly forPeople?: boolean;
  /** The buyer's request, and the columns that were offered for it. If set, those columns get the names and units of the request. */
  readonly asked?: Offered;
}

/**
 * Writes the exported file, and a second file that describes its columns. `source` states where the data came from.
 * @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `EXPORT_NOT_POSSIBLE`
 */
export async function exportTable(table: Table, target: ExportTarget, source: string, options: TransferOptions): Promise<Exported> {
  const { format, forPeople = false, asked } = target;
  requirePossible(target, table.rows);
  const style = { format, forPeople, asked: asked === undefined ? [] : askedColumns(asked, table.columns) };
  return writePlanned(await planExport(table, style), target, [source], options);
}

/** A purchase for {@link exportJoined}. `positions` are those of the requested columns. */
export interface JoinedOffer {
  readonly offerId: string;
  readonly seller: string;
  readonly positions: readonly number[];
}

/** Like {@link exportTable}, for one or more purchases of a request. */
export async function exportJoined(
  requirement: Requirement,
  offers: readonly (JoinedOffer & Omit<Purchase, 'asked'>)[],
  target: ExportFile,
  options: TransferOptions,
): Promise<Exported> {
  const rows = offers.reduce((sum, offer) => sum + offer.rows, 0);
  requirePossible(target, rows);
  const purchases = offers.map((offer) => ({ ...offer, asked: askedColumns({ requirement, positions: offer.positions }, offer.columns) }));
  const sources = offers.map(({ offerId }, index) => `Purchase ${index + 1}: offer ${offerId}, received with Vouchsafe`);
  return writePlanned(await planJoined(purchases, target.format, options.signal), target, sources, options);
}

/** Throws if the file exists, or if a spreadsheet cannot hold the rows. Call this before reading the cells, which can take minutes. */
export function requirePossible({ path, format, replaces }: ExportFile, rows: number): void {
  if (!replaces && existsSync(path)) throw notWritten(path, { code: 'EEXIST' });
  if (format === 'xlsx') requireSheetRows(rows);
}

export async function writePlanned(
  plan: ExportPlan,
  { path, format, replaces }: ExportFile,
  sources: readonly string[],
  { onProgress, ...options }: TransferOptions,
): Promise<Exported> {
  const counter = new LimitCounter(plan.columns, plan.names, format);
  const retry = new Error('a long column needs a second attempt with another type');
  let hasWrongTypes = false;
  // Most tables have no long column, so the first attempt assumes the usual types. If it finds one, it only finishes counting.
  async function* blocks(isFirst: boolean) {
    let done = 0;
    for await (const block of plan.blocks()) {
      options.signal?.throwIfAborted();
      if (isFirst) hasWrongTypes = counter.add(block) && !format.startsWith('csv');
      if (isFirst && hasWrongTypes) continue;
      yield block;
      done += block[0]?.length ?? 0;
      onProgress?.(done, plan.rows);
    }
    if (isFirst && hasWrongTypes) throw retry;
  }
  const long = () => counter.limits().map(({ isLong }) => isLong);
  const attempt = (outputPath: string, isFirst: boolean) =>
    copyToNewFile(bytesOf({ ...plan, long: long(), blocks: () => blocks(isFirst) }, format), outputPath, 0, options);
  const write = (outputPath: string) =>
    attempt(outputPath, true).catch((error: Error) => (error.cause === retry ? attempt(outputPath, false) : Promise.reject(error)));
  const copied = await (replaces ? replacing(path, write) : write(path));
  const limits = counter.limits();
  const planned = plan.planned.map((each, position) => ({ ...each, notes: [...each.notes, ...(limits[position]?.notes ?? [])] }));
  const decimalComma = format === 'csv-comma';
  const file = { ...copied, path, decimalComma, plan: { ...plan, planned }, sources, format: decimalComma ? 'csv' : format } as const;
  return { ...copied, description: await describeExport(file), notes: planned.flatMap(({ notes }) => notes) };
}

function bytesOf(table: ExportedTable, format: ExportFormat): AsyncIterable<Uint8Array> {
  if (format === 'xlsx') return workbookOf(table);
  if (format === 'parquet') return parquetOfValues(table, valuesOf(table));
  return csvOf(table, { decimalComma: format === 'csv-comma', names: table.names });
}
