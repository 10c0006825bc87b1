/**
 * Issues the decryption key of an identity when the network's secret is split among n key services, the *authorities*.
 * Each authority makes a *key part* from its share, and any t parts combine into the identity key (docs/spec/authorities.md).
 * Comments use multiplicative notation. The network's secret is H = h^c.
 * Authority i holds the share H_i, and its commitment Z_i = e(g, H_i) is public.
 * Invariant: each key part uses fresh randomness.
 * If an authority used the same randomness for two identities, anyone with both parts could compute that authority's part for any identity.
 */
import type { Random } from '../base/ports.ts';
import { checkIdentityKey } from './identity-encryption.ts';
import type { G2Element, GtElement, PairingEngine } from './pairing-engine.ts';
import { lagrangeCoefficient, randomScalar } from './scalar.ts';
import type { IdentityKey, MasterSecret, PublicParameters } from './scheme-algebra.ts';
import { identityScalar } from './scheme-hashes.ts';

/** The public points Ha = h^a and Hb = h^b in G2. They are "twins" of Pa = g^a and Pb = g^b, because they have the same exponents. */
export interface Twins {
  readonly ha: G2Element;
  readonly hb: G2Element;
}

/** The values from which one authority makes key parts. */
export interface KeyShare {
  readonly twins: Twins;
  /** The secret share H_i. */
  readonly share: G2Element;
}

/** Converts a master secret to a share, for a network that has only one authority. Each part made from this share is a complete key. */
export function wholeShareOf(engine: PairingEngine, { a, b, c }: MasterSecret): KeyShare {
  const { g2 } = engine;
  return { twins: { ha: engine.multiplyG2(g2, a), hb: engine.multiplyG2(g2, b) }, share: engine.multiplyG2(g2, c) };
}

/**
 * Makes a key part: A1 = h^s and A2 = (Ha * Hb^I)^s / H_i. Here s is random, and I is the identity's hash as a scalar.
 * A part has the same encoding as an identity key.
 */
export function makeKeyPart(engine: PairingEngine, { twins, share }: KeyShare, identity: string, random: Random): IdentityKey {
  const s = randomScalar(random);
  const point = engine.addG2(twins.ha, engine.multiplyG2(twins.hb, identityScalar(identity)));
  return { a1: engine.multiplyG2(engine.g2, s), a2: engine.subtractG2(engine.multiplyG2(point, s), share) };
}

/** Checks a key part against the commitment Z_i of the authority that made the part. */
export function checkKeyPart(
  engine: PairingEngine,
  parameters: PublicParameters,
  commitment: GtElement,
  identity: string,
  part: IdentityKey,
): boolean {
  return checkIdentityKey(engine, { ...parameters, zc: commitment }, identity, part);
}

/** Combines t or more parts into the identity key. `index` is the authority's position in the list of authorities, starting at 1. */
export function combineKeyParts(
  engine: PairingEngine,
  parts: readonly { readonly index: number; readonly part: IdentityKey }[],
): IdentityKey {
  const indices = parts.map(({ index }) => index);
  const interpolated = (name: keyof IdentityKey) =>
    parts
      .map(({ index, part }) => engine.multiplyG2(part[name], lagrangeCoefficient(index, indices, 0)))
      .reduce((sum, point) => engine.addG2(sum, point));
  return { a1: interpolated('a1'), a2: interpolated('a2') };
}
