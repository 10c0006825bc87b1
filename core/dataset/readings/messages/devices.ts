/**
 * Handles the special MQTT message formats of Tasmota, Shelly, Zigbee2MQTT and The Things Stack (docs/spec/messages.md).
 * The JSON decoder uses this module to skip topics without measurements, and to find the values, time and units in these devices' messages.
 */

import { isTime, timeOf, type When } from './times.ts';
import { isObject, type Json, type JsonObject, Refusal } from './values.ts';

/**
 * Matches the topics to ignore: commands, settings and announcements. A command says what somebody wants, not what a device has measured.
 */
const NOISE = new RegExp(
  [
    '^homeassistant/.*/config$',
    '^tasmota/discovery/',
    '(?:^|/)cmnd/',
    '(?:^|/)(?:tele|stat)/(?:.*/)?(?:INFO\\d|LWT|LOGGING|STATUS(?:[1-79]|1[23])?)$',
    '^zigbee2mqtt[^/]*/(?:bridge/|.*/(?:set|get)(?:/|$))',
    // The times in a Shelly's `info` count local seconds since 1970, which look like UTC.
    '^shellies/(?:.*/)?(?:announce|command|set|info|settings)$',
    '^shelly[^/]*/(?:rpc$|announce$|command(?:/|$)|debug/)',
  ].join('|'),
);
const TASMOTA_TOPIC = /\/(?:SENSOR|STATE|RESULT|ENERGY|UPTIME|MARGINS|STATUS\d+)$/;
const temperatureUnits = new Map<Json | undefined, string>([
  ['C', '°C'],
  ['F', '°F'],
]);
const UNIT_FIELD = /^(?:Temp|Pressure|Speed)Unit$/;

/** The part of a message that has its values. */
export interface Body {
  readonly values: Json;
  /** The path of `values` in the message, with a dot at its end. */
  readonly path?: string;
  /** The time of the readings, if the device's format defines it. */
  readonly when?: When;
  /** The field that holds this time. It is not stored as a reading. */
  readonly timeKey?: string;
  /** The device, if several may share the topic. */
  readonly sender?: Json | undefined;
  /** Returns the unit that the message states for a field. Returns undefined if the field is not a reading. */
  readonly unitOf?: (key: string) => string | null | undefined;
}

export function isNoise(topic: string): boolean {
  return NOISE.test(topic);
}

/** Finds the part of a message that holds its values. Returns null for a message without measurements. @throws Refusal */
export function bodyOf(topic: string, json: Json, arrival: When): Body | null {
  if (!isObject(json)) return { values: json };
  if (isObject(json.end_device_ids)) return thingsStackBody(json, json.end_device_ids);
  if (typeof json.src === 'string' && topic.endsWith('/rpc')) return shellyBody(json);
  if (TASMOTA_TOPIC.test(topic)) {
    const values = [json, json.StatusSNS, json.StatusSTS].find((part) => isObject(part) && typeof part.Time === 'string');
    if (isObject(values)) return tasmotaBody(values, arrival);
  }
  // Zigbee2MQTT repeats old values when it starts. `last_seen` then says how old they are.
  if (json.last_seen !== undefined && (json.linkquality !== undefined || topic.startsWith('zigbee2mqtt')))
    return { values: json, when: timeOf(json.last_seen) ?? 'no-time', timeKey: 'last_seen' };
  return { values: json };
}

function thingsStackBody(json: JsonObject, ids: JsonObject): Body | null {
  const uplink = json.uplink_message;
  if (!isObject(uplink) || json.simulated === true) return null;
  // Without a payload formatter, the values are bytes in a format that only the device's maker knows.
  if (!isObject(uplink.decoded_payload)) throw new Refusal('bad-message');
  return {
    values: uplink.decoded_payload,
    path: 'uplink_message.decoded_payload.',
    when: timeOf(uplink.received_at ?? json.received_at) ?? 'no-time',
    sender: ids.device_id,
  };
}

function shellyBody({ method, params }: JsonObject): Body | null {
  if (!isObject(params) || (method !== 'NotifyStatus' && method !== 'NotifyFullStatus')) return null;
  return { values: params, path: 'params.', when: timeOf(params.ts) ?? 'no-time', timeKey: 'ts' };
}

/** Tasmota's local time has no zone. It sends at once and queues nothing, so the arrival is the time of the measurement. */
function tasmotaBody(values: JsonObject, arrival: When): Body {
  const own = timeOf(values.Time);
  const unitOf = (key: string) => {
    if (UNIT_FIELD.test(key)) return undefined;
    if (/^(?:Temperature\d*|DewPoint)$/.test(key)) return temperatureUnits.get(values.TempUnit) ?? null;
    return /^(?:Sea)?Pressure$/.test(key) && typeof values.PressureUnit === 'string' ? values.PressureUnit : null;
  };
  return { values, when: isTime(own) || own === 'no-time' ? own : arrival, timeKey: 'Time', unitOf };
}
