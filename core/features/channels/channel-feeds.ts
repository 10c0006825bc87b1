/** Decides, for both the customer and the maker, whether a feed's periods can travel through a channel (docs/spec/channels.md). */

import { newPublicConditions } from '../listings/partners/public-conditions.ts';
import type { Listing } from '../listings/rules/listing.ts';

/** A channel has no payment, proof or record for a period, so the feed must be sealed and free, and must promise nothing. */
export function fitsChannel({ feed, sealedData, price, conditions }: Listing): boolean {
  if (feed === null || !sealedData || price !== '0') return false;
  return feed.recordWithinSeconds === undefined && newPublicConditions(conditions) === null;
}
