/**
 * Finds the keys of a customer's channels, and decides whether a channel may carry data now (docs/spec/channels.md#key-trades).
 * No key is stored. Each is derived from the owner's account and from the maker's request, which the chain shows.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import { hasChannel, newestListing, type StoredListing } from '../../listings/listing-records.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { orderIn } from '../../listings/rules/order.ts';
import { brokenShareRule, sharedPeriods } from '../../listings/rules/share-rules.ts';
import type { BookedRequest, BookState } from '../../listings/selling/book.ts';
import { type Buyer, isLive, latestSeconds, listBuyers } from '../../listings/selling/buyers.ts';
import { loadListing, requireListing, storeChannel } from '../../listings/selling/own-listings.ts';
import { loadEpoch, validClaim } from '../../listings/selling/partners.ts';
import { type Channel, channelKeyOf } from '../rules/channel.ts';
import { asksForKey } from './key-offers.ts';

/** The part of `Selling` that this file needs. */
interface Selling {
  isCompared(listingId: Hex): boolean;
  readBook(): Promise<BookState | undefined>;
  wake(): void;
}

/** What a channel may carry now. */
export interface SendingChannel {
  readonly channel: Channel;
  /** The version of the listing that the maker has accepted. */
  readonly listing: Listing;
  /** The first and the last period that both the share and the subscription allow. */
  readonly first: number;
  readonly last: number;
  /** The periods that were sold to the maker under this share. */
  readonly bought: { has(period: number): boolean };
}

/** Caches the paid key offer of each request. The book replaces a request's object when it reads the chain again. */
const paidKeyOffers = new WeakMap<BookedRequest, string>();

/**
 * Returns the newest paid key whose request is open, or null if the share's rules S1 to S8 allow no sending now.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function sendingChannel(
  { openHome }: MemberContext,
  selling: Selling,
  listingId: Hex,
  shareId: Hex,
): Promise<SendingChannel | null> {
  const stored = selling.isCompared(listingId) ? await loadListing(openHome, listingId) : undefined;
  if (stored === undefined || !hasChannel(stored, shareId)) return null;
  return openHome.index.reading(async () => {
    const book = await selling.readBook();
    if (book === undefined) return null;
    for (const buyer of await askingBuyers(openHome, stored, book, shareId)) {
      const sending = asksForKey(buyer) ? await channelTo(openHome, stored, book, buyer) : null;
      if (sending !== null) return sending;
    }
    return null;
  });
}

/** Returns any paid key of a share, even after its request or the share has ended. Use it only to open the maker's messages. */
export async function ownChannel({ openHome }: MemberContext, listingId: Hex, shareId: Hex, offerId: string): Promise<Channel | null> {
  const stored = await loadListing(openHome, listingId);
  const request = await openHome.index.read((tables) => {
    const offer = tables.offer(BigInt(offerId));
    return offer?.state === 'paid' && deliveryIn(offer.words) === null ? tables.request(offer.requestId) : undefined;
  });
  const order = request && orderIn(request.words);
  return stored && request && order ? deriveChannel(openHome, stored, shareId, { ...request, order }, offerId) : null;
}

/** Whether the maker asks for a sale of each period, and the share sends nothing until its owner agrees to that. */
export async function awaitsConsentToSales(
  openHome: ReadingHome,
  stored: StoredListing,
  book: BookState | undefined,
  shareId: Hex,
): Promise<boolean> {
  const buyers = book && hasChannel(stored, shareId) ? await askingBuyers(openHome, stored, book, shareId) : [];
  return buyers.length > 0 && !buyers.some(asksForKey);
}

/** Stores the owner's consent to a sale of each period. Does nothing unless the maker asks for that now. */
export async function allowSales({ openHome, changed }: MemberContext, selling: Selling, listingId: Hex, shareId: Hex): Promise<void> {
  if (!(await awaitsConsentToSales(openHome, await requireListing(openHome, listingId), await selling.readBook(), shareId))) return;
  await storeChannel(openHome, listingId, shareId, 'off');
  changed('shares', 'feeds');
  selling.wake();
}

/** Lists the confirmed partner's accounts that have an open request for the share. */
async function askingBuyers(openHome: ReadingHome, stored: StoredListing, book: BookState, shareId: Hex): Promise<Buyer[]> {
  const buyers = await listBuyers(openHome, stored, book, latestSeconds(openHome));
  return buyers.filter(({ state, asks, claimed }) => state === 'admitted' && asks !== undefined && claimed?.share.shareId === shareId);
}

async function channelTo(openHome: ReadingHome, stored: StoredListing, book: BookState, buyer: Buyer): Promise<SendingChannel | null> {
  const { asks, account } = buyer;
  const subscription = asks?.request.order.subscription;
  if (!asks?.listing.feed || subscription === undefined) return null;
  const { listingId, feed } = asks.listing;
  const now = latestSeconds(openHome);
  const request = account.requests.findLast(
    ({ requestId, deadline, order }) => order.subscription?.id === subscription.id && now <= deadline && account.paidFor.has(requestId),
  );
  const offerId = request && (await paidKeyOffer(openHome, stored, request));
  if (request === undefined || offerId === undefined || !(await isLive(openHome, buyer, now))) return null;

  // Reading the chain can take long, and the share can end meanwhile. So its rules are checked again.
  const current = await requireListing(openHome, listingId);
  const claimed = validClaim(openHome, current, asks.request);
  if (claimed === undefined || brokenShareRule(claimed, newestListing(current), await loadEpoch(openHome)) !== null) return null;
  const channel = deriveChannel(openHome, current, claimed.share.shareId, request, offerId);
  const sold = book.listings.get(listingId)?.shared.get(claimed.share.shareId);
  const bought = { has: (period: number) => sold?.has(period) === true && account.bought.has(period) };
  return channel && { channel, listing: asks.listing, ...sharedPeriods(feed.cadence, claimed.share, subscription), bought };
}

async function paidKeyOffer({ index, keysOf }: ReadingHome, stored: StoredListing, request: BookedRequest): Promise<string | undefined> {
  if (!paidKeyOffers.has(request)) {
    const owner = keysOf(stored.pseudonymIndex).account.address;
    const { items } = await index.offers({ requestId: request.requestId, states: ['paid'] });
    // A forged chain can show several paid keys. The maker checks the oldest, which comes last here.
    const offer = items.findLast((each) => each.owner === owner && deliveryIn(each.words) === null);
    if (offer !== undefined) paidKeyOffers.set(request, String(offer.offerId));
  }
  return paidKeyOffers.get(request);
}

/** Derives the key of a request. Returns null unless the share's confirmed partner has signed the request's claim. */
function deriveChannel(
  openHome: LocalHome,
  stored: StoredListing,
  shareId: Hex,
  request: Pick<BookedRequest, 'requestId' | 'buyer' | 'order'>,
  offerId: string,
): Channel | null {
  const { listingId } = newestListing(stored);
  const { share, claimant, partnerKey } = validClaim(openHome, stored, request) ?? {};
  if (share?.shareId !== shareId || share.confirmed?.partner !== claimant || partnerKey === undefined) return null;
  const { account } = openHome.keysOf(stored.pseudonymIndex);
  const key = channelKeyOf(account, { listingId, shareId, partnerKey, requestId: request.requestId });
  return { listingId, shareId, owner: account.address, buyer: request.buyer, offerId, key };
}
