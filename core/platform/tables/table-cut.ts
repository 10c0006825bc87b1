/**
 * Cuts a "part" out of a stored table. A part is a new dataset with chosen columns and a time range of the table.
 * These functions write the part to a new folder, or describe what it would contain without writing anything.
 */
import { cellText, timeWithOffset } from '../../dataset/table/csv.ts';
import { type CutTable, cutBlocks, cutInto, cutView, describeCut, firstCells } from '../../dataset/table/cut.ts';
import type { CutChoice } from '../../dataset/table/cut-choice.ts';
import { blocksWithin, type CutPlan, countBlankRows, planCut } from '../../dataset/table/cut-plan.ts';
import { zoneOf } from '../../dataset/table/exported.ts';
import { type Column, EMPTY, type Table } from '../../dataset/table/table.ts';
import { sampleColumns } from '../../proofs/conditions/sample-trial.ts';
import type { KnownColumn } from '../../proofs/conditions/trial.ts';
import type { TransferOptions } from '../rules/messages/service-ports.ts';
import type { KeyedFolder } from './keyed-folder.ts';
import { originalPieces } from './original-files.ts';
import { openCells, openStored, pausing, readTableDocument, writeTableFolder } from './table-folder.ts';

const FIRST_ROWS = 5;

export interface CutContents extends CutTable {
  readonly plan: CutPlan;
  readonly blankRows: number;
  /** The cells of the first rows, as text. */
  readonly firstRows: readonly (readonly string[])[];
}

/** Describes the part's columns, size and first rows. @throws AppError `PART_INVALID`, `PART_EMPTY` */
export async function cutContentsOf(source: KeyedFolder, choice: CutChoice, signal?: AbortSignal): Promise<CutContents> {
  await using table = await openStored(source, signal);
  const plan = await planCut(table, choice);
  const { columns, rows } = await describeCut(table, plan);
  const zone = zoneOf(columns);
  const textOf = (column: Column, cell: bigint | string) => {
    if (typeof cell === 'string') return cell;
    return column.kind === 'time' && cell !== EMPTY ? timeWithOffset(column, cell, zone) : cellText(column, cell);
  };
  const block = await firstCells(table, plan, FIRST_ROWS);
  const firstRows = Array.from({ length: Math.min(rows, FIRST_ROWS) }, (_, row) =>
    columns.map((column, position) => textOf(column, block[position]?.[row] ?? '')),
  );
  return { plan, columns, rows, firstRows, blankRows: await countBlankRows(table, plan) };
}

/**
 * Returns the columns of the part with their statistics (facts). `source` is a column's position in the table.
 * Errors: see {@link cutContentsOf}.
 */
export async function cutFactsOf(
  source: KeyedFolder,
  choice: CutChoice,
  options: TransferOptions = {},
): Promise<(KnownColumn & { readonly source: number })[]> {
  await using table = await openStored(source, options.signal);
  const plan = await planCut(table, choice);
  const known = await sampleColumns(await cutView(table, plan), pausing(options));
  return plan.columns.map(({ source }, position) => ({ ...(known[position] as KnownColumn), source }));
}

/**
 * Calls `read` with the part as a virtual table, or with the whole table if `choice` is null. `positions` refers to the table's columns, and
 * `read` gets their positions in the part. Errors: see {@link cutContentsOf}.
 */
export async function withPart<Result>(
  source: KeyedFolder,
  choice: CutChoice | null,
  positions: readonly (number | null)[],
  read: (table: Table, positions: readonly (number | null)[]) => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  await using table = await openStored(source, signal);
  if (choice === null) return await read(table, positions);
  const plan = await planCut(table, choice);
  const positionsInPart = positions.map((position) => plan.columns.findIndex((column) => column.source === position));
  return await read(await cutView(table, plan), positionsInPart);
}

/** Writes the part to the new folder `target`, or deletes that folder after an error. Errors: see {@link cutContentsOf}. */
export async function writeCut(
  source: KeyedFolder,
  target: KeyedFolder,
  choice: CutChoice,
  withOriginal: boolean,
  { signal, onProgress }: TransferOptions,
): Promise<void> {
  const document = await readTableDocument(source);
  await using table = await openCells(source, document, signal);
  const { original, isInFileOrder } = document;
  const plan = await planCut(table, choice);
  const blocks = cutBlocks(table, plan, onProgress);
  const pieces = () => originalPieces(source, document);
  const originalToCopy = withOriginal && original ? { name: original.name, isSent: true, pieces } : null;
  await writeTableFolder(target, async ({ put }) => ({ ...(await cutInto(blocks, put)), isInFileOrder }), originalToCopy, signal);
}

/** Counts the empty cells in some rows of a number or time column. */
export async function countEmptyCells(
  source: KeyedFolder,
  position: number,
  rows: Pick<CutPlan, 'firstRow' | 'endRow'>,
  signal?: AbortSignal,
): Promise<number> {
  await using table = await openStored(source, signal);
  let count = 0;
  for (const { block, begin, end } of blocksWithin(rows))
    count += (await table.integerBlock(position, block)).subarray(begin, end).filter((cell) => cell === EMPTY).length;
  return count;
}
