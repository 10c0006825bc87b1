/**
 * Runs the jobs of the agenda, the stored queue of a member's long-running work. A job publishes a dataset or a request, advances an offer
 * or a purchase, or deletes a dataset. This file calls the workflow for each kind of job, and reports whether the job is done or must wait.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { orderIn } from '../../features/listings/rules/order.ts';
import { breaksShare } from '../../features/listings/selling/partners.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { renewFirst } from '../../platform/member/membership/identity/renewal.ts';
import type { Attendant } from '../../platform/member/work/agenda/agenda.ts';
import type { Outcome } from '../../platform/member/work/agenda/schedule.ts';
import type { Job } from '../../platform/member/work/agenda/stored-jobs.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { type Caller, type CallerWatch, watchFor } from '../../platform/member/work/progress.ts';
import { requireUpgraded } from '../../platform/network-file/upgraded.ts';
import { isServed } from '../../platform/rules/market/market.ts';
import { SLOW_RETRY_MS } from '../../platform/scheduler/retry-policy.ts';
import { loadPurchase } from '../../trade/buyer/purchases.ts';
import { publishRequest, updateDraft } from '../../trade/buyer/requests/publish-request.ts';
import { requireDataset } from '../../trade/datasets/datasets.ts';
import { loadDeletion } from '../../trade/datasets/deletion-records.ts';
import { advanceTable, proveReadings } from '../../trade/datasets/tables.ts';
import { requirePublishedRequest } from '../../trade/market/requests/published-requests.ts';
import { tableOfDataset } from '../../trade/owner/converted-dataset.ts';
import { advanceDeletion } from '../../trade/owner/deletion/delete-dataset.ts';
import { requireDraftPossible } from '../../trade/owner/offers.ts';
import { requirePromiseHolds } from '../../trade/owner/quality-tests.ts';
import { isDraft, unendedSales, withdrawSale } from '../../trade/owner/withdrawal.ts';
import type { DatasetWork } from '../../trade/rules/datasets/dataset-record.ts';
import { requestDocument } from '../../trade/rules/request-workflow.ts';
import { type SaleWork, saleDocument } from '../../trade/rules/sale-record.ts';
import { advanceBuying } from '../policies/buyer.ts';
import { advanceSale } from '../policies/owner-steps.ts';

const done: Outcome = { kind: 'done' };

/** Advances a job as far as possible. */
export async function resumeJob(member: MemberContext, job: Job, caller: Attendant): Promise<Outcome> {
  try {
    return await advanceJob(member, job, caller);
  } catch (error) {
    if (isAppError(error) && !member.agenda.view(job)?.attended && (await isObsolete(member.openHome, job, error))) return done;
    throw error;
  }
}

/** Whether a job that has failed can never succeed, and has no money locked. */
async function isObsolete(openHome: ReadingHome, { kind, id }: Job, { code }: AppError): Promise<boolean> {
  // A listing (data on sale at a fixed price) makes offers automatically, and deletes them when they have ended or are withdrawn.
  // Another task may have added a job for such an offer in the meantime.
  if (kind === 'offer') return code === 'OFFER_UNKNOWN';
  const state = kind === 'purchase' ? (await loadPurchase(openHome, id))?.state : undefined;
  if (state !== 'found' && state !== 'bought') return false;
  // Storage nodes serve the file and key of a paid purchase only for a limited time.
  // After that the job is useless, and the views show that the data is missing.
  const offer = await openHome.trade.offer(BigInt(id));
  return offer?.state === 'paid' && !isServed(offer, await openHome.trade.blockSeconds());
}

