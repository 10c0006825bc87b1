/**
 * Tells an owner who has a dataset's readings, and what is on offer now. The answer covers all versions of the dataset, their parts and
 * their copies. While the chain is unreachable, it comes from the stored index and from the home's own records.
 */

import type { Hex } from '../../../base/bytes.ts';
import { newestListing, type StoredListing, storedListings } from '../../../features/listings/listing-records.ts';
import { chainPrice, orderIn } from '../../../features/listings/rules/order.ts';
import { sharesOf } from '../../../features/listings/selling/partners.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { orStoredIndex } from '../../../platform/member/home/stored-index.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import type { IndexedOffer } from '../../../platform/rules/chain/chain-index.ts';
import { clipped } from '../../../trade/datasets/column-view.ts';
import { copiedDatasets } from '../../../trade/datasets/copy-records.ts';
import { lineages } from '../../../trade/datasets/lineage.ts';
import { datasetNameOf, tradedIdsOf } from '../../../trade/datasets/offer-parts.ts';
import { periodOf } from '../../../trade/datasets/table-facts.ts';
import { termsOfDataset, termsView } from '../../../trade/datasets/terms-of-use.ts';
import { histories } from '../../../trade/datasets/versions.ts';
import { loadPublishedRequest, timeNow } from '../../../trade/market/requests/views.ts';
import { sales } from '../../../trade/owner/offers.ts';
import { notedRecipients } from '../../../trade/owner/recipients.ts';
import { isDraft } from '../../../trade/owner/withdrawal.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import type { Lineage } from '../../../trade/rules/datasets/lineage.ts';
import { isPast } from '../../../trade/rules/deadline.ts';
import { statedIn } from '../../../trade/rules/offer-description.ts';
import type { SaleWork } from '../../../trade/rules/sale-record.ts';
import { firstSalesOf } from '../../first-market/views.ts';
import { type CoveredDataset, type HoldersView, type HolderView, newestFirst } from '../../operations/holders.ts';

type List = Exclude<keyof HoldersView, 'covered'>;
/** One entry of the answer. `sentId` is the dataset that it delivers, which may be a part that the program has cut. */
type Trade = Partial<HolderView> & { readonly list: List; readonly sentId: Hex };

const unknown = {
  offerId: null,
  listingId: null,
  shareId: null,
  state: null,
  member: null,
  title: null,
  atMs: null,
  price: null,
  terms: null,
};

export async function datasetHolders(member: MemberContext, datasetId: Hex): Promise<HoldersView> {
  const { openHome } = member;
  const view: HoldersView = { covered: await coveredDatasets(openHome, datasetId), recipients: [], onOffer: [], unsold: [] };
  for (const dataset of view.covered) {
    const ids = await tradedIdsOf(openHome, dataset.datasetId as Hex);
    const offers = [...(await offersOf(member, ids)), ...(await firstMarketSales(member, dataset.datasetId as Hex))];
    const delivered = new Set(offers.filter(({ list }) => list === 'recipients').map(({ shareId }) => shareId));
    const listed = (await storedListings(openHome)).flatMap((stored) => listedFrom(stored, ids));
    // A share is one entry: its delivery, or otherwise the share itself. Any request can name a share, so the members must match too.
    const waiting = listed.filter(({ shareId }) => !shareId || !delivered.has(shareId));
    const isShown = (offer: Trade) =>
      waiting.some(({ shareId, member }) => shareId && shareId === offer.shareId && member === offer.member);
    const trades = [...offers.filter((offer) => offer.list !== 'onOffer' || !isShown(offer)), ...waiting];
    for (const { list, sentId, ...trade } of trades)
      view[list].push({ ...dataset, ...unknown, ...(await contentsOf(openHome, sentId)), ...trade });
  }
  return { ...view, recipients: newestFirst(view.recipients), onOffer: newestFirst(view.onOffer), unsold: newestFirst(view.unsold) };
}

/** Lists the versions, and the parts and copies that the owner has made of them. Deleted ones count, because their buyers keep the data. */
async function coveredDatasets(openHome: LocalHome, datasetId: Hex): Promise<CoveredDataset[]> {
  const versions = (await histories(openHome))(datasetId).all;
  const known = await lineages(openHome);
  const versionIds = versions.map((version) => version.datasetId);
  const delegated = new Set((await copiedDatasets(openHome)).flatMap(({ copyIds }) => copyIds));
  // A copy with added units is no part, but has the root and the files of its version.
  const sourceOf = ({ part, root, files }: Lineage) =>
    part?.sourceId ?? (versionIds.includes(root) && versionIds.find((id) => known.get(id)?.files.join() === files.join()));
  const others = [...known.values()].filter((each) => !versionIds.includes(each.datasetId) && !delegated.has(each.datasetId));
  const bySource = Map.groupBy(others, sourceOf);
  const madeFrom = (id: Hex): Lineage[] => (bySource.get(id) ?? []).flatMap((each) => [each, ...madeFrom(each.datasetId)]);

  const covered: CoveredDataset[] = [];
  for (const { datasetId: versionId, number: version } of versions) {
    covered.push({ datasetId: versionId, version, partName: null });
    for (const { datasetId: partId, part } of madeFrom(versionId))
      if (!part?.forOffer) covered.push({ datasetId: partId, version, partName: (await datasetNameOf(openHome, partId)) ?? '' });
  }
  return covered;
}

