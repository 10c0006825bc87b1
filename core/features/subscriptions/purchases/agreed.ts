/**
 * Finds what the buyer of an order or a subscription has agreed to: its size, its columns, and whether it must be sealed
 * (docs/spec/shares.md#sealed-shares). Shares and fleets buy through those two. The buyer's own records decide, because the network's
 * operator could forge the chain, and because a purchase can resume after a crash.
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { SizeBound } from '../../../dataset/table/size-limit.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { statedIn } from '../../../trade/rules/offer-description.ts';
import { requestDocument } from '../../../trade/rules/request-workflow.ts';
import { orderDocument, requestsOf } from '../../listings/orders/record.ts';
import { deliveryOf } from '../../listings/rules/delivery.ts';
import { type Listing, periodNumber } from '../../listings/rules/listing.ts';
import { orderIn } from '../../listings/rules/order.ts';
import { keyBound } from '../../listings/rules/seals/key-trade.ts';
import { datasetBound, deliveryBound, largestDelivery, refusalOfSize } from '../../periods/rules/size-bound.ts';
import { fleetDocument, listingsOf } from '../fleet-records.ts';
import { subscriptionDocument } from '../record.ts';
import type { FeedOffer } from '../rules/feed-books.ts';

/**
 * Returns the bound for an offer, or undefined if its request belongs to no order or subscription.
 * `published` is the request's description on the chain, and `offered` is the offer's.
 */
export async function agreedSize(openHome: LocalHome, requestId: Hex, published: string, offered: string): Promise<SizeBound | undefined> {
  const order = (await openHome.records(orderDocument)).find((record) => requestsOf(record).includes(requestId));
  if (order !== undefined) return datasetBound(order.listing);

  const requested = orderIn(published);
  if (requested?.subscription === undefined) return undefined;
  if (requested.channel !== undefined && deliveryIn(offered) === null) return keyBound;
  const feed = await agreedFeed(openHome, requested.listing, requested.subscription.id);
  const period = periodNumber.safeParse(deliveryIn(offered)?.period).data ?? 0;
  return feed === undefined ? largestDelivery : deliveryBound(feed, period);
}

/** Returns the agreed rows and columns of a feed. A home that was restored from its phrase may not know them. */
async function agreedFeed(openHome: LocalHome, listingId: Hex, subscriptionId: Hex) {
  // The user never accepts the listing of an invited machine, so only the fleet's template counts.
  for (const { template, machines } of await openHome.records(fleetDocument))
    if (machines.some((machine) => machine.customer !== undefined && listingsOf(machine).includes(listingId))) return template;

  // A subscription also fetches the periods that an earlier one has bought, perhaps on another computer.
  const ofFeed = (await openHome.records(subscriptionDocument)).filter(({ listing }) => listing.listingId === listingId);
  const listing = (ofFeed.find((record) => record.subscriptionId === subscriptionId) ?? ofFeed[0])?.listing;
  return listing?.feed ? { cadence: listing.feed.cadence, columns: listing.columns } : undefined;
}

/** @throws AppError `OFFER_TOO_LARGE` if the encrypted file, or the rows in the offer's description, exceed the bound */
export function requireSize(bound: SizeBound | undefined, fileBytes: bigint, offered: string): void {
  const what = bound && refusalOfSize(bound, Number(fileBytes), statedIn(offered).extent?.rows);
  if (!what) return;
  throw new AppError('OFFER_TOO_LARGE', {
    what,
    consequence: 'The data was not downloaded.',
    remedy: 'Ask the owner why the data is so large. If a feed has new columns, accept its new version.',
  });
}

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

/**
 * Checks the columns of a delivery whose offer claims none, as that of an unlisted feed (rule B14).
 * Returns a reason if they differ from those of `listing`, and otherwise null.
 */
export async function refusalOfUnclaimed(
  openHome: LocalHome,
  { offerId, delivery }: FeedOffer,
  listing: Listing,
  options: TransferOptions,
): Promise<Sentence | null> {
  if (delivery === null || delivery.units.length > 0) return null;
  const tables = await openHome.tables;
  // A period from before a column was added lacks that column.
  const columns = listing.columns.slice(0, Math.max(2, (await tables.received(offerId)).columns.length));
  const listed = deliveryOf(listing.listingId, delivery.period, { fromMs: delivery.from, toMs: delivery.to }, columns);
  return (await tables.matchesDelivery(offerId, listed, options)) ? null : say`The delivery has other columns than the feed.`;
}
