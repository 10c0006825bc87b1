/** Computes ids as the contracts do: keccak256 over ABI-encoded values. */
import { keccak_256 } from '@noble/hashes/sha3.js';
import { assert } from '../base/assert.ts';
import { concatBytes, fromBigEndian, fromHex, type Hex, toBigEndian, toHex, utf8 } from '../base/bytes.ts';

/** Derives a dataset's id from its owner and a 32-byte salt. The first byte is zero, so the id is a field element. */
export function datasetIdOf(owner: Hex, salt: Hex): Hex {
  return toHex(toBigEndian(hashWords(word(owner), word(salt)) >> 8n, 32));
}

/** Returns the keccak256 hash of a circuit's name. The verifier contract stores the circuit's verifying key under this hash. */
export function circuitId(circuit: string): Hex {
  return toHex(keccak_256(utf8(circuit)));
}

export function hashWords(...words: readonly bigint[]): bigint {
  return fromBigEndian(keccak_256(concatBytes(...words.map((value) => toBigEndian(value, 32)))));
}

/** Converts an address or a 32-byte value to a 256-bit ABI word. */
export function word(hex: Hex): bigint {
  const bytes = fromHex(hex);
  assert(bytes.length === 20 || bytes.length === 32, 'the value must be an address or 32 bytes');
  return fromBigEndian(bytes);
}
