/**
 * Tells an owner who can read any of a dataset, and what is on offer now. The answer covers all versions of the dataset, their parts and
 * their copies. While the chain is unreachable, it comes from the stored index and from the home's own records.
 */

import type { Hex } from '../../../base/bytes.ts';
import { isFree } from '../../../base/coins.ts';
import { isPast } from '../../../base/durations.ts';
import { clipped } from '../../../base/visible-text.ts';
import { previewLevels } from '../../../dataset/table/preview-shape.ts';
import { newestListing, type StoredListing, storedListings } from '../../../features/listings/listing-records.ts';
import { chainPrice, orderIn } from '../../../features/listings/rules/order.ts';
import { hasShareEnded } from '../../../features/listings/rules/share-rules.ts';
import { sharesOf } from '../../../features/listings/selling/partners.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { orStoredIndex } from '../../../platform/member/home/stored-index.ts';
import { type Handlers, type MemberContext, timeNow, whileOnline } from '../../../platform/member/work/member-context.ts';
import type { IndexedOffer } from '../../../platform/rules/chain/chain-index.ts';
import { bindingClaimIn } from '../../../platform/rules/market/preview-claim.ts';
import { copiedDatasets } from '../../../trade/datasets/copy-records.ts';
import { datasets } from '../../../trade/datasets/datasets.ts';
import { datasetNameOf, lineages, tradedIdsOf } from '../../../trade/datasets/lineage.ts';
import { termsOfDataset, termsView } from '../../../trade/datasets/terms-of-use.ts';
import { footprintOfDataset, readableFinder } from '../../../trade/datasets/unsealed-uploads.ts';
import { histories } from '../../../trade/datasets/versions.ts';
import { periodOf } from '../../../trade/datasets/views.ts';
import { noteEarlierEntries, ownEntryDocument } from '../../../trade/market/catalogue/entries.ts';
import { loadPublishedRequest } from '../../../trade/market/requests/published-requests.ts';
import type { Reach } from '../../../trade/operations/datasets.ts';
import { sales } from '../../../trade/owner/offers.ts';
import { notedRecipients } from '../../../trade/owner/recipients.ts';
import { type DatasetWork, datasetDocument, isReadableByOperator, type Lineage } from '../../../trade/rules/datasets/dataset-record.ts';
import { statedIn } from '../../../trade/rules/offer-description.ts';
import { isDraft, type SaleWork } from '../../../trade/rules/sale-record.ts';
import { isFromSource } from '../../../trade/rules/same-readings.ts';
import { firstSalesOf } from '../../first-market/views.ts';
import {
  audienceOf,
  type CoveredDataset,
  type HoldersView,
  type HolderView,
  type holderOperations,
  newestFirst,
  type Step,
} from '../../operations/holders.ts';

type List = Exclude<keyof HoldersView, 'covered' | 'disclosed'>;
/** One entry of the answer. `sentId` is the dataset that it delivers, which may be a part that the program has cut. */
type Entry = Partial<HolderView> & { readonly sentId: Hex };
type Trade = Entry & { readonly list: List };
type Disclosure = Entry & { readonly step: Step };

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

export function holderHandlers(member: MemberContext): Handlers<keyof typeof holderOperations> {
  return {
    'dataset.holders': async ({ datasetId }) => (await datasetHolders(member, [datasetId as Hex]))[0] as HoldersView,
    'dataset.allHolders': ({ datasetIds }) => datasetHolders(member, datasetIds as Hex[]),
  };
}