async function advanceJob(member: MemberContext, job: Job, caller: Attendant): Promise<Outcome> {
  const { kind, id, decided } = job;
  // A deletion skips the renewal of the membership below.
  // It needs no valid enrolment, and must not wait for the network before it removes the files.
  if (kind === 'deletion') return advanceDeletion(member, id as Hex, caller);

  await renewFirst(member, caller.signal);
  const watch = watchFor(caller, kind);
  const { openHome } = member;
  const { documents } = openHome;
  if (kind === 'dataset' && (await loadDeletion(documents, id as Hex)) !== undefined) return done;
  if (kind === 'dataset') return publishDataset(member, job, watch, caller);
  if (kind === 'requirement') {
    const work = await documents.load(requestDocument(id));
    // A job can outlast its request.
    if (work === undefined) return done;
    if (orderIn(work.words) === null) await updateDraft(openHome, work);
    watch.begin('prove');
    await publishRequest(openHome, id as Hex, watch);
    return done;
  }

  const waitingOutcome = async () => ({ kind: 'waits', dueAt: await deadlineOf(openHome, id) }) as const;
  const sale = kind === 'offer' ? await documents.load(saleDocument(id)) : undefined;
  if (sale !== undefined && (sale.isCorrected || (await loadDeletion(documents, sale.datasetId)) !== undefined))
    return sale.state === 'ended' || (await withdrawSale(openHome, sale, caller.signal)) ? done : waitingOutcome();
  if (sale !== undefined && isDraft(sale) && (await breaksShare(openHome, sale))) {
    const hasEnded = await withdrawSale(openHome, sale, caller.signal);
    if (sale.listed === undefined) throw offerForShare();
    return hasEnded ? done : waitingOutcome();
  }

  if (sale !== undefined) await requireDraftPossible(openHome, member.ownerPolicy, sale);
  if (sale?.state === 'drafted' && !(await isReady(openHome, sale)))
    await withKeyMeanwhile(member, caller, () => recordFirst(member, sale, caller));
  const { state } =
    kind === 'offer'
      ? await advanceSale(openHome, id, watch)
      : await advanceBuying(openHome, BigInt(id), { buy: decided.accept, confirm: decided.confirm, rule: caller.rule }, watch);
  // A judge that has missed a complaint must get it within the hour after which it pays the owner.
  if (state === 'refused') return { ...(await waitingOutcome()), againMs: SLOW_RETRY_MS };
  return state === 'ended' || state === 'fetched' ? done : waitingOutcome();
}

function offerForShare(): AppError {
  return new AppError('OFFER_FOR_SHARE', {
    what: 'You cannot answer this request with an offer, because it belongs to one of your shares. Only the partner whom you confirm for that share gets the data.',
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'Confirm or end the share instead.',
  });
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
    // Cancelling the offer also pauses the dataset's job. If the dataset was created automatically by a feed, no list shows it, so the user
    // could not resume the job. We therefore resume it here.
    if (caller.signal.aborted && agenda.view(name)?.entry.paused && (await requireDataset(openHome, datasetId)).ofFeed)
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

async function publishDataset(member: MemberContext, job: Job, watch: CallerWatch, { skipsBackgroundWork }: Caller): Promise<Outcome> {
  const { openHome } = member;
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
 * The large key for `readings` waits until a proof needs it, if the dataset belongs to a feed or a sealed share, which are offered only
 * while online, or if an offer waits for the dataset's job.
 */
async function circuitsInAdvance(openHome: ReadingHome, { datasetId, ofFeed, sealed }: DatasetWork): Promise<string[]> {
  const canWait = ofFeed || sealed || (await unendedSales(openHome, datasetId)).some(isDraft);
  return canWait ? ['requirement'] : ['requirement', 'readings'];
}

async function fetchProvingKeys({ openHome, host }: MemberContext, circuits: readonly string[], watch: CallerWatch): Promise<void> {
  const onProgress = (doneBytes: number, bytes: number) => {
    watch.onTransfer?.(doneBytes, bytes);
    host.logDownload?.({ doneBytes, bytes });
  };
  for (const circuit of circuits) await openHome.fetchProvingFiles(circuit, { signal: watch.signal, onProgress });
}

/** Returns the time after which a trade can be ended, or null if that time has passed. */
async function deadlineOf({ trade, clock }: ReadingHome, offerId: string): Promise<number | null> {
  const offer = await trade.offer(BigInt(offerId));
  const isRunning = offer?.state === 'open' || offer?.state === 'sold';
  return isRunning && offer.dueAt >= clock.nowMs() / 1000 ? Number(offer.dueAt) : null;
}
