/**
 * Converts the result of a dry run for display. A dry run checks locally whether a table meets the conditions of a request.
 * Each slot is one column that the request asks for, and its claims are the conditions on that column.
 */

import { clipped } from '../../base/visible-text.ts';
import type { Column } from '../../dataset/table/table.ts';
import { isMet, type TriedSlot } from '../../proofs/conditions/trial.ts';
import { tableColumnView } from '../operations/datasets.ts';
import type { DryRunView } from '../operations/requests.ts';

export function trialView(slots: readonly TriedSlot[], columns: readonly Column[]): DryRunView {
  return {
    holds: isMet(slots, true),
    slots: slots.map(({ position, fits, doubt, claims, tests }) => ({
      column: position,
      fits,
      // Report a doubt only for a column that fits.
      // If the request has a misread unit, the screen already shows a warning above the dry run.
      doubt: fits ? doubt : null,
      claims: claims.map(({ holds, found, own }) => ({
        holds,
        found: found && clipped(found, 400),
        own: own && { bound: clipped(own.bound, 400), found: clipped(own.found, 400) },
      })),
      tests: tests.map(({ faults, ...test }) => ({ ...test, faults: [...faults] })),
    })),
    columns: columns.map(tableColumnView),
  };
}
