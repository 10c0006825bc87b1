/** A column's title with its unit, as people read it. */
import { unitForPeople } from '../../core/dataset/import/units.ts';

/** Many files have the unit in the title already. */
export function columnName({ title, unit }: { readonly title: string; readonly unit: string }): string {
  const shown = unitForPeople(unit);
  return shown === '' || [`(${shown})`, `[${shown}]`].some((ending) => title.endsWith(ending)) ? title : `${title} (${shown})`;
}
