/**
 * Hashes into BN254's scalar field with SHA-256 (docs/formats.md, "Notation"), and defines the port for Poseidon. Every result is a
 * canonical field element.
 */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, fromBigEndian } from '../base/bytes.ts';
import { Encoder } from '../base/codec.ts';
import { FIELD_ORDER } from './constants.ts';

/** circomlib's Poseidon over BN254, for 1 to 16 inputs. */
export interface FieldHash {
  /** An input outside the field is a programming error. */
  hash(inputs: readonly bigint[]): bigint;
}

const FIELD_HASH_BYTES = 31;

/** `fieldHash(tag, encoding)` of docs/formats.md: 248 bits of SHA-256 as an integer. */
export function fieldHash(tag: string, encoding: Uint8Array): bigint {
  return fieldInteger(taggedDigest(tag, encoding));
}

/** The first 31 bytes of a digest as an integer. */
export function fieldInteger(digest: Uint8Array): bigint {
  return fromBigEndian(digest.subarray(0, FIELD_HASH_BYTES));
}

/** Maps a signed integer to a field element. */
export function toField(integer: bigint): bigint {
  return integer < 0n ? integer + FIELD_ORDER : integer;
}

/** SHA-256 of the length-prefixed tag followed by the encoding. */
export function taggedDigest(tag: string, encoding: Uint8Array): Uint8Array {
  return sha256(concatBytes(new Encoder().text(tag).finish(), encoding));
}

/** `prf(seed, tag, encoding)` of docs/formats.md: 248 bits of HMAC-SHA-256 as an integer. */
export function prf(seed: Uint8Array, tag: string, encoding: Uint8Array): bigint {
  return fieldInteger(hmac(sha256, seed, concatBytes(new Encoder().text(tag).finish(), encoding)));
}
