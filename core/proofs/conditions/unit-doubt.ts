/**
 * Detects unit conversions that a buyer probably does not intend.
 * A proof converts between any two units that have the same SI unit, even if they measure different things, such as N.m (torque) and J
 * (energy). This module compares a requested column (a *slot*) with an offered column, and returns a warning for both sides.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import type { Column } from '../../dataset/table/table.ts';
import { unitInSi } from '../../dataset/table/units.ts';
import { differenceIn } from '../../dataset/units/differences.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { isConverted, isSameUnit, readUnit } from '../../dataset/units/spelling.ts';
import { unitInName } from '../../dataset/units/titles.ts';
import { isMeasurement } from './in-unit.ts';
import { boundOf, type RequirementSlot } from './requirement.ts';

type Titled = Pick<Column, 'title' | 'unit'>;

/** Few sensors measure temperatures below this many kelvins, so smaller figures are probably differences. */
const COLDEST_PLAUSIBLE_KELVIN = 150;

/**
 * Explains why a proof about this column may not mean what the buyer asked for. The message suits both the owner and the buyer.
 * Returns null if there is no doubt, or if the units cannot be converted at all.
 * @param greatest the column's greatest value, which only the owner knows
 */
export function unitDoubt(slot: RequirementSlot, { title, unit }: Titled, greatest?: number): Sentence | null {
  if (slot.kind !== 'number' || unitInSi(slot.unit).si !== unitInSi(unit).si) return null;
  const requestedUnit = unitForPeople(slot.unit);
  const offeredUnit = unitForPeople(unit);
  const inTitle = unitInName(title);
  const inRequest = unitInName(slot.asks);
  if (inTitle !== null && isConverted(unit) && unit !== '' && !titleAgreesWithUnit(inTitle, title, unit, slot.unit))
    return say`The title of the column "${title}" says ${inTitle}, but the column is recorded in ${offeredUnit}. A proof uses the recorded unit.`;
  if (slot.unit === '' && unit === '' && inTitle !== null && inRequest !== null)
    return isSameUnit(readUnit(inTitle, title).recorded, readUnit(inRequest, slot.asks).recorded)
      ? null
      : say`The names "${slot.asks}" and "${title}" say different units, but neither unit is recorded. A proof compares the numbers without converting them.`;
  if (slot.unit === unit) return null;
  if (slot.unit === '')
    return say`The request gives no unit for "${slot.asks}", but the column "${title}" is in ${offeredUnit}. A proof reads the bounds as fractions, where 1 means 100%.`;
  if (unit === '')
    return say`The request asks for "${slot.asks}" in ${requestedUnit}, but the column "${title}" has no unit. A proof reads its values as fractions, where 1 means 100%.`;
  if (quantityMeant(slot.unit) !== quantityMeant(unit))
    return say`The request asks for "${slot.asks}" in ${requestedUnit}, but the column "${title}" is in ${offeredUnit}. A proof converts between these units, although they can measure different things.`;
  if (unitInSi(unit).si !== 'K' || (!hasOffset(slot.unit) && !hasOffset(unit))) return null;
  const bounds = slot.claims.filter(isMeasurement).map((claim) => Number(boundOf(claim)));
  const isCold =
    slot.unit === 'K'
      ? bounds.length > 0 && Math.max(...bounds) < COLDEST_PLAUSIBLE_KELVIN
      : unit === 'K' && (greatest ?? COLDEST_PLAUSIBLE_KELVIN) < COLDEST_PLAUSIBLE_KELVIN;
  return isCold || [slot.asks, title].some((name) => differenceIn(name) !== 'no')
    ? say`"${slot.asks}" in ${requestedUnit} or the column "${title}" in ${offeredUnit} seems to be a temperature difference. A proof converts temperatures, where 0 °C is 32 °F and 273.15 K. That is wrong for a difference.`
    : null;
}

/** Returns whether a column that has no unit may be given `unit`, without overruling its title. */
export function titleAllows(title: string, unit: string): boolean {
  const inTitle = unitInName(title);
  if (inTitle === null) return !hasOffset(unit) || differenceIn(title) !== 'yes';
  return readUnit(inTitle, title).meanings.some((code) => isSameUnit(code, unit));
}

/** Returns whether a unit's zero differs from that of its SI unit, as for °C and °F. */
function hasOffset(unit: string): boolean {
  return unitInSi(unit).offset[0] !== 0n;
}

/**
 * Returns whether the unit spelled in a column's title agrees with the column's recorded unit. A spelling can be ambiguous.
 * If the proof must convert to another unit, only the likeliest meaning counts.
 */
function titleAgreesWithUnit(spelling: string, title: string, unit: string, requestedUnit: string): boolean {
  const meanings = [...readUnit(spelling, title).meanings, ...readUnit(spelling).meanings];
  // For temperatures, all meanings count, because `unitDoubt` checks separately whether the column is a temperature difference.
  const counted = unit === requestedUnit || unitInSi(unit).si === 'K' ? meanings : meanings.slice(0, 1);
  return meanings.length === 0 || counted.some((code) => isSameUnit(code, unit));
}

/**
 * In SI, different quantities can reduce to the same unit, as N.m and J do. To keep them apart, `quantityMeant` replaces each family of
 * units with an unrelated placeholder, which counts as a base unit and so does not cancel against the others. The four families are energy
 * and power; force, pressure and viscosity; frequency; and volume. The keys are SI units.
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
 * Returns a key that distinguishes units with the same SI unit: N.m from J, V.A from W, /min from Hz, MJ/m3 from MPa, L/km from m2.
 * For a dimensionless ratio, the key is the SI unit of the numerator, which distinguishes mg/kg from mL/L and from ppm.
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
