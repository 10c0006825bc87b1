/**
 * Handles the operations with which an owner renames, archives or deletes a dataset, and with which a buyer deletes received data.
 * A dataset can be deleted together with its parts, the datasets that were cut from it.
 * Each deletion of a dataset runs as a job on the agenda, the member's queue of background work.
 */
import { isAppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { mapConcurrently } from '../../../../base/task-queue.ts';
import type { DeletionView, deletionOperations } from '../../../../operations/deletions.ts';
import type { RequestOf, ResponseOf } from '../../../../operations/table.ts';
import { isServed, KEPT_SECONDS } from '../../../../sharing/trade/market.ts';
import { viewOfError } from '../../../hosting/link.ts';
import { findMessage } from '../../buying/channels/stored-messages.ts';
import { deleteMessage, deleteReceived } from '../../buying/received/deletion.ts';
import { copyRecordOf } from '../../data/datasets/copy-records.ts';
import { datasets } from '../../data/datasets/datasets.ts';
import { type Deletion, describeDeletion, listDeletions, loadDeletion } from '../../data/datasets/deletion-records.ts';
import { partsOf } from '../../data/datasets/lineage.ts';
import { archiveDataset, renameDataset } from '../../data/datasets/rename-and-archive.ts';
import { requireOfferView } from '../../history/trades/offer-views.ts';
import { blockingErrorOf, type Handlers, type MemberContext, secondsView, whileOnline } from '../../work/member-context.ts';
import type { Caller } from '../../work/progress.ts';
import { beginDeletion } from './delete-dataset.ts';

export function deletionHandlers(member: MemberContext): Handlers<keyof typeof deletionOperations> {
  const { openHome, changed } = member;
  return {
    'dataset.rename': async ({ datasetId, name }) => {
      await renameDataset(member, datasetId as Hex, name);
      changed('datasets', 'offers', 'requirements', 'activity');
      return {};
    },
    'dataset.archive': async ({ datasetId, archived }) => {
      await archiveDataset(member, datasetId as Hex, archived);
      changed('datasets', 'requirements');
      return {};
    },
    'deletion.plan': ({ datasetId, withParts = false }) => planDeletion(member, datasetId as Hex, withParts),
    'dataset.delete': (request, caller) => deleteDataset(member, request, caller),
    'deletion.list': (request) => listDeletions(openHome, request, (id) => blockingErrorOf(member, { kind: 'deletion', id })),
    'received.delete': async ({ offerId }) => {
      const message = findMessage(openHome, offerId);
      if (message !== undefined) {
        await deleteMessage(openHome, message);
        changed('subscriptions');
        return {};
      }
      const version1 = await openHome.version1;
      const version1Trade = (await version1?.owns({ offerId })) ? await version1?.views.trade(offerId) : undefined;
      // Deleting received data must work offline.
      // We pass an empty caller, so the lookup of the offer does not require the chain, even on the command line.
      await deleteReceived(openHome, version1Trade ?? (await requireOfferView(member, offerId, { side: 'consumer' }, {})));
      changed('received', 'offers');
      return {};
    },
  };
}

/** Previews a deletion: the dataset's parts, the number of open offers, and how long the storage nodes must keep the data for buyers. */
async function planDeletion({ openHome }: MemberContext, datasetId: Hex, withParts: boolean): Promise<ResponseOf<'deletion.plan'>> {
  const ids = new Set(await partsOf(openHome, datasetId));
  const works = (await datasets(openHome)).filter((work) => ids.has(work.datasetId));
  const parts = works.map((work) => ({ datasetId: work.datasetId, name: work.name }));

  const readOffers = async () => {
    const offers = [];
    for (const ownId of [datasetId, ...(withParts ? ids : [])])
      for (const id of [ownId, ...(await copyRecordOf(openHome, ownId)).copyIds])
        offers.push(...(await openHome.index.offers({ datasetId: id, states: ['open', 'sold', 'paid'] })).items);
    const now = await openHome.trade.timeSeconds();
    const times = offers.filter((offer) => isServed(offer, now)).map(({ dueAt }) => secondsView(dueAt + KEPT_SECONDS));
    return { open: offers.filter(({ state }) => state === 'open').length, keptUntil: times.length === 0 ? null : Math.max(...times) };
  };
  return { parts, offers: await whileOnline(readOffers, null) };
}

async function deleteDataset(
  member: MemberContext,
  { withParts = false, ...request }: RequestOf<'dataset.delete'>,
  caller: Caller,
): Promise<ResponseOf<'dataset.delete'>> {
  const { openHome, agenda } = member;
  const datasetId = request.datasetId as Hex;
  const parts = withParts ? await partsOf(openHome, datasetId) : [];
  // All decisions are saved before any slow step, so an interruption loses none of them.
  for (const id of [datasetId, ...parts]) await beginDeletion(openHome, id);

  const runDeletion = async (id: Hex): Promise<DeletionView> => {
    const job = { kind: 'deletion', id } as const;
    // The deletion has begun and will continue later, so an error is returned in the response instead of being thrown.
    const blockingError = await agenda.attend(job, caller).then(
      () => blockingErrorOf(member, job),
      (error: unknown) => (isAppError(error) ? viewOfError(error) : Promise.reject(error)),
    );
    return describeDeletion((await loadDeletion(openHome.documents, id)) as Deletion, blockingError);
  };
  const view = await runDeletion(datasetId);
  return { ...view, parts: await mapConcurrently(parts, 1, runDeletion) };
}
