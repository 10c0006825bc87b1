/**
 * Identity-based encryption of a dataset's key. An *identity* is a text that serves as a public key (identity.ts), and a *header* is the
 * ciphertext from which the identity's private key recovers the dataset's key. The algorithms Setup, Encapsulate and Decapsulate follow
 * sections 6.2, 6.4 and 6.9 of the paper (docs/paper.md), with the fixes in docs/spec/encryption.md.
 * Invariant: Decapsulate refuses a header that was tampered with, and never returns a wrong key.
 * To detect tampering, it encapsulates the decrypted value again, and compares the resulting header with the original header.
 */
import { equalBytes } from '../base/bytes.ts';
import type { Random } from '../base/ports.ts';
import { encodeSourceContext, type SourceContext } from './context.ts';
import type { GtElement, PairingEngine } from './pairing-engine.ts';
import { randomScalar } from './scalar.ts';
import {
  decapsulationOf,
  encapsulationOf,
  type Header,
  type IdentityKey,
  identityKeyFits,
  identityPoint,
  type MasterSecret,
  type PublicParameters,
  publicParametersOf,
} from './scheme-algebra.ts';
import { encodeHeader } from './scheme-encodings.ts';
import { identityScalar, keyOf, randomnessOf } from './scheme-hashes.ts';

/** Setup: generates the master secret and the public parameters of the private key generator (PKG). */
export function setUp(engine: PairingEngine, random: Random): { masterSecret: MasterSecret; publicParameters: PublicParameters } {
  const masterSecret = { a: randomScalar(random), b: randomScalar(random), c: randomScalar(random) };
  return { masterSecret, publicParameters: publicParametersOf(engine, masterSecret) };
}

/** Returns whether `key` belongs to `identity` under these parameters. Every received key must pass this check. */
export function checkIdentityKey(engine: PairingEngine, parameters: PublicParameters, identity: string, key: IdentityKey): boolean {
  return identityKeyFits(engine, parameters, identityPoint(engine, parameters, identityScalar(identity)), key);
}

/** Returns a uniformly random element of GT other than 1. */
export function randomElement(engine: PairingEngine, random: Random): GtElement {
  return engine.powerGt(engine.gt, randomScalar(random));
}

/**
 * Encapsulates the element `m` for `identity` and an encoded context.
 * The result is deterministic, because the encryption's randomness r is a hash of the inputs: r = H4(m, context).
 */
export function encapsulateElement(
  engine: PairingEngine,
  parameters: PublicParameters,
  identity: string,
  m: GtElement,
  context: Uint8Array,
): Header {
  const point = identityPoint(engine, parameters, identityScalar(identity));
  return encapsulationOf(engine, parameters, point, m, randomnessOf(engine, m, context));
}

/** Returns whether `header` is the encapsulation of `m` for this identity and context. Compares all three parts: C1, C2 and C4. */
export function isEncapsulationOf(
  engine: PairingEngine,
  parameters: PublicParameters,
  identity: string,
  m: GtElement,
  context: Uint8Array,
  header: Header,
): boolean {
  const expected = encapsulateElement(engine, parameters, identity, m, context);
  return equalBytes(encodeHeader(engine, expected), encodeHeader(engine, header));
}

/** Decrypts the element of GT that `header` encapsulates. Returns null if the header does not match this identity, context and key. */
export function decapsulateElement(
  engine: PairingEngine,
  parameters: PublicParameters,
  identity: string,
  key: IdentityKey,
  header: Header,
  context: Uint8Array,
): GtElement | null {
  const m = decapsulationOf(engine, key, header);
  return isEncapsulationOf(engine, parameters, identity, m, context, header) ? m : null;
}

/**
 * Encapsulate: generates a 32-byte data-encryption key for the dataset, and the header from which that key can be recovered.
 * The function needs no secret key and works offline.
 */
export function encapsulate(
  engine: PairingEngine,
  parameters: PublicParameters,
  context: SourceContext,
  random: Random,
): { header: Header; key: Uint8Array } {
  const m = randomElement(engine, random);
  const encoded = encodeSourceContext(context);
  const header = encapsulateElement(engine, parameters, context.ownerIdentity, m, encoded);
  return { header, key: keyOf(engine, m, encoded) };
}

/**
 * Decapsulate: recovers the data-encryption key from a header, using the dataset's identity key.
 * Returns null if the header does not match the context and the identity key.
 */
export function decapsulate(
  engine: PairingEngine,
  parameters: PublicParameters,
  identityKey: IdentityKey,
  header: Header,
  context: SourceContext,
): Uint8Array | null {
  const encoded = encodeSourceContext(context);
  const m = decapsulateElement(engine, parameters, context.ownerIdentity, identityKey, header, encoded);
  return m === null ? null : keyOf(engine, m, encoded);
}
