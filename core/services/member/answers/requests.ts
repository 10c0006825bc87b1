/** Answers the operations on version 2 requests: the profile's own requests and the requests of other members. */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { Said } from '../../../base/sentence.ts';
import { type MatchView, matchingVerdicts, type RequirementView, type RequirementWordsView } from '../../../operations/requests.ts';
import { isEarlierMarket } from '../../../sharing/authorities/split.ts';
import { isPast } from '../../../sharing/terms.ts';
import { depositOf } from '../../../sharing/trade/market.ts';
import { type RequestWork, requestDocument, requestWorkSchema, requirementOf } from '../../../sharing/trade/request-workflow.ts';
import type { CallContext } from '../../hosting/link.ts';
import { datasets } from '../datasets/datasets.ts';
import { answerFinder, conflictFinder } from '../datasets/uses.ts';
import { isOwn, type Member, obstacleOf, secondsView, watchOf, whileOnline } from '../member.ts';
import { askFor, isMarketClosed, requests, requirementProblem } from '../trade/buying.ts';
import { closeRequest } from '../trade/request-closing.ts';
import { type KnownRequest, requestNamed, requestsSeen } from '../trade/requests-seen.ts';

const DAY_SECONDS = 86_400;
const entryOf = (requestId: Hex) => ({ kind: 'requirement', id: requestId }) as const;

/**
 * Reads and caches a request. Returns undefined if the request is unknown.
 * Also returns undefined if the request's JSON description does not match the conditions that are recorded on the chain.
 */
export function knownRequest({ participant, chain }: Member, requestId: Hex): Promise<KnownRequest | undefined> {
  return chain.once(`request ${requestId}`, () =>
    requestNamed(participant, requestId).catch((error: unknown) => {
      const codes = ['REQUIREMENT_UNKNOWN', 'REQUIREMENT_CONTRADICTS_CHAIN'];
      if (error instanceof AppError && codes.includes(error.code)) return undefined;
      throw error;
    }),
  );
}

/** Returns the ids of the offers for a request. */
export function offersOf({ participant, chain }: Member, requestId: Hex): Promise<bigint[]> {
  return chain.once(`sales ${requestId}`, () => participant.trade.offerIds({ requestId }));
}

/** Returns the chain's time or the local time, whichever is later. */
export async function timeNow({ participant, chain }: Member): Promise<bigint> {
  // The chain's time is cached until the next block. The cached time can be old, because an idle chain makes no blocks.
  const cached = await whileOnline(() => chain.timeSeconds(), 0n);
  return BigInt(Math.max(Number(cached), Math.floor(participant.clock.nowMs() / 1000)));
}

/** Lists open requests, newest first. Each entry says how well the profile's datasets match the request. */
export async function openRequests(member: Member): Promise<{ requirement: RequirementView; matches: MatchView[] }[]> {
  const { participant, chain } = member;
  const online = await whileOnline(async () => {
    const ids = await chain.once('request ids', () => participant.trade.requestIds());
    return (await Promise.all(ids.map((requestId) => knownRequest(member, requestId)))).filter((known) => known !== undefined).reverse();
  }, undefined);
  // While the chain is unreachable, use the requests that the program saved when it could still read the chain.
  const all = online ?? (await requestsSeen(participant));
  const now = await timeNow(member);
  const own = await datasets(participant);
  const conflictOf = online && (await whileOnline(() => chain.once('conflicts', () => conflictFinder(participant)), undefined));
  const isAnswered = await answerFinder(participant);
  const matchesOf = async (known: KnownRequest): Promise<MatchView[]> =>
    (await member.matcher.matches(known, isOwn(member, known.request.buyer) ? [] : own)).map((match) => {
      if (isAnswered(known.request.requestId, match)) return { ...match, verdict: 'answered' };
      const conflict = matchingVerdicts.includes(match.verdict) ? conflictOf?.(known.request, match.datasetId, now) : null;
      return { ...match, verdict: conflict ?? match.verdict };
    });
  return Promise.all(
    all
      .filter(({ request }) => !isPast(request.deadline, now) && !isEarlierMarket(participant.network, request.market))
      .map(async (known) => ({
        requirement: await viewOfKnown(member, known),
        matches: await matchesOf(known),
      })),
  );
}

/** Lists the profile's requests and drafts, latest deadline first. */
export async function ownRequests(member: Member): Promise<RequirementView[]> {
  const works = (await requests(member.participant)).sort((left, right) => right.terms.deadline - left.terms.deadline);
  return Promise.all(works.map((work) => viewOfOwn(member, work)));
}

function ownWork({ participant }: Member, requestId: Hex): Promise<RequestWork | undefined> {
  return participant.documents.load(requestDocument(requestId), requestWorkSchema);
}

/** Returns a request, no matter which member published it. Returns undefined if the id is not the id of a version 2 request. */
export async function requestGet(member: Member, requestId: Hex): Promise<RequirementView | undefined> {
  const work = await ownWork(member, requestId);
  if (work !== undefined) return viewOfOwn(member, work);
  const known = await knownRequest(member, requestId);
  return known && viewOfKnown(member, known);
}

