/** Filters, sorts and pages an owner's datasets. Only the datasets on the page get a view, because a view reads files. Works offline. */
import type { Hex } from '../../base/bytes.ts';
import { mapConcurrently } from '../../base/task-queue.ts';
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
import type { DatasetSortKey, DatasetView, ReaderGroup } from '../../trade/operations/datasets.ts';
import type { DatasetWork } from '../../trade/rules/datasets/dataset-record.ts';
import { underSources } from '../../trade/rules/datasets/lineage.ts';
import { tagsDocument } from '../../trade/rules/datasets/tags.ts';
import { isFromSource } from '../../trade/rules/same-readings.ts';
import { datasetHolders } from '../history/trades/dataset-holders.ts';
import { audienceOf } from '../operations/holders.ts';

type Works = readonly DatasetWork[];

export async function listDatasets(
  member: MemberContext,
  { search, sort, readers, partsOf: sourceId, archived = false, withoutOfferParts = false, ...page }: RequestOf<'dataset.list'>,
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
  const searched = search ? await searchDatasets(openHome, shown, search) : shown;
  const reach = readers ? await reachOf(member, searched) : [];
  const found = readers ? searched.filter((_, index) => reach[index]?.groups[readers]) : searched;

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
      // The number of members who have the data, and a half more while it is on offer.
      return (await reachOf(member, works)).map(({ members, groups }) => members + (groups['on-offer'] ? 0.5 : 0));
  }
}

/** Sums up "Who has this data?" for each dataset. Only a delegate knows the listings of its copies, so its last report stands in. */
async function reachOf(member: MemberContext, works: Works): Promise<{ members: number; groups: Record<ReaderGroup, boolean> }[]> {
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
