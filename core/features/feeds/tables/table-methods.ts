/**
 * The file operations that feeds add to a home's tables. They check the table of one period, such as an hour, and keep the growing table
 * in which a subscriber collects its *deliveries*, the periods that it has bought.
 */
import type { Hex } from '../../../base/bytes.ts';
import { isRoundedToFit } from '../../../dataset/readings/table-of-readings.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import type { ExportFile } from '../../../platform/tables/export/export-table.ts';
import type { HomeTables } from '../../../platform/tables/home-tables.ts';
import { openCells, withTable } from '../../../platform/tables/table-folder.ts';
import { type ColumnCoverage, coverageOfPeriod, type PeriodPromise } from '../rules/coverage.ts';
import { checkPeriod, type PeriodCheck } from '../rules/period-check.ts';
import type { Template } from '../rules/template.ts';
import { checkTemplate, type Miss } from '../rules/template-check.ts';
import { misfitColumn } from './columns.ts';
import { exportDeliveries, exportSentTables, type FeedStretch, type SentTable } from './deliveries.ts';
import {
  addBatch,
  addDeliveries,
  checkTable,
  chooseTable,
  deliveriesHeld,
  deliveryFiles,
  deliveryOrigin,
  deliveryRuns,
  maintainTable,
} from './growing-table.ts';
import type { Batch, GrowingTarget, ListedSeries, PaidDelivery } from './shapes.ts';

export function feedTableMethods(tables: HomeTables) {
  return {
    checkPeriod(datasetId: Hex, promised: PeriodPromise, period: number, { signal }: TransferOptions): Promise<PeriodCheck> {
      return withTable(tables.ownFiles(datasetId), (table) => checkPeriod(table, promised, period), signal);
    },

    receivedCoverage(offerId: string, promised: PeriodPromise, period: number, { signal }: TransferOptions): Promise<ColumnCoverage[]> {
      return withTable(tables.receivedFiles(offerId), (table) => coverageOfPeriod(table, promised, period), signal);
    },

    isRoundedToFit(offerId: string, { signal }: TransferOptions): Promise<boolean> {
      return withTable(tables.receivedFiles(offerId), isRoundedToFit, signal);
    },

    checkTemplate(
      offerId: string,
      template: Template,
      period: number,
      absent: readonly string[],
      extremes: readonly string[],
      { signal }: TransferOptions,
    ): Promise<Miss | null> {
      return withTable(tables.receivedFiles(offerId), (table) => checkTemplate(table, template, period, absent, extremes), signal);
    },

    misfitColumn(offerId: string, columns: readonly ListedSeries[], { signal }: TransferOptions): Promise<string | null> {
      return withTable(tables.receivedFiles(offerId), (table) => misfitColumn(columns, table), signal);
    },

    deliveriesHeld,
    deliveryRuns,
    deliveryOrigin,
    deliveryFiles,
    checkTable,
    chooseTable,
    maintainTable,

    addBatch(batch: Batch, { signal }: TransferOptions): Promise<void> {
      return addBatch(batch, (offerId, work) => withTable(tables.receivedFiles(offerId), work, signal), signal);
    },

    addDeliveries(target: GrowingTarget, deliveries: readonly PaidDelivery[], { signal }: TransferOptions): Promise<void> {
      return addDeliveries(target, deliveries, (offerId, work) => withTable(tables.receivedFiles(offerId), work, signal), signal);
    },

    exportSent(sent: readonly SentTable[], target: ExportFile, options: TransferOptions) {
      const open = async (datasetId: Hex) => openCells(tables.ownFiles(datasetId), await tables.document(datasetId), options.signal);
      return exportSentTables(sent, target, open, options);
    },

    exportDeliveries(offerIds: readonly string[], stretch: FeedStretch, target: ExportFile, options: TransferOptions) {
      const open = async (offerId: string) => openCells(tables.receivedFiles(offerId), await tables.received(offerId), options.signal);
      return exportDeliveries(offerIds, stretch, target, open, options);
    },
  };
}

type Methods = ReturnType<typeof feedTableMethods>;
declare module '../../../platform/tables/home-tables.ts' {
  interface TableWorker extends Methods {}
}
