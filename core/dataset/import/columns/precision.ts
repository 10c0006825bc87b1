/**
 * Chooses how many decimal places an imported column keeps. A table stores fixed-point integers with a limited range, so a column with a
 * wide range may have to be rounded. This file also describes that loss to the owner (docs/spec/proofs.md, "The table").
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { compareDecimals, type Decimal, toFixedPoint } from '../../decimal.ts';
import { SPREAD_MAX } from '../../table/constants.ts';
import { recordedUnit } from '../../table/conversion.ts';
import { decimalText } from '../../table/facts.ts';
import { powerOfTen } from '../../table/integers.ts';
import { STEP_DECIMALS_MAX } from '../../table/rounding.ts';
import { type Column, INTEGER_END } from '../../table/table.ts';
import { isConverted, readUnit } from '../../units/spelling.ts';
import { withoutFraction } from '../../units/titles.ts';
import type { Loss } from '../plan.ts';
import type { ColumnRecipe } from '../recipe.ts';
import type { TimeSummary } from '../time/summary.ts';
import { isoTime, type Moment } from '../time/times.ts';
import { cutTo } from './cut-text.ts';
import { countIn, type NumberSummary, plainDecimal } from './numbers.ts';

const DECIMALS_LEAST = -11;
const DECIMALS_MOST = 27;
const NANO_DECIMALS = 9;
const FLOAT_DIGITS = 15;
/** A number that is written with at least this many digits probably comes from floating point. */
const FLOAT32_DIGITS = 6;
/** Smaller numbers are what floating point leaves in place of 0. */
const NOISE_MAX = 1e-12;
/** Fine rounding leaves a reading at least this many steps above 0. */
const FINE_STEPS_MIN = 10_000;
const MILLISECOND_DECIMALS = 3;
const UNIT_BYTES_MAX = 100;
/** A column is stored as text if the absolute value of any of its numbers reaches this limit. */
const NUMBER_END = powerOfTen(20);

/** Returns the minimum and maximum of a column, or null for a text column. */
function valueRangeOf({ kind, numbers, times }: ColumnRecipe): readonly [Decimal, Decimal] | null {
  if (times?.earliest && times.latest) return [decimalOf(times.earliest), decimalOf(times.latest)];
  return kind === 'number' && numbers.least !== null && numbers.greatest !== null ? [numbers.least, numbers.greatest] : null;
}

export function decimalOf({ seconds, nanos }: Moment): Decimal {
  return { digits: BigInt(seconds) * powerOfTen(NANO_DECIMALS) + BigInt(nanos), exponent: -NANO_DECIMALS };
}

/** Returns the decimal places that a column keeps, or null if it is stored as text. This is not for the main time column. */
export function keptDecimals(column: ColumnRecipe): number | null {
  const range = valueRangeOf(column);
  return range === null ? null : fittingDecimals(...range, (column.times ?? column.numbers).decimals);
}

/** Returns what the table holds for a value of a number column, or null if it holds the value unchanged. */
export function roundedIn(column: ColumnRecipe, value: Decimal): Decimal | null {
  const decimals = column.kind === 'number' ? keptDecimals(column) : null;
  return decimals === null ? null : rounded(value, decimals);
}

/**
 * Returns the highest number of decimal places with which a column can store all values from `least` to `greatest`.
 * The result is at most `needed`. Returns null if the values are too large for a number column.
 */
export function fittingDecimals(least: Decimal, greatest: Decimal, needed: number): number | null {
  for (let decimals = Math.min(needed, DECIMALS_MOST); decimals >= DECIMALS_LEAST; decimals--) {
    const low = toFixedPoint(least, decimals)?.integer;
    const high = toFixedPoint(greatest, decimals)?.integer;
    if (low === undefined || high === undefined || low <= -INTEGER_END || high >= INTEGER_END || high - low > SPREAD_MAX) continue;
    const end = decimals >= 0 ? NUMBER_END * powerOfTen(decimals) : NUMBER_END / powerOfTen(-decimals);
    return low > -end && high < end ? decimals : null;
  }
  return null;
}

