/** Counts the outcomes of earlier offers, from public data on the chain. */
import type { Hex } from '../base/bytes.ts';
import type { TradeReader } from '../sharing/trade/market.ts';

export interface PastTrades {
  readonly paid: number;
  /** Pseudonyms that paid. One person may have several. */
  readonly buyers: number;
  /** Sales in which the judge found that the data differed from its record. */
  readonly atFault: number;
}

/** Counts for one owner's pseudonym, or for one request. */
export async function pastTrades(trade: TradeReader, filter: { readonly owner: Hex } | { readonly requestId: Hex }): Promise<PastTrades> {
  const buyers: Hex[] = [];
  let atFault = 0;
  for (const offerId of await trade.offerIds(filter)) {
    const offer = await trade.offer(offerId);
    if (offer?.state === 'paid') buyers.push(offer.buyer);
    if (offer?.state === 'at-fault') atFault++;
  }
  return { paid: buyers.length, buyers: new Set(buyers).size, atFault };
}
