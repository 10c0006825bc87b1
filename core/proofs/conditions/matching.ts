/**
 * Checks whether an owner's table fits a buyer's conditions (the *requirement*).
 * A requirement has one *slot* for each column that the buyer requests.
 * This module assigns a column of the table to each slot, and reports how well the columns' titles, units and statistics (*facts*) match.
 */
import type { Column } from '../../dataset/table/table.ts';
import { columnsAsked } from './columns-asked.ts';
import { type EncodedSlot, encodeSlots } from './encoding.ts';
import type { Requirement, RequirementSlot } from './requirement.ts';
import { areSimilarNames } from './similar-names.ts';
import { claimTest, greatestOf, type KnownColumn } from './trial.ts';
import { titleAllows, unitDoubt } from './unit-doubt.ts';

/**
 * The possible results of matching, from best to worst.
 * `other-names` means that all conditions are met, but a column has only a similar title or a fitting unit.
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

/** Says whether the column at `position` is known to fail a quality test of a slot. The facts do not show that. */
type FailsTests = (slot: number, position: number) => boolean;

/** Returns whether the values meet the conditions. Names and units may still need the owner's confirmation. */
export function meetsConditions({ verdict }: Match): boolean {
  return verdict !== 'fails' && verdict !== 'no-column';
}

/**
 * Finds the best assignment of columns to slots. A slot always gets the column that has the requested title, if there is one.
 * The remaining columns are assigned to the other slots.
 */
export function matchOf(requirement: Requirement, columns: readonly KnownColumn[], failsTests?: FailsTests): Match {
  return matcherOf(requirement, columns)(columns, failsTests);
}

/**
 * Prepares {@link matchOf} for many tables that all have the columns `headings`, such as the daily files of one machine.
 * Titles and units are compared once. Each table then costs only the comparison of its facts with the bounds.
 * `titleMatches` has, for each slot, the position of the column that counts as having the requested title, or null.
 */
export function matcherOf(
  requirement: Requirement,
  headings: readonly Column[],
  titleMatches = columnsAsked(requirement, headings),
): (columns: readonly KnownColumn[], failsTests?: FailsTests) => Match {
  const encoded = encodeSlots(requirement);
  const tests = requirement.slots.flatMap((slot, index) =>
    headings.flatMap((heading, position) => {
      const isNamed = titleMatches[index] === position;
      if (heading.kind !== slot.kind || (!isNamed && (titleMatches[index] !== null || titleMatches.includes(position)))) return [];
      const test = columnTest(slot, encoded[index] as EncodedSlot, heading, isNamed);
      return test === null ? [] : [{ index, position, test }];
    }),
  );
  const matches = new Map<string, Match>();
  return (columns, failsTests) => {
    const found = tests.map(({ index, position, test }) =>
      failsTests?.(index, position) ? 'fails' : test(columns[position] as KnownColumn),
    );
    return matches.getOrInsertComputed(found.join(), () => {
      const table = titleMatches.map(() => headings.map((): Match['verdict'] => 'no-column'));
      for (const [testIndex, { index, position }] of tests.entries())
        table[index]?.splice(position, 1, found[testIndex] as Match['verdict']);
      return bestAssignment(table, titleMatches);
    });
  };
}

/** Returns a function that gives the verdict on one column for one slot. Returns null if no column with this heading fits. */
function columnTest(slot: RequirementSlot, encodedSlot: EncodedSlot, heading: Column, isNamed: boolean) {
  const lacksUnit = isNamed && slot.kind === 'number' && heading.unit === '' && titleAllows(heading.title, slot.unit);
  const withUnit = lacksUnit ? { ...heading, unit: slot.unit } : heading;
  const meets = claimTest(encodedSlot, withUnit);
  if (meets === null) return null;
  // A column with another title needs a fitting unit or a similar name, because values within the bounds do not show what the column
  // measures.
  const hasFittingUnit = slot.kind === 'number' && slot.unit !== '' && heading.unit !== '';
  if (!isNamed && !hasFittingUnit && !areSimilarNames(slot.asks, heading.title)) return null;
  const claims = encodedSlot.claims.slice(0, slot.claims.length);
  // Low values can make a unit doubtful: a few kelvins are probably a temperature difference. To avoid that check for every table, try both
  // extremes as the column's maximum once. Infinity shows whether there is always a doubt, and -Infinity whether there can be one.
  const [isDoubtful, mayBeDoubtful] = [Infinity, -Infinity].map((greatest) => unitDoubt(slot, withUnit, greatest) !== null);
  return (column: KnownColumn): Match['verdict'] => {
    if (!claims.every((claim) => meets(claim, column.facts))) return 'fails';
    if (isDoubtful || (mayBeDoubtful && unitDoubt(slot, withUnit, greatestOf(column)) !== null)) return 'doubt';
    if (withUnit.unit !== heading.unit) return 'no-unit';
    return isNamed ? 'meets' : 'other-names';
  };
}

/**
 * Assigns a different column to each slot, so that the worst verdict is as good as possible.
 * `table` has the verdict for each slot and each column.
 */
function bestAssignment(table: readonly (readonly Match['verdict'][])[], titleMatches: readonly (number | null)[]): Match {
  const chosen: (number | null)[] = titleMatches.map(() => null);
  for (const [rank, verdict] of verdicts.slice(0, -1).entries()) {
    const options = table.map((row) => row.flatMap((each, position) => (verdicts.indexOf(each) <= rank ? [position] : [])));
    for (const slot of chosen.keys()) if (chosen[slot] === null) assign(slot, options, chosen, new Set());
    if (!chosen.includes(null)) return { verdict, columns: chosen };
  }
  return { verdict: 'no-column', columns: chosen.map((position, slot) => position ?? titleMatches[slot] ?? null) };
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
