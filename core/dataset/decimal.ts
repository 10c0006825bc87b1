/**
 * Exact decimal numbers and their fixed-point form. Nothing here uses binary floating point.
 * Rounding changes a value by at most half a unit in the last decimal place. The rounding error is known exactly.
 */

/** The value `digits * 10^exponent`. */
export interface Decimal {
  readonly digits: bigint;
  readonly exponent: number;
}

export type DecimalMark = '.' | ',';

export const DECIMAL_ZERO: Decimal = { digits: 0n, exponent: 0 };

const NUMBER_TEXT_MAX = 256;
/** No column can hold a value as large as 10^40, so higher powers of ten are never computed. */
const POWER_MAX = 40;

const patterns = {
  '.': /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,4}))?$/,
  ',': /^([+-]?)(\d*)(?:,(\d*))?(?:[eE]([+-]?\d{1,4}))?$/,
} as const satisfies Record<DecimalMark, RegExp>;

/** Parses `-12.5`, `.5`, `5.` and `1e-3`. Returns null for other forms, including thousands separators. */
export function parseDecimal(text: string, mark: DecimalMark): Decimal | null {
  if (text.length > NUMBER_TEXT_MAX) return null;
  const match = patterns[mark].exec(text);
  if (match === null) return null;
  const [, sign, whole = '', fraction = '', power = '0'] = match;
  if (whole === '' && fraction === '') return null;
  const digits = BigInt(whole + fraction);
  return { digits: sign === '-' ? -digits : digits, exponent: Number(power) - fraction.length };
}

/** A fixed-point integer and its rounding error. */
export interface FixedPoint {
  readonly integer: bigint;
  /** The exact rounding error: |value - (integer / 10^scale)|. */
  readonly error: Decimal;
}

/** Returns `round-half-even(value * 10^scale)`. Returns null if `value.digits` would have to be multiplied by more than 10^40. */
export function toFixedPoint(value: Decimal, scale: number): FixedPoint | null {
  const shift = value.exponent + scale;
  if (value.digits === 0n) return { integer: 0n, error: DECIMAL_ZERO };
  if (shift >= 0) return shift > POWER_MAX ? null : { integer: value.digits * 10n ** BigInt(shift), error: DECIMAL_ZERO };
  const magnitude = value.digits < 0n ? -value.digits : value.digits;
  // If |value| * 10^scale is below 0.1, the result is zero. Returning early avoids computing a huge power of ten.
  if (-shift > magnitude.toString().length) return { integer: 0n, error: { digits: magnitude, exponent: value.exponent } };
  const unit = 10n ** BigInt(-shift);
  const remainder = magnitude % unit;
  const floor = magnitude / unit;
  const rounded = 2n * remainder > unit || (2n * remainder === unit && floor % 2n === 1n) ? floor + 1n : floor;
  const error = rounded === floor ? remainder : unit - remainder;
  return { integer: value.digits < 0n ? -rounded : rounded, error: { digits: error, exponent: value.exponent } };
}

/** Returns the smallest number of decimal places needed to write the value exactly. */
export function decimalPlaces(value: Decimal): number {
  if (value.digits === 0n) return 0;
  let places = -value.exponent;
  for (let digits = value.digits; places > 0 && digits % 10n === 0n; digits /= 10n) places--;
  return Math.max(places, 0);
}

/** Returns -1 if `left` is smaller than `right`, 0 if they are equal, and 1 otherwise. */
export function compareDecimals(left: Decimal, right: Decimal): number {
  if (left.digits === 0n || right.digits === 0n || left.digits < 0n !== right.digits < 0n)
    return Math.sign(Number(sign(left.digits) - sign(right.digits)));
  // The signs are equal. Compare the orders of magnitude first, and compare the digits only if the orders are equal.
  const magnitudeDifference = leadingPower(left) - leadingPower(right);
  if (magnitudeDifference !== 0) return Math.sign(magnitudeDifference) * Number(sign(left.digits));
  const shift = left.exponent - right.exponent;
  const difference = shift >= 0 ? left.digits * 10n ** BigInt(shift) - right.digits : left.digits - right.digits * 10n ** BigInt(-shift);
  return Number(sign(difference));
}

/** Formats with a point and without trailing zeros. Very large and very small values use scientific notation. */
export function formatDecimal(value: Decimal): string {
  if (value.digits === 0n) return '0';
  const minus = value.digits < 0n ? '-' : '';
  const stripped = (value.digits < 0n ? -value.digits : value.digits).toString().replace(/0+$/, '');
  const power = leadingPower(value) - 1;
  if (power < -POWER_MAX || power > POWER_MAX)
    return `${minus}${stripped[0]}${stripped.length > 1 ? `.${stripped.slice(1)}` : ''}e${power}`;
  const whole = power < 0 ? '0' : stripped.slice(0, power + 1).padEnd(power + 1, '0');
  const fraction = power < 0 ? '0'.repeat(-power - 1) + stripped : stripped.slice(power + 1);
  return `${minus}${whole}${fraction === '' ? '' : `.${fraction}`}`;
}

function sign(value: bigint): bigint {
  return value > 0n ? 1n : value < 0n ? -1n : 0n;
}

/** Returns the smallest n for which |value| < 10^n. */
function leadingPower(value: Decimal): number {
  return (value.digits < 0n ? -value.digits : value.digits).toString().length + value.exponent;
}
