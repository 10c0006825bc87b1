/** The file operation that alarms add to a home's tables: it compares a received period with the limits. */

import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { HomeTables } from '../../platform/tables/home-tables.ts';
import { withTable } from '../../platform/tables/table-folder.ts';
import type { Template } from '../feeds/rules/template.ts';
import { type Evidence, periodEvidence } from './rules/evidence.ts';
import type { Limit } from './rules/limits.ts';

export function alarmTableMethods(tables: HomeTables) {
  return {
    periodEvidence(
      offerId: string,
      period: number,
      template: Template,
      limits: readonly Limit[],
      { signal }: TransferOptions,
    ): Promise<Evidence> {
      return withTable(tables.receivedFiles(offerId), (table) => periodEvidence(table, period, template, limits), signal);
    },
  };
}

type Methods = ReturnType<typeof alarmTableMethods>;
declare module '../../platform/tables/home-tables.ts' {
  interface TableWorker extends Methods {}
}
