/**
 * Finds the *labels* in a machine's JSON message: the fields, such as `deviceId` or `channel`, that say which sensor the values come from
 * (docs/spec/messages.md). The decoder needs them to separate sensors that share one MQTT topic.
 * Labels are recognized by their keys and values, and each gets a strength that says how certain this is.
 */

import { anyOf } from '../../fields/any-of.ts';
import type { Key } from '../../fields/keys.ts';
import { STATE } from '../../fields/quality.ts';
import type { Fields } from './fields.ts';
import { timeOf } from './times.ts';
import { type Json, type JsonObject, shortened, valueOfText } from './values.ts';

/**
 * How certain it is that a label names a sensor. A new value of a `sure` label means another sensor.
 * A new value of a `possible` label raises a question to the owner. A `counter` may only count messages.
 */
export type Strength = 'sure' | 'possible' | 'counter';

export interface Label {
  readonly path: string;
  readonly value: string;
  readonly strength: Strength;
  /** Set for a sure label that may also number consecutive samples or process phases, rather than sensors. */
  readonly maySucceed?: 'sample' | 'phase';
}

/**
 * Where an object occurs: `alone` outside a list, as a `row` of a list with its own time or name, or as an `entry` that only its position
 * identifies.
 */
export type Placement = 'alone' | 'row' | 'entry';

const SHORT_NAME = /^(?=.*[g-z])[a-z].{0,19}$/i;
const PATH_LIKE = /[a-z]{2}[./;= ][a-z\d]/i;
/** A MAC address, an EUI or the address of a 1-Wire sensor. */
const BUS_ADDRESS = /^[\da-f]{2}(?:(?:[:-][\da-f]{2}){5,7}|[-.][\da-f]{12})$/i;
const SERIAL_NUMBER = /^[\da-f]{6,12}$/i;
const UUID = /^[\da-f]{8}-[\da-f]{4}-/i;
const TYPE_OF_MESSAGE =
  anyOf(`u?int(?:eger)?\\d* float\\d* double number real long bool(?:ean)? string periodic cyclic changed? event update
  report telemetry heartbeat data`);
/** `Probe` is German for a sample. */
const SAMPLE = anyOf('probe(?:nr|nummer)');
const PHASE = anyOf('phase(?:id|nr|no|num|number|nummer|name)?');
const ELECTRICAL_PHASE = /^(?:L[123]|[ABC])$/i;
const LABEL_LENGTH_MAX = 80;
/**
 * A number under a key such as `sensor` or `meter` may identify a device up to this limit. A greater number is taken for the measurement.
 */
const DEVICE_NUMBER_MAX = 16;

/** Returns whether a field names the object's sensor so clearly that its value becomes part of the series' path. */
export function namesSensor({ text, owner }: Key, object: JsonObject, isEntry: boolean): boolean {
  if (owner === null || !isLabelValue(object[text])) return false;
  const value = String(object[text]);
  // An `id` counts only if it is a short name or stands beside a `model`, because a bare number or a long id often counts messages.
  if (text === 'id' && (typeof object.model === 'string' || SHORT_NAME.test(value))) return true;
  if (owner === 'in-entry') return isEntry || (text === 'name' && (object.value !== undefined || object.v !== undefined));
  // In `{"sensor": 21.5}`, the number is the measurement.
  return owner === 'always' || typeof valueOfText(value) === 'string';
}

/**
 * Returns whether an entry's `id` identifies the single reading rather than a sensor.
 * This is assumed if the id is a UUID, and other fields already name the device and the quantity.
 */
export function hasReadingId({ object, keys }: Fields): boolean {
  if (typeof object.id !== 'string' || !UUID.test(object.id)) return false;
  return keys.some(({ owner }) => owner === 'always') && keys.some(({ label, word }) => label === 'quantity' && /.name$/.test(word));
}

export function isLabelValue(value: Json | undefined): value is string | number | bigint {
  return typeof value === 'string' ? value !== '' : typeof value === 'number' || typeof value === 'bigint';
}

