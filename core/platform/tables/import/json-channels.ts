/**
 * Reads JSON in which each channel maps the seconds since a start to its values, as the archives of some inverters do:
 * `{"Start": "2026-04-14T08:00:00+02:00", "Temp": {"Unit": "°C", "Values": {"0": 60, "60": 60.5}}}`.
 * The channels may also form a list, and a second may hold an object with the values of several channels.
 * The start and the unit of a channel are the nearest ones in the objects around it. The start may also be in a head beside them.
 */

import { isObject, type Json, type JsonObject, type JsonTable, parseExactly } from '../../../dataset/import/formats/json-records.ts';
import { startOf } from '../../../dataset/import/layout/titles.ts';
import { requireJsonValues } from '../../../dataset/import/limits.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import { intervalOf } from '../../../dataset/import/time/patterns.ts';
import { isoTime } from '../../../dataset/import/time/times.ts';
import { readUnit } from '../../../dataset/units/spelling.ts';
import { unitInCell } from '../../../dataset/units/titles.ts';

const DEPTH_MAX = 20;
const SECONDS = /^\d{1,9}(?:\.\d{1,6})?$/;
const startKey = /^(?:(?:start|begin|anfang)\w{0,10}|t0|(?:time|date).?start|base.?time)$/i;
/** In a head, such a key often tells when the file was written. So it counts only around a channel, and only without another start. */
const stampKey = /^(?:time.?stamp|date.?time|time|ts|zeit(?:stempel)?)$/i;
const endKey = /^(?:end|stop)\w{0,10}$/i;
const unitKey = /^(?:units?|uom|einheit)$/i;
const timeUnitKey = /^(?:time(?:stamp)?|offset|elapsed|key|zeit|[tx]).?(?:units?|einheit)$/i;
const nameKey = /^(?:(?:channel|sensor|signal|tag)_?(?:name|id)?|name|label|kanal)$/i;
/** Keys that only hold the values, and name nothing. */
const containerKey = /^(?:body|data|daten|values?|samples|points|readings|channels|series|werte)$/i;

interface Moment {
  readonly micros: number;
  readonly offset: number | null;
  /** The time as the file writes it, if its day and month could be swapped. */
  readonly ambiguous?: string | undefined;
}

interface Channel {
  readonly path: readonly string[];
  readonly unit: string | null;
  readonly start?: Json | undefined;
  readonly stamp?: Json | undefined;
  readonly end?: Json | undefined;
  /** The unit of the keys, if the file states one. */
  readonly timeUnit?: Json | undefined;
  readonly values: JsonObject;
}

type Entry = readonly [key: string, value: Json];

