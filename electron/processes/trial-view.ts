/** Builds the view of a dry run. A dry run checks locally whether a table meets the conditions of a request. */
import type { Column } from '../../core/dataset/table/table.ts';
import { isMet, type TriedSlot } from '../../core/proofs/conditions/trial.ts';
import type { DryRunView } from '../views.ts';
import { clipped, tableColumnView } from './data-columns.ts';

export function trialView(slots: readonly TriedSlot[], columns: readonly Column[]): DryRunView {
  return {
    holds: isMet(slots),
    slots: slots.map(({ position, fits, claims }) => ({
      column: position,
      fits,
      claims: claims.map(({ holds, found }) => ({ holds, found: found === null ? null : clipped(found, 400) })),
    })),
    columns: columns.map(tableColumnView),
  };
}
