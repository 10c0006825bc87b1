/**
 * Reads from the chain which periods (time slices) a feed's subscribers have ordered, and which offered periods they did not buy.
 * This is input for the feed's track record, which shows buyers how reliably the owner delivers.
 */
import type { IndexTables, SaleGroup } from '../../../../adapters/chain/index/index-tables.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { deliveryIn } from '../../../../sharing/listings/delivery.ts';
import { orderIn } from '../../../../sharing/listings/order.ts';
import type { Demand } from '../../../../sharing/listings/track-record.ts';

/**
 * Returns one entry for each request of a subscription.
 * Only buyers who have bought from the feed count, because a request that the owner must refuse would otherwise spoil the track record.
 */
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