/** Returns the recorded unit and decimal places of a number column. A unit such as `0.1 °C` becomes `°C` with one more decimal place. */
export function storedUnit(column: ColumnRecipe, spelling: string, kept: number): Pick<Column, 'unit' | 'decimals'> {
  const { places, unit } = withoutFraction(spelling);
  const stored = { unit: cutTo(readUnit(unit, column.name).recorded, UNIT_BYTES_MAX - 2), decimals: kept + places };
  const [least = 0n, greatest = 0n] = valueRangeOf(column)?.map((value) => toFixedPoint(value, kept)?.integer) ?? [];
  return { ...stored, unit: recordedUnit(stored, least, greatest) };
}

/**
 * Proofs about a dataset convert its values to SI units.
 * Returns a note for the owner if this column's unit is known, but its values are too large or too finely divided for that conversion.
 */
export function conversionNotes(column: ColumnRecipe): Sentence[] {
  const { kind, name, unit } = column;
  const kept = kind === 'number' ? keptDecimals(column) : null;
  if (kept === null || unit === null || !isConverted(readUnit(withoutFraction(unit).unit, name).recorded)) return [];
  if (isConverted(storedUnit(column, unit, kept).unit)) return [];
  return [say`Proofs cannot convert the unit of "${name}", because its values are too large or too finely divided in SI units.`];
}

/**
 * Returns how the main time column is stored. It becomes a number column if the gap between two consecutive times is too long for a time
 * column, and a text column if no row has a time.
 */
export function timeStorage({ earliest, latest, decimals: needed, gap: whole }: TimeSummary) {
  if (earliest === null || latest === null) return { kind: 'text', decimals: 0 } as const;
  // If the times have fractions of a second, the real gap can be up to one second longer than its whole seconds.
  const gap = whole + (needed > 0 ? 1 : 0);
  const inSeconds = ({ seconds }: Moment) => decimalOf({ seconds, nanos: 0 });
  if (gap > SPREAD_MAX)
    return { kind: 'number', decimals: fittingDecimals(inSeconds(earliest), inSeconds(latest), 0) ?? DECIMALS_LEAST } as const;
  let decimals = needed;
  while (decimals > 0 && gap * 10 ** decimals > SPREAD_MAX) decimals--;
  return { kind: 'time', decimals } as const;
}

/** Returns whether the numbers cannot all be stored exactly. */
export function needsRounding({ least, greatest, decimals: needed, finest }: NumberSummary): boolean {
  if (least === null || greatest === null || finest === null) return false;
  const decimals = fittingDecimals(least, greatest, needed);
  return decimals === null || rounded(finest, decimals) !== null;
}

/**
 * Returns whether storing the numbers changes real readings, and not only the last digits of floating point.
 * It does if they have a fixed, short resolution, or if many of them keep fewer than five digits.
 */
export function needsCoarseRounding(numbers: NumberSummary): boolean {
  const { least, greatest, smallest, finest, decimals: needed } = numbers;
  if (least === null || greatest === null || smallest === null || finest === null || !needsRounding(numbers)) return false;
  const decimals = fittingDecimals(least, greatest, needed);
  const digitsOf = ({ digits }: Decimal) => String(digits).replaceAll(/^-|0+$/g, '').length;
  if (decimals === null || (needed <= STEP_DECIMALS_MAX && digitsOf(finest) < FLOAT_DIGITS)) return true;
  const readings = numbers.bands.filter(({ far }) => Math.abs(far) > NOISE_MAX);
  const harmed = readings.filter(({ far }) => Math.abs(far) < FINE_STEPS_MIN / 10 ** decimals);
  // While a machine is idle, a computed value is noise near 0, and that may be most of the time.
  const mayBeNoise = decimals >= STEP_DECIMALS_MAX && digitsOf(smallest) >= FLOAT32_DIGITS;
  return countIn(harmed) > countIn(readings) * (mayBeNoise ? 0.9 : 0.1);
}

