/**
 * Lists the open requests of all buyers for an owner, and ranks them by how well the owner's datasets meet their conditions.
 * It also finds the best datasets for one request, and counts the requests that each dataset could answer.
 */

import type { Hex } from '../../base/bytes.ts';
import { memoized, revisionsOf } from '../../platform/member/home/memo.ts';
import { isOwn, type MemberContext, timeNow, whileOnline } from '../../platform/member/work/member-context.ts';
import { matches, pageOf } from '../../platform/operations/page.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { isEarlierMarket } from '../../platform/rules/authorities/split.ts';
import { histories } from '../datasets/versions.ts';
import {
  type CheckedRequest,
  type KnownRequest,
  requirePublishedRequest,
  verifyOpenRequests,
} from '../market/requests/published-requests.ts';
import { publishedRequestView } from '../market/requests/views.ts';
import { fits, type MatchView, matchingVerdicts, matchView, type OpenRequestView, requestTexts } from '../operations/requests.ts';
import { isNewest } from '../rules/datasets/versions.ts';
import { type DatasetUses, loadDatasetUses } from './dataset-uses.ts';
import { type Candidate, type DatasetMatch, Matcher } from './matcher.ts';

type Open = readonly CheckedRequest[];
type Row = CheckedRequest & Pick<OpenRequestView, 'fit' | 'best'> & { readonly isOffered: boolean };

/** The user's datasets and earlier offers, with which a request is matched. */
interface MatchContext {
  readonly candidates: readonly Candidate[];
  readonly uses: DatasetUses;
  readonly now: bigint;
}

/** The datasets to match. The default is the newest version of each. To a command, every version is a dataset of its own. */
interface Scope {
  readonly only?: Hex | undefined;
  readonly allVersions?: boolean;
}

/** How long a ranking is cached at most. It must expire, because the chain emits no event when an exclusive sale ends. */
const RANKING_SECONDS = 600n;
const openRequestsCache = memoized<Open>();
const rankings = { all: memoized<readonly Row[]>(), ofDataset: memoized<readonly Row[]>() };

export async function openRequests(
  member: MemberContext,
  query: RequestOf<'requirement.open'>,
  allVersions = false,
): Promise<ResponseOf<'requirement.open'>> {
  const { search, filter, unranked } = query;
  const now = await timeNow(member);
  const open = await requestsOpenAt(member, now);
  const rows = unranked
    ? open.map((each): Row => ({ ...each, fit: 'no', best: null, isOffered: false }))
    : await ranking(member, open, now, { only: query.datasetId as Hex | undefined, allVersions });

  const found = rows.filter(
    ({ request, requirement, fit, isOffered }) =>
      (filter !== 'offered' || isOffered) &&
      (filter !== 'can-meet' || fit === 'fits' || fit === 'nearly') &&
      (!search || matches(search, ...requestTexts(request.requestId, requirement))),
  );
  const { items, total } = pageOf(found, query);
  const views = items.map(async ({ fit, best, ...published }) => ({
    requirement: await publishedRequestView(member, published, now),
    fit,
    best,
  }));
  const needsUpdate = open.filter((each) => each.needsUpdate).length;
  return { items: await Promise.all(views), total, open: rows.length, ...(needsUpdate > 0 && { needsUpdate }) };
}

/** Lists the user's datasets, the best match for the request first. */
export async function requestMatches(
  member: MemberContext,
  query: RequestOf<'requirement.matches'>,
  allVersions = false,
): Promise<ResponseOf<'requirement.matches'>> {
  const known = await requirePublishedRequest(member.openHome, query.requestId as Hex);
  const context = await matchContext(member, await timeNow(member), { only: query.datasetId as Hex | undefined, allVersions });
  const matcher = Matcher.of(member);
  const { revision } = matcher;
  const matchOf = await matcher.matches(known, true);
  if (matcher.revision !== revision) member.changed('requirements');
  const candidates = isOwn(member, known.request.buyer) ? [] : context.candidates;
  const views = candidates.map((candidate) => candidateView(candidate, matchOf(candidate), known, context));
  views.sort((left, right) => rankOf(left.verdict) - rankOf(right.verdict));
  return pageOf(views, query);
}

/** Counts, for each dataset, the open requests that it could be offered for. */
export async function wantedCounts(member: MemberContext, datasetIds: readonly string[]): Promise<number[]> {
  const now = await timeNow(member);
  const others = (await requestsOpenAt(member, now)).filter(({ request }) => !isOwn(member, request.buyer));
  if (others.length === 0) return datasetIds.map(() => 0);
  const { candidates, uses } = await matchContext(member, now, { allVersions: true });

  const counts = new Map(datasetIds.map((datasetId) => [datasetId, 0]));
  const counted = candidates.filter(({ datasetId }) => counts.has(datasetId));
  for (const { request, requirement } of others) {
    if (requirement === null) continue;
    const matchOf = await Matcher.of(member).matches({ request, requirement });
    for (const candidate of counted) {
      const { datasetId } = candidate;
      if (isOfferable(request, datasetId, uses.verdictOf({ request, requirement }, datasetId, matchOf(candidate), now).verdict, uses))
        counts.set(datasetId, (counts.get(datasetId) ?? 0) + 1);
    }
  }
  return datasetIds.map((datasetId) => counts.get(datasetId) ?? 0);
}

