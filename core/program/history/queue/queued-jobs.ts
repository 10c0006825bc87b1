/**
 * Lists and cancels the user's actions that have not been sent yet, such as an offer made while offline (docs/spec/background-work.md). Each is a job
 * in the *agenda*, the member's queue of background jobs. A job can be cancelled only until its transaction is signed, which shows in the
 * *outbox*, where every signed transaction is stored before it is sent.
 */

import { orderIn } from '../../../features/listings/rules/order.ts';
import type { QueueEntryView } from '../../../features/shares/operations/queue.ts';
import type { JobView } from '../../../platform/member/work/agenda/agenda.ts';
import { workId } from '../../../platform/member/work/agenda/job-reports.ts';
import type { Job } from '../../../platform/member/work/agenda/stored-jobs.ts';
import { blockingErrorOf, isQueued, type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import { loadPurchase } from '../../../trade/buyer/purchases.ts';
import { datasetNameOf } from '../../../trade/datasets/lineage.ts';
import { sales } from '../../../trade/owner/offers.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { requestDocument, requirementOf } from '../../../trade/rules/request-workflow.ts';
import { isDraft, saleDocument } from '../../../trade/rules/sale-record.ts';

interface UnsentStep extends Pick<QueueEntryView, 'kind' | 'title'> {
  /** The prefix of the name that the step's transaction gets in the outbox. */
  readonly transaction: string;
  /** A transaction up to this block belongs to an earlier offer with the same id. */
  readonly endedUpToBlock?: number;
}

export async function listQueuedJobs(member: MemberContext): Promise<QueueEntryView[]> {
  const entries: QueueEntryView[] = [];
  for (const view of member.agenda.views()) {
    const { entry: job } = view;
    const step = job.paused ? undefined : await unsentStep(member, job);
    if (step === undefined) continue;
    entries.push({
      id: workId(member.openHome, job),
      kind: step.kind,
      subject: job.id,
      title: step.title,
      partner: null,
      state: stateOf(member, view),
      cancellable: !(await isSigned(member, step)) && !(job.kind === 'dataset' && (await isNeededByOffer(member, job.id))),
      sinceMs: job.sinceMs,
      error: blockingErrorOf(member, job),
      share: null,
    });
  }
  return entries;
}

/** Returns a job's state for the list. A one-off command runs no background jobs, so it shows every stored job as `queued`. */
function stateOf(member: MemberContext, { entry, state }: JobView): QueueEntryView['state'] {
  if (state === 'failed') return 'failed';
  return state === 'running' && !isQueued(member, entry) ? 'sending' : 'queued';
}

/** Cancels a job. Returns false if it is too late for that, and the job then continues. */
export async function cancelQueuedJob(member: MemberContext, id: string): Promise<boolean> {
  const { openHome, agenda } = member;
  const job = agenda.views().find(({ entry }) => workId(openHome, entry) === id)?.entry;
  if (job === undefined) return false;
  const sale = job.kind === 'offer' ? await openHome.documents.load(saleDocument(job.id)) : undefined;
  const upload = sale && agenda.view({ kind: 'dataset', id: sale.datasetId })?.entry;
  if (!(await removeUnlessSigned(member, job))) return false;

  // Only a confirmation was cancelled. The price is still locked, so add a job that follows the trade to its end.
  if (job.kind === 'purchase' && (await loadPurchase(openHome, job.id))?.state === 'received') await agenda.add(job);
  if (sale !== undefined) await openHome.documents.remove(saleDocument(job.id));
  if (upload !== undefined && !upload.paused) {
    const isOnlyForThisOffer = upload.sinceMs >= job.sinceMs && !(await isNeededByOffer(member, upload.id));
    // Cancel the dataset's upload if it was only for this offer. Otherwise resume it, because stopping the offer may have paused it.
    await (isOnlyForThisOffer ? removeUnlessSigned(member, upload) : agenda.add(upload));
  }
  return true;
}

/**
 * Removes a job, and puts it back if its transaction is already signed. Returns whether it stays removed.
 * The job is stopped before the outbox is read, so nothing can be signed after the check.
 */
async function removeUnlessSigned(member: MemberContext, job: Job): Promise<boolean> {
  await member.agenda.remove(job);
  let isRemoved = false;
  try {
    const step = await unsentStep(member, job);
    isRemoved = step !== undefined && !(await isSigned(member, step));
  } finally {
    if (!isRemoved) await member.agenda.add(job, job.decided);
  }
  return isRemoved;
}

async function isSigned({ openHome: { outbox } }: MemberContext, { transaction, endedUpToBlock = -1 }: UnsentStep): Promise<boolean> {
  // Read in this order, because the outbox remembers a finished transaction before it removes the pending one.
  if ((await outbox.pending()).some((name) => name.startsWith(transaction))) return true;
  return (await outbox.finished()).some(({ name, blockNumber }) => name.startsWith(transaction) && blockNumber > endedUpToBlock);
}

/** Whether a queued offer needs this dataset. Its upload cannot be cancelled then, because the offer's job would start it again. */
async function isNeededByOffer({ openHome, agenda }: MemberContext, datasetId: string): Promise<boolean> {
  const drafts = (await sales(openHome)).filter((sale) => sale.datasetId === datasetId && isDraft(sale));
  return drafts.some(({ offerId }) => agenda.view({ kind: 'offer', id: offerId })?.entry.paused === false);
}

/**
 * Describes what a job has yet to send. Returns undefined if that is already sent, or if the job was started automatically by a feed, a
 * listing or an order, which would restart the job after a cancellation.
 */
async function unsentStep(member: MemberContext, job: Job): Promise<UnsentStep | undefined> {
  const { kind, id } = job;
  if (kind === 'offer') return unsentOffer(member, id);
  if (kind === 'purchase') return unsentPurchase(member, job);
  if (kind === 'requirement') {
    const work = await member.openHome.documents.load(requestDocument(id));
    if (work === undefined || work.state === 'published') return undefined;
    return { kind: 'request', title: requirementOf(work).title ?? '', transaction: `publish-${id.slice(2)}` };
  }
  const work = kind === 'dataset' ? await member.openHome.documents.load(datasetDocument(id)) : undefined;
  if (work === undefined || work.ofFeed || work.state === 'recorded' || work.state === 'ready') return undefined;
  return {
    kind: 'upload',
    title: (await datasetNameOf(member.openHome, work.datasetId)) ?? work.name,
    transaction: `record-${id.slice(2)}`,
  };
}

async function unsentOffer(member: MemberContext, offerId: string): Promise<UnsentStep | undefined> {
  const { documents, index } = member.openHome;
  const sale = await documents.load(saleDocument(offerId));
  if (sale === undefined || !isDraft(sale) || sale.listed !== undefined) return undefined;
  const indexedBlock = index.status().block ?? -1;
  const earlier = await indexedOffer(member, offerId);
  if (earlier !== undefined && earlier.state !== 'unsold') return undefined;
  const title = (await datasetNameOf(member.openHome, sale.datasetId)) ?? '';
  return { kind: 'offer', title, transaction: `offer-${offerId}`, ...(earlier && { endedUpToBlock: indexedBlock }) };
}

async function unsentPurchase(member: MemberContext, { id, decided }: Job): Promise<UnsentStep | undefined> {
  const offer = decided.accept || decided.confirm ? await indexedOffer(member, id) : undefined;
  if (offer === undefined) return undefined;
  const request = await member.openHome.documents.load(requestDocument(offer.requestId));
  if (request !== undefined && orderIn(request.words) !== null) return undefined;
  const title = (request && requirementOf(request).title) ?? '';
  const state = (await loadPurchase(member.openHome, id))?.state ?? 'found';
  if (decided.accept && offer.state === 'open' && (state === 'found' || state === 'fetched'))
    return { kind: 'purchase', title, transaction: `buy-${id}-` };
  // List only a confirmation that the user has asked for separately.
  // An automatic confirmation is part of its purchase, which is already signed.
  if (!decided.accept && offer.state === 'sold' && state === 'received')
    return { kind: 'confirmation', title, transaction: `confirm-${id}` };
  return undefined;
}

function indexedOffer({ openHome: { index } }: MemberContext, offerId: string) {
  const read = () => index.read((tables) => tables.offer(BigInt(offerId)));
  return whileOnline(() => index.reading(read, { orOld: true }), undefined);
}
