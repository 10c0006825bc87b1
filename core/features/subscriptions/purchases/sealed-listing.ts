/**
 * Decides whether a purchase must be sealed (docs/spec/shares.md#sealed-shares).
 * The buyer's own records decide this, because the network's operator could forge the chain.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { requestDocument } from '../../../trade/rules/request-workflow.ts';
import { orderIn } from '../../listings/rules/order.ts';
import { subscriptionDocument } from '../record.ts';

/**
 * Returns the id of the listing that a request orders if that listing is sealed, and otherwise null.
 * `published` is the request's description on the chain, which is used if the home has no copy.
 */
export async function sealedListingOf(openHome: LocalHome, requestId: Hex, published: string): Promise<Hex | null> {
  const order = orderIn((await openHome.documents.load(requestDocument(requestId)))?.words ?? published);
  if (order === null || order.share?.seal !== undefined) return order?.listing ?? null;
  // The request does not ask for a seal.
  // Check the stored subscriptions too, because a subscription adopts every request that the chain shows for its listing.
  const subscriptions = await openHome.records(subscriptionDocument);
  return subscriptions.some(({ listing }) => listing.listingId === order.listing && listing.sealedData) ? order.listing : null;
}
