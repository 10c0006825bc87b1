/** Handles the operations on one request, and lists the user's own requests. */

import { AppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { type LocalizedText, say } from '../../../../base/sentence.ts';
import { matches, pageOf } from '../../../../operations/page.ts';
import { type RequirementView, type RequirementWordsView, requestTexts, requirementWordsView } from '../../../../operations/requests.ts';
import type { RequestOf, ResponseOf } from '../../../../operations/table.ts';
import { orderIn } from '../../../../sharing/listings/order.ts';
import { isPast } from '../../../../sharing/terms.ts';
import { depositOf } from '../../../../sharing/trade/market.ts';
import { type RequestWork, requestDocument, requirementOf } from '../../../../sharing/trade/request-workflow.ts';
import type { CallContext } from '../../../hosting/link.ts';
import { remembered, revisionsOf } from '../../home/memo.ts';
import { orStored, requestNamed } from '../../market/requests/published-requests.ts';
import { requirementProblem } from '../../market/requests/requirement-check.ts';
import { offerCount, timeNow, viewOfPublished } from '../../market/requests/views.ts';
import { blockingErrorOf, type Member, whileOnline } from '../../work/member.ts';
import { askFor, isMarketClosed, requests } from '../purchases/purchases.ts';
import { closeRequest } from './closing.ts';

const DAY_SECONDS = 86_400;
const entryOf = (requestId: Hex) => ({ kind: 'requirement', id: requestId }) as const;

/** The user's requests in the order of their list. `offers` is the number of offers of an open request. */
type OwnRow = { readonly work: RequestWork; readonly state: RequirementView['state']; readonly offers: number };
const ownRows = remembered<{ readonly rows: readonly OwnRow[]; readonly open: number }>();
const stateOrder = { drafted: 0, proved: 0, open: 1, closed: 2 } as const;

/** Returns whether one of the user's requests passes the search and the filter of `requirement.mine`. */
export function isAskedFor(
  { search, filter }: RequestOf<'requirement.mine'>,
  { state, offers }: Pick<RequirementView, 'state' | 'offers'>,
  texts: () => string[],
): boolean {
  const waits = state === 'open' ? offers === 0 : state !== 'closed';
  return (filter === undefined || waits) && (!search || matches(search, ...texts()));
}

export async function ownRequests(member: Member, asked: RequestOf<'requirement.mine'>): Promise<ResponseOf<'requirement.mine'>> {
  const { participant } = member;
  const { index } = participant;
  const works = await requests(participant);
  const isStored = asked.stored === true || works.length === 0;
  const now = isStored ? BigInt(Math.floor(participant.clock.nowMs() / 1000)) : await timeNow(member);
  const filter = { openAt: now, buyers: participant.pseudonyms.map(({ address }) => address) };
  // The count changes when a request expires, which no event says.
  const counted = isStored ? null : await whileOnline(() => index.requests(filter, { limit: 0 }), null);
  const { rows, open } = await ownRows(
    participant,
    counted ? [works, revisionsOf(participant).own, counted.total] : [works, now],
    async () => {
      const offers = new Map<Hex, number>();
      if (counted)
        for (const { requestId } of (await index.requests(filter)).items) offers.set(requestId, await offerCount(member, requestId));
      // Orders and subscriptions have their own lists.
      const rows = works
        .filter(({ words }) => orderIn(words) === null)
        .map((work): OwnRow => {
          const isOpen = counted ? offers.has(work.requestId) : !isPast(work.terms.deadline, now);
          return {
            work,
            state: work.state !== 'published' ? work.state : isOpen ? 'open' : 'closed',
            offers: offers.get(work.requestId) ?? 0,
          };
        });
      rows.sort((left, right) => stateOrder[left.state] - stateOrder[right.state] || right.work.terms.deadline - left.work.terms.deadline);
      return { rows, open: rows.filter(({ state }) => state === 'open').length };
    },
  );
  const { items, total } = pageOf(
    rows.filter((row) => isAskedFor(asked, row, () => requestTexts(row.work.requestId, requirementOf(row.work)))),
    asked,
  );
  const views = items.map(({ work }) => (counted ? viewOfOwn(member, work, now) : viewOfStored(member, work, now)));
  return { items: await Promise.all(views), total, all: rows.length, open };
}

function ownWork({ participant }: Member, requestId: Hex): Promise<RequestWork | undefined> {
  return participant.documents.load(requestDocument(requestId));
}

/** Returns a request of any member. @throws AppError `REQUIREMENT_UNKNOWN`, `REQUIREMENT_CONTRADICTS_CHAIN`, `CHAIN_UNREACHABLE` */
export async function requestGet(member: Member, requestId: Hex): Promise<RequirementView> {
  const work = await ownWork(member, requestId);
  if (work !== undefined && work.state !== 'published') return viewOfStored(member, work, 0n);
  const now = await timeNow(member);
  return work === undefined
    ? viewOfPublished(member, await requestNamed(member.participant, requestId), now)
    : viewOfOwn(member, work, now);
}

/** Returns the reason why a requirement cannot be published. `problem` is null if the requirement can be published. */
export async function requestCheck({ participant }: Member, words: RequirementWordsView): Promise<{ problem: LocalizedText | null }> {
  return { problem: (await requirementProblem(participant, words))?.sentences.what ?? null };
}

/** Saves a request and starts publishing it. The agenda runs the remaining steps. @throws AppError `EXCLUSIVITY_TOO_SHORT` */
export async function requestPublish(
  member: Member,
  asked: RequestOf<'requirement.publish'>,
  context: CallContext,
): Promise<ResponseOf<'requirement.publish'>> {
  const { participant } = member;
  const { price, pseudonymIndex, checkOnDelivery } = asked;
  const now = context.isCommand ? await participant.trade.timeSeconds() : await timeNow(member);
  const deadline = Number(now) + asked.days * DAY_SECONDS;
  if (asked.exclusiveUntil !== undefined && asked.exclusiveUntil <= deadline)
    throw new AppError(
      'EXCLUSIVITY_TOO_SHORT',
      {
        what: "The exclusive period must end after the request's deadline.",
        consequence: 'Nothing was published.',
        remedy: 'Correct it and try again.',
      },
      { data: { deadline } },
    );
  const exclusiveUntil = asked.exclusiveUntil ?? (asked.exclusiveDays === 0 ? 0 : deadline + asked.exclusiveDays * DAY_SECONDS);
  // Text that was pasted into a form can contain invisible characters.
  const words = context.isCommand ? asked.words : requirementWordsView.parse(asked.words);
  const lacksCoins = asked.draft === true && (await balanceOf(member, pseudonymIndex)) < BigInt(price);
  const work = await askFor(participant, words, { price, deadline, exclusiveUntil, everyReading: !checkOnDelivery }, pseudonymIndex);
  member.changed('requirements');
  return asked.draft ? { ...viewOfStored(member, work, now), lacksCoins } : requestContinue(member, work.requestId, context);
}

async function balanceOf({ participant }: Member, pseudonymIndex: number): Promise<bigint> {
  const { address } = participant.keysOf(pseudonymIndex).account;
  return (await participant.coins(address)) + (await participant.trade.balanceOf(address));
}

/** Resumes publishing a request. @throws AppError `REQUIREMENT_UNKNOWN` */
export async function requestContinue(member: Member, requestId: Hex, context: CallContext): Promise<RequirementView> {
  await requireOwn(member, requestId);
  await member.agenda.attend(entryOf(requestId), context);
  return requestGet(member, requestId);
}

/** @throws AppError `REQUIREMENT_UNKNOWN` */
export async function requireOwn(member: Member, requestId: Hex): Promise<RequestWork> {
  const work = await ownWork(member, requestId);
  if (work !== undefined) return work;
  throw new AppError(
    'REQUIREMENT_UNKNOWN',
    {
      what: say`There is no ${say`request`} ${requestId} here.`,
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    },
    { data: { id: requestId } },
  );
}

/** Deletes a draft. @throws AppError `REQUIREMENT_NOT_A_DRAFT` */
export async function requestDiscard(member: Member, requestId: Hex): Promise<void> {
  // A refusal must not stop the publication. The second check finds a request that was sent while its job was stopping.
  await requireDraft(member, requestId);
  await member.agenda.remove(entryOf(requestId));
  await requireDraft(member, requestId);
  await member.participant.documents.remove(requestDocument(requestId));
  member.changed('requirements');
}

async function requireDraft(member: Member, requestId: Hex): Promise<void> {
  const isSent = await member.participant.outbox.has(`publish-${requestId.slice(2)}`);
  if (isSent || (await ownWork(member, requestId))?.state === 'published')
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
export async function requestClose(member: Member, requestId: Hex): Promise<Record<string, never>> {
  const work = await ownWork(member, requestId);
  if (work?.state !== 'published')
    throw new AppError('REQUIREMENT_UNKNOWN', {
      what: 'You have published no such request.',
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    });
  await closeRequest(member.participant, work);
  await member.participant.documents.save(requestDocument(requestId), { ...work, isClosed: true });
  return {};
}

async function viewOfOwn(member: Member, work: RequestWork, now: bigint): Promise<RequirementView> {
  const { participant } = member;
  const stored = viewOfStored(member, work, now);
  if (work.state !== 'published') return stored;
  const request = await whileOnline(() => orStored(participant, () => participant.trade.request(work.requestId)), null);
  if (request === null) return stored;
  const { publishedInBlock, obstacle, words } = stored;
  return { ...(await viewOfPublished(member, { request, requirement: words }, now)), publishedInBlock, obstacle };
}

function viewOfStored(member: Member, work: RequestWork, now: bigint): RequirementView {
  const { requestId, buyer } = work;
  const { price, deadline, exclusiveUntil, everyReading } = work.terms;
  return {
    requestId,
    state: work.state !== 'published' ? work.state : work.isClosed || isPast(deadline, now) ? 'closed' : 'open',
    mine: true,
    closable: false,
    marketClosed: isMarketClosed(member.participant, work),
    publisher: buyer,
    words: requirementOf(work),
    terms: { price, deposit: String(depositOf({ price: BigInt(price) })), deadline, exclusiveUntil, checkOnDelivery: !everyReading },
    escrow: '0',
    requirementHash: work.state === 'proved' ? (work.statement.publicSignals[1] ?? null) : null,
    publishedInBlock: work.state === 'published' ? work.publishedInBlock : null,
    offers: 0,
    obstacle: blockingErrorOf(member, entryOf(requestId)),
  };
}
