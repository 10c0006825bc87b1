/**
 * Handles the operations with which a buyer publishes, lists, discards and closes its own requests.
 * A request, which the code also calls a requirement, says what data the buyer wants and at what price.
 * It is first saved as a draft, and then published by a job in the agenda, the member's queue of background jobs.
 */

import { z } from 'zod';
import { AppError, afterEffect, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_SECONDS, isPast } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { type Handlers, type MemberContext, timeNow } from '../../../platform/member/work/member-context.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { documentFamily, hexIdsIn } from '../../../platform/rules/documents/documents.ts';
import { inNewestEdition } from '../../../proofs/conditions/requirement.ts';
import { requirementDescriptionView } from '../../operations/requests.ts';
import { type RequestWork, requestDocument } from '../../rules/request-workflow.ts';
import { listOwnRequests, loadOwnRequest, requestJob, requestView, storedRequestView } from './own-requests.ts';
import { closeRequest, isMarketClosed, requireOwnRequest, saveRequestDraft } from './publish-request.ts';
import { checkRequest } from './request-check.ts';

/** `isListed` gets the description of each request, and says whether the user's list of requests shows it. */
export function requestHandlers(member: MemberContext, isListed: (description: string) => boolean) {
  const { openHome } = member;
  return {
    'requirement.mine': (request, { checksStrictly }) => {
      if (checksStrictly) requireUpgraded(openHome);
      return listOwnRequests(member, request, isListed);
    },
    'requirement.get': ({ requestId }, { checksStrictly }) =>
      requestView(member, requestId as Hex).catch((error: unknown) => {
        throw !checksStrictly && isAppError(error, 'REQUIREMENT_UNKNOWN') ? unknownRequirement(requestId as Hex) : error;
      }),
    'requirement.check': (request) => checkRequest(openHome, request),
    'requirement.publish': (request, context) => publish(member, request, context),
    'requirement.continue': (request, context) => resume(member, request.requestId as Hex, context),
    'requirement.discard': ({ requestId }) => discard(member, requestId as Hex),
    'requirement.close': ({ requestId }) => close(member, requestId as Hex),
  } satisfies Partial<Handlers>;
}

/** Saves a request, and publishes it unless it is only a draft. Repeating a call that has failed continues that call's request. */
async function publish(member: MemberContext, { draft, ...request }: RequestOf<'requirement.publish'>, context: CallContext) {
  const { openHome } = member;
  requireUpgraded(openHome);
  const now = context.readsFresh ? await openHome.trade.timeSeconds() : await timeNow(member);
  const lacksCoins = draft === true && (await balanceOf(member, request.pseudonymIndex)) < BigInt(request.price);
  const input = JSON.stringify(request);
  const earlier = await findUnreported(openHome, input, now);
  const work = earlier ?? (await saveDraft(member, request, now, context));
  await openHome.documents.save(unreportedDocument(work.requestId), { version: 1, input });
  member.changed('requirements');

  const isResumed = earlier !== undefined;
  if (draft) return { ...storedRequestView(member, work, now), lacksCoins, isResumed };
  try {
    return { ...(await resume(member, work.requestId, context)), isResumed };
  } catch (error) {
    throw afterEffect(error, {
      consequence: say`The request is saved, and may still be published.`,
      nextStep: say`To finish this request, leave the form as it is and press "Publish" again. That does not publish a second request.`,
    });
  }
}

/** @throws AppError `EXCLUSIVITY_TOO_SHORT` */
async function saveDraft({ openHome }: MemberContext, request: RequestOf<'requirement.publish'>, now: bigint, context: CallContext) {
  const { price, pseudonymIndex, checkOnDelivery } = request;
  const deadline = Number(now) + request.days * DAY_SECONDS;
  if (request.exclusiveUntil !== undefined && request.exclusiveUntil <= deadline)
    throw new AppError(
      'EXCLUSIVITY_TOO_SHORT',
      {
        what: "The exclusive period must end after the request's deadline.",
        consequence: 'Nothing was published.',
        remedy: 'Correct it and try again.',
      },
      { data: { deadline } },
    );

  const exclusiveUntil = request.exclusiveUntil ?? (request.exclusiveDays === 0 ? 0 : deadline + request.exclusiveDays * DAY_SECONDS);
  // `words` holds the request's title and conditions.
  // Input from the app is parsed again to clean it, because text that was pasted into a form can contain invisible characters.
  const requirement = context.keepsText ? request.words : requirementDescriptionView.parse(request.words);
  return saveRequestDraft(
    openHome,
    inNewestEdition(requirement),
    { price, deadline, exclusiveUntil, everyReading: !checkOnDelivery },
    pseudonymIndex,
    // On the command line, no draft is saved while offline, because a script expects that its failed command has done nothing.
    { worksOffline: !context.throwsEveryError },
  );
}

