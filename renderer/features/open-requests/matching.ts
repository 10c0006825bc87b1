/**
 * Helpers for the screens on which an owner compares its datasets with buyers' requests. They work out whether a request still accepts
 * offers, whether a dataset lacks only units, and which value ranges buyers ask for. A slot is one column that a request asks for.
 */

import { isPast } from '../../../core/base/durations.ts';
import { misreadUnit } from '../../../core/proofs/conditions/asked-unit.ts';
import type { ColumnView } from '../../../core/trade/operations/datasets.ts';
import type { DryRunView, OpenRequestView, RequirementDescriptionView, RequirementView } from '../../../core/trade/operations/requests.ts';
import { type AskedRange, slotRange } from '../received/asked-range.ts';

/** Returns why the user cannot offer any dataset for this request, or null if offers are possible. */
export function closedBecause(
  { mine, state, terms, words, marketClosed }: RequirementView,
  nowSeconds: number,
): 'mine' | 'closed' | 'over' | 'no-words' | null {
  if (mine) return 'mine';
  if (isPast(terms.deadline, nowSeconds)) return 'over';
  if (state !== 'open') return 'closed';
  return words === null || marketClosed ? 'no-words' : null;
}

/** Returns whether missing units are the only reason why the tried columns do not measure what the request asks for. */
export function lacksOnlyUnits(requirement: RequirementDescriptionView, { slots, columns }: DryRunView): boolean {
  const unfit = requirement.slots.flatMap((slot, index) =>
    slots[index]?.fits ? [] : { slot, own: columns.find(({ source }) => source === slots[index]?.column) },
  );
  return (
    unfit.length > 0 &&
    unfit.every(({ slot, own }) => slot.kind === 'number' && slot.unit !== '' && misreadUnit(slot) === null && own?.unit === '')
  );
}

/**
 * Returns the value range that each open request asks of one dataset column.
 * The requests in `open` must have been matched against that column's dataset.
 */
export function rangesAsked(
  open: readonly OpenRequestView[],
  { source, unit }: Pick<ColumnView, 'source' | 'unit'>,
): { readonly requirement: RequirementView; readonly range: AskedRange }[] {
  return open.flatMap(({ requirement, best }) => {
    const range = best === null ? undefined : slotRange(requirement.words?.slots[best.columns.indexOf(source)], unit);
    return range === undefined ? [] : [{ requirement, range }];
  });
}
