/**
 * Fills in the units that an owner's columns lack, using the units that a buyer's conditions (the *requirement*) ask for.
 * A column without a unit cannot meet a condition that has one. The requirement has one *slot* for each requested column.
 */
import { recordedUnit } from '../../dataset/table/conversion.ts';
import { indexOfFact } from '../../dataset/table/facts.ts';
import { type Column, checkColumns, MalformedTable } from '../../dataset/table/table.ts';
import { matcherOf } from './matching.ts';
import type { Requirement } from './requirement.ts';
import type { KnownColumn } from './trial.ts';

/**
 * Returns all columns, with the missing units filled in. Returns null in these cases:
 * - No unit is missing, or a column's title says another unit.
 * - The columns would not meet the requirement even with the requested units.
 * - A requested unit would break a limit of the table format, for example because the column's values would be too large in SI units.
 *
 * `chosen` has the owner's column for each slot. Without it, only a column with the requested title gets a unit.
 */
export function withAskedUnits(requirement: Requirement, known: readonly KnownColumn[], chosen?: readonly number[]): Column[] | null {
  const match = matcherOf(requirement, known, chosen)(known);
  if (match.verdict !== 'no-unit') return null;
  const columns: Column[] = [];
  for (const [position, { facts, ...column }] of known.entries()) {
    const slot = requirement.slots[match.columns.indexOf(position)];
    const unit = slot?.kind === 'number' && column.unit === '' ? slot.unit : column.unit;
    const fact = (name: string) => facts[indexOfFact('number', name) as number] as bigint;
    if (unit !== column.unit && recordedUnit({ ...column, unit }, fact('least'), fact('greatest')) !== unit) return null;
    columns.push({ ...column, unit });
  }
  try {
    checkColumns(columns);
    return columns;
  } catch (error) {
    if (error instanceof MalformedTable) return null;
    throw error;
  }
}
