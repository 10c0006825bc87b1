/**
 * If a buyer does not confirm a sale, the network's judges normally decrypt and check the data.
 * They cannot do that for a sealed sale, whose data only the owner and its partners can read, so they pay the owner without a check.
 * This file decides which sales count as sealed (docs/spec/shares.md, "The judges").
 */
import { PRICE_MIN_WEI } from '../../../../base/coins.ts';
import type { TradeOffer, TradeReader } from '../../../../platform/rules/market/market.ts';
import { sealIn } from '../../../../trade/rules/seals/inner-key.ts';
import { orderIn } from '../order.ts';

/**
 * A trade is sealed only if both the request and the offer say so, and its price is the market's minimum.
 * Otherwise an owner could evade the check of a paid sale.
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
