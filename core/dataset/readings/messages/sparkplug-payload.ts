/**
 * Parses the protobuf payload of Sparkplug B, an industrial MQTT protocol. A payload is a list of *metrics*, which are named values.
 * A metric's type is often declared only in an earlier *birth* message, so the parser keeps the raw value, and `valueOfMetric` converts it
 * once the type is known.
 */

import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import { CLASSIC_BAD, CLASSIC_GOOD, isUaFailure, isUaGood, type Verdict, verdictOfFlag, verdictOfText } from '../../fields/quality.ts';
import { shortestFloat32 } from '../float32.ts';
import type { ReadingValue } from '../readings.ts';
import type { Flag } from './levels.ts';
import { DEPTH_MAX, exactValue, exampleOf, Refusal } from './values.ts';

/** A value as it was sent. Only the declared type says whether an integer has a sign. */
type RawValue =
  | { readonly field: 'int' | 'long'; readonly value: bigint }
  | { readonly field: 'float'; readonly value: number }
  | { readonly field: 'boolean'; readonly value: boolean }
  | { readonly field: 'text'; readonly value: string };

export interface Metric {
  name?: string;
  alias?: bigint;
  ms?: number;
  type?: number;
  isHistorical?: boolean;
  isNull?: boolean;
  isBad?: boolean;
  flag?: Flag;
  unit?: string;
  sent?: RawValue;
  /** The nested metrics, if this metric is an instance of a template (a structured type). The list is empty for a template's definition. */
  members?: Metric[];
}

export interface Payload {
  ms?: number;
  /** The sequence number. It defaults to 0, because proto3 encoders omit a zero. */
  seq: number;
  readonly metrics: Metric[];
  /** About how many bytes of memory the payload takes. */
  size: number;
}

/** Unpacks gzip or zlib. @throws RangeError if the result is longer than `bytesMax` */
export type Inflate = (bytes: Uint8Array, bytesMax: number) => Uint8Array;

export const PAYLOAD_BYTES_MAX = 2 ** 24;
const METRICS_MAX = 100_000;
const METRIC_BYTES = 200;
const PROPERTIES_MAX = 1000;
const COMPRESSED = 'SPBV1.0_COMPRESSED';
const VARINT = 0;
const BITS_64 = 1;
const BYTES = 2;
const BITS_32 = 5;
const FLOAT = 9;
const DOUBLE = 10;
const BOOLEAN = 11;
const STRING = 12;
const DATE_TIME = 13;
const TEXT = 14;
const UUID = 15;
export const TEMPLATE = 19;
/** The widths of the types 1 to 8: Int8 to Int64, then UInt8 to UInt64. */
const WIDTHS = [8, 16, 32, 64, 8, 16, 32, 64];
const QUALITY = { role: 'quality', isBesideValue: true } as const;
const YEAR_10000_MS = 253_402_300_800_000n;

/** @throws Refusal */
export function readPayload(bytes: Uint8Array, inflate?: Inflate): Payload {
  if (bytes.length > PAYLOAD_BYTES_MAX) throw new Refusal('large-message');
  const payload: Payload = { seq: 0, metrics: [], size: bytes.length };
  const budget = { metrics: METRICS_MAX };
  let isCompressed = false;
  let body: Uint8Array | undefined;
  try {
    eachField(bytes, (reader, field, wire) => {
      if (field === 1) payload.ms = Number(readVarint(reader, wire));
      else if (field === 2) payload.metrics.push(readMetric(readBytes(reader, wire), budget, 0));
      else if (field === 3) payload.seq = Number(readVarint(reader, wire) % 256n);
      else if (field === 4) isCompressed = text(reader, wire) === COMPRESSED;
      else if (field === 5) body = readBytes(reader, wire);
      else reader.skip(wire, field);
    });
  } catch (error) {
    // The library throws plain errors for damaged bytes.
    throw error instanceof Refusal ? error : new Refusal('bad-message');
  }
  payload.size += METRIC_BYTES * (METRICS_MAX - budget.metrics + 1);
  if (!isCompressed) return payload;
  // Some encoders put the sequence number and the time only in the outer, uncompressed payload.
  const inner = readPayload(inflated(body, inflate));
  return { ...payload, ...inner, seq: inner.seq || payload.seq };
}

