/** The file operation that listings add to a home's tables: it compares a received table with the delivery that was offered. */

import type { Delivery } from '../../platform/rules/market/delivery-claim.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { HomeTables } from '../../platform/tables/home-tables.ts';
import { withTable } from '../../platform/tables/table-folder.ts';
import { matchesDelivery } from './rules/delivery.ts';

export function listingTableMethods(tables: HomeTables) {
  return {
    matchesDelivery(offerId: string, delivery: Delivery, { signal }: TransferOptions): Promise<boolean> {
      return withTable(tables.receivedFiles(offerId), (table) => matchesDelivery(table, delivery), signal);
    },
  };
}

type Methods = ReturnType<typeof listingTableMethods>;
declare module '../../platform/tables/home-tables.ts' {
  interface TableWorker extends Methods {}
}
