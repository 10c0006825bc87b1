/** Makes and checks the same signatures with Node's native code. */
import { createPrivateKey } from 'node:crypto';
import { rememberingVerifier, signerOf } from '../../../../core/adapters/system/node-ed25519.ts';
import type { RequestKey } from '../../../../core/crypto/request-key.ts';

export { expectFewSignatures, requestKeyFrom } from '../../../../core/crypto/request-key.ts';

const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64url');

export function signWithRequestKey({ privateKey, publicKey }: RequestKey, message: Uint8Array): Uint8Array {
  const key = { kty: 'OKP', crv: 'Ed25519', d: base64(privateKey), x: base64(publicKey) };
  return signerOf(createPrivateKey({ key, format: 'jwk' }))(message);
}

/** A shared cache would count as growth of the heap. */
export function verifyRequestSignature(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  return rememberingVerifier()(publicKey, message, signature);
}
