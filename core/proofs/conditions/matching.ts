/** Finds the columns of a table that answer a requirement, and says what is missing if there are none. */
import { describe } from '../../dataset/table/commitment.ts';
import type { Column } from '../../dataset/table/table.ts';
import { columnsAsked, type TriedSlot, tryRequirement } from './trial.ts';
import type { Requirement } from './words.ts';

/** A column with its facts. */
export type KnownColumn = Column & { readonly facts: readonly bigint[] };

/** Ordered from best to worst. `other-names` and `no-unit` meet every condition if the owner confirms what the columns measure. */
const verdicts = ['meets', 'other-names', 'no-unit', 'fails', 'no-column'] as const;

export interface Match {
  readonly verdict: (typeof verdicts)[number];
  /** The column that comes closest for each slot. */
  readonly columns: (number | null)[];
}

/** Tries a requirement with these columns for its slots. */
export function tryColumns(
  requirement: Requirement,
  columns: readonly KnownColumn[],
  positions: readonly (number | null)[],
): readonly TriedSlot[] {
  return tryRequirement(
    requirement,
    { columns: columns.map((column) => ({ description: describe(column), facts: column.facts })) },
    positions,
  );
}

/** A column with the requested title always fills its slot. The other slots share the remaining columns. */
export function matchOf(requirement: Requirement, columns: readonly KnownColumn[]): Match {
  const named = columnsAsked(requirement, columns);
  const table = requirement.slots.map((slot, index) =>
    columns.map((column, position): Match['verdict'] => {
      const isNamed = named[index] === position;
      if (column.kind !== slot.kind || (!isNamed && (named[index] !== null || named.includes(position)))) return 'no-column';
      const unit = isNamed && slot.kind === 'number' && column.unit === '' ? slot.unit : column.unit;
      const [tried] = tryColumns({ ...requirement, slots: [slot] }, [{ ...column, unit }], [0]);
      if (tried?.fits !== true) return 'no-column';
      if (!tried.claims.every(({ holds }) => holds)) return 'fails';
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

/** Gives a slot a free column, or one whose slot can move to another (an augmenting path). */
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
