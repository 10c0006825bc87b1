/** Implements the rule for exclusive sales, on one market and across markets: a dataset has either many buyers or one exclusive buyer. */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { isPast } from '../../base/durations.ts';
import type { DatasetUse, RequestTerms, TradeRequest } from '../../platform/rules/market/market.ts';
import { jointUse, type Markets } from '../../platform/rules/market/markets.ts';

/**
 * The reasons for refusing a new offer of a dataset:
 * - `reserved`: the dataset has an exclusive offer or sale. The market refuses every new offer.
 * - `sold`: the dataset has been sold before. The market refuses only exclusive offers.
 * - `offered`: another offer of the dataset has not ended yet. The market refuses only exclusive offers.
 */
export type ExclusiveConflict = 'reserved' | 'sold' | 'offered';

/** Returns why the market would refuse a new offer of the dataset, or null if there is no conflict. */
export function exclusiveConflict(use: DatasetUse, request: Pick<RequestTerms, 'exclusiveUntil'>, now: bigint): ExclusiveConflict | null {
  if (!isPast(use.exclusiveUntil, now)) return 'reserved';
  if (request.exclusiveUntil === 0n) return null;
  if (use.sold) return 'sold';
  return use.running > 0 ? 'offered' : null;
}

/**
 * Throws if offering this dataset for `request` would conflict with an offer or sale on another market.
 * A conflict can arise only if `request` is exclusive, or if the request on the other market is exclusive.
 * A market contract cannot detect such a conflict, because each contract knows only its own sales.
 * Proxies call this function before they sign a receipt, and buyers call it before they pay.
 * @throws AppError `OFFER_EXCLUSIVE`
 */
export async function requireFreeElsewhere(trade: Markets, request: TradeRequest, datasetId: Hex): Promise<void> {
  const others = trade.markets().filter(({ address }) => address !== request.market);
  if (others.length === 0) return;
  const use = jointUse(await Promise.all(others.map(({ address }) => trade.at(address).usageOf(datasetId))));
  if (exclusiveConflict(use, request, await trade.timeSeconds()) === null) return;
  throw new AppError(
    'OFFER_EXCLUSIVE',
    {
      what: 'This dataset was offered or sold for another request, on another market of the network. One of the two requests is exclusive, which means that its buyer must be the only buyer of the dataset.',
      consequence: 'No money was locked by this step.',
      remedy: 'Use another dataset, or try again when the owner has taken the other offer back.',
    },
    { data: { datasetId } },
  );
}