function inflated(body: Uint8Array | undefined, inflate: Inflate | undefined): Uint8Array {
  if (body === undefined || inflate === undefined) throw new Refusal('bad-message');
  try {
    return inflate(body, PAYLOAD_BYTES_MAX);
  } catch (error) {
    throw new Refusal(error instanceof RangeError ? 'large-message' : 'bad-message');
  }
}

/** Encodes the command that makes a node send its births again. */
export function rebirthPayload(ms: number): Uint8Array {
  const metric = new BinaryWriter();
  metric.tag(1, BYTES).string('Node Control/Rebirth');
  metric.tag(3, VARINT).uint64(ms);
  metric.tag(4, VARINT).uint32(BOOLEAN);
  metric.tag(14, VARINT).bool(true);
  return new BinaryWriter().tag(1, VARINT).uint64(ms).tag(2, BYTES).bytes(metric.finish()).finish();
}

function eachField(bytes: Uint8Array, read: (reader: BinaryReader, field: number, wire: number) => void): void {
  const reader = new BinaryReader(bytes);
  while (reader.pos < reader.len) read(reader, ...reader.tag());
  if (reader.pos > reader.len) throw new Refusal('bad-message');
}

function expecting(reader: BinaryReader, wire: number, expected: number): BinaryReader {
  if (wire !== expected) throw new Refusal('bad-message');
  return reader;
}

const readVarint = (reader: BinaryReader, wire: number) => BigInt(expecting(reader, wire, VARINT).uint64());
const flag = (reader: BinaryReader, wire: number) => expecting(reader, wire, VARINT).bool();
const readBytes = (reader: BinaryReader, wire: number) => expecting(reader, wire, BYTES).bytes();
const text = (reader: BinaryReader, wire: number) => expecting(reader, wire, BYTES).string(true);

/**
 * Reads a raw value. Metrics and properties have the same six value fields in the same order, and `fieldIndex` says which of them this is.
 */
function readRawValue(reader: BinaryReader, fieldIndex: number, wire: number): RawValue {
  if (fieldIndex <= 1) return { field: fieldIndex === 0 ? 'int' : 'long', value: readVarint(reader, wire) };
  if (fieldIndex === 2) return { field: 'float', value: shortestFloat32(expecting(reader, wire, BITS_32).float()) };
  if (fieldIndex === 3) return { field: 'float', value: expecting(reader, wire, BITS_64).double() };
  return fieldIndex === 4 ? { field: 'boolean', value: flag(reader, wire) } : { field: 'text', value: text(reader, wire) };
}

function readMetric(bytes: Uint8Array, budget: { metrics: number }, depth: number): Metric {
  if (--budget.metrics < 0 || depth > DEPTH_MAX) throw new Refusal('large-message');
  const metric: Metric = {};
  eachField(bytes, (reader, field, wire) => {
    if (field === 1) metric.name = text(reader, wire);
    else if (field === 2) metric.alias = readVarint(reader, wire);
    else if (field === 3) metric.ms = Number(readVarint(reader, wire));
    else if (field === 4) metric.type = Number(readVarint(reader, wire));
    else if (field === 5) metric.isHistorical = flag(reader, wire);
    else if (field === 7) metric.isNull = flag(reader, wire);
    else if (field === 9) readProperties(readBytes(reader, wire), metric);
    else if (field >= 10 && field <= 15) metric.sent = readRawValue(reader, field - 10, wire);
    else if (field === 18) metric.members = readMembers(readBytes(reader, wire), budget, depth);
    else reader.skip(wire, field);
  });
  return metric;
}

function readMembers(bytes: Uint8Array, budget: { metrics: number }, depth: number): Metric[] {
  const members: Metric[] = [];
  let isDefinition = false;
  eachField(bytes, (reader, field, wire) => {
    if (field === 2) members.push(readMetric(readBytes(reader, wire), budget, depth + 1));
    else if (field === 5) isDefinition = flag(reader, wire);
    else reader.skip(wire, field);
  });
  return isDefinition ? [] : members;
}

