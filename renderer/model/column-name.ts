/** Formats a column's title with its unit. */
import { unitForPeople } from '../../core/dataset/units/for-people.ts';

/** Appends the unit, unless the title already ends with it. */
export function columnName({ title, unit }: { readonly title: string; readonly unit: string }): string {
  const shown = unitForPeople(unit);
  return shown === '' || [`(${shown})`, `[${shown}]`].some((ending) => title.endsWith(ending)) ? title : `${title} (${shown})`;
}
