/** Filters, sorts and pages an owner's datasets. Only the datasets on the page get a view, because a view reads files. Works offline. */
import type { Hex } from '../../base/bytes.ts';
import { mapConcurrently } from '../../base/task-queue.ts';
import { newestListing, storedListings } from '../../features/listings/listing-records.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { matches, type Page, pageOf, type SortValue, sortedBy } from '../../platform/operations/page.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { copiedDatasets } from '../../trade/datasets/copy-records.ts';
import { datasetOverview, READS_AT_ONCE } from '../../trade/datasets/datasets.ts';
import { knownParts, lineages, partsOf } from '../../trade/datasets/lineage.ts';
import { periodOf, rowCountOf } from '../../trade/datasets/table-facts.ts';
import { histories } from '../../trade/datasets/versions.ts';
import { datasetView } from '../../trade/datasets/views.ts';
import type { DatasetSortKey, DatasetView, HistoryTrades } from '../../trade/operations/datasets.ts';
import type { DatasetWork } from '../../trade/rules/datasets/dataset-record.ts';
import { underSources } from '../../trade/rules/datasets/lineage.ts';
import { tagsDocument } from '../../trade/rules/datasets/tags.ts';
import { datasetTrades } from '../history/trades/dataset-trades.ts';

type Works = readonly DatasetWork[];

export async function listDatasets(
  member: MemberContext,
  { search, sort, partsOf: sourceId, archived = false, withoutOfferParts = false, ...page }: RequestOf<'dataset.list'>,
): Promise<Page<DatasetView>> {
  const { openHome } = member;
  const { newestFirst } = await datasetOverview(openHome);
  const parts = await knownParts(openHome);
  const historyOf = await histories(openHome);
  const newestOf = (datasetId: Hex) => historyOf(datasetId).existing.at(-1)?.datasetId;
  // A part of an earlier version is listed under the newest version.
  const sourceOf = (datasetId: Hex) => {
    const part = parts.get(datasetId);
    return part && newestOf(part.sourceId);
  };

  const partIds = sourceId === undefined ? undefined : new Set(await partsOf(openHome, sourceId as Hex));
  const isListed = (work: DatasetWork) => archived === (work.archived === true) && newestOf(work.datasetId) === work.datasetId;
  const candidates = newestFirst.filter((work) => partIds?.has(work.datasetId) ?? isListed(work));
  const candidateIds = new Set<Hex | undefined>(candidates.map(({ datasetId }) => datasetId));
  const isHiddenPart = (datasetId: Hex) => withoutOfferParts && parts.get(datasetId)?.forOffer && candidateIds.has(sourceOf(datasetId));
  const shown = candidates.filter(({ datasetId }) => !isHiddenPart(datasetId));
  const found = search ? await searchDatasets(openHome, shown, search) : shown;

  const values = sort ? await sortValues(member, found, sort.by) : [];
  const sorted = sort ? sortedBy(found, (_, index) => values[index] ?? null, sort.descending) : found;
  const { items, total } = pageOf(underSources(sorted, sourceOf), page);
  return { items: await mapConcurrently(items, READS_AT_ONCE, ({ item }) => datasetView(member, item)), total };
}

async function searchDatasets(openHome: LocalHome, works: Works, search: string): Promise<Works> {
  const known = await lineages(openHome);
  const names = new Map((await datasetOverview(openHome)).newestFirst.map(({ datasetId, name }) => [datasetId, name]));
  const tags = new Map((await openHome.records(tagsDocument)).map((record) => [record.datasetId, record.tags]));
  return works.filter(({ datasetId, name }) => {
    const { file, root, part, columns = [] } = known.get(datasetId) ?? {};
    const sources = part ? [names.get(part.sourceId), root && names.get(root)] : [];
    return matches(search, name, ...sources, file?.name, ...columns, ...(tags.get(datasetId) ?? []));
  });
}

/** Returns the value by which each dataset is sorted. */
async function sortValues(member: MemberContext, works: Works, key: DatasetSortKey): Promise<SortValue[]> {
  const { openHome } = member;
  switch (key) {
    case 'name':
      return works.map(({ name }) => name);
    case 'imported':
      return works.map(({ createdAtMs }) => createdAtMs);
    case 'period':
      return mapConcurrently(works, READS_AT_ONCE, async ({ datasetId }) => (await periodOf(openHome, datasetId))?.firstMs ?? null);
    case 'rows':
      return mapConcurrently(works, READS_AT_ONCE, ({ datasetId }) => rowCountOf(openHome, datasetId));
    case 'reach':
      return reachOf(member, works);
  }
}

/** Says how far each dataset has gone: the number of members who have it, and a half more while it is on offer, on sale or shared. */
async function reachOf(member: MemberContext, works: Works): Promise<number[]> {
  const { openHome } = member;
  const listings = (await storedListings(openHome)).filter((stored) => !newestListing(stored).ended);
  const onSale = new Set<string | null | undefined>([
    ...listings.flatMap((stored) => [newestListing(stored).datasetId, stored.sourceId]),
    ...(await copiedDatasets(openHome)).filter(({ isOnSale }) => isOnSale).map(({ datasetId }) => datasetId),
  ]);
  const datasetIds = works.map(({ datasetId }) => datasetId);
  return (await historyTrades(member, datasetIds)).map(({ datasetIds: ids, openOffers, recipients }) => {
    const isOffered = openOffers.length > 0 || ids.some((id) => onSale.has(id));
    return recipients.length + (isOffered ? 0.5 : 0);
  });
}

/** Merges the trades of each dataset's versions and of their parts. Deleted ones count, because their buyers still have the data. */
export async function historyTrades(member: MemberContext, datasetIds: readonly Hex[]): Promise<HistoryTrades[]> {
  const historyOf = await histories(member.openHome);
  const bySource = Map.groupBy(await knownParts(member.openHome), ([, part]) => part.sourceId);
  // The trades of a dataset already include those of the parts that the program has cut from it.
  const ownPartsOf = (id: Hex): Hex[] =>
    (bySource.get(id) ?? []).flatMap(([partId, { forOffer }]) => [...(forOffer ? [] : [partId]), ...ownPartsOf(partId)]);
  const coveredIds = datasetIds.map((id) => historyOf(id).all.flatMap(({ datasetId }) => [datasetId, ...ownPartsOf(datasetId)]));
  const unmerged = await datasetTrades(member, coveredIds.flat());
  return coveredIds.map((ids) => {
    const trades = unmerged.splice(0, ids.length);
    return {
      datasetIds: [...ids, ...trades.flatMap(({ offerParts }) => offerParts)],
      openOffers: trades.flatMap(({ openOffers }) => openOffers),
      recipients: [...new Set(trades.flatMap(({ recipients }) => recipients))],
    };
  });
}
