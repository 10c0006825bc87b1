/**
 * Handles the `listing.*` operations. A listing is a dataset or feed with a price.
 * Buyers use these operations to search and inspect listings.
 * Owners use them to add and end listings, to approve buyers, and to limit their deposits, the money that guarantees their open offers.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { IndexTables, SaleGroup } from '../../../platform/chain/index/index-tables.ts';
import { renewFirst } from '../../../platform/member/membership/identity/renewal.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import { matches, pageOf } from '../../../platform/operations/page.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import { describePreview } from '../../../trade/market/previews/previews.ts';
import { entryTexts } from '../../../trade/operations/catalogue.ts';
import { listingEntryView, readCalendar, readListing, readListingPreview } from '../catalogue/read-listings.ts';
import { catalogueSearch } from '../catalogue/search.ts';
import { thumbnailOf } from '../catalogue/thumbnails.ts';
import { newestListing, storedListings } from '../listing-records.ts';
import type { ListingBuyerView, OwnListingView } from '../operations/listings.ts';
import { orderIn } from '../rules/order.ts';
import { suggestedConditions } from '../rules/suggestion.ts';
import { type Demand, trackRecord } from '../rules/track-record.ts';
import { draftOfDataset, knownColumns, suggestListing } from './dataset-draft.ts';
import { depositLimit, saveDepositLimit } from './deposits.ts';
import { type ListingDraft, listingsOf, type OwnListing } from './own-listings.ts';
import { suggestTests } from './suggested-tests.ts';

/** The methods of `Selling` that the handlers use. Importing that class would make a cycle. */
interface Seller {
  publish(draft: ListingDraft): Promise<OwnListing>;
  end(listingId: Hex): Promise<unknown>;
  approve(listingId: Hex, buyer: Hex, approved: boolean): Promise<void>;
  own(listingId: Hex): Promise<OwnListing | undefined>;
  unsent(listingId: Hex): Error | undefined;
  buyersOf(listingId: Hex): Promise<ListingBuyerView[]>;
  locked(): Promise<bigint>;
  wake(): void;
}

export function listingHandlers(member: MemberContext, seller: Seller): Handlers<'listing.'> {
  const { openHome } = member;
  const ownView = async (own: OwnListing): Promise<OwnListingView> => {
    const buyers = await seller.buyersOf(own.listing.listingId);
    const earned = String(buyers.reduce((sum, buyer) => sum + BigInt(buyer.earned), 0n));
    const { obstacle, suspended } = own;
    return { ...listingEntryView(openHome, own), buyers, earned, obstacle, ...(suspended && { suspended }) };
  };
  /**
   * Makes a command fail if the storage nodes have not accepted the listing.
   * The app only shows the error, because its background task tries again.
   */
  const requireSent = (listingId: Hex, throwsEveryError = false) => {
    const failure = seller.unsent(listingId);
    if (throwsEveryError && failure !== undefined) throw failure;
  };
  const deposits = async () => ({ limit: String(await depositLimit(openHome)), locked: String(await seller.locked()) });

  return {
    'listing.search': catalogueSearch(member),
    'listing.get': async ({ listing }) => listingEntryView(openHome, await readListing(openHome, listing)),
    'listing.preview': async ({ listing }) => {
      const preview = await readListingPreview(openHome, await readListing(openHome, listing));
      return preview && describePreview(preview);
    },
    'listing.thumbnail': (request) => thumbnailOf(openHome, request),
    'listing.trackRecord': async (request) => {
      const known = await readListing(openHome, request.listing);
      const { listingId, feed } = known.listing;
      const calendar = await readCalendar(openHome, known);
      const nowMs = openHome.clock.nowMs();
      if (feed === null) return null;
      return openHome.index.read((tables) => {
        const sales = [...tables.endedSales(known.owner)];
        return trackRecord(listingId, feed, sales, nowMs, calendar, subscriberDemands(tables, listingId, known.owner, sales));
      });
    },
    'listing.suggest': ({ datasetId }, { signal }) => suggestListing(openHome, datasetId as Hex, { signal }),
    'listing.suggestTests': async ({ datasetId, conditions }, { signal }) => {
      const columns = await knownColumns(openHome, datasetId as Hex, { signal });
      return suggestTests(openHome, datasetId as Hex, conditions ?? suggestedConditions(columns), signal);
    },
    'listing.add': async (request, caller) => {
      requireUpgraded(openHome);
      await renewFirst(member, caller.signal);
      const own = await seller.publish(await draftOfDataset(member, request, caller));
      requireSent(own.listing.listingId, caller.throwsEveryError);
      return ownView(own);
    },
    'listing.end': async ({ listingId }, { throwsEveryError }) => {
      await seller.end(listingId as Hex);
      requireSent(listingId as Hex, throwsEveryError);
      return {};
    },
    'listing.mine': async ({ search, datasetId, ...page }) => {
      const found = (await (datasetId === undefined ? storedListings(openHome) : listingsOf(openHome, datasetId as Hex)))
        .map(newestListing)
        .filter((listing) => !listing.ended && !listing.partnersOnly && listing.datasetId !== null)
        .filter((listing) => matches(search, ...entryTexts(listing), listing.description))
        .sort((left, right) => left.title.localeCompare(right.title));
      const { items, total } = pageOf(found, page);
      return { items: await Promise.all(items.map(async ({ listingId }) => ownView((await seller.own(listingId)) as OwnListing))), total };
    },
    'listing.approve': async ({ listingId, buyer, approved }) => {
      await seller.approve(listingId as Hex, buyer as Hex, approved);
      return {};
    },
    'listing.deposits': deposits,
    'listing.limitDeposits': async ({ limit }) => {
      await saveDepositLimit(openHome, limit);
      member.changed('listings', 'feeds');
      seller.wake();
      return deposits();
    },
  };
}

/**
 * Reads which periods a feed's subscribers have ordered and left unbought, for its track record. Each request gives one entry.
 * Only buyers who have bought from the feed count, because a request that the owner must refuse would otherwise spoil the track record.
 */
function subscriberDemands(tables: IndexTables, listingId: Hex, owner: Hex, sales: readonly SaleGroup[]): Demand[] {
  const buyers = new Set(sales.flatMap(({ request }) => (orderIn(request.words)?.listing === listingId ? request.buyer : [])));
  return tables.requests({ buyers: [...buyers] }).items.flatMap(({ requestId, words, deadline }) => {
    const order = orderIn(words);
    if (order?.listing !== listingId || order.subscription === undefined) return [];
    const { first, last } = order.subscription;
    const offers = tables.offers({ requestId, owners: [owner], states: ['open', 'unsold'] }).items;
    return { first, last, deadlineMs: 1000 * Number(deadline), unbought: offers.flatMap((offer) => deliveryIn(offer.words)?.period ?? []) };
  });
}
