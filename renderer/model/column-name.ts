/** Formats a column's title with its unit. */
import { nameForPeople as columnName } from '../../core/dataset/table/exported.ts';
import { unitForPeople } from '../../core/dataset/units/for-people.ts';

export { columnName };

/** Returns the unit to show beside a title. It is empty if the title already has the unit. */
export function unitDetail(title: string, unit: string): string {
  return columnName({ title, unit }) === title ? '' : unitForPeople(unit);
}
