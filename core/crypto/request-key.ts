/**
 * Ed25519 signatures (RFC 8032) on network files, and on requests to the key service (PKG) and the storage nodes (proxies).
 * Verification requires canonical encodings and refuses points of small order.
 * These rules ensure that a signature is valid for only one key and one message.
 */
import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, hexToBytes } from '@noble/curves/utils.js';
import { assert } from '../base/assert.ts';
import { nativeCurves } from './native-curves.ts';

const requestPublicKeyBytes = 32;
const requestSignatureBytes = 64;
/** The y coordinates of the eight points of small order. */
const smallOrderCoordinates = new Set(ED25519_TORSION_SUBGROUP.map((point) => decodeY(hexToBytes(point))));

/** A key pair that signs requests to the PKG and the proxies. `privateKey` is the 32-byte seed of RFC 8032. */
export interface RequestKey {
  readonly privateKey: Uint8Array;
  readonly publicKey: Uint8Array;
}

/** Derives the key pair from a 32-byte RFC 8032 seed. */
export function requestKeyFrom(privateKey: Uint8Array): RequestKey {
  assert(privateKey.length === 32, 'an Ed25519 private key must have 32 bytes');
  const publicKey = nativeCurves().ed25519?.publicKey(privateKey) ?? ed25519.getPublicKey(privateKey);
  return { privateKey, publicKey };
}

/** Returns the 64-byte Ed25519 signature of `message`. */
export function signWithRequestKey(key: RequestKey, message: Uint8Array): Uint8Array {
  return nativeCurves().ed25519?.sign(key.privateKey, message) ?? ed25519.sign(message, key.privateKey);
}

/** Verifies an Ed25519 signature. Returns false for malformed input, non-canonical encodings and public keys of small order. */
export function verifyRequestSignature(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (publicKey.length !== requestPublicKeyBytes || signature.length !== requestSignatureBytes) return false;
  if (isWeakKey(publicKey)) return false;
  if (nativeCurves().ed25519?.verify(publicKey, message, signature)) return true;
  // RFC 8032 allows two verification equations, and native code checks the stricter one. A signer can craft a signature that meets only the
  // looser one. So @noble/curves checks every signature that native code refuses, and all members and versions get the same result.
  return ed25519.verify(signature, message, publicKey, { zip215: false });
}

/**
 * Returns whether a public key has a small order or is not canonical.
 * Native code accepts such keys, although anybody can forge signatures for some of them.
 */
function isWeakKey(publicKey: Uint8Array): boolean {
  const y = decodeY(publicKey);
  return y >= ed25519.Point.Fp.ORDER || smallOrderCoordinates.has(y);
}

/** An encoded point holds y in its lower 255 bits, and the sign of x in its highest bit. */
function decodeY(point: Uint8Array): bigint {
  return BigInt.asUintN(255, bytesToNumberLE(point));
}
