/** Ranks and filters open requests by how well the user's datasets fit them. */

import type { ColumnView } from '../../../core/operations/datasets.ts';
import type { OfferView } from '../../../core/operations/offers.ts';
import { type MatchView, matchingVerdicts, matchView, type RequirementView } from '../../../core/operations/requests.ts';
import { isPast } from '../../../core/sharing/terms.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { type AskedRange, slotRange } from '../received/asked-range.ts';

/** A buyer's request, with the match result for each of the user's datasets. */
export type OpenRequirement = ResponseOf<'requirement.open'>[number];

/**
 * How well a dataset fits a request. `nearly` means that the dataset's values meet the conditions, but the owner cannot offer it yet.
 * For example, the owner must first record the dataset or confirm which columns to offer.
 */
export type Fit = 'fits' | 'nearly' | 'no';

export function fitOf({ verdict, ready }: MatchView): Fit {
  if (verdict === 'meets' && ready) return 'fits';
  return matchingVerdicts.includes(verdict) ? 'nearly' : 'no';
}

const order: readonly Fit[] = ['fits', 'nearly', 'no'];
const rankOf = ({ verdict, ready }: MatchView) => 2 * matchView.shape.verdict.options.indexOf(verdict) + (ready ? 0 : 1);

/**
 * Returns the ids of requests for which the user has made an offer, of any dataset or of `datasetId`.
 * An offer does not count if it ended unsold, because the user can make that offer again.
 */
export function offeredRequests(offers: readonly OfferView[], datasetId: string | null): ReadonlySet<string> {
  const own = offers.filter(({ side, chainState }) => side === 'owner' && chainState !== 'unsold');
  return new Set(own.filter((offer) => datasetId === null || offer.datasetId === datasetId).map(({ requestId }) => requestId));
}

/**
 * Returns the requests for which the user has a suitable dataset: one whose `Fit` is `fits` or `nearly`.
 * A dataset does not count for a request for which it is already offered.
 */
export function matchingRequests(all: readonly OpenRequirement[], offers: readonly OfferView[]): readonly OpenRequirement[] {
  const left = all.map(({ requirement, matches }) => {
    const made = offers.filter(({ requestId }) => requestId === requirement.requestId);
    return { requirement, matches: matches.filter(({ datasetId }) => offeredRequests(made, datasetId).size === 0) };
  });
  return listed(left, 'can-meet', new Set());
}

/** Returns all requests. Each request keeps only its match result for the dataset `datasetId`. */
export function forDataset(all: readonly OpenRequirement[], datasetId: string): readonly OpenRequirement[] {
  return all.map(({ requirement, matches }) => ({ requirement, matches: matches.filter((match) => match.datasetId === datasetId) }));
}

/** Adds the field `fit` to each match, and sorts the matches from best to worst. */
export function rankedMatches(matches: readonly MatchView[]): readonly (MatchView & { readonly fit: Fit })[] {
  return matches
    .map((match) => ({ ...match, fit: fitOf(match) }))
    .toSorted((left, right) => rankOf(left) - rankOf(right) || left.datasetName.localeCompare(right.datasetName));
}

export function bestFit(matches: readonly MatchView[]): Fit {
  return rankedMatches(matches)[0]?.fit ?? 'no';
}

export type RequirementFilter = 'all' | 'can-meet' | 'offered';

/** Filters the requests and sorts them, best fit first. Among requests that fit equally well, the earliest deadline comes first. */
export function listed(
  all: readonly OpenRequirement[],
  filter: RequirementFilter,
  offered: ReadonlySet<string>,
): readonly OpenRequirement[] {
  const passes = ({ requirement, matches }: OpenRequirement) => {
    if (filter === 'offered') return offered.has(requirement.requestId);
    return filter === 'all' || bestFit(matches) !== 'no';
  };
  return all
    .filter(passes)
    .toSorted(
      (left, right) =>
        order.indexOf(bestFit(left.matches)) - order.indexOf(bestFit(right.matches)) ||
        left.requirement.terms.deadline - right.requirement.terms.deadline,
    );
}

/** Returns why the user cannot offer any dataset for this request, or null if offers are possible. */
export function closedBecause(
  { mine, state, terms, words }: RequirementView,
  nowSeconds: number,
): 'mine' | 'closed' | 'over' | 'no-words' | null {
  if (mine) return 'mine';
  if (isPast(terms.deadline, nowSeconds)) return 'over';
  if (state !== 'open') return 'closed';
  return words === null ? 'no-words' : null;
}

/** For one dataset column, returns the value range that each open request asks for. The best-fitting request comes first. */
export function rangesAsked(
  all: readonly OpenRequirement[],
  datasetId: string,
  { source, unit }: Pick<ColumnView, 'source' | 'unit'>,
): { readonly requirement: RequirementView; readonly range: AskedRange }[] {
  return listed(forDataset(all, datasetId), 'all', new Set()).flatMap(({ requirement, matches: [match] }) => {
    const range = match && slotRange(requirement.words?.slots[match.columns.indexOf(source)], unit);
    return range === undefined ? [] : [{ requirement, range }];
  });
}
