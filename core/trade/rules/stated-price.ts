/**
 * An offer states the price for which the owner made it, and this file checks that price against the request. The market itself binds an
 * offer only to the request's id. If the network is restored from a backup, a buyer could therefore publish the same id again with a lower
 * price, and replay the owner's offer (rule L11 in docs/spec/recovery.md#after-a-restore-of-the-network).
 */
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { tryParseJson } from '../../base/json.ts';
import type { RequestTerms, TradeOffer, TradeReader } from '../../platform/rules/market/market.ts';

/** Fields of an offer's description. */
export interface StatedPrice {
  readonly price: string;
  readonly exclusiveUntil?: string;
}

export function statedPrice({ price, exclusiveUntil }: Pick<RequestTerms, 'price' | 'exclusiveUntil'>): StatedPrice {
  return { price: String(price), ...(exclusiveUntil > 0n && { exclusiveUntil: String(exclusiveUntil) }) };
}

/**
 * Whether the price and the exclusive period in an offer's description equal the request's.
 * An offer that states no price always passes.
 */
export function matchesStatedPrice(offerDescription: string, terms: RequestTerms): boolean {
  const stated: Record<string, unknown> = Object(tryParseJson(offerDescription));
  const { price, exclusiveUntil } = statedPrice(terms);
  return stated.price === undefined || (stated.price === price && stated.exclusiveUntil === exclusiveUntil);
}

/** Reads an offer and its request from the chain, and throws unless their prices match. @throws AppError `OFFER_OTHER_PRICE` */
export async function requireStatedPrice(
  trade: Pick<TradeReader, 'request' | 'publishedOffer'>,
  { offerId, requestId }: Pick<TradeOffer, 'offerId' | 'requestId'>,
): Promise<void> {
  const { words } = await trade.publishedOffer(offerId);
  const request = await trade.request(requestId);
  assert(request !== null, 'an offer must answer a request');
  if (matchesStatedPrice(words, request)) return;
  throw new AppError('OFFER_OTHER_PRICE', {
    what: 'The offer does not match the request: the owner made it for another price, or for another period of exclusive use.',
    consequence:
      'Nobody gets the key to the offered data. If the offer was already bought, the locked price goes back to the buyer after 7 days.',
    remedy: 'Do not buy or confirm this offer. Tell the operator of the network.',
  });
}
