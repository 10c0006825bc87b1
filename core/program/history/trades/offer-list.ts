/**
 * Filters, sorts and pages the list of a member's trades. Most trades are in memory, but two large groups are read only as far as the page
 * needs: archived deliveries (a subscription's finished purchases), and the paid sales of *large sellers* (those of the member's accounts
 * that have very many sales). Sorting uses cheap *brief* views, and only the shown page is completed with names and texts. The parameter
 * `older` takes the complete views of trades from an earlier market contract.
 */

import type { Hex } from '../../../base/bytes.ts';
import { searchedNames } from '../../../features/listings/partners/partner-names.ts';
import type { IndexTables, PriceTotal } from '../../../platform/chain/index/index-tables.ts';
import { archiveOf, type DeliveryFilter } from '../../../platform/home/archive.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { matches, pageOf, type SearchRequest } from '../../../platform/operations/page.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import type { IndexedOffer } from '../../../platform/rules/chain/chain-index.ts';
import { hasReceived } from '../../../platform/tables/received-files.ts';
import { datasetNameOf, offerPartsOf, partsOf } from '../../../trade/datasets/lineage.ts';
import { isMyTurn, isOver, offerFilters } from '../../../trade/operations/offer-states.ts';
import type { OfferView } from '../../../trade/operations/offers.ts';
import { listedFirstTrades } from '../../first-market/views.ts';
import { largeSellers } from './large-sellers.ts';
import { briefView, listedView, withSeal } from './offer-views.ts';
import { archivedTrades, type OwnTrade, ownTrades } from './own-trades.ts';

export interface ListEntry {
  readonly view: OfferView;
  readonly price: bigint;
  /** Set if `view` is complete. Otherwise it is brief. */
  readonly isComplete?: boolean;
}

interface SortedTrades {
  readonly running: readonly OwnTrade[];
  /** Newest first. */
  readonly ended: readonly ListEntry[];
}

/** The view of an ended trade does not depend on the time, so it is built once for each result of `ownTrades`. */
const sortedCache = new WeakMap<readonly OwnTrade[], SortedTrades>();

const newestFirst = (left: ListEntry, right: ListEntry) => (right.view.sale?.atSeconds ?? 0) - (left.view.sale?.atSeconds ?? 0);

function listEntry(member: MemberContext, trade: OwnTrade, now: bigint): ListEntry {
  const received = trade.side === 'consumer' && hasReceived(member.openHome, trade.offerId);
  return { view: briefView(member, trade, now, received), price: trade.offer?.price ?? 0n };
}

export function sortedTrades(member: MemberContext, trades: readonly OwnTrade[]): SortedTrades {
  const known = sortedCache.get(trades);
  if (known !== undefined) return known;
  const running: OwnTrade[] = [];
  const ended: ListEntry[] = [];
  for (const trade of trades) {
    const entry = listEntry(member, trade, 0n);
    if (isOver(entry.view)) ended.push(entry);
    else running.push(trade);
  }
  ended.sort(newestFirst);
  sortedCache.set(trades, { running, ended });
  return { running, ended };
}

/** Reads the trades. If the chain is unreachable, a command fails, while the app falls back to the locally stored records. */
async function readTrades(
  { throwsEveryError }: Pick<Caller, 'throwsEveryError'>,
  read: (readsChain: boolean) => Promise<readonly OwnTrade[]>,
) {
  if (throwsEveryError) return read(true);
  return (await whileOnline(() => read(true), null)) ?? read(false);
}

/** The beginning of a list. `rest` sums up the paid trades that were not read, because they come after the page. */
interface ListStart {
  readonly entries: ListEntry[];
  readonly rest: PriceTotal;
}

const noRest: PriceTotal = { count: 0, wei: 0n };

/**
 * Removes the entries that have been archived since they were read.
 * The caller must query the archive before its next `await`, or a delivery could be listed twice.
 */
