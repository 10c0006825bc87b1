/** Converts the stored values of a Parquet column to cells, by the column's type. No number passes through a rounding step. */
import { isUtf8 } from 'node:buffer';
import type { SchemaElement, TimeUnit } from 'hyparquet';
import { DEFAULT_PARSERS, parseFloat16 } from 'hyparquet/src/convert.js';
import { formatDecimal } from '../../../../dataset/decimal.ts';
import { POWERS } from '../../../../dataset/import/columns/numbers.ts';
import { isoTime } from '../../../../dataset/import/time/times.ts';
import type { Hints } from './writer-hints.ts';

/** A value of one of Parquet's physical types. INT96 and both kinds of byte array are bytes. */
export type Stored = boolean | number | bigint | Uint8Array;

/** A number stands for the text that JavaScript writes for it. */
export type Cell = string | number;

export interface ValueType {
  /** A duration is a number of seconds. */
  readonly kind: 'number' | 'duration' | 'boolean' | 'text';
  readonly cell: (value: Stored) => Cell;
}

const BILLION = 1_000_000_000n;
const DAY_NANOS = 86_400n * BILLION;
/** The Gregorian calendar repeats every 400 years. */
const CYCLE_NANOS = 146_097n * DAY_NANOS;
const JULIAN_DAY_OF_1970 = 2_440_588n;
/** pandas and numpy store a missing time or duration as this number. */
const NOT_A_TIME = -(2n ** 63n);
const decimalsOf: Readonly<Record<TimeUnit, number>> = { MILLIS: 3, MICROS: 6, NANOS: 9 };

/** Chooses the conversion for a column's type. Returns null for a type that we cannot read. */
export function valueTypeOf(element: SchemaElement, hints: Hints): ValueType | null {
  const { type, converted_type: converted = '', logical_type: logical } = element;
  // A file has the old converted type, the newer logical type, or both.
  const name = logical === undefined ? converted.replace(/_(MILLIS|MICROS|\d+)$/, '') : logical.type;
  const timed = logical?.type === 'TIME' || logical?.type === 'TIMESTAMP' ? logical : null;
  const decimals = decimalsOf[timed?.unit ?? (converted.endsWith('MILLIS') ? 'MILLIS' : 'MICROS')];
  const nanosEach = 10n ** BigInt(9 - decimals);
  const offset = (timed?.isAdjustedToUTC ?? !hints.isLocal) ? hints.offset : null;
  if (type === 'INT96') return text((value) => timestampText(int96Nanos(value as Uint8Array), offset));
  // fastparquet stores a duration as a time of day.
  if (hints.durationDecimals !== null && type === 'INT64') return duration(name === 'TIME' ? decimals : hints.durationDecimals);
  if (isUnsigned(element))
    return number((value) => decimalCell(BigInt.asUintN(type === 'INT32' ? 32 : 64, BigInt(value as number | bigint)), 0));
  switch (name) {
    case 'TIMESTAMP':
      return text((value) => (value === NOT_A_TIME ? '' : timestampText((value as bigint) * nanosEach, offset)));
    case 'DATE':
      return text((value) => timestampText(BigInt(value as number) * DAY_NANOS, null).slice(0, -9));
    case 'TIME': {
      const zone = timed?.isAdjustedToUTC && !hints.marksClocksAsUtc ? 'Z' : '';
      return text((value) => clockText(BigInt(value as number | bigint) * nanosEach) + zone);
    }
    case 'INTERVAL':
      return { kind: 'duration', cell: (value) => intervalText(value as Uint8Array) };
    case 'DECIMAL': {
      const scale = (logical?.type === 'DECIMAL' ? logical.scale : element.scale) ?? 0;
      return number((value) => decimalCell(value instanceof Uint8Array ? signedOf(value) : (value as number | bigint), scale));
    }
    case 'FLOAT16':
      return number((value) => halfNumber(parseFloat16(value as Uint8Array) as number));
    case 'UUID':
      return text((value) => DEFAULT_PARSERS.uuidFromBytes(value as Uint8Array) as string);
    case 'GEOMETRY':
    case 'GEOGRAPHY':
      return text((value) => JSON.stringify(DEFAULT_PARSERS.geometryFromBytes(value as Uint8Array)));
    case 'STRING':
    case 'UTF8':
    case 'ENUM':
    case 'JSON':
      return text((value) => (isUtf8(value as Uint8Array) ? bufferOf(value).toString() : hexText(value)));
    case 'BSON':
      return text(hexText);
    case 'INT':
    case 'INTEGER':
    case 'NULL':
    case '':
      return unannotated(element);
    default:
      return null;
  }
}

export function isUnsigned({ converted_type: converted, logical_type: logical }: SchemaElement): boolean {
  return logical === undefined ? converted?.startsWith('UINT') === true : logical.type === 'INTEGER' && !logical.isSigned;
}