/** Returns one answer for each dataset. It reads each kind of record once, so the time grows with their sum and not their product. */
export async function datasetHolders(member: MemberContext, datasetIds: readonly Hex[]): Promise<HoldersView[]> {
  const { openHome } = member;
  const allCovered = await Array.fromAsync(datasetIds, await coveredFinder(openHome));
  const works = new Map((await datasets(openHome)).map((work) => [work.datasetId, work]));
  const tradedIds = new Map<string, Hex[]>();
  for (const { datasetId } of allCovered.flat()) tradedIds.set(datasetId, await tradedIdsOf(openHome, datasetId as Hex));
  const allIds = [...tradedIds.values()].flat();
  // A dataset that was only imported has no offers on the chain, so its page need not wait for the network.
  const sentIds = allIds.filter((id) => works.get(id)?.state !== 'imported');
  const offersById = await offersOf(member, new Set(allIds), sentIds);
  const listingsById = Map.groupBy(await storedListings(openHome), (stored) => stored.sourceId ?? newestListing(stored).datasetId);
  if (!openHome.isStandalone && openHome.connection.view().chain.state !== 'down') await noteEarlierEntries(openHome, [...works.values()]);
  const entries = new Map((await openHome.records(ownEntryDocument)).map((entry) => [entry.datasetId, entry]));
  const isReadable = await readableFinder(openHome.documents, [...works.values()]);
  const known = await lineages(openHome);

  return Array.fromAsync(allCovered, async (covered) => {
    const view: HoldersView = { covered, recipients: [], onOffer: [], unsold: [], disclosed: [] };
    for (const dataset of covered) {
      const ownId = dataset.datasetId as Hex;
      const ids = tradedIds.get(ownId) ?? [];
      const base = { ...dataset, ...unknown };
      const complete = async ({ sentId, ...entry }: Entry) => ({ ...base, ...(await contentsOf(openHome, sentId)), ...entry });
      const offers = ids.flatMap((id) => offersById.get(id) ?? []);
      if (works.get(ownId)?.version === 1) offers.push(...(await firstMarketSales(member, ownId)));
      const listings = ids.flatMap((id) => listingsById.get(id) ?? []);
      for (const { list, ...trade } of withListings(offers, listings)) view[list].push(await complete(trade));

      const disclosed = [...listings.flatMap(disclosedByListing), ...disclosedByOffers(offers)];
      for (const { datasetId: sentId, title, atMs, isRemoved } of ids.flatMap((id) => entries.get(id) ?? []))
        disclosed.push({ step: 'entry', sentId, title: clipped(title, 200), atMs, state: isRemoved ? 'ended' : 'open' });
      const hasUpload = ids.flatMap((id) => works.get(id) ?? []).some(isReadableByOperator);
      if (hasUpload || isReadable(known.get(ownId) ?? (await footprintOfDataset(openHome.documents, ownId))))
        disclosed.push({ step: 'upload', sentId: ownId, state: hasUpload ? 'open' : null });
      for (const disclosure of disclosed) view.disclosed.push({ ...(await complete(disclosure)), step: disclosure.step });
    }
    for (const list of [view.recipients, view.onOffer, view.unsold, view.disclosed]) list.sort(newestFirst);
    return view;
  });
}

/** A share is one entry: its delivery, or otherwise the share itself. Any request can name a share, so the members must match too. */
function withListings(offers: readonly Trade[], listings: readonly StoredListing[]): Trade[] {
  const delivered = new Set(offers.filter(({ list }) => list === 'recipients').map(({ shareId }) => shareId));
  const waiting = listings.flatMap(listedFrom).filter(({ shareId }) => !shareId || !delivered.has(shareId));
  const isShown = (offer: Trade) => waiting.some(({ shareId, member }) => shareId && shareId === offer.shareId && member === offer.member);
  return [...offers.filter((offer) => offer.list !== 'onOffer' || !isShown(offer)), ...waiting];
}

/** The storage nodes keep all versions of a listing, so each audience counts with the most detailed preview that it has had. */
function disclosedByListing(stored: StoredListing): Disclosure[] {
  const { listingId, datasetId: sentId, ended, partnersOnly } = newestListing(stored);
  if (sentId === null || partnersOnly) return [];
  const all = stored.versions.map(({ listing }) => listing);
  return [...Map.groupBy(all, ({ admits }) => admits === 'link').values()].flatMap(([first, ...later]) => {
    if (first === undefined) return [];
    const { title, admits } = later.at(-1) ?? first;
    const preview = previewLevels.findLast((level) => [first, ...later].some((listing) => listing.preview?.level === level));
    const since = { atMs: 1000 * first.sinceSeconds || null, state: ended ? 'ended' : 'open' };
    return { step: 'listing', sentId, listingId, title: clipped(title, 200), admits, ...since, ...(preview && { preview }) };
  });
}

