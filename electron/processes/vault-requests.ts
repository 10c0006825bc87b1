/** The vault's handlers for version 2 requests: the profile's own requests and the requests of other members. */

import { AppError } from '../../core/base/app-error.ts';
import type { Hex } from '../../core/base/bytes.ts';
import type { Said } from '../../core/base/sentence.ts';
import { datasets } from '../../core/services/member/datasets/datasets.ts';
import { answerFinder, conflictFinder } from '../../core/services/member/datasets/uses.ts';
import { askFor, isMarketClosed, requests, requirementProblem } from '../../core/services/member/trade/buying.ts';
import { closeRequest } from '../../core/services/member/trade/request-closing.ts';
import { type KnownRequest, requestNamed, requestsSeen } from '../../core/services/member/trade/selling.ts';
import { isEarlierMarket } from '../../core/sharing/authorities/split.ts';
import { isPast } from '../../core/sharing/terms.ts';
import { depositOf } from '../../core/sharing/trade/market.ts';
import { type RequestWork, requestDocument, requestWorkSchema, requirementOf } from '../../core/sharing/trade/request-workflow.ts';
import type { CallContext } from '../link.ts';
import { type MatchView, matchingVerdicts, type RequirementView, type RequirementWordsView } from '../views.ts';
import { isOwn, obstacleOf, secondsView, type Vault, watchOf, whileOnline } from './vault-context.ts';

const DAY_SECONDS = 86_400;
const entryOf = (requestId: Hex) => ({ kind: 'requirement', id: requestId }) as const;

/**
 * Reads and caches a request. Returns undefined if the request is unknown.
 * Also returns undefined if the request's JSON description does not match the conditions that are recorded on the chain.
 */
export function knownRequest({ participant, chain }: Vault, requestId: Hex): Promise<KnownRequest | undefined> {
  return chain.once(`request ${requestId}`, () =>
    requestNamed(participant, requestId).catch((error: unknown) => {
      const codes = ['REQUIREMENT_UNKNOWN', 'REQUIREMENT_CONTRADICTS_CHAIN'];
      if (error instanceof AppError && codes.includes(error.code)) return undefined;
      throw error;
    }),
  );
}

/** Returns the ids of the offers for a request. */
export function offersOf({ participant, chain }: Vault, requestId: Hex): Promise<bigint[]> {
  return chain.once(`sales ${requestId}`, () => participant.trade.offerIds({ requestId }));
}

/** Returns the chain's time or the local time, whichever is later. */
export async function timeNow({ participant, chain }: Vault): Promise<bigint> {
  // The chain's time is cached until the next block. The cached time can be old, because an idle chain makes no blocks.
  const cached = await whileOnline(() => chain.timeSeconds(), 0n);
  return BigInt(Math.max(Number(cached), Math.floor(participant.clock.nowMs() / 1000)));
}

/** Lists open requests, newest first. Each entry says how well the profile's datasets match the request. */
export async function openRequests(vault: Vault): Promise<{ requirement: RequirementView; matches: MatchView[] }[]> {
  const { participant, chain } = vault;
  const online = await whileOnline(async () => {
    const ids = await chain.once('request ids', () => participant.trade.requestIds());
    return (await Promise.all(ids.map((requestId) => knownRequest(vault, requestId)))).filter((known) => known !== undefined).reverse();
  }, undefined);
  // While the chain is unreachable, use the requests that the vault saved when it could still read the chain.
  const all = online ?? (await requestsSeen(participant));
  const now = await timeNow(vault);
  const own = await datasets(participant);
  const conflictOf = online && (await whileOnline(() => chain.once('conflicts', () => conflictFinder(participant)), undefined));
  const isAnswered = await answerFinder(participant);
  const matchesOf = async (known: KnownRequest): Promise<MatchView[]> =>
    (await vault.matcher.matches(known, isOwn(vault, known.request.buyer) ? [] : own)).map((match) => {
      if (isAnswered(known.request.requestId, match)) return { ...match, verdict: 'answered' };
      const conflict = matchingVerdicts.includes(match.verdict) ? conflictOf?.(known.request, match.datasetId, now) : null;
      return { ...match, verdict: conflict ?? match.verdict };
    });
  return Promise.all(
    all
      .filter(({ request }) => !isPast(request.deadline, now) && !isEarlierMarket(participant.network, request.market))
      .map(async (known) => ({
        requirement: await viewOfKnown(vault, known),
        matches: await matchesOf(known),
      })),
  );
}