export function labelOf(path: string, value: string | number | bigint | boolean, strength: Strength): Label {
  return { path: shortened(path, 300), value: shortened(String(value), LABEL_LENGTH_MAX), strength };
}

/**
 * Lists the labels of an object and of its headers, which are nested objects such as `tags` or `meta`.
 * The keys in `used` already have another meaning, and are skipped.
 */
export function labelsIn(fields: Fields, path: string, placement: Placement, used: readonly string[]): Label[] {
  const labels: Label[] = [];
  let isPoint = fields.hasValue;
  for (const { key: header, fields: inner } of fields.headers) {
    if (inner.hasValue) continue;
    const areTags = header.header === 'tags' && hasTaggedValues(fields);
    isPoint ||= areTags;
    const areNames = header.header === 'tags' && !areTags && inner.keys.every((key) => isName(inner, key));
    for (const key of inner.keys) {
      const value = inner.object[key.text];
      if (!isLabelValue(value)) continue;
      const strength = strengthInHeader(header, key, inner, areTags, fields.hasValue || areNames);
      if (strength !== null) labels.push(labelOf(`${path}${header.text}.${key.text}`, value, strength));
    }
  }
  for (const key of fields.keys) {
    const value = fields.object[key.text];
    if ((key.label === null && !key.isUnit && typeof value !== 'string') || !isLabelValue(value) || used.includes(key.text)) continue;
    const strength = strengthOf(key, fields, isPoint, placement);
    if (strength === null || (key.text === 'id' && hasReadingId(fields))) continue;
    const label = labelOf(path + key.text, value, strength);
    const maySucceed = strength === 'sure' && placement !== 'entry' && successionOf(key, label.value);
    labels.push(maySucceed ? { ...label, maySucceed } : label);
  }
  return labels;
}

/** Returns what a label may number instead of sensors. A probe with a small number, or with a name, is a sensor. */
function successionOf({ word }: Key, value: string): Label['maySucceed'] {
  if (SAMPLE.test(word) && Number(value.replaceAll(/\D/g, '')) > DEVICE_NUMBER_MAX) return 'sample';
  return PHASE.test(word) && !ELECTRICAL_PHASE.test(value) ? 'phase' : undefined;
}

/**
 * Returns whether the object has values beside its `tags`.
 * Only then are the tags labels, because some gateways put the values themselves under `tags`.
 */
export function hasTaggedValues({ object, keys }: Fields): boolean {
  return keys.some((key) => key.isValue || (/^(?:fields|values|metrics|data|gauge|counter)$/.test(key.word) && object[key.text] !== null));
}

function strengthInHeader(header: Key, key: Key, inner: Fields, areTags: boolean, isPoint: boolean): Strength | null {
  if (areTags) return key.quality !== null || key.time === 'sure' || key.label === 'never' ? null : 'sure';
  if (header.isUnit) return 'possible';
  if (header.header === null) return key.label === 'id' ? 'possible' : null;
  if (key.word === 'id' && header.label !== null) return 'sure';
  if (key.word === 'name' && header.label !== null) return inner.find('id') ? null : 'sure';
  return strengthOf(key, inner, isPoint, 'alone');
}

/**
 * Rates how certain it is that a field names a sensor. Returns null if the field is not a label.
 * `isPoint` says that the object is one data point, which its other fields describe.
 */
