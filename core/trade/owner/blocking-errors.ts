/** Lists the reasons why an offer would be refused even if its data meets the request. Unlike making the offer, it changes nothing. */

import { type AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { isNoPart } from '../../dataset/table/cut-plan.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { requireOwnName } from '../../platform/member/membership/names/demands.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { requireKnownZone } from '../datasets/datasets.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import { requirePlainDataset } from '../rules/datasets/dataset-record.ts';
import { tableOfDataset } from './converted-dataset.ts';
import { requireNoLastingConflict } from './exclusive-offers.ts';
import { isOfferSent, requireCoins, requireNotRevoked, requireOpenRequest } from './offer-checks.ts';
import { offeredData } from './offered-data.ts';
import { requireSealable } from './recipients.ts';

/** Without a connection, the list has only what this computer knows. */
export async function blockingErrors(
  openHome: OpenHome,
  { columns, part, ...ids }: RequestOf<'offer.blockingErrors'>,
  options: Pick<TransferOptions, 'signal'>,
): Promise<AppError[]> {
  const requestId = ids.requestId as Hex;
  const { request, requirement } = await requirePublishedRequest(openHome, requestId);
  const source = await tableOfDataset(openHome, ids.datasetId as Hex, options);
  // The dry run reports data that lacks a requested column, or has no rows in the requested period.
  const data = await offeredData(openHome, requestId, source, { columns: columns ?? undefined, part }, options).catch((error: unknown) => {
    if (!isAppError(error, 'OFFER_NOT_MET') && !isNoPart(error)) throw error;
  });
  const datasetId = data?.existing?.datasetId ?? null;
  if (await whileOnline(() => isOfferSent(openHome, requestId, datasetId), false)) return [];

  // The checks that work offline come first.
  const checks = [
    () => requireOpenRequest(openHome, request),
    () => requirePlainDataset(source),
    () => requireKnownZone(openHome, source.datasetId),
    () => data && requireSealable(openHome, request, datasetId),
    () => requireNotRevoked(openHome, source.owner),
    () => requirement.named && requireOwnName(openHome, source.owner),
    () => data && requireNoLastingConflict(openHome, request, { datasetId, footprint: data.planned.footprint }),
    () => requireCoins(openHome, request, source.owner),
  ];
  const errors: AppError[] = [];
  for (const check of checks) {
    try {
      if ((await whileOnline(async () => check(), 'offline')) === 'offline') break;
    } catch (error) {
      if (!isAppError(error)) throw error;
      errors.push(error);
    }
  }
  return errors;
}
