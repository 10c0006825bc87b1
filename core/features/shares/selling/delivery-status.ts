/**
 * Works out, for an owner, whether shared data is reaching the confirmed partner.
 * A share is delivered like a sale: the partner orders the data, and the owner's program makes offers.
 * This file gathers the facts about those orders and offers from the chain, and `ownerDelivery` turns them into a status.
 * A feed is delivered in periods, such as hours, and can become overdue. `book` is the owner's in-memory summary of all orders and offers.
 */

import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { whileOnline } from '../../../platform/rules/chain/while-online.ts';
import { receiptsOf } from '../../channels/rules/sender-state.ts';
import { loadSenderState } from '../../channels/selling/acknowledged.ts';
import { promiseOf } from '../../feeds/rules/coverage.ts';
import { hasChannel, newestListing } from '../../listings/listing-records.ts';
import { shortageOf } from '../../listings/partners/coins.ts';
import { sharedPeriods } from '../../listings/rules/share-rules.ts';
import { type BookState, type BuyerAccount, recordedDeliveries } from '../../listings/selling/book.ts';
import { type Buyer, latestSeconds, listBuyers } from '../../listings/selling/buyers.ts';
import { knownListing } from '../../listings/selling/own-listings.ts';
import type { OwnShare } from '../../listings/selling/partners.ts';
import { calendarOf } from '../../periods/rules/calendar.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import { expectedPeriods } from '../../periods/rules/silence.ts';
import { ownerDelivery, unknown } from '../common/delivery.ts';
import type { ShareView } from '../operations/shares.ts';

/** A feed's delivery is overdue after this many expected periods without progress. The partner's side uses the same limit. */
const OVERDUE_PERIODS = 2;

interface KnownFacts extends Pick<ShareView, 'price' | 'obstacle'> {
  /** Whether the share sends a machine's readings to its maker's fleet. */
  readonly isMachine: boolean;
}

export function deliveryOf(openHome: OpenHome, own: OwnShare, book: BookState, view: KnownFacts) {
  const { index } = openHome;
  return whileOnline(() => index.reading(() => readDelivery(openHome, own, book, view), { orOld: true }), unknown);
}

async function readDelivery(openHome: OpenHome, own: OwnShare, book: BookState, view: KnownFacts) {
  const { stored, share } = own;
  const { chain } = openHome;
  const { listing, owner } = knownListing(openHome, stored);
  const now = latestSeconds(openHome);
  // The partner can order with its own account, or through its delegates, the installations that act for it on unattended computers.
  const buyers = (await listBuyers(openHome, stored, book, now)).filter(
    ({ claimed }) => claimed?.share.shareId === share.shareId && claimed.claimant === share.confirmed?.partner,
  );
  const asking = buyers.findLast(({ asks }) => asks !== undefined);
  const addresses = [share.confirmed?.partner, asking?.buyer].filter((address) => address !== undefined);
  const entities = await Promise.all(addresses.map((address) => chain.entity(address)));

  const offers = [...book.running.values()].filter(({ shareId }) => shareId === share.shareId);
  const sold = offers.length > 0 ? 'sold' : null;
  const facts = {
    isFeed: listing.feed !== null,
    isOffline: openHome.connection.view().chain.state !== 'working',
    isPartnerLive: entities.every((entity) => entity !== null && !entity.revoked && entity.expiry >= now),
    isPartnerAsking: asking !== undefined,
    offer: offers.some(({ isSold }) => !isSold) ? ('open' as const) : sold,
    isFree: view.price === '0',
    obstacle: view.obstacle,
    ...(await progressOf(openHome, own, book, buyers)),
  } as const;
  // Only the chain knows a balance, and a machine's state is read often. A lack of coins shows as an error once it prevents an offer.
  const skipsBalances = view.isMachine && facts.obstacle === null && facts.overdueSinceMs === null;
  return ownerDelivery(facts, {
    owner: async () => (skipsBalances ? null : shortageOf(openHome, 'owner', owner, view.price)),
    partner: async () => (skipsBalances || asking === undefined ? null : shortageOf(openHome, 'partner', asking.buyer, view.price)),
  });
}

async function progressOf(openHome: OpenHome, { stored, share }: OwnShare, book: BookState, buyers: readonly Buyer[]) {
  const listing = newestListing(stored);
  const sold = [...(book.listings.get(listing.listingId)?.shared.get(share.shareId) ?? [])];
  const accounts = [...(book.listings.get(listing.listingId)?.accounts.values() ?? [])];
  // A network that was restored from a backup may have lost a sale.
  // Unless the partner asks for the data again, we trust the owner's local record of deliveries.
  const isAsking = buyers.some(({ asks }) => asks !== undefined);
  const recorded = isAsking ? undefined : await recordedDeliveries(openHome, listing.listingId, share.shareId);
  if (listing.feed === null) {
    const isPaid = sold.some((requestId) => accounts.some(({ paidFor }) => paidFor.has(requestId)));
    const isComplete = isPaid || (recorded !== undefined && sold.length === 0);
    return { isComplete, hasDelivered: isComplete, overdueSinceMs: null };
  }

  const { cadence } = listing.feed;
  const paid = sold.filter((period) => typeof period === 'number' && buyers.some(({ account }) => account.paidFor.has(period))) as number[];
  const channel = await loadSenderState(openHome, { listingId: listing.listingId, shareId: share.shareId });
  const usesChannel = hasChannel(stored, share.shareId);
  const { delivered } = receiptsOf(channel);
  const isAwaited = usesChannel && channel.pending.length > 0;
  const latest = paid.reduce((left, right) => Math.max(left, right), delivered.last);
  const { last } = sharedPeriods(cadence, share, { first: 0, last: Number.POSITIVE_INFINITY });

  // A channel's trades carry only keys, so they do not show that periods arrive.
  const times =
    usesChannel && latest >= 0
      ? [channel.deliveredAtMs ?? 0]
      : await Promise.all(buyers.map(({ account }) => lastProgressMs(openHome, account)));
  const sinceMs = Math.max(share.fromMs ?? 0, share.createdAtMs, latest < 0 ? 0 : periodRange(cadence, latest).toMs, ...times);
  const nowMs = openHome.clock.nowMs();
  const versions = stored.versions.map((version) => version.listing);
  const timetable = { cadence, calendar: calendarOf(versions, nowMs), promise: promiseOf(listing) };
  const isOverdue = expectedPeriods(timetable, sinceMs, nowMs, OVERDUE_PERIODS) >= OVERDUE_PERIODS;
  const isSold = paid.includes(last) || (recorded?.has(last) === true && !sold.includes(last));
  const isComplete = !isAwaited && (isSold || delivered.get(last) !== undefined);
  return { isComplete, isAwaited, hasDelivered: latest >= 0, overdueSinceMs: isOverdue ? sinceMs : null };
}

/** Returns when the buyer's latest paid period was offered. Before the first one, returns when the buyer first asked. */
function lastProgressMs({ index }: OpenHome, { history }: BuyerAccount): Promise<number> {
  const requests = [...history.values()].flatMap((each) => [...each]).sort(([, left], [, right]) => right.atSeconds - left.atSeconds);
  return index.read((tables) => {
    for (const [requestId] of requests) {
      const [offer] = tables.offers({ requestId, states: ['paid'] }, { limit: 1 }).items;
      if (offer !== undefined) return 1000 * offer.atSeconds;
    }
    return 1000 * (requests.at(-1)?.[1].atSeconds ?? 0);
  });
}
