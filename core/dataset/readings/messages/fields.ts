/**
 * Classifies the keys of one object in a machine's JSON message (docs/spec/messages.md).
 * From the names of the keys, `Fields` works out whether the object is a single measurement, and which units apply to its values.
 * It also finds the object's *headers*: nested objects, such as `tags` or `meta`, that describe the values beside them.
 */

import { type Key, keyOf } from '../../fields/keys.ts';
import { isUnit } from '../../units/spelling.ts';
import { isObject, type Json, type JsonObject, Refusal, VALUES_MAX } from './values.ts';

const UNIT_TEXT = /^(?:displayname|symbol|text|name)$/;
const ELECTRICAL = /^[ipa]$/;

export class Fields {
  readonly object: JsonObject;
  readonly keys: readonly Key[];
  /** Whether the object is one measurement, which its other fields describe. */
  readonly hasValue: boolean;
  /** Whether a field may state a unit, or describe one other field. */
  readonly hasDetails: boolean;
  readonly hasStatistics: boolean;
  readonly headers: readonly { readonly key: Key; readonly fields: Fields }[];
  #units: Map<string, string> | undefined;
  #byWord: Map<string, Key> | undefined;

  /** @throws Refusal */
  constructor(object: JsonObject, isHeader = false) {
    const texts = Object.keys(object);
    if (texts.length > VALUES_MAX) throw new Refusal('large-message');
    const keys = texts.map(keyOf);
    const headers = [];
    this.hasValue = false;
    this.hasDetails = false;
    this.hasStatistics = false;
    for (const key of keys) {
      // The key `v` usually means "value". But next to a current or a power, it means a voltage.
      if (key.isValue) this.hasValue ||= key.word !== 'v' || (key.text.length === 1 && !keys.some(({ word }) => ELECTRICAL.test(word)));
      if (key.isUnit || key.suffix !== null) this.hasDetails = true;
      if (key.isStatistic) this.hasStatistics = true;
      const inner = isHeader ? null : object[key.text];
      if (isObject(inner) && (key.header !== null || describesDevice(key, inner))) headers.push({ key, fields: new Fields(inner, true) });
    }
    this.object = object;
    this.keys = keys;
    this.headers = headers;
  }

  /** Finds a key by its normalized name, `Key.word`. */
  find(word: string): Key | undefined {
    this.#byWord ??= new Map(this.keys.map((key) => [key.word, key]));
    return this.#byWord.get(word);
  }

  /** Returns the field that `key` describes, such as `temp` or `tempValue` for `temp_unit`. */
  describedBy(key: Key): Key | undefined {
    return key.suffix === null ? undefined : (this.find(key.stem) ?? this.find(`${key.stem}value`));
  }

  /** Returns the units that the object states, by the keys of their values. */
  units(): Map<string, string> {
    this.#units ??= this.#findUnits();
    return this.#units;
  }

  #findUnits(): Map<string, string> {
    const units = new Map<string, string>();
    let common: string | null = null;
    for (const key of this.keys) {
      if (!key.isUnit && key.suffix !== 'unit') continue;
      const stated = this.object[key.text];
      const unit = unitIn(stated);
      const described = this.describedBy(key);
      if (unit !== null && described !== undefined) units.set(described.text, unit);
      else if (unit !== null && key.isUnit) common ??= unit;
      else if (isObject(stated))
        for (const [name, each] of Object.entries(stated)) if (typeof each === 'string' && each) units.set(name, each);
    }
    if (common === null) return units;
    const values = this.keys.filter((key) => (this.hasValue ? key.isValue && key.word !== 'rawvalue' : this.#isMeasurement(key)));
    if (this.hasValue || (values.length === 1 && isUnit(common))) for (const { text } of values) units.set(text, common);
    return units;
  }

  #isMeasurement({ text, time, quality, label }: Key): boolean {
    const isDetail = (time !== null && time !== 'unrelated' && time !== 'other') || quality !== null || label?.endsWith('id');
    return typeof this.object[text] === 'number' && !isDetail;
  }
}

/**
 * Returns whether a nested object has a device id and no measurement.
 * Such an object may describe the values beside it, even if its key is not a usual header name.
 */
function describesDevice({ label, time }: Key, object: JsonObject): boolean {
  if (label === 'never' || time === 'unrelated') return false;
  let hasId = false;
  for (const text in object) {
    const key = keyOf(text);
    if (key.label === 'id') hasId = true;
    else if (typeof object[text] !== 'string' && key.time === null) return false;
  }
  return hasId;
}

/** Extracts the text of a unit. OPC UA states a unit as an object, whose display name may be an object too. */
function unitIn(stated: Json | undefined, depth = 0): string | null {
  if (typeof stated === 'string') return Number.isNaN(Number(stated)) ? stated.trim() : null;
  if (!isObject(stated) || depth > 1) return null;
  const key = Object.keys(stated).find((each) => UNIT_TEXT.test(keyOf(each).word));
  return key === undefined ? null : unitIn(stated[key], depth + 1);
}
