/**
 * Builds the messages that tell a user how a column was rounded during import.
 * The messages use only the column's metadata, so they reveal no reading.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import { unitForPeople } from '../units/for-people.ts';
import { nameForPeople } from './exported.ts';
import { decimalText } from './facts.ts';
import type { Column } from './table.ts';

/** A step with more decimal places than this is hard to read, so texts count the places instead. */
export const STEP_DECIMALS_MAX = 4;

/** Returns the text that follows "rounded to", such as "the nearest 0.01" or "6 decimal places". */
export function precisionOf(decimals: number): Sentence {
  return decimals > STEP_DECIMALS_MAX ? say`${decimals} decimal places` : say`the nearest ${{ decimal: decimalText(1n, decimals) }}`;
}

/** Returns the step of times that keep `decimals` decimal places of a second, such as `10 µs`. */
export function timeStepOf(decimals: number): Sentence {
  const [unit, places] = decimals > 6 ? ['ns', 9] : decimals > 3 ? ['µs', 6] : ['s', 0];
  return say`${{ decimal: decimalText(1n, decimals - places) }} ${unit}`;
}

/** Returns a note that explains how a column was rounded, or null if the import rounded nothing. */
export function roundingNote({ kind, title, unit, decimals, rounded }: Omit<Column, 'zone'>): Sentence | null {
  if (!rounded) return null;
  if (kind === 'time' || unit === 's{since1970}')
    return say`The times in "${title}" were rounded to the nearest ${timeStepOf(decimals)}. Two times that were closer than that can be equal now.`;
  if (decimals > STEP_DECIMALS_MAX)
    return say`The values in "${nameForPeople({ title, unit })}" were rounded to ${decimals} decimal places.`;
  const size = { decimal: decimalText(1n, decimals) };
  const step = unit === '' ? size : say`${size} ${unitForPeople(unit)}`;
  const example = { decimal: decimalText(4n, decimals + 1) };
  return say`The values in "${title}" were rounded to the nearest ${step}. For example, a value of ${example} would have become 0.`;
}

/**
 * Returns whether a rounding is too small to need a warning.
 * It must keep at least six decimal places, and four significant digits of each of `values`.
 */
export function isFineRounding(decimals: number, values: readonly number[] = []): boolean {
  return decimals >= 6 && values.every((value) => value === 0 || Math.abs(value) >= 10 ** (3 - decimals));
}
