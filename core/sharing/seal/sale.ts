/** Tells the judges which sales they must pay unseen (docs/spec/sealed-shares.md, "The judges"). */
import { PRICE_MIN_WEI } from '../../base/coins.ts';
import { orderIn } from '../listings/order.ts';
import type { TradeOffer, TradeReader } from '../trade/market.ts';
import { sealIn } from './keys.ts';

/** Both sides must have asked for the seal, and the price must be the least. Otherwise an owner could evade the check of a real sale. */
export async function isSealedSale(
  trade: Pick<TradeReader, 'request' | 'requestWords' | 'offerWords'>,
  { offerId, requestId }: Pick<TradeOffer, 'offerId' | 'requestId'>,
): Promise<boolean> {
  if ((await trade.request(requestId))?.price !== PRICE_MIN_WEI) return false;
  if (orderIn(await trade.requestWords(requestId))?.share?.seal === undefined) return false;
  return sealIn((await trade.offerWords(offerId)).words) !== null;
}
