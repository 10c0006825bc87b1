/**
 * Decodes MQTT messages in SenML, a standard JSON format for sensor readings (RFC 8428). A message is a list of records, called a *pack*.
 * A base field, such as the base name `bn`, applies to its own record and all later ones, until another record replaces it.
 */

import { keyOf } from '../../fields/keys.ts';
import { unambiguousSpelling } from '../../units/spelling.ts';
import { decimalOfReading, type ReadingValue, type SeriesName } from '../readings.ts';
import { Fields } from './fields.ts';
import { applyVerdict, contextOf, type MessageReadings } from './found.ts';
import type { Job } from './json.ts';
import { isTime, timeOfSeconds, type When } from './times.ts';
import { exactValue, isObject, type Json, type JsonObject, Refusal, seriesBelow } from './values.ts';

/** In SenML, a time below this number of seconds is relative to now. */
const ABSOLUTE_FROM = 2 ** 28;
/** The supported SenML versions. 10 is the base version, and RFC 9100 adds 16 to it for a pack with secondary units. */
const VERSION = 10;
const VERSION_WITH_MORE_UNITS = 26;
const VALUE_KEYS = ['v', 'vs', 'vb', 'vd', 's'];
/** In SenML these symbols have one meaning. Elsewhere `C` may be Celsius and `g` an acceleration. */
const spellings = new Map(['g', 'm', 'C', 'F', 'S', 'H', 'T', 'K', 'h', 'ms'].map((code) => [code, unambiguousSpelling(code)]));

type Numeric = number | bigint;

export function isSenml(json: Json): json is readonly JsonObject[] {
  if (!Array.isArray(json) || !json.every(isObject)) return false;
  return (
    json.some((record) => typeof (record.bn ?? record.n) === 'string') &&
    json.some((record) => VALUE_KEYS.some((key) => record[key] !== undefined)) &&
    !json.some((record) => Object.keys(record).some((key) => keyOf(key).time === 'sure'))
  );
}

/** @throws Refusal */
export function readSenml(pack: readonly JsonObject[], topic: SeriesName, arrival: When, found: MessageReadings, job: Job): void {
  let baseName = '';
  let baseUnit = '';
  let baseTime = 0;
  let baseValue: Numeric = 0;
  let baseSum: Numeric = 0;
  for (const record of pack) {
    const version = Number(numberIn(record.bver) ?? VERSION);
    // Refuse an unknown version, and any key that ends with `_`. Such a key is an extension that changes the meaning of the pack.
    if ((version > VERSION && version !== VERSION_WITH_MORE_UNITS) || Object.keys(record).some((key) => key.endsWith('_')))
      throw new Refusal('bad-message');
    baseName = textIn(record.bn) ?? baseName;
    baseUnit = textIn(record.bu) ?? baseUnit;
    baseTime = Number(numberIn(record.bt) ?? baseTime);
    baseValue = numberIn(record.bv) ?? baseValue;
    baseSum = numberIn(record.bs) ?? baseSum;
    const name = textIn(record.n) ?? '';
    const unit = textIn(record.u) ?? baseUnit;
    const named = seriesBelow(topic, baseName + name);
    // Records without a name of their own differ only in their unit, such as `lat` and `lon`.
    const series = name === '' && unit !== '' ? seriesBelow(named, unit) : named;
    if (!hasOneValue(record)) {
      found.setAside('bad-message', series);
      continue;
    }
    const context = contextOf(job.isByArrival ? arrival : whenOf(baseTime, Number(numberIn(record.t) ?? 0), arrival));
    // SenML has no quality, but gateways add one.
    const fields = new Fields(record);
    for (const key of job.rule.quality === 'none' ? [] : fields.keys) {
      const role = key.text === job.rule.quality ? (key.quality ?? 'quality') : key.quality;
      if (role !== null)
        applyVerdict(context, job.qualities.verdictOf(job.topic, fields, key, role, true, job.rule), key.text, record[key.text]);
    }
    const value = numberIn(record.v);
    const text = textIn(record.vs);
    const sum = numberIn(record.s);
    if (value !== undefined) found.add({ ...series, unit: spellingOf(unit) }, context, plus(baseValue, value));
    if (text !== undefined) found.add(series, context, text);
    if (record.vb !== undefined) found.add(series, context, Number(record.vb));
    if (record.vd !== undefined) found.setAside('no-value', series);
    // A sum is the value integrated over time, so it does not have the record's unit.
    if (sum !== undefined) found.add(seriesBelow(series, 'sum'), context, plus(baseSum, sum));
  }
  found.expectContradictions();
}

function hasOneValue({ v, vs, vb, vd, s }: JsonObject): boolean {
  const areNumbers = [v, s].every((each) => each === undefined || typeof each === 'number' || typeof each === 'bigint');
  const areTyped = areNumbers && (vs === undefined || typeof vs === 'string') && (vb === undefined || typeof vb === 'boolean');
  return areTyped && [v, vs, vb, vd].filter((each) => each !== undefined).length <= 1;
}

/**
 * Returns an unambiguous spelling of a SenML unit, or null if the unit is unknown.
 * `%` gives null, so the owner has to choose: RFC 8428 defines it as a ratio from 0 to 1, but many devices send percent.
 */
function spellingOf(unit: string): string | null {
  return unit === '' || unit === '%' ? null : (spellings.get(unit) ?? unit);
}

function whenOf(base: number, offset: number, arrival: When): When {
  const seconds = base + offset;
  if (!Number.isFinite(seconds)) return 'no-time';
  if (seconds >= ABSOLUTE_FROM) return timeOfSeconds(base, offset);
  // A small positive time would mean "in the future", when nothing can have been measured.
  // It really comes from an unset clock that started in 1970.
  if (seconds > 0) return 'no-time';
  if (!isTime(arrival)) return arrival;
  const before = timeOfSeconds(base, offset);
  const ns = arrival.ns + before.ns;
  return { ms: arrival.ms + before.ms + Math.floor(ns / 1e6), ns: ns % 1e6 };
}

/** Adds a base and a value in decimal arithmetic, because floating point would give 0.30000000000000004 for 0.1 + 0.2. */
function plus(base: Numeric, value: Numeric): ReadingValue | null {
  if (base === 0) return typeof value === 'bigint' ? exactValue(value) : value;
  if (!Number.isFinite(Number(base)) || !Number.isFinite(Number(value))) return null;
  const parts = [base, value].map((each) => decimalOfReading(typeof each === 'bigint' ? { digits: each, exponent: 0 } : each));
  const exponent = Math.min(0, ...parts.map((part) => part.exponent));
  const digits = parts.reduce((sum, part) => sum + part.digits * 10n ** BigInt(part.exponent - exponent), 0n);
  return exponent === 0 ? exactValue(digits) : Number(`${digits}e${exponent}`);
}

function numberIn(value: Json | undefined): Numeric | undefined {
  if (value === undefined || typeof value === 'number' || typeof value === 'bigint') return value;
  throw new Refusal('bad-message');
}

function textIn(value: Json | undefined): string | undefined {
  if (value === undefined || typeof value === 'string') return value;
  throw new Refusal('bad-message');
}
