/**
 * Handles the operations with which an owner renames, archives or deletes a dataset.
 * The parts that the program has cut from a dataset are deleted with it. Its other versions and the owner's parts are deleted on request.
 * Each deletion of a dataset runs as a job on the agenda, the member's queue of background work.
 */

import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import {
  blockingErrorOf,
  type Handlers,
  type MemberContext,
  secondsView,
  whileOnline,
} from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { isServed, KEPT_SECONDS } from '../../../platform/rules/market/market.ts';
import { copyRecordOf } from '../../datasets/copy-records.ts';
import { requireDataset } from '../../datasets/datasets.ts';
import {
  allDeletions,
  type Deletion,
  describeDeletion,
  listDeletions,
  loadDeletion,
  type MergedParts,
  mergeOfferParts,
} from '../../datasets/deletion-records.ts';
import { knownParts, offerPartsOf, partsOf } from '../../datasets/lineage.ts';
import { betweenCuts } from '../../datasets/parts.ts';
import { archiveDatasets, renameDataset } from '../../datasets/rename-and-archive.ts';
import { histories, otherVersionsOf } from '../../datasets/versions.ts';
import type { DeletionView, deletionOperations } from '../../operations/deletions.ts';
import { isNewest } from '../../rules/datasets/versions.ts';
import { exclusiveSaleOf } from '../exclusive-offers.ts';
import { beginDeletion } from './delete-dataset.ts';
import { keptWithout, listedParts } from './what-stays.ts';

const DELETIONS_AT_ONCE = 4;

export function deletionHandlers(member: MemberContext): Handlers<keyof typeof deletionOperations> {
  const { openHome, changed } = member;
  return {
    'dataset.rename': async ({ datasetId, name }) => {
      await renameDataset(member, datasetId as Hex, name);
      changed('datasets', 'offers', 'requirements', 'activity');
      return {};
    },
    'dataset.archive': async ({ datasetId, moreIds = [], archived }) => {
      await archiveDatasets(member, [datasetId, ...moreIds] as Hex[], archived);
      changed('datasets', 'requirements');
      return {};
    },
    'deletion.plan': (request) => planDeletion(member, request),
    'dataset.delete': (request, caller) => deleteDataset(member, request, caller),
    'deletion.list': async (request) =>
      listDeletions(openHome, request, (id) => blockingErrorOf(member, { kind: 'deletion', id }), await mergedParts(openHome)),
  };
}

/** Returns the deletions that the owner sees as one: those of a dataset's versions and of their offer parts. */
async function mergedParts(openHome: LocalHome): Promise<MergedParts> {
  const merged: MergedParts = new Map(await knownParts(openHome));
  const historyOf = await histories(openHome);
  const byHistory = Map.groupBy(await allDeletions(openHome), ({ datasetId }) => historyOf(datasetId).firstId);
  // The deletions of a history are shown as the one that has begun last.
  for (const deletions of byHistory.values()) {
    const [last, ...others] = deletions.toSorted((left, right) => right.askedAtMs - left.askedAtMs) as [Deletion, ...Deletion[]];
    for (const { datasetId } of others) merged.set(datasetId, { sourceId: last.datasetId, forOffer: true });
  }
  return merged;
}

/** Returns the versions whose deletion begins, or is retried. The given one comes first. @throws AppError `DATASET_HAS_VERSIONS` */
async function deletedVersions(openHome: LocalHome, { versions, ...request }: RequestOf<'dataset.delete'>): Promise<Hex[]> {
  const datasetId = request.datasetId as Hex;
  if (versions === 'only') return [datasetId];
  const others = await otherVersionsOf(openHome, datasetId);
  if (!(await isDeleted(openHome, datasetId))) {
    if (versions === 'all' || others.length === 0) return [datasetId, ...others];
    const { name } = await requireDataset(openHome, datasetId);
    throw new AppError('DATASET_HAS_VERSIONS', {
      what: say`The dataset "${name}" has ${others.length + 1} versions.`,
      consequence: 'Nothing was deleted.',
      remedy: 'Add --all-versions to delete them all, or --only-version to delete only this one.',
    });
  }
  // A retry asks for no confirmation, so by itself it must not delete a version that the first deletion has kept.
  const retried = new Set([datasetId, ...(versions === 'all' ? others : [])]);
  for (const { datasetId: id } of (await histories(openHome))(datasetId).all) if (await isDeleted(openHome, id)) retried.add(id);
  return [...retried];
}

