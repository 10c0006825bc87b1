/** Reads what a feed's subscribers have ordered, for its track record. */
import type { IndexTables, SaleGroup } from '../../../../adapters/chain/index/index-tables.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { deliveryIn } from '../../../../sharing/listings/delivery.ts';
import { orderIn } from '../../../../sharing/listings/order.ts';
import type { Demand } from '../../../../sharing/listings/track-record.ts';

/** Only those who have bought from the feed count. Otherwise a request that its owner must refuse would spoil the record. */
export function subscriberDemands(tables: IndexTables, listingId: Hex, owner: Hex, sales: readonly SaleGroup[]): Demand[] {
  const buyers = new Set(sales.flatMap(({ request }) => (orderIn(request.words)?.listing === listingId ? request.buyer : [])));
  return tables.requests({ buyers: [...buyers] }).items.flatMap(({ requestId, words, deadline }) => {
    const order = orderIn(words);
    if (order?.listing !== listingId || order.subscription === undefined) return [];
    const { first, last } = order.subscription;
    const offers = tables.offers({ requestId, owners: [owner], states: ['open', 'unsold'] }).items;
    return { first, last, deadlineMs: 1000 * Number(deadline), unbought: offers.flatMap((offer) => deliveryIn(offer.words)?.period ?? []) };
  });
}
