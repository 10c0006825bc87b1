/**
 * Finds the columns of a table that a buyer has requested, by comparing their titles. The buyer's conditions (the *requirement*) have one
 * *slot* for each requested column, and the slot's field `asks` holds the requested title.
 */
import type { Column } from '../../dataset/table/table.ts';
import { unitInSi } from '../../dataset/table/units.ts';
import { titleWithoutUnit } from '../../dataset/units/titles.ts';
import { type Requirement, type RequirementSlot, unitAsked } from './requirement.ts';

type Titled = Pick<Column, 'kind' | 'title' | 'unit'>;

/** Normalizes a title for comparison, ignoring case and surrounding spaces. */
export const plain = (text: string) => text.normalize('NFC').trim().toLowerCase();
const isNamed = ({ asks }: RequirementSlot, { title }: Titled) => plain(titleWithoutUnit(title)) === plain(titleWithoutUnit(asks));

/** The rules for matching a column to a slot, from the strictest to the loosest. */
const rules: readonly ((slot: RequirementSlot, column: Titled) => boolean)[] = [
  ({ asks }, { title }) => plain(title) === plain(asks),
  (slot, column) => isNamed(slot, column) && column.unit === unitAsked(slot),
  (slot, column) => isNamed(slot, column) && unitInSi(column.unit).si === unitInSi(unitAsked(slot)).si,
  isNamed,
  // A table has at most one time column, so that column matches even if its title differs.
  ({ kind }) => kind === 'time',
];

/**
 * Returns, for each slot, the position of the column with the requested title, or null if there is no such column.
 * A unit in either title is ignored, so `Pressure` finds `Pressure [bar]`.
 */
export function columnsAsked({ slots }: Requirement, columns: readonly Titled[]): readonly (number | null)[] {
  const chosen: (number | null)[] = slots.map(() => null);
  for (const rule of rules)
    for (const [index, slot] of slots.entries()) {
      if (chosen[index] !== null) continue;
      const found = columns.findIndex((column, position) => column.kind === slot.kind && !chosen.includes(position) && rule(slot, column));
      if (found !== -1) chosen[index] = found;
    }
  return chosen;
}
