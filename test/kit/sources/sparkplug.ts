/** Encodes Sparkplug B messages with protobufjs, which shares no code with the product's decoder. */
import protobuf from 'protobufjs';

const { root } = protobuf.parse(`syntax = "proto2";
  message Payload {
    optional uint64 timestamp = 1; repeated Metric metrics = 2; optional uint64 seq = 3;
    optional string uuid = 4; optional bytes body = 5;
  }
  message Template { repeated Metric metrics = 2; optional bool isDefinition = 5; }
  message Property { optional uint32 type = 1; optional uint32 int = 3; optional string text = 8; }
  message Properties { repeated string keys = 1; repeated Property values = 2; }
  message Metric {
    optional string name = 1; optional uint64 alias = 2; optional uint64 timestamp = 3; optional uint32 datatype = 4;
    optional bool isHistorical = 5; optional bool isNull = 7; optional Properties properties = 9;
    optional uint32 int = 10; optional uint64 long = 11; optional float float = 12; optional double double = 13;
    optional bool boolean = 14; optional string text = 15; optional bytes bytes = 16; optional Template template = 18;
  }`);
const payloadType = root.lookupType('Payload');

export const types = {
  int8: 1,
  int16: 2,
  int32: 3,
  int64: 4,
  uint8: 5,
  uint16: 6,
  uint32: 7,
  uint64: 8,
  float: 9,
  double: 10,
  boolean: 11,
  string: 12,
  dateTime: 13,
  bytes: 17,
  template: 19,
} as const;

/** A metric has the fields of `Metric` above. A `long` beyond 2^53 is a text. */
export function sparkplug(payload: {
  seq?: number;
  timestamp?: number;
  metrics?: readonly object[];
  uuid?: string;
  body?: Uint8Array;
}): Buffer {
  return Buffer.from(payloadType.encode(payloadType.fromObject(payload)).finish());
}

export const compressed = (body: Uint8Array) => sparkplug({ uuid: 'SPBV1.0_COMPRESSED', body });
export const readSparkplug = (bytes: Uint8Array) => payloadType.toObject(payloadType.decode(bytes), { longs: Number });
export const unit = (text: string) => ({ properties: { keys: ['engUnit'], values: [{ type: types.string, text }] } });
export const quality = (int: number) => ({ properties: { keys: ['Quality'], values: [{ type: types.int32, int }] } });