async function contentsOf(openHome: LocalHome, datasetId: Hex): Promise<Pick<HolderView, 'columns' | 'hasOriginal' | 'period'>> {
  const lineage = (await lineages(openHome)).get(datasetId);
  if (lineage === undefined) return { columns: null, hasOriginal: false, period: null };
  const { columns, hasOriginal } = lineage;
  const hasTable = (await openHome.record(datasetDocument(datasetId))) !== undefined;
  const period = hasTable ? await periodOf(openHome, datasetId) : lineage.period;
  return { columns: columns.filter((title) => title !== null).map((title) => clipped(title, 300)), hasOriginal, period };
}

async function offersOf(member: MemberContext, ids: readonly Hex[]): Promise<Trade[]> {
  const { openHome } = member;
  const readOr = <Value>(read: () => Promise<Value>, otherwise: Value) => whileOnline(() => orStoredIndex(openHome, read), otherwise);
  const readRequest = (requestId: Hex) => readOr(() => loadPublishedRequest(member, requestId), undefined);
  const readOffers = async () => {
    // A dataset that was only imported has no offers on the chain, so its page need not wait for the network.
    const works = await Promise.all(ids.map((id) => openHome.record(datasetDocument(id))));
    if (works.every((work) => work?.state === 'imported')) return [];
    const now = await timeNow(member);
    return openHome.index.read((tables) =>
      ids.flatMap((id) => tables.offers({ datasetId: id }).items).map((offer) => ({ offer, trade: recordedOffer(tables, offer, now) })),
    );
  };

  const trades = new Map<string, Trade>();
  for (const { offer, trade } of await readOr(readOffers, [])) {
    const title = trade.list === 'onOffer' ? (await readRequest(offer.requestId))?.requirement.title : undefined;
    trades.set(String(offer.offerId), { ...trade, title: title ?? null });
  }
  // The index lacks a queued offer, and the sales that a restored network has lost. A draft can also repeat an offer that has ended unsold.
  for (const sale of (await sales(openHome)).filter(({ datasetId }) => ids.includes(datasetId))) {
    const recorded = trades.get(sale.offerId);
    if (recorded !== undefined && !(recorded.list === 'unsold' && isDraft(sale))) continue;
    const { request, requirement } = (await readRequest(sale.requestId)) ?? {};
    const described = request && {
      ...orderedBy(request.words),
      member: sale.recipient?.buyer ?? request.buyer,
      price: String(request.price),
    };
    trades.set(sale.offerId, { ...(await unrecordedOffer(openHome, sale)), ...described, title: requirement?.title ?? null });
  }
  // The operator can read an offer and drop it, or rewrite the chain.
  const all = [...trades.values()];
  for (const sentId of ids)
    for (const { buyer, offerId, atMs } of await notedRecipients(openHome, sentId))
      if (!all.some((trade) => trade.sentId === sentId && trade.member === buyer))
        all.push({ list: 'unsold', sentId, offerId, state: 'unsold', member: buyer, atMs });
  return all;
}

function listOf(state: IndexedOffer['state']): List {
  if (state === 'none' || state === 'open') return 'onOffer';
  return state === 'unsold' ? 'unsold' : 'recipients';
}

function orderedBy(requestWords = ''): Pick<HolderView, 'listingId' | 'shareId'> {
  const order = orderIn(requestWords);
  return { listingId: order?.listing ?? null, shareId: order?.share?.id ?? null };
}

function recordedOffer(tables: IndexTables, offer: IndexedOffer, now: bigint): Trade {
  // The chain lists an expired offer as open until somebody settles it.
  const state = offer.state === 'open' && isPast(offer.dueAt, now) ? 'unsold' : offer.state;
  const seconds = tables.named('Bought', offer.offerId).at(-1)?.block.seconds ?? offer.atSeconds;
  return {
    ...orderedBy(tables.request(offer.requestId)?.words),
    list: listOf(state),
    sentId: offer.datasetId,
    offerId: String(offer.offerId),
    state,
    member: offer.buyer,
    atMs: 1000 * Number(seconds),
    price: String(offer.price),
    terms: termsView(statedIn(offer.words).terms),
  };
}

async function unrecordedOffer(openHome: LocalHome, sale: SaleWork): Promise<Trade> {
  const { offerId, datasetId, listed } = sale;
  const state = sale.state === 'ended' ? sale.outcome : sale.state === 'offered' ? 'open' : 'none';
  const terms = listed ? listed.terms : await termsOfDataset(openHome, datasetId);
  return { list: listOf(state), sentId: datasetId, offerId, state, terms: termsView(terms) };
}

/** A sale on the first market has delivered the whole file. */
async function firstMarketSales({ openHome }: MemberContext, sentId: Hex): Promise<Trade[]> {
  return (await firstSalesOf(openHome, sentId)).map(({ offerId, chainState: state, consumer: member, price }) => ({
    list: 'recipients',
    sentId,
    offerId,
    state,
    member,
    price,
    hasOriginal: true,
  }));
}

/** Returns the listing, or its shares, if it is running and was made from one of the datasets `ids`. */
function listedFrom(stored: StoredListing, ids: readonly Hex[]): Trade[] {
  const { listingId, datasetId, ended, partnersOnly, title, price, terms, sinceSeconds } = newestListing(stored);
  if (ended || datasetId === null || !ids.includes(stored.sourceId ?? datasetId)) return [];
  const listed = { list: 'onOffer', sentId: datasetId, listingId, price: String(chainPrice(price)), terms: termsView(terms) } as const;
  if (!partnersOnly) return [{ ...listed, title: clipped(title, 200), atMs: 1000 * sinceSeconds || null }];
  return sharesOf(stored).map(({ shareId, confirmed, with: partner, createdAtMs }) => ({
    ...listed,
    shareId,
    member: confirmed?.partner ?? null,
    title: partner || null,
    atMs: createdAtMs || null,
  }));
}
