/**
 * If a source does not state the unit of a series, its owner is usually asked to confirm the template's unit. This file notices when the
 * series' latest value speaks for another unit, such as 170 for a range of 0 to 110 °C. The owner still has to name the unit.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { type Decimal, formatDecimal, parseDecimal } from '../../../dataset/decimal.ts';
import type { SeriesSummary } from '../../../dataset/readings/readings.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import { convertReading } from '../../listings/rules/column-notes.ts';
import { isOrdered, type Template, type TemplateColumn } from './template.ts';
import { rangeOf } from './template-extremes.ts';
import { matchSeries } from './template-series.ts';

/** The units that are most often confused. The first one that fits is suggested. */
const CANDIDATES = ['°C', '°F', 'K', 'bar', 'psi', 'kPa'];

/** Some of a template's columns, with its ranges if the caller has them. */
export type AskedColumns = Pick<Template, 'columns'> & Partial<Pick<Template, 'promise'>>;

/** Returns another unit in which the latest value fits the column's range. Returns null if it fits already, or in no usual unit. */
export function likelyUnit(
  { columns, promise }: AskedColumns,
  column: TemplateColumn,
  series: Pick<SeriesSummary, 'name' | 'kind' | 'unit' | 'last'>,
): { readonly unit: string; readonly why: Sentence } | null {
  const range = promise && rangeOf({ columns, promise }, column);
  const reading = parseDecimal(series.last, '.');
  if (range === undefined || reading === null) return null;
  const { low, high } = range;
  const fits = (value: Decimal | null) => value !== null && isOrdered(low, formatDecimal(value)) && isOrdered(formatDecimal(value), high);
  if (fits(reading)) return null;

  const unit = CANDIDATES.find((candidate) => {
    const match = matchSeries(column, series, { unit: candidate, isDifference: false });
    return match.fit === 'converts' && fits(convertReading(reading, match.conversion, column.unit));
  });
  if (unit === undefined) return null;
  const why = say`The last value of "${series.name}" is ${{ decimal: formatDecimal(reading) }}, but ${{ decimal: low }} to ${{ decimal: high }} ${unitForPeople(column.unit)} is expected. The value would fit if the sensor measures in ${unit}.`;
  return { unit, why };
}
