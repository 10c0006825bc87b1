/**
 * A table stores each number as an integer, with a unit and a number of decimal places per column.
 * A buyer's conditions may use a different unit, so proofs compare both sides in SI units.
 * This module computes the exact conversion from a column's integers to SI (docs/spec/proofs.md, "Units").
 */
import { Encoder } from '../../base/codec.ts';
import { fieldHash } from '../field.ts';
import { greatestCommonDivisor, powerOfTen } from './integers.ts';
import type { Column } from './table.ts';
import { type UnitInSi, unitInSi } from './units.ts';

/**
 * Describes how to convert a stored integer x to SI units: ((x * numerator) + shift) / denominator = (SI value) * 10^18.
 * The fraction is fully reduced, and the denominator is positive.
 */
export interface Conversion {
  readonly quantity: bigint;
  readonly numerator: bigint;
  readonly denominator: bigint;
  readonly shift: bigint;
}

/** Proofs compare readings with the bounds of a condition. Both are first expressed as multiples of 10^-18 of the SI unit. */
export const SI_DECIMALS = 18;
/** The `requirement` circuit can handle only converted values below `VALUE_END`, and denominators below `DENOMINATOR_END`. */
export const VALUE_END = powerOfTen(20 + SI_DECIMALS);
export const DENOMINATOR_END = 1n << 32n;

const none: Conversion = { quantity: 0n, numerator: 1n, denominator: 1n, shift: 0n };

/** Returns the conversion of a column. The conversion depends only on the column's kind, unit and number of decimal places. */
export function conversionOf({ kind, unit, decimals }: Pick<Column, 'kind' | 'unit' | 'decimals'>): Conversion {
  if (kind === 'text') return none;
  const { si, factor, offset } = unitInSi(unit);
  const step = decimals < 0 ? [powerOfTen(-decimals), 1n] : [1n, powerOfTen(decimals)];
  const slope = [factor[0] * (step[0] as bigint) * powerOfTen(SI_DECIMALS), factor[1] * (step[1] as bigint)] as const;
  const start = [offset[0] * powerOfTen(SI_DECIMALS), offset[1]] as const;
  const numerator = slope[0] * start[1];
  const denominator = slope[1] * start[1];
  const shift = start[0] * slope[1];
  const divisor = greatestCommonDivisor(greatestCommonDivisor(numerator, denominator), shift);
  return {
    quantity: quantityOf({ si }),
    numerator: numerator / divisor,
    denominator: denominator / divisor,
    shift: shift / divisor,
  };
}

/** Returns the hash of an SI unit. This hash identifies the measured quantity, such as temperature or pressure. */
export function quantityOf({ si }: Pick<UnitInSi, 'si'>): bigint {
  return fieldHash('vouchsafe:quantity:2', new Encoder().text(si).finish());
}

/**
 * Returns the unit to record for a number column.
 * If the values in SI units would be too large for the circuit, returns the unit in braces, such as `{kW.h}`.
 * A unit in braces is not converted to SI.
 */
export function recordedUnit(column: Pick<Column, 'unit' | 'decimals'>, least: bigint, greatest: bigint): string {
  const { numerator, denominator, shift } = conversionOf({ ...column, kind: 'number' });
  const end = VALUE_END * denominator;
  const fits = [1n, least, greatest].every((integer) => {
    const value = integer * numerator + shift;
    return value < end && value > -end;
  });
  return fits && denominator < DENOMINATOR_END ? column.unit : `{${column.unit}}`;
}
