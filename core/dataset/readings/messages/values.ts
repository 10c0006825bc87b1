/** The limits of a message, the names of its series, and the meaning of its numbers and texts (docs/spec/machines.md). */

import type { ReadingValue, SeriesName, SetAside } from '../readings.ts';

export const MESSAGE_BYTES_MAX = 1 << 20;
export const VALUES_MAX = 20_000;
export const DEPTH_MAX = 16;

/** A whole number beyond 2^53 is a bigint. */
export type Json = null | boolean | number | bigint | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json | undefined;
}

/** Ends the decoding of a message. It is no Error, because a stack trace for each bad message would be slow. */
export class Refusal {
  readonly reason: SetAside;

  constructor(reason: SetAside) {
    this.reason = reason;
  }
}

const LONG_WHOLE_NUMBER = /(?:^|[\s:,[])-?\d{16}/;
const WHOLE_NUMBER = /^-?\d{16,200}$/;
const NUMBER = /^[+-]?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d{1,3})?$/;
const NO_VALUE = /^(?:|[+-]?nan|[+-]?inf(?:inity)?|null|none|undefined|unknown|unavailable|n\/a)$/i;
const SWITCH = /^(?:(on|true)|off|false)$/i;

/** @throws Refusal */
export function parseJson(text: string): Json {
  try {
    return LONG_WHOLE_NUMBER.test(text) ? JSON.parse(text, keepDigits) : JSON.parse(text);
  } catch (error) {
    throw new Refusal(error instanceof RangeError ? 'large-message' : 'bad-message');
  }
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

/** The origin tells `{"a.b": 1}` from `{"a": {"b": 1}}`, because no stored name has a line break. */
export function seriesBelow(parent: SeriesName, part: string, unit: string | null = null): SeriesName {
  return { name: `${parent.name}.${part}`, unit, origin: `${parent.origin}\n${part}` };
}
