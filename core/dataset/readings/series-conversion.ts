/**
 * A sensor may report in a different unit than the table column into which its readings go, for example in °F for a column in °C.
 * This module describes such a conversion (docs/spec/feeds.md#units).
 * It also covers gauge pressures and temperature differences, which the table format cannot convert by itself.
 */
import { z } from 'zod';
import { type UnitChange, unitChanges } from '../table/converted.ts';
import { type UnitInSi, unitInSi } from '../table/units.ts';

export const conversionSchema = z.strictObject({
  /** The recorded code of the series' unit. */
  from: z.string().max(100),
  /** The series is a temperature difference, so the zero points of the scales do not count. */
  isDifference: z.literal(true).exactOptional(),
});
export type SeriesConversion = z.infer<typeof conversionSchema>;

/** Each unit of gauge pressure, with the absolute unit of the same size. */
const gaugeUnits: ReadonlyMap<string, string> = new Map([
  ['barg', 'bar'],
  ['mbarg', 'mbar'],
  ['psig', '[psi]'],
  ['kPag', 'kPa'],
  ['MPag', 'MPa'],
]);
/** The code of Δ°F, which the table format does not convert. */
export const FAHRENHEIT_DIFFERENCE = '[degR]';

export const isGauge = (unit: string): boolean => gaugeUnits.has(unit);

/** Maps a gauge pressure or Δ°F to the unit of the same size that the table format can convert. Other units are returned unchanged. */
export function plainUnit(unit: string): string {
  return unit === FAHRENHEIT_DIFFERENCE ? '[degF]' : (gaugeUnits.get(unit) ?? unit);
}

/**
 * Returns the possible conversions for values with `decimals` decimal places, one for each precision of the result.
 * The units must measure the same quantity.
 */
export function conversionChanges(conversion: SeriesConversion, to: string, decimals: number): Record<'all' | 'preferred', UnitChange[]> {
  const scaleOf = (unit: string): UnitInSi => ({ ...unitInSi(plainUnit(unit)), ...(conversion.isDifference && { offset: [0n, 1n] }) });
  return unitChanges(scaleOf(conversion.from), scaleOf(to), decimals);
}
