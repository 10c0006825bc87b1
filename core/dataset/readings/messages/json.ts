/** Finds the values of a JSON message, with their names, times, units and quality (docs/spec/machines.md). */

import type { SeriesName } from '../readings.ts';
import type { Body } from './devices.ts';
import type { Found } from './found.ts';
import { isTime, timeOf, type When } from './times.ts';
import { DEPTH_MAX, exactValue, isObject, type Json, type JsonObject, Refusal, seriesBelow, valueOfText } from './values.ts';

export const TIME_KEY =
  /^(?:[@_]?time_?stamp(?:_?(?:ms|utc))?|_?time|ts|date_?time|epoch|(?:source|event|sample)_?time(?:stamp)?|measured_?at)$/i;
/** These names often mean something else, such as a temperature. They count only if they hold a time or a date. */
const WEAK_TIME_KEY =
  /^(?:t|date|utc|unix_?time(?:stamp)?|(?:ts|epoch|timestamp)_?[mun]?s|(?:ts|time)_?(?:utc|iso)|(?:recorded|observed|sampled)_?at)$/i;
const HEADER_KEYS = ['meta', 'metadata', 'header'];
/** Such a field says whose values an object has, so it is part of their names. */
const OWNER_KEY = /^(?:(?:device|dev|sensor|machine|asset|station|meter|node|tag)_?(?:id|name)|device|sensor|machine|tag|metric)$/i;
const ENTRY_KEY = /^(?:id|name|key|channel)$/i;
const SHORT_NAME = /^(?=.*[g-z])[a-z].{0,19}$/i;
/** The text `1.10` in such a field is not the number 1.1. */
const LABEL_KEY = /(?:^|_)(?:id|mac|fw|ver)$|[a-z]I[dD]$|^I[dD]$|[vV]ersion|[fF]irmware|[sS]erial/;
const BAD_QUALITY = /^(?:bad|uncertain|stale|invalid)/i;
const FIELDS_SHOWN_MAX = 20;
const PATH_LENGTH_MAX = 300;

/** What a value takes over from the objects around it. */
interface Scope {
  readonly series: SeriesName;
  /** The path as a chosen time field spells it. It leaves out the entries of lists. */
  readonly path: string;
  readonly when: When;
  readonly depth: number;
}

interface OwnTime {
  readonly when: When;
  readonly keys: readonly string[];
}

export class JsonValues {
  readonly #found: Found;
  readonly #body: Body;
  readonly #timeField: string | undefined;
  #hasRows = false;

  constructor(found: Found, body: Body, timeField: string | undefined) {
    this.#found = found;
    this.#body = body;
    this.#timeField = timeField;
  }

  /** @throws Refusal */
  read(series: SeriesName, json: Json, arrival: When): void {
    const field = this.#timeField;
    const when =
      field === undefined ? (this.#body.when ?? arrival) : field === 'arrival' ? arrival : (timeOf(valueAt(json, field)) ?? 'no-time');
    this.#take(this.#body.values, '', { series, path: '', when, depth: 0 });
    if (this.#hasRows) this.#found.dropContradictions();
  }

  #take(value: Json | undefined, key: string, scope: Scope): void {
    if (value === null || value === undefined) return;
    if (typeof value === 'object') {
      if (scope.depth >= DEPTH_MAX) throw new Refusal('large-message');
      if (isObject(value)) this.#takeObject(value, scope, null);
      else this.#takeList(value, key, scope);
    } else if (typeof value === 'string') {
      if (value !== '') this.#found.add(scope.series, scope.when, LABEL_KEY.test(key) ? value : valueOfText(value));
    } else this.#found.add(scope.series, scope.when, typeof value === 'bigint' ? exactValue(value) : Number(value));
  }

  #takeList(list: readonly Json[], key: string, scope: Scope): void {
    const inner = { ...scope, depth: scope.depth + 1 };
    for (const [index, entry] of list.entries()) {
      if (isObject(entry)) this.#takeObject(entry, inner, index);
      else if (Array.isArray(entry) && entry.length === 2 && this.#timeField !== 'arrival' && isTime(timeOf(entry[0]))) {
        // Pairs look like a time and a value, but nothing says so. Their places in the list would make wrong series.
        this.#found.setAside('unclear-time');
      } else this.#take(entry, key, { ...inner, series: seriesBelow(scope.series, String(index), scope.series.unit) });
    }
  }

