/**
 * Checks that a delivery (one bought period of a feed) covers the promised time range and has the promised columns. The buyer's program
 * runs this check on the decrypted data (docs/spec/subscriptions.md#deliveries).
 */

import { type Sentence, say } from '../../../base/sentence.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { deliveryOf } from '../rules/delivery.ts';
import type { FeedOffer } from '../rules/feed-books.ts';
import type { Listing } from '../rules/listing.ts';

/** Whether received data has the period and the columns that its offer names. An offer without such a claim passes. */
export async function isAsDelivered(openHome: LocalHome, offerId: string, description: string, options: TransferOptions): Promise<boolean> {
  const delivery = deliveryIn(description);
  return delivery === null || (await openHome.tables).matchesDelivery(offerId, delivery, options);
}

/**
 * Checks the columns of a sealed (end-to-end encrypted) delivery after it is decrypted, because a sealed offer does not list them on the
 * chain (rule B14). Returns a reason if they differ from those of `listing`, and otherwise null.
 */
export async function refusalOfSealed(
  openHome: LocalHome,
  { offerId, delivery }: FeedOffer,
  listing: Listing,
  options: TransferOptions,
): Promise<Sentence | null> {
  if (!listing.sealedData || delivery === null) return null;
  const tables = await openHome.tables;
  // A period from before a column was added lacks that column.
  const columns = listing.columns.slice(0, Math.max(2, (await tables.received(offerId)).columns.length));
  const listed = deliveryOf(listing.listingId, delivery.period, { fromMs: delivery.from, toMs: delivery.to }, columns);
  return (await tables.matchesDelivery(offerId, listed, options)) ? null : say`The delivery has other columns than the feed.`;
}