export function stillUnarchived<Entry extends ListEntry>({ openHome }: MemberContext, entries: readonly Entry[]): readonly Entry[] {
  const archive = archiveOf(openHome.home);
  return archive.exists ? entries.filter(({ view }) => view.side === 'owner' || !archive.has(view.offerId)) : entries;
}

/** Reads as many archived deliveries as a page can need. A search needs all. A null filter matches none. */
export async function newestArchived(
  member: MemberContext,
  filter: DeliveryFilter | null,
  { offset = 0, limit, search }: SearchRequest,
  caller: Pick<Caller, 'throwsEveryError'>,
): Promise<ListStart> {
  const { openHome } = member;
  const archive = archiveOf(openHome.home);
  const total = filter === null ? noRest : archive.total(filter);
  if (filter === null || total.count === 0) return { entries: [], rest: noRest };

  const needed = search || limit === undefined ? total.count : Math.min(total.count, offset + limit);
  const deliveries = archive.newest(filter, needed);
  const trades = await readTrades(caller, (readsChain) => archivedTrades(openHome, deliveries, readsChain));
  const entries = trades.map((trade) => listEntry(member, trade, 0n));
  if (needed === total.count) return { entries, rest: noRest };
  return { entries, rest: { count: total.count - entries.length, wei: total.wei - totalPrice(entries) } };
}

type TradeQuery = RequestOf<'offer.list'> & Pick<DeliveryFilter, 'onlyWithData'>;

/**
 * Translates a query into a filter for the archive. Returns null if nothing there can match, because the archive holds only paid purchases.
 */
async function archiveFilter({ openHome }: MemberContext, query: TradeQuery): Promise<DeliveryFilter | null> {
  const { side, state = 'paid', offerId, datasetId, requestId, person, onlyWithData } = query;
  if (side === 'owner' || (state !== 'paid' && state !== 'ended') || !archiveOf(openHome.home).exists) return null;
  const filter = { requestId, person, onlyWithData };
  if (datasetId === undefined) return { ...filter, offerIds: offerId === undefined ? undefined : [offerId] };
  const offerIds = await whileOnline(() => openHome.trade.offerIds({ datasetId: datasetId as Hex }), []);
  return { ...filter, offerIds: offerIds.map(String).filter((id) => id === (offerId ?? id)) };
}

/** Reads the paid sales of large sellers that a page can need, apart from the `known` trades. The caller filters them. */
async function newestLargeSales(
  member: MemberContext,
  query: TradeQuery,
  datasetIds: readonly string[] | null,
  known: readonly OwnTrade[],
): Promise<ListStart> {
  const { openHome } = member;
  const { side, state = 'paid', offset = 0, limit = Infinity } = query;
  const none = { entries: [], rest: noRest };
  if (side === 'consumer' || (state !== 'paid' && state !== 'ended') || openHome.network.markets.length === 0) return none;

  const read = (tables: IndexTables): ListStart => {
    const owners = largeSellers(openHome, tables);
    if (owners.length === 0) return none;
    const sold = known.flatMap(({ side: own, offer }) => (own === 'owner' && offer && owners.includes(offer.owner) ? offer : []));
    const knownIds = new Set(known.filter((trade) => trade.side === 'owner').map(({ offerId }) => BigInt(offerId)));
    const filtered = filteredSales(tables, owners, query, datasetIds);
    const offers = filtered ?? owners.flatMap((owner) => tables.newestPaid('to', owner, offset + limit));
    const entries = offers.filter(({ offerId }) => !knownIds.has(offerId)).map((offer) => endedOfferEntry(member, 'owner', offer));
    if (filtered !== undefined) return { entries, rest: noRest };

    const counted = [...entries, ...sold.filter((offer) => offer.state === 'paid')];
    const totals = owners.map((owner) => tables.prices('to', owner));
    const count = totals.reduce((sum, total) => sum + total.count, -counted.length);
    return { entries, rest: { count, wei: totals.reduce((sum, total) => sum + total.wei, -totalPrice(counted)) } };
  };
  return whileOnline(() => openHome.index.read(read), none);
}

