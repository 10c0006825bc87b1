/**
 * Handles an owner's operations on datasets: importing, showing, publishing and removing them, and cutting a part (a new dataset with
 * chosen columns and rows). Publishing takes several slow steps, so it runs as a job in the agenda, the member's queue of background jobs.
 */

import type { Hex } from '../../base/bytes.ts';
import { mapConcurrently } from '../../base/task-queue.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import { type Handlers, type MemberContext, progressOf } from '../../platform/member/work/member-context.ts';
import { type Caller, watchFor } from '../../platform/member/work/progress.ts';
import { requireUpgraded } from '../../platform/network-file/upgraded.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { replacing } from '../../platform/system/atomic-file.ts';
import type { HomeTables } from '../../platform/tables/home-tables.ts';
import { askedPeriod, crossesPeriod } from '../../proofs/conditions/asked-period.ts';
import { datasetOverview, datasets, READS_AT_ONCE, removeDataset, requireDataset, requireKnownZone } from '../datasets/datasets.ts';
import { importDataset, previewImport, proposeUpdate, similarFinder } from '../datasets/import.ts';
import { importSettingsDocument } from '../datasets/import-presets.ts';
import { confirmImport, datasetNameOf, lineageOf, lineages } from '../datasets/lineage.ts';
import { listDatasets, type ReachOf } from '../datasets/list.ts';
import { makePart, planPart } from '../datasets/parts.ts';
import { nameAdoptedPart } from '../datasets/rename-and-archive.ts';
import { storedHandlers } from '../datasets/stored-handlers.ts';
import { readKnownColumns } from '../datasets/tables.ts';
import { changeTags, tagsInUse } from '../datasets/tags.ts';
import { copyWithUnits } from '../datasets/unit-copy.ts';
import { requireNewest, updateRefusal } from '../datasets/updates.ts';
import { changesIn } from '../datasets/versions.ts';
import { datasetView, describeDatasetById } from '../datasets/views.ts';
import type { WatchedFolder } from '../datasets/watched-folder/watched-folder.ts';
import { setDatasetZone } from '../datasets/zone.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import { type DatasetView, resumesAutomatically } from '../operations/datasets.ts';
import type { tradeSubjects } from '../operations/table.ts';
import type { UpdateMode } from '../rules/datasets/versions.ts';
import { contentsView, lossesOf } from './contents.ts';
import { tableOfDataset } from './converted-dataset.ts';
import { keptWithout } from './deletion/what-stays.ts';
import { exclusiveSaleOf } from './exclusive-offers.ts';
import { Matcher } from './matcher.ts';
import { correctedOffers, withdrawCorrected } from './withdrawal.ts';

const jobOf = (datasetId: Hex) => ({ kind: 'dataset', id: datasetId }) as const;

