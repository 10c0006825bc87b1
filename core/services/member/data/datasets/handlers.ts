/** Handles the operations on the profile's datasets. */

import type { Hex } from '../../../../base/bytes.ts';
import { mapConcurrently } from '../../../../base/task-queue.ts';
import { type DatasetView, resumesAutomatically } from '../../../../operations/datasets.ts';
import type { deletionOperations } from '../../../../operations/deletions.ts';
import { matches, type Page, pageOf } from '../../../../operations/page.ts';
import type { RequestOf, ResponseOf } from '../../../../operations/table.ts';
import { askedPeriod, crossesPeriod } from '../../../../proofs/conditions/asked-period.ts';
import { underSources } from '../../../../sharing/lineage.ts';
import { saleDocument } from '../../../../sharing/trade/offer-workflow.ts';
import type { CallContext } from '../../../hosting/link.ts';
import { requireUpgraded } from '../../../network/upgraded.ts';
import { requestNamed } from '../../market/requests/published-requests.ts';
import { contentsView, lossesOf } from '../../selling/offers/contents.ts';
import { Matcher } from '../../selling/offers/matcher.ts';
import type { Handlers } from '../../work/member.ts';
import { type Member, progressOf } from '../../work/member.ts';
import { type Caller, watchFor } from '../../work/progress.ts';
import type { WatchedFolder } from '../watched-folder/watched-folder.ts';
import { confirmUnits, datasetOverview, datasets, READS_AT_ONCE, removeDataset } from './datasets.ts';
import { importDataset } from './import.ts';
import { knownParts, lineages } from './lineage.ts';
import { storedHandlers } from './offline-handlers.ts';
import { makePart, planPart } from './parts.ts';
import { tableOfDataset } from './tables.ts';
import { copyWithUnits } from './unit-copy.ts';
import { datasetGet, datasetView } from './views.ts';

const jobOf = (datasetId: Hex) => ({ kind: 'dataset', id: datasetId }) as const;

export function datasetHandlers(
  member: Member,
  watched: Pick<WatchedFolder, 'note'>,
): Omit<Handlers<'dataset.' | 'preset.'>, keyof typeof deletionOperations> {
  const { participant } = member;
  const stored = storedHandlers(participant.folders, participant.documents, () => datasets(participant));
  return {
    ...stored,
    'dataset.list': (request) => datasetList(member, request),
    'dataset.summary': () => datasetSummary(member),
    'dataset.get': ({ datasetId }) => datasetGet(member, datasetId as Hex),
    'dataset.current': async ({ datasetId }, { signal }) => {
      requireUpgraded(participant);
      const work = await tableOfDataset(participant, datasetId as Hex, { signal });
      const misreadUnits = await (await participant.tables).misreadUnits(work.datasetId);
      return { datasetId: work.datasetId, state: work.state, name: work.name, misreadUnits };
    },
    'dataset.import': async (request, { signal, onProgress }) => {
      const asked = request.requestId === undefined ? undefined : await requestNamed(participant, request.requestId as Hex);
      const watch = { signal, onTransfer: progressOf('import', onProgress) };
      const { work, report } = await importDataset(participant, request, watch, asked?.requirement);
      member.changed('datasets');
      for (const file of [request.path, ...(request.morePaths ?? [])])
        if (typeof file === 'string') await watched.note(file, work.datasetId);
      return { ...(await datasetView(member, work, 0)), report };
    },
    'dataset.cut': (request, context) => datasetCut(member, request, context),
    'dataset.contents': async ({ datasetId, cut }, { signal }) => {
      const source = await tableOfDataset(participant, datasetId as Hex, { signal });
      return contentsView(await (await participant.tables).cutContents(source.datasetId, cut));
    },
    'dataset.copyWithUnits': ({ datasetId, requestId, columns }) => datasetCopy(member, datasetId as Hex, requestId as Hex, columns),
    'dataset.publish': ({ datasetId, prove = false }, context) => datasetPublish(member, datasetId as Hex, prove, context),
    'dataset.pause': async ({ datasetId }) => {
      await member.agenda.pause(jobOf(datasetId as Hex));
      return datasetGet(member, datasetId as Hex);
    },
    'dataset.confirm-units': async ({ datasetId }) => {
      await confirmUnits(participant, datasetId as Hex);
      member.changed('datasets');
      return {};
    },
    'dataset.remove': async ({ datasetId }) => {
      await removeDataset(participant, datasetId as Hex, () => member.agenda.remove(jobOf(datasetId as Hex)));
      member.changed('datasets', 'outbox');
      return {};
    },
    'preset.remove': async (request) => {
      await stored['preset.remove'](request);
      member.changed('datasets');
      return {};
    },
  };
}

