/** Filters, sorts and pages an owner's datasets. Only the datasets on the page get a view, because a view reads files. Works offline. */

import type { Hex } from '../../base/bytes.ts';
import { mapConcurrently } from '../../base/task-queue.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { matches, type Page, pageOf, type SortValue, sortedBy } from '../../platform/operations/page.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { DatasetSortKey, DatasetView, Reach } from '../operations/datasets.ts';
import { type DatasetWork, underSources } from '../rules/datasets/dataset-record.ts';
import { tagsDocument } from '../rules/datasets/tags.ts';
import { datasetOverview, READS_AT_ONCE } from './datasets.ts';
import { knownParts, lineages, partsOf } from './lineage.ts';
import { histories } from './versions.ts';
import { datasetView, periodOf, rowCountOf } from './views.ts';

type Works = readonly DatasetWork[];
/** Features can also send readings, so only the whole program knows who has them. */
export type ReachOf = (member: MemberContext, works: Works) => Promise<Reach[]>;

export async function listDatasets(
  member: MemberContext,
  reachOf: ReachOf,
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

  const values = sort ? await sortValues(member, reachOf, found, sort.by) : [];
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

async function sortValues(member: MemberContext, reachOf: ReachOf, works: Works, key: DatasetSortKey): Promise<SortValue[]> {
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