export function datasetHandlers(
  member: MemberContext,
  watched: Pick<WatchedFolder, 'note'>,
  reachOf: ReachOf,
  saveOwn: HomeTables['saveOwn'],
): Handlers<keyof typeof tradeSubjects.datasets> {
  const { openHome } = member;
  const stored = storedHandlers(openHome.folders, openHome.documents, () => datasets(openHome));
  return {
    ...stored,
    'dataset.list': (request) => listDatasets(member, reachOf, request),
    'dataset.summary': () => summarizeDatasets(member),
    'dataset.get': ({ datasetId }) => describeDatasetById(member, datasetId as Hex),
    'dataset.tags': () => tagsInUse(openHome),
    'dataset.tag': async (request) => {
      await changeTags(openHome, request).finally(() => member.changed('datasets'));
      return {};
    },
    'dataset.current': async ({ datasetId }, { signal }) => {
      if (!openHome.isStandalone) requireUpgraded(openHome);
      const work = await tableOfDataset(openHome, datasetId as Hex, { signal });
      const { isOldImport } = await lineageOf(openHome, work.datasetId);
      return { datasetId: work.datasetId, state: work.state, name: work.name, ...(isOldImport && { isOldImport }) };
    },
    'dataset.import': async (request, caller) => {
      const { signal, onProgress } = caller;
      const published = request.requestId === undefined ? undefined : await requirePublishedRequest(openHome, request.requestId as Hex);
      const watch = { signal, onTransfer: progressOf('import', onProgress) };
      let withdrawn: Pick<ResponseOf<'dataset.import'>, 'withdrawnOffers'> = {};
      const { work, ...imported } = await importDataset(openHome, request, watch, published?.requirement, async (pending) => {
        const offerIds = [...(await correctedOffers(openHome, pending)), ...(await member.ownerPolicy.suspendCorrected(member, pending))];
        withdrawn = { withdrawnOffers: await withdrawCorrected(member, offerIds, caller) };
      });
      try {
        for (const file of [request.path, ...(request.morePaths ?? [])])
          if (typeof file === 'string') await watched.note(file, work.datasetId, signal);
      } finally {
        member.changed('datasets');
      }
      return { ...(await datasetView(member, work)), ...imported, ...withdrawn };
    },
    'dataset.previewUpdate': async (request, { signal, onProgress }) => {
      const { isCorrection, ...preview } = await previewImport(openHome, request, { signal, onTransfer: progressOf('read', onProgress) });
      if (!isCorrection) return preview;
      const { datasetId } = await requireNewest(openHome, request.update.datasetId as Hex);
      return { ...preview, exclusiveSale: await exclusiveSaleOf(openHome, datasetId) };
    },
    'dataset.proposeUpdate': (request, { signal, onProgress }) =>
      proposeUpdate(openHome, request, { signal, onTransfer: progressOf('read', onProgress) }),
    'dataset.changes': ({ datasetId }, { signal }) => changesIn(openHome, datasetId as Hex, { signal }),
    'dataset.importSettings': ({ datasetId }) => describeImportSettings(member, datasetId as Hex),
    'dataset.similar': async ({ path, morePaths = [] }, { signal }) => {
      const tables = await openHome.tables;
      const files = await mapConcurrently([path, ...morePaths], READS_AT_ONCE, (each) => tables.identify(each, { signal }));
      return files.map(await similarFinder(openHome));
    },
    'dataset.cut': (request, caller) => cutDataset(member, request, caller),
    'dataset.contents': async ({ datasetId, cut }, { signal }) => {
      const source = await tableOfDataset(openHome, datasetId as Hex, { signal });
      return contentsView(await (await openHome.tables).cutContents(source.datasetId, cut, { signal }));
    },
    'dataset.copyWithUnits': ({ datasetId, requestId, columns }, { signal }) =>
      copyForRequest(member, datasetId as Hex, requestId as Hex, columns, signal),
    'dataset.publish': ({ datasetId, prove = false }, caller) => publishDataset(member, datasetId as Hex, prove, caller),
    'dataset.setZone': async ({ datasetId, ...choice }, { signal }) => {
      const { notes, changed } = await setDatasetZone(openHome, datasetId as Hex, choice, { signal });
      Matcher.of(member).forget(changed);
      member.changed('datasets', 'requirements');
      return { ...(await describeDatasetById(member, datasetId as Hex)), notes };
    },
    'dataset.pause': async ({ datasetId }) => {
      await member.agenda.pause(jobOf(datasetId as Hex));
      return describeDatasetById(member, datasetId as Hex);
    },
    'dataset.confirm-import': async ({ datasetId }) => {
      await confirmImport(openHome, datasetId as Hex);
      member.changed('datasets');
      return {};
    },
    'dataset.save': async ({ datasetId, path, keepsExisting }, { signal }) => {
      const dataset = await requireDataset(openHome, datasetId as Hex);
      const save = (target: string) => saveOwn(dataset.datasetId, target, { signal });
      return { path, ...(await (keepsExisting ? save(path) : replacing(path, save))) };
    },
    'dataset.remove': async ({ datasetId }) => {
      const kept = await keptWithout(openHome, [datasetId as Hex]);
      await removeDataset(openHome, datasetId as Hex, () => member.agenda.remove(jobOf(datasetId as Hex)));
      member.changed('datasets', 'outbox');
      return kept;
    },
    'preset.load': (request) => stored['preset.load'](request).finally(() => member.changed('datasets')),
    'preset.remove': (request) => stored['preset.remove'](request).finally(() => member.changed('datasets')),
  };
}

