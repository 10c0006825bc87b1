/**
 * Finds and checks a subscriber's *kept* deliveries. A delivery is one bought period of a feed. It is called kept if its data has arrived,
 * but its sale was lost because the network was restored from a backup (docs/spec/recovery.md). The chain may know nothing of such a
 * delivery, so the checks use only what is stored in the home, the folder with this member's keys and data.
 */

import { assert } from '../../../base/assert.ts';
import { type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { loadOrigin, storedPositions } from '../../../trade/buyer/origin.ts';
import { requestDocument } from '../../../trade/rules/request-workflow.ts';
import type { PaidDelivery } from '../../feeds/tables/shapes.ts';
import { isFree, lostPayments } from '../../listings/purchases/lost-payments.ts';
import { isProvedAsListed, otherColumns, otherOwner } from '../../listings/rules/as-listed.ts';
import { deliveryOf } from '../../listings/rules/delivery.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { type Order, orderIn } from '../../listings/rules/order.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import type { SubscriptionSnapshot } from '../rules/buyer-rules.ts';
import type { KeptPeriod, PaidPeriod } from '../rules/feed-books.ts';

/**
 * Returns the order (the listing, version and subscription) under which the data of an offer was bought. The order is part of `words`, the
 * request's published JSON description. The request is read from the home, or from the chain if another computer published it.
 */
export async function orderOfReceived(home: ReadingHome, offerId: string): Promise<Order | null> {
  const requestId = (await loadOrigin(home, offerId))?.requestId;
  if (requestId === undefined) return null;
  const request = (await home.record(requestDocument(requestId))) ?? (await home.index.read((tables) => tables.request(requestId)));
  return orderIn(request?.words ?? '');
}

/**
 * Lists the kept periods of one account's subscriptions to a feed.
 * After two restores, a period can appear twice, so entries whose data is not deleted come first.
 */
export async function keptPeriods(home: ReadingHome, buyer: Hex, listingId: Hex): Promise<KeptPeriod[]> {
  const lost = (await lostPayments(home)).filter(({ delivery }) => delivery?.listing === listingId);
  const kept: KeptPeriod[] = [];
  for (const payment of lost.sort((left, right) => Number(left.isDeleted) - Number(right.isDeleted))) {
    const { offerId, delivery, owner, pseudonymIndex } = payment;
    if (delivery === null || owner === null || home.keysOf(pseudonymIndex).account.address !== buyer) continue;
    const order = await orderOfReceived(home, offerId);
    if (order?.listing !== listingId || order.subscription === undefined) continue;
    const ordered = { subscriptionId: order.subscription.id, version: order.version };
    kept.push({ offerId, owner, listingId, period: delivery.period, ...ordered, isFree: isFree(payment) });
  }
  return kept;
}

/**
 * Checks that a kept period has the subscribed owner, time range and columns (rules B1, B4 and B14). Its data must be in the home.
 * Returns why it is not a valid delivery of `listing`, or null.
 */
export async function refusalOfKept(
  home: LocalHome,
  { offerId, period }: PaidPeriod,
  { subscribed, books }: SubscriptionSnapshot,
  listing: Listing,
  options: TransferOptions,
): Promise<Sentence | null> {
  const { owner, listingId, cadence } = subscribed;
  if (!books.paidOffersOf(owner, listingId).has(offerId)) return otherOwner;
  const tables = await home.tables;
  if (!(await tables.matchesDelivery(offerId, deliveryOf(listingId, period, periodRange(cadence, period), listing.columns), options)))
    return say`The delivery has other times or columns than this period of the feed has.`;

  const { columns } = await tables.received(offerId);
  const proved = ((await storedPositions(home, offerId)) ?? []).map((position) => {
    const { title = '', unit = '' } = columns[position] ?? {};
    return { position, title, unit };
  });
  return isProvedAsListed(proved, listing) ? null : otherColumns;
}

/**
 * Returns the root hash and the terms of use that the buyer's table records for a kept delivery.
 * The root is recomputed from the data, because after a restore the same dataset id can be recorded with other content (rule L5).
 */
export async function describeKept(
  home: LocalHome,
  offerId: string,
  options: TransferOptions,
): Promise<Pick<PaidDelivery, 'root' | 'terms'>> {
  const origin = await loadOrigin(home, offerId);
  assert(origin !== undefined, 'a kept delivery has an origin');
  const { root } = await (await home.tables).recompute(offerId, origin.datasetId, options);
  return { root: toHex(toBigEndian(root, 32)), terms: origin.stated.terms };
}
