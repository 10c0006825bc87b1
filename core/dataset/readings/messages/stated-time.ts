/**
 * Finds the field that holds the time of measurement in one object of a machine's JSON message (docs/spec/messages.md).
 * Common names such as `time` and `ts` are tried first, and then less usual names and shapes.
 * If fields contradict each other or are ambiguous, the time is reported as unclear, so that the owner can choose the field.
 */

import { DAY_MS } from '../../../base/durations.ts';
import type { Key } from '../../fields/keys.ts';
import type { Fields } from './fields.ts';
import { isTime, type Time, timeOf, type When } from './times.ts';
import { exampleOf, isObject, type Json, valueOfText } from './values.ts';

const HEADER_KEYS = ['meta', 'metadata', 'header'];
/** How likely each kind of time field is to be the time of measurement. A higher rank wins. */
const RANKS: Partial<Record<string, number>> = { sure: 3, weak: 3, measured: 3, updated: 2, sent: 1 };
/** Two times that lie closer than this describe the same event. */
const NEAR_MS = 60_000;
const FINER_THAN_SECONDS = /(?:[mun]s|millis|micros|nanos?|(?:milli|micro|nano)seconds)$/;
const TIME_OF_DAY = /^\d\d?:\d\d:\d\d/;

export interface MainTime {
  readonly when: When;
  /** The fields that hold the time. They are not stored as readings. */
  readonly keys: readonly string[];
}

/** Finds a time under the commonest names, such as `time` and `ts`. */
export function mainTimeIn({ object, keys, headers }: Fields, depth: number): MainTime | null {
  let when: When | null = null;
  const timeKeys: string[] = [];
  for (const { text, time } of keys) {
    if (time !== 'sure' && time !== 'weak') continue;
    const value = object[text];
    if (isObject(value)) continue;
    const own = timeOf(value) ?? (time === 'sure' && value === null ? 'no-time' : null);
    // In a nested object, a small number named `time` is a duration.
    const isValue = time === 'weak' ? !isTime(own) && !isText(value) : own === 'no-time' && depth > 0 && isDuration(text, value);
    if (own === null || isValue) continue;
    timeKeys.push(text);
    if (!isTime(when)) when = own;
    else if (isTime(own) && Math.abs(own.ms - when.ms) >= 1000) return { when: 'unclear-time', keys: timeKeys };
  }
  if (when !== null) return { when, keys: timeKeys };
  for (const { key, fields } of depth === 0 ? headers : []) {
    const time = HEADER_KEYS.includes(key.text) ? mainTimeIn(fields, 1) : null;
    if (time !== null) return { when: time.when, keys: [] };
  }
  return null;
}

/** Looks for a field whose time of measurement contradicts `main`. Returns the field as a text to show to the owner, or null. */
export function findConflictingTime({ object, keys }: Fields, main: Time, mainKeys: readonly string[]): string | null {
  for (const key of keys) {
    if (key.time === null || mainKeys.includes(key.text) || RANKS[key.time] !== 3) continue;
    const own = timeUnder(key, object[key.text]);
    if (isTime(own) && Math.abs(own.ms - main.ms) > NEAR_MS) return exampleOf(key.text, object[key.text]);
  }
  return null;
}

/**
 * Finds a time under a less usual name or shape. If the time is unclear, returns the field as a text to show to the owner.
 * `isTimed` says that an enclosing object has a time, which only the time of a measurement may replace.
 */
export function otherTimeIn(fields: Fields, isTimed: boolean, arrivalMs: number): Time | string | null {
  const lowestRank = !isTimed ? 0 : fields.hasValue ? 1 : 3;
  let best: Time | string | null = null;
  let bestScore = -1;
  for (const { key: header, fields: part } of [{ key: null, fields }, ...(isTimed ? [] : fields.headers)]) {
    for (const key of part.keys) {
      const rank = key.time === null ? 0 : (RANKS[key.time] ?? 0);
      if (rank < lowestRank || key.time === 'unrelated') continue;
      const value = part.object[key.text];
      const own = rank > 0 ? timeUnder(key, value) : mayBeTime(key, value, arrivalMs) ? 'unclear-time' : null;
      if (own === null || (rank === 0 && part.describedBy(key) !== undefined)) continue;
      // In a nested object such as `meta`, `created` or `updated` is often about the device.
      // So trust a time there only if its name means a measurement, or if it is close to the arrival time.
      const isClear = isTime(own) && (header === null || (rank === 3 && header.header !== null) || Math.abs(own.ms - arrivalMs) < NEAR_MS);
      const score = 2 * rank + Number(isClear);
      if (score > bestScore) best = isClear ? own : exampleOf(key.text, value);
      else if (score === bestScore && isClear && typeof best === 'object' && best !== null) {
        if (Math.abs(own.ms - best.ms) > NEAR_MS) best = exampleOf(key.text, value);
        else if (own.ms < best.ms) best = own;
      }
      bestScore = Math.max(score, bestScore);
    }
  }
  return best;
}

/** Parses the value of a field whose name suggests a time. Returns null if the value is something else, such as a duration. */
function timeUnder({ word, time }: Key, value: Json | undefined): When | null {
  if (Array.isArray(value)) return isTime(timeOf(value[0])) ? 'unclear-time' : null;
  const own = timeOf(value);
  if (isObject(value)) {
    const isMeant = word.includes('stamp') || word === 'ts' || Object.values(value).some((part) => isTime(timeOf(part)));
    return own ?? (isMeant && (time === 'sure' || word.includes('time')) ? 'unclear-time' : null);
  }
  if (isText(value)) return own ?? (word.includes('stamp') || (time === 'sure' && TIME_OF_DAY.test(String(value))) ? 'unclear-time' : null);
  if (!isTime(own)) return word.includes('stamp') || /^20\d{12}$/.test(String(value)) ? own : null;
  return Number(value) < 1e12 && FINER_THAN_SECONDS.test(word) ? null : own;
}

/**
 * Returns whether a field with an unknown name may be the time.
 * A large number is usually a counter, so it qualifies only if it would be a time within the last day.
 */
function mayBeTime(key: Key, value: Json | undefined, arrivalMs: number): boolean {
  if (typeof value === 'object' || (typeof value === 'number' && value < 1e9)) return false;
  if (typeof value === 'boolean' || (typeof value === 'string' && !/\d{4}/.test(value))) return false;
  if (key.isValue || key.label !== null || key.isVerbatim) return false;
  const own = timeOf(value);
  if (!isTime(own)) return own === 'unclear-time' && key.time === 'other' && isText(value);
  const ageMs = arrivalMs - own.ms;
  return ageMs > NEAR_MS && (ageMs < DAY_MS || isText(value));
}

function isText(value: Json | undefined): boolean {
  return typeof value === 'string' && typeof valueOfText(value) === 'string';
}

function isDuration(key: string, value: Json | undefined): boolean {
  return key.toLowerCase() === 'time' && (typeof value === 'number' || value === null);
}
