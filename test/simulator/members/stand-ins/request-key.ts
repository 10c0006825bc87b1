/** Makes and checks the same signatures with Node's native code. */
import { createPrivateKey } from 'node:crypto';
import { rememberingVerifier, signerOf } from '../../../../core/adapters/system/node-ed25519.ts';
import type { RequestKey } from '../../../../core/crypto/request-key.ts';
import { memoized } from './recent.ts';

export { expectFewSignatures, requestKeyFrom } from '../../../../core/crypto/request-key.ts';

const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64url');

const signerFor = memoized(({ privateKey, publicKey }: RequestKey) => {
  const key = { kty: 'OKP', crv: 'Ed25519', d: base64(privateKey), x: base64(publicKey) };
  return signerOf(createPrivateKey({ key, format: 'jwk' }));
});

export const signWithRequestKey = (key: RequestKey, message: Uint8Array): Uint8Array => signerFor(key)(message);

export const verifyRequestSignature = rememberingVerifier();
