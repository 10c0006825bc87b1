/** Decodes the calls of a trade that carry a proof or a signature. Each function returns null if the data is another call. */
import type { OfferCall } from '../../sharing/trade/offer-call.ts';
import { decodeCall } from './contract-calls.ts';

export function decodeOfferCall(data: string): OfferCall | null {
  const call = decodeCall('tradeMarket', 'offer', data) as { made: OfferCall } | null;
  return call?.made ?? null;
}
