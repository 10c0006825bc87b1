/** Decides which sales are those of a free share. Only these admit a channel, and their evidence has its own wording. */
import { PRICE_MIN_WEI } from '../../../../base/coins.ts';
import type { TradeOffer, TradeReader } from '../../../../platform/rules/market/market.ts';
import { sealIn } from '../../../../trade/rules/seals/inner-key.ts';
import { orderIn } from '../order.ts';

/**
 * A trade is sealed only if both the request and the offer say so, and its price is the market's minimum.
 */
export function isSealedTrade(price: bigint, requestDescription: string, offerDescription: string): boolean {
  return price === PRICE_MIN_WEI && orderIn(requestDescription)?.share?.seal !== undefined && sealIn(offerDescription) !== null;
}

/** Reads a sale from the chain, and applies {@link isSealedTrade}. */
export async function isSealedSale(
  trade: Pick<TradeReader, 'request' | 'requestDescription' | 'publishedOffer'>,
  { offerId, requestId }: Pick<TradeOffer, 'offerId' | 'requestId'>,
): Promise<boolean> {
  const request = await trade.request(requestId);
  return (
    request !== null && isSealedTrade(request.price, await trade.requestDescription(requestId), (await trade.publishedOffer(offerId)).words)
  );
}
