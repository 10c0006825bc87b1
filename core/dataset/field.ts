/**
 * Maps data to elements of BN254's scalar field with SHA-256 (docs/spec/formats.md, "Notation").
 * Every result is a canonical field element. This file also defines the interface of the Poseidon hash.
 */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, fromBigEndian } from '../base/bytes.ts';
import { Encoder } from '../base/codec.ts';
import { FIELD_ORDER } from './constants.ts';

/** circomlib's Poseidon over BN254, for 1 to 16 inputs. */
export interface FieldHash {
  /** Hashes the inputs. The caller must ensure that every input is a field element. */
  hash(inputs: readonly bigint[]): bigint;
  /**
   * Returns the roots of many trees (poseidon-tree.ts), each with the same number of leaves. Uses all processor cores.
   * `words` holds the leaves of one tree after the other, each as {@link FIELD_WORDS} words, lowest first. Leaves must be field elements.
   */
  treeRoots(words: Uint32Array, leaves: number): Promise<bigint[]>;
}

/** The number of 32-bit words in a field element. */
export const FIELD_WORDS = 8;

const FIELD_HASH_BYTES = 31;

/** Returns the first 248 bits of the tagged SHA-256 digest as an integer (`fieldHash` in docs/spec/formats.md). */
export function fieldHash(tag: string, encoding: Uint8Array): bigint {
  return fieldInteger(taggedDigest(tag, encoding));
}

/** Returns the first 31 bytes of a digest as an integer. */
export function fieldInteger(digest: Uint8Array): bigint {
  return fromBigEndian(digest.subarray(0, FIELD_HASH_BYTES));
}

/** Maps a signed integer to a field element. */
export function toField(integer: bigint): bigint {
  return integer < 0n ? integer + FIELD_ORDER : integer;
}

/** Returns the SHA-256 hash of two concatenated parts: `tag` with a length prefix, then `encoding`. */
export function taggedDigest(tag: string, encoding: Uint8Array): Uint8Array {
  return sha256(concatBytes(new Encoder().text(tag).finish(), encoding));
}

/** Derives a pseudorandom integer from `seed`: the first 248 bits of HMAC-SHA-256 (`prf` in docs/spec/formats.md). */
export function prf(seed: Uint8Array, tag: string, encoding: Uint8Array): bigint {
  return fieldInteger(hmac(sha256, seed, concatBytes(new Encoder().text(tag).finish(), encoding)));
}