async function balanceOf({ openHome }: MemberContext, pseudonymIndex: number): Promise<bigint> {
  const { address } = openHome.keysOf(pseudonymIndex).account;
  return (await openHome.coins(address)) + (await openHome.trade.balanceOf(address));
}

/** Runs the job that publishes a saved request. @throws AppError `REQUIREMENT_UNKNOWN` */
async function resume(member: MemberContext, requestId: Hex, context: CallContext) {
  requireUpgraded(member.openHome);
  await requireOwnRequest(member.openHome, requestId);
  await member.agenda.attend(requestJob(requestId), context);
  const view = await requestView(member, requestId);
  await member.openHome.documents.remove(unreportedDocument(requestId));
  return view;
}

/** Deletes a draft. @throws AppError `REQUIREMENT_UNKNOWN`, `REQUIREMENT_NOT_A_DRAFT` */
async function discard(member: MemberContext, requestId: Hex) {
  await requireOwnRequest(member.openHome, requestId);
  // Check before removing the job, so that the job keeps running if discarding is refused.
  // Check again afterwards, because the job may send the request while it is stopping.
  await requireDraft(member, requestId);
  await member.agenda.remove(requestJob(requestId));
  await requireDraft(member, requestId);
  await member.openHome.documents.remove(requestDocument(requestId));
  await member.openHome.documents.remove(unreportedDocument(requestId));
  member.changed('requirements');
  return {};
}

async function requireDraft(member: MemberContext, requestId: Hex): Promise<void> {
  const isSent = await member.openHome.outbox.has(`publish-${requestId.slice(2)}`);
  if (isSent || (await loadOwnRequest(member, requestId))?.state === 'published')
    throw new AppError(
      'REQUIREMENT_NOT_A_DRAFT',
      {
        what: 'The request is published, or is being published.',
        consequence: 'Nothing was removed.',
        remedy: 'You can close the request, or let it end at its deadline. You pay nothing unless you buy.',
      },
      { data: { requestId } },
    );
}

/** Closes a published request before its deadline. @throws AppError `REQUIREMENT_UNKNOWN` */
async function close(member: MemberContext, requestId: Hex) {
  const work = await loadOwnRequest(member, requestId);
  if (work?.state !== 'published')
    throw new AppError('REQUIREMENT_UNKNOWN', {
      what: 'You have published no such request.',
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    });
  await closeRequest(member.openHome, work);
  await member.openHome.documents.save(requestDocument(requestId), { ...work, isClosed: true });
  return {};
}

function unknownRequirement(requestId: Hex): AppError {
  return new AppError(
    'REQUIREMENT_UNKNOWN',
    {
      what: 'This request is not known here.',
      consequence: 'Nothing was changed.',
      remedy:
        'If you followed a link, check that this profile is in the network that the link belongs to, and that the network is reachable.',
    },
    { data: { requestId } },
  );
}

/**
 * Remembers the conditions and terms (as JSON) from which a request was drafted, until the user has seen its publication succeed.
 * A user who repeats a failed or interrupted step therefore gets the same request, even if it was published in the background meanwhile.
 */
const unreportedDocument = documentFamily('unreported-request-', z.strictObject({ version: z.literal(1), input: z.string() }));

/** Returns the unreported request that was drafted from `input`. Forgets the requests that can get no more offers. */
async function findUnreported(openHome: LocalHome, input: string, now: bigint): Promise<RequestWork | undefined> {
  const { documents } = openHome;
  for (const requestId of await hexIdsIn(documents, unreportedDocument)) {
    const work = await documents.load(requestDocument(requestId));
    if (work === undefined || hasEnded(openHome, work, now)) await documents.remove(unreportedDocument(requestId));
    else if ((await documents.load(unreportedDocument(requestId)))?.input === input) return work;
  }
  return undefined;
}

function hasEnded(openHome: LocalHome, work: RequestWork, now: bigint): boolean {
  return (work.state === 'published' && work.isClosed) || isPast(work.terms.deadline, now) || isMarketClosed(openHome, work);
}
