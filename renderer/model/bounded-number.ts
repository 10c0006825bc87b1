/**
 * Parses and validates the text of a number field.
 * A number that is out of range or has too many decimal places is refused, and never clamped or rounded.
 */
import type { DecimalMark } from '../../core/dataset/decimal.ts';
import { readNumber } from '../../core/dataset/typed/numbers.ts';
import { refusal, type Typed } from '../../core/dataset/typed/typed.ts';

export interface NumberBounds {
  readonly min: number;
  readonly max: number;
  /** The most decimal places. The default allows only whole numbers. */
  readonly decimals?: number;
}

export function readBounded(typed: string, mark: DecimalMark, { min, max, decimals = 0 }: NumberBounds): Typed<number> {
  // A separator at the end is no mistake while the user is still typing.
  const read = readNumber(typed.replace(/^(\d+)[.,]$/, '$1'), mark);
  if (!read.ok) return read;
  const value = Number(read.value);
  if (value < min || value > max) return refusal('range');
  return Number(value.toFixed(decimals)) === value ? { ok: true, value } : refusal('decimals');
}