/** Returns the paid sales of `owners` that may match the query, or undefined if the query has no filter and all of them match. */
function filteredSales(
  tables: IndexTables,
  owners: readonly Hex[],
  query: TradeQuery,
  datasetIds: readonly string[] | null,
): IndexedOffer[] | undefined {
  const { offerId, requestId, person, search } = query;
  const own = (offers: readonly (IndexedOffer | undefined)[]) =>
    offers.flatMap((offer) => (offer?.state === 'paid' && owners.includes(offer.owner) ? offer : []));
  if (offerId !== undefined) return own([tables.offer(BigInt(offerId))]);
  if (datasetIds !== null) return own(datasetIds.flatMap((datasetId) => tables.offers({ datasetId: datasetId as Hex }).items));
  if (requestId !== undefined) return own(tables.offers({ requestId: requestId as Hex }).items);
  return person !== undefined || search ? own(tables.offers({ owners }).items) : undefined;
}

/** Builds the list entry of an ended offer from the chain index alone, without the local record. */
export function endedOfferEntry(member: MemberContext, side: OwnTrade['side'], offer: IndexedOffer): ListEntry {
  const { offerId, requestId, datasetId, price } = offer;
  return { view: briefView(member, { offerId: String(offerId), side, requestId, datasetId, offer, work: undefined }, 0n, false), price };
}

/** Returns the chain's time, if one of the trades needs it. */
async function timeFor({ openHome }: MemberContext, trades: readonly OwnTrade[]): Promise<bigint> {
  return trades.some(({ offer }) => offer !== null) ? openHome.trade.timeSeconds() : 0n;
}

export const olderEntry = (view: OfferView): ListEntry => ({ view, price: BigInt(view.price), isComplete: true });

export async function completeViews(member: MemberContext, entries: readonly ListEntry[]): Promise<OfferView[]> {
  return Array.fromAsync(entries, ({ view, isComplete }) => (isComplete ? view : listedView(member, view)));
}

export function totalPrice(entries: readonly Pick<ListEntry, 'price'>[]): bigint {
  return entries.reduce((sum, { price }) => sum + price, 0n);
}

/** Keeps the entries whose dataset, request, id or other party has all words of `search`. */
export async function searchEntries<Entry extends ListEntry>(member: MemberContext, entries: Entry[], search?: string): Promise<Entry[]> {
  if (!search) return entries;
  const views = await completeViews(member, entries);
  const names = await searchedNames(member);
  return entries.filter((_, index) => {
    const { side, owner, consumer, datasetName, words, offerId } = views[index] as OfferView;
    const other = (side === 'owner' ? consumer : owner) as Hex;
    return matches(search, datasetName, other, names.get(other), words?.title, offerId, ...(words?.slots ?? []).map(({ asks }) => asks));
  });
}

/** Returns the ids of a dataset and its parts. A part that the program has cut counts even after it is deleted. */
async function idsWithParts({ openHome }: MemberContext, datasetId: Hex): Promise<string[]> {
  return [...new Set([datasetId, ...(await partsOf(openHome, datasetId)), ...(await offerPartsOf(openHome, datasetId))])];
}

