/** How open requirements stand to the user's datasets: which can be met, what an offer needs, and how they are ordered. Pure. */

import { isPast } from '../../../core/sharing/terms.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import {
  type ColumnView,
  type MatchView,
  matchingVerdicts,
  matchView,
  type OfferView,
  type RequirementView,
} from '../../../electron/views.ts';
import { type AskedRange, slotRange } from '../received/asked-range.ts';

/** A requirement of others with the user's datasets beside it. */
export type OpenRequirement = ResponseOf<'requirement.open'>[number];

/** `nearly`: the owner can do what is missing. */
export type Fit = 'fits' | 'nearly' | 'no';

/** How one dataset fits. */
export function fitOf({ verdict, ready }: MatchView): Fit {
  if (verdict === 'meets' && ready) return 'fits';
  return matchingVerdicts.includes(verdict) ? 'nearly' : 'no';
}

const order: readonly Fit[] = ['fits', 'nearly', 'no'];
const rankOf = ({ verdict, ready }: MatchView) => 2 * matchView.shape.verdict.options.indexOf(verdict) + (ready ? 0 : 1);

/** The requests that have an offer of the user. One that ended unsold can be made again. */
export function offeredRequests(offers: readonly OfferView[]): ReadonlySet<string> {
  return new Set(offers.filter(({ side, chainState }) => side === 'owner' && chainState !== 'unsold').map(({ requestId }) => requestId));
}

/** The requests that some dataset fits or nearly fits, and that have no offer of the user. */
export function matchingRequests(all: readonly OpenRequirement[], offers: readonly OfferView[]): readonly OpenRequirement[] {
  const offered = offeredRequests(offers);
  return listed(all, 'can-meet', offered).filter(({ requirement }) => !offered.has(requirement.requestId));
}

/** The requests as they stand to one dataset alone. */
export function forDataset(all: readonly OpenRequirement[], datasetId: string): readonly OpenRequirement[] {
  return all.map(({ requirement, matches }) => ({ requirement, matches: matches.filter((match) => match.datasetId === datasetId) }));
}

/** The datasets, best first, each with its fit. */
export function rankedMatches(matches: readonly MatchView[]): readonly (MatchView & { readonly fit: Fit })[] {
  return matches
    .map((match) => ({ ...match, fit: fitOf(match) }))
    .toSorted((left, right) => rankOf(left) - rankOf(right) || left.datasetName.localeCompare(right.datasetName));
}

/** The best fit among the user's datasets. */
export function bestFit(matches: readonly MatchView[]): Fit {
  return rankedMatches(matches)[0]?.fit ?? 'no';
}

/** Which requirements a list shows. */
export type RequirementFilter = 'all' | 'can-meet' | 'offered';

/** The requirements under a filter: those that can be met first, then the ones that end sooner. */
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

/** Why no offer can be made for a request now, whatever the data; null when one can. */
export function closedBecause(
  { mine, state, terms, words }: RequirementView,
  nowSeconds: number,
): 'mine' | 'closed' | 'over' | 'no-words' | null {
  if (mine) return 'mine';
  if (isPast(terms.deadline, nowSeconds)) return 'over';
  if (state !== 'open') return 'closed';
  return words === null ? 'no-words' : null;
}

/** The ranges that open requests ask of one column of a dataset, the best fit first. */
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
