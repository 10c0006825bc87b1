/**
 * Builds the list of a buyer's own requests for data, and the view of a single request. The locally stored record of each request
 * (`RequestWork`) is combined with its state and offers on the blockchain. Offline, the list shows only what is stored. The code also calls
 * a request a requirement, and the field `words` holds the published JSON description of a request or offer.
 */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { isPast } from '../../../base/durations.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import { memoized, revisionsOf } from '../../../platform/member/home/memo.ts';
import { orStoredIndex } from '../../../platform/member/home/stored-index.ts';
import { blockingErrorOf, isQueued, type MemberContext, timeNow, whileOnline } from '../../../platform/member/work/member-context.ts';
import { matches, pageOf } from '../../../platform/operations/page.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import { requirePublishedRequest } from '../../market/requests/published-requests.ts';
import { offerCount, publishedRequestView } from '../../market/requests/views.ts';
import { type RequirementView, requestTexts } from '../../operations/requests.ts';
import { type RequestWork, requestDocument, requirementOf } from '../../rules/request-workflow.ts';
import { recipientOf, requestHashOf } from '../../rules/seals/recipient.ts';
import { isMarketClosed, requests } from './publish-request.ts';

export const requestJob = (requestId: Hex) => ({ kind: 'requirement', id: requestId }) as const;

/** A request in the list. `offers` counts the offers of an open request. */
type OwnRow = { readonly work: RequestWork; readonly state: RequirementView['state']; readonly offers: number };
const ownRows = memoized<{ readonly rows: readonly OwnRow[]; readonly open: number }>();
const stateOrder = { drafted: 0, proved: 0, open: 1, closed: 2 } as const;

/** Returns whether one of the user's requests passes the search and the filter of `requirement.mine`. */
export function matchesRequestQuery(
  { search, filter }: RequestOf<'requirement.mine'>,
  { state, offers }: Pick<RequirementView, 'state' | 'offers'>,
  texts: () => string[],
): boolean {
  const isPending = state === 'open' ? offers === 0 : state !== 'closed';
  return (filter === undefined || isPending) && (!search || matches(search, ...texts()));
}

/** Lists the user's requests. `isListed` gets the description of each request, and must be the same function in every call. */
export async function listOwnRequests(
  member: MemberContext,
  query: RequestOf<'requirement.mine'>,
  isListed: (description: string) => boolean,
): Promise<ResponseOf<'requirement.mine'>> {
  const { openHome } = member;
  const { index } = openHome;
  const works = await requests(openHome);
  const usesStoredOnly = query.stored === true || works.length === 0;
  const now = usesStoredOnly ? BigInt(Math.floor(openHome.clock.nowMs() / 1000)) : await timeNow(member);
  const filter = { openAt: now, buyers: openHome.pseudonyms.map(({ address }) => address) };
  // The number of open requests is part of the cache key, because no chain event announces that a request has expired.
  const openOnChain = usesStoredOnly ? null : await whileOnline(() => index.requests(filter, { limit: 0 }), null);

  const inputs = openOnChain ? [works, revisionsOf(openHome).own, openOnChain.total] : [works, now];
  const { rows, open } = await ownRows(openHome, inputs, async () => {
    const offers = new Map<Hex, number>();
    if (openOnChain)
      for (const { requestId } of (await index.requests(filter)).items) offers.set(requestId, await offerCount(member, requestId));
    const rows = works
      .filter(({ words }) => isListed(words))
      .map((work): OwnRow => {
        const isOpen = openOnChain ? offers.has(work.requestId) : !isPast(work.terms.deadline, now);
        const publishedState = isOpen ? 'open' : 'closed';
        return { work, state: work.state === 'published' ? publishedState : work.state, offers: offers.get(work.requestId) ?? 0 };
      });
    rows.sort((left, right) => stateOrder[left.state] - stateOrder[right.state] || right.work.terms.deadline - left.work.terms.deadline);
    return { rows, open: rows.filter(({ state }) => state === 'open').length };
  });

  const matching = rows.filter((row) => matchesRequestQuery(query, row, () => requestTexts(row.work.requestId, requirementOf(row.work))));
  const { items, total } = pageOf(matching, query);
  const views = items.map(({ work }) => (openOnChain ? ownRequestView(member, work, now) : storedRequestView(member, work, now)));
  return { items: await Promise.all(views), total, all: rows.length, open };
}

export function loadOwnRequest({ openHome }: MemberContext, requestId: Hex): Promise<RequestWork | undefined> {
  return openHome.documents.load(requestDocument(requestId));
}

/** Returns a request of any member. @throws AppError `REQUIREMENT_UNKNOWN`, `REQUIREMENT_CONTRADICTS_CHAIN`, `CHAIN_UNREACHABLE` */
export async function requestView(member: MemberContext, requestId: Hex): Promise<RequirementView> {
  const work = await loadOwnRequest(member, requestId);
  if (work !== undefined && work.state !== 'published') return storedRequestView(member, work, 0n);
  const now = await timeNow(member);
  if (work !== undefined) return ownRequestView(member, work, now);
  const published = await requirePublishedRequest(member.openHome, requestId);
  return { ...(await publishedRequestView(member, published, now)), requestHash: requestHashOf(published.request) };
}

async function ownRequestView(member: MemberContext, work: RequestWork, now: bigint): Promise<RequirementView> {
  const { openHome } = member;
  const stored = storedRequestView(member, work, now);
  if (work.state !== 'published') return stored;
  const request = await whileOnline(() => orStoredIndex(openHome, () => openHome.trade.request(work.requestId)), null);
  if (request === null) return stored;
  const view = await publishedRequestView(member, { request, requirement: stored.words }, now);
  return { ...view, publishedInBlock: stored.publishedInBlock, obstacle: obstacleOf(member, work, view.state) };
}

function obstacleOf(member: MemberContext, work: RequestWork, state: RequirementView['state']): RequirementView['obstacle'] {
  const lacksKey = state === 'open' && recipientOf(work) === null;
  return blockingErrorOf(member, requestJob(work.requestId)) ?? (lacksKey ? viewOfError(withoutKey()) : null);
}

function withoutKey(): AppError {
  return new AppError('REQUEST_WITHOUT_KEY', {
    what: 'An older version of Vouchsafe has published this request, so it names no key for which data could be sealed.',
    consequence: 'You can buy the offers that it has, but most data cannot be offered for it any more.',
    remedy: 'Buy the offers that you want first, because closing ends them. Then close this request, and publish it again.',
  });
}

export function storedRequestView(member: MemberContext, work: RequestWork, now: bigint): RequirementView {
  const { requestId, buyer } = work;
  const { price, deadline, exclusiveUntil, everyReading } = work.terms;
  const state = work.state !== 'published' ? work.state : work.isClosed || isPast(deadline, now) ? 'closed' : 'open';
  return {
    requestId,
    state,
    mine: true,
    closable: false,
    marketClosed: isMarketClosed(member.openHome, work),
    publisher: buyer,
    words: requirementOf(work),
    terms: { price, deposit: String(depositOf({ price: BigInt(price) })), deadline, exclusiveUntil, checkOnDelivery: !everyReading },
    requirementHash: work.state === 'proved' ? (work.statement.publicSignals[1] ?? null) : null,
    publishedInBlock: work.state === 'published' ? work.publishedInBlock : null,
    offers: 0,
    obstacle: obstacleOf(member, work, state),
    ...(work.state !== 'published' && isQueued(member, requestJob(requestId)) && { isQueued: true }),
  };
}
