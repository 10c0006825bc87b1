/**
 * Reads a request's offers from the local chain index without loading the archived ones. A subscriber buys one offer for each period of a
 * feed, and moves finished purchases into an archive. There can be thousands of these, so only their period numbers are returned.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import type { Archive } from '../../../platform/home/archive.ts';
import type { IndexedOffer } from '../../../platform/rules/chain/chain-index.ts';
import { marketOutcomes } from '../../../platform/rules/market/market.ts';

const unpaidStates = (['open', 'sold', ...marketOutcomes] as const).filter((state) => state !== 'paid');

/** Returns a request's archived periods, and all its other offers. If the chain lacks an archived payment, the archive is ignored. */
export function splitOffers(tables: IndexTables, archive: Archive, requestId: Hex): { periods: number[]; offers: IndexedOffer[] } {
  const archived = archive.periodsOf(requestId);
  if (archived === undefined || !isAmong(archived.periods, tables.paidPeriods(archived.owner, requestId)))
    return { periods: [], offers: tables.offers({ requestId }).items.reverse() };
  const filter = { requestId, states: ['paid'] } as const;
  const total = tables.offerCounts(filter).paid ?? 0;
  const others = total - archived.periods.length;
  const paid: IndexedOffer[] = [];
  // The unarchived payments are almost always the newest, so the first page usually has them all.
  for (let offset = 0, limit = others; paid.length < others && offset < total; offset += limit, limit *= 2)
    for (const offer of tables.offers(filter, { offset, limit }).items) if (!archive.has(String(offer.offerId))) paid.push(offer);
  return { periods: archived.periods, offers: [...tables.offers({ requestId, states: unpaidStates }).items, ...paid].reverse() };
}

/** Whether `paid` includes all of `periods`. Both lists must be ascending. */
function isAmong(periods: readonly number[], paid: readonly (number | null)[]): boolean {
  let found = 0;
  for (const period of paid) if (period === periods[found]) found++;
  return found === periods.length;
}