async function isDeleted({ documents }: LocalHome, datasetId: Hex): Promise<boolean> {
  return (await loadDeletion(documents, datasetId)) !== undefined;
}

/** Returns the parts whose deletion begins, or is retried, together with that of their dataset. */
async function deletedParts(openHome: LocalHome, datasetId: Hex, withParts: boolean | undefined): Promise<Hex[]> {
  const existing = await partsOf(openHome, datasetId);
  const offerParts = await offerPartsOf(openHome, datasetId);
  if (!(await isDeleted(openHome, datasetId))) return withParts ? existing : offerParts.filter((id) => existing.includes(id));
  // A retry asks for no confirmation, so by itself it must not delete a part that the first deletion has kept.
  const retried = new Set(withParts ? existing : []);
  for (const id of offerParts) if (await isDeleted(openHome, id)) retried.add(id);
  return [...retried];
}

/** Lists all that a request deletes: each version, followed by its parts. The requested dataset comes first. */
async function deletedDatasets(openHome: LocalHome, request: RequestOf<'dataset.delete'>): Promise<Hex[]> {
  const ids: Hex[] = [];
  for (const versionId of await deletedVersions(openHome, request))
    ids.push(versionId, ...(await deletedParts(openHome, versionId, request.withParts)));
  return ids;
}

/** Previews a deletion: the dataset's parts, the number of open offers, and how long the storage nodes must keep the data for buyers. */
async function planDeletion({ openHome }: MemberContext, request: RequestOf<'deletion.plan'>): Promise<ResponseOf<'deletion.plan'>> {
  const deletedIds = await deletedDatasets(openHome, request);
  const parts = await listedParts(openHome, await deletedVersions(openHome, request));

  const readOffers = async () => {
    const offers = [];
    for (const ownId of deletedIds)
      for (const id of [ownId, ...(await copyRecordOf(openHome, ownId)).copyIds])
        offers.push(...(await openHome.index.offers({ datasetId: id, states: ['open', 'sold', 'paid'] })).items);
    const now = await openHome.trade.timeSeconds();
    const times = offers.filter((offer) => isServed(offer, now)).map(({ dueAt }) => secondsView(dueAt + KEPT_SECONDS));
    return { open: offers.filter(({ state }) => state === 'open').length, keptUntil: times.length === 0 ? null : Math.max(...times) };
  };
  const offers = openHome.isStandalone ? { open: 0, keptUntil: null } : await whileOnline(readOffers, null);
  // Once the newest version is deleted, the next one counts as a correction.
  const undoesUpdate = request.versions === 'only' && isNewest(await histories(openHome), request.datasetId as Hex);
  const exclusiveSale = undoesUpdate ? await exclusiveSaleOf(openHome, request.datasetId as Hex) : undefined;
  return { deletedIds, parts, offers, exclusiveSale };
}

async function deleteDataset(
  member: MemberContext,
  request: RequestOf<'dataset.delete'>,
  caller: Caller,
): Promise<ResponseOf<'dataset.delete'>> {
  const { openHome, agenda } = member;
  const datasetId = request.datasetId as Hex;
  // All decisions are saved before any slow step, so an interruption loses none of them.
  const deletedIds = await betweenCuts(openHome, async () => {
    if (!(await isDeleted(openHome, datasetId))) await requireDataset(openHome, datasetId);
    const ids = await deletedDatasets(openHome, request);
    // The dataset comes last, so after a crash it is still listed, and no part or version of it is left behind unnoticed.
    for (const id of ids.toReversed()) await beginDeletion(openHome, member.ownerPolicy, id);
    return ids;
  });

  const runDeletion = async (id: Hex): Promise<DeletionView> => {
    const job = { kind: 'deletion', id } as const;
    // The deletion has begun and will continue later, so an error is returned in the response instead of being thrown.
    const blockingError = await agenda.attend(job, caller).then(
      () => blockingErrorOf(member, job),
      (error: unknown) => (isAppError(error) ? viewOfError(error) : Promise.reject(error)),
    );
    return describeDeletion((await loadDeletion(openHome.documents, id)) as Deletion, blockingError);
  };
  // The deletions run side by side, so a slow storage node does not delay taking back the offers of a part.
  const views = await mapConcurrently(deletedIds, DELETIONS_AT_ONCE, runDeletion);
  const [view, ...parts] = mergeOfferParts(views, await mergedParts(openHome));
  return { ...(view as DeletionView), datasetId, parts, ...(await keptWithout(openHome, deletedIds)) };
}
