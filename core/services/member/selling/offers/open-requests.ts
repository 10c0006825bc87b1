/** Lists the open requests of all buyers, and says how well the user's datasets fit each of them. */

import type { Hex } from '../../../../base/bytes.ts';
import { matches, pageOf } from '../../../../operations/page.ts';
import { fits, type MatchView, matchingVerdicts, matchView, type OpenRequestView, requestTexts } from '../../../../operations/requests.ts';
import type { RequestOf, ResponseOf } from '../../../../operations/table.ts';
import { isEarlierMarket } from '../../../../sharing/authorities/split.ts';
import { isPast } from '../../../../sharing/terms.ts';
import { remembered, revisionsOf } from '../../home/memo.ts';
import {
  type CheckedRequest,
  checkedOpen,
  checkedWords,
  type KnownRequest,
  requestNamed,
} from '../../market/requests/published-requests.ts';
import { copiedRequests } from '../../market/requests/request-copies.ts';
import { timeNow, viewOfPublished } from '../../market/requests/views.ts';
import { isOwn, type Member, whileOnline } from '../../work/member.ts';
import { type Uses, usesOf } from './dataset-uses.ts';
import { type Candidate, Matcher } from './matcher.ts';

type Open = readonly CheckedRequest[];
type Row = CheckedRequest & Pick<OpenRequestView, 'fit' | 'best'> & { readonly isOffered: boolean };

/** What a request is matched with. */
interface Stock {
  readonly candidates: readonly Candidate[];
  readonly uses: Uses;
  readonly now: bigint;
}

/** No event marks the end of an exclusive sale, so a ranking is made again after this time. */
const RANKING_SECONDS = 600n;
const opens = remembered<Open>();
const rankings = { all: remembered<readonly Row[]>(), ofDataset: remembered<readonly Row[]>() };

export async function openRequests(member: Member, asked: RequestOf<'requirement.open'>): Promise<ResponseOf<'requirement.open'>> {
  const { search, filter, unranked } = asked;
  const now = await timeNow(member);
  const open = await openAt(member, now);
  const rows = unranked
    ? open.map((each): Row => ({ ...each, fit: 'no', best: null, isOffered: false }))
    : await ranking(member, open, now, asked.datasetId as Hex | undefined);
  const { items, total } = pageOf(
    rows.filter(
      ({ request, requirement, fit, isOffered }) =>
        (filter !== 'offered' || isOffered) &&
        (filter !== 'can-meet' || fit === 'fits' || fit === 'nearly') &&
        (!search || matches(search, ...requestTexts(request.requestId, requirement))),
    ),
    asked,
  );
  const views = items.map(async ({ fit, best, ...published }) => ({
    requirement: await viewOfPublished(member, published, now),
    fit,
    best,
  }));
  return { items: await Promise.all(views), total, open: rows.length };
}

/** Lists the user's datasets, the best match for the request first. */
export async function requestMatches(member: Member, asked: RequestOf<'requirement.matches'>): Promise<ResponseOf<'requirement.matches'>> {
  const known = await requestNamed(member.participant, asked.requestId as Hex);
  const { candidates, uses, now } = await stockOf(member, await timeNow(member), asked.datasetId as Hex | undefined);
  const matchOf = await Matcher.of(member.participant).matches(known);
  const views = (isOwn(member, known.request.buyer) ? [] : candidates).map((candidate) => {
    const match = matchOf(candidate);
    return viewOf(candidate, match.columns, uses.verdictOf(known, candidate.datasetId, match, now));
  });
  return pageOf(
    views.sort((left, right) => rankOf(left.verdict) - rankOf(right.verdict)),
    asked,
  );
}

/** Counts, for each dataset, the open requests that it could be offered for. */
export async function wantedCounts(member: Member, datasetIds: readonly string[]): Promise<number[]> {
  const now = await timeNow(member);
  const others = (await openAt(member, now)).filter(({ request }) => !isOwn(member, request.buyer));
  if (others.length === 0) return datasetIds.map(() => 0);
  const { candidates, uses } = await stockOf(member, now);
  const counts = new Map(datasetIds.map((datasetId) => [datasetId, 0]));
  const asked = candidates.filter(({ datasetId }) => counts.has(datasetId));
  for (const { request, requirement } of others) {
    if (requirement === null) continue;
    const matchOf = await Matcher.of(member.participant).matches({ request, requirement });
    for (const candidate of asked) {
      const { datasetId } = candidate;
      if (isOfferable(request, datasetId, uses.verdictOf({ request, requirement }, datasetId, matchOf(candidate), now).verdict, uses))
        counts.set(datasetId, (counts.get(datasetId) ?? 0) + 1);
    }
  }
  return datasetIds.map((datasetId) => counts.get(datasetId) ?? 0);
}