function unannotated({ type }: SchemaElement): ValueType {
  if (type === 'BOOLEAN') return { kind: 'boolean', cell: String };
  if (type === 'FLOAT') return number((value) => shortest(value as number, Math.fround, 6));
  if (type === 'FIXED_LEN_BYTE_ARRAY') return text(hexText);
  if (type !== 'BYTE_ARRAY')
    return number((value) => (typeof value === 'number' || Number.isSafeInteger(Number(value)) ? Number(value) : String(value)));
  // Older writers do not mark string columns, so we treat the bytes as a string if they are printable UTF-8.
  return text((value) => {
    const decoded = bufferOf(value).toString();
    return /(?![\t\r\n])[\p{Cc}\ufffd]/u.test(decoded) ? hexText(value) : decoded;
  });
}

function text(convert: ValueType['cell']): ValueType {
  return { kind: 'text', cell: convert };
}

function number(convert: ValueType['cell']): ValueType {
  return { kind: 'number', cell: convert };
}

function duration(decimals: number): ValueType {
  const toText = (value: Stored) => (value === NOT_A_TIME ? '' : formatDecimal({ digits: value as bigint, exponent: -decimals }));
  return { kind: 'duration', cell: toText };
}

function bufferOf(value: Stored): Buffer {
  const { buffer, byteOffset, length } = value as Uint8Array;
  return Buffer.from(buffer, byteOffset, length);
}

function hexText(value: Stored): string {
  return `0x${bufferOf(value).toString('hex')}`;
}

/** Reads a big-endian integer in two's complement. */
function signedOf(bytes: Uint8Array): number | bigint {
  let integer = (bytes[0] ?? 0) < 0x80 ? 0 : -1;
  for (let at = 0; at < bytes.length; at++) integer = integer * 256 + (bytes[at] as number);
  return Math.abs(integer) < 2 ** 52 ? integer : BigInt.asIntN(bytes.length * 8, BigInt(hexText(bytes)));
}

/** Returns a number if JavaScript writes it with the same digits: if it has at most 15 of them, and needs no exponent. */
function decimalCell(digits: number | bigint, scale: number): Cell {
  const value = Number(digits) / (POWERS[scale] ?? Number.NaN);
  const isPlain = Math.abs(Number(digits)) < 1e15 && scale <= 22 && (value === 0 || Math.abs(value) >= 1e-6);
  return isPlain ? value : formatDecimal({ digits: BigInt(digits), exponent: -scale });
}

/** Returns the shortest decimal, of at least `digits` digits, that `round` turns into `value`. */
function shortest(value: number, round: (value: number) => number, digits: number): number {
  const near = Number(value.toPrecision(digits));
  return round(near) === value || Number.isNaN(value) ? near : shortest(value, round, digits + 1);
}

/**
 * Converts a 16-bit float.
 * It is so imprecise that 20.12 and 20.125 are stored as the same number, so we prefer the exact value if it is short.
 */
function halfNumber(value: number): number {
  return Number(value.toPrecision(5)) === value ? value : shortest(value, Math.f16round, 3);
}

function int96Nanos(bytes: Uint8Array): bigint {
  const buffer = bufferOf(bytes);
  const nanos = (BigInt(buffer.readInt32LE(8)) - JULIAN_DAY_OF_1970) * DAY_NANOS + buffer.readBigInt64LE(0);
  // Spark computes the Julian day in 64-bit microseconds, which overflow for its latest dates. Wrapping to 64 bits undoes that overflow.
  return BigInt.asIntN(64, nanos / 1000n) * 1000n + (nanos % 1000n);
}

function timestampText(nanos: bigint, offset: number | null): string {
  // Parquet has a wider range of years than `Date`, so we format the same day of a cycle near 1970.
  const within = nanos >= 0n && nanos < CYCLE_NANOS ? nanos : ((nanos % CYCLE_NANOS) + CYCLE_NANOS) % CYCLE_NANOS;
  const written = isoTime({ seconds: Number(within / BILLION), nanos: Number(within % BILLION) }, offset);
  if (within === nanos) return written;
  const year = Number(written.slice(0, 4)) + 400 * Number((nanos - within) / CYCLE_NANOS);
  return `${year < 0 ? '-' : ''}${String(Math.abs(year)).padStart(4, '0')}${written.slice(4)}`;
}

function clockText(nanos: bigint): string {
  if (nanos < 0n) return `-${clockText(-nanos)}`;
  return String(nanos / (3600n * BILLION)).padStart(2, '0') + timestampText(nanos % DAY_NANOS, null).slice(13);
}

/** A month has no fixed length, so an interval with months becomes an ISO 8601 text instead of a number. */
function intervalText(bytes: Uint8Array): string {
  const [months = 0, days = 0, milliseconds = 0] = [0, 4, 8].map((at) => bufferOf(bytes).readUInt32LE(at));
  if (months > 0) return `P${months}M${days}DT${milliseconds / 1000}S`;
  return formatDecimal({ digits: BigInt(days) * 86_400_000n + BigInt(milliseconds), exponent: -3 });
}
