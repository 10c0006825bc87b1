/**
 * Splits the network's secret, a point in G2, among the authorities that issue decryption keys (docs/spec/authorities.md). The method is
 * publicly verifiable secret sharing. A *deal* has one share for each authority, encrypted with that authority's public *sealing key*.
 * Anybody can check a deal, so recipients need no extra round to report bad shares. Comments write group operations as multiplications.
 * Invariant: an authority uses a sealing key for only one change of the authorities, and then deletes the matching secret key.
 * The encrypted shares stay public for ever. If the authority kept that secret key, a later leak would reveal the authority's share.
 */
import { assert } from '../base/assert.ts';
import type { Random } from '../base/ports.ts';
import { majorityOf } from '../base/quorums.ts';
import type { Twins } from './key-parts.ts';
import type { G1Element, G2Element, GtElement, PairingEngine } from './pairing-engine.ts';
import { lagrangeCoefficient, randomScalar, type Scalar } from './scalar.ts';
import { interpolate, type PublicParameters, sharesOf } from './scheme-algebra.ts';

/** The public key with which an authority's share is encrypted. For the secret key e, `point` is g^e and `twin` is h^e. */
export interface SealingKey {
  readonly point: G1Element;
  readonly twin: G2Element;
}

/** The ElGamal encryption of a share H_j. */
export interface SealedShare {
  /** The recipient's g^e. */
  readonly recipient: G1Element;
  /** R = h^u. */
  readonly hint: G2Element;
  /** B = H_j * (h^e)^u. */
  readonly body: G2Element;
}

/** One sealed share for each authority, in the same order as the list of authorities. */
export type Deal = readonly SealedShare[];

/** The value that the contract `Authorities` stores as `shares`. */
export interface PublishedShares {
  readonly twins: Twins;
  readonly deal: Deal;
}

export function sealingKeyOf(engine: PairingEngine, secret: Scalar): SealingKey {
  return { point: engine.multiplyG1(engine.g1, secret), twin: engine.multiplyG2(engine.g2, secret) };
}

/** Returns whether the two points have the same discrete logarithm. */
export function isTwin(engine: PairingEngine, point: G1Element, twin: G2Element): boolean {
  return engine.equalGt(engine.pairingProduct([point, engine.g2]), engine.pairingProduct([engine.g1, twin]));
}

export function checkTwins(engine: PairingEngine, { pa, pb }: PublicParameters, { ha, hb }: Twins): boolean {
  return isTwin(engine, pa, ha) && isTwin(engine, pb, hb);
}

/** Splits `secret` into shares, and encrypts one share with each key in `keys`. Any majority of the shares determines the secret. */
export function makeDeal(engine: PairingEngine, secret: G2Element, keys: readonly SealingKey[], random: Random): Deal {
  const coefficients = Array.from({ length: majorityOf(keys.length) - 1 }, () => randomScalar(random));
  const shares = sharesOf(engine, secret, coefficients, keys.length);
  return keys.map(({ point, twin }, position) => {
    const u = randomScalar(random);
    const body = engine.addG2(shares[position] as G2Element, engine.multiplyG2(twin, u));
    return { recipient: point, hint: engine.multiplyG2(engine.g2, u), body };
  });
}

/** Decrypts a share: H_j = B / R^e. */
export function openShare(engine: PairingEngine, { hint, body }: SealedShare, secret: Scalar): G2Element {
  return engine.subtractG2(body, engine.multiplyG2(hint, secret));
}

/** Computes the commitment Z_j = e(g, B) / e(g^e, R) without decrypting the share. */
export function sealedCommitment(engine: PairingEngine, { recipient, hint, body }: SealedShare): GtElement {
  return engine.pairingProduct([engine.g1, body], [engine.negateG1(recipient), hint]);
}

/**
 * Returns the shares' commitments Z_1..Z_n if the deal is valid, and null otherwise.
 * A deal is valid if every majority of its shares reconstructs the same secret, and the commitment to that secret equals `expected`.
 */
export function checkDeal(engine: PairingEngine, deal: Deal, expected: GtElement): GtElement[] | null {
  assert(deal.length > 0, 'a deal must have a recipient');
  const points = deal.map((sealed, position) => ({ index: position + 1, value: sealedCommitment(engine, sealed) }));
  const degree = majorityOf(deal.length) - 1;
  const basis = [{ index: 0, value: expected }, ...points.slice(0, degree)] as const;
  const isPolynomial = points.slice(degree).every(({ index, value }) => engine.equalGt(value, interpolate(engine, basis, index)));
  return isPolynomial ? points.map(({ value }) => value) : null;
}

/**
 * Checks the shares and the points Ha = h^a and Hb = h^b (`twins`) against the public parameters.
 * Returns the shares' commitments Z_1..Z_n, or null if a check fails.
 */
export function checkPublishedShares(
  engine: PairingEngine,
  parameters: PublicParameters,
  { twins, deal }: PublishedShares,
): GtElement[] | null {
  return checkTwins(engine, parameters, twins) ? checkDeal(engine, deal, parameters.zc) : null;
}

/** Adds deals that have the same recipients. The result is a deal whose secret is the sum of the deals' secrets. */
export function addDeals(engine: PairingEngine, deals: readonly Deal[]): Deal {
  return deals.reduce((sum, deal) => {
    assert(deal.length === sum.length, 'deals must have the same recipients');
    return sum.map(({ recipient, hint, body }, position) => {
      const other = deal[position] as SealedShare;
      return { recipient, hint: engine.addG2(hint, other.hint), body: engine.addG2(body, other.body) };
    });
  });
}

/**
 * Combines the deals of t authorities into one deal of the network's secret.
 * Each input deal comes from one authority, which has split its own current share. `index` is that authority's number, starting at 1.
 */
export function combineDeals(engine: PairingEngine, deals: readonly { readonly index: number; readonly deal: Deal }[]): Deal {
  const indices = deals.map(({ index }) => index);
  const weighted = deals.map(({ index, deal }) => {
    const weight = lagrangeCoefficient(index, indices, 0);
    return deal.map(({ recipient, hint, body }) => ({
      recipient,
      hint: engine.multiplyG2(hint, weight),
      body: engine.multiplyG2(body, weight),
    }));
  });
  return addDeals(engine, weighted);
}
