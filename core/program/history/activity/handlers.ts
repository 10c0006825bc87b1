/**
 * Lists, searches and exports a member's activity: the contract events about its requests, offers, datasets, coins and membership.
 * The events come from the local index of the chain.
 * Each event is completed with what a user needs to understand it, such as the other party and the coins that moved.
 */

import { type Hex, utf8 } from '../../../base/bytes.ts';
import { isFree } from '../../../base/coins.ts';
import { once } from '../../../base/once.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import { clipped } from '../../../base/visible-text.ts';
import { listingDocument, newestListing } from '../../../features/listings/listing-records.ts';
import { orderDocument } from '../../../features/listings/orders/record.ts';
import { searchedNames } from '../../../features/listings/partners/partner-names.ts';
import { type Order, orderIn } from '../../../features/listings/rules/order.ts';
import { subscriptionDocument } from '../../../features/subscriptions/record.ts';
import { timelineEntry } from '../../../platform/chain/index/timeline-entry.ts';
import { orStoredIndex, readWithAge } from '../../../platform/member/home/stored-index.ts';
import { ownAddresses } from '../../../platform/member/membership/delegate-records.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import { matches } from '../../../platform/operations/page.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import type { EventFilter, IndexedEvent } from '../../../platform/rules/chain/chain-index.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import { writeFileAtomically } from '../../../platform/system/atomic-file.ts';
import { datasetNameOf, tradedIdsOf } from '../../../trade/datasets/lineage.ts';
import { loadPublishedRequest } from '../../../trade/market/requests/published-requests.ts';
import type { OfferView } from '../../../trade/operations/offers.ts';
import { requestTexts } from '../../../trade/operations/requests.ts';
import { firstOffer, hasFirstMarket } from '../../first-market/chain-state.ts';
import { firstTrades } from '../../first-market/views.ts';
import type { ActivityKind, ActivityView, EventView } from '../../operations/history.ts';
import { pricedOffer } from '../trades/own-trades.ts';
import { coinMovement, movingEvents, stepName } from './coin-movements.ts';
import { activityCsv } from './csv.ts';
import { outboxList } from './outbox.ts';

/** The contract events in each category of the activity filter. Every other event is of the kind `trade`. */
const eventsByKind: Readonly<Record<Exclude<ActivityKind, 'trade'>, readonly string[]>> = {
  requirement: ['Published', 'Closed', 'RequirementPublished', 'RequirementFunded', 'RequirementClosed'],
  offer: ['Offered', 'ReadingsProved', 'OfferMade', 'SegmentProved', 'OfferVerified', 'OfferExpired'],
  data: ['DataRecorded'],
  money: ['Withdrawn', 'Credited'],
  identity: ['Enrolled', 'Revoked'],
};

type Trade = Pick<OfferView, 'side' | 'owner' | 'consumer' | 'price' | 'deposit' | 'words'> & Pick<ActivityView, 'listingTitle'>;

async function eventFilter({ openHome }: MemberContext, { kind, offerId, datasetId }: RequestOf<'activity.list'>): Promise<EventFilter> {
  const ownSubjects = () => (datasetId === undefined ? ownAddresses(openHome) : tradedIdsOf(openHome, datasetId as Hex));
  const about = offerId === undefined ? await ownSubjects() : [BigInt(offerId)];
  if (kind === undefined) return { about, except: [...eventsByKind.money, ...eventsByKind.identity] };
  if (kind === 'trade') return { about, except: Object.values(eventsByKind).flat() };
  return { about, names: kind === 'money' ? ['Withdrawn', ...movingEvents] : eventsByKind[kind] };
}

async function activityList(member: MemberContext, query: RequestOf<'activity.list'>): Promise<ResponseOf<'activity.list'>> {
  const { search, kind, labels = {}, offset = 0, limit = Infinity } = query;
  const { openHome } = member;
  const filter = await eventFilter(member, query);
  const older = once(() => firstTrades(openHome));
  const describe = async (event: IndexedEvent) =>
    activityView(member, eventView(event), event.contract === 'sharingMarket' ? await older() : []);

  // Let the index do the paging if it can.
  // It cannot tell which events match a search or moved this member's coins, so those queries scan all events below.
  if (!search && kind !== 'money') {
    const { items, total } = await openHome.index.events(filter, { offset, limit });
    return { items: await mapConcurrently(items, 1, describe), total };
  }

  const names = await searchedNames(member);
  const isMatch = ({
    step,
    order,
    transactionHash,
    blockNumber,
    fields,
    words,
    datasetName,
    listingTitle,
    other,
    moved,
    isFree: free,
    isKeyTrade,
  }: ActivityView) =>
    (kind !== 'money' || moved !== null || step === 'Withdrawn') &&
    matches(
      search,
      (isKeyTrade && labels[`${step}.key`]) || (free && labels[`${step}.free`]) || labels[order ? `${step}.${order}` : step],
      ...[step, transactionHash, String(blockNumber), ...Object.values(fields), datasetName, listingTitle, ...requestTexts('', words)],
      ...(other === null ? [] : [other.address, names.get(other.address as Hex) ?? labels[other.role]]),
    );

  const items: ActivityView[] = [];
  let total = 0;
  for await (const event of openHome.index.eachEvent(filter)) {
    const view = await describe(event);
    if (!isMatch(view)) continue;
    if (total >= offset && items.length < limit) items.push(view);
    total++;
  }
  return { items, total };
}

function eventView({ event, contract, blockNumber, atSeconds, transactionHash, fields }: IndexedEvent): EventView {
  const { offerId = null, requestId = null, datasetId = null } = fields;
  const short = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, clipped(value, 400)]));
  return { event, contract, blockNumber, atSeconds, transactionHash, fields: short, offerId, requestId, datasetId };
}

