/**
 * Recognises numbers that a working sensor hardly gives: those that are physically impossible for their unit, and those at the edge of an
 * integer register, where controllers report a broken wire or an overflow. The rules apply to imported files and to machines' readings.
 */

import { differenceIn } from '../units/differences.ts';
import { readUnit } from '../units/spelling.ts';
import { withoutFraction } from '../units/titles.ts';
import type { Level } from './placeholders.ts';

const SHARE_NAME = /humid|humed|umid|luftfeucht|rel.*feucht|^feuchte|state.of.charge|(?<![a-z])(?:r\.?[hf]|hum|soc)(?![a-z])/i;
const from = (least: number, greatest = Number.POSITIVE_INFINITY): Level => ({ least, greatest });
/**
 * The possible values of each unit. `about` must match the series' name or the unit's spelling.
 * Absolute zero itself cannot be measured. The other ranges leave room for a sensor that is badly calibrated.
 */
const ranges: readonly { readonly units: readonly string[]; readonly about?: RegExp; readonly range: Level }[] = [
  { units: ['Cel'], range: from(-273.1499) },
  { units: ['[degF]'], range: from(-459.6699) },
  { units: ['K'], about: /temp|^t\d*[ _/([]/i, range: from(0) },
  // Under another name, kelvins may be differences, which can be negative.
  { units: ['K'], range: from(-273) },
  { units: ['%'], about: SHARE_NAME, range: from(-5, 110) },
  { units: ['[pH]'], range: from(-2, 16) },
  { units: [''], about: /^ph(?:[ _-]?(?:value|wert))? $/i, range: from(-2, 16) },
  { units: ['barg'], range: from(-1.2) },
  { units: ['psig'], range: from(-17) },
  { units: ['kPag'], range: from(-120) },
  { units: ['mbarg'], range: from(-1200) },
  { units: ['bar', 'mbar', 'Pa', 'hPa', 'kPa', '[psi]'], about: /(?<![a-z])abs|baro|(?:bar|psi|pa) ?\(?a\)?$/i, range: from(-0.5) },
];
/** Controllers use the last few numbers of a register as error codes. In hundredths, such numbers are often readings, so fewer count. */
const scales = [
  { factor: 1, codes: 16 },
  { factor: 10, codes: 8 },
  { factor: 100, codes: 4 },
  { factor: 1000, codes: 1 },
];
/** Wide integers often pass through a 32-bit float, which keeps only this much of their precision. */
const FLOAT_PRECISION = 1e-6;
/** A value is alone if it is more than this many times as large as all readings. */
const ALONE_RATIO = 2;
/** A series needs this many readings to show its usual size. */
const READINGS_MIN = 3;

/** Returns the values that a series can physically have, or null if its unit sets no limit. */
export function possibleRange(name: string, spelling: string | null): Level | null {
  const { unit, places } = withoutFraction(spelling ?? '');
  const { recorded } = readUnit(unit, name);
  const found = ranges.find(({ units, about }) => units.includes(recorded) && (about?.test(`${name} ${unit}`) ?? true));
  if (found === undefined || differenceIn(name) !== 'no') return null;
  return from(found.range.least * 10 ** places, found.range.greatest * 10 ** places);
}

export function isImpossible(value: number, range: Level | null): boolean {
  return range !== null && (value < range.least || value > range.greatest);
}

/** Whether a value is at an end of a signed or unsigned integer of 16 bits or more, with up to three decimal places. */
export function isAtEdge(value: number): boolean {
  const size = Math.abs(value);
  return scales.some(({ factor, codes }) => {
    const raw = Math.round(size * factor);
    if (raw > 2 ** 16) return [31, 32, 63, 64].some((bits) => Math.abs(raw / 2 ** bits - 1) < FLOAT_PRECISION);
    const distance = (raw > 2 ** 15 && value > 0 ? 2 ** 16 : 2 ** 15) - raw;
    // The tolerance allows for a value that was sent as a 32-bit float.
    return distance >= 0 && distance <= codes && Math.abs(size * factor - raw) < 0.01;
  });
}

/** @param peak the largest magnitude of the series' readings */
export function isAlone(value: number, peak: number): boolean {
  return Math.abs(value) > ALONE_RATIO * peak;
}

/** Checks the readings of one series as they arrive. */
export class PlausibilityCheck {
  readonly unit: string | null;
  readonly #range: Level | null;
  #peak = 0;
  #readings = 0;

  constructor(name: string, unit: string | null) {
    this.unit = unit;
    this.#range = possibleRange(name, unit);
  }

  /** Returns whether the value is plausible, and if so, remembers its size. */
  accepts(value: number): boolean {
    if (isImpossible(value, this.#range)) return false;
    if (isAlone(value, this.#peak) && isAtEdge(value)) return this.#readings < READINGS_MIN;
    this.#peak = Math.max(this.#peak, Math.abs(value));
    this.#readings++;
    return true;
  }
}
