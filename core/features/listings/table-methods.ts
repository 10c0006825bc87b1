/** The file operations that listings add to a home's tables: they check a received delivery, and test a dataset for its listing. */

import type { Hex } from '../../base/bytes.ts';
import type { Table } from '../../dataset/table/table.ts';
import type { Delivery } from '../../platform/rules/market/delivery-claim.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { HomeTables } from '../../platform/tables/home-tables.ts';
import { withTable } from '../../platform/tables/table-folder.ts';
import { testColumn } from '../../proofs/quality/evaluate.ts';
import type { SignalKind } from '../../proofs/quality/findings.ts';
import { unsuitedSignal } from '../../proofs/quality/signal-kind.ts';
import { HEALTHY, type HealthyPart } from '../../proofs/quality/tests.ts';
import { matchesDelivery } from './rules/delivery.ts';

/** How a number column does in the test `healthy`. `failedPart` has a meaning only if the column fails. */
export interface ColumnHealth {
  readonly title: string;
  readonly unit: string;
  readonly passes: boolean;
  readonly failedPart: HealthyPart;
  readonly signal: SignalKind | null;
}

async function testHealth(table: Table): Promise<ColumnHealth[]> {
  const health: ColumnHealth[] = [];
  for (const [position, { kind, title, unit }] of table.columns.entries()) {
    if (kind !== 'number') continue;
    const { holds, failedParts } = await testColumn(table, { test: HEALTHY, position, unit });
    health.push({ title, unit, passes: holds, failedPart: failedParts?.[0] ?? 'short', signal: await unsuitedSignal(table, position) });
  }
  return health;
}

export function listingTableMethods(tables: HomeTables) {
  return {
    columnHealth: (datasetId: Hex, { signal }: TransferOptions) => withTable(tables.ownFiles(datasetId), testHealth, signal),
    matchesDelivery(offerId: string, delivery: Delivery, { signal }: TransferOptions): Promise<boolean> {
      return withTable(tables.receivedFiles(offerId), (table) => matchesDelivery(table, delivery), signal);
    },
  };
}

type Methods = ReturnType<typeof listingTableMethods>;
declare module '../../platform/tables/home-tables.ts' {
  interface TableWorker extends Methods {}
}