/** Lists trades in brief: first those that wait for the member, then the running ones by deadline, then the others, newest first. */
export async function listedTrades(member: MemberContext, query: TradeQuery, caller: Pick<Caller, 'throwsEveryError'>): Promise<ListStart> {
  const { side, state, offerId, datasetId, requestId, person } = query;
  const trades = await readTrades(caller, (readsChain) => ownTrades(member.openHome, readsChain));
  const { running, ended } = sortedTrades(member, trades);
  const filter = await archiveFilter(member, query);
  const unarchived = filter === null ? ended : stillUnarchived(member, ended);
  const archived = await newestArchived(member, filter, query, caller);
  const now = await timeFor(member, running);
  const datasetIds = datasetId === undefined ? null : await idsWithParts(member, datasetId as Hex);
  const sales = await newestLargeSales(member, query, datasetIds, trades);
  const rest = { count: archived.rest.count + sales.rest.count, wei: archived.rest.wei + sales.rest.wei };

  const passes = ({ view }: ListEntry) =>
    (side === undefined || view.side === side) &&
    (state === undefined || offerFilters[state](view)) &&
    (!query.onlyWithData || (view.received && view.workState !== null)) &&
    (offerId === undefined || view.offerId === offerId) &&
    (datasetIds === null || datasetIds.includes(view.datasetId)) &&
    (requestId === undefined || view.requestId === requestId) &&
    (person === undefined || view.owner === person || view.consumer === person);
  const earlier = (await listedFirstTrades(member.openHome)).map(olderEntry).filter(passes);

  const due = ({ view }: ListEntry) => view.dueAt ?? Number.MAX_SAFE_INTEGER;
  const first = [...running.map((trade) => listEntry(member, trade, now)).filter(passes), ...earlier.filter(({ view }) => !isOver(view))];
  const last = [...unarchived.filter(passes), ...sales.entries.filter(passes), ...archived.entries]
    .sort(newestFirst)
    .concat(earlier.filter(({ view }) => isOver(view)));
  first.sort((left, right) => Number(isMyTurn(right.view)) - Number(isMyTurn(left.view)) || due(left) - due(right));
  // For the filter `under-way`, ended trades come first. They match it only if the buyer has paid and must still receive the data.
  return { entries: state === 'under-way' ? last.concat(first) : first.concat(last), rest };
}

export async function listOffers(
  member: MemberContext,
  query: RequestOf<'offer.list'>,
  caller: Pick<Caller, 'throwsEveryError'>,
): Promise<ResponseOf<'offer.list'>> {
  if (query.records !== undefined) return listRecords(member, query);
  const { entries, rest } = await listedTrades(member, query, caller);
  const all = await searchEntries(member, entries, query.search);
  const { items, total } = pageOf(all, query);
  return { items: await completeViews(member, items), total: total + rest.count, wei: String(totalPrice(all) + rest.wei) };
}

/** Lists the trades that have a local record: first the sales, then the purchases. */
async function listRecords(member: MemberContext, query: RequestOf<'offer.list'>): Promise<ResponseOf<'offer.list'>> {
  const readsChain = query.records === 'with-chain';
  const { owner: sold = [], consumer: bought = [] } = Object.groupBy(await ownTrades(member.openHome, readsChain), ({ side }) => side);
  const deliveries = query.side === 'owner' ? [] : archiveOf(member.openHome.home).newest({});
  const archived = await archivedTrades(member.openHome, deliveries, readsChain);
  const purchases = new Map([...bought, ...archived].map((trade) => [trade.offerId, trade]));
  const all = sold.concat([...purchases.values()].sort((left, right) => (left.offerId < right.offerId ? -1 : 1)));
  const trades = all.filter(({ side, work }) => work !== undefined && side === (query.side ?? side));
  const now = await timeFor(member, trades);
  const older = (await listedFirstTrades(member.openHome)).filter(({ side }) => side === (query.side ?? side));
  const entries = [...trades.map((trade) => listEntry(member, trade, now)), ...older.map(olderEntry)];
  const { items, total } = pageOf(entries, query);
  const views: OfferView[] = [];
  for (const view of await Promise.all(items.map(({ view }) => (view.workState === 'ended' ? view : withSeal(member, view))))) {
    const datasetName = view.side === 'owner' ? await datasetNameOf(member.openHome, view.datasetId as Hex) : undefined;
    views.push({ ...view, datasetName: datasetName ?? null });
  }
  return { items: views, total, wei: String(totalPrice(entries)) };
}