async function datasetList(
  member: Member,
  { search, partsOf, archived = false, withoutOfferParts = false, ...page }: RequestOf<'dataset.list'>,
): Promise<Page<DatasetView>> {
  const { participant } = member;
  const known = search ? await lineages(participant) : undefined;
  const parts = await knownParts(participant);
  const { newestFirst } = await datasetOverview(participant);
  const names = new Map(search ? newestFirst.map(({ datasetId, name }) => [datasetId, name]) : []);
  const shelf = newestFirst.filter((work) => partsOf !== undefined || archived === (work.archived === true));
  const listed = underSources(shelf, (datasetId) => parts.get(datasetId)?.sourceId, partsOf as Hex | undefined).map(({ item }) => item);
  const onShelf = new Set(shelf.map(({ datasetId }) => datasetId));
  const isLeftOut = (datasetId: Hex) => {
    const part = parts.get(datasetId);
    return withoutOfferParts && part?.forOffer && onShelf.has(part.sourceId);
  };
  const found = listed.filter(({ datasetId, name }) => {
    const { file, root, part, columns = [] } = known?.get(datasetId) ?? {};
    const sources = part ? [names.get(part.sourceId), root && names.get(root)] : [];
    return !isLeftOut(datasetId) && matches(search, name, ...sources, file?.name, ...columns.filter((title) => title !== null));
  });
  const { items, total } = pageOf(found, page);
  const offered = Map.groupBy(await member.participant.records(saleDocument), ({ datasetId }) => datasetId);
  return {
    items: await mapConcurrently(items, READS_AT_ONCE, (work) => datasetView(member, work, offered.get(work.datasetId)?.length ?? 0)),
    total,
  };
}

async function datasetSummary(member: Member): Promise<ResponseOf<'dataset.summary'>> {
  const { participant, agenda } = member;
  const { newestFirst, halfDone } = await datasetOverview(participant);
  // Only a dataset whose publishing has begun can have stopped. If its first step failed, only the agenda knows that.
  const failed = new Set(agenda.views().flatMap(({ entry, error }) => (entry.kind === 'dataset' && error !== null ? [entry.id] : [])));
  const atStart = failed.size === 0 ? [] : newestFirst.filter(({ datasetId, state }) => state === 'imported' && failed.has(datasetId));
  const views = await mapConcurrently([...atStart, ...halfDone], READS_AT_ONCE, (work) => datasetView(member, work, 0));
  return {
    total: newestFirst.length,
    stopped: views
      .filter((view) => view.obstacle !== null && !resumesAutomatically(view))
      .map(({ datasetId, name }) => ({ datasetId, name })),
  };
}

async function datasetCut(
  member: Member,
  { datasetId, cut, name }: RequestOf<'dataset.cut'>,
  caller: Caller,
): Promise<ResponseOf<'dataset.cut'>> {
  const { participant } = member;
  const watch = watchFor(caller, 'cut');
  const planned = await planPart(participant, await tableOfDataset(participant, datasetId as Hex, watch), cut);
  const { work, isNew } = await makePart(participant, planned, { name }, watch);
  member.changed('datasets');
  const columns = (await (await participant.tables).document(work.datasetId)).columns.map(({ zone: _, ...column }) => column);
  const blankRows = await (await participant.tables).cutBlankRows(planned.source.datasetId, cut);
  const report = { decisions: [], questions: [], losses: lossesOf(planned.plan, columns, blankRows), beyond: [], columns };
  return { ...(await datasetGet(member, work.datasetId)), report, isNew };
}

/** Copies a dataset. In the copy, columns without a unit get the unit that the request asks for. */
async function datasetCopy(member: Member, datasetId: Hex, requestId: Hex, chosen?: readonly number[]): Promise<DatasetView> {
  const { participant } = member;
  requireUpgraded(participant);
  const { requirement } = await requestNamed(participant, requestId);
  const source = await tableOfDataset(participant, datasetId);
  const known = await Matcher.of(participant).columnsOf(source);
  // If only a part can meet the conditions, the offer of that part checks them.
  // Columns that the owner chose get their units in any case. The copy then shows which conditions they meet.
  const slots =
    chosen !== undefined || crossesPeriod(known, askedPeriod(requirement))
      ? requirement.slots.map((slot) => ({ ...slot, claims: [] }))
      : requirement.slots;
  const work = await copyWithUnits(participant, source, known, { ...requirement, slots }, chosen);
  member.changed('datasets');
  return datasetView(member, work, 0);
}

/** Hands a dataset to the agenda, which takes the steps that are left. Even a ready dataset may still lack proofs. */
async function datasetPublish(
  member: Member,
  datasetId: Hex,
  prove: boolean,
  context: CallContext,
): Promise<ResponseOf<'dataset.publish'>> {
  const { participant, agenda } = member;
  requireUpgraded(participant);
  const work = await tableOfDataset(participant, datasetId, { signal: context.signal });
  await agenda.attend(jobOf(work.datasetId), context, prove ? { prove } : {});
  return { ...(await datasetGet(member, work.datasetId)), ...(prove ? { engine: await participant.prover.engine() } : {}) };
}
