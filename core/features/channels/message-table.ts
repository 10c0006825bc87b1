/** Unpacks and checks the table of a data message, one period that came through a channel (docs/spec/channels.md). */

import { readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { FieldHash } from '../../dataset/field.ts';
import { TOO_LARGE } from '../../dataset/table/size-limit.ts';
import type { Table } from '../../dataset/table/table.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { openPayload } from '../../platform/rules/seals/payload.ts';
import { renameDurably, writing } from '../../platform/system/atomic-file.ts';
import { nodeAead } from '../../platform/system/node-aead.ts';
import { TABLE_BYTES_MAX } from '../../platform/tables/archiving.ts';
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import { checkPayload, type ExpectedTable } from '../../platform/tables/received-table.ts';
import { openCells } from '../../platform/tables/table-folder.ts';
import { misfitColumn } from '../feeds/tables/columns.ts';
import type { ListedSeries } from '../feeds/tables/shapes.ts';
import { deliveryOf, matchesDelivery } from '../listings/rules/delivery.ts';
import type { Listing } from '../listings/rules/listing.ts';
import type { PeriodRange } from '../periods/rules/periods.ts';
import type { MessageRefusal } from './rules/acknowledgement.ts';

export interface SealedTable {
  readonly payload: Uint8Array;
  readonly innerKey: Uint8Array;
}

export interface ExpectedPeriod extends ExpectedTable, Pick<Listing, 'listingId' | 'columns'> {
  readonly period: number;
  readonly range: PeriodRange;
  /** The columns that the fleet's table needs. */
  readonly supplied: readonly ListedSeries[];
}

export interface OpenedTable {
  /** The encrypted files for the archive. There are none if the table is so large that it keeps its folder. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  readonly bytes: number;
}

/** Returns the checked table, or why it is refused. A refused table leaves no file. @throws AppError `DISK_*` */
export async function openMessageTable(
  folder: KeyedFolder,
  sealed: SealedTable,
  expected: ExpectedPeriod,
  hash: FieldHash,
  options: TransferOptions,
): Promise<OpenedTable | MessageRefusal> {
  const checking = { ...folder, path: `${folder.path}.check` };
  const unpack = () => checkPayload((read) => decrypt(sealed).then(read), checking, expected, hash, options);
  const verdict = await writing(folder.path, unpack);
  if (!verdict.ok) return verdict.reason === TOO_LARGE ? 'too-large' : 'invalid';
  try {
    if (verdict.document.original !== null) return 'invalid';
    const table = await openCells(checking, verdict.document, options.signal);
    if (!(await isAsAgreed(table, expected).finally(() => table.close()))) return 'columns';
    return await takeFiles(checking.path, folder.path);
  } finally {
    await rm(checking.path, { recursive: true, force: true });
  }
}

function decrypt({ payload, innerKey }: SealedTable) {
  async function* pieces() {
    yield payload;
  }
  return openPayload(nodeAead, innerKey, { bytes: payload.length, pieces: pieces() });
}

async function isAsAgreed(table: Table, { listingId, period, range, columns, supplied }: ExpectedPeriod): Promise<boolean> {
  // A period from before a column was added lacks that column.
  const listed = columns.slice(0, Math.max(2, table.columns.length));
  return (await matchesDelivery(table, deliveryOf(listingId, period, range, listed))) && (await misfitColumn(supplied, table)) === null;
}

async function takeFiles(checked: string, final: string): Promise<OpenedTable> {
  // A crash can leave the folder of a message that was never recorded. That folder would hide the files in the archive.
  await rm(final, { recursive: true, force: true });
  const description = await readFile(join(checked, 'table.json'));
  const { size } = await stat(join(checked, 'table'));
  const files = new Map<string, Uint8Array>();
  if (size > TABLE_BYTES_MAX) await renameDurably(checked, final);
  else files.set('table', await readFile(join(checked, 'table'))).set('table.json', description);
  return { files, bytes: size + description.length };
}
