/** The operations of an owner or buyer in the paper's trade. */
import type { OperationsOf } from '../../platform/operations/table.ts';
import { catalogueOperations } from './catalogue.ts';
import { datasetOperations, watchOperations } from './datasets.ts';
import { deletionOperations } from './deletions.ts';
import { offerOperations, tradeOperations } from './offers.ts';
import { offeredPartOperations, partOperations } from './parts.ts';
import { previewOperations } from './previews.ts';
import { purchaseOperations, receivedOperations, requestExportOperations } from './purchases.ts';
import { matchOperations, requestOperations } from './requests.ts';

export const tradeSubjects = {
  catalogue: catalogueOperations,
  datasets: { ...datasetOperations, ...partOperations },
  deletions: deletionOperations,
  offers: { ...matchOperations, ...offerOperations, ...offeredPartOperations },
  previews: previewOperations,
  purchases: purchaseOperations,
  received: receivedOperations,
  requests: { ...requestOperations, ...requestExportOperations },
  trades: tradeOperations,
  watched: watchOperations,
};

declare module '../../platform/operations/table.ts' {
  interface Operations extends OperationsOf<typeof tradeSubjects> {}
}
