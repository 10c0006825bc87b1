/**
 * Converts the bounds of a buyer's request and the values of an owner's column between their units, for example from bar to psi.
 * The results are only for display, and proofs do not use them. A *slot* holds the conditions for one column, and a *claim* is one bound.
 */
import { decimalText, FIRST_MEASURE, indexOfFact } from '../../dataset/table/facts.ts';
import { floorDivide, powerOfTen } from '../../dataset/table/integers.ts';
import { type Fraction, unitInSi } from '../../dataset/table/units.ts';
import { isSameUnit } from '../../dataset/units/spelling.ts';
import { boundOf, type Claim, type RequirementSlot } from './requirement.ts';

/** The minimum numbers of decimal places and of significant digits in a displayed number. */
export interface Precision {
  readonly decimals: number;
  readonly digits: number;
}

const boundPrecision: Precision = { decimals: 2, digits: 4 };

/**
 * Returns a claim's bound in a column's unit, such as `43.51` for 3 bar and a column in psi.
 * Returns null if the bound is not a measurement, if it is the same number in that unit, or if the units cannot be converted.
 * @param found the column's value, which the rounded bound must not reach or pass unless the exact bound does
 */
export function boundInUnit(slot: RequirementSlot, claim: Claim, unit: string, found?: Fraction): string | null {
  const bound = exactDecimal(boundOf(claim));
  if (slot.kind !== 'number' || bound === null || !isMeasurement(claim)) return null;
  if (unitInSi(slot.unit).si !== unitInSi(unit).si || isSameUnit(slot.unit, unit)) return null;
  return formatRounded(inUnit(bound, slot.unit, unit), boundPrecision, found);
}

/** Returns whether a claim about a number column bounds a measured value, which has a unit, rather than a count. */
export function isMeasurement({ fact }: Claim): boolean {
  return (indexOfFact('number', fact) ?? 0) >= FIRST_MEASURE;
}

/** Converts a value exactly. Both units must have the same SI unit. */
export function inUnit([top, bottom]: Fraction, from: string, to: string): Fraction {
  const a = unitInSi(from);
  const b = unitInSi(to);
  const shift = a.offset[0] * b.offset[1] - b.offset[0] * a.offset[1];
  const scale = bottom * a.factor[1];
  const offsets = a.offset[1] * b.offset[1];
  return [(top * a.factor[0] * offsets + shift * scale) * b.factor[1], scale * offsets * b.factor[0]];
}

/** Parses a decimal such as `-3.5`. Returns null for any other text. */
export function exactDecimal(text: string): Fraction | null {
  const [, whole, decimals = ''] = /^(-?\d+)(?:\.(\d+))?$/.exec(text) ?? [];
  return whole === undefined ? null : [BigInt(`${whole}${decimals}`), powerOfTen(decimals.length)];
}

/** Ends the search for enough digits. If the value equals the one that it is compared with, its decimals may never end, as with 1/3. */
const DECIMALS_MAX = 60;

/**
 * Formats a value as a rounded decimal.
 * If `other` is given, adds digits until rounding does not change whether the value is below, equal to or above `other`.
 */
export function formatRounded(value: Fraction, { decimals, digits }: Precision, other?: Fraction | null): string {
  for (let places = decimals; ; places++) {
    const scale = powerOfTen(places);
    const steps = floorDivide(2n * value[0] * scale + value[1], 2n * value[1]);
    const isPrecise = compareFractions([steps, scale], value) === 0 || steps * steps >= powerOfTen(2 * (digits - 1));
    if (places >= DECIMALS_MAX || (isPrecise && (!other || compareFractions([steps, scale], other) === compareFractions(value, other))))
      return decimalText(steps, places).replace(/(\.\d*[1-9])0+$|\.0+$/, '$1');
  }
}

export function compareFractions([a, b]: Fraction, [c, d]: Fraction): number {
  return Math.sign(Number(a * d - c * b));
}
