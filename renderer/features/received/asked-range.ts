/** Converts a request's lower and upper bounds to the unit of a dataset column. */

import { unitInSi } from '../../../core/dataset/table/units.ts';
import type { ColumnView, OfferView } from '../../../electron/views.ts';
import type { Slot } from '../../model/requirement-sentence.ts';
import { bound } from '../requirements/draft-sources.ts';

/** The lower and upper bound. Null means unbounded. */
export type AskedRange = readonly [number | null, number | null];

/** Returns the request's bounds for a column, or undefined if the request sets none. */
export function askedRange(
  { words, answer }: Pick<OfferView, 'words' | 'answer'>,
  { name, unit }: Pick<ColumnView, 'name' | 'unit'>,
): AskedRange | undefined {
  const slot = words?.slots.find(({ asks }, index) => (answer?.[index]?.title ?? asks) === name);
  return slotRange(slot, unit);
}

/**
 * Returns the bounds of a requested column (`slot`), converted to `unit`.
 * Returns undefined if the column has no bounds, or if its unit cannot be converted to `unit`.
 */
export function slotRange(slot: Slot | undefined, unit: string): AskedRange | undefined {
  if (slot?.kind !== 'number') return undefined;
  const [asked, shown] = [unitInSi(slot.unit), unitInSi(unit)];
  const value = ([numerator, denominator]: readonly [bigint, bigint]) => Number(numerator) / Number(denominator);
  const converted = (text: string) =>
    text === '' ? null : (Number(text) * value(asked.factor) + (value(asked.offset) - value(shown.offset))) / value(shown.factor);
  const [low, high] = [converted(bound(slot, 'least', 'atLeast')), converted(bound(slot, 'greatest', 'atMost'))];
  return asked.si !== shown.si || (low === null && high === null) ? undefined : [low, high];
}
