/**
 * A requirement has one *slot* for each column that the buyer requests.
 * This module assigns a column of the owner's table to each slot, and reports how well the table meets the requirement.
 */
import { columnsAsked } from './columns-asked.ts';
import { isMet, type KnownColumn, tryColumns } from './trial.ts';
import { titleAllows } from './unit-doubt.ts';
import type { Requirement } from './words.ts';

/**
 * The possible results of matching, from best to worst.
 * `other-names` means that all conditions are met, but a column does not have the requested title.
 * `no-unit` means that a column has no unit, but all conditions would be met if that column had the requested unit.
 * In both cases, the owner must confirm what the column measures.
 * `doubt` means that a proof is possible only through a conversion of units that the buyer may not mean.
 */
const verdicts = ['meets', 'other-names', 'no-unit', 'doubt', 'fails', 'no-column'] as const;

export interface Match {
  readonly verdict: (typeof verdicts)[number];
  /** For each slot, the position of the column that matches best, or null if no column matches. */
  readonly columns: (number | null)[];
}

/**
 * Finds the best assignment of columns to slots. A slot always gets the column that has the requested title, if there is one.
 * The remaining columns are assigned to the other slots.
 */
export function matchOf(requirement: Requirement, columns: readonly KnownColumn[]): Match {
  const named = columnsAsked(requirement, columns);
  const table = requirement.slots.map((slot, index) =>
    columns.map((column, position): Match['verdict'] => {
      const isNamed = named[index] === position;
      if (column.kind !== slot.kind || (!isNamed && (named[index] !== null || named.includes(position)))) return 'no-column';
      const unit =
        isNamed && slot.kind === 'number' && column.unit === '' && titleAllows(column.title, slot.unit) ? slot.unit : column.unit;
      const [tried] = tryColumns({ ...requirement, slots: [slot] }, [{ ...column, unit }], [0]);
      if (tried?.fits !== true) return 'no-column';
      if (!isMet([tried])) return isMet([tried], true) ? 'doubt' : 'fails';
      if (unit !== column.unit) return 'no-unit';
      return isNamed ? 'meets' : 'other-names';
    }),
  );
  const chosen: (number | null)[] = named.map(() => null);
  for (const [rank, verdict] of verdicts.slice(0, -1).entries()) {
    const options = table.map((row) => row.flatMap((each, position) => (verdicts.indexOf(each) <= rank ? [position] : [])));
    for (const slot of chosen.keys()) if (chosen[slot] === null) assign(slot, options, chosen, new Set());
    if (!chosen.includes(null)) return { verdict, columns: chosen };
  }
  return { verdict: 'no-column', columns: chosen.map((position, slot) => position ?? named[slot] ?? null) };
}

/** Assigns a column to a slot. If no column is free, tries to move another slot to a different column (an augmenting path). */
function assign(slot: number, options: readonly (readonly number[])[], chosen: (number | null)[], visited: Set<number>): boolean {
  if (visited.has(slot)) return false;
  visited.add(slot);
  const own = options[slot] ?? [];
  const found =
    own.find((position) => !chosen.includes(position)) ??
    own.find((position) => assign(chosen.indexOf(position), options, chosen, visited));
  if (found !== undefined) chosen[slot] = found;
  return found !== undefined;
}