/** The chain describes each offer, except that of a free share. Only a complaint can put an owner at fault, and it gives the judges the keys. */
function disclosedByOffers(offers: readonly Trade[]): Disclosure[] {
  const described = offers.filter(({ state, shareId, price }) => state !== 'none' && !(shareId && price && isFree(price)));
  const oldestFirst = described.toSorted((left, right) => (left.atMs ?? Infinity) - (right.atMs ?? Infinity) || 0);
  const firsts = Map.groupBy(oldestFirst, ({ sentId }) => sentId).values();
  const disclosure = (step: Step, { sentId, atMs = null }: Trade) => ({ step, sentId, atMs });
  return [
    ...firsts.map(([first]) => disclosure('offer', first as Trade)),
    ...offers.filter(({ state }) => state === 'at-fault').map((offer) => disclosure('complaint', offer)),
  ];
}

/** Finds the versions, and the parts and copies that the owner has made of them. Deleted ones count, because their buyers keep the data. */
async function coveredFinder(openHome: LocalHome): Promise<(datasetId: Hex) => Promise<CoveredDataset[]>> {
  const historyOf = await histories(openHome);
  const known = await lineages(openHome);
  const delegated = new Set((await copiedDatasets(openHome)).flatMap(({ copyIds }) => copyIds));
  const own = [...known.values()].filter((each) => !delegated.has(each.datasetId));
  const bySource = Map.groupBy(own, ({ part }) => part?.sourceId);
  const wholeByRoot = Map.groupBy(bySource.get(undefined) ?? [], ({ root }) => root);
  const withParts = (each: Lineage): Lineage[] => [each, ...(bySource.get(each.datasetId) ?? []).flatMap(withParts)];

  return async (datasetId) => {
    const versions = historyOf(datasetId).all;
    const versionIds = versions.map((version) => version.datasetId);
    // A copy with added units is no part, but has the root and the files of its version.
    const unitCopies = versionIds.flatMap((id) => wholeByRoot.get(id) ?? []).filter((each) => !versionIds.includes(each.datasetId));
    const copiesOf = Map.groupBy(unitCopies, ({ files }) => versionIds.find((id) => known.get(id)?.files.join() === files.join()));
    const covered: CoveredDataset[] = [];
    for (const { datasetId: versionId, number: version } of versions) {
      covered.push({ datasetId: versionId, version, partName: null });
      for (const { datasetId: partId, part } of [...(bySource.get(versionId) ?? []), ...(copiesOf.get(versionId) ?? [])].flatMap(withParts))
        if (!part?.forOffer) covered.push({ datasetId: partId, version, partName: (await datasetNameOf(openHome, partId)) ?? '' });
    }
    return covered;
  };
}

async function contentsOf(openHome: LocalHome, datasetId: Hex): Promise<Pick<HolderView, 'columns' | 'hasOriginal' | 'period'>> {
  const lineage = (await lineages(openHome)).get(datasetId);
  if (lineage === undefined) return { columns: null, hasOriginal: false, period: null };
  const { columns, hasOriginal } = lineage;
  const hasTable = (await openHome.record(datasetDocument(datasetId))) !== undefined;
  const period = hasTable ? await periodOf(openHome, datasetId) : lineage.period;
  return { columns: columns.filter((title) => title !== null).map((title) => clipped(title, 300)), hasOriginal, period };
}

