/** Tells a buyer what the import's rounding did to a column. The text follows from the column's description, so it reveals no reading. */
import { type Sentence, say } from '../../base/sentence.ts';
import { unitForPeople } from '../units/for-people.ts';
import { decimalText } from './facts.ts';
import type { Column } from './table.ts';

/** Returns null if the import rounded nothing. */
export function roundingNote({ kind, title, unit, decimals, rounded }: Omit<Column, 'zone'>): Sentence | null {
  if (!rounded) return null;
  const size = { decimal: decimalText(1n, decimals) };
  if (kind === 'time' || unit === 's{since1970}')
    return say`The times in "${title}" were rounded to steps of ${say`${size} ${'s'}`}. Two times that were closer than that can be equal now.`;
  // A step with this many zeros is hard to read.
  if (decimals > 4)
    return say`The values in "${unit === '' ? title : `${title} (${unitForPeople(unit)})`}" were rounded to ${decimals} decimal places.`;
  const step = unit === '' ? size : say`${size} ${unitForPeople(unit)}`;
  const example = { decimal: decimalText(4n, decimals + 1) };
  return say`The values in "${title}" were rounded to steps of ${step}. For example, a value of ${example} would have become 0.`;
}