function readProperties(bytes: Uint8Array, metric: Metric): void {
  const keys: string[] = [];
  const values: Uint8Array[] = [];
  eachField(bytes, (reader, field, wire) => {
    if (keys.length + values.length > 2 * PROPERTIES_MAX) throw new Refusal('large-message');
    if (field === 1) keys.push(text(reader, wire).toLowerCase());
    else if (field === 2) values.push(readBytes(reader, wire));
    else reader.skip(wire, field);
  });
  if (keys.length !== values.length) throw new Refusal('bad-message');
  const [unit, quality] = ['engunit', 'quality'].map((key) => readProperty(values[keys.indexOf(key)]));
  if (unit?.field === 'text') metric.unit = unit.value.trim();
  if (quality === undefined) return;
  const verdict = verdictOfQuality(quality);
  metric.isBad = verdict === 'bad';
  if (verdict === 'fault' || verdict === 'unclear')
    metric.flag = { verdict, field: 'Quality', example: exampleOf('Quality', quality.value) };
}

/**
 * Interprets a metric's quality. Sparkplug defines 0 as bad, 192 as good and 500 as stale.
 * The SCADA system Ignition adds its own codes, of which those from 256 to 1023 are not good.
 */
function verdictOfQuality({ value }: RawValue): Verdict {
  if (typeof value === 'boolean') return verdictOfFlag(QUALITY, value);
  const code = value === '' ? Number.NaN : Number(value);
  if (Number.isNaN(code)) return verdictOfText(QUALITY, String(value));
  if (CLASSIC_BAD.has(code) || isUaFailure(code) || (code >= 256 && code < 1024)) return 'bad';
  return CLASSIC_GOOD.has(code) || isUaGood(code) ? 'good' : 'unclear';
}

function readProperty(bytes: Uint8Array | undefined): RawValue | undefined {
  let sent: RawValue | undefined;
  if (bytes === undefined) return undefined;
  eachField(bytes, (reader, field, wire) => {
    if (field >= 3 && field <= 8) sent = readRawValue(reader, field - 3, wire);
    else reader.skip(wire, field);
  });
  return sent;
}

/** Returns whether a type is a single value, as opposed to a data set, a file or an array. */
export function isSingleValue(type: number): boolean {
  return type >= 1 && type <= UUID;
}

/**
 * Infers a metric's type without a birth message.
 * Returns undefined for an untyped integer, because its field shows neither its width nor its sign.
 */
export function ownTypeOf({ type, sent, members }: Metric): number | undefined {
  if (type) return type;
  if (members !== undefined) return TEMPLATE;
  return sent && { float: DOUBLE, boolean: BOOLEAN, text: STRING, int: undefined, long: undefined }[sent.field];
}

/** Converts a raw value to a reading of the declared type. Returns null if the value does not fit the type. */
export function valueOfMetric(type: number, sent: RawValue | undefined): ReadingValue | null {
  if (sent === undefined) return null;
  if (sent.field === 'float') return (type === FLOAT || type === DOUBLE) && Number.isFinite(sent.value) ? sent.value : null;
  if (sent.field === 'boolean') return type === BOOLEAN ? Number(sent.value) : null;
  if (sent.field === 'text') return type === STRING || type === TEXT || type === UUID ? sent.value : null;
  const { field, value } = sent;
  if (type === DATE_TIME) return value < YEAR_10000_MS ? new Date(Number(value)).toISOString() : null;
  const width = WIDTHS[type - 1];
  if (width === undefined) return null;
  const isSigned = type <= 4;
  // Reject a 64-bit type that was sent in the 32-bit field with the top bit set, because that bit may or may not be a sign.
  if (width === 64 && field === 'int' && value >= 2n ** 31n) return null;
  const decoded = isSigned ? BigInt.asIntN(width, value) : BigInt.asUintN(width, value);
  // Encoders either stop at the type's width, or repeat its top bit up to 32 or 64 bits.
  const fits = [width, 32, 64].some((bits) => bits >= width && value === BigInt.asUintN(bits, BigInt.asIntN(width, value)));
  return fits ? exactValue(decoded) : null;
}
