/** Exports the tables that a customer's machines have sent as one file. Each row also names its machine, revision and state. */
import type { Hex } from '../../../base/bytes.ts';
import type { Column, Table } from '../../../dataset/table/table.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import type { ExportFile } from '../../../platform/tables/export/export-table.ts';
import { exportPieces } from '../../../platform/tables/export/pieces.ts';
import { fitToColumns, MACHINE_COLUMN, widenColumns } from './columns.ts';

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
