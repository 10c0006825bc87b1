/**
 * Helps to decode arrays in a machine's JSON message (docs/spec/messages.md). Each position of a short array becomes its own series.
 * A long array may instead hold consecutive samples of one sensor, such as a vibration signal.
 * This module recognizes long arrays, finds their sample rate, and computes the time of each sample.
 */

import { anyOf } from '../../fields/any-of.ts';
import { keyOf } from '../../fields/keys.ts';
import { valueAt } from './rules.ts';
import type { Time } from './times.ts';
import { DEPTH_MAX, isObject, type Json, type JsonObject, startsOf } from './values.ts';

const POSITIONS_MAX = 64;
/** The lower limit of positions that applies if the message or the owner's rule says that there are samples. */
const POSITIONS_BESIDE_SAMPLES_MAX = 8;
const RATE = anyOf('(?:sampl(?:e|ing)(?:rate|freq|frequency) samplespersec(?:ond)? sps fs odr abtast(?:rate|frequenz))(?:hz)?');
const POSITION = /\.\d+(?=[. ]|$)/g;

/** The objects around a value, from the inside out. */
export interface Around {
  readonly object: JsonObject;
  readonly path: string;
  readonly outer: Around | null;
}

export function listsAbove(series: string): string[] {
  return startsOf(series, POSITION);
}

/**
 * Returns the entries of a list, or null for any other value.
 * A long object with the keys 0, 1, 2 and so on counts as a list, because JavaScript serializes a typed array that way.
 */
export function entriesOf(value: Json): readonly Json[] | null {
  if (!isObject(value)) return Array.isArray(value) ? value : null;
  const isList = value[POSITIONS_MAX] !== undefined && Object.keys(value).every((key, index) => key === String(index));
  return isList ? (Object.values(value) as Json[]) : null;
}

export function isLong(list: readonly Json[], hasSamples: () => boolean): boolean {
  return (list.length > POSITIONS_BESIDE_SAMPLES_MAX && hasSamples()) || positionsIn(list, 0) > POSITIONS_MAX;
}

/**
 * Counts a list's positions, including nested ones.
 * An inner list that is long by itself counts as one position, because it is handled separately.
 */
function positionsIn(value: Json | undefined, depth: number): number {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return 1;
  if (isObject(value)) return Object.values(value).reduce<number>((most, part) => Math.max(most, positionsIn(part, depth + 1)), 1);
  const count = value.length > POSITIONS_MAX ? value.length : value.reduce<number>((sum, entry) => sum + positionsIn(entry, depth + 1), 0);
  return depth > 0 && count > POSITIONS_MAX ? 1 : count;
}

/**
 * Returns the number of samples per second, or null if it is unknown.
 * `chosen` is the owner's setting: a number, or the field that holds the rate.
 */
export function rateOf(around: Around | null, chosen: string | undefined): number | null {
  let rate = positive(chosen);
  for (let each = around; rate === null && each !== null; each = each.outer)
    rate = chosen === undefined ? statedRate(each.object) : positive(valueAt(each.object, chosen, each.path));
  return rate;
}

/** Caches each object's sample rate, because an object can have thousands of lists that all need it. */
const statedRates = new WeakMap<JsonObject, number | null>();

function statedRate(object: JsonObject): number | null {
  if (!statedRates.has(object)) {
    const key = Object.keys(object).find((text) => RATE.test(keyOf(text).word));
    statedRates.set(object, key === undefined ? null : positive(object[key]));
  }
  return statedRates.get(object) ?? null;
}

function positive(value: Json | undefined): number | null {
  const rate = typeof value === 'string' ? Number(value.replace(/hz$/i, '')) : value;
  return typeof rate === 'number' && rate >= 1e-6 && rate <= 1e9 ? rate : null;
}

/** Returns the time that lies `samples` after `time`, to the nearest nanosecond. */
export function timeOfSample(time: Time, samples: number, rate: number): Time {
  const ns = time.ns + Math.round((samples * 1e9) / rate);
  const ms = Math.floor(ns / 1e6);
  return { ms: time.ms + ms, ns: ns - ms * 1e6 };
}
