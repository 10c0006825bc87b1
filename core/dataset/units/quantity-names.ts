/**
 * Derives the physical quantity that a column measures, such as "temperature", from the column's unit.
 * The catalogue of datasets uses these names for its filter and search.
 */
import type { Column } from '../table/table.ts';
import { unitInSi } from '../table/units.ts';

/** One unit of each quantity. */
const examples = {
  temperature: 'K',
  pressure: 'Pa',
  power: 'W',
  energy: 'J',
  voltage: 'V',
  current: 'A',
  frequency: 'Hz',
  speed: 'm/s',
  acceleration: 'm/s2',
  length: 'm',
  mass: 'kg',
  volume: 'm3',
  flow: 'm3/s',
  force: 'N',
  duration: 's',
};
export const namedQuantities = Object.keys(examples);
const names = new Map(Object.entries(examples).map(([name, unit]) => [unitInSi(unit).si, name]));

/** Returns the quantity that a unit measures, or the unit itself if we have no name for the quantity. Returns null for an empty unit. */
export function quantityName(unit: string): string | null {
  return unit === '' ? null : (names.get(unitInSi(unit).si) ?? unit);
}

export function quantitiesOf({ columns }: { readonly columns: readonly Pick<Column, 'kind' | 'unit'>[] }): string[] {
  return columns.flatMap(({ kind, unit }) => (kind === 'number' && quantityName(unit)) || []);
}
