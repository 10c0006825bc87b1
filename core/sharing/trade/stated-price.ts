/**
 * Binds an offer to the price of its request (docs/spec/reconciliation.md, L11). The market binds it only to the request's id.
 * After a restore of the network, a buyer can publish that id again with another price, and replay the offer.
 */
import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { tryParseJson } from '../../base/json.ts';
import type { RequestTerms, TradeOffer, TradeReader } from './market.ts';

/** Fields of an offer's description. */
export interface StatedPrice {
  readonly price: string;
  readonly exclusiveUntil?: string;
}

export function statedPrice({ price, exclusiveUntil }: Pick<RequestTerms, 'price' | 'exclusiveUntil'>): StatedPrice {
  return { price: String(price), ...(exclusiveUntil > 0n && { exclusiveUntil: String(exclusiveUntil) }) };
}

/** An offer of 0.2.0 or earlier states no price, and passes. */
export function matchesStatedPrice(offerDescription: string, terms: RequestTerms): boolean {
  const stated: Record<string, unknown> = Object(tryParseJson(offerDescription));
  const { price, exclusiveUntil } = statedPrice(terms);
  return stated.price === undefined || (stated.price === price && stated.exclusiveUntil === exclusiveUntil);
}

/** @throws AppError `OFFER_OTHER_PRICE` */
export async function requireStatedPrice(
  trade: Pick<TradeReader, 'request' | 'offerWords'>,
  { offerId, requestId }: Pick<TradeOffer, 'offerId' | 'requestId'>,
): Promise<void> {
  const { words } = await trade.offerWords(offerId);
  const request = await trade.request(requestId);
  assert(request !== null, 'an offer must answer a request');
  if (matchesStatedPrice(words, request)) return;
  throw new AppError('OFFER_OTHER_PRICE', {
    what: 'The owner made this offer for another price or exclusive period than its request has.',
    consequence: 'Nobody gets its key. A locked price goes back to the buyer after 7 days.',
    remedy: 'Do not buy or confirm this offer. Tell the operator of the network.',
  });
}
