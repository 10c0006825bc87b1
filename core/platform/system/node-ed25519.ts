/** Signs and verifies consensus messages and requests with Ed25519 (RFC 8032) from node:crypto. */
import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { assert } from '../../base/assert.ts';
import { concatBytes, equalBytes, fromHex, toHex } from '../../base/bytes.ts';
import type { Sign, Verify } from '../../consensus/signing.ts';
import type { NativeEd25519 } from '../../crypto/native-curves.ts';

/** The SubjectPublicKeyInfo prefix of a 32-byte key (RFC 8410). */
const keyInfoPrefix = fromHex('0x302a300506032b6570032100');
/** The PKCS #8 prefix of a 32-byte private key (RFC 8410). */
const privateKeyPrefix = fromHex('0x302e020100300506032b657004220420');
/** The number of parsed keys to cache. It is enough for the validators of two epochs in the largest possible network. */
const keysMax = 8_192;
/** The number of valid signatures to cache, enough for a few hundred blocks. */
const signaturesMax = 16_384;

const parsedKeys = new Map<string, KeyObject>();

export const nodeEd25519: NativeEd25519 = {
  publicKey(privateKey) {
    const keyInfo = createPublicKey(parsePrivateKey(privateKey)).export({ format: 'der', type: 'spki' });
    return new Uint8Array(keyInfo.subarray(keyInfoPrefix.length));
  },
  sign: (privateKey, message) => signerOf(parsePrivateKey(privateKey))(message),
  verify: (publicKey, message, signature) => verify(null, message, parsedKey(publicKey), signature),
};

/** Converts a 32-byte private key for node:crypto. The native copy of the key lasts until the result is garbage-collected. */
export function parsePrivateKey(privateKey: Uint8Array): KeyObject {
  assert(privateKey.length === 32, 'an Ed25519 private key must have 32 bytes');
  // A small buffer without its own ArrayBuffer would be moved for the native call, and leave a copy that we cannot erase.
  const encoded = Buffer.from(new ArrayBuffer(privateKeyPrefix.length + privateKey.length));
  encoded.set(privateKeyPrefix);
  encoded.set(privateKey, privateKeyPrefix.length);
  try {
    return createPrivateKey({ key: encoded, format: 'der', type: 'pkcs8' });
  } finally {
    encoded.fill(0);
  }
}

export function signerOf(privateKey: KeyObject): Sign {
  return (message) => new Uint8Array(sign(null, message, privateKey));
}

/**
 * Creates a verifier that caches valid signatures. Caching helps because the same vote appears in group votes, certificates and
 * retransmissions. All validators in one process use the same verifier.
 */
export function rememberingVerifier(): Verify {
  const held = new Map<string, Uint8Array>();
  return (publicKey, message, signature) => {
    const name = toHex(publicKey);
    const cacheKey = `${name}${toHex(signature)}`;
    const known = held.get(cacheKey);
    if (known !== undefined && equalBytes(known, message)) return true;
    if (!verify(null, message, parsedKey(publicKey), signature)) return false;
    keep(held, signaturesMax, cacheKey, message);
    return true;
  };
}

/** Verifies a signature on Node's thread pool, and does not cache the result. */
export function verifyInBackground(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
  return new Promise((resolve) => {
    // A signature that cannot be checked is invalid.
    verify(null, message, parsedKey(publicKey), signature, (error, isValid) => resolve(!error && isValid));
  });
}

function parsedKey(publicKey: Uint8Array): KeyObject {
  const name = toHex(publicKey);
  let key = parsedKeys.get(name);
  if (key === undefined) {
    key = createPublicKey({ key: Buffer.from(concatBytes(keyInfoPrefix, publicKey)), format: 'der', type: 'spki' });
    keep(parsedKeys, keysMax, name, key);
  }
  return key;
}

/** Adds an entry to a cache, and evicts the oldest if the cache is full. */
function keep<Value>(memory: Map<string, Value>, sizeMax: number, name: string, value: Value): void {
  memory.set(name, value);
  if (memory.size <= sizeMax) return;
  for (const [oldest] of memory) {
    memory.delete(oldest);
    return;
  }
}
