/**
 * Shared helpers for decoding the MQTT messages of machines (docs/spec/messages.md).
 * They limit the size of a message, parse JSON that may be slightly malformed, convert texts to values, and build the names of series.
 */

import type { ReadingValue, SeriesName, SetAside } from '../readings.ts';

export const MESSAGE_BYTES_MAX = 1 << 20;
export const VALUES_MAX = 20_000;
export const DEPTH_MAX = 16;
export const EXAMPLE_LENGTH_MAX = 200;

/** A whole number beyond 2^53 is a bigint. */
export type Json = null | boolean | number | bigint | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json | undefined;
}

/** Thrown to stop decoding a message. It does not extend `Error`, because creating a stack trace for each bad message would be slow. */
export class Refusal {
  readonly reason: SetAside;

  constructor(reason: SetAside) {
    this.reason = reason;
  }
}

/** Repeating `\d` sixteen times is faster than `\d{16}`, because it lets the search skip most of a text. */
const SIXTEEN_DIGITS = new RegExp('\\d'.repeat(16));
const LONG_WHOLE_NUMBER = /(?:^|[\s:,[])-?\d{16}/;
const WHOLE_NUMBER = /^-?\d{16,200}$/;
const NUMBER = /^[+-]?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d{1,3})?$/;
const NO_VALUE = /^(?:|[+-]?nan|[+-]?inf(?:inity)?|null|none|undefined|unknown|unavailable|n\/a)$/i;
const SWITCH = /^(?:(on|true)|off|false)$/i;
/** A string, a value without quotes, or the empty place of a missing value. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[^\s"{}[\]:,]+|(?<=:) ?(?=[,}])/gs;
const VALID_TOKEN = /^(?:"|(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)$)/;
const LOOSE_VALUE = /^(?:[+-]?\d+(?:\.\d+)?|true|false)$/i;
const SHORT_LENGTH_MAX = 50_000;
const INFINITY = '1e999';

/**
 * Parses JSON leniently. Devices write invalid values such as `nan`, `ovf` or `09.5`, and the rest of such a message is still read.
 * @throws Refusal
 */
export function parseJson(text: string): Json {
  if (text.length > SHORT_LENGTH_MAX && isFarTooDeep(text)) throw new Refusal('large-message');
  const json = tryParse(text) ?? tryParse(repaired(text));
  if (json === undefined) throw new Refusal('bad-message');
  return json;
}

/** Detects extreme nesting before parsing, because parsing a megabyte of brackets would be slow. */
function isFarTooDeep(text: string): boolean {
  let depth = 0;
  let isQuoted = false;
  for (let at = 0; at < text.length && depth <= 4 * DEPTH_MAX; at++) {
    const character = text[at];
    if (character === '\\') at++;
    else if (character === '"') isQuoted = !isQuoted;
    else if (!isQuoted && (character === '[' || character === '{')) depth++;
    else if (!isQuoted && (character === ']' || character === '}')) depth--;
  }
  return depth > 4 * DEPTH_MAX;
}

function tryParse(text: string): Json | undefined {
  try {
    return SIXTEEN_DIGITS.test(text) && LONG_WHOLE_NUMBER.test(text) ? JSON.parse(text, keepDigits) : JSON.parse(text);
  } catch (error) {
    if (error instanceof RangeError) throw new Refusal('large-message');
    return undefined;
  }
}

function repaired(text: string): string {
  let tokens = 0;
  return text.replace(TOKEN, (token) => {
    if (++tokens > 4 * VALUES_MAX) throw new Refusal('large-message');
    if (VALID_TOKEN.test(token)) return token;
    return LOOSE_VALUE.test(token) ? `"${token}"` : INFINITY;
  });
}

function keepDigits(_key: string, value: unknown, context?: { readonly source?: string }): unknown {
  if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
  const source = context?.source ?? '';
  return WHOLE_NUMBER.test(source) ? BigInt(source) : value;
}

export function isObject(value: Json | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function exactValue(whole: bigint): ReadingValue {
  const number = Number(whole);
  return Number.isSafeInteger(number) ? number : { digits: whole, exponent: 0 };
}

/** Reads numbers and switches that arrive as text. Returns null for a word that says that there is no value. */
export function valueOfText(text: string): ReadingValue | null {
  if (NUMBER.test(text)) return WHOLE_NUMBER.test(text) ? exactValue(BigInt(text)) : Number(text);
  if (NO_VALUE.test(text)) return null;
  const state = SWITCH.exec(text);
  return state === null ? text : Number(state[1] !== undefined);
}

/**
 * Returns the series for the field `part` inside `parent`. Its name joins the parts with dots. Its `origin`, an internal identifier, joins
 * them with line feeds, which no stored name contains. So the origin distinguishes `{"a.b": 1}` from `{"a": {"b": 1}}`.
 */
export function seriesBelow(parent: SeriesName, part: string, unit: string | null = null): SeriesName {
  return { name: `${parent.name}.${part}`, unit, origin: `${parent.origin}\n${part}` };
}

/** Formats a field and its value as a short example for a warning to the owner. */
export function exampleOf(field: string, value: Json | undefined): string {
  const flat = (part: Json | undefined) => (typeof part === 'object' && part !== null ? '…' : String(part));
  const text = typeof value === 'object' && value !== null ? Object.values(value).slice(0, 5).map(flat).join(', ') : flat(value);
  return `${field.slice(-EXAMPLE_LENGTH_MAX / 2)}: ${text.slice(0, EXAMPLE_LENGTH_MAX / 2)}`;
}

/** FNV-1a. It tells texts apart, and is no protection against forgery. */
export function checksumOf(text: string): number {
  let sum = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) sum = Math.imul(sum ^ text.charCodeAt(at), 0x01000193);
  return sum >>> 0;
}

/** Shortens a long text, and appends a checksum so that texts with the same beginning stay distinct. */
export function shortened(text: string, length: number): string {
  return text.length <= length ? text : structuredClone(`${text.slice(0, length - 9).toWellFormed()}~${checksumOf(text).toString(16)}`);
}

/** Returns what comes before each separator in a name. */
export function startsOf(name: string, separator: RegExp): string[] {
  return Array.from(name.matchAll(separator), ({ index }) => name.slice(0, index));
}
