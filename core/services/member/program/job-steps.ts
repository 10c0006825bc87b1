/** The steps of each kind of job. */

import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hasDocument } from '../../../sharing/documents.ts';
import { isServed } from '../../../sharing/trade/market.ts';
import { saleDocument } from '../../../sharing/trade/offer-workflow.ts';
import { requestDocument } from '../../../sharing/trade/request-workflow.ts';
import { requireUpgraded } from '../../network/upgraded.ts';
import { advanceBuying, boughtNamed, publishRequest } from '../buying/purchases/purchases.ts';
import { datasetNamed } from '../data/datasets/datasets.ts';
import { deletionOf } from '../data/datasets/deletion-records.ts';
import { advanceTable, proveReadings, tableOfDataset } from '../data/datasets/tables.ts';
import type { Participant } from '../home/participant.ts';
import type { ReadingHome } from '../home/ports.ts';
import { renewFirst } from '../membership/identity/renewal.ts';
import { advanceDeletion } from '../selling/deletion/delete-dataset.ts';
import { breaksShare } from '../selling/listings/partners.ts';
import { advanceSale } from '../selling/offers/offers.ts';
import { isDraft, withdrawSale } from '../selling/offers/withdrawal.ts';
import type { Attendant } from '../work/agenda/agenda.ts';
import type { Outcome } from '../work/agenda/schedule.ts';
import type { Job } from '../work/agenda/stored-jobs.ts';
import type { Member } from '../work/member.ts';
import { type Caller, type CallerWatch, watchFor } from '../work/progress.ts';

const done: Outcome = { kind: 'done' };

/** Advances a job as far as possible. */
export async function resume(member: Member, job: Job, caller: Attendant): Promise<Outcome> {
  try {
    return await advanceJob(member, job, caller);
  } catch (error) {
    if (isAppError(error) && !member.agenda.view(job)?.attended && (await isObsolete(member.participant, job, error))) return done;
    throw error;
  }
}

/** Whether a job that has failed can never succeed, and has no money locked. */
async function isObsolete(participant: ReadingHome, { kind, id }: Job, { code }: AppError): Promise<boolean> {
  // A listing forgets an offer that has ended or that it takes back. Another task may have added its job at that moment.
  if (kind === 'offer') return code === 'OFFER_UNKNOWN';
  const state = kind === 'purchase' ? (await boughtNamed(participant, id))?.state : undefined;
  if (state !== 'found' && state !== 'bought') return false;
  // The file and key of a paid purchase are given out only for a time. Afterwards, the views show that its data is missing.
  const offer = await participant.trade.offer(BigInt(id));
  return offer?.state === 'paid' && !isServed(offer, await participant.trade.blockSeconds());
}

async function advanceJob(member: Member, job: Job, caller: Attendant): Promise<Outcome> {
  const { kind, id, decided } = job;
  // A deletion needs no live pseudonym, and must not wait for the network before it removes the files.
  if (kind === 'deletion') return advanceDeletion(member, id as Hex, caller);
  await renewFirst(member, caller.signal);
  const watch = watchFor(caller, kind);
  const { participant } = member;
  const { documents } = participant;
  if (kind === 'dataset' && (await deletionOf(documents, id as Hex)) !== undefined) return done;
  if (kind === 'dataset') return publishDataset(participant, id as Hex, watch, caller, decided.prove);
  if (kind === 'requirement') {
    // A draft of version 1 has no such document. It is published only when the user asks.
    if (!(await hasDocument(documents, requestDocument(id)))) return done;
    watch.begin('prove');
    await publishRequest(participant, id as Hex, watch);
    return done;
  }
  const first = await participant.version1;
  if (first !== undefined && (await first.owns({ offerId: id })))
    return (await first.advance({ kind, id }, decided, watch)) === 'done' ? done : { kind: 'waits', dueAt: null };
  const waits = async (): Promise<Outcome> => ({ kind: 'waits', dueAt: caller.isCommand ? null : await deadlineOf(participant, id) });
  const sale = kind === 'offer' ? await documents.load(saleDocument(id)) : undefined;
  if (sale !== undefined && (await deletionOf(documents, sale.datasetId)) !== undefined)
    return sale.state === 'ended' || (await withdrawSale(participant, sale, caller.signal)) ? done : waits();
  if (sale !== undefined && isDraft(sale) && (await breaksShare(participant, sale))) {
    const hasEnded = await withdrawSale(participant, sale, caller.signal);
    if (sale.listed === undefined) throw offerForShare();
    return hasEnded ? done : waits();
  }
  if (sale?.state === 'drafted') await recordFirst(member, sale.datasetId, caller);
  const { state } =
    kind === 'offer'
      ? await advanceSale(participant, id, watch)
      : await advanceBuying(participant, BigInt(id), { buy: decided.accept, confirm: decided.confirm, rule: caller.rule }, watch);
  return state === 'ended' || state === 'fetched' ? done : waits();
}

function offerForShare(): AppError {
  return new AppError('OFFER_FOR_SHARE', {
    what: 'This request asks for one of your shares, which only its confirmed partner gets.',
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'Confirm or end the share instead.',
  });
}

/** Runs the job that records the dataset of an offer. If that job waits for the network, the offer waits with the same error. */
async function recordFirst({ participant, agenda }: Member, datasetId: Hex, caller: Caller): Promise<void> {
  const isReady = async () => (await datasetNamed(participant, datasetId)).state === 'ready';
  if (await isReady()) return;
  const name = { kind: 'dataset', id: datasetId } as const;
  await agenda.attend(name, caller).finally(async () => {
    // A cancelled offer pauses this job. No list shows a feed's periods, so the user could not resume it.
    if (caller.signal.aborted && agenda.view(name)?.entry.paused && (await datasetNamed(participant, datasetId)).ofFeed)
      await agenda.add(name);
  });
  const error = agenda.view(name)?.error;
  if (error && !(await isReady())) throw error;
}

async function publishDataset(
  participant: Participant,
  id: Hex,
  watch: CallerWatch,
  { isCommand }: Caller,
  prove = false,
): Promise<Outcome> {
  requireUpgraded(participant);
  const { datasetId, state } = await tableOfDataset(participant, id, watch);
  watch.begin(state);
  const work = await advanceTable(participant, datasetId, watch);
  const recorded = work.state === 'ready' ? { datasetId, block: work.recordedInBlock, datasetRoot: work.datasetRoot } : undefined;
  watch.begin('fetch-proving-keys', recorded && { recorded });
  // These files let the member prove offline later. A command downloads only the files that it needs now.
  if (!isCommand)
    await participant.fetchProvingFiles({ signal: watch.signal, onProgress: (bytes, total) => watch.onTransfer?.(bytes, total) });
  if (!prove) return done;
  watch.begin('prove');
  await proveReadings(participant, datasetId, watch);
  return done;
}

/** Returns the time after which a trade can be ended, or null if that time has passed. */
async function deadlineOf({ trade, clock }: ReadingHome, offerId: string): Promise<number | null> {
  const offer = await trade.offer(BigInt(offerId));
  const isRunning = offer?.state === 'open' || offer?.state === 'sold';
  return isRunning && offer.dueAt >= clock.nowMs() / 1000 ? Number(offer.dueAt) : null;
}