/**
 * Adds the details of an event's trade, request or dataset. `older` holds the member's trades on the first market.
 * The view's `words` field holds the description of the trade's request.
 */
async function activityView(member: MemberContext, event: EventView, older: readonly OfferView[]): Promise<ActivityView> {
  const { offerId, requestId, datasetId, fields, contract } = event;
  const kind = (Object.entries(eventsByKind).find(([, names]) => names.includes(event.event))?.[0] ?? 'trade') as ActivityKind;
  const view = { ...event, kind, step: stepName(event), words: null, datasetName: null, other: null, moved: null };
  const isOlder = contract === 'sharingMarket';

  if (offerId !== null) {
    const trade: Trade | undefined = isOlder ? older.find((each) => each.offerId === offerId) : await tradeOf(member, offerId);
    if (trade === undefined) return view;
    const moved = coinMovement(event, trade);
    const role = trade.side === 'owner' ? 'consumer' : 'owner';
    return {
      ...view,
      ...(isFree(trade.price) && { isFree: true }),
      ...(!isOlder && (await describeFeedTrade(member, offerId))),
      ...(trade.listingTitle && { listingTitle: trade.listingTitle }),
      words: trade.words,
      other: { address: trade[role], role },
      moved: moved ? { ...moved, wei: String(moved.wei) } : null,
    };
  }

  if (requestId !== null) {
    if (isOlder) return view;
    const known = await loadPublishedRequest(member, requestId as Hex);
    const order = known && orderIn(known.request.words);
    const title = await orderedTitle(member, known?.request.words);
    return { ...view, ...title, words: known?.requirement ?? null, ...(order && { order: orderKind(order) }) };
  }

  if (datasetId === null) return view;
  const name = await datasetNameOf(member.openHome, datasetId as Hex);
  if (name !== undefined) return { ...view, datasetName: clipped(name, 200) };
  return { ...view, other: fields.owner === undefined ? null : { address: fields.owner.toLowerCase(), role: 'owner' } };
}

function orderKind({ share, subscription }: Order): NonNullable<ActivityView['order']> {
  if (share !== undefined) return 'share';
  return subscription === undefined ? 'purchase' : 'subscription';
}

/** Looks up the listing that a request orders, among the member's own listings, orders and subscriptions. */
async function orderedTitle({ openHome }: MemberContext, requestWords = ''): Promise<Pick<ActivityView, 'listingTitle'>> {
  const listingId = orderIn(requestWords)?.listing;
  if (listingId === undefined) return {};
  const own = await openHome.record(listingDocument(listingId));
  const ordered = [...(await openHome.records(orderDocument)), ...(await openHome.records(subscriptionDocument))];
  const listing = own ? newestListing(own) : ordered.find((each) => each.listing.listingId === listingId)?.listing;
  return listing === undefined ? {} : { listingTitle: clipped(listing.title, 120) };
}

/** Says what a trade of a feed delivers: a period, or the key of a channel. */
function describeFeedTrade({ openHome }: MemberContext, offerId: string) {
  return openHome.index.read((tables): Pick<ActivityView, 'listingId' | 'periodFromMs' | 'isKeyTrade'> => {
    const offer = tables.offer(BigInt(offerId));
    const order = offer && orderIn(tables.request(offer.requestId)?.words ?? '');
    if (offer === undefined || !order?.subscription) return {};
    const delivery = deliveryIn(offer.words);
    if (delivery === null) return order.channel === undefined ? {} : { listingId: order.listing, isKeyTrade: true };
    // Another member may have written the offer, so its time need not be a date.
    return Number.isNaN(new Date(delivery.from).getTime()) ? {} : { listingId: order.listing, periodFromMs: delivery.from };
  });
}

async function tradeOf(member: MemberContext, offerId: string): Promise<Trade | undefined> {
  const offer = await pricedOffer(member.openHome, BigInt(offerId));
  const own = await ownAddresses(member.openHome);
  if (offer === null || !(own.includes(offer.owner) || own.includes(offer.buyer))) return undefined;
  const known = await loadPublishedRequest(member, offer.requestId);
  return {
    ...(await orderedTitle(member, known?.request.words)),
    side: own.includes(offer.owner) ? 'owner' : 'consumer',
    owner: offer.owner,
    consumer: offer.buyer,
    price: String(offer.price),
    deposit: String(depositOf(offer)),
    words: known?.requirement ?? null,
  };
}

async function timelineOf({ openHome }: MemberContext, offerId: bigint) {
  const { index } = openHome;
  const first = hasFirstMarket(openHome) ? await index.read((tables) => firstOffer(tables, offerId)) : undefined;
  if (first !== undefined)
    return (await index.withTransactions(await index.read((tables) => tables.timeline('sharingMarket', first)))).map(timelineEntry);
  const offer = await openHome.trade.offer(offerId);
  return offer && openHome.trade.timeline(offer);
}

export function historyHandlers(member: MemberContext): Handlers<'activity.' | 'outbox.'> {
  const { openHome } = member;
  return {
    'activity.list': (query) => orStoredIndex(openHome, () => activityList(member, query)),
    'activity.offer': async ({ offerId }) => {
      const events = await timelineOf(member, BigInt(offerId));
      return events?.map(({ event, blockNumber, transactionHash }) => ({ event, blockNumber, transactionHash })) ?? null;
    },
    'activity.export': ({ path }) =>
      readWithAge(openHome, async (asOfMs) => {
        const { name, chain } = openHome.network;
        const { items } = await openHome.index.events(await eventFilter(member, {}));
        await writeFileAtomically(path, utf8(activityCsv({ name, chainId: chain.chainId }, items.map(eventView), asOfMs)));
        return { path };
      }),
    'outbox.list': () => outboxList(member),
  };
}