/** Returns the user's best dataset that could be offered for the request, or null. */
export async function bestMatch(member: MemberContext, known: KnownRequest): Promise<MatchView | null> {
  return (await findBestFit(member, known, await matchContext(member, await timeNow(member)))).best;
}

/** Returns the requests that accept offers, oldest first. Returns the same array until one of them changes. */
async function requestsOpenAt({ openHome, ownerPolicy }: MemberContext, now: bigint): Promise<Open> {
  const { index, network } = openHome;
  const markets = network.markets.flatMap(({ address }) => (isEarlierMarket(network, address) ? [] : address));
  const filter = { openAt: now, markets };
  // The count is part of the cache key, because the chain emits no event when a request expires.
  const counted = await whileOnline(() => index.requests(filter, { limit: 0 }), null);
  if (counted === null) return [];
  return openRequestsCache(openHome, [revisionsOf(openHome).all, counted.total], async () => {
    const { items } = await index.requests(filter);
    return verifyOpenRequests(openHome, (await ownerPolicy.openToAll(items)).reverse());
  });
}

async function matchContext(member: MemberContext, now: bigint, { only, allVersions }: Scope = {}): Promise<MatchContext> {
  const all = await Matcher.of(member).candidates();
  const historyOf = await histories(member.openHome);
  const candidates = all.filter(({ datasetId }) => (only ? datasetId === only : allVersions || isNewest(historyOf, datasetId)));
  return { candidates, uses: await loadDatasetUses(member.openHome), now };
}

/** Sorts the requests by fit, and then by deadline. Omits requests whose description does not match their hash on the chain. */
async function ranking(member: MemberContext, open: Open, now: bigint, scope: Scope): Promise<readonly Row[]> {
  if (open.length === 0) return [];
  const { only } = scope;
  const context = await matchContext(member, now, scope);
  const inputs = [open, context.candidates, context.uses, now / RANKING_SECONDS, only, Matcher.of(member).revision];
  return rankings[only === undefined ? 'all' : 'ofDataset'](member.openHome, inputs, async () => {
    Matcher.of(member).retainOnly(new Set(open.map(({ request }) => request.requestId)));
    const rows: Row[] = [];
    for (const { request, requirement } of open)
      if (requirement !== null)
        rows.push({ request, requirement, ...(await findBestFit(member, { request, requirement }, context, only)) });
    const fitRank = ({ fit }: Row) => fits.indexOf(fit === 'offered' ? 'no' : fit);
    return rows.sort((left, right) => fitRank(left) - fitRank(right) || Number(left.request.deadline - right.request.deadline));
  });
}

/**
 * Finds the user's best dataset for a request, and how well it fits.
 * With `only`, `best` is the match of that dataset, even if it cannot be offered.
 */
async function findBestFit(member: MemberContext, known: KnownRequest, context: MatchContext, only?: Hex) {
  const { candidates, uses } = context;
  const { request } = known;
  if (isOwn(member, request.buyer)) return { fit: 'no', best: null, isOffered: false } as const;
  const matchOf = await Matcher.of(member).matches(known);
  const isOffered = uses.hasOffer(request.requestId, only);

  let best: MatchView | undefined;
  let last: MatchView | undefined;
  for (const candidate of candidates) {
    const match = matchOf(candidate);
    if (only === undefined && rankOf(match.verdict) >= (best ? rankOf(best.verdict) : matchingVerdicts.length)) continue;
    last = candidateView(candidate, match, known, context);
    if (isOfferable(request, candidate.datasetId, last.verdict, uses)) best = last;
    if (best?.verdict === 'meets') break;
  }
  if (best !== undefined) return { fit: best.verdict === 'meets' ? 'fits' : 'nearly', best, isOffered } as const;
  const own = only === undefined ? null : (last ?? null);
  return { fit: isOffered || own?.verdict === 'answered' ? 'offered' : 'no', best: own, isOffered } as const;
}

function isOfferable({ requestId }: KnownRequest['request'], datasetId: Hex, verdict: MatchView['verdict'], uses: DatasetUses): boolean {
  return matchingVerdicts.includes(verdict) && !uses.hasOffer(requestId, datasetId);
}

const ranks = new Map(matchView.shape.verdict.options.map((verdict, rank) => [verdict, rank]));
const rankOf = (verdict: MatchView['verdict']) => ranks.get(verdict) as number;

function candidateView(candidate: Candidate, match: DatasetMatch, known: KnownRequest, { uses, now }: MatchContext): MatchView {
  const { datasetId, datasetName, ready } = candidate;
  return { datasetId, datasetName, ready, columns: match.columns, ...uses.verdictOf(known, datasetId, match, now) };
}