/** Returns the reason why a requirement cannot be published. `problem` is null if the requirement can be published. */
export async function requestCheck({ participant }: Member, words: RequirementWordsView): Promise<{ problem: Said | null }> {
  return { problem: (await requirementProblem(participant, words))?.sentences.what ?? null };
}

/** Saves a request and starts publishing it. The agenda runs the remaining steps. */
export async function requestPublish(
  member: Member,
  asked: {
    readonly words: RequirementWordsView;
    readonly price: string;
    readonly days: number;
    readonly exclusiveDays: number;
    readonly pseudonymIndex: number;
  },
  context: CallContext,
): Promise<RequirementView> {
  const deadline = Number(await timeNow(member)) + asked.days * DAY_SECONDS;
  const exclusiveUntil = asked.exclusiveDays === 0 ? 0 : deadline + asked.exclusiveDays * DAY_SECONDS;
  const terms = { price: asked.price, deadline, exclusiveUntil, everyReading: true };
  const { requestId } = await askFor(member.participant, asked.words, terms, asked.pseudonymIndex);
  member.changed('requirements');
  return requestContinue(member, requestId, context);
}

/** Resumes publishing a request. */
export async function requestContinue(member: Member, requestId: Hex, context: CallContext): Promise<RequirementView> {
  await member.agenda.attend(entryOf(requestId), watchOf(context));
  return (await requestGet(member, requestId)) as RequirementView;
}

/** Deletes a draft. @throws AppError `REQUIREMENT_NOT_A_DRAFT` */
export async function requestDiscard(member: Member, requestId: Hex, document = requestDocument(requestId)): Promise<void> {
  const { participant, agenda } = member;
  await agenda.remove(entryOf(requestId));
  const isSent = (await participant.documents.list(`outbox-publish-${requestId.slice(2)}`)).length > 0;
  if (isSent || (await ownWork(member, requestId))?.state === 'published')
    throw new AppError(
      'REQUIREMENT_NOT_A_DRAFT',
      {
        what: 'The request is published, or is being published.',
        consequence: 'Nothing was removed.',
        remedy: 'The request closes at its deadline. You pay nothing unless you buy.',
      },
      { data: { requestId } },
    );
  await participant.removeDocument(document);
  member.changed('requirements');
}

/** Closes a published request before its deadline. @throws AppError `REQUIREMENT_UNKNOWN` */
export async function requestClose(member: Member, requestId: Hex): Promise<Record<string, never>> {
  const work = await ownWork(member, requestId);
  if (work?.state !== 'published')
    throw new AppError('REQUIREMENT_UNKNOWN', {
      what: 'You have published no such request.',
      consequence: 'Nothing was changed.',
      remedy: 'Choose an open request under "My requests".',
    });
  await closeRequest(member.participant, work);
  return {};
}

async function viewOfOwn(member: Member, work: RequestWork): Promise<RequirementView> {
  const { requestId, buyer } = work;
  const { price, deadline, exclusiveUntil } = work.terms;
  const obstacle = obstacleOf(member, entryOf(requestId));
  const publishedInBlock = work.state === 'published' ? work.publishedInBlock : null;
  const known = work.state === 'published' ? await whileOnline(() => knownRequest(member, requestId), undefined) : undefined;
  const marketClosed = isMarketClosed(member.participant, work);
  if (known !== undefined) return { ...(await viewOfKnown(member, known)), marketClosed, publishedInBlock, obstacle };
  return {
    requestId,
    state: work.state === 'published' ? 'open' : work.state,
    mine: true,
    closable: false,
    marketClosed,
    publisher: buyer,
    words: requirementOf(work),
    terms: { price, deposit: String(depositOf({ price: BigInt(price) })), deadline, exclusiveUntil },
    escrow: '0',
    requirementHash: work.state === 'proved' ? (work.statement.publicSignals[1] ?? null) : null,
    publishedInBlock,
    offers: 0,
    obstacle,
  };
}

async function viewOfKnown(member: Member, { request, requirement }: KnownRequest): Promise<RequirementView> {
  const { requestId, buyer, price, deadline, exclusiveUntil, requirementHash } = request;
  const isOver = isPast(deadline, await timeNow(member));
  return {
    requestId,
    state: isOver ? 'closed' : 'open',
    mine: isOwn(member, buyer),
    closable: !isOver && isOwn(member, buyer),
    publisher: buyer,
    words: requirement,
    terms: {
      price: String(price),
      deposit: String(depositOf({ price })),
      deadline: secondsView(deadline),
      exclusiveUntil: secondsView(exclusiveUntil),
    },
    escrow: '0',
    requirementHash: String(requirementHash),
    publishedInBlock: null,
    offers: (await whileOnline(() => offersOf(member, requestId), [])).length,
    obstacle: null,
  };
}