/** Returns the offers of the datasets `ids`, by dataset. `sentIds` are those that the chain may know. */
async function offersOf(member: MemberContext, ids: ReadonlySet<Hex>, sentIds: readonly Hex[]): Promise<Map<Hex, Trade[]>> {
  const { openHome } = member;
  const readOr = <Value>(read: () => Promise<Value>, otherwise: Value) => whileOnline(() => orStoredIndex(openHome, read), otherwise);
  const readRequest = (requestId: Hex) => readOr(() => loadPublishedRequest(member, requestId), undefined);
  const readOffers = async () => {
    if (sentIds.length === 0) return [];
    const now = await timeNow(member);
    return openHome.index.read((tables) =>
      sentIds.flatMap((id) => tables.offers({ datasetId: id }).items).map((offer) => ({ offer, trade: recordedOffer(tables, offer, now) })),
    );
  };

  const trades = new Map<string, Trade>();
  for (const { offer, trade } of await readOr(readOffers, [])) {
    const title = trade.list === 'onOffer' ? (await readRequest(offer.requestId))?.requirement.title : undefined;
    trades.set(String(offer.offerId), { ...trade, title: title ?? null });
  }
  // The index lacks a queued offer, and the sales that a restored network has lost. A draft can also repeat an offer that has ended unsold.
  for (const sale of (await sales(openHome)).filter(({ datasetId }) => ids.has(datasetId))) {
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
  const byId = Map.groupBy(trades.values(), ({ sentId }) => sentId);
  for (const sentId of sentIds)
    for (const { buyer, offerId, atMs } of await notedRecipients(openHome, sentId))
      if (!byId.get(sentId)?.some((trade) => trade.member === buyer))
        byId.getOrInsert(sentId, []).push({ list: 'unsold', sentId, offerId, state: 'unsold', member: buyer, atMs });
  return byId;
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
  const preview = bindingClaimIn(offer.words)?.level;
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
    ...(preview && { preview }),
  };
}

async function unrecordedOffer(openHome: LocalHome, sale: SaleWork): Promise<Trade> {
  const { offerId, datasetId, listed, preview } = sale;
  const state = sale.state === 'ended' ? sale.outcome : sale.state === 'offered' ? 'open' : 'none';
  const terms = listed ? listed.terms : await termsOfDataset(openHome, datasetId);
  return { list: listOf(state), sentId: datasetId, offerId, state, terms: termsView(terms), ...(preview && { preview }) };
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

/** Returns the listing, or its shares, while they are running. */
function listedFrom(stored: StoredListing): Trade[] {
  const listing = newestListing(stored);
  const { listingId, datasetId, ended, partnersOnly, admits, title, price, terms, sinceSeconds } = listing;
  if (ended || datasetId === null) return [];
  const listed = { list: 'onOffer', sentId: datasetId, listingId, price: String(chainPrice(price)), terms: termsView(terms) } as const;
  if (!partnersOnly) return [{ ...listed, admits, title: clipped(title, 200), atMs: 1000 * sinceSeconds || null }];
  const running = sharesOf(stored).filter(({ shareId }) => !hasShareEnded(listing, shareId));
  return running.map(({ shareId, confirmed, with: partner, createdAtMs }) => ({
    ...listed,
    shareId,
    member: confirmed?.partner ?? null,
    title: partner || null,
    atMs: createdAtMs || null,
  }));
}

/** Sums up "Who has this data?" for each dataset. Only a delegate knows the listings of its copies, so its last report stands in. */
export async function reachOf(member: MemberContext, works: readonly DatasetWork[]): Promise<Reach[]> {
  const known = await lineages(member.openHome);
  const ownerOf = (id: Hex): string => (known.get(id)?.part?.forOffer ? known.get(id)?.part?.sourceId : undefined) ?? id;
  const copies = Map.groupBy(await copiedDatasets(member.openHome), ({ datasetId }) => ownerOf(datasetId));
  const datasetIds = works.map(({ datasetId }) => datasetId);
  return (await datasetHolders(member, datasetIds)).map(({ covered, recipients, onOffer, unsold, disclosed }) => {
    const copied = covered.flatMap(({ datasetId }) => copies.get(datasetId) ?? []);
    // A feed may send the same readings as an import from its source.
    const fromSource = covered.flatMap(({ datasetId }) => known.get(datasetId as Hex) ?? []).filter(isFromSource);
    const audiences = disclosed.map(audienceOf);
    const groups = {
      recipients: recipients.length > 0,
      'on-offer': onOffer.length > 0 || copied.some(({ isOnSale }) => isOnSale),
      unsold: unsold.length > 0,
      members: audiences.includes('members') || copied.some(({ isPublic }) => isPublic),
      operator: audiences.includes('operator'),
      nobody: [recipients, onOffer, unsold, disclosed, copied, fromSource].every((list) => list.length === 0),
    };
    return { members: new Set(recipients.map((holder) => holder.member)).size, groups };
  });
}