  /** `index` is the object's place in a list. It names the object only if neither a name nor a time does. */
  #takeObject(object: JsonObject, scope: Scope, index: number | null): void {
    const keys = Object.keys(object);
    const time = this.#timeIn(object, keys, scope);
    const hasValue = object.value !== undefined || object.v !== undefined;
    const owners = keys.filter((key) => namesOwner(key, object, index !== null, hasValue)).sort();
    let series = scope.series;
    for (const key of owners) series = seriesBelow(series, String(object[key]));
    if (index !== null && owners.length === 0 && time === null) series = seriesBelow(series, String(index));
    else if (index !== null) this.#hasRows = true;
    if (isBad(object) || (hasValue && hasBadStatus(object))) {
      this.#found.setAside('bad-quality');
      return;
    }
    const when = time?.when ?? scope.when;
    const stated = object.unit ?? object.units ?? object.uom;
    const unit = hasValue && typeof stated === 'string' ? stated.trim() || null : undefined;
    for (const key of keys) {
      if (owners.includes(key) || time?.keys.includes(key) || (scope.depth === 0 && key === this.#body.timeKey)) continue;
      if (unit !== undefined && (key === 'unit' || key === 'units' || key === 'uom')) continue;
      const ownUnit = unit !== undefined && (key === 'value' || key === 'v') ? unit : this.#unitOf(key);
      if (ownUnit === undefined) continue;
      const path = this.#timeField === undefined ? '' : `${scope.path}${key}.`;
      this.#take(object[key], key, { series: seriesBelow(series, key, ownUnit), path, when, depth: scope.depth + 1 });
    }
  }

  #unitOf(key: string): string | null | undefined {
    if (this.#body.unitOf !== undefined) return this.#body.unitOf(key);
    return key === 'tC' ? '°C' : key === 'tF' ? '°F' : null;
  }

  #timeIn(object: JsonObject, keys: readonly string[], scope: Scope): OwnTime | null {
    const field = this.#timeField;
    if (field === undefined) return scope.depth === 0 && this.#body.when !== undefined ? null : foundTime(object, keys, scope.depth);
    if (field === 'arrival' || !field.startsWith(scope.path)) return null;
    const key = field.slice(scope.path.length);
    const value = valueAt(object, key);
    return value === undefined ? null : { when: timeOf(value) ?? 'no-time', keys: [key] };
  }
}

function foundTime(object: JsonObject, keys: readonly string[], depth: number): OwnTime | null {
  let when: When | null = null;
  const timeKeys: string[] = [];
  for (const key of keys) {
    const isSure = TIME_KEY.test(key);
    if (!isSure && !WEAK_TIME_KEY.test(key)) continue;
    const own = timeOf(object[key]) ?? (isSure && object[key] === null ? 'no-time' : null);
    // Further inside, a small number named `time` is a duration.
    const isValue = !isSure ? !isTime(own) && !isText(object[key]) : own === 'no-time' && depth > 0 && isDuration(key, object[key]);
    if (own === null || isValue) continue;
    timeKeys.push(key);
    if (!isTime(when)) when = own;
    else if (isTime(own) && Math.abs(own.ms - when.ms) >= 1000) return { when: 'unclear-time', keys: timeKeys };
  }
  if (when !== null) return { when, keys: timeKeys };
  for (const key of depth === 0 ? HEADER_KEYS : []) {
    const header = object[key];
    const time = isObject(header) ? foundTime(header, Object.keys(header), 1) : null;
    if (time !== null) return { when: time.when, keys: [] };
  }
  return null;
}

function isText(value: Json | undefined): boolean {
  return typeof value === 'string' && typeof valueOfText(value) === 'string';
}

function isDuration(key: string, value: Json | undefined): boolean {
  return key.toLowerCase() === 'time' && (typeof value === 'number' || value === null);
}

function namesOwner(key: string, object: JsonObject, isEntry: boolean, hasValue: boolean): boolean {
  const value = object[key];
  if (typeof value === 'string' ? value === '' : typeof value !== 'number' && typeof value !== 'bigint') return false;
  // Sensors may share a topic. But a bare number or a long id often counts messages instead.
  if (key === 'id' && (typeof object.model === 'string' || SHORT_NAME.test(String(value)))) return true;
  if (ENTRY_KEY.test(key)) return isEntry || (hasValue && key === 'name');
  // In `{"sensor": 21.5}`, the number is the measurement.
  return OWNER_KEY.test(key) && (/(?:id|name)$/i.test(key) || typeof valueOfText(String(value)) === 'string');
}

function isBad({ quality, Quality, q, is_valid }: JsonObject): boolean {
  const stated = quality ?? Quality ?? q ?? is_valid;
  return stated === false || (typeof stated === 'string' && BAD_QUALITY.test(stated));
}

/** A gateway's status code from OPC UA is good only if its top two bits are zero. */
function hasBadStatus({ status, statusCode }: JsonObject): boolean {
  const stated = statusCode ?? status;
  return typeof stated === 'number' ? stated >= 2 ** 30 : typeof stated === 'string' && BAD_QUALITY.test(stated);
}

function valueAt(json: Json | undefined, path: string): Json | undefined {
  if (!isObject(json)) return undefined;
  if (Object.hasOwn(json, path)) return json[path];
  const dot = path.indexOf('.');
  return dot < 0 || !Object.hasOwn(json, path.slice(0, dot)) ? undefined : valueAt(json[path.slice(0, dot)], path.slice(dot + 1));
}

/** Lists the fields that hold a certain time. The first entry of a list stands for all. */
export function timeFieldsIn(json: Json | undefined, path = '', depth = 0): string[] {
  if (depth > DEPTH_MAX || path.length > PATH_LENGTH_MAX) return [];
  if (Array.isArray(json)) return isObject(json[0]) ? timeFieldsIn(json[0], path, depth + 1) : [];
  if (!isObject(json)) return path !== '' && isTime(timeOf(json)) ? [path] : [];
  const fields = Object.keys(json).flatMap((key) => timeFieldsIn(json[key], path === '' ? key : `${path}.${key}`, depth + 1));
  return fields.slice(0, FIELDS_SHOWN_MAX);
}
