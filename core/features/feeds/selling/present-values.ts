/**
 * Shows an owner the value that each column of a feed would get from its series' latest reading.
 * A value far outside the range of the buyer's template usually means that the owner has chosen a wrong unit or series.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { formatDecimal, parseDecimal } from '../../../dataset/decimal.ts';
import type { SeriesSummary } from '../../../dataset/readings/readings.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import { convertReading } from '../../listings/rules/column-notes.ts';
import type { Template } from '../rules/template.ts';
import type { FeedColumn } from './records.ts';

/** A value is far outside a range if it misses the range by more than this part of the range's width. */
const FAR = 0.1;

/** Returns the latest reading of a column's series in the column's unit, or null if there is no such number. */
export function presentValue({ series, kind, unit, converted }: FeedColumn, known: readonly SeriesSummary[]): string | null {
  const reading = kind === 'number' ? parseDecimal(known.find(({ name }) => name === series)?.last ?? '', '.') : null;
  const value = reading && converted ? convertReading(reading, converted, unit) : reading;
  return value ? formatDecimal(value) : null;
}

export const unitSuffix = (unit: string): string => (unit === '' ? '' : ` ${unitForPeople(unit)}`);

export function rangeWarnings(template: Template | undefined, columns: readonly FeedColumn[], known: readonly SeriesSummary[]): Sentence[] {
  return columns.flatMap((column) => {
    const range = template?.promise.between.find(({ title }) => title === column.title);
    const value = presentValue(column, known);
    if (range === undefined || value === null) return [];
    const { title, low, high } = range;
    const margin = FAR * (Number(high) - Number(low));
    if (Number(value) >= Number(low) - margin && Number(value) <= Number(high) + margin) return [];
    return say`Check the series and the unit of "${title}". Its latest value would be sent as ${{ decimal: value }}${unitSuffix(column.unit)}, which is far outside the expected range of ${{ decimal: low }} to ${{ decimal: high }}.`;
  });
}