/** Lists the profile's requests and drafts, latest deadline first. */
export async function ownRequests(vault: Vault): Promise<RequirementView[]> {
  const works = (await requests(vault.participant)).sort((left, right) => right.terms.deadline - left.terms.deadline);
  return Promise.all(works.map((work) => viewOfOwn(vault, work)));
}

function ownWork({ participant }: Vault, requestId: Hex): Promise<RequestWork | undefined> {
  return participant.documents.load(requestDocument(requestId), requestWorkSchema);
}

/** Returns a request, no matter which member published it. Returns undefined if the id is not the id of a version 2 request. */
export async function requestGet(vault: Vault, requestId: Hex): Promise<RequirementView | undefined> {
  const work = await ownWork(vault, requestId);
  if (work !== undefined) return viewOfOwn(vault, work);
  const known = await knownRequest(vault, requestId);
  return known && viewOfKnown(vault, known);
}

/** Returns the reason why a requirement cannot be published. `problem` is null if the requirement can be published. */
export async function requestCheck({ participant }: Vault, words: RequirementWordsView): Promise<{ problem: Said | null }> {
  return { problem: (await requirementProblem(participant, words))?.sentences.what ?? null };
}

/** Saves a request and starts publishing it. The agenda (the vault's queue of background work) runs the remaining steps. */
export async function requestPublish(
  vault: Vault,
  asked: {
    readonly words: RequirementWordsView;
    readonly price: string;
    readonly days: number;
    readonly exclusiveDays: number;
    readonly pseudonymIndex: number;
  },
  context: CallContext,
): Promise<RequirementView> {
  const deadline = Number(await timeNow(vault)) + asked.days * DAY_SECONDS;
  const exclusiveUntil = asked.exclusiveDays === 0 ? 0 : deadline + asked.exclusiveDays * DAY_SECONDS;
  const terms = { price: asked.price, deadline, exclusiveUntil, everyReading: true };
  const { requestId } = await askFor(vault.participant, asked.words, terms, asked.pseudonymIndex);
  vault.changed('requirements');
  return requestContinue(vault, requestId, context);
}

/** Resumes publishing a request. */
export async function requestContinue(vault: Vault, requestId: Hex, context: CallContext): Promise<RequirementView> {
  await vault.agenda.attend(entryOf(requestId), watchOf(context));
  return (await requestGet(vault, requestId)) as RequirementView;
}

/** Deletes a draft. @throws AppError `REQUIREMENT_NOT_A_DRAFT` */
export async function requestDiscard(vault: Vault, requestId: Hex, document = requestDocument(requestId)): Promise<void> {
  const { participant, agenda } = vault;
  await agenda.remove(entryOf(requestId));
  const isSent = (await participant.documents.list(`outbox-publish-${requestId.slice(2)}`)).length > 0;
  if (isSent || (await ownWork(vault, requestId))?.state === 'published')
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
  vault.changed('requirements');
}

/** Closes a published request before its deadline. @throws AppError `REQUIREMENT_UNKNOWN` */
export async function requestClose(vault: Vault, requestId: Hex): Promise<Record<string, never>> {
  const work = await ownWork(vault, requestId);
  if (work?.state !== 'published')
    throw new AppError('REQUIREMENT_UNKNOWN', {
      what: 'You have published no such request.',
      consequence: 'Nothing was changed.',
      remedy: 'Choose an open request under "My requests".',
    });
  await closeRequest(vault.participant, work);
  return {};
}

async function viewOfOwn(vault: Vault, work: RequestWork): Promise<RequirementView> {
  const { requestId, buyer } = work;
  const { price, deadline, exclusiveUntil } = work.terms;
  const obstacle = obstacleOf(vault, entryOf(requestId));
  const publishedInBlock = work.state === 'published' ? work.publishedInBlock : null;
  const known = work.state === 'published' ? await whileOnline(() => knownRequest(vault, requestId), undefined) : undefined;
  const marketClosed = isMarketClosed(vault.participant, work);
  if (known !== undefined) return { ...(await viewOfKnown(vault, known)), marketClosed, publishedInBlock, obstacle };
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

async function viewOfKnown(vault: Vault, { request, requirement }: KnownRequest): Promise<RequirementView> {
  const { requestId, buyer, price, deadline, exclusiveUntil, requirementHash } = request;
  const isOver = isPast(deadline, await timeNow(vault));
  return {
    requestId,
    state: isOver ? 'closed' : 'open',
    mine: isOwn(vault, buyer),
    closable: !isOver && isOwn(vault, buyer),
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
    offers: (await whileOnline(() => offersOf(vault, requestId), [])).length,
    obstacle: null,
  };
}
