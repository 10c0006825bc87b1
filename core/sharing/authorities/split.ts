/** The rules for markets from before a split (docs/authorities.md, "Splitting a PKG"). */
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { Network } from '../network-file.ts';

/** Whether the market was deployed before the split. The old PKG judges its sales alone. */
export function isEarlierMarket({ markets, earlier }: Network, market: Hex): boolean {
  return markets.slice(0, earlier?.markets ?? 0).some(({ address }) => address === market);
}

/**
 * Refuses a new offer on an earlier market. The old PKG could buy the offer, read the data, and refund itself.
 * @throws AppError `OFFER_MARKET_CLOSED`
 */
export function requireCurrentJudges(network: Network, market: Hex): void {
  if (!isEarlierMarket(network, market)) return;
  throw new AppError('OFFER_MARKET_CLOSED', {
    what: 'This request is on a market that closed when the PKG was split.',
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'Ask the buyer to publish the request again.',
  });
}