async function summarizeDatasets(member: MemberContext): Promise<ResponseOf<'dataset.summary'>> {
  const { openHome, agenda } = member;
  const { newestFirst, halfDone } = await datasetOverview(openHome);
  // Find the datasets whose publishing is stuck.
  // If its first step failed, a dataset is still `imported`, and only the agenda knows of the failure.
  const failed = new Set(agenda.views().flatMap(({ entry, error }) => (entry.kind === 'dataset' && error !== null ? [entry.id] : [])));
  const failedAtFirstStep =
    failed.size === 0 ? [] : newestFirst.filter(({ datasetId, state }) => state === 'imported' && failed.has(datasetId));
  const views = await mapConcurrently([...failedAtFirstStep, ...halfDone], READS_AT_ONCE, (work) => datasetView(member, work));
  const stopped = views.filter((view) => view.obstacle !== null && !resumesAutomatically(view));
  const withName = async ({ datasetId, name }: DatasetView) => ({
    datasetId,
    name: (await datasetNameOf(openHome, datasetId as Hex)) ?? name,
  });
  const known = await lineages(openHome);
  const lastFiles = [...new Set(newestFirst.flatMap(({ datasetId }) => known.get(datasetId)?.file?.name ?? []))].slice(0, 3);
  return { total: newestFirst.length, lastFiles, stopped: await mapConcurrently(stopped, READS_AT_ONCE, withName) };
}

async function describeImportSettings({ openHome }: MemberContext, anyVersionId: Hex): Promise<ResponseOf<'dataset.importSettings'>> {
  const work = await requireNewest(openHome, anyVersionId);
  const { datasetId, name } = work;
  const stored = await openHome.documents.load(importSettingsDocument(datasetId));
  const refusalOf = async (mode: UpdateMode) => {
    const refusal = await updateRefusal(openHome, work, mode);
    return refusal && viewOfError(refusal);
  };
  const refusals = { add: await refusalOf('add'), correct: await refusalOf('correct'), replace: await refusalOf('replace') };
  return { datasetId, settings: stored === undefined ? null : { name, ...stored.settings }, refusals };
}

async function cutDataset(member: MemberContext, request: RequestOf<'dataset.cut'>, caller: Caller): Promise<ResponseOf<'dataset.cut'>> {
  const { openHome } = member;
  const { datasetId, cut, name } = request;
  const watch = watchFor(caller, 'cut');
  const planned = await planPart(openHome, await tableOfDataset(openHome, datasetId as Hex, watch), cut, false, { signal: caller.signal });
  const tables = await openHome.tables;
  const blankRows = await tables.cutBlankRows(planned.source.datasetId, cut, { signal: caller.signal });
  const { work, isNew, adoptedAs } = await makePart(openHome, planned, { name }, watch);
  if (adoptedAs !== undefined) {
    await nameAdoptedPart(member, work, adoptedAs);
    member.changed('offers', 'activity');
  }
  member.changed('datasets');

  const columns = (await tables.document(work.datasetId)).columns.map(({ zone: _, ...column }) => column);
  const report = { decisions: [], questions: [], losses: lossesOf(planned.plan, columns, blankRows), columns };
  return { ...(await describeDatasetById(member, work.datasetId)), report, isNew };
}

/** Copies a dataset. In the copy, columns without a unit get the unit that the request asks for. */
async function copyForRequest(
  member: MemberContext,
  datasetId: Hex,
  requestId: Hex,
  chosen: readonly number[] | undefined,
  signal: AbortSignal,
): Promise<DatasetView> {
  const { openHome } = member;
  requireUpgraded(openHome);
  const { requirement } = await requirePublishedRequest(openHome, requestId);
  const source = await tableOfDataset(openHome, datasetId, { signal });
  const known = await readKnownColumns(openHome, source, { signal });
  // Each slot is a requested column, and its `claims` are its conditions. Drop the conditions in two cases.
  // If only a part of the dataset can meet them, they are checked when that part is offered.
  // If the owner chose the columns, they get their units in any case, and the copy then shows which conditions they meet.
  const slots =
    chosen !== undefined || crossesPeriod(known, askedPeriod(requirement))
      ? requirement.slots.map((slot) => ({ ...slot, claims: [] }))
      : requirement.slots;
  const work = await copyWithUnits(openHome, source, known, { ...requirement, slots }, chosen, signal);
  member.changed('datasets');
  return datasetView(member, work);
}

/** Hands a dataset to the agenda, which takes the steps that are left. Even a ready dataset may still lack proofs. */
async function publishDataset(
  member: MemberContext,
  datasetId: Hex,
  prove: boolean,
  caller: Caller,
): Promise<ResponseOf<'dataset.publish'>> {
  const { openHome, agenda } = member;
  requireUpgraded(openHome);
  const work = await tableOfDataset(openHome, datasetId, { signal: caller.signal });
  await requireKnownZone(openHome, work.datasetId);
  await agenda.attend(jobOf(work.datasetId), caller, prove ? { prove } : {});
  return { ...(await describeDatasetById(member, work.datasetId)), ...(prove ? { engine: await openHome.prover.engine() } : {}) };
}