/** States what storing a column changes, with an example from the file. */
export function lossOf(column: ColumnRecipe): Loss | null {
  const { name, numbers, times } = column;
  const decimals = keptDecimals(column);
  if (times !== null) return decimals === null ? null : timeLoss(name, times, decimals);
  const { least, greatest, smallest, finest } = numbers;
  if (column.kind !== 'number' || least === null || greatest === null || smallest === null || finest === null) return null;
  const from = exact(withoutFloatNoise(least));
  const to = exact(withoutFloatNoise(greatest));
  const loss = (kind: string, about: Sentence): Loss => ({ ...about, topic: [kind, name], needsAnswer: needsCoarseRounding(numbers) });
  if (decimals === null)
    return loss('too-large', say`The column "${name}" is stored as text, because its numbers are too large: from ${from} to ${to}.`);
  // Choose an example of the rounding. Prefer the value nearest to 0, which loses the most in proportion.
  // Otherwise take `finest`, the value with the most decimal places, which changes if any value does.
  const value = rounded(smallest, decimals) === null ? finest : smallest;
  const stored = rounded(value, decimals);
  if (stored === null) return null;
  // The example keeps all its digits if only the last ones change.
  const example = exact(compareDecimals(withoutFloatNoise(value), stored) === 0 ? value : withoutFloatNoise(value));
  const step = { decimal: decimalText(1n, decimals) };
  const toPlaces = say`The column "${name}" is rounded to ${decimals} decimal places: ${example} becomes ${exact(stored)}. More places do not fit its range from ${from} to ${to}.`;
  const toSteps = say`The column "${name}" is rounded to the nearest ${step}: ${example} becomes ${exact(stored)}. More digits do not fit its range from ${from} to ${to}.`;
  return decimals > STEP_DECIMALS_MAX ? loss('rounded-to-places', toPlaces) : loss('rounded-to-steps', toSteps);
}

/** Drops the decimal places after the 15th digit. They are the noise of floating point, which writes 0.3 as 0.30000000000000004. */
function withoutFloatNoise(value: Decimal): Decimal {
  const wholeDigits = String(value.digits).replace('-', '').length + value.exponent;
  return rounded(value, Math.max(0, FLOAT_DIGITS - wholeDigits)) ?? value;
}

/** Like {@link lossOf}, for a column of times that keeps `decimals` decimal places of a second. */
export function timeLoss(name: string, { finest }: TimeSummary, decimals: number): Loss | null {
  const stored = finest === null ? null : rounded(decimalOf(finest), decimals);
  if (finest === null || stored === null) return null;
  const nanos = stored.digits * powerOfTen(NANO_DECIMALS - decimals);
  const rest = ((nanos % 10n ** 9n) + 10n ** 9n) % 10n ** 9n;
  const after = isoTime({ seconds: Number((nanos - rest) / 10n ** 9n), nanos: Number(rest) }, 0);
  const step = { decimal: decimalText(1n, decimals) };
  const about = say`The times in "${name}" are rounded to the nearest ${step} s, because some lie far apart: ${isoTime(finest, 0)} becomes ${after}. Different times can become equal.`;
  return { ...about, topic: ['rounded-times', name], needsAnswer: decimals < MILLISECOND_DECIMALS };
}

/** Returns the rounded value, or null if rounding does not change it. */
function rounded(value: Decimal, decimals: number): Decimal | null {
  const stored = { digits: toFixedPoint(value, decimals)?.integer ?? 0n, exponent: -decimals };
  return compareDecimals(stored, value) === 0 ? null : stored;
}

/** Formats a value with all its digits, for use in a message. */
export function exact(value: Decimal): { readonly decimal: string } {
  const text = plainDecimal(value);
  return { decimal: text.length > 40 ? `${value.digits}e${value.exponent}` : text };
}
