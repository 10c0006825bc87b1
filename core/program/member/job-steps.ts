/**
 * Runs the jobs of the agenda, the stored queue of a member's long-running work. A job publishes a dataset or a request, advances an offer
 * or a purchase, or deletes a dataset. This file calls the workflow for each kind of job, and reports whether the job is done or must wait.
 */

import { type AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { orderIn } from '../../features/listings/rules/order.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { renewFirst } from '../../platform/member/membership/identity/renewal.ts';
import type { Attendant } from '../../platform/member/work/agenda/agenda.ts';
import type { Outcome } from '../../platform/member/work/agenda/schedule.ts';
import type { Job } from '../../platform/member/work/agenda/stored-jobs.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { watchFor } from '../../platform/member/work/progress.ts';
import { SLOW_RETRY_MS } from '../../platform/scheduler/retry-policy.ts';
import { isTooLateToReceive } from '../../trade/buyer/purchases.ts';
import { advanceRequest } from '../../trade/buyer/requests/publish-request.ts';
import { advanceDeletion } from '../../trade/owner/deletion/delete-dataset.ts';
import { advanceDatasetJob, advanceOfferJob } from '../../trade/owner/job-steps.ts';
import { untilDeadline } from '../../trade/rules/offer-end.ts';
import { advanceBuying } from '../policies/buyer.ts';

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
  return kind === 'purchase' && isTooLateToReceive(openHome, id);
}

async function advanceJob(member: MemberContext, job: Job, caller: Attendant): Promise<Outcome> {
  const { kind, id, decided } = job;
  // A deletion skips the renewal of the membership below.
  // It needs no valid enrolment, and must not wait for the network before it removes the files.
  if (kind === 'deletion') return advanceDeletion(member, id as Hex, caller);

  await renewFirst(member, caller.signal);
  const watch = watchFor(caller, kind);
  const { openHome } = member;
  if (kind === 'dataset') return advanceDatasetJob(member, job, watch, caller);
  if (kind === 'offer') return advanceOfferJob(member, id, watch, caller);
  if (kind === 'requirement') {
    await advanceRequest(openHome, id as Hex, watch, (description) => orderIn(description) === null);
    return done;
  }

  const { state } = await advanceBuying(openHome, BigInt(id), { buy: decided.accept, confirm: decided.confirm, rule: caller.rule }, watch);
  // A judge that has missed a complaint must get it within the hour after which it pays the owner.
  if (state === 'refused') return { ...(await untilDeadline(openHome, id)), againMs: SLOW_RETRY_MS };
  return state === 'ended' || state === 'fetched' ? done : untilDeadline(openHome, id);
}
