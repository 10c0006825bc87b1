/** Counts the outcomes of earlier offers, from public data on the chain. */
import type { Hex } from '../../../base/bytes.ts';
import type { TradeReader } from '../../../sharing/trade/market.ts';

export interface PastTrades {
  readonly paid: number;
  /** The number of distinct pseudonyms that paid. One person may have several pseudonyms. */
  readonly buyers: number;
  /** The number of sales in which the judge found that the data did not match the dataset's record on the chain. */
  readonly atFault: number;
}

/** Counts the outcomes of the offers made by one pseudonym, or made for one request. */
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
