/**
 * A proof converts between any two units that have the same SI unit, even if people mean different things by them.
 * This module finds such pairs of a requested and an offered column, so both sides can be told.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import type { Column } from '../../dataset/table/table.ts';
import { unitInSi } from '../../dataset/table/units.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { RequirementSlot } from './words.ts';

/**
 * Says why a proof about this column may not mean what the buyer asked for. The words suit both the owner and the buyer.
 * Returns null if there is no doubt, or if the units cannot be converted at all.
 */
export function unitDoubt(slot: RequirementSlot, { title, unit }: Pick<Column, 'title' | 'unit'>): Sentence | null {
  if (slot.kind !== 'number' || unitInSi(slot.unit).si !== unitInSi(unit).si) return null;
  const [asked, own] = [unitForPeople(slot.unit), unitForPeople(unit)];
  if (slot.unit === unit) return null;
  if (slot.unit === '')
    return say`The request gives no unit for "${slot.asks}", but the column "${title}" is in ${own}. A proof reads the bounds as fractions, where 1 means 100%.`;
  if (unit === '')
    return say`The request asks for "${slot.asks}" in ${asked}, but the column "${title}" has no unit. A proof reads its values as fractions, where 1 means 100%.`;
  if (quantityMeant(slot.unit) !== quantityMeant(unit))
    return say`The request asks for "${slot.asks}" in ${asked}, but the column "${title}" is in ${own}. A proof converts between these units, although they can measure different things.`;
  return null;
}

/**
 * Maps the SI unit of a symbol to a stand-in: energy and power, force with pressure and viscosity, frequency, and volume.
 * The stand-ins are base units, so they do not cancel each other as the symbols do in SI.
 */
const standIns = new Map([
  ['J', 'Gy'],
  ['W', 'Gy'],
  ['N', 'Sv'],
  ['Pa', 'Sv'],
  ['kg.m-1.s-1', 'Sv'],
  ['Hz', 'Bq'],
  ['m3', 'cd'],
]);

/**
 * Returns a key that tells units with the same SI unit apart: N.m from J, V.A from W, /min from Hz, MJ/m3 from MPa, L/km from m2.
 * The key of a ratio is what it is a ratio of, which tells mg/kg from mL/L and from ppm.
 */
function quantityMeant(unit: string): string {
  if (unitInSi(unit).si === '') return unitInSi(unit.split('/')[0] as string).si;
  const marked = unit.replaceAll(/[^./()]+/g, (power) => {
    const [, symbol = '', sign = '', exponent = '1'] = /^(.*?)(?:(-?)([1-9]))?$/su.exec(power) ?? [];
    const { si } = unitInSi(symbol);
    return si === 'm' && exponent === '3' ? `cd${sign}1` : `${standIns.get(si) ?? '%'}${sign}${exponent}`;
  });
  return unitInSi(marked).si;
}
