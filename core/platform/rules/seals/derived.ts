/** The derivations that seals and listings share. Stored data depends on their labels, so none may change. */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { Encoder } from '../../../base/codec.ts';

export function listingIdOf(owner: Hex, salt: Hex): Hex {
  return toHex(sha256(new Encoder().text('vouchsafe:listing:1').bytes(fromHex(owner)).bytes(fromHex(salt)).finish()));
}

/** Derives 32 bytes from a key. Each purpose gives independent bytes. */
export function derived(key: Uint8Array, purpose: string, ...subjects: readonly Hex[]): Uint8Array {
  const encoder = new Encoder().text(`vouchsafe:listing:1:${purpose}`);
  for (const subject of subjects) encoder.bytes(fromHex(subject));
  return hmac(sha256, key, encoder.finish());
}
