/** The operations of an owner or buyer in the paper's trade. */
import { catalogueOperations } from './catalogue.ts';
import { datasetOperations } from './datasets.ts';
import { deletionOperations } from './deletions.ts';
import { offerOperations } from './offers.ts';
import { partOperations } from './parts.ts';
import { purchaseOperations } from './purchases.ts';
import { qualityOperations } from './quality.ts';
import { requestOperations } from './requests.ts';

export const tradeOperations = {
  ...catalogueOperations,
  ...datasetOperations,
  ...deletionOperations,
  ...offerOperations,
  ...partOperations,
  ...purchaseOperations,
  ...qualityOperations,
  ...requestOperations,
} as const;

type Table = typeof tradeOperations;
declare module '../../platform/operations/table.ts' {
  interface Operations extends Table {}
}