function strengthOf(key: Key, fields: Fields, isPoint: boolean, placement: Placement): Strength | null {
  const value = fields.object[key.text];
  if (key.label === 'never' || key.isValue || (typeof value === 'number' && !Number.isInteger(value))) return null;
  const isText = isName(fields, key);
  const isWhole = !isText && (typeof value !== 'string' || /^\d+$/.test(value));
  const isItem = isPoint || placement !== 'alone';
  // Treat a unit that cannot be assigned to a value as a possible label, so that a change is noticed.
  // In Modbus, a numeric `unit` is the device's address.
  if (key.isUnit) return (isText ? !fields.hasValue && fields.units().size === 0 : isWhole && key.word !== 'u') ? 'possible' : null;
  switch (key.label) {
    case 'id':
      return 'sure';
    case 'name':
      return hasIdFor(key, fields) ? null : 'sure';
    case 'device':
      if (isText || (isWhole && isPoint)) return isText && STATE.test(String(value)) ? null : 'sure';
      return isWhole && Number(value) <= DEVICE_NUMBER_MAX ? 'possible' : null;
    case 'part':
      if (isPoint || (isText && key.word === 'node')) return STATE.test(String(value)) ? null : 'sure';
      return isSwitchOrStep(key, value) || !(isText || isWhole) || (fields.hasStatistics && key.word.startsWith('ch')) ? null : 'possible';
    case 'quantity':
      if (TYPE_OF_MESSAGE.test(String(value)) || STATE.test(String(value))) return null;
      if (key.word === 'measurementid' && placement !== 'entry') return 'counter';
      if (isText || key.word.endsWith('id')) return isPoint || placement === 'entry' ? 'sure' : 'possible';
      return isPoint && isWhole ? 'possible' : null;
    case 'place':
      // Next to a field `output`, `source` says what switched that output, so it does not identify a sensor.
      if (key.word === 'source' && fields.object.output !== undefined) return null;
      if (isText) return placement === 'entry' || key.word.startsWith('mac') ? 'sure' : 'possible';
      if (isWhole && /^(?:line|zone)$/.test(key.word) && Number(value) <= DEVICE_NUMBER_MAX) return 'possible';
      return isWhole && (isItem || typeof value === 'string' || /^(?:sn|seri)/.test(key.word)) ? 'possible' : null;
    case 'other-id':
      if (UUID.test(String(value))) return placement === 'entry' ? 'possible' : 'counter';
      return placement === 'entry' || (placement === 'row' && isText) ? 'sure' : 'possible';
    case 'bare-id':
      if (key.word === 'id' && typeof value === 'string' && isHardwareId(value, fields)) return 'sure';
      if (placement === 'entry' || (isText && (SHORT_NAME.test(String(value)) || PATH_LIKE.test(String(value))))) return 'possible';
      return isPoint || key.word !== 'index' ? 'counter' : null;
    default:
      if (!isText || !(isPoint || (placement === 'entry' && !fields.hasStatistics))) return null;
      return isRemark(key, String(value)) ? null : 'possible';
  }
}

function isName({ object }: Fields, { text }: Key): boolean {
  const value = object[text];
  return typeof value === 'string' && typeof valueOfText(value) === 'string';
}

/**
 * Returns whether an `id` is a bus address or a serial number.
 * A serial number counts only next to the kind of device, as in `{"meter": "water", "id": "12345671"}`.
 */
function isHardwareId(id: string, fields: Fields): boolean {
  const isKind = (key: Key) => key.label === 'device' && key.owner === null && isName(fields, key);
  return BUS_ADDRESS.test(id) || (SERIAL_NUMBER.test(id) && fields.keys.slice(0, 100).some(isKind));
}

/**
 * Returns whether the object also has an id for the thing that `name` names.
 * The id is the better label, because it survives when the device is renamed.
 */
function hasIdFor(name: Key, { keys, headers }: Fields): boolean {
  const noun = name.word.slice(0, 3);
  if (headers.slice(0, 10).some(({ fields }) => hasIdFor(name, fields))) return true;
  return keys.slice(0, 100).some((key) => key.label === 'id' && key.word.startsWith(noun));
}

/**
 * Returns whether a key only looks like a part of a device.
 * In an object with several values, `input` and `pin` are signals, and `phase` is an angle or a process step unless it is like `L1`.
 */
function isSwitchOrStep({ word }: Key, value: Json | undefined): boolean {
  return word === 'input' || word === 'pin' || (word === 'phase' && !ELECTRICAL_PHASE.test(String(value)));
}

function isRemark(key: Key, text: string): boolean {
  const isDetail = (key.quality !== null && key.quality !== 'code') || key.suffix !== null || key.isHex || key.word.includes('value');
  return isDetail || key.time === 'sure' || STATE.test(text) || timeOf(text) !== null;
}
