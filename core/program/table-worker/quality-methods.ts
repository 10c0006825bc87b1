/** The file operations of the quality report. A table never changes, so the results are kept as notes in its folder. */
import { existsSync } from 'node:fs';
import type { Hex } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { ifWritable } from '../../platform/system/atomic-file.ts';
import type { HomeTables } from '../../platform/tables/home-tables.ts';
import { type KeyedFolder, readNote, writeNote } from '../../platform/tables/keyed-folder.ts';
import { holdsTable, openStored, readTableDocument, withTable } from '../../platform/tables/table-folder.ts';
import { findCleanParts } from '../../proofs/quality-report/clean-parts.ts';
import { checkColumns, reportColumns } from '../../proofs/quality-report/columns.ts';
import { type ColumnReport, type QualityReport, qualityReportShape } from '../../proofs/quality-report/report.ts';
import { summarize } from '../../proofs/quality-report/summary.ts';
import { type ListedFindings, listedFindingsShape } from '../operations/quality.ts';

/** If the report's rules or the edition of `healthy` change, these notes need new names. */
const reportName = 'quality-report-2.json';
/** A list needs only the number of columns with findings, and a report can be large. */
const countName = 'quality-count-2.json';
/** A list checks a table by itself up to this many cells, which take a few seconds. */
const LISTED_CELLS_MAX = 12_000_000;

export function qualityTableMethods(tables: HomeTables) {
  return {
    qualityReport: (datasetId: Hex, options: TransferOptions) => reportIn(tables.ownFiles(datasetId), options),
    receivedQualityReport: (offerId: string, options: TransferOptions) => reportIn(tables.receivedFiles(offerId), options),
    /** Returns what a list shows. Returns null if the table is missing, or too large for a list. */
    async countFindings(datasetId: Hex, { signal }: TransferOptions): Promise<ListedFindings | null> {
      const folder = tables.ownFiles(datasetId);
      if (!holdsTable(folder.path)) return null;
      const { rows, columns } = await readTableDocument(folder);
      if (rows * columns.length > LISTED_CELLS_MAX) return null;
      const count = listedFindings(await withTable(folder, async (table) => reportColumns(table, await checkColumns(table)), signal));
      await keepNote(folder, countName, count);
      return count;
    },
  };
}

type Methods = ReturnType<typeof qualityTableMethods>;
declare module '../../platform/tables/home-tables.ts' {
  interface TableWorker extends Methods {}
}

/** Returns undefined if the table has not been checked. */
export function storedFindings(folder: KeyedFolder): ListedFindings | undefined {
  return listedFindingsShape.safeParse(tryParseJson(readNote(folder, countName))).data;
}

export function listedFindings(columns: readonly ColumnReport[]): ListedFindings {
  const { faulty, hasSharedHoles } = summarize(columns);
  return { state: faulty === 0 && hasSharedHoles ? 'holes' : 'checked', columns: faulty };
}

async function reportIn(folder: KeyedFolder, options: TransferOptions): Promise<QualityReport> {
  const stored = qualityReportShape.safeParse(tryParseJson(readNote(folder, reportName))).data;
  if (stored !== undefined) return stored;
  const report = await reportOnTable(folder, options);
  await keepNote(folder, countName, listedFindings(report.columns));
  await keepNote(folder, reportName, report);
  return report;
}

async function reportOnTable(folder: KeyedFolder, { signal, onProgress }: TransferOptions): Promise<QualityReport> {
  await using table = await openStored(folder, signal);
  const checked = await checkColumns(table, onProgress);
  // The time for finding the parts is unknown.
  onProgress?.(0, 0);
  return { rows: table.rows, columns: await reportColumns(table, checked), parts: await findCleanParts(table, checked) };
}

/** An archived purchase has no folder, and a dataset can be deleted while it is checked. */
async function keepNote(folder: KeyedFolder, name: string, value: unknown): Promise<void> {
  if (existsSync(folder.path)) await ifWritable(() => writeNote(folder, name, JSON.stringify(value)));
}
