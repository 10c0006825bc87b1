/** Encodes nested lists of bytes in RLP (yellow paper, appendix B). It allocates once, while the library copies each item at each level. */
import { toBigEndian } from '../base/bytes.ts';

export type RlpItem = Uint8Array | RlpItem[];

const shortLengthMax = 55;

export function encodeRlp(item: RlpItem): Uint8Array {
  const encoding = new Uint8Array(encodedLength(item));
  write(item, encoding, 0);
  return encoding;
}

/** An integer has no leading zeros, so 0 has no bytes. */
export function rlpInteger(value: bigint): Uint8Array {
  return toBigEndian(value, value === 0n ? 0 : Math.ceil(value.toString(16).length / 2));
}

function encodedLength(item: RlpItem): number {
  const length = payloadLength(item);
  return isOwnEncoding(item) ? 1 : 1 + lengthBytes(length) + length;
}

function payloadLength(item: RlpItem): number {
  return Array.isArray(item) ? item.reduce((sum, child) => sum + encodedLength(child), 0) : item.length;
}

function isOwnEncoding(item: RlpItem): boolean {
  return !Array.isArray(item) && item.length === 1 && (item[0] as number) < 0x80;
}

/** A short length is part of the first byte. A longer one follows it. */
function lengthBytes(length: number): number {
  return length <= shortLengthMax ? 0 : 4 - (Math.clz32(length) >> 3);
}

/** Returns the offset after the item. */
function write(item: RlpItem, target: Uint8Array, start: number): number {
  let offset = start;
  if (!isOwnEncoding(item)) {
    const length = payloadLength(item);
    const count = lengthBytes(length);
    target[offset++] = (Array.isArray(item) ? 0xc0 : 0x80) + Math.min(length, shortLengthMax) + count;
    for (let index = count - 1; index >= 0; index--) target[offset++] = length >>> (8 * index);
  }
  if (Array.isArray(item)) return item.reduce((next, child) => write(child, target, next), offset);
  target.set(item, offset);
  return offset + item.length;
}
