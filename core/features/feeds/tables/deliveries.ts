/**
 * Exports a time range of subscribed data as one file. The data is stored as deliveries, each of which is one bought period of a feed.
 * For a fleet, which combines the feeds of many machines, the file also has a column for the machine. Only one delivery is open at a time.
 * The tables that a customer's machines have sent are exported likewise. Each of their rows also names its machine, revision and state.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { Cells } from '../../../dataset/table/exported.ts';
import type { Column, Table } from '../../../dataset/table/table.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import type { ExportFile } from '../../../platform/tables/export/export-table.ts';
import { exportPieces } from '../../../platform/tables/export/pieces.ts';
import { assertFits, fitToColumns, fleetColumns, type HeldColumn, MACHINE_COLUMN, widenColumns } from './columns.ts';
import type { ListedSeries, WrittenCheck } from './shapes.ts';

/**
 * What to export. The time range includes `fromMs`, but not `untilMs`. `columns` are those of the feed's version that was subscribed to.
 */
export interface FeedStretch {
  readonly columns: readonly ListedSeries[];
  readonly fromMs: number;
  readonly untilMs: number;
  /** Says where the data came from, for the description that is written beside the file. */
  readonly source: string;
  /** For a fleet: the machine of each offer. */
  readonly machines?: readonly string[] | undefined;
  /** For each offer, the result of checking it against the fleet's template. Set only if the fleet's table has columns for that result. */
  readonly checks?: readonly WrittenCheck[] | undefined;
}

/** `offerIds` must not be empty. @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `EXPORT_NOT_POSSIBLE` */
export async function exportDeliveries(
  offerIds: readonly string[],
  stretch: FeedStretch,
  target: ExportFile,
  open: (offerId: string) => Promise<Table & AsyncDisposable>,
  options: TransferOptions,
): ReturnType<typeof exportPieces> {
  const checkColumns = stretch.checks !== undefined;
  let held: HeldColumn[] = stretch.machines === undefined ? [] : fleetColumns([], { columns: stretch.columns, checkColumns });
  async function* pieces() {
    for (const [index, offerId] of offerIds.entries()) {
      options.signal?.throwIfAborted();
      await using table = await open(offerId);
      const machine = stretch.machines?.[index];
      if (machine === undefined) held = await widenColumns(held, stretch.columns, table);
      else await assertFits(stretch, machine, table);
      const { columns, blocks } = fitToColumns(table, held, { machine, check: stretch.checks?.[index] });
      for await (const block of blocks()) yield { columns, block: within(block, stretch) };
    }
  }
  return exportPieces(pieces, target, stretch.source, options);
}

function within(block: readonly Cells[], { fromMs, untilMs }: FeedStretch): Cells[] {
  const from = 1000n * BigInt(fromMs);
  const until = 1000n * BigInt(untilMs);
  const isInside = Array.from(block[0] as BigInt64Array, (time) => time >= from && time < until);
  const keeps = (_: unknown, row: number) => isInside[row];
  return isInside.includes(false) ? block.map((cells) => cells.filter(keeps)) : [...block];
}

export interface SentTable {
  readonly datasetId: Hex;
  readonly machine: string;
  readonly revision: number;
  readonly state: string;
}

const labelColumns: readonly Column[] = [
  { kind: 'number', title: 'revision', unit: '', decimals: 0, rounded: false },
  { kind: 'text', title: 'delivery', unit: '', decimals: 0, rounded: false },
];
/** The labels follow the time and the machine. */
const LABELS_AT = 2;

/** `sent` must not be empty. @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `EXPORT_NOT_POSSIBLE` */
export function exportSentTables(
  sent: readonly SentTable[],
  target: ExportFile,
  open: (datasetId: Hex) => Promise<Table & AsyncDisposable>,
  options: TransferOptions,
): ReturnType<typeof exportPieces> {
  // The columns come from the tables and not from the template, so the file hides nothing that was sent.
  let held = [MACHINE_COLUMN];
  async function* pieces() {
    for (const { datasetId, machine, revision, state } of sent) {
      options.signal?.throwIfAborted();
      await using table = await open(datasetId);
      held = await widenColumns(held, [], table);
      const { columns, blocks } = fitToColumns(table, held, { machine });
      for await (const block of blocks()) {
        const rows = block[0]?.length ?? 0;
        const labels = [new BigInt64Array(rows).fill(BigInt(revision)), new Array<string>(rows).fill(state)];
        yield { columns: columns.toSpliced(LABELS_AT, 0, ...labelColumns), block: block.toSpliced(LABELS_AT, 0, ...labels) };
      }
    }
  }
  return exportPieces(pieces, target, 'Readings that were sent to a fleet with Vouchsafe', options);
}
