/** Tells the judges which sales they must pay unseen (docs/spec/sealed-shares.md, "The judges"). */
import { PRICE_MIN_WEI } from '../../base/coins.ts';
import { orderIn } from '../listings/order.ts';
import type { TradeOffer, TradeReader } from '../trade/market.ts';
import { sealIn } from './keys.ts';

/** Both sides must have asked for the seal, and the price must be the least. Otherwise an owner could evade the check of a real sale. */
export function isSealedTrade(price: bigint, requestDescription: string, offerDescription: string): boolean {
  return price === PRICE_MIN_WEI && orderIn(requestDescription)?.share?.seal !== undefined && sealIn(offerDescription) !== null;
}

/** Reads a sale from the chain, and applies {@link isSealedTrade}. */
export async function isSealedSale(
  trade: Pick<TradeReader, 'request' | 'requestWords' | 'offerWords'>,
  { offerId, requestId }: Pick<TradeOffer, 'offerId' | 'requestId'>,
): Promise<boolean> {
  const request = await trade.request(requestId);
  return request !== null && isSealedTrade(request.price, await trade.requestWords(requestId), (await trade.offerWords(offerId)).words);
}
