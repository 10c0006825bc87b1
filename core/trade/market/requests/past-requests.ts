/**
 * Helps a buyer write a new request for data. It lists the requests that members have published before, which can serve as templates, and
 * gives the range of prices that were paid for similar conditions. Both come from the local index of the chain.
 */

import { memoized, revisionsOf } from '../../../platform/member/home/memo.ts';
import type { ReadingHome } from '../../../platform/member/home/ports.ts';
import { matches, pageOf } from '../../../platform/operations/page.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import type { IndexedRequest } from '../../../platform/rules/chain/chain-index.ts';
import { parsePublished, type Requirement } from '../../../proofs/conditions/requirement.ts';
import { requestTexts } from '../../operations/requests.ts';
import { similarPrices } from '../../rules/similar-prices.ts';
import { verifiedRequirement } from './published-requests.ts';

type PastRequests = ResponseOf<'market.requests'>;

/** Prices come from this many of the latest requests. Older prices say little about today's. */
const PRICED_REQUESTS = 200;
const latest = memoized<PastRequests>();

/**
 * Returns one page of earlier requests.
 * A request whose description does not match its recorded hash is left out of the page, but still counts in `total`.
 */
export async function pastRequests({ index }: ReadingHome, { search, ...page }: RequestOf<'market.requests'>): Promise<PastRequests> {
  const isMatch = ({ requestId, words }: IndexedRequest) => matches(search, ...requestTexts(requestId, parsePublished(words)));
  const found = search ? pageOf((await index.requests({})).items.filter(isMatch), page) : await index.requests({}, page);
  const items: PastRequests['items'] = [];
  for (const request of found.items) {
    const { requestId, price } = request;
    const words = await verifiedRequirement(request);
    if (words !== null) items.push({ requestId, words, price: String(price), paid: (await index.offerCounts({ requestId })).paid ?? 0 });
  }
  return { items, total: found.total };
}

export async function pastPrices(openHome: ReadingHome, requirement: Requirement): Promise<ResponseOf<'market.prices'>> {
  // This read brings the index up to date, and with it the change counters on which the cache below depends.
  await openHome.trade.blockSeconds();
  const { items } = await latest(openHome, [revisionsOf(openHome).all], () => pastRequests(openHome, { limit: PRICED_REQUESTS }));
  const prices = similarPrices(requirement, items).map(String);
  const low = prices[0];
  const median = prices[Math.floor((prices.length - 1) / 2)];
  const high = prices.at(-1);
  return low && median && high ? { sales: prices.length, low, median, high } : null;
}
