/**
 * The steps of an owner's jobs, which publish a dataset or advance an offer. Each step says whether its job is done or must wait.
 */
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import type { Outcome } from '../../platform/member/work/agenda/schedule.ts';
import type { Job } from '../../platform/member/work/agenda/stored-jobs.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { Caller, CallerWatch } from '../../platform/member/work/progress.ts';
import { requireUpgraded } from '../../platform/network-file/upgraded.ts';
import { singleDocument } from '../../platform/rules/documents/documents.ts';
import { keysId } from '../../platform/rules/network/ceremony.ts';
import { datasets, requireDataset } from '../datasets/datasets.ts';
import { loadDeletion } from '../datasets/deletion-records.ts';
import { advanceTable, proveReadings } from '../datasets/tables.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import { type DatasetWork, isPeriodDataset, isPlainDataset } from '../rules/datasets/dataset-record.ts';
import { untilDeadline } from '../rules/offer-end.ts';
import { isDraft, type SaleWork } from '../rules/sale-record.ts';
import { tableOfDataset } from './converted-dataset.ts';
import { advanceSale, requireDraftPossible, requireSale } from './offers.ts';
import { requirePromiseHolds } from './quality-tests.ts';
import { unendedSales, withdrawSale } from './withdrawal.ts';

const done: Outcome = { kind: 'done' };

export async function advanceOfferJob(member: MemberContext, offerId: string, watch: CallerWatch, caller: Caller): Promise<Outcome> {
  const { openHome, ownerPolicy } = member;
  const sale = await requireSale(openHome, offerId);
  if (sale.isCorrected || (await loadDeletion(openHome.documents, sale.datasetId)) !== undefined)
    return sale.state === 'ended' || (await withdrawSale(openHome, sale, caller.signal)) ? done : untilDeadline(openHome, offerId);
  const refusal = isDraft(sale) ? await ownerPolicy.refusalOfDraft(openHome, sale) : null;
  if (refusal !== null) {
    const hasEnded = await withdrawSale(openHome, sale, caller.signal);
    if (sale.listed === undefined) throw refusal;
    return hasEnded ? done : untilDeadline(openHome, offerId);
  }

  await requireDraftPossible(openHome, ownerPolicy, sale);
  if (sale.state === 'drafted' && !(await isReady(openHome, sale)))
    await withKeyMeanwhile(member, caller, () => recordFirst(member, sale, caller));
  const { state } = await advanceSale(openHome, ownerPolicy, offerId, watch);
  return state === 'ended' ? done : untilDeadline(openHome, offerId);
}

async function isReady(openHome: ReadingHome, { datasetId }: SaleWork): Promise<boolean> {
  return (await requireDataset(openHome, datasetId)).state === 'ready';
}

/** Runs the job that records the dataset of an offer. If that job waits for the network, the offer waits with the same error. */
async function recordFirst({ openHome, agenda }: MemberContext, sale: SaleWork, caller: Caller): Promise<void> {
  const { datasetId, requestId } = sale;
  await requirePromiseHolds(openHome, (await requirePublishedRequest(openHome, requestId)).requirement, sale, { signal: caller.signal });
  const name = { kind: 'dataset', id: datasetId } as const;
  await agenda.attend(name, caller).finally(async () => {
    // Cancelling the offer also pauses the dataset's job. If the dataset was made automatically for a period, no list shows it, so the user
    // could not resume the job. We therefore resume it here.
    if (caller.signal.aborted && agenda.view(name)?.entry.paused && isPeriodDataset(await requireDataset(openHome, datasetId)))
      await agenda.add(name);
  });
  const error = agenda.view(name)?.error;
  if (error && !(await isReady(openHome, sale))) throw error;
}

/** Runs `record`, and meanwhile downloads the key for the offer's proof. Committing and uploading leave that direction of the link idle. */
async function withKeyMeanwhile({ openHome }: MemberContext, { signal }: Caller, record: () => Promise<void>): Promise<void> {
  const stop = new AbortController();
  // A failed download is no error here, because the proof asks for the key again.
  const download = Promise.allSettled([openHome.fetchProvingFiles('requirement', { signal: AbortSignal.any([signal, stop.signal]) })]);
  try {
    await record();
  } catch (error) {
    stop.abort();
    throw error;
  } finally {
    await download;
  }
}

export async function advanceDatasetJob(
  member: MemberContext,
  job: Job,
  watch: CallerWatch,
  { skipsBackgroundWork }: Caller,
): Promise<Outcome> {
  const { openHome } = member;
  if ((await loadDeletion(openHome.documents, job.id as Hex)) !== undefined) return done;
  requireUpgraded(openHome);
  const table = await tableOfDataset(openHome, job.id as Hex, watch);
  const { datasetId, state } = table;
  watch.begin(state);
  const work = await advanceTable(openHome, datasetId, watch);
  const recorded = work.state === 'ready' ? { datasetId, block: work.recordedInBlock, datasetRoot: work.datasetRoot } : undefined;

  watch.begin('fetch-proving-keys', recorded && { recorded });
  // These files let the member prove offline later. A command downloads only the files that it needs now.
  if (!skipsBackgroundWork) await fetchProvingKeys(member, await circuitsInAdvance(openHome, table), watch);
  if (!job.decided.prove) return done;
  watch.begin('prove');
  await proveReadings(openHome, datasetId, watch);
  return done;
}

/**
 * The large key for `readings` waits until a proof needs it, if the dataset holds a period or is sealed, because those are offered only
 * while online, or if an offer waits for the dataset's job.
 */
async function circuitsInAdvance(openHome: ReadingHome, work: DatasetWork): Promise<string[]> {
  const canWait = isPeriodDataset(work) || !isPlainDataset(work) || (await unendedSales(openHome, work.datasetId)).some(isDraft);
  return canWait ? ['requirement'] : ['requirement', 'readings'];
}

async function fetchProvingKeys({ openHome, host }: MemberContext, circuits: readonly string[], watch: CallerWatch): Promise<void> {
  const onProgress = (doneBytes: number, bytes: number) => {
    watch.onTransfer?.(doneBytes, bytes);
    host.logDownload?.({ doneBytes, bytes });
  };
  for (const circuit of circuits) await openHome.fetchProvingFiles(circuit, { signal: watch.signal, onProgress });
}

/** The keys for which the datasets were prepared, so this happens once for each ceremony that makes new keys. */
const seenDocument = singleDocument('keys-seen', z.object({ version: z.literal(1), keys: z.string() }));

/**
 * Calls `schedule` for every recorded dataset if the proving keys have changed.
 * The scheduled job downloads the new keys, so that offers can be prepared offline.
 */
export async function scheduleNewKeys(openHome: OpenHome, schedule: (datasetId: Hex) => Promise<void>): Promise<void> {
  const { network, documents } = openHome;
  if (network.markets.at(-1)?.ceremony === undefined) return;
  const keys = keysId(network);
  if ((await documents.load(seenDocument))?.keys === keys) return;
  for (const { version, state, datasetId } of await datasets(openHome)) if (version === 2 && state === 'ready') await schedule(datasetId);
  await documents.save(seenDocument, { version: 1, keys });
}
