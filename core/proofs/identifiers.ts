/** Computes ids as the contracts do: keccak256 over ABI-encoded values. */
import { keccak_256 } from '@noble/hashes/sha3.js';
import { assert } from '../base/assert.ts';
import { concatBytes, fromBigEndian, fromHex, type Hex, toBigEndian, toHex, utf8 } from '../base/bytes.ts';

/** Derives a dataset's id from its owner and a 32-byte salt. The first byte is zero, so the id is a field element. */
export function datasetIdOf(owner: Hex, salt: Hex): Hex {
  return toHex(toBigEndian(hashWords(word(owner), word(salt)) >> 8n, 32));
}

/** keccak256 of a circuit's name, by which the verifier lists its key. */
export function circuitId(circuit: string): Hex {
  return toHex(keccak_256(utf8(circuit)));
}

export function hashWords(...words: readonly bigint[]): bigint {
  return fromBigEndian(keccak_256(concatBytes(...words.map((value) => toBigEndian(value, 32)))));
}

/** An address or 32 bytes as a word. */
export function word(hex: Hex): bigint {
  const bytes = fromHex(hex);
  assert(bytes.length === 20 || bytes.length === 32, 'a word is an address or 32 bytes');
  return fromBigEndian(bytes);
}