/** Whether a list of records, given by the beginning of its text, may be a list of channels. */
export function mayListChannels(records: string): boolean {
  return containerKey.test(/^\s*\{[^[]{0,2000}?"(\w+)"\s*:\s*\{\s*"[\d.]{1,16}"\s*:/.exec(records)?.[1] ?? '');
}

/**
 * Returns a table with the time since `start`, and one column for each channel. Returns null for other shapes, and `no-start` if the
 * channels count from 0, but their start is missing or in doubt.
 * @throws SyntaxError
 */
export function channelTable(text: string, options: ImportOptions): JsonTable | 'no-start' | null {
  const found = channelsIn({ path: [], unit: null, values: objectOf(parseExactly(text)) ?? {} });
  // Without a start, texts under numbers are more likely the meanings of codes.
  const channels = found
    .map((channel) => ({ ...channel, start: momentOf(channel.start ?? channel.stamp, options), end: momentOf(channel.end, options) }))
    .filter(({ start, values }) => start !== undefined || Object.values(values).some((value) => typeof value !== 'string'));
  const [first] = channels.flatMap(({ start }) => start ?? []).toSorted((left, right) => left.micros - right.micros);
  const fits = (start?: Moment) =>
    start !== undefined && (start.offset === null) === (first?.offset === null) && start.ambiguous === first?.ambiguous;
  if (first === undefined || !channels.every(({ start }) => fits(start)))
    return found.some(({ values }) => 0 in values) ? 'no-start' : null;
  const rows = new Map<number, Json[]>();
  for (const [column, { start = first, end, timeUnit = 's', values }] of channels.entries()) {
    const step = intervalOf(`1 ${readUnit(String(timeUnit)).recorded}`);
    if (step === null) return null;
    for (const [key, value] of Object.entries(values)) {
      const micros = start.micros + Math.round(Number(key) * (Number(step.nanos) / 1000));
      // Keys that lead far beyond the stated end are not seconds.
      if (end !== undefined && micros - end.micros > end.micros - start.micros) return null;
      rows.getOrInsert(micros, [(micros - first.micros) / 1e6])[column + 1] = value;
      requireJsonValues(rows.size * channels.length);
    }
  }
  const shared = (key: string, depth: number) => channels.every(({ path }) => path[depth] === key && depth < path.length - 1);
  const names = channels.map(({ path }) => path.filter((key, depth) => !shared(key, depth)).join(' ') || 'Value');
  return {
    names: ['Elapsed time', ...names],
    units: ['s', ...channels.map(({ unit }) => unit)],
    rows: [...rows]
      .toSorted(([left], [right]) => left - right)
      .map(([, row]) => Array.from({ length: names.length + 1 }, (_, column) => row[column] ?? null)),
    // An ambiguous start stays as it is written, so that the user is asked about it.
    start: first.ambiguous ?? isoTime({ seconds: Math.floor(first.micros / 1e6), nanos: (first.micros % 1e6) * 1000 }, first.offset),
  };
}

function channelsIn(around: Channel, depth = 0): readonly Channel[] {
  const entries = Object.entries(around.values);
  if (depth > DEPTH_MAX || entries.length === 0) return [];
  if (areSeconds(entries)) {
    if (entries.every(([, value]) => !isObject(value) && !Array.isArray(value))) return [around];
    const byName = transposed(entries);
    if (byName !== null) return channelsIn({ ...around, values: byName }, depth + 1);
  }
  const inner = entries.flatMap(([key, value]) => {
    const values = objectOf(value);
    return values === null ? [] : [{ key, values, head: headOf(values, depth) }];
  });
  const heads = inner.flatMap(({ head }) => head ?? []);
  const start = timeAt(entries, startKey) ?? timeAt(heads, startKey) ?? around.start;
  const end = timeAt(entries, endKey) ?? timeAt(heads, endKey) ?? around.end;
  const stamp = timeAt(entries, stampKey) ?? around.stamp;
  const timeUnit = [...entries, ...heads].find(([key]) => timeUnitKey.test(key))?.[1] ?? around.timeUnit;
  const bodies = inner.filter(({ head }) => head === null);
  // A unit beside several objects may describe only one of them.
  const stated = bodies.length === 1 ? entries.find(([key]) => unitKey.test(key))?.[1] : undefined;
  const unit = typeof stated === 'string' ? unitInCell(stated) : null;
  const pathTo = (key: string) => (containerKey.test(key) ? around.path : [...around.path, key]);
  return bodies.flatMap(({ key, values }) => channelsIn({ path: pathTo(key), unit, start, stamp, end, timeUnit, values }, depth + 1));
}

function areSeconds(entries: readonly Entry[]): boolean {
  return entries.length > 0 && entries.every(([key]) => SECONDS.test(key));
}

/** Turns `{"0": {"a": 1}}` into `{"a": {"0": 1}}`. Returns null unless the seconds hold objects of plain values. */
function transposed(seconds: readonly Entry[]): JsonObject | null {
  const byName = new Map<string, Entry[]>();
  for (const [second, cells] of seconds) {
    if (cells !== null && !isObject(cells)) return null;
    for (const [name, value] of Object.entries(cells ?? {})) {
      if (isObject(value) || Array.isArray(value) || SECONDS.test(name)) return null;
      byName.getOrInsert(name, []).push([second, value]);
    }
  }
  return Object.fromEntries([...byName].map(([name, values]) => [name, Object.fromEntries(values)]));
}

/** Returns an object itself, or the elements of a list by their names. Returns null otherwise, as when a name is missing or repeats. */
function objectOf(value: Json): JsonObject | null {
  if (!Array.isArray(value)) return isObject(value) ? value : null;
  const byName = new Map(value.map((element: Json) => [isObject(element) ? nameOf(element) : undefined, element]));
  return byName.has(undefined) || byName.size < value.length ? null : Object.fromEntries(byName);
}

/** An `id` beside a time more likely belongs to a row, so it names no channel. */
function nameOf(element: JsonObject): string | undefined {
  const texts = Object.entries(element).filter((entry): entry is [string, string] => typeof entry[1] === 'string');
  const isRow = Object.keys(element).some((key) => stampKey.test(key));
  return (texts.find(([key]) => nameKey.test(key)) ?? texts.find(([key]) => !isRow && /^id$/i.test(key)))?.[1];
}

/** Returns all entries in and below an object that only describes the file. Returns null if it holds a channel. */
function headOf(object: JsonObject, depth: number): readonly Entry[] | null {
  const entries = Object.entries(object);
  if (depth > DEPTH_MAX || areSeconds(entries)) return null;
  const inner = entries.map(([, value]) => objectOf(value)).filter((each) => each !== null);
  const below = inner.map((each) => headOf(each, depth + 1));
  return below.includes(null) ? null : [...entries, ...below.flatMap((each) => each ?? [])];
}

/** Returns the time under such a key, undefined if there is none, and an empty text if there are several different ones. */
function timeAt(entries: readonly Entry[], pattern: RegExp): Json | undefined {
  const times = new Set(entries.filter(([key, value]) => pattern.test(key) && momentOf(value, {})).map(([, value]) => value));
  return times.size > 1 ? '' : [...times][0];
}

/** Reads a date, or a Unix time in seconds or milliseconds. */
function momentOf(value: Json | undefined, options: ImportOptions): Moment | undefined {
  const text = typeof value === 'object' ? '' : String(value ?? '');
  if (/^1\d{9}(?:\d{3})?$/.test(text)) return { micros: Number(text.padEnd(16, '0')), offset: 0 };
  const start = /^\d+$/.test(text) ? null : startOf({ titles: [] }, { ...options, start: text }, false);
  if (start === null) return undefined;
  const { seconds, nanos, offset, ambiguity } = start;
  const isOpen = ambiguity !== null && options.dateOrder === undefined;
  const withClock = text.includes(':') ? text : `${text} 00:00`;
  return { micros: (seconds - (offset ?? 0) * 60) * 1e6 + nanos / 1000, offset, ambiguous: isOpen ? withClock : undefined };
}
