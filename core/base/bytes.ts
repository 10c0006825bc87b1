/** Converts between bytes, hexadecimal text and big-endian integers. This file uses no Node API, so every layer may import it. */
import { assert } from './assert.ts';

/** Lower-case hexadecimal with the prefix `0x`. The chain and JSON documents use this form for bytes. */
export type Hex = `0x${string}`;

const encoder = new TextEncoder();
const hexPattern = /^0x(?:[0-9a-f]{2})*$/;

/** Returns whether `text` has the `0x` prefix, followed by an even number of lower-case hexadecimal digits. */
export function isHex(text: unknown): text is Hex {
  return typeof text === 'string' && hexPattern.test(text);
}

export function toHex(bytes: Uint8Array): Hex {
  return `0x${bytes.toHex()}`;
}

/** Converts hexadecimal text to bytes. The caller must validate the text first, because invalid text fails an assertion. */
export function fromHex(text: string): Uint8Array {
  assert(isHex(text), 'the text must be canonical hexadecimal');
  return Uint8Array.fromHex(text.slice(2));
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
