/**
 * Finds and explains the special columns of a feed: those whose values are converted from another unit, such as °F to °C, and those that
 * stay empty because no sensor supplies them. The app's windows import this file, so it may import only the type of a listing.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { type Decimal, decimalPlaces, formatDecimal, parseDecimal, toFixedPoint } from '../../../dataset/decimal.ts';
import { conversionChanges, type SeriesConversion } from '../../../dataset/readings/series-conversion.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import type { Listing } from './listing.ts';

/**
 * Returns the titles of the columns for which the machine has no sensor.
 * They keep their position in the table, but are empty and unchecked.
 */
export function absentColumns({ columns, absent = [] }: Pick<Listing, 'columns' | 'absent'>): string[] {
  return absent.filter((title) => columns.some((column) => column.title === title));
}

/** Returns the columns that the owner's feed converts, each with the unit of its series. */
export function conversionsOf({ columns, converted = [] }: Pick<Listing, 'columns' | 'converted'>): NonNullable<Listing['converted']> {
  return converted.filter(({ title }) => columns.some((column) => column.title === title));
}

export const absenceNote = (title: string): Sentence => say`No series is chosen for the column "${visibleLine(title)}", so it stays empty.`;

export function columnNotes(listing: Pick<Listing, 'columns' | 'converted' | 'absent'>): Sentence[] {
  const unitOf = (title: string) => listing.columns.find((column) => column.title === title)?.unit ?? '';
  return [
    ...conversionsOf(listing).map((each) => conversionNote(each.title, each, unitOf(each.title))),
    ...absentColumns(listing).map(absenceNote),
  ];
}

/** Describes a conversion with `reading` as an example. Uses 100 if `reading` is not a number. */
export function conversionExample(
  { title, unit }: { readonly title: string; readonly unit: string },
  conversion: SeriesConversion,
  reading = '',
): Sentence {
  const value = parseDecimal(reading, '.') ?? { digits: 100n, exponent: 0 };
  const result = convertReading(value, conversion, unit);
  const note = conversionNote(title, conversion, unit);
  if (result === null) return note;
  const own = { decimal: formatDecimal(value) };
  const converted = { decimal: formatDecimal(result) };
  return say`${note} For example, ${own} ${unitForPeople(conversion.from)} becomes ${converted} ${unitForPeople(unit)}.`;
}

/** Converts one reading to `unit`. Returns null if it has too many digits for that. */
export function convertReading(value: Decimal, conversion: SeriesConversion, unit: string): Decimal | null {
  const places = decimalPlaces(value);
  const [change] = conversionChanges(conversion, unit, places).preferred;
  const integer = toFixedPoint(value, places)?.integer;
  return change === undefined || integer === undefined ? null : { digits: change.convert(integer), exponent: -change.decimals };
}

export function conversionNote(title: string, { from, isDifference }: SeriesConversion, unit: string): Sentence {
  const [name = '', own = '', wanted = ''] = [title, unitForPeople(from), unitForPeople(unit)].map((text) => visibleLine(text));
  return isDifference
    ? say`"${name}" is converted from ${own} to ${wanted}, as a temperature difference.`
    : say`"${name}" is converted from ${own} to ${wanted}.`;
}
