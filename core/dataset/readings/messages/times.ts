/**
 * Parses a timestamp in a machine's JSON message (docs/spec/messages.md). Only unambiguous forms are accepted, such as ISO 8601 with a
 * zone, or a Unix time. Other dates give `unclear-time`, and times from a clock that was never set give `no-time`.
 */

import { isObject, type Json, type JsonObject } from './values.ts';

export interface Time {
  readonly ms: number;
  readonly ns: number;
}

/**
 * The time of a reading, or the reason why it has none. `retained` means an old message that the broker has kept.
 * Such messages are normal, so they are not reported as a problem.
 */
export type When = Time | 'no-time' | 'unclear-time' | 'late' | 'retained';

const ISO = /^(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,12}))?)? ?(?:(Z|UTC)|([+-])(\d\d)(?::?([0-5]\d))?)?$/i;
const DIGITS = /^\d{1,19}(?:\.\d{1,9})?$/;
const DATE = /^\d{1,4}[-./]\d\d?[-./]\d{1,4}|\b\d{4}\b.*\d:\d\d|\d:\d\d.*\b\d{4}\b|^\d{8}T\d|^\/Date\(/;
const COMPACT_ISO = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(?:[.,](\d{1,12}))?(?:(Z)|([+-])(\d\d)([0-5]\d)?)$/;
const WHOLE_PART = /^[_$]?(?:(?:time_?in|epoch|unix|tv)?_?(?:s|secs?|seconds?)(?:_?since_?epoch)?|date|epoch|unix|iso|utc)$/i;
const FRACTION_PART = /^_?(?:offset_?in|tv)?_?(?:(ns|nsecs?|nano[a-z_]*)|(us|usecs?|micro[a-z]*)|ms|msecs?|milli[a-z]*)$/i;
const TIME_TEXT_MAX = 80;

/** Parses a JSON value as a time. Returns null if the value is neither a number nor a date, such as `09:25`. */
export function timeOf(value: Json | undefined): When | null {
  if (typeof value === 'number') return timeOfCount(value);
  if (typeof value === 'bigint') return timeOfLongCount(value);
  if (isObject(value)) return timeOfParts(value);
  if (typeof value !== 'string' || value.length > TIME_TEXT_MAX) return null;
  const iso = ISO.exec(value) ?? COMPACT_ISO.exec(value);
  if (iso !== null) return timeOfIso(iso);
  if (DIGITS.test(value)) return /^\d{16,}$/.test(value) ? timeOfLongCount(BigInt(value)) : timeOfCount(Number(value));
  return DATE.test(value) ? 'unclear-time' : null;
}

export function isTime(when: When | null): when is Time {
  return typeof when === 'object' && when !== null;
}

/**
 * Converts Unix seconds to a time, rounded to microseconds.
 * A double is only accurate to a quarter of a microsecond for today's times, so finer digits would be false.
 */
export function timeOfSeconds(seconds: number, offset = 0): Time {
  const whole = Math.floor(seconds) + Math.floor(offset);
  const micros = Math.round((seconds - Math.floor(seconds)) * 1e6) + Math.round((offset - Math.floor(offset)) * 1e6);
  return { ms: whole * 1000 + Math.floor(micros / 1000), ns: (micros % 1000) * 1000 };
}

/** Reads seconds with their fraction, such as `{"seconds": 1750000000, "nanos": 5}`. */
function timeOfParts(parts: JsonObject): When | null {
  const keys = Object.keys(parts);
  if (keys.some((key) => /^year$/i.test(key))) return 'unclear-time';
  const wholeKey = keys.length > 2 ? undefined : keys.find((key) => WHOLE_PART.test(key));
  const whole = wholeKey === undefined || typeof parts[wholeKey] === 'object' ? null : timeOf(parts[wholeKey]);
  if (!isTime(whole)) return null;
  const fractionKey = keys.find((key) => key !== wholeKey);
  if (fractionKey === undefined) return whole;
  const scale = FRACTION_PART.exec(fractionKey);
  if (scale === null || typeof parts[fractionKey] === 'object' || whole.ms % 1000 !== 0) return 'unclear-time';
  const ns = Number(parts[fractionKey]) * (scale[1] ? 1 : scale[2] ? 1e3 : 1e6);
  return Number.isInteger(ns) && ns >= 0 && ns < 1e9 ? { ms: whole.ms + Math.floor(ns / 1e6), ns: ns % 1e6 } : 'unclear-time';
}

/**
 * Parses a Unix time, and infers its unit from its size.
 * From 2001 to 2096, the ranges for seconds, milliseconds, microseconds and nanoseconds do not overlap.
 */
function timeOfCount(count: number): When {
  if (count >= 1e9 && count < 4e9) return timeOfSeconds(count);
  if (count >= 1e12 && count < 4e12)
    return Number.isInteger(count) ? { ms: count, ns: 0 } : timeOfLongCount(BigInt(Math.round(count * 1000)));
  if (count >= 1e15 && count < 4e18) return timeOfLongCount(BigInt(Math.round(count)));
  return count < 1e9 ? 'no-time' : 'unclear-time';
}

function timeOfLongCount(count: bigint): When {
  const size = Number(count);
  const ns = size >= 1e15 && size < 4e15 ? count * 1000n : size >= 1e18 && size < 4e18 ? count : null;
  return ns === null ? 'unclear-time' : { ms: Number(ns / 1_000_000n), ns: Number(ns % 1_000_000n) };
}

function timeOfIso(parts: RegExpExecArray): When {
  const [, year, month, day, hour, minute, second = '0', fraction = '', utc, sign, zoneHours = '0', zoneMinutes = '0'] = parts;
  if (Number(year) < 1971) return 'no-time';
  if (utc === undefined && sign === undefined) return 'unclear-time';
  const dayMs = Date.UTC(Number(year), Number(month) - 1, Number(day));
  const isDay = Number(month) >= 1 && Number(month) <= 12 && Number(day) >= 1 && dayMs < Date.UTC(Number(year), Number(month), 1);
  if (!isDay || Number(hour) > 23 || Number(minute) > 59 || Number(second) > 59 || Number(zoneHours) > 14) return 'unclear-time';
  const minutes = Number(hour) * 60 + Number(minute) - (sign === '-' ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes));
  const ns = Number(fraction.slice(0, 9).padEnd(9, '0'));
  return { ms: dayMs + minutes * 60_000 + Number(second) * 1000 + Math.floor(ns / 1e6), ns: ns % 1e6 };
}
