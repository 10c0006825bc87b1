/**
 * Recognises placeholders: numbers such as -999 or 0 that a program wrote because it had no reading. The rules use the range of the series'
 * other readings, and the quality code (the "mark") that came with the value. They apply both to imported files and to machines' messages.
 */

import { unitInSi } from '../table/units.ts';
import { readUnit } from '../units/spelling.ts';

/** A display full of one digit, such as 888.8, 8888 or 9999.99. */
const fullDisplays = ['8', '9'].flatMap((digit) =>
  [3, 4, 5, 6, 7, 8, 9].flatMap((whole) => [0, 1, 2, 3, 4].map((places) => Number(`${digit.repeat(whole)}.${digit.repeat(places)}`))),
);
/** Special numbers that many programs write in place of a missing reading. */
export const SENTINELS: ReadonlySet<number> = new Set([
  ...[...fullDisplays, 99, 99.9, 99.99, 6999, 7999, 32_767].flatMap((value) => [value, -value]),
  ...[-127, -200, -999.25, -7777, -9900, 327.67, -327.68, 3276.7, -3276.8, 6553.5, -32_768, 65_535],
  ...[2_147_483_647, -2_147_483_648, 4_294_967_295],
]);
/** Instruments and NetCDF files use numbers of at least this size to mark overflows and gaps. */
export const OVERFLOW = 1e30;
/** If there are no readings to compare with, only a sentinel above this magnitude counts as a placeholder. */
const SURE_SENTINEL_MIN = 9000;
/** A 0 is suspect only if all other readings are at least this high, because a cold room or a freezer may really reach 0 °C. */
const WARM_MIN = 10;
const NEAR_FRACTION = 0.2;

const TARGET = /set.?p|soll|target|(?<![a-z])sp(?![a-z])|delta|diff/i;
const AMBIENT = /temp(?!o)|celsius|humid|feuchte|(?<![a-z])[pr]h(?![a-z])/i;
const DRIVEN = /rpm|speed|drehzahl|flow|durchfluss|power|leistung|current|strom|torque|freq|rate|count/i;
/** Speeds, frequencies, flows, power, current, force and torque. */
const DRIVEN_UNIT = /(?:^|\.)s-1$|^(?:kg\.m2\.s-3|A|kg\.m2?\.s-2)$/;

/** The range of a series' readings that no mark puts in doubt. */
export interface Level {
  least: number;
  greatest: number;
}

/** Whether a quantity is 0 while its machine stands still, as a speed is and a temperature is not. Null if that is unknown. */
export function restsAtZero(name: string, unit: string | null): boolean | null {
  const { si } = unitInSi(readUnit(unit ?? '', name).recorded);
  if (si === 'K' || (!DRIVEN_UNIT.test(si) && AMBIENT.test(name))) return TARGET.test(name);
  return DRIVEN_UNIT.test(si) || DRIVEN.test(name) ? true : null;
}

export function looksLikePlaceholder(value: number): boolean {
  return value === 0 || value === -1 || SENTINELS.has(value) || Math.abs(value) >= OVERFLOW;
}

/** Whether a value lies further from the readings than these lie from each other. */
export function isFarFrom(value: number, { least, greatest }: Level): boolean {
  return Math.max(least - value, value - greatest) > greatest - least;
}

/** Whether a value has about the size of the readings, as 999 hPa has among readings from 1003 to 1005. */
export function isNear(value: number, { least, greatest }: Level): boolean {
  return Math.max(least - value, value - greatest) < NEAR_FRACTION * Math.abs(value);
}

/**
 * Whether a value beside a doubtful mark is a placeholder. Any other value is plausible, however high or low it is.
 * An unknown code may say that a pump is off, so its zeros count only if the quantity does not rest at 0.
 */
export function isPlaceholder(value: number, mark: 'fault' | 'unclear', level: Level | undefined, rests: boolean | null): boolean {
  if (!looksLikePlaceholder(value)) return false;
  if (level === undefined) return value === 0 ? mark === 'fault' : Math.abs(value) > SURE_SENTINEL_MIN;
  if (value === 0 && mark === 'fault') return level.least > 0 || level.greatest < 0;
  if (isNear(value, level)) return false;
  return isFarFrom(value, level) && ((rests === false && level.least >= WARM_MIN) || (value !== 0 && value !== -1));
}
