/** Converts between bytes, hexadecimal text and big-endian integers. This file uses no Node API, so every layer may import it. */
import { assert } from './assert.ts';

/** Lower-case hexadecimal with the prefix `0x`. The chain and JSON documents use this form for bytes. */
export type Hex = `0x${string}`;

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const hexOfByte = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));
/** The two characters of each byte, as one 16-bit unit. */
const digitsOfByte = new Uint16Array(encoder.encode(hexOfByte.join('')).buffer);
const hexPattern = /^0x(?:[0-9a-f]{2})*$/;

/** Returns whether `text` has the `0x` prefix, followed by an even number of lower-case hexadecimal digits. */
export function isHex(text: unknown): text is Hex {
  return typeof text === 'string' && hexPattern.test(text);
}

export function toHex(bytes: Uint8Array): Hex {
  // String concatenation is fastest for short input, such as a hash.
  // For longer input it builds a string of many pieces that is slow to read, so decode a buffer instead.
  if (bytes.length > 64) return `0x${decoder.decode(new Uint16Array(bytes).map((byte) => digitsOfByte[byte] as number))}`;
  let text = '0x';
  for (let index = 0; index < bytes.length; index++) text += hexOfByte[bytes[index] as number];
  return text as Hex;
}

/** Converts hexadecimal text to bytes. The caller must validate the text first, because invalid text fails an assertion. */
export function fromHex(text: string): Uint8Array {
  assert(isHex(text), 'the text must be canonical hexadecimal');
  const bytes = new Uint8Array((text.length - 2) / 2);
  for (let index = 0; index < bytes.length; index++)
    bytes[index] = 16 * digit(text.charCodeAt(2 + 2 * index)) + digit(text.charCodeAt(3 + 2 * index));
  return bytes;
}

/** Returns the value of a lower-case hexadecimal digit from its character code. */
function digit(code: number): number {
  return code <= 0x39 ? code - 0x30 : code - 0x57;
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

/** Returns whether two arrays hold the same bytes. Do not use it for secrets, because it does not run in constant time. */
export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && left.every((byte, index) => byte === right[index]);
}

export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Encodes a non-negative integer as `length` big-endian bytes. */
export function toBigEndian(value: bigint, length: number): Uint8Array {
  assert(value >= 0n && value < 1n << BigInt(8 * length), `integer must fit into ${length} bytes`);
  const bytes = new Uint8Array(length);
  for (let index = length - 1, rest = value; index >= 0; index--, rest >>= 8n) bytes[index] = Number(rest & 0xffn);
  return bytes;
}

/** Decodes big-endian bytes as a non-negative integer. */
export function fromBigEndian(bytes: Uint8Array): bigint {
  return bytes.length === 0 ? 0n : BigInt(toHex(bytes));
}
