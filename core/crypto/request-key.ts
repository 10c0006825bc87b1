/**
 * Ed25519 signatures (RFC 8032) on requests to the PKG and the proxies.
 * Verification requires canonical encodings and refuses points of small order.
 * These rules ensure that a signature is valid for only one key and one message.
 */
import { ed25519 } from '@noble/curves/ed25519.js';
import { assert } from '../base/assert.ts';

const requestPublicKeyBytes = 32;
const requestSignatureBytes = 64;

/** A key pair that signs requests to the PKG and the proxies. `privateKey` is the 32-byte seed of RFC 8032. */
export interface RequestKey {
  readonly privateKey: Uint8Array;
  readonly publicKey: Uint8Array;
}

/**
 * Makes this process precompute fewer multiples of the base point. That saves 50 ms once, and costs 1 ms for each signature.
 * The signatures are the same, and so is the constant-time algorithm.
 */
export function expectFewSignatures(): void {
  ed25519.Point.BASE.precompute(2);
}

/** Derives the key pair from a 32-byte RFC 8032 seed. */
export function requestKeyFrom(privateKey: Uint8Array): RequestKey {
  assert(privateKey.length === 32, 'an Ed25519 private key must have 32 bytes');
  return { privateKey, publicKey: ed25519.getPublicKey(privateKey) };
}

/** Returns the 64-byte Ed25519 signature of `message`. */
export function signWithRequestKey(key: RequestKey, message: Uint8Array): Uint8Array {
  return ed25519.sign(message, key.privateKey);
}

/** Verifies an Ed25519 signature. Returns false for malformed input, non-canonical encodings and public keys of small order. */
export function verifyRequestSignature(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (publicKey.length !== requestPublicKeyBytes || signature.length !== requestSignatureBytes) return false;
  return ed25519.verify(signature, message, publicKey, { zip215: false });
}