/** Returns the user's best dataset that could be offered for the request, or null. */
export async function bestMatch(member: Member, known: KnownRequest): Promise<MatchView | null> {
  return (await rowOf(member, known, await stockOf(member, await timeNow(member)))).best;
}

/** Returns the requests that accept offers, oldest first. Returns the same array until one of them changes. */
async function openAt({ participant }: Member, now: bigint): Promise<Open> {
  const { index, network } = participant;
  const markets = network.markets.flatMap(({ address }) => (isEarlierMarket(network, address) ? [] : address));
  const filter = { openAt: now, markets };
  // The count changes when a request expires, which no event says.
  const counted = await whileOnline(() => index.requests(filter, { limit: 0 }), null);
  if (counted !== null)
    return opens(participant, [revisionsOf(participant).all, counted.total], async () => {
      const { items } = await index.requests(filter);
      // The owner of a listing answers its requests. Other owners would only lock a deposit in vain.
      const { orderIn } = await import('../../../../sharing/listings/order.ts');
      return checkedOpen(participant, items.filter(({ words }) => orderIn(words) === null).reverse());
    });
  const copies = (await copiedRequests(participant)).filter(({ deadline, market }) => !isPast(deadline, now) && markets.includes(market));
  return Promise.all(copies.map(async (request) => ({ request, requirement: await checkedWords(request) })));
}

async function stockOf({ participant }: Member, now: bigint, only?: Hex): Promise<Stock> {
  const all = await Matcher.of(participant).candidates();
  return { candidates: only === undefined ? all : all.filter(({ datasetId }) => datasetId === only), uses: await usesOf(participant), now };
}

/** Sorts the requests by fit, and then by deadline. Leaves out requests whose words do not match their hash. */
async function ranking(member: Member, open: Open, now: bigint, only?: Hex): Promise<readonly Row[]> {
  if (open.length === 0) return [];
  const stock = await stockOf(member, now, only);
  const inputs = [open, stock.candidates, stock.uses, now / RANKING_SECONDS, only];
  return rankings[only === undefined ? 'all' : 'ofDataset'](member.participant, inputs, async () => {
    Matcher.of(member.participant).keepOnly(new Set(open.map(({ request }) => request.requestId)));
    const rows: Row[] = [];
    for (const { request, requirement } of open)
      if (requirement !== null) rows.push({ request, requirement, ...(await rowOf(member, { request, requirement }, stock, only)) });
    const placeOf = ({ fit }: Row) => fits.indexOf(fit === 'offered' ? 'no' : fit);
    return rows.sort((left, right) => placeOf(left) - placeOf(right) || Number(left.request.deadline - right.request.deadline));
  });
}

/** With `only`, `best` is the match of that dataset, even if it cannot be offered. */
async function rowOf(member: Member, known: KnownRequest, { candidates, uses, now }: Stock, only?: Hex) {
  const { request } = known;
  if (isOwn(member, request.buyer)) return { fit: 'no', best: null, isOffered: false } as const;
  const matchOf = await Matcher.of(member.participant).matches(known);
  const isOffered = uses.hasOffer(request.requestId, only);
  let best: MatchView | undefined;
  let last: MatchView | undefined;
  for (const candidate of candidates) {
    const match = matchOf(candidate);
    if (only === undefined && rankOf(match.verdict) >= (best ? rankOf(best.verdict) : matchingVerdicts.length)) continue;
    last = viewOf(candidate, match.columns, uses.verdictOf(known, candidate.datasetId, match, now));
    if (isOfferable(request, candidate.datasetId, last.verdict, uses)) best = last;
    if (best?.verdict === 'meets') break;
  }
  if (best !== undefined) return { fit: best.verdict === 'meets' ? 'fits' : 'nearly', best, isOffered } as const;
  const own = only === undefined ? null : (last ?? null);
  return { fit: isOffered || own?.verdict === 'answered' ? 'offered' : 'no', best: own, isOffered } as const;
}

function isOfferable({ requestId }: KnownRequest['request'], datasetId: Hex, verdict: MatchView['verdict'], uses: Uses): boolean {
  return matchingVerdicts.includes(verdict) && !uses.hasOffer(requestId, datasetId);
}

const ranks = new Map(matchView.shape.verdict.options.map((verdict, rank) => [verdict, rank]));
const rankOf = (verdict: MatchView['verdict']) => ranks.get(verdict) as number;

function viewOf(
  { datasetId, datasetName, ready }: Candidate,
  columns: MatchView['columns'],
  found: ReturnType<Uses['verdictOf']>,
): MatchView {
  return { datasetId, datasetName, ready, columns, ...found };
}
